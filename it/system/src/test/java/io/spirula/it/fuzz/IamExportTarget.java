package io.spirula.it.fuzz;

import io.spirula.common.config.ConfigException;
import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.imports.iam.IamExport;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * The fuzz target for MinIO's IAM export. An input is a ZIP file, or one line for each of its files, so that changes
 * get past the checksums.
 */
final class IamExportTarget {
    private static final List<String> FILES =
            List.of("policies", "users", "groups", "svcaccts", "user_mappings", "group_mappings", "stsuser_mappings");
    private static final Bytes LINES = Bytes.of("""
            {"p": {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": ["s3:*"]}]}}
            {"anna": {"secretKey": "long-enough", "status": "enabled"}}
            {"staff": {"members": ["anna"], "status": "enabled"}}
            {"key": {"parent": "anna", "secretKey": "long-enough", "status": "on", "groups": ["staff"], \
            "claims": {"iss": 1}, "sessionPolicy": {"Version": ""}, "expiration": "2030-01-31T02:00:00Z"}}
            {"anna": {"policy": "p, readonly"}}
            {"staff": {"policy": "p"}}
            {}""");

    private IamExportTarget() {}

    static FuzzTarget create() {
        try {
            File file = File.createTempFile("iam-export", ".zip");
            return new FuzzTarget(
                    List.of(ConfigException.class),
                    List.of(LINES, Bytes.wrap(zipped(LINES))),
                    input -> read(file, input),
                    file::delete);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean read(File file, Bytes input) {
        try {
            Files.write(file.toPath(), input.utf8().startsWith("PK") ? input.toArray() : zipped(input));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        IamExport.read(file.toPath());
        return true;
    }

    private static byte[] zipped(Bytes input) throws IOException {
        String[] lines = new String(input.toArray(), StandardCharsets.ISO_8859_1).split("\n", FILES.size());
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            for (int i = 0; i < lines.length; i++) {
                ZipEntry entry = new ZipEntry("iam-assets/" + FILES.get(i) + ".json");
                entry.setTime(1L << 40);
                zip.putNextEntry(entry);
                zip.write(lines[i].getBytes(StandardCharsets.ISO_8859_1));
            }
        }
        return bytes.toByteArray();
    }
}

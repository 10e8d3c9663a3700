package org.example.lake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.airlift.configuration.ConfigPropertyMetadata;
import io.airlift.configuration.ConfigurationFactory;
import io.airlift.units.Duration;
import io.opentelemetry.api.OpenTelemetry;
import io.trino.filesystem.FileIterator;
import io.trino.filesystem.Location;
import io.trino.filesystem.TrinoFileSystem;
import io.trino.filesystem.TrinoInput;
import io.trino.filesystem.encryption.EncryptionKey;
import io.trino.filesystem.s3.S3FileSystemConfig;
import io.trino.filesystem.s3.S3FileSystemFactory;
import io.trino.filesystem.s3.S3FileSystemStats;
import io.trino.spi.security.ConnectorIdentity;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Trino's S3 file system, which its connectors for Iceberg, Delta Lake and Hive use, with the guide's settings. */
class TrinoTest {
    private static final byte[] IN_PARTS = Guide.data(11 << 20);

    private final Location directory = Location.of("s3://" + Guide.BUCKET + "/trino/" + UUID.randomUUID());
    private final Location file = directory.appendPath("file");
    private final S3FileSystemFactory factory = factory();
    private final TrinoFileSystem files = factory.create(ConnectorIdentity.ofUser("test"));

    private static S3FileSystemFactory factory() {
        Map<String, String> settings = Guide.settings("trino");
        settings.put("s3.streaming.part-size", "5MB");
        ConfigurationFactory configuration = new ConfigurationFactory(settings);
        S3FileSystemConfig config = configuration.build(S3FileSystemConfig.class);
        assertThat(configuration.getUsedProperties().stream().map(ConfigPropertyMetadata::name))
                .containsAll(settings.keySet());
        return new S3FileSystemFactory(OpenTelemetry.noop(), config, new S3FileSystemStats());
    }

    @AfterEach
    void close() {
        factory.destroy();
    }

    private static void assertHolds(InputStream opened, byte[] expected) throws IOException {
        try (InputStream in = opened) {
            assertThat(Arrays.mismatch(in.readAllBytes(), expected)).isEqualTo(-1);
        }
    }

    @Test
    void aLargeFileIsReadWholeFromItsEndAndByAUrl() throws IOException {
        try (OutputStream out = files.newOutputFile(file).create()) {
            out.write(IN_PARTS);
        }
        assertHolds(files.newInputFile(file).newStream(), IN_PARTS);
        try (TrinoInput in = files.newInputFile(file).newInput()) {
            assertThat(in.readTail(8).getBytes())
                    .isEqualTo(Arrays.copyOfRange(IN_PARTS, IN_PARTS.length - 8, IN_PARTS.length));
        }
        assertHolds(
                files.preSignedUri(file, Duration.valueOf("10m"))
                        .orElseThrow()
                        .uri()
                        .toURL()
                        .openStream(),
                IN_PARTS);
    }

    @Test
    void onlyTheFirstExclusiveCreationSucceeds() throws IOException {
        files.newOutputFile(file).createExclusive(Guide.data(10));
        assertThatThrownBy(() -> files.newOutputFile(file).createExclusive(Guide.data(20)))
                .isInstanceOf(FileAlreadyExistsException.class);
        assertHolds(files.newInputFile(file).newStream(), Guide.data(10));
    }

    @Test
    void aCustomersKeyEncryptsALargeFile() throws IOException {
        EncryptionKey key = EncryptionKey.randomAes256();
        try (OutputStream out = files.newEncryptedOutputFile(file, key).create()) {
            out.write(IN_PARTS);
        }
        assertHolds(files.newEncryptedInputFile(file, key).newStream(), IN_PARTS);
        assertThatThrownBy(() -> assertHolds(files.newInputFile(file).newStream(), IN_PARTS))
                .hasStackTraceContaining("Status Code: 400");
    }

    @Test
    void oddPathsAreListedAndDeleted() throws IOException {
        List<Location> written = List.of("a=1 2/b+c", "a=%3A/ü&<", "a=3//d").stream()
                .map(directory::appendPath)
                .toList();
        for (Location path : written) {
            files.newOutputFile(path).createOrOverwrite(Guide.data(1));
        }
        List<Location> listed = new ArrayList<>();
        for (FileIterator entries = files.listFiles(directory); entries.hasNext(); ) {
            listed.add(entries.next().location());
        }
        assertThat(listed).containsExactlyInAnyOrderElementsOf(written);
        assertThat(files.listDirectories(directory)).hasSize(3);
        files.deleteDirectory(directory);
        assertThat(files.listFiles(directory).hasNext()).isFalse();
    }
}

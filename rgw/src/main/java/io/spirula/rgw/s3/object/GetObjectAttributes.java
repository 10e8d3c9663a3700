package io.spirula.rgw.s3.object;

import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.NumberParser;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.s3.encryption.ServerSideEncryption;
import io.spirula.rgw.storage.EncryptionKeys;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.UploadedPart;
import io.spirula.rgw.xml.XmlWriter;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Returns the properties of an object that the header x-amz-object-attributes names, without its data. */
public final class GetObjectAttributes implements S3Operation {
    private static final String HEADER = "x-amz-object-attributes";
    private static final Set<String> KNOWN = Set.of("ETag", "Checksum", "ObjectParts", "StorageClass", "ObjectSize");
    private static final int MAX_PARTS = 1000;

    private final EncryptionKeys keys;

    public GetObjectAttributes(EncryptionKeys keys) {
        this.keys = keys;
    }

    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        ObjectVersion version = call.object();
        Set<String> wanted = call.headers().all(HEADER).stream()
                .flatMap(value -> Arrays.stream(value.split(",")))
                .map(String::strip)
                .collect(Collectors.toSet());
        if (wanted.isEmpty() || !KNOWN.containsAll(wanted)) {
            throw S3Exception.ofArgument(HEADER, "The header " + HEADER + " must name known attributes.");
        }
        return ServerSideEncryption.ofRead(keys, call, version, ServerSideEncryption.Reading.CHECKSUMS)
                .thenCompose(key -> call.objects().parts(call.key(), version))
                .thenApply(parts -> {
                    XmlWriter xml = XmlWriter.s3("GetObjectAttributesResponse");
                    if (wanted.contains("ETag")) {
                        xml.text("ETag", version.etag());
                    }
                    if (wanted.contains("Checksum")
                            && !ChecksumHeaders.of(version).isEmpty()) {
                        xml.start("Checksum");
                        ChecksumHeaders.write(xml, version);
                        xml.end("Checksum");
                    }
                    if (wanted.contains("ObjectParts") && !parts.isEmpty()) {
                        writeParts(xml, call.headers(), parts);
                    }
                    if (wanted.contains("StorageClass")) {
                        xml.text("StorageClass", version.storageClass());
                    }
                    if (wanted.contains("ObjectSize")) {
                        xml.text("ObjectSize", version.size());
                    }
                    Response response = XmlResponses.xml(xml.end("GetObjectAttributesResponse"))
                            .with("last-modified", HttpTime.format(version.modified()));
                    return call.withVersionId(response, version);
                });
    }

    private static void writeParts(XmlWriter xml, Headers headers, List<UploadedPart> parts) {
        int max = NumberParser.upTo(headers.get("x-amz-max-parts"), "x-amz-max-parts", MAX_PARTS);
        int marker = NumberParser.between(
                headers.get("x-amz-part-number-marker", "0"), "x-amz-part-number-marker", 0, Integer.MAX_VALUE);
        List<UploadedPart> after =
                parts.stream().filter(p -> p.number() > marker).toList();
        List<UploadedPart> page = after.subList(0, Math.min(max, after.size()));
        xml.start("ObjectParts")
                .text("PartsCount", parts.size())
                .text("PartNumberMarker", marker)
                .text(
                        "NextPartNumberMarker",
                        page.isEmpty() ? marker : page.getLast().number())
                .text("MaxParts", max)
                .text("IsTruncated", page.size() < after.size());
        for (UploadedPart part : page) {
            xml.start("Part").text("PartNumber", part.number()).text("Size", part.size());
            part.checksums().forEach((algorithm, value) -> xml.text("Checksum" + algorithm, value));
            xml.end("Part");
        }
        xml.end("ObjectParts");
    }
}

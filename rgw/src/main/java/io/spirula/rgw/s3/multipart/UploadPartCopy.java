package io.spirula.rgw.s3.multipart;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.s3.encryption.ServerSideEncryption;
import io.spirula.rgw.s3.object.ChecksumHeaders;
import io.spirula.rgw.s3.object.CopySource;
import io.spirula.rgw.storage.EncryptionKeys;
import io.spirula.rgw.storage.MultipartUpload;
import io.spirula.rgw.storage.MultipartUploads;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.RecordedVersion;
import io.spirula.rgw.storage.UploadedPart;
import io.spirula.rgw.xml.XmlWriter;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Stores one part of a multipart upload, with data of an existing object. */
public final class UploadPartCopy implements S3Operation {
    private static final Pattern RANGE = Pattern.compile("bytes=(\\d{1,18})-(\\d{1,18})");

    private final EncryptionKeys keys;

    public UploadPartCopy(EncryptionKeys keys) {
        this.keys = keys;
    }

    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        int number = UploadPart.number(call);
        MultipartUploads uploads = call.objects().uploads();
        return uploads.find(call.key(), call.query().get("uploadId", ""))
                .thenCompose(upload ->
                        CopySource.find(call).thenCompose(source -> copy(call, source, uploads, upload, number)));
    }

    private CompletableFuture<Response> copy(
            RequestContext call, CopySource source, MultipartUploads uploads, MultipartUpload upload, int number) {
        long size = source.version().size();
        String range = call.headers().get("x-amz-copy-source-range");
        Matcher bounds = range == null ? null : RANGE.matcher(range);
        if (bounds != null && !bounds.matches()) {
            throw S3Error.INVALID_ARGUMENT.exception("The copy range must have the form bytes=first-last.");
        }
        long from = bounds == null ? 0 : Long.parseLong(bounds.group(1));
        long length = bounds == null ? size : Long.parseLong(bounds.group(2)) - from + 1;
        if (bounds != null && (length <= 0 || from + length > size)) {
            throw S3Error.INVALID_RANGE.exception("The copy range lies outside of the source object.");
        }
        ChecksumAlgorithm wanted = MultipartChecksumKind.of(upload).algorithm();
        Supplier<CompletableFuture<UploadedPart>> rewrite =
                () -> source.read(keys, call, from, length, wanted, body -> {
                    call.keepAlive().start(source.responseHeaders(upload.attributes()));
                    return ServerSideEncryption.ofParts(keys, call, upload)
                            .thenCompose(key -> uploads.putPart(
                                    call.key(),
                                    upload,
                                    number,
                                    length,
                                    body,
                                    key,
                                    md5 -> ChecksumHeaders.values(body, wanted)));
                });
        // Each upload has a data key of its own, so only plain data can be shared.
        boolean isPlain = !source.version().isSmall()
                && source.version().attribute(ObjectAttributeNames.ENCRYPTION) == null
                && !upload.attributes().containsKey(ObjectAttributeNames.ENCRYPTION);
        CompletableFuture<Optional<UploadedPart>> shared = !isPlain
                ? CompletableFuture.completedFuture(Optional.empty())
                : ServerSideEncryption.ofParts(keys, call, upload)
                        .thenCompose(none -> source.recorded(keys, call, length))
                        .thenCompose(data -> {
                            call.keepAlive().start(source.responseHeaders(upload.attributes()));
                            return uploads.putSharedPart(
                                    call.key(),
                                    upload,
                                    number,
                                    data,
                                    from,
                                    length,
                                    () -> sumsOfPart(data, from, length, wanted)
                                            .map(CompletableFuture::completedFuture)
                                            .orElseGet(() -> source.read(
                                                    keys,
                                                    call,
                                                    from,
                                                    length,
                                                    wanted,
                                                    body -> uploads.md5Of(body)
                                                            .thenApply(md5 -> new MultipartUploads.PartSums(
                                                                    md5, ChecksumHeaders.values(body, wanted))))));
                        });
        return shared.thenCompose(
                        part -> part.map(CompletableFuture::completedFuture).orElseGet(rewrite))
                .thenApply(part -> {
                    XmlWriter xml = XmlWriter.s3("CopyPartResult")
                            .text("LastModified", part.modified())
                            .tag("ETag", part.etag());
                    part.checksums().forEach((name, value) -> xml.text("Checksum" + name, value));
                    Response response = XmlResponses.xml(xml.end("CopyPartResult"));
                    source.responseHeaders(upload.attributes()).forEach(response::with);
                    return response;
                });
    }

    /** Returns the sums of a range if it is a part of its source that has them. */
    private static Optional<MultipartUploads.PartSums> sumsOfPart(
            RecordedVersion source, long from, long length, @Nullable ChecksumAlgorithm wanted) {
        long start = 0;
        for (UploadedPart part : source.parts()) {
            String checksum = wanted == null ? "" : part.checksums().get(wanted.name());
            if (start == from && part.size() == length && checksum != null) {
                return Optional.of(new MultipartUploads.PartSums(
                        part.etag(), wanted == null ? Map.of() : Map.of(wanted.name(), checksum)));
            }
            start += part.size();
        }
        return Optional.empty();
    }
}

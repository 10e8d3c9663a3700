package io.spirula.rgw.s3.multipart;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.checksum.ChecksummedBody;
import io.spirula.rgw.operation.NumberParser;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.s3.encryption.ServerSideEncryption;
import io.spirula.rgw.s3.object.ChecksumHeaders;
import io.spirula.rgw.storage.EncryptionKeys;
import io.spirula.rgw.storage.MultipartUploads;
import io.spirula.rgw.storage.UploadedPart;
import java.util.concurrent.CompletableFuture;

/** Stores one part of a multipart upload. */
public final class UploadPart implements S3Operation {
    private final EncryptionKeys keys;

    public UploadPart(EncryptionKeys keys) {
        this.keys = keys;
    }

    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        call.requireLength();
        int number = number(call);
        MultipartUploads uploads = call.objects().uploads();
        return uploads.find(call.key(), call.query().get("uploadId", "")).thenCompose(upload -> {
            ChecksumAlgorithm wanted = MultipartChecksumKind.of(upload).algorithm();
            ChecksummedBody body = ChecksumHeaders.body(call.sender(), wanted);
            return ServerSideEncryption.ofParts(keys, call, upload)
                    .thenCompose(key -> uploads.putPart(
                            call.key(), upload, number, call.sender().length(), call.limited(body), key, md5 -> {
                                body.checkMd5(md5);
                                return ChecksumHeaders.values(body, wanted);
                            }))
                    .thenApply(part -> ServerSideEncryption.write(stored(part), upload.attributes()));
        });
    }

    private static Response stored(UploadedPart part) {
        Response response = Response.of(200).with("etag", XmlResponses.quoted(part.etag()));
        ChecksumHeaders.write(response, part.checksums(), null);
        return response;
    }

    static int number(RequestContext call) {
        return NumberParser.between(call.query().get("partNumber", ""), "partNumber", 1, MultipartUploads.MAX_PARTS);
    }
}

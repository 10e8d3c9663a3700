package io.spirula.rgw.s3.multipart;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.s3.encryption.ServerSideEncryption;
import io.spirula.rgw.s3.object.ExpirationHeaders;
import io.spirula.rgw.s3.object.NewObjectSettings;
import io.spirula.rgw.storage.EncryptionKeys;
import io.spirula.rgw.storage.NewObjectMetadata;
import io.spirula.rgw.xml.XmlWriter;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Starts a multipart upload. */
public final class CreateMultipartUpload implements S3Operation {
    private final EncryptionKeys keys;

    public CreateMultipartUpload(EncryptionKeys keys) {
        this.keys = keys;
    }

    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        return NewObjectSettings.of(keys, call).thenCompose(object -> start(call, object));
    }

    private static CompletableFuture<Response> start(RequestContext call, NewObjectSettings object) {
        Map<String, String> attributes = object.attributes(call);
        MultipartChecksumKind checksum = MultipartChecksumKind.of(call.headers());
        NewObjectMetadata draft = object.draft(call, -1, md5 -> checksum.addTo(attributes));
        return call.objects().uploads().start(call.key(), draft, call.userId()).thenApply(upload -> {
            XmlWriter xml = XmlWriter.s3("InitiateMultipartUploadResult")
                    .text("Bucket", call.bucket().name())
                    .text("Key", call.key().utf8())
                    .text("UploadId", upload.id());
            Response response = XmlResponses.xml(xml.end("InitiateMultipartUploadResult"));
            checksum.write(response);
            ServerSideEncryption.writeContext(response, upload.attributes());
            ExpirationHeaders.write(response, call, upload);
            return ServerSideEncryption.write(response, upload.attributes());
        });
    }
}

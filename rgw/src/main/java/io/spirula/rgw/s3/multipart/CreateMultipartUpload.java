package io.spirula.rgw.s3.multipart;

import io.spirula.rgw.gateway.ObjectDraft;
import io.spirula.rgw.message.Response;
import io.spirula.rgw.operation.Call;
import io.spirula.rgw.operation.Documents;
import io.spirula.rgw.operation.Operation;
import io.spirula.rgw.s3.encryption.ServerSideEncryption;
import io.spirula.rgw.s3.object.Expiration;
import io.spirula.rgw.s3.object.NewObject;
import io.spirula.rgw.xml.XmlWriter;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Starts a multipart upload. */
public final class CreateMultipartUpload implements Operation {
    @Override
    public CompletableFuture<Response> run(Call call) {
        return NewObject.of(call).thenCompose(object -> start(call, object));
    }

    private static CompletableFuture<Response> start(Call call, NewObject object) {
        Map<String, String> attributes = object.attributes(call);
        UploadChecksum checksum = UploadChecksum.of(call.headers());
        ObjectDraft draft = object.draft(call, -1, md5 -> checksum.addTo(attributes));
        return call.objects().uploads().start(call.key(), draft, call.userId()).thenApply(upload -> {
            XmlWriter xml = XmlWriter.s3("InitiateMultipartUploadResult")
                    .text("Bucket", call.bucket().name())
                    .text("Key", call.key().utf8())
                    .text("UploadId", upload.id());
            Response response = Documents.xml(xml.end("InitiateMultipartUploadResult"));
            checksum.write(response);
            Expiration.write(response, call, upload);
            return ServerSideEncryption.write(response, upload.attributes());
        });
    }
}

package io.spirula.rgw.s3.object;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.checksum.ChecksummedBody;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.s3.encryption.ServerSideEncryption;
import io.spirula.rgw.storage.EncryptionKeys;
import io.spirula.rgw.storage.NewObjectMetadata;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.Versioning;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Stores an object. */
public final class PutObject implements S3Operation {
    private static final int MAX_KEY_BYTES = 1024;

    private final EncryptionKeys keys;

    public PutObject(EncryptionKeys keys) {
        this.keys = keys;
    }

    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        call.requireLength();

        return store(keys, call)
                .thenApply(version -> describe(
                        ServerSideEncryption.writeContext(Response.of(200), version.attributes())
                                .with("etag", XmlResponses.quoted(version.etag())),
                        call,
                        version));
    }

    /** Stores the body of a request as the object that the request addresses. */
    static CompletableFuture<ObjectVersion> store(EncryptionKeys keys, RequestContext call) {
        return NewObjectSettings.of(keys, call).thenCompose(object -> store(call, object));
    }

    private static CompletableFuture<ObjectVersion> store(RequestContext call, NewObjectSettings object) {
        // The signer of a URL does not know the body, and can only name an algorithm.
        ChecksumAlgorithm wanted = ChecksumAlgorithm.named(call.query().get("x-amz-sdk-checksum-algorithm", ""));
        ChecksummedBody body = ChecksumHeaders.body(call.sender(), wanted);
        Map<String, String> attributes = object.attributes(call);
        NewObjectMetadata draft = object.draft(call, call.sender().length(), md5 -> {
            body.checkMd5(md5);
            attributes.putAll(ChecksumHeaders.attributes(body, body.declared() == null ? wanted : null));
            return attributes;
        });
        return call.objects().put(call.key(), draft, call.limited(body), WriteConditions.of(call));
    }

    /** Fails with KeyTooLongError if no object can have this key. */
    public static void checkKey(Bytes key) {
        S3Error.KEY_TOO_LONG.throwIf(key.size() > MAX_KEY_BYTES);
    }

    /** Adds the headers that describe a new version to the response to its upload. */
    public static Response describe(Response response, RequestContext call, ObjectVersion version) {
        if (call.bucket().versioning() == Versioning.ENABLED) {
            response.with("x-amz-version-id", version.id());
        }
        ChecksumHeaders.write(response, version);
        ExpirationHeaders.write(response, call, version);
        return ServerSideEncryption.write(response, version.attributes());
    }
}

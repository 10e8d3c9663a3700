package io.spirula.rgw.s3.object;

import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.Right;
import io.spirula.rgw.policy.AccessControlList;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.s3.access.RequestedAcl;
import io.spirula.rgw.s3.encryption.ServerSideEncryption;
import io.spirula.rgw.s3.lock.ObjectLock;
import io.spirula.rgw.s3.tagging.TagSet;
import io.spirula.rgw.storage.EncryptionKeys;
import io.spirula.rgw.storage.NewObjectMetadata;
import io.spirula.rgw.storage.ObjectAttributeNames;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The ACL and the encryption that a request asks for the object that it uploads or copies. */
public record NewObjectSettings(AccessControlList acl, ServerSideEncryption encryption) {
    /**
     * Reads the ACL and encryption headers of a request. Fails if the bucket refuses the ACL, or if the encryption key
     * is not available.
     */
    public static CompletableFuture<NewObjectSettings> of(EncryptionKeys keys, RequestContext call) {
        return RequestedAcl.ofUpload(call)
                .thenCompose(acl -> ServerSideEncryption.ofUpload(keys, call)
                        .thenApply(encryption -> new NewObjectSettings(acl, encryption)));
    }

    /** Returns a new map with the object's locks, tags and encryption. */
    public Map<String, String> attributes(RequestContext call) {
        Map<String, String> attributes = new TreeMap<>(ObjectLock.attributes(call));
        String tags = TagSet.ofHeader(call.headers().get("x-amz-tagging", "")).attribute();
        if (tags != null) {
            call.require(new Right.NotDenied(Action.PUT_OBJECT_TAGGING));
            attributes.put(ObjectAttributeNames.TAGS, tags);
        }
        attributes.putAll(encryption.attributes());
        return attributes;
    }

    /** Returns the metadata for storing the new object. The parameters are those of {@link NewObjectMetadata}. */
    public NewObjectMetadata draft(RequestContext call, long length, Function<String, Map<String, String>> attributes) {
        String storageClass = StorageClasses.of(call);
        Map<String, String> headers = ObjectHeaders.of(call.headers());
        return new NewObjectMetadata(
                acl.owner(), storageClass, length, acl.toStored(), headers, attributes, null, encryption.key());
    }
}

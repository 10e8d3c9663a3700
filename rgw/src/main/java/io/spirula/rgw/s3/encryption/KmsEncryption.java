package io.spirula.rgw.s3.encryption;

import static io.spirula.rgw.storage.ObjectAttributeNames.ENCRYPTION;
import static io.spirula.rgw.storage.ObjectAttributeNames.ENCRYPTION_KEY;
import static io.spirula.rgw.storage.ObjectAttributeNames.ENCRYPTION_KEY_ID;
import static io.spirula.rgw.storage.ObjectAttributeNames.KMS_BUCKET_KEY;
import static io.spirula.rgw.storage.ObjectAttributeNames.KMS_CIPHERTEXT;
import static io.spirula.rgw.storage.ObjectAttributeNames.KMS_CONTEXT;
import static io.spirula.rgw.storage.ObjectAttributeNames.KMS_SHARED;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.env.Futures;
import io.spirula.common.kms.KmsException;
import io.spirula.rgw.crypt.DataKey;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.crypt.KmsKeyCache;
import io.spirula.rgw.crypt.KmsKeyName;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.RequestTarget;
import io.spirula.rgw.operation.Right;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.EncryptionKeys;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The SSE-KMS of one object version.
 *
 * @param id the master key as the client has named it
 * @param master the key in the KMS; null for a test key from the configuration, which needs no right
 * @param isShared whether the master key was the default key at the upload
 * @param context the encryption context in base64; empty for none
 */
record KmsEncryption(String id, @Nullable KmsKeyName master, boolean isShared, String context, boolean hasBucketKey) {
    /** Resolves the master key of a new version. Fails with InvalidArgument if S3 cannot use a key with this ID. */
    static KmsEncryption ofNew(EncryptionSettings settings, String given, String context, boolean hasBucketKey) {
        String id = KmsKeyName.isDefaultAlias(given) ? Objects.requireNonNullElse(settings.defaultKey(), given) : given;
        Set<String> testKeys = settings.keys().keys().keySet();
        S3Error.INVALID_ARGUMENT.throwIf(
                KmsKeyName.isDefaultAlias(given) && settings.defaultKey() == null && !testKeys.contains(id),
                "The request names no key in x-amz-server-side-encryption-aws-kms-key-id, and the gateway has no"
                        + " default key (rgw_crypt_s3_kms_default_key_id).");
        KmsKeyName master = KmsKeyName.parse(id);
        if (settings.kms() == null) {
            // A test key is found only by its name, so the version stores the name in place of an ARN.
            String name =
                    master == null || testKeys.contains(id) || !testKeys.contains(master.name()) ? id : master.name();
            return new KmsEncryption(name, null, false, context, hasBucketKey);
        }
        if (master == null || settings.wrappingKey().usesVaultKey(master.name())) {
            throw missing(id);
        }
        return new KmsEncryption(id, master, master.name().equals(settings.defaultKey()), context, hasBucketKey);
    }

    static KmsEncryption ofStored(Map<String, String> attributes) {
        String id = attributes.getOrDefault(ENCRYPTION_KEY_ID, "");
        return new KmsEncryption(
                id,
                attributes.containsKey(KMS_CIPHERTEXT) ? Objects.requireNonNull(KmsKeyName.parse(id)) : null,
                attributes.containsKey(KMS_SHARED),
                attributes.getOrDefault(KMS_CONTEXT, ""),
                attributes.containsKey(KMS_BUCKET_KEY));
    }

    /** Validates the context, and asks for the caller's right to use the master key for an object. */
    void require(RequestContext call, Action action, RequestTarget object) {
        Map<String, String> pairs = context.isEmpty() ? new TreeMap<>() : EncryptionContext.parse(context);
        if (master != null) {
            pairs.put(
                    "aws:s3:arn",
                    (hasBucketKey ? Arn.ofBucket(object.tenant(), object.bucket()) : object.arn()).toString());
            String owner = isShared ? call.caller().accountOrTenant() : master.owner();
            call.require(new Right.OnKmsKey(
                    action, new Arn("aws", "kms", "", owner, "key/" + master.name()), isShared, pairs));
        }
    }

    /** Fails with AccessDenied unless the gateway itself may use the master key for a bucket, as it does for logs. */
    void requireUsableFor(Bucket bucket) {
        String owner = Arn.isAccountId(bucket.owner()) ? bucket.owner() : bucket.tenant();
        S3Error.ACCESS_DENIED.throwUnless(
                master == null || isShared || master.owner().equals(owner),
                "The key " + id + " belongs to another tenant or account than the bucket.");
    }

    /** Returns an encryption with a new data key. */
    CompletableFuture<ServerSideEncryption> encrypt(EncryptionKeys keys) {

        if (master == null) {
            return completedFuture(
                    wrap(keys.newDataKey(), keys.settings().keys().find(id), null));
        }
        return answer(keys, kms(keys).current(master, keys.clock()))
                .thenApply(intermediate -> wrap(keys.newDataKey(), intermediate.key(), intermediate.ciphertext()));
    }

    private ServerSideEncryption wrap(DataKey key, DataKey parent, @Nullable String ciphertext) {
        Map<String, String> attributes = new HashMap<>();
        attributes.put(ENCRYPTION, ServerSideEncryption.KMS);
        attributes.put(ENCRYPTION_KEY_ID, id);
        attributes.put(ENCRYPTION_KEY, bound(parent).wrap(key).hex());
        if (ciphertext != null) {
            attributes.put(KMS_CIPHERTEXT, ciphertext);
        }
        if (!context.isEmpty()) {
            attributes.put(KMS_CONTEXT, context);
        }
        if (isShared) {
            attributes.put(KMS_SHARED, "1");
        }
        if (hasBucketKey) {
            attributes.put(KMS_BUCKET_KEY, "1");
        }
        return new ServerSideEncryption(key, attributes);
    }

    /** Returns the data key of the stored version. */
    CompletableFuture<@Nullable DataKey> decrypt(EncryptionKeys keys, Map<String, String> attributes) {
        CompletableFuture<DataKey> parent = master == null
                ? completedFuture(id).thenApply(keys.settings().keys()::find)
                : answer(keys, kms(keys).stored(master, attributes.getOrDefault(KMS_CIPHERTEXT, ""), keys.clock()))
                        .thenApply(KmsKeyCache.IntermediateKey::key);
        return parent.thenApply(key -> S3Error.INVALID_ARGUMENT.throwIfNull(
                bound(key).unwrap(ServerSideEncryption.wrappedKey(attributes)), "The key %s has changed.", id));
    }

    /** Returns the key that wraps the data key. It depends on the attributes that decide who may read. */
    private DataKey bound(DataKey parent) {
        return hasFirstFormat() ? parent : parent.derive("sse-kms " + isShared + " " + context);
    }

    /** Returns whether the version is stored as release 0.1.0 stores it. */
    private boolean hasFirstFormat() {
        return master == null && context.isEmpty();
    }

    private static KmsKeyCache kms(EncryptionKeys keys) {
        return S3Error.SERVICE_UNAVAILABLE.throwIfNull(
                keys.settings().kms(), "The object's key is in a KMS that this gateway does not know.");
    }

    /** Continues on the reactor, with errors that tell the client nothing about the KMS's address or paths. */
    private <T> CompletableFuture<T> answer(EncryptionKeys keys, CompletableFuture<T> call) {
        return keys.resume(call)
                .exceptionallyCompose(error -> CompletableFuture.failedFuture(
                        Futures.cause(error) instanceof KmsException failure
                                ? forClient(failure).because(() -> String.valueOf(failure.getMessage()))
                                : error));
    }

    private S3Exception forClient(KmsException failure) {
        return switch (failure.reason()) {
            case UNAVAILABLE -> S3Error.SERVICE_UNAVAILABLE.exception("The KMS is unavailable. Try again.");
            case NOT_FOUND -> missing(id);
            case DENIED -> S3Error.ACCESS_DENIED.exception("The KMS forbids the use of the key " + id + ".");
            case UNUSABLE -> S3Error.INVALID_ARGUMENT.exception("The KMS cannot use the key " + id + " for this.");
        };
    }

    private static S3Exception missing(String id) {
        return S3Error.INVALID_ARGUMENT.exception("The key " + id + " does not exist.");
    }
}

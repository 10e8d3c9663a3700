package io.spirula.rgw.s3.encryption;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.crypt.DataKey;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.RequestTarget;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.EncryptionKeys;
import io.spirula.rgw.storage.MultipartUpload;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectVersion;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The server-side encryption of a new object version. Each version has its own data key, which is stored wrapped by a
 * master key or by the SSE-C key.
 *
 * @param key encrypts the data; null if it is stored as it is
 * @param attributes what is stored with the version, to find the key again
 */
public record ServerSideEncryption(@Nullable DataKey key, Map<String, String> attributes) {
    static final String AES256 = "AES256";
    static final String KMS = "aws:kms";
    private static final String CUSTOMER = "customer";
    private static final String HEADER = "x-amz-server-side-encryption";
    private static final String MASTER_KEY = "x-amz-server-side-encryption-aws-kms-key-id";
    private static final String BUCKET_KEY = "x-amz-server-side-encryption-bucket-key-enabled";

    /** The most sensitive part of a version that a request reads. */
    public enum Reading {
        HEADERS,
        CHECKSUMS,
        DATA
    }

    /** Returns the encryption that the headers of an upload ask for, or the default of its bucket. */
    public static CompletableFuture<ServerSideEncryption> ofUpload(EncryptionKeys keys, RequestContext call) {
        String algorithm = call.headers().get(HEADER);
        String masterKey = call.headers().get(MASTER_KEY);
        CustomerKey customer = CustomerKey.of(keys, call, CustomerKey.HEADERS);
        String context = call.headers().get(EncryptionContext.HEADER, "");
        S3Error.INVALID_ARGUMENT.throwUnless(
                algorithm == null || algorithm.equals(AES256) || algorithm.equals(KMS),
                "The header " + HEADER + " must be AES256 or aws:kms.");
        S3Error.INVALID_ARGUMENT.throwIf(
                masterKey != null && !KMS.equals(algorithm), "The header " + MASTER_KEY + " needs aws:kms.");
        S3Error.INVALID_ARGUMENT.throwIf(
                customer != null && (algorithm != null || !context.isEmpty()),
                "A customer's key excludes the header " + HEADER + " and an encryption context.");
        if (customer != null) {
            BucketEncryption.requireCustomerKeysAllowed(call.bucket());
            DataKey key = keys.newDataKey();
            return CompletableFuture.completedFuture(
                    encrypted(key, CUSTOMER, customer.md5(), customer.key().wrap(key)));
        }
        BucketEncryption wanted =
                algorithm == null ? defaultOf(keys, call.bucket()) : BucketEncryption.named(algorithm, masterKey);
        if (wanted == null || wanted.masterKey() == null) {
            S3Error.INVALID_ARGUMENT.throwUnless(context.isEmpty(), "An encryption context needs aws:kms.");
            return wanted == null ? none() : ofSseS3(keys);
        }
        boolean hasBucketKey = call.headers().has(BUCKET_KEY)
                ? Boolean.parseBoolean(call.headers().get(BUCKET_KEY))
                : BucketEncryption.hasBucketKey(call.bucket());
        KmsEncryption kms = KmsEncryption.ofNew(keys.settings(), wanted.masterKey(), context, hasBucketKey);
        kms.require(call, Action.KMS_GENERATE_DATA_KEY, call.target());
        return kms.encrypt(keys);
    }

    /** Returns the default encryption for a version that the gateway itself writes to a bucket. */
    public static CompletableFuture<ServerSideEncryption> ofBucket(EncryptionKeys keys, Bucket bucket) {
        BucketEncryption wanted = defaultOf(keys, bucket);
        if (wanted == null || wanted.masterKey() == null) {
            return wanted == null ? none() : ofSseS3(keys);
        }
        KmsEncryption kms =
                KmsEncryption.ofNew(keys.settings(), wanted.masterKey(), "", BucketEncryption.hasBucketKey(bucket));
        kms.requireUsableFor(bucket);
        return kms.encrypt(keys);
    }

    private static @Nullable BucketEncryption defaultOf(EncryptionKeys keys, Bucket bucket) {
        BucketEncryption own = BucketEncryption.of(bucket);
        String all = keys.settings().encryptAll();
        return own != null || all == null ? own : BucketEncryption.named(all, null);
    }

    private static CompletableFuture<ServerSideEncryption> none() {
        return CompletableFuture.completedFuture(new ServerSideEncryption(null, Map.of()));
    }

    /** Returns SSE-S3 with a new data key. */
    public static CompletableFuture<ServerSideEncryption> ofSseS3(EncryptionKeys keys) {
        DataKey key = keys.newDataKey();
        return keys.keyRing().wrap(key).thenApply(wrapped -> encrypted(key, AES256, "", wrapped));
    }

    /** Returns whether this is SSE-KMS. */
    public boolean isKms() {
        return KMS.equals(attributes.get(ObjectAttributeNames.ENCRYPTION));
    }

    private static ServerSideEncryption encrypted(DataKey key, String kind, String keyId, Bytes wrapped) {
        return new ServerSideEncryption(
                key,
                Map.of(
                        ObjectAttributeNames.ENCRYPTION, kind,
                        ObjectAttributeNames.ENCRYPTION_KEY_ID, keyId,
                        ObjectAttributeNames.ENCRYPTION_KEY, wrapped.hex()));
    }

    /** Returns whether a version's data key is wrapped by the same key as this one, or neither is encrypted. */
    public boolean hasMasterKeyOf(ObjectVersion version) {
        return Stream.of(
                        ObjectAttributeNames.ENCRYPTION,
                        ObjectAttributeNames.ENCRYPTION_KEY_ID,
                        ObjectAttributeNames.KMS_CIPHERTEXT,
                        ObjectAttributeNames.KMS_CONTEXT,
                        ObjectAttributeNames.KMS_SHARED)
                .allMatch(name -> Objects.equals(attributes.get(name), version.attribute(name)));
    }

    /** Returns whether the headers of a request ask for an encryption. */
    public static boolean isRequested(Headers headers) {
        return headers.has(HEADER) || headers.has(CustomerKey.HEADERS + "algorithm");
    }

    /**
     * Returns the data key of the object version that a request reads, or null if it is not encrypted. A request for
     * metadata does not call the KMS, and may also get null. As on AWS, it needs the right to the key only for
     * checksums.
     */
    public static CompletableFuture<@Nullable DataKey> ofRead(
            EncryptionKeys keys, RequestContext call, ObjectVersion version, Reading reading) {
        if (call.headers().has(HEADER) || call.headers().has(MASTER_KEY)) {
            throw S3Error.INVALID_ARGUMENT.exception("The header " + HEADER + " is for uploads only.");
        }
        if (reading == Reading.DATA || version.attribute(ObjectAttributeNames.KMS_CIPHERTEXT) == null) {
            return find(keys, call, call.target(), version.attributes(), CustomerKey.HEADERS);
        }
        if (reading == Reading.CHECKSUMS) {
            KmsEncryption.ofStored(version.attributes()).require(call, Action.KMS_DECRYPT, call.target());
        }
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Returns the data key of a version with SSE-S3 or SSE-KMS for the gateway's own work, or null without encryption.
     * Fails with AccessDenied for a master key that the bucket's owner could not use.
     */
    public static CompletableFuture<@Nullable DataKey> ofStored(
            EncryptionKeys keys, Bucket bucket, ObjectVersion version) {
        Map<String, String> attributes = version.attributes();
        String kind = attributes.get(ObjectAttributeNames.ENCRYPTION);
        if (kind == null) {
            return CompletableFuture.completedFuture(null);
        }
        if (!kind.equals(KMS)) {
            return keys.keyRing().unwrap(wrappedKey(attributes)).thenApply(key -> key);
        }
        KmsEncryption encryption = KmsEncryption.ofStored(attributes);
        return FutureFailures.attempt(() -> {
            encryption.requireUsableFor(bucket);
            return encryption.decrypt(keys, attributes);
        });
    }

    /** Returns the data key of a copy's source version, or null if it is not encrypted. */
    public static CompletableFuture<@Nullable DataKey> ofSource(
            EncryptionKeys keys, RequestContext call, ObjectVersion version) {
        return find(
                keys,
                call,
                RequestTarget.ofCopySource(call.tenant(), call.headers()),
                version.attributes(),
                CustomerKey.SOURCE_HEADERS);
    }

    /** Returns the data key for the parts of a multipart upload, or null if they are not encrypted. */
    public static CompletableFuture<@Nullable DataKey> ofParts(
            EncryptionKeys keys, RequestContext call, MultipartUpload upload) {
        if (CUSTOMER.equals(upload.attributes().get(ObjectAttributeNames.ENCRYPTION))) {
            BucketEncryption.requireCustomerKeysAllowed(call.bucket());
        } else if (CustomerKey.of(keys, call, CustomerKey.HEADERS) != null) {
            throw S3Error.INVALID_REQUEST.exception("The upload was created without a customer's key.");
        }
        String kind = upload.attributes().get(ObjectAttributeNames.ENCRYPTION);
        S3Error.INVALID_REQUEST.throwIf(
                kind == null && keys.settings().encryptAll() != null,
                "The upload was created without encryption, which this gateway requires. Start it again.");
        if (KMS.equals(kind)) {
            KmsEncryption.ofStored(upload.attributes()).require(call, Action.KMS_GENERATE_DATA_KEY, call.target());
        }
        return find(keys, call, call.target(), upload.attributes(), CustomerKey.HEADERS);
    }

    /** Fails if an upload is encrypted with a customer's key, and the request does not have that key. */
    public static void checkCustomerKey(EncryptionKeys keys, RequestContext call, MultipartUpload upload) {
        if (CUSTOMER.equals(upload.attributes().get(ObjectAttributeNames.ENCRYPTION))) {
            unwrap(keys, call, CustomerKey.HEADERS, wrappedKey(upload.attributes()));
        }
    }

    static Bytes wrappedKey(Map<String, String> attributes) {
        return Bytes.ofHex(attributes.getOrDefault(ObjectAttributeNames.ENCRYPTION_KEY, ""));
    }

    private static DataKey unwrap(EncryptionKeys keys, RequestContext call, String customerHeaders, Bytes wrapped) {
        CustomerKey customer = CustomerKey.of(keys, call, customerHeaders);
        DataKey key = customer == null ? null : customer.key().unwrap(wrapped);
        if (key == null) {
            throw S3Error.INVALID_REQUEST.exception(
                    customer == null
                            ? "The object was stored using a form of Server Side Encryption. The correct"
                                    + " parameters must be provided to retrieve the object."
                            : "The object was stored with another key.");
        }
        return key;
    }

    private static CompletableFuture<@Nullable DataKey> find(
            EncryptionKeys keys,
            RequestContext call,
            RequestTarget object,
            Map<String, String> attributes,
            String customerHeaders) {
        String kind = attributes.get(ObjectAttributeNames.ENCRYPTION);
        if (kind == null) {
            return CompletableFuture.completedFuture(null);
        }
        Bytes wrapped = wrappedKey(attributes);
        return switch (kind) {
            case CUSTOMER -> CompletableFuture.completedFuture(unwrap(keys, call, customerHeaders, wrapped));
            case KMS -> {
                KmsEncryption kms = KmsEncryption.ofStored(attributes);
                kms.require(call, Action.KMS_DECRYPT, object);
                yield kms.decrypt(keys, attributes);
            }
            default -> keys.keyRing().unwrap(wrapped).thenApply(key -> key);
        };
    }

    /** Adds the headers that describe the encryption of a version or an upload to a response. */
    public static Response write(Response response, Map<String, String> attributes) {
        String kind = attributes.get(ObjectAttributeNames.ENCRYPTION);
        String keyId = attributes.getOrDefault(ObjectAttributeNames.ENCRYPTION_KEY_ID, "");
        if (kind == null) {
            return response;
        }
        if (kind.equals(CUSTOMER)) {
            return response.with(CustomerKey.HEADERS + "algorithm", AES256)
                    .with(CustomerKey.HEADERS + "key-md5", keyId);
        }
        if (attributes.containsKey(ObjectAttributeNames.KMS_BUCKET_KEY)) {
            response.with(BUCKET_KEY, "true");
        }
        return kind.equals(KMS) ? response.with(HEADER, KMS).with(MASTER_KEY, keyId) : response.with(HEADER, AES256);
    }

    /** Adds the encryption context to a response. As on AWS, only the request that has set it gets it back. */
    public static Response writeContext(Response response, Map<String, String> attributes) {
        String context = attributes.get(ObjectAttributeNames.KMS_CONTEXT);
        return context == null ? response : response.with(EncryptionContext.HEADER, context);
    }
}

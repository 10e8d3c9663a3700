package io.spirula.rgw.s3.encryption;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.crypt.ConfiguredKmsKeys;
import io.spirula.rgw.crypt.DataKey;
import io.spirula.rgw.gateway.Bucket;
import io.spirula.rgw.gateway.GatewayStorageLayer;
import io.spirula.rgw.gateway.MultipartUpload;
import io.spirula.rgw.gateway.ObjectAttributeNames;
import io.spirula.rgw.gateway.ObjectVersion;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.RequestContext;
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

    /** Returns the encryption that the headers of an upload ask for, or the default of its bucket. */
    public static CompletableFuture<ServerSideEncryption> ofUpload(RequestContext call) {
        String algorithm = call.headers().get(HEADER);
        String masterKey = call.headers().get(MASTER_KEY);
        CustomerKey customer = CustomerKey.of(call, CustomerKey.HEADERS);
        if (masterKey == null
                && KMS.equals(algorithm)
                && call.gateway().encryption().keys().forOtherNames() != null) {
            masterKey = "alias/aws/s3"; // Amazon's default key
        }
        boolean known = algorithm == null
                ? masterKey == null
                : algorithm.equals(AES256) ? masterKey == null : algorithm.equals(KMS) && masterKey != null;
        if (!known || customer != null && algorithm != null) {
            throw S3Error.INVALID_ARGUMENT.exception("The headers for server-side encryption do not fit together.");
        }
        if (customer != null) {
            BucketEncryption.requireCustomerKeysAllowed(call.bucket());
            DataKey key = call.gateway().newDataKey();
            return CompletableFuture.completedFuture(
                    encrypted(key, CUSTOMER, customer.md5(), customer.key().wrap(key)));
        }
        return algorithm == null
                ? ofBucket(call.gateway(), call.bucket())
                : of(call.gateway(), new BucketEncryption(masterKey));
    }

    /** Returns the default encryption for a new version in a bucket. */
    public static CompletableFuture<ServerSideEncryption> ofBucket(GatewayStorageLayer gateway, Bucket bucket) {
        return of(gateway, BucketEncryption.of(bucket));
    }

    /** Returns an encryption with a new data key, or none for null. */
    public static CompletableFuture<ServerSideEncryption> of(
            GatewayStorageLayer gateway, @Nullable BucketEncryption wanted) {
        if (wanted == null) {
            return CompletableFuture.completedFuture(new ServerSideEncryption(null, Map.of()));
        }
        DataKey key = gateway.newDataKey();
        String id = wanted.masterKey();
        ConfiguredKmsKeys keys = gateway.encryption().keys();
        return id == null
                ? gateway.keyRing().wrap(key).thenApply(wrapped -> encrypted(key, AES256, "", wrapped))
                : CompletableFuture.completedFuture(encrypted(key, KMS, id, keys.wrap(id, key)));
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
        return Stream.of(ObjectAttributeNames.ENCRYPTION, ObjectAttributeNames.ENCRYPTION_KEY_ID)
                .allMatch(name -> Objects.equals(attributes.get(name), version.attribute(name)));
    }

    /** Returns whether the headers of a request ask for an encryption. */
    public static boolean isRequested(Headers headers) {
        return headers.has(HEADER) || headers.has(CustomerKey.HEADERS + "algorithm");
    }

    /** Returns the data key of the object version that a request reads, or null if it is not encrypted. */
    public static CompletableFuture<@Nullable DataKey> ofRead(RequestContext call, ObjectVersion version) {
        if (call.headers().has(HEADER) || call.headers().has(MASTER_KEY)) {
            throw S3Error.INVALID_ARGUMENT.exception("The header " + HEADER + " is for uploads only.");
        }
        return find(call, version.attributes(), CustomerKey.HEADERS);
    }

    /** Returns the data key of a copy's source version, or null if it is not encrypted. */
    public static CompletableFuture<@Nullable DataKey> ofSource(RequestContext call, ObjectVersion version) {
        return find(call, version.attributes(), CustomerKey.SOURCE_HEADERS);
    }

    /** Returns the data key for the parts of a multipart upload, or null if they are not encrypted. */
    public static CompletableFuture<@Nullable DataKey> ofParts(RequestContext call, MultipartUpload upload) {
        if (CUSTOMER.equals(upload.attributes().get(ObjectAttributeNames.ENCRYPTION))) {
            BucketEncryption.requireCustomerKeysAllowed(call.bucket());
        } else if (CustomerKey.of(call, CustomerKey.HEADERS) != null) {
            throw S3Error.INVALID_REQUEST.exception("The upload was created without a customer's key.");
        }
        return find(call, upload.attributes(), CustomerKey.HEADERS);
    }

    /** Fails if an upload is encrypted with a customer's key, and the request does not have that key. */
    public static void checkCustomerKey(RequestContext call, MultipartUpload upload) {
        if (CUSTOMER.equals(upload.attributes().get(ObjectAttributeNames.ENCRYPTION))) {
            unwrap(call, CustomerKey.HEADERS, wrappedKey(upload.attributes()));
        }
    }

    private static Bytes wrappedKey(Map<String, String> attributes) {
        return Bytes.ofHex(attributes.getOrDefault(ObjectAttributeNames.ENCRYPTION_KEY, ""));
    }

    private static DataKey unwrap(RequestContext call, String customerHeaders, Bytes wrapped) {
        CustomerKey customer = CustomerKey.of(call, customerHeaders);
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
            RequestContext call, Map<String, String> attributes, String customerHeaders) {
        String kind = attributes.get(ObjectAttributeNames.ENCRYPTION);
        if (kind == null) {
            return CompletableFuture.completedFuture(null);
        }
        Bytes wrapped = wrappedKey(attributes);
        return switch (kind) {
            case CUSTOMER -> CompletableFuture.completedFuture(unwrap(call, customerHeaders, wrapped));
            case KMS ->
                CompletableFuture.completedFuture(attributes.getOrDefault(ObjectAttributeNames.ENCRYPTION_KEY_ID, ""))
                        .thenApply(id -> call.gateway().encryption().keys().unwrap(id, wrapped));
            default -> call.gateway().keyRing().unwrap(wrapped).thenApply(key -> key);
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
        return kind.equals(KMS) ? response.with(HEADER, KMS).with(MASTER_KEY, keyId) : response.with(HEADER, AES256);
    }
}

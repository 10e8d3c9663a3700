package io.spirula.rgw.s3.encryption;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.crypt.KmsKeyName;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.BucketXmlConfiguration;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.EncryptionKeys;
import io.spirula.rgw.xml.XmlElement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A bucket's default server-side encryption, used for uploads without encryption headers.
 *
 * @param masterKey the name of the master key for aws:kms; null for AES256
 */
public record BucketEncryption(@Nullable String masterKey) {
    /** The stored ServerSideEncryptionConfiguration document of a bucket. */
    public static final BucketXmlConfiguration DOCUMENT = new BucketXmlConfiguration(
            "encryption",
            "ServerSideEncryptionConfiguration",
            S3Error.SERVER_SIDE_ENCRYPTION_NOT_FOUND,
            BucketEncryption::parse);

    /** Returns a bucket's default encryption, or null if it has none. */
    public static @Nullable BucketEncryption of(Bucket bucket) {
        XmlElement document = DOCUMENT.of(bucket);
        return document == null ? null : parse(document);
    }

    /** Returns the encryption for a valid algorithm. With aws:kms, null stands for the default key. */
    static BucketEncryption named(String algorithm, @Nullable String masterKey) {
        return new BucketEncryption(
                masterKey == null && algorithm.equals(ServerSideEncryption.KMS) ? KmsKeyName.DEFAULT_ALIAS : masterKey);
    }

    /** Answers PutBucketEncryption. */
    public static CompletableFuture<Response> put(EncryptionKeys keys, RequestContext call) {
        return call.xml(DOCUMENT.root()).thenCompose(document -> {
            requireUsable(keys, document);
            return DOCUMENT.store(call, document);
        });
    }

    /** Fails if a default of aws:kms lacks a key, unless the gateway has a default key. */
    public static void requireUsable(EncryptionKeys keys, XmlElement document) {
        XmlElement rule = document.path("Rule").path("ApplyServerSideEncryptionByDefault");
        if (!ServerSideEncryption.KMS.equals(rule.value("SSEAlgorithm")) || rule.value("KMSMasterKeyID") != null) {
            return;
        }
        S3Error.MALFORMED_XML.throwIf(
                keys.settings().defaultKey() == null, "The gateway has no default key for aws:kms.");
    }

    static boolean hasBucketKey(Bucket bucket) {
        XmlElement document = DOCUMENT.of(bucket);
        return document != null && Boolean.parseBoolean(document.path("Rule").value("BucketKeyEnabled"));
    }

    /** Fails with AccessDenied if the bucket's encryption configuration blocks SSE-C uploads. */
    static void requireCustomerKeysAllowed(Bucket bucket) {
        XmlElement document = DOCUMENT.of(bucket);
        S3Error.ACCESS_DENIED.throwIf(
                document != null && blocked(document).contains("SSE-C"), "The bucket blocks uploads with SSE-C.");
    }

    private static List<String> blocked(XmlElement document) {
        return document.path("Rule").path("BlockedEncryptionTypes").all("EncryptionType").stream()
                .map(type -> type.text().strip())
                .toList();
    }

    private static @Nullable BucketEncryption parse(XmlElement document) {
        List<String> blocked = blocked(document);
        S3Error.MALFORMED_XML.throwUnless(List.of("SSE-C", "NONE").containsAll(blocked), "Only SSE-C can be blocked.");
        XmlElement rule = document.path("Rule").child("ApplyServerSideEncryptionByDefault");
        if (document.all("Rule").size() != 1 || rule == null && blocked.isEmpty()) {
            throw XmlElement.malformed("An encryption configuration has one rule with a default or blocked types.");
        }
        if (rule == null) {
            return null;
        }
        String algorithm = rule.required("SSEAlgorithm");
        String masterKey = rule.value("KMSMasterKeyID");
        boolean managed = algorithm.equals(ServerSideEncryption.KMS);
        if (!managed && (!algorithm.equals(ServerSideEncryption.AES256) || masterKey != null)) {
            throw XmlElement.malformed("The algorithm must be AES256 without a master key, or aws:kms.");
        }
        return named(algorithm, masterKey);
    }
}

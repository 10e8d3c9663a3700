package io.spirula.rgw.s3.encryption;

import io.spirula.rgw.gateway.Bucket;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.BucketDocument;
import io.spirula.rgw.xml.XmlElement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The encryption of a bucket's new objects whose uploads name none.
 *
 * @param masterKey the name of the master key for aws:kms; null for AES256
 */
public record BucketEncryption(@Nullable String masterKey) {
    /** The configuration of buckets. */
    public static final BucketDocument DOCUMENT = new BucketDocument(
            "encryption",
            "ServerSideEncryptionConfiguration",
            S3Error.SERVER_SIDE_ENCRYPTION_NOT_FOUND,
            BucketEncryption::parse);

    /** Returns the default of a bucket, or null if it has none. */
    static @Nullable BucketEncryption of(Bucket bucket) {
        XmlElement document = DOCUMENT.of(bucket);
        return document == null ? null : parse(document);
    }

    private static BucketEncryption parse(XmlElement document) {
        List<XmlElement> rules = document.all("Rule");
        XmlElement rule = rules.size() == 1 ? rules.getFirst().child("ApplyServerSideEncryptionByDefault") : null;
        if (rule == null) {
            throw XmlElement.malformed("An encryption configuration has one rule with a default.");
        }
        String algorithm = rule.required("SSEAlgorithm");
        String masterKey = rule.value("KMSMasterKeyID");
        boolean managed = algorithm.equals(ServerSideEncryption.KMS);
        if (!managed && !algorithm.equals(ServerSideEncryption.AES256) || managed != (masterKey != null)) {
            throw XmlElement.malformed("The algorithm must be AES256, or aws:kms with a master key.");
        }
        return new BucketEncryption(masterKey);
    }
}

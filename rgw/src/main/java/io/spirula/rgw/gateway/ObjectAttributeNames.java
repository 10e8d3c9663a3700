package io.spirula.rgw.gateway;

/** The names of a version's attributes, which are part of the stored format. */
public final class ObjectAttributeNames {
    /** The tags as a query: {@code key=value&key=value}, encoded. */
    public static final String TAGS = "tags";
    /** GOVERNANCE or COMPLIANCE. */
    public static final String RETENTION_MODE = "retention-mode";
    /** The end of the retention in ISO 8601. */
    public static final String RETAIN_UNTIL = "retain-until";
    /** The duration of an event hold that is on, in ISO 8601, or OFF. */
    public static final String EVENT_HOLD = "event-hold";
    /** ON or OFF. */
    public static final String LEGAL_HOLD = "legal-hold";
    /** Followed by the name of an algorithm: the object's checksum in base64. */
    public static final String CHECKSUM = "checksum-";
    /** FULL_OBJECT or COMPOSITE. */
    public static final String CHECKSUM_TYPE = "checksum-type";
    /** The multipart upload that made the version. */
    public static final String UPLOAD = "upload";
    /** The number of parts that the version was uploaded in. */
    public static final String PARTS = "parts";

    /** The encryption of the data: AES256, aws:kms, or customer for a key that each request contains. */
    public static final String ENCRYPTION = "encryption";

    /** The key of the data, encrypted with another key, in hexadecimal digits. */
    public static final String ENCRYPTION_KEY = "encryption-key";

    /** The name of the master key, or the MD5 of the customer's key in base64. */
    public static final String ENCRYPTION_KEY_ID = "encryption-key-id";

    private ObjectAttributeNames() {}
}

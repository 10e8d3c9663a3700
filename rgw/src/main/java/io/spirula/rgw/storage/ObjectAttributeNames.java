package io.spirula.rgw.storage;

/** The names of a version's attributes, which are part of the stored format. */
public final class ObjectAttributeNames {
    /** The object's tags as a URL-encoded query string: {@code key=value&key=value}. */
    public static final String TAGS = "tags";
    /** The Object Lock retention mode: GOVERNANCE or COMPLIANCE. */
    public static final String RETENTION_MODE = "retention-mode";
    /** The end of the retention in ISO 8601. */
    public static final String RETAIN_UNTIL = "retain-until";
    /**
     * The attribute for an Object Lock event hold, which extends the retention until some time after the hold is
     * released. The value is that time as an ISO 8601 period, or OFF after the release.
     */
    public static final String EVENT_HOLD = "event-hold";
    /** The Object Lock legal hold status: ON or OFF. */
    public static final String LEGAL_HOLD = "legal-hold";
    /**
     * The name prefix of checksum attributes. The algorithm's name follows, and the value is the checksum in base64.
     */
    public static final String CHECKSUM = "checksum-";
    /** The type of the object's checksum: FULL_OBJECT or COMPOSITE. */
    public static final String CHECKSUM_TYPE = "checksum-type";
    /** The id of the multipart upload that created the version. */
    public static final String UPLOAD = "upload";
    /** The number of parts that the version was uploaded in. */
    public static final String PARTS = "parts";

    /**
     * The id of the first blob of a version whose parts have moved. It makes the stored version differ after each move,
     * so that a change that expects the version also expects its list of parts. Other zones do not get it.
     */
    public static final String MOVED_TO = "moved-to";

    /** The encryption of the data: AES256, aws:kms, or customer for a key that each request contains. */
    public static final String ENCRYPTION = "encryption";

    /** The object's data encryption key, wrapped with the master key or the customer's key, in hexadecimal digits. */
    public static final String ENCRYPTION_KEY = "encryption-key";

    /** The name of the master key, or the MD5 of the customer's key in base64. */
    public static final String ENCRYPTION_KEY_ID = "encryption-key-id";

    /** The KMS's ciphertext of the intermediate key that wraps the data key. A version with a test key lacks it. */
    public static final String KMS_CIPHERTEXT = "kms-key";

    /** The encryption context of SSE-KMS, as the client has sent it: JSON in base64. */
    public static final String KMS_CONTEXT = "kms-context";

    /** Marks a version whose master key was the default key at its upload, so that readers need no right to it. */
    public static final String KMS_SHARED = "kms-shared";

    /** Marks a version whose request or bucket has asked for a bucket key. */
    public static final String KMS_BUCKET_KEY = "kms-bucket-key";

    /** The id that an imported version had at its source, and has here instead of its sort key. */
    public static final String VERSION_ID = "version-id";
    /** Marks an imported version. The value is a hash of the tags and locks that it last had at its source. */
    public static final String IMPORTED = "imported";

    private ObjectAttributeNames() {}
}

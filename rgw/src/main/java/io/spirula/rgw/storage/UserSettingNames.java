package io.spirula.rgw.storage;

/** The names of users' settings, which are part of the stored format. */
public final class UserSettingNames {
    /** "true" for a user who may do everything with all buckets. */
    public static final String ADMIN = "admin";
    /** "true" for a user that other gateways and services use. May do everything with all buckets. */
    public static final String SYSTEM = "system";
    /** The kinds of operations that the user may use: see {@code OperationMask}. */
    public static final String OPERATIONS = "op-mask";
    /**
     * The prefix of the setting that defines a subuser, whose name follows. The value is the subuser's highest
     * permission, such as read-write.
     */
    public static final String SUBUSER = "subuser/";
    /** The prefix of the setting that holds a subuser's Swift key. The subuser's name follows. */
    public static final String SWIFT_KEY = "swift-key/";
    /** The prefix of the setting for an admin capability, whose type follows. The value is "read", "write" or "*". */
    public static final String CAPABILITY = "cap/";

    /** A random ID, which distinguishes a user from a deleted one of the same name. */
    public static final String INCARNATION = "incarnation";

    /** A random value that each session of the user carries. A new one ends them all. */
    public static final String SESSION_EPOCH = "session-epoch";

    /** Marks a user that stands for a web identity. The value is the issuer and the subject, with a space between. */
    public static final String WEB_IDENTITY = "web-identity";

    /** Marks an administrator whose ListBuckets has all buckets of its tenant: the root of a standalone gateway. */
    public static final String LISTS_ALL_BUCKETS = "lists-all-buckets";

    /** The name of a user on MinIO. Such a user follows MinIO's access rules, and policies see this name. */
    public static final String MINIO_NAME = "minio-name";

    private UserSettingNames() {}
}

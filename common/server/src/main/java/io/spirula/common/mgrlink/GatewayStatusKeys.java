package io.spirula.common.mgrlink;

/** The keys of the status with which an S3 gateway tells the manager whether and where it serves. */
public final class GatewayStatusKeys {
    /** The lines about buckets whose changes are overdue for their journals. */
    public static final String JOURNAL_BACKLOGS = "journal_backlogs";

    /** The URLs that serve S3, separated by spaces. */
    public static final String ENDPOINTS = "endpoints";

    /** The host of an endpoint that listens on all addresses. */
    public static final String ANY_HOST = "*";

    /** The end of the certificate that is served, in seconds since 1970. It is absent without TLS. */
    public static final String CERTIFICATE_EXPIRES = "certificate_expires";

    /** The reason why the gateway cannot start. A gateway that serves does not report it. */
    public static final String START_FAILURE = "start_failure";

    /**
     * The buckets whose replication to a target has been stopped for too long: a line with their number, and a line for
     * each of the first few. It is absent if there are none.
     */
    public static final String REPLICATION_STOPPED = "replication_stopped";

    /** The buckets with changes that keep failing, in the form of {@link #REPLICATION_STOPPED}. */
    public static final String REPLICATION_FAILING = "replication_failing";

    /** The buckets whose backlog is too old, in the form of {@link #REPLICATION_STOPPED}. */
    public static final String REPLICATION_BEHIND = "replication_behind";

    /**
     * The buckets whose uploaders own their objects by nobody's choice, in the form of {@link #REPLICATION_STOPPED}.
     */
    public static final String UPLOADERS_OWN_OBJECTS = "uploaders_own_objects";

    /** The buckets in which a Deny for everyone stops no user, in the form of {@link #REPLICATION_STOPPED}. */
    public static final String ANONYMOUS_DENIALS = "anonymous_denials";

    /** A line for each of a few topics whose events wait, because the gateway's options do not allow the endpoint. */
    public static final String BLOCKED_TOPICS = "blocked_topics";

    /** A line for each key of the root whose secret can be guessed. */
    public static final String GUESSABLE_ROOT_KEYS = "guessable_root_keys";

    private GatewayStatusKeys() {}
}

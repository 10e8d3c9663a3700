package io.spirula.tools.rgwadmin;

import io.spirula.common.value.Booleans;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.tools.cli.HelpTable;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The options of {@code radosgw-admin}, each with the placeholder of its value, its help and its other names. A switch
 * has no placeholder. {@code MAX_SIZE} is {@code --max-size}.
 */
enum AdminOption {
    CONF("FILE", "The cluster's configuration file (default: $CEPH_CONF, or /etc/ceph/ceph.conf).", "-c"),
    MON_HOST("ADDRESSES", "The monitors to connect to.", "-m"),
    NAME("TYPE.ID", "The name to authenticate with (default: client.admin).", "-n"),
    ID("ID", "The same as --name client.ID.", "--user"),
    KEYRING("FILE", "The file with the client's key.", "-k"),
    CLUSTER("NAME", "The cluster's name (default: ceph)."),
    CONNECT_TIMEOUT("SECONDS", "Give up if no monitor answers in this time."),
    VERSION("", "Print the version.", "-v"),
    STANDALONE("DIR", "Work on the directory of a standalone gateway, not on a cluster."),
    FORMAT("json|xml", "The format of the output."),
    UID("ID", "The user.", "-i"),
    TENANT("NAME", "The tenant that the name belongs to."),
    DISPLAY_NAME("NAME", "The user's full name."),
    EMAIL("ADDRESS", "The email address."),
    ACCESS_KEY("KEY", "The public part of an S3 key."),
    SECRET_KEY("KEY", "The secret part of a key, with at least 8 characters.", "--secret"),
    GEN_ACCESS_KEY("", "Choose the access key at random."),
    GEN_SECRET("", "Choose the secret key at random."),
    KEY_TYPE("s3|swift", "The protocol of the key."),
    MAX_BUCKETS("N", "The number of buckets that the user may own."),
    OP_MASK("LIST", "The allowed kinds of requests: read, write, delete."),
    CAPS("CAPS", "Capabilities for the admin API, such as 'users=read;usage=*'."),
    ADMIN("", "Make the user an administrator."),
    SYSTEM("", "Let zones replicate with this user's keys."),
    ACCOUNT_ID("ID", "The IAM account's ID."),
    ACCOUNT_NAME("NAME", "The IAM account's name."),
    ROLE_NAME("NAME", "The role."),
    OBJECT_OWNER("bucket-owner|uploader", "The owner of the objects in a bucket without ownership controls."),
    ACCOUNT_ROOT("", "Make the user the root user of the account."),
    SUBUSER("USER:NAME", "The subuser."),
    ACCESS("read|write|readwrite|full", "The subuser's permissions."),
    PURGE_DATA("", "Also delete the user's buckets and objects."),
    PURGE_OBJECTS("", "Also delete the bucket's objects."),
    FIX(
            "",
            "Rebuild the lost shards of the index, and correct the counters. In a scrub, move intact objects out of damaged packs. In a backup, delete the damaged files."),
    CHECK_OBJECTS(
            "",
            "Also compare the index with the data objects, and correct their backtraces. An import asks its source for the tags and locks of every version."),
    DOUBTFUL("restore|delete", "Decide about the objects that a rebuild has reported as doubtful."),
    RULES("s3|minio", "The access rules of a bucket."),
    INFILE("FILE", "The file to read."),
    BACKUP_DIR("DIR", "The directory of the backup."),
    KEEP_DAYS("N", "For how many days this backup keeps earlier states from now on. At first, 7."),
    STATE("TIME", "A time that 'backup list' shows, or its date. The default is the latest state."),
    PURPOSE("LIST", "Some of tokens, sse and secrets. The default is all."),
    RETIRE("", "Also retire the old keys. For tokens, this ends all sessions."),
    MAX_ENTRIES("N", "Print at most this many entries."),
    MARKER("KEY", "Continue a listing after this entry."),
    BUCKET("NAME", "The bucket."),
    BUCKET_NEW_NAME("NAME", "The bucket's new name."),
    OBJECT("KEY", "The object."),
    WARNINGS_ONLY("", "Leave out the buckets that are within the limit."),
    QUOTA_SCOPE("user|bucket", "Whether the quota counts for a whole user or for each bucket."),
    MAX_SIZE("SIZE", "The limit for the data, such as 10G."),
    MAX_OBJECTS("N", "The limit for the number of objects."),
    RATELIMIT_SCOPE("user|bucket|anonymous", "The subject of the limit. Only a global limit can be 'anonymous'."),
    MAX_READ_OPS("N", "The read requests allowed per minute."),
    MAX_WRITE_OPS("N", "The write requests allowed per minute."),
    MAX_READ_BYTES("SIZE", "The bytes that may be read per minute."),
    MAX_WRITE_BYTES("SIZE", "The bytes that may be written per minute."),
    INCLUDE_ALL("", "Include the data whose grace period has not ended."),
    START_DATE("DATE", "The beginning of the time range."),
    END_DATE("DATE", "The end of the time range."),
    CATEGORIES("LIST", "Count only these operations, such as get_obj,put_obj."),
    SHOW_LOG_ENTRIES("", "Print the single entries (default: true)."),
    SHOW_LOG_SUM("", "Print the totals (default: true)."),
    YES_I_REALLY_MEAN_IT("", "Proceed although data or settings may be lost."),
    RGW_REALM("NAME", "The realm."),
    REALM_ID("ID", "The realm, by its ID."),
    REALM_NEW_NAME("NAME", "The realm's new name."),
    URL("URL", "A gateway of the other zone, or the S3 server to import from or to replicate to."),
    TARGET("NAME", "The replication target."),
    CA_FILE("FILE", "The certificates to trust for the target, in PEM (default: those that Java trusts)."),
    DELETE_VERSIONS("", "Let rules with deletions also delete versions at the target permanently."),
    ALLOW_PLAINTEXT("", "Send encrypted objects although the target has no TLS or does not encrypt them."),
    REPLACE_KEYS("", "Read the target's keys from the environment again."),
    WITH_DELETIONS("", "Also replicate delete markers, or the deletions in a bucket without versioning."),
    DEPTH("listing|metadata|data", "How much of each version to compare (default: listing)."),
    ONLY_NEW(
            "",
            "Do not look for changed tags and locks of imported versions, and keep those that the source no longer has."),
    REMOVE_DELETED(
            "", "Delete imported versions or service accounts, and suspend users, that the source no longer has."),
    MAX_CONCURRENT_IOS("N", "The number of versions to copy at a time (default: 16)."),
    PERIOD("ID", "The period (default: the current one)."),
    EPOCH("N", "The epoch of the period."),
    STAGING("", "Include the changes that are not committed yet."),
    COMMIT("", "Put the staged changes into effect."),
    RGW_ZONEGROUP("NAME", "The zone group."),
    ZONEGROUP_ID("ID", "The zone group, by its ID."),
    ZONEGROUP_NEW_NAME("NAME", "The zone group's new name."),
    RGW_ZONE("NAME", "The zone."),
    ZONE_ID("ID", "The zone, by its ID."),
    ZONE_NEW_NAME("NAME", "The zone's new name."),
    ENDPOINTS("URLS", "The addresses of the gateways, separated by commas."),
    MASTER("", "Make the zone or zone group the master."),
    MASTER_ZONE("ZONE", "The master zone of the zone group."),
    API_NAME("NAME", "The region that S3 clients see."),
    READ_ONLY("", "Refuse the writes of clients in this zone."),
    SYNC_FROM_ALL("", "Replicate from every other zone (default: true)."),
    SYNC_FROM("ZONES", "Add zones to replicate from."),
    SYNC_FROM_RM("ZONES", "Remove zones to replicate from."),
    PLACEMENT_ID("ID", "The placement target."),
    STORAGE_CLASS("NAME", "The storage class."),
    DATA_POOL("POOL", "The pool for the objects' data."),
    DRY_RUN("", "Only show what would change."),
    UPLOAD_WAIT("TIME", "The time for uploads that have begun in the old pool (default: 15m)."),
    GROUP_ID("ID", "The group within the sync policy."),
    STATUS("enabled|allowed|forbidden", "Whether the group starts, permits or prevents replication."),
    FLOW_ID("ID", "The flow within the group."),
    FLOW_TYPE("symmetrical|directional", "Whether data flows both ways or one way."),
    ZONES("ZONES", "The zones of a symmetrical flow."),
    SOURCE_ZONE("ZONE", "The zone that the data comes from."),
    SKIP_DATA("", "Compare only the listings, without reading the data."),
    DEST_ZONE("ZONE", "The zone that the data goes to."),
    PIPE_ID("ID", "The pipe within the group."),
    SOURCE_ZONES("ZONES", "The zones that the data comes from, or '*'."),
    DEST_ZONES("ZONES", "The zones that the data goes to, or '*'."),
    SOURCE_BUCKET("NAME", "The bucket that the data comes from."),
    DEST_BUCKET("NAME", "The bucket that the data goes to."),
    PREFIX("TEXT", "Replicate or import only the keys that begin with this text."),
    PREFIX_RM("", "Remove the pipe's prefix."),
    PRIORITY("N", "The pipe's priority."),
    TIMEOUT_SEC("SECONDS", "Give up after this time."),
    RETRY_DELAY_MS("MILLISECONDS", "The pause between two checks."),
    HELP("", "Print the help.", "-h"),
    PRETTY_FORMAT("", "Indent the output (default: true)."),
    METADATA_KEY("KEY", "The section or entry of the metadata."),
    ZONE_IDS("IDS", "The same as --zones, by IDs."),
    SOURCE_ZONE_ID("ID", "The same as --source-zone, by its ID."),
    DEST_ZONE_ID("ID", "The same as --dest-zone, by its ID."),
    SOURCE_ZONE_IDS("IDS", "The same as --source-zones, by IDs."),
    DEST_ZONE_IDS("IDS", "The same as --dest-zones, by IDs."),
    TIER_TYPE("rgw", "The kind of the zone. There is only this one."),
    DEFAULT("", "Make it the default. A cluster has one realm and one zone, so this always holds."),
    PURGE_KEYS("", "Also delete the keys, which always happens."),
    SYNC_STATS("", "Bring the numbers up to date, as every call does."),
    RESET_STATS("", "Add the numbers up afresh, as every call does."),
    ALLOW_UNORDERED("", "Accept any order. The listing is sorted nevertheless."),
    INCONSISTENT_INDEX("", "Accept a damaged index, as --purge-objects always does."),
    BYPASS_GC("", "Ceph's option, which no command takes."),
    NUM_SHARDS("N", "Ceph's option, which no command takes.");

    private static final Map<String, AdminOption> BY_NAME = new HashMap<>();

    static {
        for (AdminOption option : values()) {
            BY_NAME.put(option.toString(), option);
            if (!option.alias.isEmpty()) {
                BY_NAME.put(option.alias, option);
            }
        }
    }

    private final String placeholder;
    private final String help;
    private final String alias;

    AdminOption(String placeholder, String help) {
        this(placeholder, help, "");
    }

    AdminOption(String placeholder, String help, String alias) {
        this.placeholder = placeholder;
        this.help = help;
        this.alias = alias;
    }

    /** Returns the option that a word such as {@code --max_size=1G} names, or null if it names none. */
    static @Nullable AdminOption in(String word) {
        return BY_NAME.get(word.split("=", 2)[0].replace('_', '-'));
    }

    /** Returns the options in a declaration such as {@code --uid=anna --purge-data}. */
    static List<AdminOption> allIn(String words) {
        return Stream.of(words.split(" "))
                .filter(word -> !word.isEmpty())
                .map(word -> Objects.requireNonNull(in(word), word))
                .toList();
    }

    /** Returns the name under which {@link AdminParameters} has the value. */
    String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    String placeholder() {
        return placeholder;
    }

    HelpTable.Option help() {
        return new HelpTable.Option(
                alias.isEmpty() ? List.of(toString()) : List.of(alias, toString()), placeholder, help);
    }

    /** Returns picocli's model of the option, which holds the text of its value after parsing. */
    OptionSpec spec() {
        OptionSpec.Builder spec = OptionSpec.builder(help().names().toArray(String[]::new));
        if (!placeholder.isEmpty()) {
            return spec.type(String.class).build();
        }
        // As in Ceph, a switch has a value after an equals sign, or in the next word if that is a boolean.
        return spec.type(Boolean.class)
                .preprocessor((rest, _, option, info) -> {
                    boolean hasValue =
                            "=".equals(info.get("separator")) || !rest.isEmpty() && Booleans.find(rest.peek()) != null;
                    option.setValue(hasValue ? rest.pop() : "");
                    return true;
                })
                .build();
    }

    /** Returns a value as it is, but that of a switch as {@code true} or {@code false}. */
    String canonical(String value) {
        return placeholder.isEmpty() ? Boolean.toString(new AdminParameters(Map.of(key(), value)).isOn(key())) : value;
    }

    @Override
    public String toString() {
        return "--" + key();
    }
}

package io.spirula.common.config;

import static io.spirula.common.config.Option.SupportLevel.AT_START;
import static io.spirula.common.config.Option.SupportLevel.LIVE;
import static io.spirula.common.config.Option.SupportLevel.LOCAL;
import static io.spirula.common.config.OptionType.FLOAT;
import static io.spirula.common.config.OptionType.INT;
import static io.spirula.common.config.OptionType.SIZE;
import static io.spirula.common.config.OptionType.UINT;
import static io.spirula.common.config.OptionType.UUID;

import java.time.Duration;

/** Declares the configuration options of OSDs, in alphabetical order. */
public final class OsdConf {
    static final SettingDeclarations ALL = new SettingDeclarations("OSDs", LIVE);

    public static final Setting<String> BLUESTORE_BLOCK_DB_PATH = ALL.text("bluestore_block_db_path", "")
            .level("dev")
            .flags("create")
            .effect(LOCAL)
            .about("directory for the journal and the database of a new store");
    public static final Setting<String> BLUESTORE_BLOCK_PATH = ALL.text("bluestore_block_path", "")
            .level("dev")
            .flags("create")
            .effect(LOCAL)
            .about("block device, or file of a fixed size, for the data of a new store");
    public static final Setting<Long> BLUESTORE_BLOCK_SIZE = ALL.integer("bluestore_block_size", SIZE, 0)
            .level("dev")
            .flags("create")
            .effect(LOCAL)
            .about("limit for the size of a store in files; 0 for none");
    public static final Setting<String> BLUESTORE_COMPRESSION_ALGORITHM = ALL.text(
                    "bluestore_compression_algorithm", "snappy")
            .oneOf("", "snappy", "zlib", "zstd", "lz4")
            .flags("runtime")
            .about("compression_algorithm of pools that set none; snappy selects lz4, and zlib selects zstd");
    public static final Setting<String> BLUESTORE_COMPRESSION_MODE = ALL.text("bluestore_compression_mode", "none")
            .oneOf("none", "passive", "aggressive", "force")
            .flags("runtime")
            .about("compression_mode of pools that set none");
    public static final Setting<Double> BLUESTORE_COMPRESSION_REQUIRED_RATIO = ALL.real(
                    "bluestore_compression_required_ratio", 0.875)
            .flags("runtime")
            .about("compression_required_ratio of pools that set none");
    public static final Setting<String> CRUSH_LOCATION =
            ALL.text("crush_location", "").about("location of this daemon in the CRUSH hierarchy");
    public static final Setting<String> CRUSH_LOCATION_HOOK = ALL.text("crush_location_hook", "")
            .effect(LOCAL)
            .about("path of a program that prints the location of this daemon in the CRUSH hierarchy");
    public static final Setting<Long> CRUSH_LOCATION_HOOK_TIMEOUT = ALL.integer("crush_location_hook_timeout", INT, 10)
            .unit(OptionUnit.SECONDS)
            .about("seconds after which crush_location_hook is stopped");
    public static final Setting<Boolean> OSD_BACKOFF_ON_DEGRADED =
            ALL.bool("osd_backoff_on_degraded", false).about("ask clients to hold back requests for degraded objects");
    public static final Setting<Boolean> OSD_BACKOFF_ON_PEERING = ALL.bool("osd_backoff_on_peering", false)
            .about("ask clients to hold back requests for PGs that are peering");
    public static final Setting<Boolean> OSD_BACKOFF_ON_UNFOUND =
            ALL.bool("osd_backoff_on_unfound", true).about("ask clients to hold back requests for unfound objects");
    public static final Setting<Duration> OSD_BOOT_STAGGER = ALL.seconds("osd_boot_stagger", FLOAT, 0)
            .about("seconds between the boots of a returning host's OSDs; all boot within six times that");
    public static final Setting<Duration> OSD_BEACON_REPORT_INTERVAL = ALL.seconds(
                    "osd_beacon_report_interval", INT, 300)
            .about("seconds between an OSD's beacons to the monitors");
    public static final Setting<Long> OSD_BENCH_DURATION = ALL.integer("osd_bench_duration", UINT, 30)
            .unit(OptionUnit.SECONDS)
            .about("seconds of writes that limit the size of an OSD's benchmark");
    public static final Setting<Long> OSD_BENCH_LARGE_SIZE_MAX_THROUGHPUT = ALL.integer(
                    "osd_bench_large_size_max_throughput", SIZE, 100L << 20)
            .about("bytes per second that limit the size of a benchmark with large writes");
    public static final Setting<Long> OSD_BENCH_MAX_BLOCK_SIZE =
            ALL.integer("osd_bench_max_block_size", SIZE, 64L << 20).about("largest write of an OSD's benchmark");
    public static final Setting<Long> OSD_BENCH_SMALL_SIZE_MAX_IOPS = ALL.integer(
                    "osd_bench_small_size_max_iops", UINT, 100)
            .about("writes per second that limit the size of a benchmark with small writes");
    public static final Setting<String> OSD_CLASS = ALL.text("osd_class", "ssd")
            .services("osd")
            .flags("startup")
            .about("device class of an OSD; if empty, hdd or ssd as the kernel reports");
    public static final Setting<String> OSD_CLASS_LOAD_LIST = ALL.text(
                    "osd_class_load_list",
                    "cephfs hello journal lock log numops otp rbd refcount rgw rgw_gc timeindex user version cas cmpomap queue 2pc_queue fifo")
            .about("Ceph's object classes that clients may call; * stands for all");
    public static final Setting<Boolean> OSD_CLASS_UPDATE_ON_START =
            ALL.bool("osd_class_update_on_start", true).about("let an OSD set its device class when it starts");
    public static final Setting<Long> OSD_CLIENT_MESSAGE_CAP = ALL.integer("osd_client_message_cap", UINT, 256)
            .effect(AT_START)
            .about("maximum number of client requests that an OSD holds in memory");
    public static final Setting<Long> OSD_CLIENT_MESSAGE_SIZE_CAP = ALL.integer(
                    "osd_client_message_size_cap", SIZE, 500L << 20)
            .effect(AT_START)
            .about("bytes of clients' requests in an OSD's memory; osd_memory_target lowers it unless it is set");
    public static final Setting<Long> OSD_CLIENT_OP_PRIORITY =
            ALL.integer("osd_client_op_priority", UINT, 63).about("weight of clients' operations in the queue");
    public static final Setting<Long> OSD_CLIENT_WATCH_TIMEOUT = ALL.integer("osd_client_watch_timeout", INT, 30)
            .unit(OptionUnit.SECONDS)
            .level("dev")
            .services("mds_client")
            .about("seconds after which the watch of a silent client ends");
    public static final Setting<Double> OSD_COMMIT_DELAY_MAX = ALL.real("osd_commit_delay_max", 0.002)
            .unit(OptionUnit.SECONDS)
            .min("0")
            .max("0.1")
            .services("osd")
            .flags("no_mon_update", "startup")
            .effect(LOCAL)
            .about("longest time in seconds for which a commit of the store waits for further"
                    + " writes; 0 for no waiting");
    public static final Setting<Long> OSD_CRUSH_CHOOSELEAF_TYPE = ALL.integer("osd_crush_chooseleaf_type", INT, 1)
            .level("dev")
            .flags("cluster_create")
            .effect(LOCAL)
            .about("type of CRUSH bucket over which a new cluster distributes replicas");
    public static final Setting<Double> OSD_CRUSH_INITIAL_WEIGHT =
            ALL.real("osd_crush_initial_weight", -1).about("CRUSH weight of a new OSD; if negative, its size in TiB");
    public static final Setting<Boolean> OSD_CRUSH_UPDATE_ON_START = ALL.bool("osd_crush_update_on_start", true)
            .about("let an OSD move itself to its CRUSH location when it starts");
    public static final Setting<Boolean> OSD_CRUSH_UPDATE_WEIGHT_SET = ALL.bool("osd_crush_update_weight_set", true)
            .about("change the weight sets together with an item's CRUSH weight");
    public static final Setting<String> OSD_DATA = ALL.text("osd_data", "/var/lib/ceph/osd/$cluster-$id")
            .flags("no_mon_update")
            .about("directory of an OSD's store");
    public static final Setting<Long> OSD_DEFAULT_NOTIFY_TIMEOUT = ALL.integer("osd_default_notify_timeout", UINT, 30)
            .unit(OptionUnit.SECONDS)
            .about("seconds that a notification waits for the watchers' replies");
    public static final Setting<Duration> OSD_DELETE_SLEEP = ALL.seconds("osd_delete_sleep", FLOAT, 0)
            .flags("runtime")
            .about("seconds between the steps of a PG's removal; 0 takes the value for the kind of disk");
    public static final Setting<Duration> OSD_DELETE_SLEEP_HDD = ALL.seconds("osd_delete_sleep_hdd", FLOAT, 0)
            .flags("runtime")
            .about("osd_delete_sleep for a rotating disk");
    public static final Setting<Duration> OSD_DELETE_SLEEP_SSD =
            ALL.seconds("osd_delete_sleep_ssd", FLOAT, 0).flags("runtime").about("osd_delete_sleep for an SSD");
    public static final Setting<Boolean> OSD_ENABLE_OP_TRACKER =
            ALL.bool("osd_enable_op_tracker", true).about("record the events of operations");
    public static final Setting<Double> OSD_FAILSAFE_FULL_RATIO = ALL.real("osd_failsafe_full_ratio", 0.97)
            .about("share of used space at which an OSD accepts only deletions");
    public static final Setting<Boolean> OSD_FAST_FAIL_ON_CONNECTION_REFUSED = ALL.bool(
                    "osd_fast_fail_on_connection_refused", true)
            .about("report an OSD as failed as soon as it refuses a connection");
    public static final Setting<Long> OSD_FORCE_AUTH_PRIMARY_MISSING_OBJECTS = ALL.integer(
                    "osd_force_auth_primary_missing_objects", UINT, 100)
            .about("number of missing objects above which a more complete OSD acts as the primary");
    public static final Setting<Duration> OSD_HEARTBEAT_GRACE = ALL.seconds("osd_heartbeat_grace", INT, 20)
            .about("seconds without a heartbeat reply after which an OSD is reported as failed");
    public static final Setting<Duration> OSD_HEARTBEAT_INTERVAL = ALL.seconds("osd_heartbeat_interval", INT, 6)
            .level("dev")
            .min("1")
            .max("60")
            .about("seconds between heartbeats to other OSDs");
    public static final Setting<Double> OSD_HEARTBEAT_MIN_HEALTHY_RATIO = ALL.real(
                    "osd_heartbeat_min_healthy_ratio", 0.33)
            .about("fraction of its peers that an OSD must reach to count itself as healthy");
    public static final Setting<Long> OSD_HEARTBEAT_MIN_PEERS = ALL.integer("osd_heartbeat_min_peers", INT, 10)
            .about("minimum number of OSDs to which an OSD sends heartbeats");
    public static final Setting<Duration> OSD_HEARTBEAT_STALE = ALL.seconds("osd_heartbeat_stale", INT, 600)
            .about("seconds after which an unanswered heartbeat no longer counts against the OSD's health");
    public static final Setting<Long> OSD_MAP_CACHE_SIZE =
            ALL.integer("osd_map_cache_size", INT, 50).about("number of OSD maps that an OSD keeps in memory");
    public static final Setting<Long> OSD_MAX_ATTR_NAME_LEN = ALL.integer("osd_max_attr_name_len", UINT, 100)
            .about("maximum length of the name of an object's attribute");
    public static final Setting<Long> OSD_MAX_ATTR_SIZE = ALL.integer("osd_max_attr_size", UINT, 0)
            .unit(OptionUnit.BYTES)
            .about("maximum size of an object's attribute");
    public static final Setting<Long> OSD_MAX_MARKDOWN_COUNT = ALL.integer("osd_max_markdown_count", INT, 5)
            .about("number of times that a running OSD may be marked down before it ends");
    public static final Setting<Duration> OSD_MAX_MARKDOWN_PERIOD = ALL.seconds("osd_max_markdown_period", INT, 600)
            .about("seconds over which osd_max_markdown_count is counted");
    public static final Setting<Long> OSD_MAX_OBJECT_NAME_LEN =
            ALL.integer("osd_max_object_name_len", UINT, 2048).about("maximum length of an object's name");
    public static final Setting<Long> OSD_MAX_OBJECT_NAMESPACE_LEN =
            ALL.integer("osd_max_object_namespace_len", UINT, 256).about("maximum length of an object's namespace");
    public static final Setting<Long> OSD_MAX_OBJECT_SIZE = ALL.integer("osd_max_object_size", SIZE, 128L << 20)
            .about("maximum size of an object in bytes; more than 4 GiB count as 4 GiB");
    public static final Setting<Long> OSD_MAX_OMAP_BYTES_PER_REQUEST = ALL.integer(
                    "osd_max_omap_bytes_per_request", SIZE, 1L << 30)
            .about("maximum number of omap bytes in one reply");
    public static final Setting<Long> OSD_MAX_OMAP_ENTRIES_PER_REQUEST = ALL.integer(
                    "osd_max_omap_entries_per_request", UINT, 1024)
            .about("maximum number of omap entries in one reply");
    public static final Setting<Long> OSD_MAX_PGLS =
            ALL.integer("osd_max_pgls", UINT, 1024).about("maximum number of objects in one reply to a listing");
    public static final Setting<Long> OSD_MAX_TRIMMING_PGS =
            ALL.integer("osd_max_trimming_pgs", UINT, 2).about("number of an OSD's PGs that trim snapshots at a time");
    public static final Setting<Long> OSD_MAX_WRITE_OP_REPLY_LEN = ALL.integer("osd_max_write_op_reply_len", SIZE, 64)
            .about("maximum number of bytes that a write operation may return");
    public static final Setting<Long> OSD_MAX_WRITE_SIZE = ALL.integer("osd_max_write_size", SIZE, 90)
            .unit(OptionUnit.MEBIBYTES)
            .min("4")
            .about("maximum size of a write in MiB");
    public static final Setting<Long> OSD_MEMORY_TARGET = ALL.integer("osd_memory_target", SIZE, 4L << 30)
            .level("basic")
            .min("939524096")
            .flags("runtime")
            .seeAlso(
                    "bluestore_cache_autotune", "osd_memory_cache_min", "osd_memory_base", "osd_memory_target_autotune")
            .effect(AT_START)
            .about("memory from which an OSD sizes its caches; they have their smallest sizes unless this is set");
    public static final Setting<String> OSD_OBJECTSTORE = ALL.text("osd_objectstore", "rocks")
            .oneOf("rocks", "memory")
            .flags("create")
            .effect(LOCAL)
            .about("type of store of a new OSD");
    public static final Setting<Duration> OSD_OP_COMPLAINT_TIME = ALL.seconds("osd_op_complaint_time", FLOAT, 30)
            .about("seconds after which an operation is reported as slow");
    public static final Setting<Duration> OSD_OP_HISTORY_DURATION = ALL.seconds("osd_op_history_duration", UINT, 600)
            .about("seconds for which finished operations stay in the history");
    public static final Setting<Long> OSD_OP_HISTORY_SIZE =
            ALL.integer("osd_op_history_size", UINT, 20).about("number of finished operations to keep in the history");
    public static final Setting<Long> OSD_OP_HISTORY_SLOW_OP_SIZE = ALL.integer("osd_op_history_slow_op_size", UINT, 20)
            .about("number of slow operations to keep in the history");
    public static final Setting<Duration> OSD_OP_HISTORY_SLOW_OP_THRESHOLD = ALL.seconds(
                    "osd_op_history_slow_op_threshold", FLOAT, 10)
            .about("seconds after which a finished operation counts as slow in the history");
    public static final Setting<String> OSD_OP_QUEUE = ALL.text("osd_op_queue", "wpq")
            .oneOf("wpq", "mclock_scheduler", "debug_random")
            .seeAlso("osd_op_queue_cut_off")
            .about("algorithm that schedules an OSD's operations");
    public static final Setting<String> OSD_OP_QUEUE_CUT_OFF = ALL.text("osd_op_queue_cut_off", "high")
            .oneOf("low", "high", "debug_random")
            .seeAlso("osd_op_queue")
            .about("priority from which operations bypass the weighted queue");
    public static final Setting<Duration> OSD_OP_THREAD_SUICIDE_TIMEOUT = ALL.seconds(
                    "osd_op_thread_suicide_timeout", INT, 150)
            .about("seconds after which a hanging disk stops an OSD, or a hanging reactor any daemon; 0 for never");
    public static final Setting<Duration> OSD_HEARTBEAT_BUSY_GRACE = ALL.seconds("osd_heartbeat_busy_grace", INT, 0)
            .about("a longer osd_heartbeat_grace for an OSD that has yet to answer, or whose machine is not silent");
    public static final Setting<Duration> OSD_DISK_HANG_TIMEOUT = ALL.seconds("osd_disk_hang_timeout", INT, 0)
            .about("seconds without a completed write after which a waiting OSD asks to be marked down; 0 for never");
    public static final Setting<Duration> OSD_OP_THREAD_TIMEOUT = ALL.seconds("osd_op_thread_timeout", INT, 15)
            .about("seconds without an answer from the disk after which an OSD stops answering heartbeats");
    public static final Setting<Long> OSD_PG_BITS = ALL.integer("osd_pg_bits", INT, 6)
            .effect(LOCAL)
            .about("binary logarithm of the number of PGs per OSD in a map that osdmaptool creates");
    public static final Setting<Long> OSD_PG_MAX_CONCURRENT_SNAP_TRIMS = ALL.integer(
                    "osd_pg_max_concurrent_snap_trims", UINT, 2)
            .min("1")
            .about("number of objects that a PG trims at a time");
    public static final Setting<Long> OSD_PGP_BITS =
            ALL.integer("osd_pgp_bits", INT, 6).effect(LOCAL).about("like osd_pg_bits, for pgp_num");
    public static final Setting<Long> OSD_SNAP_TRIM_COST = ALL.integer("osd_snap_trim_cost", SIZE, 1L << 20)
            .about("cost of a step of snapshot trimming in the queue, in bytes");
    public static final Setting<Double> OSD_SNAP_TRIM_SLEEP = ALL.real("osd_snap_trim_sleep", 0)
            .unit(OptionUnit.SECONDS)
            .flags("runtime")
            .about("seconds between the steps of snapshot trimming");
    public static final Setting<String> OSD_UUID =
            ALL.unset("osd_uuid", UUID).flags("create").effect(LOCAL).about("unique id of a new OSD");

    private OsdConf() {}
}

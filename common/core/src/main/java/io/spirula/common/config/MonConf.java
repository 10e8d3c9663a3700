package io.spirula.common.config;

import static io.spirula.common.config.Option.SupportLevel.AT_START;
import static io.spirula.common.config.Option.SupportLevel.LIVE;
import static io.spirula.common.config.Option.SupportLevel.LOCAL;
import static io.spirula.common.config.OptionType.FLOAT;
import static io.spirula.common.config.OptionType.INT;
import static io.spirula.common.config.OptionType.SECS;
import static io.spirula.common.config.OptionType.SIZE;
import static io.spirula.common.config.OptionType.UINT;

import java.time.Duration;

/** Declares the configuration options of monitors and the defaults for new pools, in alphabetical order. */
public final class MonConf {
    static final SettingDeclarations ALL = new SettingDeclarations("Monitors and new pools", LIVE);

    public static final Setting<Double> MON_ACCEPT_TIMEOUT_FACTOR = ALL.real("mon_accept_timeout_factor", 2)
            .services("mon")
            .seeAlso("mon_lease")
            .effect(AT_START)
            .about("multiple of mon_lease for which the leader waits for the acceptance of a proposal");
    public static final Setting<String> MON_ADDR = ALL.text("mon_addr", "")
            .flags("no_mon_update", "startup")
            .about("address of a monitor, in its own section of an old configuration file");
    public static final Setting<Boolean> MON_ALLOW_POOL_DELETE =
            ALL.bool("mon_allow_pool_delete", false).services("mon").about("allow pools to be deleted");
    public static final Setting<Boolean> MON_ALLOW_POOL_SIZE_ONE =
            ALL.bool("mon_allow_pool_size_one", false).services("mon").about("allow pools with only one replica");
    public static final Setting<Double> MON_CLOCK_DRIFT_ALLOWED = ALL.real("mon_clock_drift_allowed", 0.05)
            .unit(OptionUnit.SECONDS)
            .services("mon")
            .about("maximum difference between the monitors' clocks in seconds");
    public static final Setting<Long> MON_CON_TRACKER_PERSIST_INTERVAL = ALL.integer(
                    "mon_con_tracker_persist_interval", UINT, 10)
            .min("1")
            .max("100000")
            .services("mon")
            .about("number of updates after which the election strategy connectivity stores its scores");
    public static final Setting<Long> MON_CON_TRACKER_SCORE_HALFLIFE = ALL.integer(
                    "mon_con_tracker_score_halflife", UINT, 43_200)
            .unit(OptionUnit.SECONDS)
            .min("60")
            .services("mon")
            .about("seconds in which the influence of a ping on a monitor's score halves");
    public static final Setting<Long> MON_CONFIG_KEY_MAX_ENTRY_SIZE = ALL.integer(
                    "mon_config_key_max_entry_size", SIZE, 65_536)
            .services("mon")
            .about("maximum size of a config-key value in bytes");
    public static final Setting<String> MON_DATA = ALL.text("mon_data", "/var/lib/ceph/mon/$cluster-$id")
            .services("mon")
            .flags("no_mon_update")
            .about("directory of a monitor's store");
    public static final Setting<Long> MON_DATA_AVAIL_CRIT = ALL.integer("mon_data_avail_crit", INT, 5)
            .services("mon")
            .about("percentage of available space on a monitor's disk that raises MON_DISK_CRIT; unless set, at most"
                    + " 5 GiB");
    public static final Setting<Long> MON_DATA_AVAIL_WARN = ALL.integer("mon_data_avail_warn", INT, 30)
            .services("mon")
            .about("percentage of available space on a monitor's disk that raises MON_DISK_LOW; unless set, at most"
                    + " 30 GiB");
    public static final Setting<Long> MON_DATA_SIZE_WARN = ALL.integer("mon_data_size_warn", SIZE, 15L << 30)
            .services("mon")
            .about("size of a monitor's store that raises MON_DISK_BIG");
    public static final Setting<Long> MON_ELECTION_DEFAULT_STRATEGY = ALL.integer(
                    "mon_election_default_strategy", UINT, 1)
            .min("1")
            .max("3")
            .effect(LOCAL)
            .about("election strategy of a new cluster: 1 classic, 2 disallow, 3 connectivity");
    public static final Setting<Duration> MON_ELECTION_TIMEOUT = ALL.seconds("mon_election_timeout", FLOAT, 5)
            .services("mon")
            .effect(AT_START)
            .about("seconds that a candidate waits for votes");
    public static final Setting<Double> MON_ELECTOR_IGNORE_PROPOSE_MARGIN = ALL.real(
                    "mon_elector_ignore_propose_margin", 0.0005)
            .services("mon")
            .about("difference of scores below which a monitor outside the quorum causes no election");
    public static final Setting<Long> MON_ELECTOR_PING_DIVISOR = ALL.integer("mon_elector_ping_divisor", UINT, 2)
            .services("mon")
            .seeAlso("mon_elector_ping_timeout")
            .about("number of pings between monitors within mon_elector_ping_timeout");
    public static final Setting<Duration> MON_ELECTOR_PING_TIMEOUT = ALL.seconds("mon_elector_ping_timeout", FLOAT, 2)
            .services("mon")
            .seeAlso("mon_elector_ping_divisor")
            .about("seconds after which an unanswered ping lowers a monitor's score");
    public static final Setting<Boolean> MON_ENABLE_OP_TRACKER =
            ALL.bool("mon_enable_op_tracker", true).services("mon").about("like osd_enable_op_tracker, for a monitor");
    public static final Setting<Long> MON_HEALTH_MAX_DETAIL = ALL.integer("mon_health_max_detail", UINT, 50)
            .services("mon")
            .about("maximum number of detail lines per health check");
    public static final Setting<String> MON_HEALTH_RUNBOOK = ALL.text(
                    "mon_health_runbook", "docs/operate/health-checks.md")
            .services("mon")
            .flags("runtime")
            .about("URL or path of the runbook for ceph health detail, by default the installed one; empty for none");
    public static final Setting<Boolean> MON_HEALTH_TO_CLOG =
            ALL.bool("mon_health_to_clog", true).services("mon").about("write the health to the cluster log");
    public static final Setting<Duration> MON_HEALTH_TO_CLOG_INTERVAL = ALL.seconds(
                    "mon_health_to_clog_interval", INT, 600)
            .services("mon")
            .seeAlso("mon_health_to_clog")
            .about("seconds between summaries of the health in the cluster log");
    public static final Setting<String> MON_INITIAL_MEMBERS = ALL.text("mon_initial_members", "")
            .services("mon")
            .flags("no_mon_update", "cluster_create")
            .about("names of the monitors that must be present to create a new cluster");
    public static final Setting<Duration> MON_LEASE = ALL.seconds("mon_lease", FLOAT, 5)
            .services("mon")
            .effect(AT_START)
            .about("seconds for which a monitor may serve reads without a message from the leader");
    public static final Setting<Double> MON_LEASE_ACK_TIMEOUT_FACTOR = ALL.real("mon_lease_ack_timeout_factor", 2)
            .min("1.0001")
            .max("100")
            .services("mon")
            .seeAlso("mon_lease")
            .effect(AT_START)
            .about("multiple of mon_lease after which a missing lease or acknowledgment causes an election");
    public static final Setting<Long> MON_MAX_LOG_ENTRIES_PER_EVENT = ALL.integer(
                    "mon_max_log_entries_per_event", INT, 4096)
            .services("mon")
            .about("number of waiting cluster log entries at which they are committed without delay");
    public static final Setting<Long> MON_MAX_LOG_EPOCHS = ALL.integer("mon_max_log_epochs", INT, 500)
            .services("mon")
            .about("number of versions of the cluster log to keep");
    public static final Setting<Long> MON_MAX_MDSMAP_EPOCHS = ALL.integer("mon_max_mdsmap_epochs", INT, 500)
            .services("mon")
            .about("number of old file system maps that the monitors keep");
    public static final Setting<Long> MON_MAX_OSD =
            ALL.integer("mon_max_osd", INT, 10_000).services("mon").about("maximum number of OSDs in the cluster");
    public static final Setting<Long> MON_MAX_PG_PER_OSD = ALL.integer("mon_max_pg_per_osd", UINT, 250)
            .min("1")
            .services("mgr")
            .about("maximum number of placement groups per OSD when pools are created or changed");
    public static final Setting<Long> MON_MAX_POOL_PG_NUM =
            ALL.integer("mon_max_pool_pg_num", UINT, 65_536).about("maximum number of placement groups of a pool");
    public static final Setting<Long> MON_MAX_SNAP_PRUNE_PER_EPOCH = ALL.integer(
                    "mon_max_snap_prune_per_epoch", UINT, 100)
            .services("mon")
            .about("maximum number of purged snapshots that one OSD map records");
    public static final Setting<Double> MON_MDS_BLOCKLIST_INTERVAL = ALL.real("mon_mds_blocklist_interval", 86_400)
            .unit(OptionUnit.SECONDS)
            .level("dev")
            .min("3600")
            .services("mon")
            .flags("runtime")
            .about("seconds for which a failed MDS stays on the blocklist");
    public static final Setting<Long> MON_MIN_OSDMAP_EPOCHS = ALL.integer("mon_min_osdmap_epochs", INT, 500)
            .services("mon")
            .about("number of old OSD maps that the monitors keep at least");
    public static final Setting<Duration> MON_OP_COMPLAINT_TIME = ALL.seconds("mon_op_complaint_time", SECS, 30)
            .services("mon")
            .about("like osd_op_complaint_time, for a monitor");
    public static final Setting<Duration> MON_OP_HISTORY_DURATION = ALL.seconds("mon_op_history_duration", SECS, 600)
            .services("mon")
            .about("like osd_op_history_duration, for a monitor");
    public static final Setting<Long> MON_OP_HISTORY_SIZE = ALL.integer("mon_op_history_size", UINT, 20)
            .services("mon")
            .about("like osd_op_history_size, for a monitor");
    public static final Setting<Long> MON_OP_HISTORY_SLOW_OP_SIZE = ALL.integer("mon_op_history_slow_op_size", UINT, 20)
            .services("mon")
            .about("like osd_op_history_slow_op_size, for a monitor");
    public static final Setting<Duration> MON_OP_HISTORY_SLOW_OP_THRESHOLD = ALL.seconds(
                    "mon_op_history_slow_op_threshold", SECS, 10)
            .services("mon")
            .about("like osd_op_history_slow_op_threshold, for a monitor");
    public static final Setting<Boolean> MON_OSD_ADJUST_DOWN_OUT_INTERVAL = ALL.bool(
                    "mon_osd_adjust_down_out_interval", true)
            .services("mon")
            .seeAlso("mon_osd_adjust_heartbeat_grace")
            .about("wait longer before marking out OSDs that have often been slow");
    public static final Setting<Boolean> MON_OSD_ADJUST_HEARTBEAT_GRACE = ALL.bool(
                    "mon_osd_adjust_heartbeat_grace", true)
            .services("mon")
            .seeAlso("mon_osd_laggy_halflife", "mon_osd_laggy_weight", "mon_osd_laggy_max_interval")
            .about("wait longer before marking down OSDs that have often been slow");
    public static final Setting<Boolean> MON_OSD_AUTO_MARK_AUTO_OUT_IN = ALL.bool("mon_osd_auto_mark_auto_out_in", true)
            .services("mon")
            .seeAlso("mon_osd_down_out_interval")
            .about("mark an OSD in when it boots if it was marked out automatically");
    public static final Setting<Boolean> MON_OSD_AUTO_MARK_IN =
            ALL.bool("mon_osd_auto_mark_in", false).services("mon").about("mark every OSD in when it boots");
    public static final Setting<Boolean> MON_OSD_AUTO_MARK_NEW_IN =
            ALL.bool("mon_osd_auto_mark_new_in", true).services("mon").about("mark new OSDs in when they boot");
    public static final Setting<Double> MON_OSD_BACKFILLFULL_RATIO = ALL.real("mon_osd_backfillfull_ratio", 0.9)
            .flags("no_mon_update", "cluster_create")
            .effect(LOCAL)
            .about("share of used space at which an OSD of a new cluster refuses backfill");
    public static final Setting<Double> MON_OSD_BLOCKLIST_DEFAULT_EXPIRE = ALL.real(
                    "mon_osd_blocklist_default_expire", 3600)
            .unit(OptionUnit.SECONDS)
            .services("mon")
            .about("seconds after which a blocklist entry expires");
    public static final Setting<Duration> MON_OSD_DESTROYED_OUT_INTERVAL = ALL.seconds(
                    "mon_osd_destroyed_out_interval", INT, 600)
            .services("mon")
            .about("seconds after which a destroyed OSD is marked out");
    public static final Setting<Duration> MON_OSD_DOWN_OUT_INTERVAL = ALL.seconds("mon_osd_down_out_interval", INT, 600)
            .services("mon")
            .about("seconds after which an OSD that is down is marked out");
    public static final Setting<String> MON_OSD_DOWN_OUT_SUBTREE_LIMIT = ALL.text(
                    "mon_osd_down_out_subtree_limit", "rack")
            .services("mon")
            .flags("runtime")
            .seeAlso("mon_osd_down_out_interval")
            .about("smallest type of CRUSH bucket whose OSDs are not marked out automatically if"
                    + " all of them are down");
    public static final Setting<Double> MON_OSD_FULL_RATIO = ALL.real("mon_osd_full_ratio", 0.95)
            .flags("no_mon_update", "cluster_create")
            .effect(LOCAL)
            .about("share of used space at which an OSD of a new cluster is full");
    public static final Setting<Duration> MON_OSD_LAGGY_HALFLIFE = ALL.seconds("mon_osd_laggy_halflife", INT, 3600)
            .services("mon")
            .about("seconds in which the estimate of how laggy an OSD is halves");
    public static final Setting<Long> MON_OSD_LAGGY_MAX_INTERVAL = ALL.integer("mon_osd_laggy_max_interval", INT, 300)
            .unit(OptionUnit.SECONDS)
            .services("mon")
            .about("longest downtime, in seconds, that enters the estimate of how laggy an OSD is");
    public static final Setting<Double> MON_OSD_LAGGY_WEIGHT = ALL.real("mon_osd_laggy_weight", 0.3)
            .min("0")
            .max("1")
            .services("mon")
            .about("weight of the latest sample in the estimate of how laggy an OSD is");
    public static final Setting<Long> MON_OSD_MIN_DOWN_REPORTERS = ALL.integer("mon_osd_min_down_reporters", UINT, 2)
            .services("mon")
            .seeAlso("mon_osd_reporter_subtree_level")
            .about("minimum number of CRUSH buckets whose OSDs must report an OSD before it is marked down");
    public static final Setting<Double> MON_OSD_MIN_IN_RATIO = ALL.real("mon_osd_min_in_ratio", 0.75)
            .services("mon")
            .seeAlso("mon_osd_down_out_interval")
            .about("minimum share of OSDs that are in; no more are marked out");
    public static final Setting<Double> MON_OSD_MIN_UP_RATIO = ALL.real("mon_osd_min_up_ratio", 0.3)
            .services("mon")
            .seeAlso("mon_osd_down_out_interval")
            .about("minimum share of OSDs that are up; no more are marked down");
    public static final Setting<Double> MON_OSD_NEARFULL_RATIO = ALL.real("mon_osd_nearfull_ratio", 0.85)
            .flags("no_mon_update", "cluster_create")
            .effect(LOCAL)
            .about("share of used space at which an OSD of a new cluster is nearly full");
    public static final Setting<Duration> MON_OSD_REPORT_TIMEOUT = ALL.seconds("mon_osd_report_timeout", INT, 900)
            .services("mon")
            .about("seconds without a beacon after which an OSD is marked down");
    public static final Setting<String> MON_OSD_REPORTER_SUBTREE_LEVEL = ALL.text(
                    "mon_osd_reporter_subtree_level", "host")
            .services("mon")
            .flags("runtime")
            .about("type of CRUSH bucket whose OSDs count as one reporter");
    public static final Setting<Long> MON_OSD_SNAP_TRIM_QUEUE_WARN_ON = ALL.integer(
                    "mon_osd_snap_trim_queue_warn_on", INT, 32_768)
            .services("mon")
            .about("number of a PG's untrimmed snapshots at which the health warns");
    public static final Setting<Long> MON_OSD_WARN_NUM_REPAIRED = ALL.integer("mon_osd_warn_num_repaired", UINT, 10)
            .services("mon")
            .about("number of repaired reads of an OSD above which the health warns");
    public static final Setting<Duration> MON_PG_STUCK_THRESHOLD = ALL.seconds("mon_pg_stuck_threshold", INT, 60)
            .services("mgr")
            .about("seconds after which a placement group is considered stuck");
    public static final Setting<Long> MON_PG_WARN_MIN_PER_OSD = ALL.integer("mon_pg_warn_min_per_osd", UINT, 0)
            .services("mgr")
            .about("number of PGs per OSD below which the health warns");
    public static final Setting<Long> MON_POOL_QUOTA_CRIT_THRESHOLD = ALL.integer(
                    "mon_pool_quota_crit_threshold", INT, 0)
            .services("mgr")
            .about("percentage of a pool's quota at which the health is an error; 0 for none");
    public static final Setting<Long> MON_POOL_QUOTA_WARN_THRESHOLD = ALL.integer(
                    "mon_pool_quota_warn_threshold", INT, 0)
            .services("mgr")
            .about("percentage of a pool's quota at which the health warns; 0 for none");
    public static final Setting<Duration> MON_PROBE_TIMEOUT = ALL.seconds("mon_probe_timeout", FLOAT, 2)
            .services("mon")
            .effect(AT_START)
            .about("seconds for which a monitor waits for answers to its probes");
    public static final Setting<Double> MON_REWEIGHT_MAX_CHANGE = ALL.real("mon_reweight_max_change", 0.05)
            .services("mgr")
            .about("largest change of an OSD's weight in one automatic reweighting");
    public static final Setting<Long> MON_REWEIGHT_MAX_OSDS = ALL.integer("mon_reweight_max_osds", INT, 4)
            .services("mgr")
            .about("number of OSDs that one automatic reweighting changes at most");
    public static final Setting<Long> MON_REWEIGHT_MIN_BYTES_PER_OSD = ALL.integer(
                    "mon_reweight_min_bytes_per_osd", SIZE, 100L << 20)
            .services("mgr")
            .about("bytes per OSD below which reweighting by utilization is refused");
    public static final Setting<Long> MON_REWEIGHT_MIN_PGS_PER_OSD = ALL.integer(
                    "mon_reweight_min_pgs_per_osd", UINT, 10)
            .services("mgr")
            .about("number of PGs per OSD below which reweighting by PGs is refused");
    public static final Setting<Duration> MON_SCRUB_INTERVAL = ALL.seconds("mon_scrub_interval", SECS, 86_400)
            .services("mon")
            .about("seconds between comparisons of the monitors' stores; 0 for none");
    public static final Setting<Long> MON_SCRUB_MAX_KEYS = ALL.integer("mon_scrub_max_keys", INT, 100)
            .services("mon")
            .about("number of keys that the monitors compare in one step of a scrub");
    public static final Setting<Duration> MON_SCRUB_TIMEOUT = ALL.seconds("mon_scrub_timeout", INT, 300)
            .services("mon")
            .about("seconds without progress after which a comparison of the monitors' stores is given up");
    public static final Setting<Duration> MON_SYNC_TIMEOUT = ALL.seconds("mon_sync_timeout", FLOAT, 60)
            .services("mon")
            .effect(AT_START)
            .about("seconds without progress after which a monitor gives up copying another's store");
    public static final Setting<Long> MON_TARGET_PG_PER_OSD = ALL.integer("mon_target_pg_per_osd", UINT, 100)
            .min("1")
            .about("target number of placement groups per OSD for the autoscaler");
    public static final Setting<Duration> MON_TICK_INTERVAL = ALL.seconds("mon_tick_interval", INT, 5)
            .services("mon")
            .about("seconds between a monitor's periodic checks");
    public static final Setting<Duration> MON_WARN_OLDER_VERSION_DELAY = ALL.seconds(
                    "mon_warn_older_version_delay", SECS, 604_800)
            .services("mon")
            .about("seconds for which daemons may run different versions without DAEMON_OLD_VERSION");
    public static final Setting<Boolean> MON_WARN_ON_CACHE_POOLS_WITHOUT_HIT_SETS = ALL.bool(
                    "mon_warn_on_cache_pools_without_hit_sets", true)
            .services("mgr")
            .about("warn about cache pools without hit sets");
    public static final Setting<Boolean> MON_WARN_ON_CRUSH_STRAW_CALC_VERSION_ZERO = ALL.bool(
                    "mon_warn_on_crush_straw_calc_version_zero", true)
            .services("mgr")
            .about("warn if CRUSH's straw_calc_version is 0");
    public static final Setting<Boolean> MON_WARN_ON_HOST_REDUNDANCY = ALL.bool("mon_warn_on_host_redundancy", true)
            .services("mgr")
            .about("warn if a cluster of three or more hosts would lose its quorum with one host");
    public static final Setting<Boolean> MON_WARN_ON_INSECURE_GLOBAL_ID_RECLAIM_ALLOWED = ALL.bool(
                    "mon_warn_on_insecure_global_id_reclaim_allowed", true)
            .services("mon")
            .seeAlso(
                    "mon_warn_on_insecure_global_id_reclaim",
                    "auth_allow_insecure_global_id_reclaim",
                    "auth_expose_insecure_global_id_reclaim")
            .about("warn if auth_allow_insecure_global_id_reclaim is enabled");
    public static final Setting<Boolean> MON_WARN_ON_LEGACY_CRUSH_TUNABLES = ALL.bool(
                    "mon_warn_on_legacy_crush_tunables", true)
            .services("mgr")
            .seeAlso("mon_crush_min_required_version")
            .about("warn about outdated CRUSH tunables");
    public static final Setting<Boolean> MON_WARN_ON_MISPLACED =
            ALL.bool("mon_warn_on_misplaced", false).services("mgr").about("warn of misplaced objects");
    public static final Setting<Boolean> MON_WARN_ON_OLDER_VERSION = ALL.bool("mon_warn_on_older_version", true)
            .services("mon")
            .about("warn of daemons that run an older version than others");
    public static final Setting<Boolean> MON_WARN_ON_OSD_DOWN_OUT_INTERVAL_ZERO = ALL.bool(
                    "mon_warn_on_osd_down_out_interval_zero", true)
            .services("mgr")
            .seeAlso("mon_osd_down_out_interval")
            .about("warn if OSDs are never marked out automatically");
    public static final Setting<Boolean> MON_WARN_ON_POOL_NO_APP = ALL.bool("mon_warn_on_pool_no_app", true)
            .level("dev")
            .services("mgr")
            .about("warn of pools without an application");
    public static final Setting<Boolean> MON_WARN_ON_POOL_NO_REDUNDANCY = ALL.bool(
                    "mon_warn_on_pool_no_redundancy", true)
            .services("mon")
            .seeAlso("osd_pool_default_size", "osd_pool_default_min_size")
            .about("warn of pools that accept writes without redundancy");
    public static final Setting<Boolean> MON_WARN_ON_POOL_PG_NUM_NOT_POWER_OF_TWO = ALL.bool(
                    "mon_warn_on_pool_pg_num_not_power_of_two", true)
            .level("dev")
            .services("mon")
            .about("warn of pools whose pg_num is not a power of two");
    public static final Setting<Double> MON_WARN_ON_SLOW_PING_RATIO = ALL.real("mon_warn_on_slow_ping_ratio", 0.05)
            .services("mgr")
            .seeAlso("osd_heartbeat_grace", "mon_warn_on_slow_ping_time")
            .about("fraction of osd_heartbeat_grace above which a heartbeat counts as slow");
    public static final Setting<Double> MON_WARN_ON_SLOW_PING_TIME = ALL.real("mon_warn_on_slow_ping_time", 0)
            .services("mgr")
            .seeAlso("mon_warn_on_slow_ping_ratio")
            .about("milliseconds above which a heartbeat counts as slow; 0 applies the ratio instead");
    public static final Setting<Boolean> MON_WARN_ON_TOO_FEW_OSDS = ALL.bool("mon_warn_on_too_few_osds", true)
            .services("mgr")
            .about("warn if there are fewer OSDs than replicas");
    public static final Setting<Double> MON_WARN_PG_NOT_DEEP_SCRUBBED_RATIO = ALL.real(
                    "mon_warn_pg_not_deep_scrubbed_ratio", 0.75)
            .min("0")
            .seeAlso("osd_deep_scrub_interval")
            .about("fraction of its interval by which a deep scrub may be late without a warning");
    public static final Setting<Double> MON_WARN_PG_NOT_SCRUBBED_RATIO = ALL.real("mon_warn_pg_not_scrubbed_ratio", 0.5)
            .min("0")
            .seeAlso("osd_scrub_max_interval")
            .about("fraction of its interval by which a scrub may be late without a warning");
    public static final Setting<String> MONMAP = ALL.text("monmap", "")
            .services("mon")
            .flags("no_mon_update", "create")
            .about("file with the monitor map for --mkfs");
    public static final Setting<Long> OSD_POOL_DEFAULT_CRUSH_RULE = ALL.integer("osd_pool_default_crush_rule", INT, -1)
            .services("mon")
            .about("CRUSH rule of a new pool; -1 for the one with the lowest number");
    public static final Setting<Boolean> OSD_POOL_DEFAULT_EC_FAST_READ = ALL.bool(
                    "osd_pool_default_ec_fast_read", false)
            .services("mon")
            .about("set fast_read on new erasure-coded pools");
    public static final Setting<String> OSD_POOL_DEFAULT_ERASURE_CODE_PROFILE = ALL.text(
                    "osd_pool_default_erasure_code_profile", "plugin=jerasure technique=reed_sol_van k=2 m=2")
            .services("mon")
            .flags("runtime")
            .about("content of the default erasure code profile");
    public static final Setting<Boolean> OSD_POOL_DEFAULT_FLAG_BULK =
            ALL.bool("osd_pool_default_flag_bulk", false).services("mon").about("expect new pools to become large");
    public static final Setting<Boolean> OSD_POOL_DEFAULT_FLAG_HASHPSPOOL =
            ALL.bool("osd_pool_default_flag_hashpspool", true).services("mon").about("set hashpspool on new pools");
    public static final Setting<Boolean> OSD_POOL_DEFAULT_FLAG_NODELETE = ALL.bool(
                    "osd_pool_default_flag_nodelete", false)
            .services("mon")
            .about("prevent new pools from being deleted");
    public static final Setting<Boolean> OSD_POOL_DEFAULT_FLAG_NOPGCHANGE = ALL.bool(
                    "osd_pool_default_flag_nopgchange", false)
            .services("mon")
            .about("prevent changes of a new pool's pg_num");
    public static final Setting<Boolean> OSD_POOL_DEFAULT_FLAG_NOSIZECHANGE = ALL.bool(
                    "osd_pool_default_flag_nosizechange", false)
            .services("mon")
            .about("prevent changes of a new pool's size");
    public static final Setting<Long> OSD_POOL_DEFAULT_MIN_SIZE = ALL.integer("osd_pool_default_min_size", UINT, 0)
            .min("0")
            .max("255")
            .services("mon")
            .flags("runtime")
            .seeAlso("osd_pool_default_size")
            .about("minimum number of replicas that a new pool needs to serve clients; 0 for half, but at least 2");
    public static final Setting<String> OSD_POOL_DEFAULT_PG_AUTOSCALE_MODE = ALL.text(
                    "osd_pool_default_pg_autoscale_mode", "on")
            .oneOf("off", "warn", "on")
            .flags("runtime")
            .about("autoscaler mode of a new pool");
    public static final Setting<Long> OSD_POOL_DEFAULT_PG_NUM = ALL.integer("osd_pool_default_pg_num", UINT, 32)
            .services("mon")
            .flags("runtime")
            .about("number of placement groups of a new pool");
    public static final Setting<Long> OSD_POOL_DEFAULT_PGP_NUM = ALL.integer("osd_pool_default_pgp_num", UINT, 0)
            .services("mon")
            .flags("runtime")
            .seeAlso("osd_pool_default_pg_num")
            .about("pgp_num of a new pool; 0 for pg_num");
    public static final Setting<Double> OSD_POOL_DEFAULT_READ_LEASE_RATIO = ALL.real(
                    "osd_pool_default_read_lease_ratio", 0.8)
            .level("dev")
            .flags("runtime")
            .seeAlso("osd_heartbeat_grace")
            .about("length of a read lease as a fraction of osd_heartbeat_grace");
    public static final Setting<Long> OSD_POOL_DEFAULT_SIZE = ALL.integer("osd_pool_default_size", UINT, 3)
            .min("0")
            .max("10")
            .services("mon")
            .flags("runtime")
            .about("number of replicas of a new pool");
    public static final Setting<String> OSD_POOL_DEFAULT_TYPE = ALL.text("osd_pool_default_type", "replicated")
            .oneOf("replicated", "erasure")
            .services("mon")
            .flags("runtime")
            .about("type of new pools");
    public static final Setting<Long> OSD_POOL_ERASURE_CODE_STRIPE_UNIT = ALL.integer(
                    "osd_pool_erasure_code_stripe_unit", SIZE, 4096)
            .services("mon")
            .about("bytes of a stripe on each shard of a new erasure-coded pool");

    private MonConf() {}
}

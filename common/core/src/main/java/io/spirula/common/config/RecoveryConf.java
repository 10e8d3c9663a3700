package io.spirula.common.config;

import static io.spirula.common.config.Option.SupportLevel.LIVE;
import static io.spirula.common.config.OptionType.FLOAT;
import static io.spirula.common.config.OptionType.INT;
import static io.spirula.common.config.OptionType.SIZE;
import static io.spirula.common.config.OptionType.UINT;

import java.time.Duration;

/** Declares the configuration options for recovery, PG logs and mClock, in alphabetical order. */
public final class RecoveryConf {
    static final SettingDeclarations ALL = new SettingDeclarations("Recovery, PG logs and mClock", LIVE);

    public static final Setting<Long> OSD_ASYNC_RECOVERY_MIN_COST = ALL.integer(
                    "osd_async_recovery_min_cost", UINT, 100)
            .flags("runtime")
            .about("number of missing changes above which an OSD recovers outside the acting set");
    public static final Setting<Duration> OSD_BACKFILL_RETRY_INTERVAL = ALL.seconds(
                    "osd_backfill_retry_interval", FLOAT, 30)
            .about("seconds before a refused backfill is tried again");
    public static final Setting<Long> OSD_BACKFILL_SCAN_MAX = ALL.integer("osd_backfill_scan_max", INT, 512)
            .about("highest number of objects that a backfill lists at a time");
    public static final Setting<Long> OSD_BACKFILL_SCAN_MIN = ALL.integer("osd_backfill_scan_min", INT, 64)
            .about("lowest number of objects that a backfill lists at a time");
    public static final Setting<Long> OSD_MAX_BACKFILLS = ALL.integer("osd_max_backfills", UINT, 1)
            .flags("runtime")
            .about("maximum number of concurrent backfills to or from an OSD");
    public static final Setting<Long> OSD_MAX_PG_LOG_ENTRIES = ALL.integer("osd_max_pg_log_entries", UINT, 10_000)
            .level("dev")
            .services("osd")
            .seeAlso("osd_min_pg_log_entries", "osd_pg_log_dups_tracked", "osd_target_pg_log_entries_per_osd")
            .about("maximum number of log entries of a placement group");
    public static final Setting<Long> OSD_MAX_PUSH_COST =
            ALL.integer("osd_max_push_cost", SIZE, 4L << 20).about("maximum cost of a recovery message, in bytes");
    public static final Setting<Long> OSD_MAX_PUSH_OBJECTS =
            ALL.integer("osd_max_push_objects", UINT, 10).about("maximum number of objects in a recovery message");
    public static final Setting<Double> OSD_MCLOCK_COST_PER_BYTE_USEC = ALL.real("osd_mclock_cost_per_byte_usec", 0)
            .level("dev")
            .flags("runtime")
            .about("microseconds that mClock charges for a byte; 0 takes the value for the kind of disk");
    public static final Setting<Double> OSD_MCLOCK_COST_PER_BYTE_USEC_HDD = ALL.real(
                    "osd_mclock_cost_per_byte_usec_hdd", 5.2)
            .level("dev")
            .flags("runtime")
            .about("osd_mclock_cost_per_byte_usec for a rotating disk");
    public static final Setting<Double> OSD_MCLOCK_COST_PER_BYTE_USEC_SSD = ALL.real(
                    "osd_mclock_cost_per_byte_usec_ssd", 0.011)
            .level("dev")
            .flags("runtime")
            .about("osd_mclock_cost_per_byte_usec for an SSD");
    public static final Setting<Double> OSD_MCLOCK_COST_PER_IO_USEC = ALL.real("osd_mclock_cost_per_io_usec", 0)
            .level("dev")
            .flags("runtime")
            .about("microseconds that mClock charges for an operation; 0 takes the value for the kind of disk");
    public static final Setting<Double> OSD_MCLOCK_COST_PER_IO_USEC_HDD = ALL.real(
                    "osd_mclock_cost_per_io_usec_hdd", 25_000)
            .level("dev")
            .flags("runtime")
            .about("osd_mclock_cost_per_io_usec for a rotating disk");
    public static final Setting<Double> OSD_MCLOCK_COST_PER_IO_USEC_SSD = ALL.real(
                    "osd_mclock_cost_per_io_usec_ssd", 50)
            .level("dev")
            .flags("runtime")
            .about("osd_mclock_cost_per_io_usec for an SSD");
    public static final Setting<Double> OSD_MCLOCK_MAX_CAPACITY_IOPS_HDD = ALL.real(
                    "osd_mclock_max_capacity_iops_hdd", 315)
            .level("basic")
            .flags("runtime")
            .about("operations per second that mClock expects of a rotating disk");
    public static final Setting<Double> OSD_MCLOCK_MAX_CAPACITY_IOPS_SSD = ALL.real(
                    "osd_mclock_max_capacity_iops_ssd", 21_500)
            .level("basic")
            .flags("runtime")
            .about("operations per second that mClock expects of an SSD");
    public static final Setting<String> OSD_MCLOCK_PROFILE = ALL.text("osd_mclock_profile", "high_client_ops")
            .oneOf("balanced", "high_recovery_ops", "high_client_ops", "custom")
            .flags("runtime")
            .seeAlso("osd_op_queue")
            .about("how mClock divides an OSD between clients, recovery and other work");
    public static final Setting<Long> OSD_MCLOCK_SCHEDULER_BACKGROUND_BEST_EFFORT_LIM = ALL.integer(
                    "osd_mclock_scheduler_background_best_effort_lim", UINT, 999_999)
            .seeAlso("osd_op_queue")
            .about("maximum operations per second of other work in the custom profile");
    public static final Setting<Long> OSD_MCLOCK_SCHEDULER_BACKGROUND_BEST_EFFORT_RES = ALL.integer(
                    "osd_mclock_scheduler_background_best_effort_res", UINT, 1)
            .seeAlso("osd_op_queue")
            .about("operations per second reserved for other work in the custom profile");
    public static final Setting<Long> OSD_MCLOCK_SCHEDULER_BACKGROUND_BEST_EFFORT_WGT = ALL.integer(
                    "osd_mclock_scheduler_background_best_effort_wgt", UINT, 1)
            .seeAlso("osd_op_queue")
            .about("weight of other work in the custom profile");
    public static final Setting<Long> OSD_MCLOCK_SCHEDULER_BACKGROUND_RECOVERY_LIM = ALL.integer(
                    "osd_mclock_scheduler_background_recovery_lim", UINT, 999_999)
            .seeAlso("osd_op_queue")
            .about("maximum operations per second of recovery in the custom profile");
    public static final Setting<Long> OSD_MCLOCK_SCHEDULER_BACKGROUND_RECOVERY_RES = ALL.integer(
                    "osd_mclock_scheduler_background_recovery_res", UINT, 1)
            .seeAlso("osd_op_queue")
            .about("operations per second reserved for recovery in the custom profile");
    public static final Setting<Long> OSD_MCLOCK_SCHEDULER_BACKGROUND_RECOVERY_WGT = ALL.integer(
                    "osd_mclock_scheduler_background_recovery_wgt", UINT, 1)
            .seeAlso("osd_op_queue")
            .about("weight of recovery in the custom profile");
    public static final Setting<Long> OSD_MCLOCK_SCHEDULER_CLIENT_LIM = ALL.integer(
                    "osd_mclock_scheduler_client_lim", UINT, 999_999)
            .seeAlso("osd_op_queue")
            .about("maximum operations per second of clients in the custom profile");
    public static final Setting<Long> OSD_MCLOCK_SCHEDULER_CLIENT_RES = ALL.integer(
                    "osd_mclock_scheduler_client_res", UINT, 1)
            .seeAlso("osd_op_queue")
            .about("operations per second reserved for clients in the custom profile");
    public static final Setting<Long> OSD_MCLOCK_SCHEDULER_CLIENT_WGT = ALL.integer(
                    "osd_mclock_scheduler_client_wgt", UINT, 1)
            .seeAlso("osd_op_queue")
            .about("weight of clients in the custom profile");
    public static final Setting<Long> OSD_MIN_PG_LOG_ENTRIES = ALL.integer("osd_min_pg_log_entries", UINT, 250)
            .level("dev")
            .services("osd")
            .seeAlso("osd_max_pg_log_entries", "osd_pg_log_dups_tracked", "osd_target_pg_log_entries_per_osd")
            .about("minimum number of log entries of a placement group");
    public static final Setting<Long> OSD_PG_LOG_DUPS_TRACKED = ALL.integer("osd_pg_log_dups_tracked", UINT, 3000)
            .level("dev")
            .services("osd")
            .seeAlso("osd_min_pg_log_entries", "osd_max_pg_log_entries")
            .about("number of log versions for which repeated requests are recognized");
    public static final Setting<Long> OSD_PG_LOG_TRIM_MAX = ALL.integer("osd_pg_log_trim_max", UINT, 10_000)
            .services("osd")
            .seeAlso("osd_min_pg_log_entries", "osd_max_pg_log_entries")
            .about("highest number of entries that are trimmed from a PG's log at a time");
    public static final Setting<Long> OSD_PG_LOG_TRIM_MIN = ALL.integer("osd_pg_log_trim_min", UINT, 100)
            .level("dev")
            .seeAlso("osd_max_pg_log_entries", "osd_min_pg_log_entries")
            .about("lowest number of entries that are trimmed from a PG's log at a time");
    public static final Setting<Long> OSD_PUSH_PER_OBJECT_COST = ALL.integer("osd_push_per_object_cost", SIZE, 1000)
            .about("bytes that each object adds to the cost of a recovery message");
    public static final Setting<Duration> OSD_RECOVERY_CLIENT_DELAY = ALL.seconds(
                    "osd_recovery_client_delay", FLOAT, 0.01)
            .min("0")
            .services("osd")
            .flags("runtime")
            .seeAlso("osd_recovery_pause_ratio")
            .about("seconds by which requests may exceed twice their usual latency before recovery slows down");
    public static final Setting<Long> OSD_RECOVERY_MAX_ACTIVE = ALL.integer("osd_recovery_max_active", UINT, 0)
            .flags("runtime")
            .seeAlso("osd_recovery_max_active_hdd", "osd_recovery_max_active_ssd")
            .about("maximum number of objects that an OSD recovers at once; 0 for the value for its type of disk");
    public static final Setting<Long> OSD_RECOVERY_MAX_ACTIVE_HDD = ALL.integer("osd_recovery_max_active_hdd", UINT, 10)
            .flags("runtime")
            .seeAlso("osd_recovery_max_active", "osd_recovery_max_active_ssd")
            .about("maximum number of objects that an OSD on a rotating disk recovers at once");
    public static final Setting<Long> OSD_RECOVERY_MAX_ACTIVE_SSD = ALL.integer("osd_recovery_max_active_ssd", UINT, 10)
            .flags("runtime")
            .seeAlso("osd_recovery_max_active", "osd_recovery_max_active_hdd")
            .about("maximum number of objects that an OSD on a solid-state disk recovers at once");
    public static final Setting<Long> OSD_RECOVERY_MAX_CHUNK = ALL.integer("osd_recovery_max_chunk", SIZE, 4L << 20)
            .about("bytes of an object that recovery sends at a time");
    public static final Setting<Long> OSD_RECOVERY_MAX_OMAP_ENTRIES_PER_CHUNK = ALL.integer(
                    "osd_recovery_max_omap_entries_per_chunk", UINT, 8096)
            .about("number of omap entries that recovery sends at a time");
    public static final Setting<Long> OSD_RECOVERY_MAX_SINGLE_START = ALL.integer(
                    "osd_recovery_max_single_start", UINT, 1)
            .about("maximum number of recovery operations that a placement group starts together");
    public static final Setting<Long> OSD_RECOVERY_OP_PRIORITY = ALL.integer("osd_recovery_op_priority", UINT, 3)
            .about("priority of recovery relative to client operations");
    public static final Setting<Double> OSD_RECOVERY_PAUSE_RATIO = ALL.real("osd_recovery_pause_ratio", 1)
            .min("0")
            .services("osd")
            .flags("runtime")
            .seeAlso("osd_recovery_sleep")
            .about("length of the pauses in recovery relative to its working time while clients are"
                    + " slow; 0 for no pauses");
    public static final Setting<Duration> OSD_RECOVERY_RETRY_INTERVAL = ALL.seconds(
                    "osd_recovery_retry_interval", FLOAT, 30)
            .about("seconds before a refused recovery is tried again");
    public static final Setting<Duration> OSD_RECOVERY_SLEEP = ALL.seconds("osd_recovery_sleep", FLOAT, 0)
            .flags("runtime")
            .about("seconds to pause between recovery operations");
    public static final Setting<Duration> OSD_RECOVERY_SLEEP_HDD = ALL.seconds("osd_recovery_sleep_hdd", FLOAT, 0)
            .flags("runtime")
            .about("seconds to pause between recovery operations on rotating disks");
    public static final Setting<Duration> OSD_RECOVERY_SLEEP_SSD = ALL.seconds("osd_recovery_sleep_ssd", FLOAT, 0)
            .flags("runtime")
            .seeAlso("osd_recovery_sleep")
            .about("seconds to pause between recovery operations on solid-state disks");
    public static final Setting<Long> OSD_TARGET_PG_LOG_ENTRIES_PER_OSD = ALL.integer(
                    "osd_target_pg_log_entries_per_osd", UINT, 300_000)
            .level("dev")
            .seeAlso("osd_max_pg_log_entries", "osd_min_pg_log_entries")
            .about("number of log entries that the PGs of an OSD share");

    private RecoveryConf() {}
}

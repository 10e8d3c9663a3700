package io.spirula.osd.recovery;

import io.spirula.common.config.Config;
import java.time.Duration;

/**
 * The options of recovery. Changes take effect on the next step.
 *
 * @param maxActive the number of objects that an OSD recovers at a time
 * @param maxSingleStart the number of objects that a group starts in its turn
 * @param pauseRatio the length of the pauses of recovery while clients are served, relative to the time that the
 *     objects before took; 0 for no pauses
 * @param priority the priority of recovery's messages that no client waits for
 * @param clientPriority the priority of recovery's messages that a client waits for
 * @param maxPushObjects the greatest number of objects in one message
 * @param maxPushCost the greatest size of a message with more than one object, in bytes
 * @param perObjectCost the cost of an object in addition to its bytes
 * @param maxChunk the greatest number of an object's bytes in one message
 * @param maxOmapEntries the greatest number of an object's omap entries in one message
 * @param scanMin the least number of objects that a backfill compares at once
 */
public record RecoverySettings(
        int maxBackfills,
        int maxActive,
        int maxSingleStart,
        Duration sleep,
        double pauseRatio,
        int priority,
        int clientPriority,
        int maxPushObjects,
        int maxPushCost,
        int perObjectCost,
        int maxChunk,
        int maxOmapEntries,
        int scanMin,
        int scanMax,
        Duration recoveryRetry,
        Duration backfillRetry) {
    /** @param rotating whether the store is on a rotating disk */
    public static RecoverySettings of(Config config, boolean rotating) {
        String disk = rotating ? "_hdd" : "_ssd";
        int active = number(config, "osd_recovery_max_active", 0);
        Duration sleep = config.span("osd_recovery_sleep", Duration.ZERO);
        Duration sleepByDisk = config.span("osd_recovery_sleep" + disk, Duration.ofMillis(rotating ? 100 : 0));
        int scanMin = Math.max(1, number(config, "osd_backfill_scan_min", 64));
        return new RecoverySettings(
                number(config, "osd_max_backfills", 1),
                active > 0 ? active : number(config, "osd_recovery_max_active" + disk, rotating ? 3 : 10),
                Math.max(1, number(config, "osd_recovery_max_single_start", 1)),
                sleep.isPositive() ? sleep : sleepByDisk,
                Math.max(0, config.real("osd_recovery_pause_ratio", 1)),
                number(config, "osd_recovery_op_priority", 3),
                number(config, "osd_client_op_priority", 63),
                Math.max(1, number(config, "osd_max_push_objects", 10)),
                number(config, "osd_max_push_cost", 8 << 20),
                number(config, "osd_push_per_object_cost", 1000),
                Math.max(1, number(config, "osd_recovery_max_chunk", 8 << 20)),
                Math.max(1, number(config, "osd_recovery_max_omap_entries_per_chunk", 8096)),
                scanMin,
                Math.max(scanMin, number(config, "osd_backfill_scan_max", 512)),
                config.span("osd_recovery_retry_interval", Duration.ofSeconds(30)),
                config.span("osd_backfill_retry_interval", Duration.ofSeconds(30)));
    }

    private static int number(Config config, String option, long fallback) {
        return Math.clamp(config.integer(option, fallback), 0, Integer.MAX_VALUE);
    }

    /** Returns whether a client waits for a message with this priority. */
    public boolean isAwaited(int messagePriority) {
        return messagePriority > priority;
    }

    /** Returns the time after which a refused or preempted reservation is requested again. */
    public Duration retry(boolean backfill) {
        return backfill ? backfillRetry : recoveryRetry;
    }
}

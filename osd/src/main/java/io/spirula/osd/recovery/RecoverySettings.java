package io.spirula.osd.recovery;

import static io.spirula.common.config.OsdConf.OSD_CLIENT_OP_PRIORITY;
import static io.spirula.common.config.RecoveryConf.OSD_BACKFILL_RETRY_INTERVAL;
import static io.spirula.common.config.RecoveryConf.OSD_BACKFILL_SCAN_MAX;
import static io.spirula.common.config.RecoveryConf.OSD_BACKFILL_SCAN_MIN;
import static io.spirula.common.config.RecoveryConf.OSD_MAX_BACKFILLS;
import static io.spirula.common.config.RecoveryConf.OSD_MAX_PUSH_COST;
import static io.spirula.common.config.RecoveryConf.OSD_MAX_PUSH_OBJECTS;
import static io.spirula.common.config.RecoveryConf.OSD_PUSH_PER_OBJECT_COST;
import static io.spirula.common.config.RecoveryConf.OSD_RECOVERY_CLIENT_DELAY;
import static io.spirula.common.config.RecoveryConf.OSD_RECOVERY_MAX_ACTIVE;
import static io.spirula.common.config.RecoveryConf.OSD_RECOVERY_MAX_ACTIVE_HDD;
import static io.spirula.common.config.RecoveryConf.OSD_RECOVERY_MAX_ACTIVE_SSD;
import static io.spirula.common.config.RecoveryConf.OSD_RECOVERY_MAX_CHUNK;
import static io.spirula.common.config.RecoveryConf.OSD_RECOVERY_MAX_OMAP_ENTRIES_PER_CHUNK;
import static io.spirula.common.config.RecoveryConf.OSD_RECOVERY_MAX_SINGLE_START;
import static io.spirula.common.config.RecoveryConf.OSD_RECOVERY_OP_PRIORITY;
import static io.spirula.common.config.RecoveryConf.OSD_RECOVERY_PAUSE_RATIO;
import static io.spirula.common.config.RecoveryConf.OSD_RECOVERY_RETRY_INTERVAL;
import static io.spirula.common.config.RecoveryConf.OSD_RECOVERY_SLEEP;
import static io.spirula.common.config.RecoveryConf.OSD_RECOVERY_SLEEP_HDD;
import static io.spirula.common.config.RecoveryConf.OSD_RECOVERY_SLEEP_SSD;

import io.spirula.common.config.Config;
import java.time.Duration;

/**
 * The options of recovery. Changes take effect on the next step.
 *
 * @param maxActive the number of objects that an OSD recovers at a time
 * @param maxSingleStart the number of objects that a PG starts each time that it is scheduled
 * @param clientDelay the time by which a request may exceed twice the usual latency without slowing recovery down
 * @param pauseRatio the length of the pauses of recovery while clients are slow, relative to the time that the objects
 *     before took; 0 for no pauses
 * @param priority the priority of recovery's messages that no client waits for
 * @param clientPriority the priority of recovery's messages that a client waits for
 * @param maxPushObjects the greatest number of objects in one message
 * @param maxPushCost the greatest size of a message with more than one object, in bytes
 * @param perObjectCost the cost of an object in addition to its bytes
 * @param maxChunk the greatest number of an object's bytes in one message
 * @param maxOmapEntries the greatest number of an object's omap entries in one message
 * @param scanMin the least number of objects that a backfill compares in one batch
 */
public record RecoverySettings(
        int maxBackfills,
        int maxActive,
        int maxSingleStart,
        Duration sleep,
        Duration clientDelay,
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
    /**
     * Reads the recovery options from the configuration.
     *
     * @param rotating whether the store is on a rotational disk, which selects the _hdd or _ssd defaults
     */
    public static RecoverySettings of(Config config, boolean rotating) {

        int active = config.count(OSD_RECOVERY_MAX_ACTIVE);
        Duration sleep = config.get(OSD_RECOVERY_SLEEP);
        Duration sleepByDisk = config.get(rotating ? OSD_RECOVERY_SLEEP_HDD : OSD_RECOVERY_SLEEP_SSD);
        int scanMin = Math.max(1, config.count(OSD_BACKFILL_SCAN_MIN));
        return new RecoverySettings(
                config.count(OSD_MAX_BACKFILLS),
                active > 0
                        ? active
                        : config.count(rotating ? OSD_RECOVERY_MAX_ACTIVE_HDD : OSD_RECOVERY_MAX_ACTIVE_SSD),
                Math.max(1, config.count(OSD_RECOVERY_MAX_SINGLE_START)),
                sleep.isPositive() ? sleep : sleepByDisk,
                config.get(OSD_RECOVERY_CLIENT_DELAY),
                Math.max(0, config.get(OSD_RECOVERY_PAUSE_RATIO)),
                config.count(OSD_RECOVERY_OP_PRIORITY),
                config.count(OSD_CLIENT_OP_PRIORITY),
                Math.max(1, config.count(OSD_MAX_PUSH_OBJECTS)),
                config.count(OSD_MAX_PUSH_COST),
                config.count(OSD_PUSH_PER_OBJECT_COST),
                Math.max(1, config.count(OSD_RECOVERY_MAX_CHUNK)),
                Math.max(1, config.count(OSD_RECOVERY_MAX_OMAP_ENTRIES_PER_CHUNK)),
                scanMin,
                Math.max(scanMin, config.count(OSD_BACKFILL_SCAN_MAX)),
                config.get(OSD_RECOVERY_RETRY_INTERVAL),
                config.get(OSD_BACKFILL_RETRY_INTERVAL));
    }

    /** Returns whether a push or pull with this message priority is for an object that a client waits for. */
    public boolean isAwaited(int messagePriority) {
        return messagePriority > priority;
    }

    /** Returns the time after which a refused or preempted reservation is requested again. */
    public Duration retry(boolean backfill) {
        return backfill ? backfillRetry : recoveryRetry;
    }
}

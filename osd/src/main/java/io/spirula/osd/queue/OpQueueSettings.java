package io.spirula.osd.queue;

import static io.spirula.common.config.OsdConf.OSD_CLASS;
import static io.spirula.common.config.OsdConf.OSD_CLIENT_OP_PRIORITY;
import static io.spirula.common.config.OsdConf.OSD_OP_QUEUE;
import static io.spirula.common.config.OsdConf.OSD_OP_QUEUE_CUT_OFF;
import static io.spirula.common.config.RecoveryConf.OSD_MCLOCK_COST_PER_BYTE_USEC;
import static io.spirula.common.config.RecoveryConf.OSD_MCLOCK_COST_PER_BYTE_USEC_HDD;
import static io.spirula.common.config.RecoveryConf.OSD_MCLOCK_COST_PER_BYTE_USEC_SSD;
import static io.spirula.common.config.RecoveryConf.OSD_MCLOCK_COST_PER_IO_USEC;
import static io.spirula.common.config.RecoveryConf.OSD_MCLOCK_COST_PER_IO_USEC_HDD;
import static io.spirula.common.config.RecoveryConf.OSD_MCLOCK_COST_PER_IO_USEC_SSD;
import static io.spirula.common.config.RecoveryConf.OSD_MCLOCK_MAX_CAPACITY_IOPS_HDD;
import static io.spirula.common.config.RecoveryConf.OSD_MCLOCK_MAX_CAPACITY_IOPS_SSD;
import static io.spirula.common.config.RecoveryConf.OSD_MCLOCK_PROFILE;
import static io.spirula.common.config.RecoveryConf.OSD_MCLOCK_SCHEDULER_BACKGROUND_BEST_EFFORT_LIM;
import static io.spirula.common.config.RecoveryConf.OSD_MCLOCK_SCHEDULER_BACKGROUND_BEST_EFFORT_RES;
import static io.spirula.common.config.RecoveryConf.OSD_MCLOCK_SCHEDULER_BACKGROUND_BEST_EFFORT_WGT;
import static io.spirula.common.config.RecoveryConf.OSD_MCLOCK_SCHEDULER_BACKGROUND_RECOVERY_LIM;
import static io.spirula.common.config.RecoveryConf.OSD_MCLOCK_SCHEDULER_BACKGROUND_RECOVERY_RES;
import static io.spirula.common.config.RecoveryConf.OSD_MCLOCK_SCHEDULER_BACKGROUND_RECOVERY_WGT;
import static io.spirula.common.config.RecoveryConf.OSD_MCLOCK_SCHEDULER_CLIENT_LIM;
import static io.spirula.common.config.RecoveryConf.OSD_MCLOCK_SCHEDULER_CLIENT_RES;
import static io.spirula.common.config.RecoveryConf.OSD_MCLOCK_SCHEDULER_CLIENT_WGT;
import static io.spirula.common.config.RecoveryConf.OSD_RECOVERY_OP_PRIORITY;
import static io.spirula.common.config.ScrubConf.OSD_SCRUB_PRIORITY;

import io.spirula.common.config.Config;
import io.spirula.common.config.Setting;
import java.util.EnumMap;
import java.util.Map;

/**
 * The options of the op queue's schedulers.
 *
 * @param mclock whether the mclock scheduler is used instead of weights: osd_op_queue
 * @param strictFrom the weight from which on a class has strict priority: osd_op_queue_cut_off
 * @param weights osd_client_op_priority, osd_recovery_op_priority, osd_scrub_priority
 * @param shares for mclock: osd_mclock_scheduler_*, or the shares of osd_mclock_profile
 * @param perByte for mclock: the cost of a byte relative to that of an operation
 */
public record OpQueueSettings(
        boolean mclock,
        int strictFrom,
        Map<WorkClass, Integer> weights,
        Map<WorkClass, MClockShare> shares,
        double perByte) {
    /**
     * The priorities for the values "high" and "low" of osd_op_queue_cut_off. Ceph: CEPH_MSG_PRIO_HIGH and
     * CEPH_MSG_PRIO_LOW.
     */
    private static final int CUT_OFF_HIGH = 196;

    private static final int CUT_OFF_LOW = 64;

    /**
     * The mClock parameters of one class of work, or of one client in it.
     *
     * @param reservation the guaranteed operations per second
     * @param weight the share of the remaining capacity
     * @param limit the operations per second above which work waits even if the OSD is idle
     */
    public record MClockShare(double reservation, double weight, double limit) {}

    public static OpQueueSettings of(Config config) {
        EnumMap<WorkClass, Integer> weights = new EnumMap<>(WorkClass.class);
        weights.put(WorkClass.CLIENT, config.get(OSD_CLIENT_OP_PRIORITY).intValue());
        weights.put(
                WorkClass.BACKGROUND_RECOVERY,
                config.get(OSD_RECOVERY_OP_PRIORITY).intValue());
        weights.put(
                WorkClass.BACKGROUND_BEST_EFFORT, config.get(OSD_SCRUB_PRIORITY).intValue());
        boolean rotational = config.get(OSD_CLASS).equals("hdd");

        double perIo = cost(
                config,
                OSD_MCLOCK_COST_PER_IO_USEC,
                rotational ? OSD_MCLOCK_COST_PER_IO_USEC_HDD : OSD_MCLOCK_COST_PER_IO_USEC_SSD);
        double perByte = cost(
                config,
                OSD_MCLOCK_COST_PER_BYTE_USEC,
                rotational ? OSD_MCLOCK_COST_PER_BYTE_USEC_HDD : OSD_MCLOCK_COST_PER_BYTE_USEC_SSD);
        double capacity = config.get(rotational ? OSD_MCLOCK_MAX_CAPACITY_IOPS_HDD : OSD_MCLOCK_MAX_CAPACITY_IOPS_SSD);
        return new OpQueueSettings(
                config.get(OSD_OP_QUEUE).equals("mclock_scheduler"),
                config.get(OSD_OP_QUEUE_CUT_OFF).equals("low") ? CUT_OFF_LOW : CUT_OFF_HIGH,
                weights,
                shares(config, capacity),
                perIo <= 0 ? 0 : perByte / perIo);
    }

    private static double cost(Config config, Setting<Double> option, Setting<Double> byDisk) {
        double set = config.get(option);
        return set > 0 ? set : config.get(byDisk);
    }

    /**
     * Returns the mClock reservation, weight and limit of each work class under osd_mclock_profile. Source: the mClock
     * config reference of Ceph Pacific, which gives them as percentages of the OSD's capacity.
     */
    private static Map<WorkClass, MClockShare> shares(Config config, double capacity) {
        return switch (config.get(OSD_MCLOCK_PROFILE)) {
            case "balanced" ->
                shares(
                        new MClockShare(0.4 * capacity, 1, capacity),
                        new MClockShare(0.4 * capacity, 1, 1.5 * capacity),
                        new MClockShare(0.2 * capacity, 2, Double.MAX_VALUE));
            case "high_recovery_ops" ->
                shares(
                        new MClockShare(0.3 * capacity, 1, 0.8 * capacity),
                        new MClockShare(0.6 * capacity, 2, 2 * capacity),
                        new MClockShare(1, 2, Double.MAX_VALUE));
            case "custom" ->
                shares(
                        new MClockShare(
                                config.get(OSD_MCLOCK_SCHEDULER_CLIENT_RES),
                                config.get(OSD_MCLOCK_SCHEDULER_CLIENT_WGT),
                                config.get(OSD_MCLOCK_SCHEDULER_CLIENT_LIM)),
                        new MClockShare(
                                config.get(OSD_MCLOCK_SCHEDULER_BACKGROUND_RECOVERY_RES),
                                config.get(OSD_MCLOCK_SCHEDULER_BACKGROUND_RECOVERY_WGT),
                                config.get(OSD_MCLOCK_SCHEDULER_BACKGROUND_RECOVERY_LIM)),
                        new MClockShare(
                                config.get(OSD_MCLOCK_SCHEDULER_BACKGROUND_BEST_EFFORT_RES),
                                config.get(OSD_MCLOCK_SCHEDULER_BACKGROUND_BEST_EFFORT_WGT),
                                config.get(OSD_MCLOCK_SCHEDULER_BACKGROUND_BEST_EFFORT_LIM)));
            default ->
                shares(
                        new MClockShare(0.5 * capacity, 2, Double.MAX_VALUE),
                        new MClockShare(0.25 * capacity, 1, capacity),
                        new MClockShare(0.25 * capacity, 2, Double.MAX_VALUE));
        };
    }

    private static Map<WorkClass, MClockShare> shares(
            MClockShare client, MClockShare recovery, MClockShare bestEffort) {
        return new EnumMap<>(Map.of(
                WorkClass.CLIENT, client,
                WorkClass.BACKGROUND_RECOVERY, recovery,
                WorkClass.BACKGROUND_BEST_EFFORT, bestEffort));
    }

    int weight(WorkClass kind) {
        return Math.max(1, weights.getOrDefault(kind, 1));
    }

    MClockShare share(WorkClass kind) {
        return shares.getOrDefault(kind, new MClockShare(1, 1, Double.MAX_VALUE));
    }

    /** Returns the mClock cost of a work item, in I/O operations. Ceph: mClockScheduler::calc_scaled_cost. */
    double operations(WorkItem work) {
        return 1 + work.bytes() * perByte;
    }
}

package io.spirula.osd.heartbeat;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a disk that does not answer. Such an OSD cannot serve, so it does not answer heartbeats either, and its peers
 * report it as failed. If the disk does not answer for much longer, the OSD stops. Ceph: HeartbeatMap.
 */
public final class DiskWatchdog {
    private static final Logger LOG = LoggerFactory.getLogger(DiskWatchdog.class);

    /**
     * The time limits of a disk operation.
     *
     * @param unhealthy osd_op_thread_timeout
     * @param fatal osd_op_thread_suicide_timeout; zero for no limit
     */
    public record Limits(Duration unhealthy, Duration fatal) {}

    private final int whoami;
    private final Supplier<Duration> oldestOperationAge;
    private final Supplier<Limits> limits;
    private final Consumer<String> failed;
    private Duration lastAge = Duration.ZERO;
    private boolean healthy = true;
    private boolean stopped;

    /**
     * Creates the health check for an OSD's disk.
     *
     * @param oldestOperationAge the age of the oldest disk operation in flight, or zero if there is none
     * @param failed called once, with a message for the operator, if the OSD has to stop
     */
    public DiskWatchdog(
            int whoami, Supplier<Duration> oldestOperationAge, Supplier<Limits> limits, Consumer<String> failed) {
        this.whoami = whoami;
        this.oldestOperationAge = oldestOperationAge;
        this.limits = limits;
        this.failed = failed;
    }

    /** Returns whether the OSD may answer heartbeats. */
    public boolean isHealthy() {
        return healthy;
    }

    /**
     * Checks the disk operations in flight against the timeouts. Called every second. An operation counts as late only
     * in the second check that finds it so: if the whole process was suspended, the disk may have answered meanwhile.
     */
    public void check() {
        Duration age = oldestOperationAge.get();
        Duration late = age.compareTo(lastAge) < 0 ? age : lastAge;
        lastAge = age;
        boolean answers = late.compareTo(limits.get().unhealthy()) <= 0;
        if (healthy && !answers) {
            LOG.warn(
                    "osd.{}: the disk has not answered for {} s, so this OSD does not answer heartbeats",
                    whoami,
                    age.toSeconds());
        } else if (!healthy && answers) {
            LOG.warn("osd.{}: the disk answers again", whoami);
        }
        healthy = answers;
        Duration fatal = limits.get().fatal();
        if (!stopped && fatal.isPositive() && late.compareTo(fatal) > 0) {
            stopped = true;
            failed.accept("the disk has not answered for " + age.toSeconds()
                    + " s, longer than osd_op_thread_suicide_timeout: check the disk and start again");
        }
    }
}

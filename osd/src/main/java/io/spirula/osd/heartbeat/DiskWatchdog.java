package io.spirula.osd.heartbeat;

import io.spirula.osd.device.DiskActivity;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a disk that does not answer. Such an OSD cannot serve, so it does not answer heartbeats either, and its peers
 * report it as failed. If the disk does not answer for much longer, the OSD stops. Ceph: HeartbeatMap.
 *
 * <p>Unlike Ceph, it also consults the kernel's counters. They tell within seconds a disk that hangs from one that is
 * busy, and show whether a disk may have gone to sleep.
 */
public final class DiskWatchdog {
    private static final Logger LOG = LoggerFactory.getLogger(DiskWatchdog.class);

    /**
     * The time limits of a disk operation.
     *
     * @param hanging osd_disk_hang_timeout; zero for no limit
     * @param unhealthy osd_op_thread_timeout
     * @param fatal osd_op_thread_suicide_timeout; zero for no limit
     */
    public record Limits(Duration hanging, Duration unhealthy, Duration fatal) {}

    /** The seconds without any I/O after which a disk may be asleep. */
    private static final int IDLE_SECONDS = 20;

    private static final Duration SPIN_UP = Duration.ofSeconds(30);

    /** The growth of the oldest operation's age between two checks that shows it to be the same one. */
    private static final Duration SAME_OPERATION = Duration.ofMillis(900);

    private final int whoami;
    private final Supplier<Duration> oldestOperationAge;
    private final Supplier<Limits> limits;
    private final Consumer<String> failed;
    private Supplier<Optional<DiskActivity>> activity = Optional::empty;
    private @Nullable DiskActivity lastActivity;

    /** The checks in a row that have found neither an operation of the store, nor any other. */
    private int idleChecks;

    /** The checks in a row that have found the same operation waiting, and no write completed. */
    private int stalledChecks;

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

    public void setActivity(Supplier<Optional<DiskActivity>> source) {
        activity = source;
    }

    /** Returns whether an operation waits, and the disk has completed no write for osd_disk_hang_timeout. */
    public boolean hangs() {
        Duration limit = limits.get().hanging();
        return limit.isPositive() && stalledChecks >= withSpinUp(limit).toSeconds();
    }

    private Duration withSpinUp(Duration limit) {
        return idleChecks >= IDLE_SECONDS && limit.compareTo(SPIN_UP) < 0 ? SPIN_UP : limit;
    }

    private void countChecks(boolean isWaiting) {
        DiskActivity before = lastActivity;
        DiskActivity now = activity.get().orElse(null);
        lastActivity = now;
        boolean hasWritten = now == null || before == null || now.writes() != before.writes();
        boolean isActive = hasWritten || !Objects.equals(now, before);
        boolean hasWoken = isActive && idleChecks >= IDLE_SECONDS;
        stalledChecks = isWaiting && !hasWritten && !hasWoken ? stalledChecks + 1 : 0;
        if (isActive) {
            idleChecks = 0;
        } else if (!isWaiting) {
            idleChecks = Math.min(IDLE_SECONDS, idleChecks + 1);
        }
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
        countChecks(lastAge.isPositive() && age.minus(lastAge).compareTo(SAME_OPERATION) >= 0);
        lastAge = age;
        boolean answers = late.compareTo(withSpinUp(limits.get().unhealthy())) <= 0;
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

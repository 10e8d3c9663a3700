package io.spirula.host.plan;

import java.time.Duration;
import java.util.Optional;

/** Limits the time for which all other disks wait for one to add its monitor. */
public final class MonitorTurn {
    private static final Duration LONGEST = Duration.ofMinutes(2);
    private static final Duration BEFORE_NEXT = Duration.ofHours(1);

    private boolean hasTurn;
    private long endNanos;

    /** Creates the limit of one disk. If that was passed over by an earlier process, it asks for a new turn at once. */
    public MonitorTurn(long nowNanos) {
        endNanos = nowNanos - BEFORE_NEXT.toNanos();
    }

    /** Returns the command that is due for the disk with this monitor. */
    public Optional<ClusterCommand> next(ClusterState state, String monitor, long nowNanos) {
        boolean hadTurn = hasTurn;
        hasTurn = MonitorPlan.of(state)
                .addition()
                .filter(disk -> disk.monitor().equals(monitor))
                .isPresent();
        if (hasTurn && !hadTurn) {
            endNanos = nowNanos + LONGEST.toNanos();
        }
        long overdue = nowNanos - endNanos;
        boolean isDue =
                hasTurn ? overdue >= 0 : MonitorPlan.isPassedOver(state, monitor) && overdue >= BEFORE_NEXT.toNanos();
        return isDue ? Optional.of(MonitorPlan.passOver(monitor, hasTurn)) : Optional.empty();
    }

    /** Returns whether the disk should add its monitor, by the state of the last {@link #next}. */
    public boolean hasTurn() {
        return hasTurn;
    }
}

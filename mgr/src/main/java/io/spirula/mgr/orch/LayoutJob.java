package io.spirula.mgr.orch;

import io.spirula.common.command.CommandException;
import io.spirula.common.config.ConfigException;
import io.spirula.common.deployment.S3Pools;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.Errno;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.Layout;
import io.spirula.mgr.plan.LayoutChoice;
import io.spirula.mgr.plan.LayoutPlan;
import io.spirula.mgr.plan.NodePlan;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;

/** Chooses the layout of the S3 data unless it is pinned, and follows the {@link LayoutPlan} of a change. */
record LayoutJob(Inventory inventory) {
    /** The time for which the disks must not change before a layout is chosen for them, if there is no data. */
    private static final Duration LEAST_CALM = Duration.ofSeconds(15);

    private static final Duration MOST_CALM = Duration.ofHours(1);

    /** The data for which that time grows by a second, because a needless move costs more. */
    private static final long BYTES_PER_SECOND = 1L << 30;

    List<ClusterCommand> next(Waits waits) {
        ClusterState state = inventory.state();
        if (!LayoutPlan.isManaged(state)) {
            return List.of();
        }
        long stored = storedBytes();
        Duration calm = Collections.min(List.of(MOST_CALM, LEAST_CALM.plusSeconds(stored / BYTES_PER_SECOND)));
        int widest = NodePlan.widestLayout(state);
        // Pods share a node for a while during each drain of one.
        boolean isCrowded = LayoutPlan.wanted(state).orElseThrow().size() > widest;
        boolean isCalm = waits.hasLasted("disks " + shape() + " " + widest, isCrowded ? MOST_CALM : calm)
                && state.removals().isEmpty();
        Optional<LayoutChoice> better =
                isCalm && !LayoutPlan.isPinned(state) ? LayoutPlan.improvement(state, stored) : Optional.empty();
        if (better.isPresent() && inventory.runningGateways().findAny().isPresent()) {
            return LayoutPlan.choose(state, better.get().layout());
        }
        Optional<Layout> next = LayoutPlan.next(state);
        if (next.isEmpty()) {
            return isCalm && better.isEmpty() ? LayoutPlan.morePgs(state) : List.of();
        }
        try {
            return LayoutPlan.of(state, next.get()).next(this::isEmpty);
        } catch (ConfigException e) { // Disks have failed since the change began.
            throw new CommandException(Errno.EBUSY, String.valueOf(e.getMessage()));
        }
    }

    private List<Long> shape() {
        OsdMap map = inventory.map();
        return IntStream.range(0, map.maxOsd())
                .mapToObj(osd -> map.exists(osd) ? inventory.state().weightOf(osd) : 0)
                .toList();
    }

    private long storedBytes() {
        OsdMap map = inventory.map();
        return map.poolNames().entrySet().stream()
                .filter(pool -> pool.getValue().startsWith(S3Pools.DATA)
                        || pool.getValue().equals(S3Pools.HANDOFF))
                .mapToLong(pool -> inventory.pgMap().quotaBytes(pool.getKey()))
                .sum();
    }

    private boolean isEmpty(long pool) {
        List<PgStats> pgs = inventory.pgMap().statsOfPool(pool);
        return pgs.size() == Objects.requireNonNull(inventory.map().pool(pool)).pgNum()
                && pgs.stream().allMatch(pg -> (pg.state() & PgState.ACTIVE) != 0)
                && inventory.pgMap().objects(pool) == 0;
    }
}

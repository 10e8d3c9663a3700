package io.spirula.mgr.orch;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.MediaPlan;
import io.spirula.mgr.plan.SsdPlacement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Follows the {@link MediaPlan}, and gives the {@link SsdPlacement} the reports of the OSDs. */
record MediaJob(Inventory inventory) {
    /** The time in which OSDs delete the PGs that have left them, and report their space. */
    private static final Duration REPORT = Duration.ofSeconds(10);

    /** The time in which all disks of a new machine start. Its SSD may be the first. */
    private static final Duration CALM = Duration.ofMinutes(10);

    List<ClusterCommand> next(Waits waits) {
        ClusterState state = inventory.state();
        OsdMap map = inventory.map();
        List<ClusterCommand> ending = MediaPlan.ending(state);
        if (!ending.isEmpty() && waits.hasLasted("too few hard disks", CALM)) {
            return ending;
        }
        // A new manager does not know yet how much data there is.
        boolean hasReports = IntStream.range(0, map.maxOsd())
                .filter(map::isUp)
                .allMatch(osd -> inventory.sizeOf(osd).isPresent());
        List<ClusterCommand> commands = hasReports ? MediaPlan.next(state) : List.of();
        if (!commands.isEmpty()
                || map.pools().keySet().stream().noneMatch(id -> MediaPlan.prefersSsds(inventory.cluster(), id))) {
            return commands;
        }
        Map<Integer, SsdPlacement.Space> spaces = new TreeMap<>();
        inventory.pgMap().osds().forEach((osd, stat) -> {
            if (inventory.sizeOf(osd).isPresent()) {
                long total = stat.statfs().total();
                spaces.put(
                        osd, new SsdPlacement.Space(total, total - stat.statfs().available()));
            }
        });
        List<ClusterCommand> moves = new SsdPlacement(state, spaces, this::pgBytes).next();
        boolean isCrowded =
                spaces.entrySet().stream().anyMatch(osd -> SsdPlacement.isCrowded(state, osd.getKey(), osd.getValue()));
        // The space of a PG that has just left an SSD still seems to be used.
        return !isCrowded || waits.hasLasted("crowded SSDs " + map.pgUpmap().hashCode() + " " + movingPgs(), REPORT)
                ? moves
                : List.of();
    }

    private long movingPgs() {
        return inventory.map().pgTemp().keySet().stream()
                .filter(pg -> MediaPlan.prefersSsds(inventory.cluster(), pg.pool()))
                .count();
    }

    private long pgBytes(long id) {
        PgPool pool = Objects.requireNonNull(inventory.map().pool(id));
        return inventory.pgMap().rawBytes(id) / pool.size() / pool.pgNum();
    }
}

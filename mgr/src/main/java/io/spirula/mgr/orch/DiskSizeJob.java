package io.spirula.mgr.orch;

import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.DiskSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Gives each disk that has grown or shrunk its new weight. */
record DiskSizeJob(Inventory inventory) {
    /** The time in which an OSD measures and reports its new size. */
    private static final Duration REPORT = Duration.ofSeconds(10);

    List<ClusterCommand> next(Waits waits) {
        ClusterState state = inventory.state();
        List<ClusterCommand> commands = new ArrayList<>();
        for (DiskSize size : DiskSize.changed(state)) {
            inventory.sizeOf(size.osd()).ifPresent(weight -> {
                if (!size.isChange(state) || waits.hasLasted(size.toString(), REPORT)) {
                    commands.addAll(size.follow(state, weight));
                }
            });
        }
        return commands;
    }
}

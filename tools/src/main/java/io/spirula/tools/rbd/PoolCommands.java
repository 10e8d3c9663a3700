package io.spirula.tools.rbd;

import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.rbd.internal.ImageSpec;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** The commands of {@code rbd pool}. */
@Command(name = "pool", description = "Prepare a pool for images.", footer = "rbd pool init disks")
final class PoolCommands {
    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private RbdCommand rbd;

    @Command(name = "init", description = "Mark a pool as used by rbd.", footer = "rbd pool init disks")
    void init(@Parameters(paramLabel = "POOL", arity = "0..1", defaultValue = "") String pool) {
        String name = rbd.ioCtx(ImageSpec.ofPool(pool)).poolName();
        ClusterCommand.of("osd pool application enable", "pool", name, "app", "rbd")
                .send(rbd.rados())
                .orThrow();
    }
}

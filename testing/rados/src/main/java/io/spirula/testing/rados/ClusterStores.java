package io.spirula.testing.rados;

import io.spirula.common.config.Config;
import io.spirula.common.types.EntityName;
import io.spirula.host.daemon.HostedDaemon;
import io.spirula.host.setup.NewCluster;
import io.spirula.mon.daemon.MonMain;
import io.spirula.mon.quorum.MonState;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The place of the stores of a {@link RadosCluster}. They remain while their daemons are stopped. */
interface ClusterStores {
    /** Returns the identity of the cluster that is here already, or else takes the given one. */
    NewCluster identity(NewCluster fresh);

    /** Returns the code of a monitor, which creates its store if there is none. */
    HostedDaemon.Main monitor(
            ClusterBlueprint cluster,
            Config config,
            MonMain.ManagerProvider manager,
            Consumer<Supplier<MonState>> started);

    /** Returns the code of an OSD, which creates its store if there is none. */
    HostedDaemon.Main osd(ClusterBlueprint cluster, Config config);

    /** Deletes the store of a stopped monitor. */
    void erase(EntityName monitor);
}

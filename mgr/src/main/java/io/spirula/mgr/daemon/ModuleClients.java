package io.spirula.mgr.daemon;

import io.spirula.mgr.rbd.Images;
import io.spirula.mgr.rbd.client.RadosImages;
import io.spirula.mgr.volumes.Subvolumes;
import io.spirula.mgr.volumes.client.MdsSubvolumes;
import org.jspecify.annotations.Nullable;

/**
 * The clients through which modules work on rbd images and on file systems. A module whose client is null refuses the
 * commands that need it.
 */
public record ModuleClients(Images.@Nullable Connector images, Subvolumes.@Nullable Connector subvolumes) {
    /** The production clients, which connect to the cluster over the network and run their own threads. */
    public static final ModuleClients REAL = new ModuleClients(RadosImages::new, MdsSubvolumes::new);

    /** No clients, for a manager that must not start a thread, as in the simulator. */
    public static final ModuleClients NONE = new ModuleClients(null, null);
}

package io.spirula.tools.csi;

import static io.spirula.tools.csi.CsiDriver.DATA_POOL;
import static io.spirula.tools.csi.CsiDriver.FILE_SYSTEM;
import static io.spirula.tools.csi.CsiDriver.GROUP;
import static io.spirula.tools.csi.CsiDriver.METADATA_POOL;
import static io.spirula.tools.csi.CsiDriver.RBD_POOL;

import io.spirula.common.auth.Keyring;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.Errno;
import io.spirula.librados.CommandResult;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterState;
import java.util.Map;

/**
 * Creates what the drivers of ceph-csi need in a cluster of servers. Each step can be repeated, and changes no pool or
 * file system that exists. The pools get the cluster's default size and rule, so the servers add copies to them as the
 * cluster grows.
 *
 * @param users the user of each driver that is wanted
 */
record CsiSetup(Map<CsiDriver, Keyring> users) {
    /** The autoscaler would give even an empty pool 32 PGs, each of which costs memory. */
    private static final int FIRST_PGS = 8;

    /**
     * Runs all steps.
     *
     * @throws RadosException with EAGAIN if the cluster is not ready for one of them
     */
    void run(Rados rados) {
        CommandResult layout = ClusterCommand.of("config-key exists", "key", ClusterState.RECORDS + "layout")
                .send(rados);
        if (layout.code() == -Errno.ENOENT) { // Until then, a new pool would not get the layout's size.
            throw RadosException.of(Errno.EAGAIN, "the servers have yet to create their pools");
        }
        layout.orThrow();
        if (users.containsKey(CsiDriver.RBD)) {
            createPool(rados, RBD_POOL);
            ClusterCommand.of("osd pool application enable", "pool", RBD_POOL, "app", "rbd")
                    .send(rados)
                    .orThrow();
        }
        if (users.containsKey(CsiDriver.CEPHFS)) {
            createFileSystem(rados);
        }
        for (Keyring user : users.values()) {
            ClusterCommand.of("auth import")
                    .withInput(Bytes.of(user.print()))
                    .send(rados)
                    .orThrow();
        }
    }

    private static void createFileSystem(Rados rados) {
        createPool(rados, METADATA_POOL);
        createPool(rados, DATA_POOL);
        ClusterCommand.of("fs new", "fs_name", FILE_SYSTEM, "metadata", METADATA_POOL, "data", DATA_POOL)
                .send(rados)
                .orThrow();
        // The servers now start their metadata servers, for which the manager waits.
        ClusterCommand group =
                ClusterCommand.of("fs subvolumegroup create", "vol_name", FILE_SYSTEM, "group_name", GROUP);
        rados.mgrCommand(group.json(), Bytes.EMPTY).orThrow();
    }

    private static void createPool(Rados rados, String name) {
        ClusterCommand.of("osd pool create", "pool", name, "pg_num", FIRST_PGS, "pg_num_min", FIRST_PGS)
                .send(rados)
                .orThrow();
    }
}

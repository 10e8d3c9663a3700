package io.spirula.tools.launch;

import io.spirula.common.types.EntityType;
import io.spirula.mds.daemon.MdsMain;

/** The {@code ceph-mds} command. */
public final class MdsCommand {
    private MdsCommand() {}

    public static void main(String[] args) {
        DaemonLaunch.launch(args, EntityType.MDS, MdsMain::run);
    }
}

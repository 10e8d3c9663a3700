package io.spirula.tools.launch;

import io.spirula.common.types.EntityType;
import io.spirula.mon.daemon.MonDaemon;
import io.spirula.mon.daemon.MonMain;
import io.spirula.tools.cephfs.MdsSubvolumes;
import io.spirula.tools.rbd.RadosImages;

/** The {@code ceph-mon} command. */
public final class MonCommand {
    private MonCommand() {}

    public static void main(String[] args) {
        DaemonLaunch.launch(args, EntityType.MON, (words, log) -> MonMain.run(words, log, MonCommand::addClients));
    }

    private static void addClients(MonDaemon daemon) {
        daemon.removeImagesWith(RadosImages::new);
        daemon.manageSubvolumesWith(MdsSubvolumes::new);
    }
}

package io.spirula.tools.launch;

import io.spirula.common.admin.DaemonLogControl;
import io.spirula.common.types.EntityType;
import io.spirula.mgr.daemon.MgrDaemon;
import io.spirula.mon.daemon.MonMain;
import java.util.List;

/** The {@code ceph-mon} command, whose process runs a monitor and its manager. */
public final class MonCommand {
    private MonCommand() {}

    public static void main(String[] args) {
        DaemonLaunch.launch(args, EntityType.MON, MonCommand::run);
    }

    /** Runs the program in this process, and returns its exit code. */
    public static int run(List<String> args, DaemonLogControl log) {
        return MonMain.run(args, log, MgrDaemon::factory);
    }
}

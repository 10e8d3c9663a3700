package io.spirula.mon.osd;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.maps.OsdMapFlag;
import io.spirula.common.types.Errno;
import io.spirula.mon.osdmap.OsdmapService;
import java.util.Objects;

/** The commands that set and clear flags of the OSD map, such as noout. Replies follow Ceph's mon/OSDMonitor.cc. */
public record OsdFlagCommands(OsdmapService osdmap) {

    private static final String PGLOG_HARDLIMIT = "pglog_hardlimit";

    public void register(CommandCatalog commands) {
        commands.on(
                "osd set",
                c -> c.string("key").equals(PGLOG_HARDLIMIT)
                                && !c.flag("yes_i_really_mean_it")
                                && osdmap.map().numUpOsds() == 0
                        ? notAdvisable()
                        : change(c.string("key"), true));
        commands.on("osd unset", c -> change(c.string("key"), false));
        commands.on("osd pause", c -> change("pause", true));
        commands.on("osd unpause", c -> change("pause", false));
    }

    /**
     * Returns the error for a command that sets an OSD map flag while no OSD is up. Without a running OSD, the monitor
     * cannot tell whether the OSDs support the flag.
     */
    static CommandHandlerResult notAdvisable() {
        return CommandHandlerResult.refused(
                Errno.EPERM,
                "Not advisable to continue since no OSDs are up. Pass --yes-i-really-mean-it if you really wish to"
                        + " continue.");
    }

    private CommandHandlerResult change(String key, boolean set) {
        if (key.equals("full")) {
            // The command's description contains this flag, but only the monitors may set it.
            return CommandHandlerResult.refused(Errno.EINVAL, "unrecognized flag 'full'");
        }
        boolean pause = key.equals("pause");
        int mask = pause
                ? OsdMapFlag.PAUSERD.mask() | OsdMapFlag.PAUSEWR.mask()
                : Objects.requireNonNull(OsdMapFlag.of(key), key).mask();
        int flags = osdmap.pendingMap().flags();
        osdmap.change(inc -> inc.newFlags(set ? flags | mask : flags & ~mask));
        return CommandHandlerResult.committed((pause ? "pauserd,pausewr" : key) + " is " + (set ? "set" : "unset"));
    }
}

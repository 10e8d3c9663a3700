package io.spirula.mon.fs;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.orInvalid;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.types.Errno;
import io.spirula.common.value.Booleans;
import io.spirula.mon.mdsmap.MdsmapService;
import org.jspecify.annotations.Nullable;

/** Finds the file systems, ranks and daemons that a command names, among those that its sender may see. */
public record FsLookup(MdsmapService mdsmap) {
    /** A rank of a file system. Ceph: mds_role_t. */
    record MdsRole(int id, int rank) {
        @Override
        public String toString() {
            return id + ":" + rank;
        }
    }

    FsMap visible(CommandInvocation call, FsMap map) {
        return map.limitedTo(call.sender().caps()::seesFileSystem);
    }

    FsMap committed(CommandInvocation call) {
        return visible(call, mdsmap.map());
    }

    FsMap pending(CommandInvocation call) {
        return visible(call, mdsmap.pending());
    }

    /**
     * Returns the id of the file system that the argument {@code fs_name} names.
     *
     * @throws CommandException if the sender may not change that file system
     */
    int toChange(CommandInvocation call) {
        String name = call.string("fs_name");
        int id = pending(call).idOf(name);
        refuseIf(id == FsMap.NONE, Errno.ENOENT, "Filesystem not found: '" + name + "'");
        checkChange(call, name);
        return id;
    }

    /**
     * Checks that the sender's caps permit changing the named file system. For changes to standby daemons or global
     * settings, pass an empty name.
     *
     * @throws CommandException with EPERM if they do not
     */
    void checkChange(CommandInvocation call, String name) {
        refuseIf(!call.sender().caps().changesFileSystem(name), Errno.EPERM, "Permission denied: '" + name + "'");
    }

    /**
     * Throws a CommandException if a failover of the MDS would take long, unless the command has
     * {@code --yes-i-really-mean-it}.
     */
    void checkFailure(CommandInvocation call, MdsInfo daemon) {
        refuseIf(
                mdsmap.isSlowToReplace(daemon) && !call.flag("yes_i_really_mean_it"),
                Errno.EPERM,
                "MDS has one of two health warnings which could extend recovery: MDS_TRIM or MDS_CACHE_OVERSIZED."
                        + " MDS failover is not recommended since it might cause unexpected file system"
                        + " unavailability. If you wish to proceed, pass --yes-i-really-mean-it");
    }

    /**
     * Parses an MDS role of the form {@code RANK} or {@code FILESYSTEM:RANK}. Ceph: FSMap::parse_role.
     *
     * @throws CommandException if there is no such rank
     */
    static MdsRole role(FsMap map, String text) {
        int colon = text.indexOf(':');
        refuseIf(colon < 0 && map.defaultId() == FsMap.NONE, Errno.ENOENT, "No filesystem selected");
        String name = colon < 0 ? Integer.toString(map.defaultId()) : text.substring(0, colon);
        int id = isNumber(name) && map.fileSystems().containsKey(Integer.parseInt(name))
                ? Integer.parseInt(name)
                : map.idOf(name);
        refuseIf(id == FsMap.NONE, Errno.ENOENT, "Invalid filesystem");
        String rank = text.substring(colon + 1);
        invalidIf(!isNumber(rank), "Invalid rank '" + rank + "'");
        refuseIf(
                !map.fileSystem(id).in().contains(Integer.parseInt(rank)),
                Errno.ENOENT,
                "Rank '" + rank + "' not found");
        return new MdsRole(id, Integer.parseInt(rank));
    }

    static boolean isNumber(String text) {
        return text.matches("\\d{1,9}");
    }

    /** Returns the MDS that {@code text} names by role, global id or name, or null. */
    public static @Nullable MdsInfo daemon(FsMap map, String text) {
        MdsInfo holder;
        try {
            MdsRole role = role(map, text);
            holder = map.fileSystem(role.id).holder(role.rank);
        } catch (CommandException notARole) {
            holder = null;
        }
        return holder != null
                ? holder
                : map.daemons().values().stream()
                        .filter(d ->
                                d.name().equals(text) || Long.toString(d.gid()).equals(text))
                        .findFirst()
                        .orElse(null);
    }

    /**
     * Returns Ceph's error message for an MDS that was not found. As in Ceph, the message is empty if {@code text} is a
     * number.
     */
    static String noDaemon(String text) {
        return text.matches("-?\\d+")
                ? ""
                : "MDS named '" + CommandInvocation.shown(text) + "' does not exist, or is not up";
    }

    /** Parses a boolean argument. Ceph: parse_bool. */
    static boolean bool(String text) {
        return orInvalid(Booleans.find(text), "value must be false|no|0 or true|yes|1");
    }
}

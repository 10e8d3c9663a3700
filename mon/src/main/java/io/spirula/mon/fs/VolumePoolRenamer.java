package io.spirula.mon.fs;

import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.types.Errno;
import io.spirula.mon.mdsmap.MdsmapService;
import io.spirula.mon.osdmap.OsdmapService;
import java.util.List;

/**
 * Renames the pools of a renamed volume to match the volume's new name. Used by the manager's {@code fs volume rename}.
 */
public record VolumePoolRenamer(OsdmapService osdmap, MdsmapService mdsmap, SubvolumeAuthCommands keys) {
    /**
     * Renames a volume's pools, and updates the pool names in the caps of its subvolumes' cephx keys. Must be called
     * while Paxos is writeable.
     */
    public CommandHandlerResult rename(CommandInvocation call) {
        String name = call.string("new_vol_name");
        FsMap map = mdsmap.pending();
        MdsMap fs = map.fileSystems().get(map.idOf(name));
        if (fs == null) {
            return CommandHandlerResult.refused(Errno.ENOENT, "FS '" + name + "' not found");
        }
        boolean hasOne = fs.dataPools().size() == 1;
        for (long id : hasOne ? List.of(fs.metadataPool(), fs.dataPools().getFirst()) : List.of(fs.metadataPool())) {
            boolean isData = id != fs.metadataPool();
            OsdMap pools = osdmap.pendingMap();
            String from = String.valueOf(pools.poolName(id));
            String to = "cephfs." + name + (isData ? ".data" : ".meta");
            if (pools.poolId(to) < 0) {
                osdmap.change(inc -> inc.putPoolName(id, to));
                keys.renamePool(name, from, to);
            } else if (!from.equals(to)) {
                return CommandHandlerResult.refused(
                        Errno.EEXIST,
                        "Failed to rename " + (isData ? "data" : "metadata") + " pool '" + from + "' to '" + to
                                + "'; pool '" + to + "' already exists");
            }
        }
        return CommandHandlerResult.output("FS volume '" + call.string("vol_name") + "' renamed to '" + name + "'"
                + (hasOne ? "" : ". But failed to rename data pools as more than one data pool was found."));
    }
}

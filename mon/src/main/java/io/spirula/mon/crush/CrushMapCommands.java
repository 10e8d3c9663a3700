package io.spirula.mon.crush;

import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.types.Errno;
import io.spirula.crush.CrushLimits;
import io.spirula.crush.CrushMap;
import io.spirula.crush.MalformedCrushMap;
import io.spirula.mon.osdmap.OsdmapService;

/** The commands that replace the whole CRUSH map. Replies follow Ceph's mon/OSDMonitor.cc. */
public record CrushMapCommands(OsdmapService osdmap, PendingCrushEditor crush) {

    public CommandHandlerResult handle(CommandInvocation call) {
        OsdMap pending = osdmap.pendingMap();
        refuseIf(
                call.input().size() > CrushLimits.ENCODED_BYTES,
                Errno.ERANGE,
                "the CRUSH map is larger than the limit of " + CrushLimits.ENCODED_BYTES + " bytes");
        CrushMap map;
        try {
            map = CrushMap.decode(call.input().toArray());
        } catch (MalformedCrushMap e) {
            return CommandHandlerResult.refused(Errno.EINVAL, "Failed to parse crushmap: " + e.getMessage());
        }
        long prior = call.integer("prior_version", -1);
        if (prior >= 0 && prior == osdmap.map().crushVersion() - 1L && sameAsCommitted(map)) {
            return CommandHandlerResult.text(Integer.toString(osdmap.map().crushVersion()));
        }
        refuseIf(
                prior >= 0 && prior != osdmap.map().crushVersion(),
                Errno.EPERM,
                "prior_version " + prior + " != crush version " + osdmap.map().crushVersion());
        String excess = PendingCrushEditor.excess(map);
        refuseIf(!excess.isEmpty(), Errno.ERANGE, excess);
        PoolCrushRuleValidator.requireForAll(map, pending);
        crush.put(map);
        return CommandHandlerResult.committed(Integer.toString(osdmap.map().crushVersion() + 1));
    }

    private boolean sameAsCommitted(CrushMap map) {
        return java.util.Arrays.equals(map.encode(), crush.committed().encode());
    }
}

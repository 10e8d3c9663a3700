package io.spirula.mon.pool;

import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.types.Errno;
import io.spirula.mon.osdmap.OsdmapService;

/**
 * The commands of cache tiering, which is not supported: they refuse to create tiers, and find none to remove. Replies
 * follow Ceph's mon/OSDMonitor.cc.
 */
public record CacheTierCommands(OsdmapService osdmap) {

    public void register(CommandCatalog commands) {
        commands.on("osd tier add", this::refuse);
        commands.on("osd tier add-cache", this::refuse);
        commands.on("osd tier rm", this::remove);
        commands.on(
                "osd tier cache-mode",
                c -> CommandHandlerResult.refused(Errno.EINVAL, "pool '" + pool(c, "pool") + "' is not a tier"));
        commands.on("osd tier set-overlay", this::setOverlay);
        commands.on("osd tier rm-overlay", this::removeOverlay);
    }

    private String pool(CommandInvocation call, String argument) {
        String name = call.string(argument);
        refuseIf(
                osdmap.map().poolId(name) < 0,
                Errno.ENOENT,
                "unrecognized pool '" + CommandInvocation.shown(name) + "'");
        return name;
    }

    private CommandHandlerResult refuse(CommandInvocation call) {
        pool(call, "pool");
        pool(call, "tierpool");
        return CommandHandlerResult.refused(Errno.EOPNOTSUPP, "cache tiering is not supported by this cluster");
    }

    private CommandHandlerResult remove(CommandInvocation call) {
        String pool = pool(call, "pool");
        return CommandHandlerResult.text(
                "pool '" + pool(call, "tierpool") + "' is now (or already was) not a tier of '" + pool + "'");
    }

    private CommandHandlerResult setOverlay(CommandInvocation call) {
        String pool = pool(call, "pool");
        return CommandHandlerResult.refused(
                Errno.EINVAL, "tier pool '" + pool(call, "overlaypool") + "' is not a tier of '" + pool + "'");
    }

    private CommandHandlerResult removeOverlay(CommandInvocation call) {
        return CommandHandlerResult.text("there is now (or already was) no overlay for '" + pool(call, "pool") + "'");
    }
}

package io.spirula.mon.pool;

import static io.spirula.common.command.CommandPreconditions.invalidIf;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.maps.lookup.PoolLookup;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.types.Errno;
import io.spirula.mon.mdsmap.MdsmapService;
import io.spirula.mon.osdmap.OsdmapService;

/** The commands that create and remove snapshots of pools. Replies follow Ceph's mon/OSDMonitor.cc. */
public record PoolSnapCommands(OsdmapService osdmap, MdsmapService mdsmap, PoolSnaps snaps) {

    public void register(CommandCatalog commands) {
        commands.on("osd pool mksnap", this::make);
        commands.on("osd pool rmsnap", this::remove);
    }

    private PgPool pool(CommandInvocation call) {
        String name = call.string("pool");
        PgPool pool = PoolLookup.named(osdmap.pendingMap(), name).pool();
        invalidIf(pool.has(PoolFlag.SELFMANAGED_SNAPS), "pool " + name + " is in unmanaged snaps mode");
        return pool;
    }

    private CommandHandlerResult make(CommandInvocation call) {
        if (mdsmap.pending().usesPool(osdmap.pendingMap().poolId(call.string("pool")))) {
            // Its id could be one that a metadata server gives to a snapshot of a directory.
            return CommandHandlerResult.refused(Errno.EOPNOTSUPP, "(95) Operation not supported");
        }
        PgPool pool = pool(call);
        String name = call.string("pool");
        invalidIf(pool.isTier(), "pool " + name + " is a cache tier");
        String snap = call.string("snap");
        return snaps.create(osdmap.pendingMap().poolId(name), pool, snap)
                ? CommandHandlerResult.committed("created pool " + name + " snap " + snap)
                : CommandHandlerResult.text("pool " + name + " snap " + snap + " already exists");
    }

    private CommandHandlerResult remove(CommandInvocation call) {
        PgPool pool = pool(call);
        String name = call.string("pool");
        String snap = call.string("snap");
        return snaps.remove(osdmap.pendingMap().poolId(name), pool, snap)
                ? CommandHandlerResult.committed("removed pool " + name + " snap " + snap)
                : CommandHandlerResult.text("pool " + name + " snap " + snap + " does not exist");
    }
}

package io.spirula.mon.pool;

import static io.spirula.common.command.CommandPreconditions.refuseIf;
import static io.spirula.common.config.MonConf.MON_ALLOW_POOL_DELETE;
import static io.spirula.common.config.MonConf.OSD_POOL_DEFAULT_MIN_SIZE;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.deployment.LayoutRequest;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.balance.ReadBalanceScore;
import io.spirula.common.maps.dump.ClusterMapJson;
import io.spirula.common.maps.lookup.PoolLookup;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.types.Errno;
import io.spirula.mon.crush.PendingCrushEditor;
import io.spirula.mon.mdsmap.MdsmapService;
import io.spirula.mon.osdmap.OsdmapService;
import java.util.Objects;

/** The commands that list, rename and remove pools. Replies and limits follow Ceph's mon/OSDMonitor.cc. */
public record PoolCommands(OsdmapService osdmap, MdsmapService mdsmap, Config config, ReadBalanceScore readBalance) {
    public void register(CommandCatalog commands) {
        commands.on("osd pool ls", this::list);
        commands.on("osd lspools", this::listPools);
        commands.on("osd pool rm", this::remove);
        commands.on("osd pool rename", this::rename);
    }

    private CommandHandlerResult list(CommandInvocation call) {
        OsdMap map = osdmap.map();
        if (!call.string("detail", "").equals("detail")) {
            return CommandOutputFormats.lines(call, Json.list(map.pools().keySet(), map::poolName));
        }
        return CommandOutputFormats.of(
                call, () -> map.printPools() + "\n", () -> Json.list(map.pools().keySet(), id -> json(map, id)));
    }

    private Object json(OsdMap map, long id) {
        return ClusterMapJson.dumped(f -> {
            f.put("pool_id", id).put("pool_name", String.valueOf(map.poolName(id)));
            PgPool pool = Objects.requireNonNull(map.pool(id));
            pool.dump(f);
            ClusterMapJson.newerPoolMembers(pool, f);
            readBalance.dump(map, id, f);
        });
    }

    private CommandHandlerResult listPools(CommandInvocation call) {
        OsdMap map = osdmap.map();
        if (call.format().equals("plain")) {
            return CommandOutputFormats.lines(
                    call, Json.list(map.poolNames().keySet(), id -> id + " " + map.poolName(id)));
        }
        return Json.answer(call, CommandOutputFormats.pairs(map.poolNames(), "poolnum", "poolname"));
    }

    private CommandHandlerResult remove(CommandInvocation call) {
        String name = call.string("pool");
        String again = call.string("pool2");
        long id = osdmap.pendingMap().poolId(name);
        if (id < 0) {
            return CommandHandlerResult.text("pool '" + name + "' does not exist");
        }
        boolean sure = again.equals(name)
                && (call.flag("yes_i_really_really_mean_it") || call.flag("yes_i_really_really_mean_it_not_faking"));
        refuseIf(
                !sure,
                Errno.EPERM,
                "WARNING: this will *PERMANENTLY DESTROY* all data stored in pool " + name
                        + ".  If you are *ABSOLUTELY CERTAIN* that is what you want, pass the pool name *twice*,"
                        + " followed by --yes-i-really-really-mean-it.");
        refuseIf(mdsmap.pending().usesPool(id), Errno.EBUSY, "pool '" + name + "' is in use by CephFS");
        refuseIf(
                !config.get(MON_ALLOW_POOL_DELETE) && !LayoutRequest.hasEmptied(osdmap.pendingMap(), name),
                Errno.EPERM,
                "pool deletion is disabled; you must first set the mon_allow_pool_delete config option to true"
                        + " before you can destroy a pool");
        refuseIf(
                PoolLookup.named(osdmap.pendingMap(), name).pool().has(PoolFlag.NODELETE),
                Errno.EPERM,
                "pool deletion is disabled; you must unset nodelete flag for the pool first");
        PgPool removed = PoolLookup.named(osdmap.pendingMap(), name).pool();
        osdmap.change(inc -> inc.removePool(id));
        removeOwnRule(name, removed);
        return CommandHandlerResult.committed("pool '" + name + "' removed");
    }

    /** Removes the rule that is named after an erasure-coded pool. A new pool would take it, whatever its profile. */
    private void removeOwnRule(String name, PgPool removed) {
        PendingCrushEditor crush = new PendingCrushEditor(osdmap);
        int rule = crush.pending().ruleId(name);
        if (removed.isErasure()
                && rule == removed.crushRule()
                && osdmap.pendingMap().pools().values().stream().noneMatch(pool -> pool.crushRule() == rule)) {
            crush.apply(editor -> editor.removeRule(rule));
        }
    }

    private CommandHandlerResult rename(CommandInvocation call) {
        String from = call.string("srcpool");
        String to = call.string("destpool");
        OsdMap map = osdmap.pendingMap();
        long id = map.poolId(from);
        if (id < 0) {
            return map.poolId(to) >= 0
                    ? CommandHandlerResult.text(
                            "pool '" + from + "' does not exist; pool '" + to + "' does -- assuming successful rename")
                    : CommandHandlerResult.refused(Errno.ENOENT, "unrecognized pool '" + from + "'");
        }
        refuseIf(map.poolId(to) >= 0, Errno.EEXIST, "pool '" + to + "' already exists");
        osdmap.change(inc -> inc.putPoolName(id, to));
        return CommandHandlerResult.committed("pool '" + from + "' renamed to '" + to + "'");
    }

    /**
     * Returns the min_size that a pool gets with {@code size} replicas. Unless it is configured, a write needs half of
     * them, and at least two. Ceph accepts writes to one of two.
     */
    static int defaultMinSize(Config config, int size) {
        int configured = config.get(OSD_POOL_DEFAULT_MIN_SIZE).intValue();
        return Math.min(size, configured > 0 ? configured : Math.max(2, size - size / 2));
    }
}

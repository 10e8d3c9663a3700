package io.spirula.mon.pool;

import static io.spirula.common.command.CommandPreconditions.parsed;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.format.NumberFormats;
import io.spirula.common.maps.lookup.PoolLookup;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.value.Numbers;
import io.spirula.common.value.Sizes;
import io.spirula.mon.mgrmap.ManagerReportCache;
import io.spirula.mon.osdmap.OsdmapService;

/** The commands that set and show the quotas of pools. Replies follow Ceph's mon/OSDMonitor.cc. */
public record PoolQuotaCommands(OsdmapService osdmap, ManagerReportCache reports) {
    public void register(CommandCatalog commands) {
        commands.on("osd pool set-quota", this::setQuota);
        commands.on("osd pool get-quota", this::getQuota);
    }

    private CommandHandlerResult setQuota(CommandInvocation call) {
        String name = call.string("pool");
        PoolLookup.PoolWithId named = PoolLookup.named(osdmap.pendingMap(), name);
        String field = call.string("field");
        String text = call.string("val");
        PgPool.Builder changed = named.pool().toBuilder();
        boolean objects = field.equals("max_objects");
        long value = parsed(field, text, objects ? Numbers::unsignedCount : Sizes::bytes);
        osdmap.changePool(named.id(), objects ? changed.quotaMaxObjects(value) : changed.quotaMaxBytes(value));
        return CommandHandlerResult.committed("set-quota " + field + " = " + value + " for pool " + name);
    }

    private CommandHandlerResult getQuota(CommandInvocation call) {
        String name = call.string("pool");
        PoolLookup.PoolWithId named = PoolLookup.named(osdmap.map(), name);
        long id = named.id();
        PgPool pool = named.pool();
        long objects = reports.digest().pool(id).objects();
        long bytes = reports.digest().pool(id).quotaBytes();
        if (!call.format().equals("plain")) {
            return Json.answer(
                    call,
                    Json.object()
                            .put("pool_name", name)
                            .put("pool_id", id)
                            .put("quota_max_objects", pool.quotaMaxObjects())
                            .put("current_num_objects", objects)
                            .put("quota_max_bytes", pool.quotaMaxBytes())
                            .put("current_num_bytes", bytes));
        }
        String maxObjects = pool.quotaMaxObjects() == 0
                ? "N/A"
                : NumberFormats.count(pool.quotaMaxObjects()) + " objects  (current num objects: " + objects
                        + " objects)";
        String maxBytes = pool.quotaMaxBytes() == 0
                ? "N/A"
                : NumberFormats.bytes(pool.quotaMaxBytes()) + "  (current num bytes: " + bytes + " bytes)";
        return CommandHandlerResult.output("quotas for pool '" + name + "':\n  max objects: " + maxObjects
                + "\n  max bytes  : " + maxBytes + "\n");
    }
}

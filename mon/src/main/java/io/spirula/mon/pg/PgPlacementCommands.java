package io.spirula.mon.pg;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.refuseIf;
import static io.spirula.common.command.CommandPreconditions.requireSure;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.maps.CephRelease;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapIncremental;
import io.spirula.common.maps.UpActing;
import io.spirula.common.maps.UpmapItem;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.maps.lookup.PoolLookup;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.types.Errno;
import io.spirula.common.types.PgId;
import io.spirula.mon.osdmap.OsdmapService;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;

/**
 * The commands that set upmaps and temporary mappings, and those that make placement groups peer again or be created
 * again. Replies follow Ceph's mon/OSDMonitor.cc.
 */
public record PgPlacementCommands(OsdmapService osdmap) {

    public void register(CommandCatalog commands) {
        commands.on("osd pg-temp", this::pgTemp);
        commands.on("osd primary-temp", this::primaryTemp);
        commands.on("osd pg-upmap", this::upmap);
        commands.on("osd rm-pg-upmap", c -> clear(c, "pg_upmap", OsdMapIncremental.Builder::removePgUpmap));
        commands.on("osd pg-upmap-items", this::upmapItems);
        commands.on(
                "osd rm-pg-upmap-items",
                c -> clear(c, "pg_upmap_items", OsdMapIncremental.Builder::removePgUpmapItems));
        commands.on("osd force-create-pg", this::forceCreate);
        commands.on("pg repeer", this::repeer);
    }

    private PgId pg(CommandInvocation call) {
        PgId pg = PgId.parse(call.string("pgid"));
        refuseIf(!PoolLookup.containsPg(osdmap.pendingMap(), pg), Errno.ENOENT, "pg " + pg + " does not exist");
        return pg;
    }

    private List<Integer> osds(CommandInvocation call) {
        List<Integer> osds = new ArrayList<>();
        invalidIf(call.has("id") && call.strings("id").isEmpty(), "bad or missing field 'id'");
        for (String text : call.strings("id")) {
            int osd = text.equals("-1") ? -1 : OsdIdParser.parse(text);
            osds.add(osd < 0 ? osd : existing(osd));
        }
        return osds;
    }

    private CommandHandlerResult clear(
            CommandInvocation call, String mapping, BiConsumer<OsdMapIncremental.Builder, PgId> removal) {
        PgId pg = pg(call);
        osdmap.change(inc -> removal.accept(inc, pg));
        return CommandHandlerResult.committed("clear " + pg + " " + mapping + " mapping");
    }

    private CommandHandlerResult pgTemp(CommandInvocation call) {
        PgId pg = pg(call);
        List<Integer> acting = osds(call);
        osdmap.change(inc -> inc.putPgTemp(pg, acting));
        if (acting.isEmpty()) {
            return CommandHandlerResult.committed("done cleaning up pg_temp of " + pg);
        }
        return CommandHandlerResult.committed("set " + pg + " pg_temp mapping to " + OsdIdParser.members(acting));
    }

    private CommandHandlerResult primaryTemp(CommandInvocation call) {
        long wanted = call.integer("id", -1);
        int osd = (int) wanted;
        PgId pg = pg(call);
        if (wanted >= 0 && (osd != wanted || !osdmap.pendingMap().exists(osd))) {
            return CommandHandlerResult.refused(Errno.ENOENT, "osd." + wanted + " does not exist");
        }
        osdmap.change(inc -> inc.putPrimaryTemp(pg, osd));
        return CommandHandlerResult.committed("set " + pg + " primary_temp mapping to " + osd);
    }

    private void requireUpmapClients(String what) {
        CephRelease least = osdmap.pendingMap().requireMinCompatClient();
        refuseIf(
                !least.atLeast(CephRelease.LUMINOUS),
                Errno.EPERM,
                "min_compat_client " + least + " < luminous, which is required for " + what
                        + ". Try 'ceph osd set-require-min-compat-client luminous' before using the new interface");
    }

    private CommandHandlerResult upmap(CommandInvocation call) {
        requireUpmapClients("pg-upmap");
        PgId pg = pg(call);
        PgPool pool = Objects.requireNonNull(osdmap.pendingMap().pool(pg.pool()));
        int size = pool.size();
        List<Integer> wanted =
                call.strings("id").stream().map(OsdIdParser::parse).toList();
        invalidIf(wanted.size() > size, "num of osds (" + wanted.size() + ") > pool size (" + size + ")");
        List<Integer> target = new ArrayList<>();
        StringBuilder text = new StringBuilder();
        for (int osd : wanted) {
            if (target.contains(existing(osd))) {
                text.append("osd.").append(osd).append(" already exists, ");
            } else {
                target.add(osd);
            }
        }
        invalidIf(
                target.size() < pool.minSize(),
                text + "num of osds (" + target.size() + ") < pool min size (" + pool.minSize() + ")");
        osdmap.change(inc -> inc.putPgUpmap(pg, target));
        return CommandHandlerResult.committed(
                text + "set " + pg + " pg_upmap mapping to " + OsdIdParser.members(target));
    }

    private CommandHandlerResult upmapItems(CommandInvocation call) {
        requireUpmapClients("pg-upmap");
        PgId pg = pg(call);
        List<Integer> ids = call.strings("id").stream().map(OsdIdParser::parse).toList();
        int size = Objects.requireNonNull(osdmap.pendingMap().pool(pg.pool())).size();
        invalidIf(ids.size() % 2 != 0, "you must specify pairs of osd ids to be remapped");
        invalidIf(ids.size() / 2 > size, "num of osd pairs (" + ids.size() / 2 + ") > pool size (" + size + ")");
        List<UpmapItem> items = new ArrayList<>();
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < ids.size(); i += 2) {
            UpmapItem item = new UpmapItem(ids.get(i), ids.get(i + 1));
            if (item.from() == item.to()) {
                text.append("from osd." + item.from() + " == to osd." + item.to() + ", ");
            } else if (items.contains(item)) {
                text.append("osd." + item.from() + " -> osd." + item.to() + " already exists, ");
            } else {
                items.add(new UpmapItem(existing(item.from()), existing(item.to())));
            }
        }
        invalidIf(items.isEmpty(), text + "no valid upmap items(pairs) is specified");
        osdmap.change(inc -> inc.putPgUpmapItems(pg, items));
        String shown = CommandOutputFormats.joined(Json.list(items, i -> i.from() + "->" + i.to()));
        return CommandHandlerResult.committed(text + "set " + pg + " pg_upmap_items mapping to [" + shown + "]");
    }

    private int existing(int osd) {
        refuseIf(!osdmap.pendingMap().exists(osd), Errno.ENOENT, "osd." + osd + " does not exist");
        return osd;
    }

    private CommandHandlerResult forceCreate(CommandInvocation call) {
        PgId pg = PgId.parse(call.string("pgid"));
        refuseIf(!PoolLookup.containsPg(osdmap.pendingMap(), pg), Errno.ENOENT, "pg " + pg + " should not exist");
        requireSure(
                call,
                "This command will recreate a lost (as in data lost) PG with data in it, such that the cluster will"
                        + " give up ever trying to recover the lost data.  Do this only if you are certain that all"
                        + " copies of the PG are in fact lost and you are willing to accept that the data is"
                        + " permanently destroyed.  Pass --yes-i-really-mean-it to proceed.");
        return osdmap.createAgain(pg)
                ? CommandHandlerResult.committed("pg " + pg + " now creating, ok")
                : CommandHandlerResult.text("pg " + pg + " already creating");
    }

    /**
     * Handles {@code pg repeer}: makes a placement group peer again by a temporary change of its primary or acting set.
     */
    private CommandHandlerResult repeer(CommandInvocation call) {
        PgId pg = PgId.parse(call.string("pgid"));
        OsdMap map = osdmap.pendingMap();
        refuseIf(!PoolLookup.containsPg(map, pg), Errno.ENOENT, "pg '" + pg + "' does not exist");
        UpActing where = map.pgToUpActing(pg);
        if (where.acting().isEmpty() || where.acting().equals(map.pgTemp().get(pg))) {
            return CommandHandlerResult.refused(Errno.EAGAIN, "pg '" + pg + "' is remapped already");
        }
        List<Integer> fewer = where.acting().stream()
                .filter(osd -> osd == where.actingPrimary())
                .toList();
        osdmap.change(inc -> inc.putPgTemp(pg, fewer));
        return CommandHandlerResult.committed("");
    }
}

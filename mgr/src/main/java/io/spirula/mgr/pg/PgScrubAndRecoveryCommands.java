package io.spirula.mgr.pg;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.maps.lookup.PoolLookup;
import io.spirula.common.message.Message;
import io.spirula.common.message.pg.OsdForceRecovery;
import io.spirula.common.message.pg.OsdScrub2;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.Errno;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.cluster.LocalMonitorClient;
import io.spirula.mgr.session.OsdMessageSender;
import io.spirula.mgr.stats.PgMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The commands that request a scrub, a repair or the forced recovery or backfill of placement groups. The manager sends
 * the requests to the primaries. Source of their answers: mgr/DaemonServer.cc.
 */
public record PgScrubAndRecoveryCommands(
        ClusterView cluster, LocalMonitorClient monitor, PgMap pgMap, OsdMessageSender osds) {
    public void register(CommandCatalog commands) {
        for (String what : List.of("scrub", "deep-scrub", "repair")) {
            commands.on("pg " + what, c -> scrubPg(c, what));
            commands.on("osd " + what, c -> scrubOsds(c, what));
            commands.on("osd pool " + what, c -> scrubPools(c, what));
        }
        Map<String, Integer> orders = Map.of(
                "force-recovery",
                OsdForceRecovery.RECOVERY,
                "force-backfill",
                OsdForceRecovery.BACKFILL,
                "cancel-force-recovery",
                OsdForceRecovery.RECOVERY | OsdForceRecovery.CANCEL,
                "cancel-force-backfill",
                OsdForceRecovery.BACKFILL | OsdForceRecovery.CANCEL);
        orders.forEach((name, options) -> {
            commands.on(
                    "pg " + name,
                    c -> force(c.strings("pgid").stream().map(PgId::parse).toList(), options));
            commands.on("osd pool " + name, c -> force(pgsOfPools(c), options));
        });
    }

    private OsdMap map() {
        return cluster.osdMap();
    }

    private List<PgId> pgsOfPools(CommandInvocation call) {
        List<PgId> pgs = new ArrayList<>();
        invalidIf(call.strings("who").isEmpty(), "must specify one or more pool names");
        for (String name : call.strings("who")) {
            PoolLookup.PoolWithId named = PoolLookup.named(map(), name);
            for (int seed = 0; seed < named.pool().pgNum(); seed++) {
                pgs.add(new PgId(named.id(), seed));
            }
        }
        return pgs;
    }

    private CommandHandlerResult scrubPg(CommandInvocation call, String what) {
        PgId pg = PgId.parse(call.string("pgid"));
        refuseIf(!PoolLookup.containsPg(map(), pg), Errno.ENOENT, "pg " + pg + " does not exist");
        int primary = map().pgToUpActing(pg).actingPrimary();
        refuseIf(primary < 0, Errno.EAGAIN, "pg " + pg + " has no primary osd");
        refuseIf(
                !scrub(primary, List.of(pg), what),
                Errno.EAGAIN,
                "pg " + pg + " primary osd." + primary + " is not currently connected");
        return CommandHandlerResult.text(
                "instructing pg " + map().primaryShard(pg) + " on osd." + primary + " to " + what);
    }

    private boolean scrub(int osd, List<PgId> pgs, String what) {
        List<ShardPgId> ids = pgs.stream().map(map()::primaryShard).toList();
        boolean repair = what.equals("repair");
        boolean deep = repair || what.equals("deep-scrub");
        return send(osd, new OsdScrub2(map().fsid(), map().epoch(), ids, repair, deep));
    }

    private boolean send(int osd, Message order) {
        monitor.throwIfReadOnly();
        return osds.send(osd, order);
    }

    private Map<Integer, List<PgId>> byPrimary(List<PgId> pgs) {
        Map<Integer, List<PgId>> byPrimary = new TreeMap<>();
        for (PgId pg : pgs) {
            int primary = map().pgToUpActing(pg).actingPrimary();
            byPrimary.computeIfAbsent(primary, p -> new ArrayList<>()).add(pg);
        }
        return byPrimary;
    }

    private CommandHandlerResult scrubOsds(CommandInvocation call, String what) {
        String who = call.string("who");
        TreeSet<Integer> wanted = new TreeSet<>();
        if (OsdIdParser.isAll(who)) {
            wanted.addAll(OsdIdParser.existing(map(), map()::isUp));
        } else if (!OsdIdParser.isOne(who)) {
            return CommandHandlerResult.refused(
                    Errno.EINVAL, "Expected option value to be integer, got '" + who + "'invalid osd '" + who + "'");
        } else if (!map().isUp(OsdIdParser.parse(who))) {
            return CommandHandlerResult.refused(Errno.EAGAIN, "osd." + OsdIdParser.parse(who) + " is not up");
        } else {
            wanted.add(OsdIdParser.parse(who));
        }
        TreeSet<Integer> silent = new TreeSet<>();
        Map<Integer, List<PgId>> pgs = byPrimary(List.copyOf(pgMap.pgStats().keySet()));
        for (int osd : wanted) {
            if (!scrub(osd, pgs.getOrDefault(osd, List.of()), what)) {
                silent.add(osd);
            }
        }
        wanted.removeAll(silent);
        refuseIf(
                wanted.isEmpty(), Errno.EAGAIN, "osd(s) " + CommandOutputFormats.joined(silent) + " are not connected");
        return CommandHandlerResult.text("instructed osd(s) " + CommandOutputFormats.joined(wanted) + " to " + what
                + (silent.isEmpty() ? "" : "; osd(s) " + CommandOutputFormats.joined(silent) + " were not connected"));
    }

    private CommandHandlerResult scrubPools(CommandInvocation call, String what) {
        byPrimary(pgsOfPools(call)).forEach((osd, pgs) -> scrub(osd, pgs, what));
        return CommandHandlerResult.text("");
    }

    /**
     * Sends a request to force recovery or backfill, or to cancel that, to the primaries of the PGs to which it
     * applies. The command's output lists the skipped PGs.
     */
    private CommandHandlerResult force(List<PgId> wanted, int options) {
        StringBuilder text = new StringBuilder();
        List<PgId> told = new ArrayList<>();
        int errno = 0;
        for (PgId pg : wanted) {
            PgStats stats = pgMap.pgStats().get(pg);
            if (stats == null) {
                text.append("pg ").append(pg).append(" does not exist; ");
                errno = Errno.ENOENT;
                continue;
            }
            String why = skipReason(stats.state(), options);
            if (why.isEmpty()) {
                told.add(pg);
            } else {
                text.append("pg ").append(pg).append(' ').append(why).append("; ");
            }
        }
        byPrimary(told)
                .forEach((osd, pgs) -> send(
                        osd,
                        new OsdForceRecovery(
                                map().fsid(),
                                pgs.stream().map(map()::primaryShard).toList(),
                                options)));
        text.append('\n');
        return errno == 0 || !told.isEmpty()
                ? CommandHandlerResult.text(text.toString())
                : CommandHandlerResult.refused(errno, text.toString());
    }

    private static String skipReason(long state, int options) {
        boolean backfill = (options & OsdForceRecovery.BACKFILL) != 0;
        long forced = backfill ? PgState.FORCED_BACKFILL : PgState.FORCED_RECOVERY;
        if ((options & OsdForceRecovery.CANCEL) != 0) {
            return (state & forced) != 0 ? "" : (backfill ? "backfill" : "recovery") + " not forced";
        }
        long needing = backfill
                ? PgState.DEGRADED | PgState.BACKFILL_WAIT | PgState.BACKFILLING
                : PgState.DEGRADED | PgState.RECOVERY_WAIT | PgState.RECOVERING;
        if ((state & needing) == 0) {
            return "doesn't require " + (backfill ? "backfilling" : "recovery");
        }
        return (state & forced) != 0 ? (backfill ? "backfill" : "recovery") + " already forced" : "";
    }
}

package io.spirula.osd.daemon;

import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.op.ObjectContext;
import io.spirula.osd.peering.PgPeering;
import io.spirula.osd.pg.OsdServicesForPg;
import io.spirula.osd.pg.PgRegistry;
import io.spirula.osd.pg.PlacementGroup;
import io.spirula.osd.pg.ScrubScheduler;
import io.spirula.osd.recovery.AsyncReserver;
import io.spirula.osd.recovery.RecoveryResources;
import io.spirula.osd.scrub.OsdScrubResources;
import io.spirula.osd.watch.Watch;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The commands that show the activity of an OSD's PGs: reservations for recovery and scrubs, watchers, and the history
 * of their states. Source of the output: osd/OSD.cc, OSD::asok_command; common/AsyncReserver.h.
 */
record PgActivityCommands(OsdServicesForPg host, PgRegistry pgs, ScrubScheduler scrubs, StoreBench bench) {
    void register(OsdCommandRegistrar table) {
        table.addLater(
                "bench name=count,type=CephInt,req=false name=size,type=CephInt,req=false"
                        + " name=object_size,type=CephInt,req=false name=object_num,type=CephInt,req=false",
                "OSD benchmark: write <count> <size>-byte objects(with <obj_size> <obj_num>), (default count=1G"
                        + " default size=4MB). Results in log.",
                bench::run);
        table.show("dump_recovery_reservations", "show recovery reservations", this::recovery);
        table.show("dump_scrub_reservations", "show scrub reservations", this::scrubReservations);
        table.show("dump_scrubs", "print scheduled scrubs", this::scheduled);
        table.show("dump_watchers", "show clients which have active watches, and on which objects", this::watchers);
        table.show("dump_pgstate_history", "show recent state history", this::states);
    }

    private Object recovery(CommandInvocation call) {
        RecoveryResources resources = host.recovery();
        return Json.object()
                .put("local_reservations", reservations(resources.local()))
                .put("remote_reservations", reservations(resources.remote()));
    }

    private static Json reservations(AsyncReserver<ShardPgId> reserver) {
        TreeMap<Integer, List<AsyncReserver.Entry<ShardPgId>>> queues = new TreeMap<>();
        reserver.waiting()
                .forEach(p -> queues.computeIfAbsent(p.priority(), k -> new ArrayList<>())
                        .add(p));
        return Json.object()
                .put("max_allowed", reserver.maxAllowed())
                .put("min_priority", 0)
                .put(
                        "queues",
                        Json.list(
                                queues.entrySet(),
                                e -> Json.object()
                                        .put("priority", e.getKey())
                                        .put("items", Json.list(e.getValue(), PgActivityCommands::reservation))))
                .put("in_progress", Json.list(reserver.held(), PgActivityCommands::reservation));
    }

    private static Json reservation(AsyncReserver.Entry<ShardPgId> p) {
        return Json.object()
                .put("item", p.item().toString())
                .put("prio", p.priority())
                .put("can_preempt", p.preempted() != null);
    }

    private Object scrubReservations(CommandInvocation call) {
        OsdScrubResources resources = host.scrubs();
        return Json.object()
                .put("scrubs_local", resources.taken(OsdScrubResources.Role.PRIMARY))
                .put("scrubs_remote", resources.taken(OsdScrubResources.Role.REPLICA))
                .put("osd_max_scrubs", resources.settings().maxScrubs());
    }

    private Object scheduled(CommandInvocation call) {
        return Json.list(
                scrubs.scheduled(),
                s -> Json.object()
                        .put("pgid", s.pg().toString())
                        .put("sched_time", TimeFormats.local(s.due()))
                        .put("deadline", TimeFormats.local(s.deadline()))
                        .put("forced", s.forced()));
    }

    private Object watchers(CommandInvocation call) {
        List<Object> all = new ArrayList<>();
        for (PlacementGroup pg : pgs.byId().values()) {
            pg.watches().list().forEach(w -> all.add(watcher(w)));
        }
        return all;
    }

    private static Json watcher(Watch watched) {
        ObjectContext.Watch w = watched.stored();
        return Json.object()
                .put("namespace", watched.object().namespace().utf8())
                .put("object", watched.object().name().utf8())
                .put("entity_name", entity(w.client()))
                .put("cookie", w.cookie())
                .put("timeout", w.timeoutSeconds())
                .put("entity_addr_t", Json.address(w.address()));
    }

    private static Json entity(EntityId client) {
        return Json.object().put("type", client.type().toString()).put("num", client.number());
    }

    private Object states(CommandInvocation call) {
        return Json.object().put("pgs", Json.list(pgs.byId().values(), PgActivityCommands::states));
    }

    private static Json states(PlacementGroup pg) {
        List<Object> history = new ArrayList<>();
        PgPeering.PastStateTransition before = null;
        for (PgPeering.PastStateTransition t : pg.transitions()) {
            if (before != null) {
                Json stay = Json.object()
                        .put("state", before.to())
                        .put("enter", TimeFormats.local(before.at()))
                        .put("exit", TimeFormats.local(t.at()));
                history.add(Json.object()
                        .put("epoch", Integer.toUnsignedString(before.epoch()))
                        .put("states", List.of(stay)));
            }
            before = t;
        }
        return Json.object()
                .put("pg", pg.id().toString())
                .put("currently", pg.state().cephName())
                .put("history", history);
    }
}

package io.spirula.mgr.osd;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.pg.PgState;
import io.spirula.common.types.Errno;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.cluster.LocalMonitorClient;
import io.spirula.mgr.stats.PgMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The commands that check whether OSDs can be stopped or destroyed without losing data. Also has the commands that
 * remove an OSD only if that check passes. Source of their answers: mgr/DaemonServer.cc.
 */
public record OsdSafetyCommands(ClusterView cluster, LocalMonitorClient monitor, PgMap pgMap) {
    static final String SAFE_STEPS = " Keep the disks. Start any OSDs that are down, and"
            + " wait until these PGs have recovered; 'ceph pg explain PG' says what a PG waits for. If a disk cannot"
            + " be read, 'ceph osd lost' gives its data up.";

    public void register(CommandCatalog commands) {
        commands.on("osd destroy", c -> destroyOrPurge(c, false));
        commands.on("osd purge", c -> destroyOrPurge(c, true));
        commands.on("osd safe-to-destroy", this::safeToDestroy);
        commands.on("osd ok-to-stop", this::okToStop);
        commands.on("osd ok-to-replace", this::okToReplace);
    }

    private TreeSet<Integer> osds(List<String> ids) {
        invalidIf(ids.isEmpty(), "must specify one or more OSDs");
        for (String id : ids) {
            invalidIf(
                    !OsdIdParser.isAll(id) && !OsdIdParser.isOne(id),
                    "Expected option value to be integer, got '" + id + "'invalid osd id '" + id + "'");
        }
        return new TreeSet<>(OsdIdParser.all(ids, cluster.osdMap()));
    }

    private CommandHandlerResult okToReplace(CommandInvocation call) {
        TreeSet<Integer> osds = osds(call.strings("ids"));
        OsdMap map = cluster.osdMap();
        osds.forEach(osd -> refuseIf(!map.exists(osd), Errno.ENOENT, "osd." + osd + " does not exist"));
        PgsAtRisk risk = PgsAtRisk.of(osds, map, pgMap);
        refuseIf(!risk.isEmpty(), Errno.EBUSY, risk.describe() + SAFE_STEPS);
        return CommandHandlerResult.text(
                "no PG needs the data of OSD(s) " + CommandOutputFormats.joined(List.copyOf(osds)));
    }

    private CommandHandlerResult okToStop(CommandInvocation call) {
        TreeSet<Integer> osds = osds(call.strings("ids"));
        int most = (int) call.integer("max", osds.size());
        OsdMap map = cluster.osdMap();
        OkToStopReport offline = OkToStopReport.without(osds, map, pgMap);
        if (offline.isOk()) {
            offline = offline.grown(most, map, pgMap);
        }
        Json json = offline.json();
        String format = call.format().equals("plain") ? "json" : call.format();
        Bytes output = Bytes.concat(List.of(Json.render(json, format), Bytes.of("\n")));
        if (offline.isOk()) {
            return CommandHandlerResult.output(output);
        }
        int unknown = offline.count(OkToStopReport.PgImpact.UNKNOWN_PGS);
        int notOk = offline.count(OkToStopReport.PgImpact.NOT_OK);
        String text = unknown == 0
                ? "unsafe to stop osd(s) at this time (" + notOk + " PGs are or would become offline)"
                : unknown + " pgs have unknown state; cannot draw any conclusions";
        int errno = unknown == 0 ? Errno.EBUSY : Errno.EAGAIN;
        return new CommandHandlerResult(-errno, text, output, false);
    }

    /**
     * The result of {@code osd safe-to-destroy}: the OSDs, grouped by the reason why they are safe or unsafe to
     * destroy.
     */
    public record SafeToDestroyReport(
            List<Integer> safe, List<Integer> active, List<Integer> missing, List<Integer> stored, int mappedPgs) {
        /** Returns the reasons why some OSDs are not safe, or an empty text if all are. */
        String trouble() {
            String unclean = ", and not all PGs are active+clean; we cannot ";
            return about(active, "have " + mappedPgs + " pgs currently mapped to them. ")
                    + about(missing, "have no reported stats" + unclean + "draw any conclusions. ")
                    + about(
                            stored,
                            "last reported they still store some PG data" + unclean
                                    + "be sure they aren't still needed.");
        }

        private static String about(List<Integer> osds, String reason) {
            return osds.isEmpty() ? "" : "OSD(s) " + CommandOutputFormats.joined(osds) + " " + reason;
        }

        /** Returns the answer to {@code osd safe-to-destroy}. */
        public Json json() {
            return Json.object()
                    .put("safe_to_destroy", safe)
                    .put("active", active)
                    .put("missing_stats", missing)
                    .put("stored_pgs", stored);
        }

        public boolean areAllSafe() {
            return trouble().isEmpty();
        }

        int errno() {
            return !active.isEmpty() || missing.isEmpty() ? Errno.EBUSY : Errno.EAGAIN;
        }
    }

    /**
     * Classifies the given OSDs as safe or unsafe to destroy.
     *
     * @throws CommandException if a string is not an OSD id, or with EAGAIN if the state of a PG is unknown
     */
    public SafeToDestroyReport verdict(List<String> ids) {
        return sorted(osds(ids), cluster.osdMap(), pgMap, 0, "");
    }

    /** @param harmless further states that a clean PG may have */
    static SafeToDestroyReport sorted(TreeSet<Integer> osds, OsdMap map, PgMap pgMap, long harmless, String advice) {
        long unknown = pgMap.count(state -> state == 0);
        refuseIf(unknown > 0, Errno.EAGAIN, unknown + " pgs have unknown state; cannot draw any conclusions" + advice);
        SafeToDestroyReport sorted =
                new SafeToDestroyReport(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), 0);
        int mappedPgs = 0;
        // A large cluster always scrubs some PGs, or trims their snapshots.
        long routine = harmless | PgState.SCRUBBING | PgState.DEEP_SCRUB | PgState.SNAPTRIM | PgState.SNAPTRIM_WAIT;
        boolean allClean = pgMap.count(state -> (state & ~routine) != (PgState.ACTIVE | PgState.CLEAN)) == 0
                && PgsAtRisk.of(unmapped(osds, pgMap), map, pgMap).isEmpty(); // The reports may be outdated.
        for (int osd : osds) {
            if (!map.exists(osd)) {
                sorted.safe.add(osd);
                continue;
            }
            int mapped = (int) pgMap.pgStats().values().stream()
                    .filter(stats -> PgMap.isMappedTo(stats, osd))
                    .count();
            var stat = pgMap.osds().get(osd);
            if (mapped > 0) {
                mappedPgs += mapped;
                sorted.active.add(osd);
            } else if (!allClean && (stat == null || !map.isUp(osd))) {
                sorted.missing.add(osd);
            } else if (!allClean && stat != null && stat.pgs() > 0) {
                sorted.stored.add(osd);
            } else {
                sorted.safe.add(osd);
            }
        }
        return new SafeToDestroyReport(sorted.safe, sorted.active, sorted.missing, sorted.stored, mappedPgs);
    }

    private static Set<Integer> unmapped(Set<Integer> osds, PgMap pgMap) {
        Set<Integer> rest = new TreeSet<>(osds);
        pgMap.pgStats().values().forEach(stats -> stats.mapping().acting().forEach(rest::remove));
        return rest;
    }

    /**
     * Checks that the OSDs in a report can be destroyed without losing data.
     *
     * @param advice text to append to the error message
     * @throws CommandException if an OSD is not safe to destroy, or the state of some PG is unknown
     */
    private static void requireSafe(SafeToDestroyReport sorted, String advice) {
        refuseIf(!sorted.trouble().isEmpty(), sorted.errno(), sorted.trouble() + advice);
    }

    /** Returns the text that follows Ceph's refusal, which is the same for a spare copy as for the last one. */
    private static String remark(PgsAtRisk risk) {
        return " The answer of 'ceph osd ok-to-replace': "
                + (risk.isEmpty() ? "other OSDs have all data at present." : risk.describe() + SAFE_STEPS);
    }

    private CommandHandlerResult safeToDestroy(CommandInvocation call) {
        SafeToDestroyReport sorted = verdict(call.strings("ids"));
        if (!call.format().equals("plain")) {
            return Json.answer(call, sorted.json());
        }
        requireSafe(sorted, remark(PgsAtRisk.of(osds(call.strings("ids")), cluster.osdMap(), pgMap)));
        return CommandHandlerResult.text("OSD(s) " + CommandOutputFormats.joined(sorted.safe)
                + " are safe to destroy without reducing data durability.");
    }

    private CommandHandlerResult destroyOrPurge(CommandInvocation call, boolean purge) {
        call.require("id");
        int osd = OsdIdParser.of(call);
        OsdMap map = cluster.osdMap();
        if (!map.exists(osd)) {
            return CommandHandlerResult.text("osd." + osd + " does not exist");
        }
        PgsAtRisk risk = PgsAtRisk.of(Set.of(osd), map, pgMap);
        if (!call.flag("force") && !call.flag("yes_i_really_mean_it")) {
            String advice = "\nYou can proceed by passing --force, but be warned that this will likely"
                    + " mean real, permanent data loss." + remark(risk);
            requireSafe(sorted(new TreeSet<>(List.of(osd)), map, pgMap, 0, advice), advice);
        }
        refuseIf(map.isUp(osd), Errno.EBUSY, "osd." + osd + " is not `down`.");
        monitor.stageCommand(
                purge ? "osd purge-actual" : "osd destroy-actual", Map.of("id", osd, "yes_i_really_mean_it", true));
        String warning = risk.isEmpty() ? "" : ". Do not erase its disk yet: " + risk.describe();
        return CommandHandlerResult.committed((purge ? "purged" : "destroyed") + " osd." + osd + warning);
    }
}

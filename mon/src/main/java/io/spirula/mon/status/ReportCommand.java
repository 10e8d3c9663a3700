package io.spirula.mon.status;

import io.spirula.common.admin.ReportedCephVersion;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.dump.ClusterMapJson;
import io.spirula.common.maps.dump.FsMapJson;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.crush.CrushDump;
import io.spirula.crush.CrushMap;
import io.spirula.mon.auth.AuthService;
import io.spirula.mon.health.HealthCommands;
import io.spirula.mon.mdsmap.MdsmapService;
import io.spirula.mon.mgrmap.ManagerReportCache;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.osd.OsdQueryCommands;
import io.spirula.mon.osdmap.OsdmapService;
import io.spirula.mon.paxos.PaxosDriver;
import io.spirula.mon.quorum.QuorumStatus;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The command {@code ceph report}, which dumps all maps and statistics with a checksum. Replies follow Ceph's
 * Monitor.cc and the dumps of its services.
 */
public record ReportCommand(
        MonmapService monmap,
        OsdmapService osdmap,
        MdsmapService mdsmap,
        AuthService auth,
        ManagerReportCache reports,
        PaxosDriver paxos,
        Supplier<QuorumStatus> quorum,
        Clock clock,
        HealthCommands healthCommands) {

    CommandHandlerResult handle(CommandInvocation call) {
        MonMap mons = monmap.map();
        OsdMap osds = osdmap.map();
        CrushMap crush = osds.crushMap();
        Json json = Json.object()
                .put("cluster_fingerprint", mons.fsid().toString())
                .put("version", ReportedCephVersion.VERSION)
                .put("commit", ReportedCephVersion.COMMIT)
                .put("timestamp", TimeFormats.iso(clock.now()))
                .put("tag", call.strings("tags").stream().findFirst().orElse(""))
                .put("health", healthCommands.json(true))
                .put("monmap_first_committed", monmap.firstCommitted())
                .put("monmap_last_committed", monmap.version())
                .put("monmap", ClusterMapJson.dumped(mons::dump))
                .put("quorum", List.copyOf(quorum.get().quorum()))
                .put("osdmap", ClusterMapJson.dumped(osds::dump))
                .put(
                        "osd_metadata",
                        Json.list(OsdIdParser.existing(osds), osd -> OsdQueryCommands.metadataJson(osdmap, osd)))
                .put("osdmap_clean_epochs", cleanEpochs())
                .put("osdmap_first_committed", osdmap.firstCommitted())
                .put("osdmap_last_committed", osdmap.version())
                .put("crushmap", ClusterMapJson.crushMap(crush, CrushDump::all))
                .putAll(FsMapJson.withEpochs(mdsmap.map(), mdsmap.firstCommitted(), mdsmap.version()))
                .put("auth", authJson())
                .putAll(reports.pgDump())
                .put(
                        "purged_snaps",
                        Json.list(
                                osds.pools().keySet(),
                                id -> Json.object().put("pool", id).put("purged_snaps", purgedSnaps(id))))
                .put("servicemap", reports.latest().serviceMap().dump())
                .put(
                        "paxos",
                        Json.object()
                                .put("first_committed", paxos.firstCommitted())
                                .put("last_committed", paxos.lastCommitted())
                                .put("last_pn", 0) // Proposal numbers depend on elections here, and are not stored.
                                .put("accepted_pn", 0));
        Bytes bytes = Json.render(json, call.format());
        return CommandHandlerResult.output(bytes).withText("report " + Integer.toUnsignedString(bytes.crc32c(-1)));
    }

    /**
     * Returns a pool's purged snapshot ranges in upstream Ceph's format: one JSON object whose members are all named
     * {@code interval}.
     */
    private Object purgedSnaps(long pool) {
        return Json.raw(reports.digest().pool(pool).purgedSnaps().ranges().entrySet().stream()
                .map(e -> "\"interval\":{\"start\":\"%x\",\"length\":\"%x\"}".formatted(e.getKey(), e.getValue()))
                .collect(Collectors.joining(",", "{", "}")));
    }

    /**
     * Returns the epochs up to which OSD maps may be trimmed, according to the reports of placement groups and OSDs.
     */
    private Json cleanEpochs() {
        Map<Long, Long> floors = new TreeMap<>();
        reports.digest().pools().forEach((id, pool) -> floors.put(id, pool.lastEpochClean()));
        Json perPool = Json.object().put("per_pool", CommandOutputFormats.pairs(floors, "poolid", "floor"));
        return Json.object()
                .put("min_last_epoch_clean", reports.digest().minLastEpochClean())
                .put("last_epoch_clean", perPool)
                .put("osd_epochs", CommandOutputFormats.pairs(reports.digest().osdEpochs(), "id", "epoch"));
    }

    private Json authJson() {
        return Json.object()
                .put("first_committed", auth.firstCommitted())
                .put("last_committed", auth.version())
                .put("num_secrets", auth.entities().size());
    }
}

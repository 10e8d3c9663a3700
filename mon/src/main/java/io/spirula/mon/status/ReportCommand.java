package io.spirula.mon.status;

import io.spirula.common.admin.CephRelease;
import io.spirula.common.command.CommandCall;
import io.spirula.common.command.Json;
import io.spirula.common.command.Outcome;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.pg.PgStats;
import io.spirula.crush.CrushDump;
import io.spirula.crush.CrushMap;
import io.spirula.mon.cluster.Services;
import io.spirula.mon.health.HealthCommands;
import io.spirula.mon.mdsmap.FsMapJson;
import io.spirula.mon.osd.OsdQueries;
import io.spirula.mon.osdmap.OsdIds;
import io.spirula.mon.pg.PgJson;
import io.spirula.mon.service.Answers;
import io.spirula.mon.service.MapPrinting;
import io.spirula.mon.service.Stamps;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The command {@code ceph report}, which dumps all maps and statistics with a checksum. Source of the answer:
 * Monitor.cc and the dumps of its services.
 */
public record ReportCommand(Services services, Clock clock, HealthCommands health) {

    Outcome handle(CommandCall call) {
        MonMap mons = services.monmap().map();
        OsdMap osds = services.osdmap().map();
        CrushMap crush = osds.crushMap();
        Json json = Json.object()
                .put("cluster_fingerprint", mons.fsid().toString())
                .put("version", CephRelease.VERSION)
                .put("commit", CephRelease.COMMIT)
                .put("timestamp", Stamps.iso(clock.now()))
                .put("tag", call.strings("tags").stream().findFirst().orElse(""))
                .put("health", health.json(true))
                .put("monmap_first_committed", services.monmap().firstCommitted())
                .put("monmap_last_committed", services.monmap().version())
                .put("monmap", MapPrinting.dumped(mons::dump))
                .put("quorum", List.copyOf(services.quorum().get().quorum()))
                .put("osdmap", MapPrinting.dumped(osds::dump))
                .put(
                        "osd_metadata",
                        Json.list(OsdIds.existing(osds), osd -> OsdQueries.metadataJson(services.osdmap(), osd)))
                .put("osdmap_clean_epochs", cleanEpochs())
                .put("osdmap_first_committed", services.osdmap().firstCommitted())
                .put("osdmap_last_committed", services.osdmap().version())
                .put("crushmap", MapPrinting.crushMap(crush, CrushDump::all))
                .putAll(FsMapJson.withEpochs(services.mdsmap().map(), services.mdsmap()))
                .put("auth", auth())
                .putAll(PgJson.digest(services.pgMap(), osds, crush))
                .put(
                        "purged_snaps",
                        Json.list(
                                osds.pools().keySet(),
                                id -> Json.object().put("pool", id).put("purged_snaps", purgedSnaps(id))))
                .put("servicemap", services.serviceDaemons().dump())
                .put(
                        "paxos",
                        Json.object()
                                .put("first_committed", services.paxos().firstCommitted())
                                .put("last_committed", services.paxos().lastCommitted())
                                .put("last_pn", 0) // Proposal numbers depend on elections here, and are not stored.
                                .put("accepted_pn", 0));
        Bytes bytes = Json.render(json, call.format());
        return Outcome.output(bytes).withText("report " + Integer.toUnsignedString(bytes.crc32c(-1)));
    }

    /** Returns the ranges as stock has them: members of one object that all have the name {@code interval}. */
    private Object purgedSnaps(long pool) {
        return Json.raw(services.pgMap().purgedSnaps(pool).ranges().entrySet().stream()
                .map(e -> "\"interval\":{\"start\":\"%x\",\"length\":\"%x\"}".formatted(e.getKey(), e.getValue()))
                .collect(Collectors.joining(",", "{", "}")));
    }

    /**
     * Returns the epochs up to which OSD maps may be trimmed, according to the reports of placement groups and OSDs.
     */
    private Json cleanEpochs() {
        Map<Long, Long> floors = new TreeMap<>();
        services.pgMap().pgs().forEach((pg, stats) -> floors.merge(pg.pool(), lastEpochClean(stats), Math::min));
        Json perPool = Json.object().put("per_pool", Answers.pairs(floors, "poolid", "floor"));
        return Json.object()
                .put("min_last_epoch_clean", services.pgMap().minLastEpochClean())
                .put("last_epoch_clean", perPool)
                .put("osd_epochs", Answers.pairs(services.pgMap().epochs(), "id", "epoch"));
    }

    private static long lastEpochClean(PgStats stats) {
        return Integer.toUnsignedLong(stats.knownCleanIn());
    }

    private Json auth() {
        return Json.object()
                .put("first_committed", services.auth().firstCommitted())
                .put("last_committed", services.auth().version())
                .put("num_secrets", services.auth().entities().size());
    }
}

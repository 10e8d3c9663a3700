package io.spirula.mgr.plan;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.UpActing;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.PgId;
import io.spirula.librados.AsyncRados;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The last report of a PG.
 *
 * @param states the words of its state, such as {@code active} and {@code clean}
 * @param reportedEpoch the epoch of the OSD map at the time of the report; 0 in the result of {@link #read}
 * @param acting the OSDs of its acting set, without the gaps
 */
public record PgSummary(PgId id, Set<String> states, int reportedEpoch, List<Integer> up, List<Integer> acting) {
    /** Reads the reports of all PGs. */
    public static CompletableFuture<List<PgSummary>> read(AsyncRados rados) {
        return rados.mgrCommand(
                        ClusterCommand.of("pg dump", "dumpcontents", List.of("pgs_brief"))
                                .json(),
                        Bytes.EMPTY)
                .thenApply(dump -> ClusterState.parse(dump)
                        .path("pg_stats")
                        .valueStream()
                        .map(PgSummary::of)
                        .toList());
    }

    /** Reads the reports that name one of some OSDs, one OSD after the other. */
    static CompletableFuture<Map<PgId, PgSummary>> readOf(AsyncRados rados, Collection<Integer> osds) {
        Map<PgId, PgSummary> reports = new TreeMap<>();
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (int osd : osds) {
            String command = ClusterCommand.of("pg ls-by-osd", "osd", osd).json();
            done = done.thenCompose(_ -> rados.mgrCommand(command, Bytes.EMPTY))
                    .thenAccept(list -> ClusterState.parse(list)
                            .path("pg_stats")
                            .valueStream()
                            .map(PgSummary::of)
                            .forEach(pg -> reports.put(pg.id(), pg)));
        }
        return done.thenApply(_ -> reports);
    }

    public static PgSummary of(PgId id, PgStats stats) {
        return new PgSummary(
                id,
                Set.of(PgState.names(stats.state()).split("\\+")),
                stats.reportedEpoch(),
                stats.mapping().up(),
                stats.mapping().acting().stream()
                        .filter(osd -> osd != UpActing.NONE)
                        .toList());
    }

    private static PgSummary of(JsonNode pg) {
        return new PgSummary(
                PgId.parse(pg.path("pgid").asText()),
                Set.of(pg.path("state").asText().split("\\+")),
                pg.path("reported_epoch").asInt(),
                pg.path("up").valueStream().map(JsonNode::asInt).toList(),
                pg.path("acting")
                        .valueStream()
                        .map(JsonNode::asInt)
                        .filter(osd -> osd != UpActing.NONE)
                        .toList());
    }

    public boolean isActive() {
        return states.contains("active") && !states.contains("stale");
    }

    /** Returns the number of members that are known to have all objects. */
    int completeMembers() {
        return isActive() && states.stream().noneMatch(state -> state.startsWith("recover")) ? acting.size() : 0;
    }
}

package io.spirula.host.plan;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.UpActing;
import io.spirula.common.types.PgId;
import io.spirula.librados.AsyncRados;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The last report of a PG.
 *
 * @param states the words of its state, such as {@code active} and {@code clean}
 * @param acting the OSDs of its acting set, without the gaps
 */
public record PgSummary(PgId id, Set<String> states, List<Integer> acting) {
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

    private static PgSummary of(JsonNode pg) {
        return new PgSummary(
                PgId.parse(pg.path("pgid").asText()),
                Set.of(pg.path("state").asText().split("\\+")),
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

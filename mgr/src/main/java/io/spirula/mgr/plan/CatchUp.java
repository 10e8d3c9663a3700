package io.spirula.mgr.plan;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.UpActing;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.types.PgId;
import io.spirula.librados.AsyncRados;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Finds out whether a server's daemons have all that the cluster needs to do without another server. Only its own
 * faults count against a server. So the one that is recovering holds up a rolling update, and the others take clients.
 */
public final class CatchUp {
    private final String host;

    /** The OSDs that have caught up, with the epochs in which they were marked up. */
    private Map<Integer, Integer> caughtUp = Map.of();

    /** The stopped OSDs without which all PGs have been complete. Later gaps are those of other servers. */
    private final Set<Integer> rebuilt = new TreeSet<>();

    private boolean hasCaughtUp;
    private int countedEpoch = -1;
    private boolean isUndersized;

    public CatchUp(String host) {
        this.host = host;
    }

    /** Returns what the server still lacks, or nothing. Calls must not overlap. */
    public CompletableFuture<Optional<String>> check(AsyncRados rados, ClusterState state) {
        OsdMap map = state.map();
        List<KnownDisk> own =
                state.disks().stream().filter(disk -> disk.host().equals(host)).toList();
        Map<Integer, Integer> running = own.stream()
                .map(KnownDisk::osd)
                .filter(map::isUp)
                .collect(Collectors.toMap(osd -> osd, osd -> map.osd(osd).info().upFrom(), Math::max, TreeMap::new));
        Optional<String> absent =
                own.stream().flatMap(disk -> absentDaemon(state, disk).stream()).findFirst();
        if (absent.isEmpty() && hasCaughtUp && running.equals(caughtUp)) {
            return completedFuture(Optional.empty());
        }
        hasCaughtUp = false;
        if (absent.isPresent()) {
            return completedFuture(absent);
        }
        return state.withReports(rados)
                .thenApply(CatchUp::unfinishedPlan)
                .thenCompose(lack -> lack.isPresent() ? completedFuture(lack) : checkPgs(rados, state, running));
    }

    private CompletableFuture<Optional<String>> checkPgs(
            AsyncRados rados, ClusterState state, Map<Integer, Integer> running) {
        return PgSummary.readOf(rados, running.keySet()).thenApply(reports -> {
            Optional<String> behind = pgsBehind(state, running, reports);
            hasCaughtUp = behind.isEmpty();
            caughtUp = running;
            return behind;
        });
    }

    private Optional<String> absentDaemon(ClusterState state, KnownDisk disk) {
        OsdMap map = state.map();
        int osd = disk.osd();
        if (map.isUp(osd) || map.isIn(osd) && state.weightOf(osd) > 0) {
            rebuilt.remove(osd);
        } else if (!isUndersized(map)) {
            rebuilt.add(osd);
        }
        if (!map.isUp(osd) && !rebuilt.contains(osd)) {
            return Optional.of("osd." + osd + " is down, and its data is not complete elsewhere");
        }
        return state.monitors().containsKey(disk.monitor()) && !state.quorum().contains(disk.monitor())
                ? Optional.of("mon." + disk.monitor() + " is not in the quorum")
                : Optional.empty();
    }

    private boolean isUndersized(OsdMap map) {
        if (countedEpoch != map.epoch()) { // Mapping all PGs takes long.
            countedEpoch = map.epoch();
            isUndersized = map.pools().entrySet().stream()
                    .anyMatch(pool -> map.poolToUpActing(pool.getKey()).stream()
                            .anyMatch(pg -> members(pg).size() < pool.getValue().size()));
        }
        return isUndersized;
    }

    private static List<Integer> members(UpActing pg) {
        return pg.acting().stream().filter(osd -> osd != UpActing.NONE).toList();
    }

    /** Keeps a new server from being ready while the cluster still depends on the earlier ones. */
    private static Optional<String> unfinishedPlan(ClusterState state) {
        MonitorPlan monitors = MonitorPlan.of(state);
        if (monitors.addition().isPresent() || monitors.removal().isPresent()) {
            return Optional.of("the monitors are spreading over the servers");
        }
        return PoolPlan.awaitsPgs(state)
                        || !PoolPlan.next(state).isEmpty()
                        || !NodePlan.next(state).isEmpty()
                ? Optional.of("the pools are spreading over the servers")
                : Optional.empty();
    }

    private static Optional<String> pgsBehind(
            ClusterState state, Map<Integer, Integer> running, Map<PgId, PgSummary> reports) {
        Map<Integer, String> servers =
                state.disks().stream().collect(Collectors.toMap(KnownDisk::osd, KnownDisk::host));
        int behind = 0;
        for (var entry : state.map().pools().entrySet()) {
            PgPool pool = entry.getValue();
            List<UpActing> pgs = state.map().poolToUpActing(entry.getKey());
            for (int seed = 0; seed < pgs.size(); seed++) {
                UpActing pg = pgs.get(seed);
                List<Integer> own =
                        pg.up().stream().filter(running::containsKey).toList();
                if (own.isEmpty()) {
                    continue;
                }
                PgSummary report = reports.get(new PgId(entry.getKey(), seed));
                // An older report tells nothing about the writes that an OSD has missed.
                boolean isWhole = report != null
                        && own.stream().allMatch(osd -> report.reportedEpoch() >= running.getOrDefault(osd, 0))
                        && report.up().equals(pg.up())
                        && report.acting().equals(members(pg))
                        && report.completeMembers() > 0;
                List<String> places = members(pg).stream()
                        .map(osd -> servers.getOrDefault(osd, "osd." + osd))
                        .toList();
                // A backfill only counts if the PG cannot do without one of its present servers.
                boolean isNeeded = !pg.acting().containsAll(own) && FaultTolerance.spare(places, pool.minSize()) < 1;
                behind += !isWhole || isNeeded ? 1 : 0;
            }
        }
        return behind == 0 ? Optional.empty() : Optional.of(behind + " PGs have yet to recover on this server");
    }
}

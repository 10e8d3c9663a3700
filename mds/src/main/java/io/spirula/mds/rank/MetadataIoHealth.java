package io.spirula.mds.rank;

import io.spirula.common.env.Clock;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.message.HealthChecks;
import io.spirula.common.message.mon.MdsHealthMetric;
import io.spirula.common.types.Errno;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.store.MonitoredRadosIo;
import io.spirula.mds.store.MonitoredRadosIo.PendingCall;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Reports a rank's calls to the OSDs that are stuck, and the metadata objects that have no good copy. */
final class MetadataIoHealth {
    private static final Duration SLOW = Duration.ofSeconds(30);

    /** The shorter limit for a call whose cause of delay is known, and which will not end by itself. */
    private static final Duration STUCK = Duration.ofSeconds(5);

    private static final int MAX_NAMED_OBJECTS = 10;

    private final MonitoredRadosIo pools;
    private final RankClusterAccess cluster;
    private final Clock clock;

    MetadataIoHealth(MonitoredRadosIo pools, RankClusterAccess cluster, Clock clock) {
        this.pools = pools;
        this.cluster = cluster;
        this.clock = clock;
    }

    void check(Consumer<MdsHealthMetric> metrics) {
        List<PendingCall> slow = pools.pending().stream()
                .filter(call -> ageOf(call).compareTo(limitOf(call)) > 0)
                .toList();
        if (!slow.isEmpty()) {
            PendingCall oldest = slow.getFirst();
            String text = slow.size() + " slow metadata IOs are blocked > "
                    + limitOf(oldest).toSeconds() + " secs, oldest blocked for "
                    + ageOf(oldest).toSeconds() + " secs: " + describe(oldest);
            metrics.accept(
                    new MdsHealthMetric(MdsHealthMetric.SLOW_METADATA_IO, HealthChecks.Severity.WARN, text, Map.of()));
        }
        List<String> lost = pools.unreadable();
        if (!lost.isEmpty()) {
            String text = lost.size() + " metadata objects have no good copy: "
                    + String.join(", ", lost.subList(0, Math.min(lost.size(), MAX_NAMED_OBJECTS)));
            metrics.accept(new MdsHealthMetric(MdsHealthMetric.DAMAGE, HealthChecks.Severity.ERR, text, Map.of()));
        }
    }

    private Duration ageOf(PendingCall call) {
        return Duration.ofNanos(clock.nanoTime() - call.startNanos);
    }

    private Duration limitOf(PendingCall call) {
        return call.errno() != 0 || isFull(call) ? STUCK : SLOW;
    }

    private boolean isFull(PendingCall call) {
        return cluster.isFull(call.object.pool());
    }

    private String describe(PendingCall call) {
        OsdMap map = cluster.osdMap();
        return "object " + call.object.name() + " in pool '" + map.poolName(call.object.pool()) + "'"
                + (isFull(call) ? ", which is full" : "")
                + (call.errno() == 0 ? "" : ": " + Errno.textOf(call.errno()));
    }
}

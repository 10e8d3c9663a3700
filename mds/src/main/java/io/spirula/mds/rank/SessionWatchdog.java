package io.spirula.mds.rank;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapFlag;
import io.spirula.common.message.HealthChecks;
import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.ClientSession;
import io.spirula.common.message.mon.MdsHealthMetric;
import io.spirula.mds.caps.CoherenceServices;
import io.spirula.mds.request.RequestServer;
import io.spirula.mds.state.Cap;
import io.spirula.mds.state.CephxKeyResourceUsage;
import io.spirula.mds.state.ExportedSubtree;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.RankContext;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Evicts the clients that are unresponsive or fail to release revoked caps, recalls caps while the cache is too large,
 * and reports both as health metrics.
 */
final class SessionWatchdog {
    private static final Duration SLOW = Duration.ofSeconds(30);
    private static final int MIN_CAPS_PER_CLIENT = 100;
    private static final int MAX_RECALL = 30_000;

    private final RankContext fs;
    private final CoherenceServices coherence;
    private final SessionMap sessions;
    private final RequestServer server;
    private final Set<MdsSession> late = new LinkedHashSet<>();

    /**
     * The time since which this daemon has been neither stalled nor laggy. Client timeouts do not count earlier time.
     */
    private long attentiveSinceNanos;

    private long lastTickNanos;
    private long newestBatchAtLastTick;

    SessionWatchdog(RankContext fs, CoherenceServices coherence, SessionMap sessions, RequestServer server) {
        this.fs = fs;
        this.coherence = coherence;
        this.sessions = sessions;
        this.server = server;
        attentiveSinceNanos = fs.nanoTime();
        lastTickNanos = attentiveSinceNanos;
    }

    /**
     * Evicts the clients that have timed out, and trims the cache.
     *
     * @param laggy whether this daemon itself may be cut off, so that the clients' timeouts restart
     */
    void tick(boolean laggy) {
        long now = fs.nanoTime();
        if (laggy || now - lastTickNanos > fs.settings().beaconGrace().toNanos()) {
            attentiveSinceNanos = now;
        }
        excuseRevocations(now - lastTickNanos);
        lastTickNanos = now;
        Duration autoclose = Duration.ofSeconds(fs.map().sessionAutocloseSeconds());
        for (MdsSession session : sessions.all()) {
            if (session.isOpen() && isOlder(session.renewedAtNanos(), autoclose)) {
                evictSilent(session);
            }
        }
        late.clear();
        coherence.caps().revoking().forEach(this::watch);
        coherence.realms().barrier().flushingSinceNanos().forEach(this::watchFlush);
        trim();
    }

    /**
     * Extends the timeouts of cap revocations while the journal is stalled, or OSDs are down or paused. The client may
     * not be at fault then: the revocation may still wait for the journal, or the client's writes for an OSD. An
     * eviction would lose the client's data.
     */
    private void excuseRevocations(long nanos) {
        boolean stalled = !fs.journal().isDurable(newestBatchAtLastTick);
        newestBatchAtLastTick = fs.journal().newestBatch();
        if (stalled) {
            coherence.realms().barrier().excuse(nanos);
        }
        OsdMap map = fs.cluster().osdMap();
        boolean impaired = map.has(OsdMapFlag.PAUSERD)
                || map.has(OsdMapFlag.PAUSEWR)
                || IntStream.range(0, map.maxOsd()).anyMatch(osd -> map.isIn(osd) && map.isDown(osd));
        for (Cap cap : coherence.caps().revoking()) {
            if (stalled || impaired && cap.inode.attributes().isFile() && (cap.held() & CapBits.ANY_FILE) != 0) {
                cap.setRevokedAtNanos(cap.revokedAtNanos() + nanos);
            }
        }
    }

    private boolean isOlder(long sinceNanos, Duration limit) {
        return fs.nanoTime() - Math.max(sinceNanos, attentiveSinceNanos) > limit.toNanos();
    }

    private void evictSilent(MdsSession session) {
        long seconds = (fs.nanoTime() - session.renewedAtNanos()) / 1_000_000_000;
        sessions.evict(session, "which has been unresponsive for " + seconds + " seconds", () -> {});
    }

    private void watch(Cap cap) {
        MdsSession session = cap.session;
        Duration timeout = Duration.ofSeconds(fs.map().sessionTimeoutSeconds());
        if (!session.isOpen()) {
            return;
        }
        if (coherence.caps().dropIfExpired(cap)) {
            coherence.caps().reevaluate(cap.inode);
        } else if (isOlder(session.renewedAtNanos(), session.timeout(fs.map()))) {
            evictSilent(session);
        } else if (isOlder(cap.revokedAtNanos(), patienceFor(cap))) {
            String bits = CapBits.text(cap.held() & ~cap.issued());
            sessions.evict(
                    session, "which does not release the capability " + bits + " on inode " + cap.inode, () -> {});
        } else if (isOlder(cap.revokedAtNanos(), timeout)) {
            late.add(session);
        }
    }

    /** Evicts a client that does not answer a FLUSHMSG. Rank 0 waits longer, because no request needs its exports. */
    private void watchFlush(MdsSession session, long sinceNanos) {
        Duration patience = fs.subtrees().self == 0 ? fs.settings().revokeTimeout() : session.timeout(fs.map());
        if (session.isOpen() && isOlder(sinceNanos, patience)) {
            sessions.evict(session, "which holds up the migration of a subtree", () -> {});
        }
    }

    /**
     * Returns the time that a client gets to answer a revocation. An import, and a return that the client has held up
     * before, are not aborted and keep their subtree frozen, and the client has nothing to flush for them.
     */
    private Duration patienceFor(Cap cap) {
        Duration sessionTimeout = cap.session.timeout(fs.map());
        ExportedSubtree subtree =
                fs.subtrees().isMoving(cap.inode) ? fs.subtrees().of(cap.inode) : null;
        boolean keepsFrozen = subtree != null
                && (subtree.phase() == ExportedSubtree.MigrationState.ARRIVING || subtree.isLaggard(cap.session));
        Duration usual = fs.settings().revokeTimeout();
        return keepsFrozen && sessionTimeout.compareTo(usual) < 0 ? sessionTimeout : usual;
    }

    /** Trims the cache, and recalls from each client its share of the caps that keep the cache above its limit. */
    private void trim() {
        long limit = Math.min(fs.settings().cacheItems(), fs.cache().capacity());
        fs.cache().trim(limit * 9 / 10);
        long excess = Math.max(0, fs.cache().size() - limit * 19 / 20);
        for (MdsSession session : sessions.all()) {
            long held = session.caps().size();
            long share = Math.ceilDiv(excess * held, Math.max(1, fs.cache().inodeCount()));
            share = Math.max(share, (long) Math.ceil(held * session.account.excess()));
            long keep = Math.min(held - share, fs.settings().capsPerClient());
            keep = Math.max(keep, Math.max(held - MAX_RECALL, session.account.isFull() ? 1 : MIN_CAPS_PER_CLIENT));
            if (keep < held && session.isOpen()) {
                session.send(new ClientSession(ClientSession.RECALL_STATE, 0, Instant.EPOCH, (int) keep, Map.of(), 0));
            }
        }
    }

    List<MdsHealthMetric> health() {
        List<MdsHealthMetric> metrics = new ArrayList<>();
        late.stream().limit(10).forEach(session -> {
            String text = "Client " + session + " failing to respond to capability release";
            metrics.add(warning(MdsHealthMetric.CLIENT_LATE_RELEASE, text));
        });
        fs.accounts().all().stream()
                .filter(CephxKeyResourceUsage::isFull)
                .limit(10)
                .forEach(account -> metrics.add(warning(
                        MdsHealthMetric.CLIENT_RECALL,
                        "Clients of " + account.key + " failing to respond to cache pressure")));
        int slow = server.waitingFor(SLOW).size();
        if (slow > 0) {
            metrics.add(warning(MdsHealthMetric.SLOW_REQUEST, slow + " slow requests are blocked > 30 secs"));
        }
        if (fs.journal().isBehind()) {
            metrics.add(warning(
                    MdsHealthMetric.TRIM, "Behind on trimming (" + fs.journal().segmentCount() + " segments)"));
        }
        if (fs.cache().size() > fs.settings().cacheItems() * 3 / 2) {
            String size = fs.cache().size() + "/" + fs.settings().cacheItems();
            metrics.add(warning(MdsHealthMetric.CACHE_OVERSIZED, "MDS cache is too large (" + size + " inodes)"));
        }
        fs.damage().clearSnapshots(id -> fs.snapshots().get(id) == null);
        String damage = fs.damage().summary();
        if (!damage.isEmpty()) {
            metrics.add(new MdsHealthMetric(
                    MdsHealthMetric.DAMAGE,
                    HealthChecks.Severity.ERR,
                    "Metadata damage detected: " + damage,
                    Map.of()));
        }
        return metrics;
    }

    private static MdsHealthMetric warning(int kind, String text) {
        return new MdsHealthMetric(kind, HealthChecks.Severity.WARN, text, Map.of());
    }
}

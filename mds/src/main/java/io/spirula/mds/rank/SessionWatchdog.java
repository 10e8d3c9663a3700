package io.spirula.mds.rank;

import io.spirula.common.env.Clock;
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
import io.spirula.mds.state.CephxKeyUsageTable;
import io.spirula.mds.state.ExportedSubtree;
import io.spirula.mds.state.FileTree;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.MdsSettings;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.store.Journal;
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
 *
 * <p>The time for releasing a cap does not run while the journal is stalled, nor for a file while the OSDs are paused
 * or one of them is down and in: the client may be unable to write its data then. Other clients get an evicted client's
 * caps together with the epoch of the OSD map that blocklists it. A client may ask for a longer session timeout, as
 * NFS-Ganesha does, up to {@code session_autoclose}.
 *
 * <p>A silent client that only reads stops using its cache at the session timeout, and gets the revocations before its
 * session is renewed. The session's record notes this first, so that a successor revokes all caps that the client
 * reports. A migration of its inodes needs its answer, and evicts it if it stays silent.
 */
final class SessionWatchdog {
    private static final Duration SLOW = Duration.ofSeconds(30);
    private static final int MIN_CAPS_PER_CLIENT = 100;
    private static final int MAX_RECALL = 30_000;

    private final FileTree tree;
    private final Journal journal;
    private final RankClusterAccess cluster;
    private final Clock clock;
    private final MdsSettings settings;
    private final CephxKeyUsageTable accounts;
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

    SessionWatchdog(
            FileTree tree,
            Journal journal,
            RankClusterAccess cluster,
            Clock clock,
            MdsSettings settings,
            CephxKeyUsageTable accounts,
            RankClients clients) {
        this.tree = tree;
        this.journal = journal;
        this.cluster = cluster;
        this.clock = clock;
        this.settings = settings;
        this.accounts = accounts;
        coherence = clients.coherence();
        sessions = clients.sessions();
        server = clients.server();
        attentiveSinceNanos = clock.nanoTime();
        lastTickNanos = attentiveSinceNanos;
    }

    /**
     * Evicts the clients that have timed out, and trims the cache.
     *
     * @param laggy whether this daemon itself may be cut off, so that the clients' timeouts restart
     */
    void tick(boolean laggy) {
        long now = clock.nanoTime();
        if (laggy || now - lastTickNanos > settings.beaconGrace().toNanos()) {
            attentiveSinceNanos = now;
        }
        excuseRevocations(now - lastTickNanos);
        lastTickNanos = now;
        Duration autoclose = Duration.ofSeconds(cluster.mdsMap().sessionAutocloseSeconds());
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
        boolean stalled = !journal.isDurable(newestBatchAtLastTick);
        newestBatchAtLastTick = journal.newestBatch();
        if (stalled) {
            coherence.realms().barrier().excuse(nanos);
        }
        OsdMap map = cluster.osdMap();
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
        return clock.nanoTime() - Math.max(sinceNanos, attentiveSinceNanos) > limit.toNanos();
    }

    private void evictSilent(MdsSession session) {
        long seconds = (clock.nanoTime() - session.renewedAtNanos()) / 1_000_000_000;
        sessions.evict(session, "which has been unresponsive for " + seconds + " seconds", () -> {});
    }

    private void watch(Cap cap) {
        MdsSession session = cap.session;
        Duration timeout = Duration.ofSeconds(cluster.mdsMap().sessionTimeoutSeconds());
        if (!session.isOpen()) {
            return;
        }
        if (coherence.caps().dropIfExpired(cap)) {
            coherence.caps().reevaluate(cap.inode);
        } else if (isOlder(session.renewedAtNanos(), session.timeout(cluster.mdsMap()))) {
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
        Duration patience = tree.subtrees().self == 0 ? settings.revokeTimeout() : session.timeout(cluster.mdsMap());
        if (session.isOpen() && isOlder(sinceNanos, patience)) {
            sessions.evict(session, "which holds up the migration of a subtree", () -> {});
        }
    }

    /**
     * Returns the time that a client gets to answer a revocation. An import, and a return that the client has held up
     * before, are not aborted and keep their subtree frozen, and the client has nothing to flush for them.
     */
    private Duration patienceFor(Cap cap) {
        Duration sessionTimeout = cap.session.timeout(cluster.mdsMap());
        ExportedSubtree subtree =
                tree.subtrees().isMoving(cap.inode) ? tree.subtrees().of(cap.inode) : null;
        boolean keepsFrozen = subtree != null
                && (subtree.phase() == ExportedSubtree.MigrationState.ARRIVING || subtree.isLaggard(cap.session));
        Duration usual = settings.revokeTimeout();
        return keepsFrozen && sessionTimeout.compareTo(usual) < 0 ? sessionTimeout : usual;
    }

    /** Trims the cache, and recalls from each client its share of the caps that keep the cache above its limit. */
    private void trim() {
        long limit = Math.min(settings.cacheItems(), tree.cache().capacity());
        tree.cache().trim(limit * 9 / 10);
        long excess = Math.max(0, tree.cache().size() - limit * 19 / 20);
        for (MdsSession session : sessions.all()) {
            long held = session.caps().size();
            long share = Math.ceilDiv(excess * held, Math.max(1, tree.cache().inodeCount()));
            share = Math.max(share, (long) Math.ceil(held * session.account.excess()));
            long keep = Math.min(held - share, settings.capsPerClient());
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
        accounts.all().stream()
                .filter(CephxKeyResourceUsage::isFull)
                .limit(10)
                .forEach(account -> metrics.add(warning(
                        MdsHealthMetric.CLIENT_RECALL,
                        "Clients of " + account.key + " failing to respond to cache pressure")));
        int slow = server.waitingFor(SLOW).size();
        if (slow > 0) {
            metrics.add(warning(MdsHealthMetric.SLOW_REQUEST, slow + " slow requests are blocked > 30 secs"));
        }
        if (journal.isBehind()) {
            metrics.add(warning(MdsHealthMetric.TRIM, "Behind on trimming (" + journal.segmentCount() + " segments)"));
        }
        if (tree.cache().size() > settings.cacheItems() * 3 / 2) {
            String size = tree.cache().size() + "/" + settings.cacheItems();
            metrics.add(warning(MdsHealthMetric.CACHE_OVERSIZED, "MDS cache is too large (" + size + " inodes)"));
        }
        tree.damage().clearSnapshots(id -> tree.snapshots().get(id) == null);
        String damage = tree.damage().summary();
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

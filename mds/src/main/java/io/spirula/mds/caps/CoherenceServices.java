package io.spirula.mds.caps;

import static java.util.Objects.requireNonNull;

import io.spirula.common.env.Reactor;
import io.spirula.mds.state.ClientWorkQueue;
import io.spirula.mds.state.FileTree;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.MemoryLimits;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.store.RankStorage;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Bundles the services of a rank that keep the clients' caches coherent: capabilities, dentry leases, snap realms and
 * file locks.
 */
public record CoherenceServices(
        CapIssuer caps,
        CapMessageHandler updates,
        DentryLeases leases,
        SnapRealmNotifier realms,
        FileLocks locks,
        CapMigrationNotifier migration) {
    /**
     * Creates the cache coherence services of a rank.
     *
     * @param sessions a view of all sessions
     */
    public static CoherenceServices of(
            FileTree tree,
            RankStorage storage,
            RankClusterAccess cluster,
            Reactor reactor,
            MemoryLimits limits,
            ClientWorkQueue scheduler,
            Map<Long, MdsSession> sessions,
            BiConsumer<MdsSession, Inode> written) {
        var realms = new SnapRealmNotifier(tree, reactor.clock(), scheduler, sessions.values());
        var caps = new CapIssuer(tree, storage, cluster, reactor, realms);
        return new CoherenceServices(
                caps,
                new CapMessageHandler(tree.namespace(), storage.journal(), cluster, reactor.clock(), caps, written),
                new DentryLeases(reactor, limits),
                realms,
                new FileLocks(limits.locksPerKey(), id -> requireNonNull(sessions.get(id)).account),
                new CapMigrationNotifier(tree.snapshots(), tree.subtrees(), cluster, caps, realms));
    }
}

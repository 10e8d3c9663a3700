package io.spirula.mds.caps;

import static java.util.Objects.requireNonNull;

import io.spirula.mds.state.Inode;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.RankContext;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Bundles the services of a rank that keep the clients' caches coherent: capabilities, dentry leases, snap realms and
 * file locks.
 */
public record CacheCoherence(
        CapIssuer caps, CapMessageHandler updates, DentryLeases leases, SnapRealms realms, FileLocks locks) {
    /**
     * Creates the cache coherence services of a rank.
     *
     * @param sessions a view of all sessions
     */
    public static CacheCoherence of(
            RankContext fs, Map<Long, MdsSession> sessions, BiConsumer<MdsSession, Inode> written) {
        var caps = new CapIssuer(fs);
        return new CacheCoherence(
                caps,
                new CapMessageHandler(fs, caps, written),
                new DentryLeases(fs),
                new SnapRealms(fs, sessions.values()),
                new FileLocks(fs.settings().limits().locksPerKey(), id -> requireNonNull(sessions.get(id)).account));
    }
}

package io.spirula.mds.state;

import io.spirula.common.env.Reactor;
import io.spirula.common.monclient.ClusterLog;
import io.spirula.mds.store.Journal;
import io.spirula.mds.store.RankStorage;

/**
 * The tree of files and directories, as one rank sees it. A class that needs only one or two of its parts takes those
 * instead. Ceph: MDCache.
 *
 * @param cache reads inodes and directories
 * @param namespace changes them
 * @param subtrees tells which rank is authoritative for them
 */
public record FileTree(
        InodeCache cache,
        NamespaceMutator namespace,
        SnapshotTable snapshots,
        SubtreeMap subtrees,
        InodeAllocator numbers,
        DamageTable damage) {
    /** Creates a tree of which nothing is loaded yet. */
    public static FileTree of(
            RankStorage storage,
            Reactor reactor,
            MdsSettings settings,
            ClientWorkQueue scheduler,
            CephxKeyUsageTable accounts,
            ClusterLog log) {
        Journal journal = storage.journal();
        var damage = new DamageTable(log);
        var subtrees = new SubtreeMap(reactor, journal);
        var reads = new MetadataFetcher(storage.tables(), scheduler);
        var cache = new InodeCache(reactor, storage.tables(), reads, accounts, damage, subtrees, settings);
        var snapshots = new SnapshotTable(journal, scheduler);
        var namespace = new NamespaceMutator(journal, cache, snapshots, subtrees, scheduler, settings);
        return new FileTree(cache, namespace, snapshots, subtrees, new InodeAllocator(journal), damage);
    }

    public SnapRealms realms() {
        return new SnapRealms(snapshots, cache);
    }
}

package io.spirula.mds.state;

import io.spirula.common.env.LogLimit;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.FileTimes;
import io.spirula.common.message.cephfs.Ownership;
import io.spirula.common.monclient.ClusterLog;
import io.spirula.mds.store.Journal;
import io.spirula.mds.store.MetadataPool;
import io.spirula.mds.store.ObjectPools;
import io.spirula.mds.store.Tables;
import java.time.Instant;

/** The parts of a rank that all its services use. */
public record Metadata(
        MdsSettings settings,
        Reactor reactor,
        Cluster cluster,
        ObjectPools pools,
        long poolId,
        Journal journal,
        Tables tables,
        InodeCache cache,
        Namespace namespace,
        Snapshots snapshots,
        InodeNumbers numbers,
        Damage damage,
        Subtrees subtrees,
        Accounts accounts,
        Scheduler scheduler,
        Reads reads,
        LogLimit logLimit) {
    private static final int ROOT_MODE = Ownership.DIRECTORY | 0x1ed;

    /** Returns whether the metadata pool is full. */
    public boolean isFull() {
        PgPool pool = cluster.osdMap().pool(poolId);
        return pool != null && pool.has(PoolFlag.FULL);
    }

    public static Metadata of(MdsSettings settings, Reactor reactor, Cluster cluster, MetadataPool pool) {
        var journal = new Journal(reactor, pool, settings.segmentBytes());
        var tables = new Tables(pool, journal);
        var damage = new Damage(cluster.log());
        var subtrees = new Subtrees(reactor, journal);
        var accounts = new Accounts(settings.limits());
        var scheduler = new Scheduler(reactor, settings.limits().poolBytes() / 2, journal::isBehind);
        var reads = new Reads(tables, scheduler);
        var cache = new InodeCache(reactor, tables, reads, accounts, damage, subtrees);
        var snapshots = new Snapshots(journal, scheduler);
        return new Metadata(
                settings,
                reactor,
                cluster,
                pool.pools(),
                pool.id(),
                journal,
                tables,
                cache,
                new Namespace(journal, cache, snapshots, subtrees, scheduler),
                snapshots,
                new InodeNumbers(journal),
                damage,
                subtrees,
                accounts,
                scheduler,
                reads,
                new LogLimit(reactor.clock()));
    }

    public long nanoTime() {
        return reactor.clock().nanoTime();
    }

    public Instant now() {
        return reactor.clock().now();
    }

    /** Limits a client's time for a change to a day ahead, because the rctime of all ancestors keeps it. */
    public Instant plausible(Instant stated) {
        Instant now = now();
        return stated.getEpochSecond() - now.getEpochSecond() > 86_400 ? now : stated;
    }

    public ClusterLog log() {
        return cluster.log();
    }

    public MdsMap map() {
        return cluster.mdsMap();
    }

    /** Returns the layout of files for which no directory has another one. */
    public FileLayout defaultLayout() {
        return FileLayout.defaultIn(map().dataPools().getFirst());
    }

    /** Creates an empty root directory. */
    public Inode createRoot() {
        var root = new Attributes(new Ownership(ROOT_MODE, 0, 0), FileTimes.at(now()));
        root.setLayout(defaultLayout());
        return namespace.create(FilePath.ROOT_INO, root, null);
    }
}

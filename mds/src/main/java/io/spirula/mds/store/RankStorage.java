package io.spirula.mds.store;

import io.spirula.common.env.Reactor;
import io.spirula.common.monclient.ClusterLog;

/**
 * A rank's storage in RADOS.
 *
 * @param pools reads and writes the objects of the metadata pool and of the data pools
 * @param journal takes all changes of the tables
 * @param tables reads the tables, including the changes that only the journal has so far
 */
public record RankStorage(MonitoredRadosIo pools, Journal journal, OmapTableReader tables) {
    /** Creates the storage, without reading anything yet. */
    public static RankStorage of(Reactor reactor, MetadataPoolIo direct, ClusterLog log, long segmentBytes) {
        var pools = new MonitoredRadosIo(reactor, direct.pools(), direct.id(), log);
        var pool = new MetadataPoolIo(pools, direct.id(), direct.rank(), direct.failures());
        var journal = new Journal(reactor, pool, segmentBytes);
        return new RankStorage(pools, journal, new OmapTableReader(pool, journal));
    }

    public long metadataPoolId() {
        return tables.pool().id();
    }

    /** Returns the reader for the globals, the sessions and the subtrees. */
    public BackedUpTableReader backedUpTables() {
        return new BackedUpTableReader(tables.pool(), journal);
    }
}

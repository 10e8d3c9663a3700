package io.spirula.simulator.check;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.maps.PgSplitMerge;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.pg.PlacementGroup;
import io.spirula.osd.pglog.EcPartialWrites;
import io.spirula.osd.pglog.PgLog;
import io.spirula.osd.pglog.PgMetaObject;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.memory.MemoryStore;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimOsd;
import io.spirula.simulator.SimulationFailure;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no acknowledged write is lost. When a write is acknowledged, it must be durable on min_size acting OSDs.
 * In an erasure-coded pool, the shards that a partial write does not touch count towards min_size. Every later primary
 * must have the write in its PG log before it activates, and must not revert it.
 */
final class AcknowledgedWriteChecker {
    /**
     * The acknowledged writes of a pool since its last PG merge. Older writes cannot be checked, because a merge clears
     * the PG logs.
     */
    private static final class PoolWrites {
        private int pgNum;
        /** The hashes of the written objects, by version. */
        private final TreeMap<EVersion, Set<Integer>> hashes = new TreeMap<>();

        boolean has(PgLogEntry entry) {
            return hashes.getOrDefault(entry.version(), Set.of())
                    .contains(entry.object().hash());
        }
    }

    private final SimCluster cluster;
    private final Map<Long, PoolWrites> pools = new HashMap<>();

    AcknowledgedWriteChecker(SimCluster cluster) {
        this.cluster = cluster;
    }

    /** Checks, when a primary is about to acknowledge a write, that the write is durable on min_size OSDs. */
    void answered(PlacementGroup pg, OsdOpReply reply) {
        EVersion version = reply.replayVersion();
        if (reply.result() < 0 || version.equals(EVersion.ZERO)) {
            return; // Nothing was written.
        }
        List<PgLogEntry> newer =
                pg.members().log().after(new EVersion(version.epoch(), Math.max(0, version.version() - 1)));
        if (newer.isEmpty() || !newer.getFirst().version().equals(version)) {
            return; // The log has been trimmed since.
        }
        PgLogEntry written = newer.getFirst();
        boolean isNew = pools.computeIfAbsent(reply.pg().pool(), id -> new PoolWrites())
                .hashes
                .computeIfAbsent(version, v -> new HashSet<>())
                .add(written.object().hash());
        if (!isNew) {
            return;
        }
        int replicas = 0;
        for (PgShard member : pg.map().shards(pg.map().acting())) {
            SimOsd osd = cluster.osds().get(member.osd());
            if (EcPartialWrites.skips(written, member.shard())
                    || isDurable(osd, pg.id().at(member.shard()), pg.map().pgNum(), written)) {
                replicas++;
            }
        }
        if (replicas < pg.map().minSize()) {
            throw new SimulationFailure(pg + " acknowledges " + version + ", which is durable on " + replicas + " of "
                    + pg.map().acting());
        }
        hasReachedNewer(pg, version);
    }

    /**
     * Checks a write that the primary of an old interval acknowledges. If a newer interval already has an active
     * primary, that primary must have the write, too.
     */
    private void hasReachedNewer(PlacementGroup pg, EVersion version) {
        for (SimOsd osd : cluster.osds()) {
            PlacementGroup newer =
                    osd.isUp() ? osd.pg(osd.daemon().map().primaryShard(pg.id().pg())) : null;
            if (newer != null
                    && newer.interval() > pg.interval()
                    && newer.isPrimary()
                    && newer.isActive()
                    && newer.map().pgNum() == pg.map().pgNum()
                    && lacks(newer.members().log(), version)) {
                throw new SimulationFailure(pg + " acknowledges " + version + ", which osd." + osd.id()
                        + " does not have, the primary since " + newer.interval());
            }
        }
    }

    private static boolean lacks(PgLog log, EVersion version) {
        return version.compareTo(log.tail()) > 0
                && log.entries().stream().noneMatch(entry -> entry.version().equals(version));
    }

    /**
     * Returns whether an OSD has made a write durable: its stored log of the PG, or of a child PG after a split, has
     * the entry. A disk that the OSD has since lost counts, too.
     *
     * @param pgNum the pool's number of PGs, as the primary knows it
     */
    private boolean isDurable(SimOsd osd, ShardPgId pg, int pgNum, PgLogEntry entry) {
        // A member's reply may arrive after its disk was lost.
        return isInLog(osd.contents(), pg, entry.version())
                || isInLog(osd.beforeLoss(), pg, entry.version())
                || isInPart(osd, pg, pgNum, entry);
    }

    /**
     * Returns whether the PG log on an OSD's disk contains a version, or has already trimmed it. Trimmed versions count
     * because the reply to a resent request may be sent long after the write.
     */
    private static boolean isInLog(MemoryStore.CommittedContents disk, ShardPgId pg, EVersion version) {
        CollectionId collection = CollectionId.of(pg);
        Bytes tail = disk.omapValue(collection, PgMetaObject.objectOf(pg), PgLog.TAIL_KEY);
        return disk.omapValue(collection, PgMetaObject.objectOf(pg), PgLog.key(version)) != null
                || tail != null && version.compareTo(EVersion.CODEC.fromBytes(tail)) <= 0
                || isInList(disk.omapValue(collection, PgMetaObject.objectOf(pg), PgLog.ENTRY_LIST_KEY), version);
    }

    private static boolean isInList(@Nullable Bytes entries, EVersion version) {
        return entries != null
                && new Decoder(entries)
                        .list(in -> in.get(PgLogEntry.CODEC)).stream()
                                .anyMatch(entry -> entry.version().equals(version));
    }

    /** Returns whether the log entry is in a child PG, for an OSD that has split the PG before the primary did. */
    private boolean isInPart(SimOsd osd, ShardPgId pg, int known, PgLogEntry entry) {
        PgId whole = pg.pg();
        PgPool pool = cluster.osdMap().pool(whole.pool());
        for (int pgNum = known + 1; pool != null && pgNum <= pool.pgNum(); pgNum++) {
            PgId part =
                    new PgId(whole.pool(), PgSplitMerge.parent(entry.object().hash(), pgNum));
            if (isInLog(osd.contents(), new ShardPgId(part, pg.shard()), entry.version())) {
                return true;
            }
        }
        return false;
    }

    /** Checks that the PG log entries after {@code since} do not mark an acknowledged write as lost. */
    void grown(PlacementGroup pg, EVersion since) {
        PoolWrites written = pools.get(pg.id().pg().pool());
        for (PgLogEntry lost : pg.members().log().after(since)) {
            if (written != null && lost.isLost()) {
                // Writes that a deletion has removed already are not lost with the object.
                pg.members().log().after(lost.revertingTo()).reversed().stream()
                        .filter(entry -> isOlder(entry, lost))
                        .takeWhile(entry -> !(lost.isDelete() && entry.isDelete()))
                        .filter(written::has)
                        .findFirst()
                        .ifPresent(entry -> {
                            throw new SimulationFailure(pg + " discards " + entry.version() + " of " + lost.object()
                                    + ", which was acknowledged, and reverts to " + lost.revertingTo());
                        });
            }
        }
    }

    private static boolean isOlder(PgLogEntry entry, PgLogEntry lost) {
        return !entry.isError()
                && entry.object().equals(lost.object())
                && entry.version().compareTo(lost.version()) < 0;
    }

    /** Checks that the PG log of a primary that has just activated has all acknowledged writes newer than its tail. */
    void activated(PlacementGroup pg, PgPool pool) {
        PgId id = pg.id().pg();
        PoolWrites written = pools.computeIfAbsent(id.pool(), p -> new PoolWrites());
        if (pool.pgNum() < written.pgNum) {
            written.hashes.clear();
        }
        written.pgNum = pool.pgNum();
        PgLog log = pg.members().log();
        Set<EVersion> known = new HashSet<>();
        log.entries().forEach(entry -> known.add(entry.version()));
        written.hashes.tailMap(log.tail(), false).forEach((version, hashes) -> {
            if (!known.contains(version) && hashes.stream().anyMatch(hash -> pool.pgOf(hash) == id.seed())) {
                throw new SimulationFailure(pg + " serves with a log from " + log.tail() + " to " + log.head()
                        + " that does not have " + version + ", which was acknowledged");
            }
        });
    }
}

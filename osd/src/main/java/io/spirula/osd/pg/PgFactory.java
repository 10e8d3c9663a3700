package io.spirula.osd.pg;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.pg.PastIntervals;
import io.spirula.common.pg.PgHistory;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.peering.ActingSetThresholds;
import io.spirula.osd.peering.OfflinePgMarks;
import io.spirula.osd.peering.PeeringEvent;
import io.spirula.osd.peering.PgOsdMapView;
import io.spirula.osd.peering.PgPeering;
import io.spirula.osd.peering.PgPeeringView;
import io.spirula.osd.pglog.PgLog;
import io.spirula.osd.pglog.UndoneWrites;
import io.spirula.osd.recovery.BackfillInterval;
import io.spirula.osd.recovery.PushedObjectWriter;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.Transaction;

/** Creates new placement groups and loads stored ones. {@link PgMapAdvancer} creates those that split off others. */
record PgFactory(OsdServicesForPg host) {

    private PgShard shard(ShardPgId id) {
        return new PgShard(host.whoami(), id.shard());
    }

    private PgPeering.PeeringEnvironment env(ShardPgId id) {
        return new PgPeering.PeeringEnvironment(
                host.logLimits(),
                host.clock(),
                () -> host.readLease(id.pg().pool()),
                () -> ActingSetThresholds.of(host.config()));
    }

    /**
     * Creates a PG that is new on this OSD at the OSD map {@code from}, and then advances it to the current map. The PG
     * starts at the older map so that it does not discard, as outdated, the peer's message that caused its creation.
     * Ceph: handle_pg_create_info.
     */
    PlacementGroup create(ShardPgId id, PgHistory history, PastIntervals past, OsdMap from) {
        PlacementGroup pg = createAt(id, history, past, PgOsdMapView.of(from, id.pg()));
        for (int e = from.epoch() + 1; e <= host.map().epoch(); e++) {
            OsdMap next = host.map(e);
            if (next != null && next.pool(id.pg().pool()) != null) {
                pg.advance(next);
            }
        }
        pg.handle(new PeeringEvent.ActMap());
        return pg;
    }

    /**
     * Creates an empty merge target for {@code source}, if this OSD does not have the target PG. The new PG starts at
     * the source's OSD map.
     */
    PlacementGroup placeholder(ShardPgId id, PlacementGroup source) {
        return createAt(
                id,
                PgHistory.EMPTY,
                PastIntervals.EMPTY,
                PgOsdMapView.of(source.map().map(), id.pg()));
    }

    private PlacementGroup createAt(ShardPgId id, PgHistory history, PastIntervals past, PgOsdMapView map) {
        Transaction transaction = new Transaction();
        PgPeering peering = PgPeering.create(shard(id), id, history, past, map, env(id), transaction);
        host.store().submit(transaction, () -> {});
        return PlacementGroup.begin(id, host, peering, map);
    }

    /**
     * Loads a PG from the store, at the OSD map epoch that it last persisted. The caller advances it to the current
     * map.
     *
     * @throws io.spirula.common.encoding.MalformedInput if the stored data cannot be decoded
     * @throws io.spirula.osd.store.StoreException if the stored data cannot be read
     */
    PlacementGroup load(ShardPgId id) {
        if (OfflinePgMarks.hasLoss(host.store(), id)) {
            host.store().submit(OfflinePgMarks.markIncomplete(host.store(), id), () -> {});
            host.clusterLog().error(id + " has lost objects or log entries to damage; this copy needs backfill");
        }
        PgPeering.StoredPgState stored = PgPeering.stored(host.store(), id);
        OsdMap then = host.map(stored.epoch());
        int epoch = stored.epoch();
        while (then == null && epoch < host.map().epoch()) {
            then = host.map(++epoch); // older maps are trimmed only when their intervals are not needed any more
        }
        OsdMap from = then == null ? host.map() : then;
        PgOsdMapView map = PgOsdMapView.of(from, id.pg());
        PgPeering peering = PgPeering.load(shard(id), host.store(), stored, map, env(id));
        Transaction leftovers = new Transaction();
        PushedObjectWriter.removeLeftovers(host.store(), CollectionId.of(id), leftovers);
        removeUndoneWrites(id, peering.members(), leftovers);
        if (!leftovers.isEmpty()) {
            host.store().submit(leftovers, () -> {});
        }
        return PlacementGroup.begin(id, host, peering, map);
    }

    /** Removes the objects in which an {@linkplain UndoneWrites undone write} is back, so that they are recovered. */
    private void removeUndoneWrites(ShardPgId id, PgPeeringView members, Transaction transaction) {
        PgLog log = members.log();
        log.undone().objects().forEach((object, versions) -> {
            EVersion stored = BackfillInterval.of(host.store(), members.collection(), object);
            EVersion current = log.latest(object) == null ? versions.current() : log.versionOf(object);
            if (stored.equals(current) || !versions.undone().contains(stored)) {
                return;
            }
            host.clusterLog()
                    .error(id + " copy of " + object + " has the undone write " + stored + ", will be replaced");
            transaction.add(members.collection(), new ObjectChange.Remove(object));
            if (!current.equals(EVersion.ZERO)
                    && object.compareTo(members.info().lastBackfill()) <= 0) {
                members.markMissingLocally(object, current, transaction);
            }
        });
    }
}

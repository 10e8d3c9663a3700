package io.spirula.osd.pg;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.backend.PartialWriteCatchUp;
import io.spirula.osd.backend.ShardProbe;
import io.spirula.osd.peering.PeeringEffects;
import io.spirula.osd.peering.PeeringEvent;
import io.spirula.osd.peering.PeeringMessage;
import io.spirula.osd.peering.PgOsdMapView;
import io.spirula.osd.peering.PgPeering;
import io.spirula.osd.peering.ShardProbeRequest;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.pgcore.PgTasks;
import io.spirula.osd.pglog.PgMetaObject;
import io.spirula.osd.recovery.BackfillInterval;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives a PG's peering: passes events to {@link PgPeering}, and carries out the resulting {@link PeeringEffects} in
 * the order that they prescribe.
 */
final class PeeringDriver {
    private static final Logger LOG = LoggerFactory.getLogger(PeeringDriver.class);

    private final PlacementGroup pg;
    private final PgStorage storage;
    private final PgTasks tasks;
    private final OsdServicesForPg host;
    private final PgPeering peering;
    final PgReservations reservations;
    private boolean dismissed;

    PeeringDriver(PlacementGroup pg, PgStorage storage, PgTasks tasks, OsdServicesForPg host, PgPeering peering) {
        this.pg = pg;
        this.storage = storage;
        this.tasks = tasks;
        this.host = host;
        this.peering = peering;
        reservations = new PgReservations(pg, tasks, pg, host);
    }

    /** Advances peering to the next OSD map. {@code more} adds further changes to the same transaction. */
    void advance(OsdMap map, Consumer<Transaction> more) {
        handle(new PeeringEvent.AdvMap(PgOsdMapView.of(map, pg.id().pg())), more);
    }

    /** Handles a peer's message, whose epoch is not newer than this OSD's map. */
    void received(PeeringMessage message) {
        handle(new PeeringEvent.MessageReceived(message, reservations.isTooFullFor(message.content())));
    }

    void handle(PeeringEvent event) {
        handle(event, transaction -> {});
    }

    /**
     * Passes an event to the peering state machine and carries out its effects.
     *
     * @param more adds further changes to the event's transaction
     */
    private void handle(PeeringEvent event, Consumer<Transaction> more) {
        String before = peering.state().cephName();
        PeeringEffects effects = peering.handle(event);
        String after = peering.state().cephName();
        if (!before.equals(after)) {
            LOG.debug("{} epoch {} {} -> {}", pg, pg.epoch(), before, after);
        }
        dismissed |= effects.notices().contains(PeeringEffects.PgComponentNotice.REMOVE);
        if (effects.notices().contains(PeeringEffects.PgComponentNotice.INTERVAL_CHANGED)) {
            pg.intervalChanged();
        }
        Transaction transaction =
                applicable(effects.transaction(), effects.diverged()).follow(storage.collection());
        if (!effects.skipped().isEmpty()) {
            applySkipped(effects.skipped(), transaction);
        }
        more.accept(transaction);
        List<PeeringEvent> then = effects.whenDurable();
        if (!transaction.isEmpty() || !then.isEmpty()) {
            host.store().submit(transaction, () -> {
                if (!tasks.hasEnded()) {
                    then.forEach(this::handle);
                }
            });
        }
        effects.now().forEach(send -> pg.send(send.to(), send.message()));
        effects.monitor().forEach(request -> host.ask(pg, request));
        effects.probes().forEach(this::probe);
        pg.noticed(effects.notices());
        effects.reservations().forEach(reservations::carryOut);
        pg.handled(effects.notices());
    }

    private void probe(ShardProbeRequest request) {
        ShardProbe.run(
                Objects.requireNonNull(pg.writes().backend().shards()),
                request,
                areIntact -> tasks.soon(() -> handle(new PeeringEvent.ShardsProbed(request, areIntact))));
    }

    /**
     * Adds the object info updates of partial writes that skipped this OSD's shard to the transaction. Objects that
     * turn out to be damaged are marked missing.
     */
    private void applySkipped(List<PgLogEntry> entries, Transaction transaction) {
        Map<ObjectId, Bytes> infos = PartialWriteCatchUp.readInfos(storage, entries, ofObjects(transaction));
        for (ObjectId object : PartialWriteCatchUp.apply(pg, storage, entries, infos, transaction)
                .keySet()) {
            pg.members().markMissingLocally(object, BackfillInterval.needed(pg, storage, object), transaction);
        }
        pg.members().persist(transaction);
    }

    /** Returns a transaction's changes of the PG's objects. */
    private List<ObjectChange> ofObjects(Transaction transaction) {
        List<ObjectChange> changes = new ArrayList<>();
        for (Transaction.Op op : transaction.ops()) {
            if (op instanceof Transaction.Change(CollectionId collection, ObjectChange change)
                    && collection.equals(storage.collection())
                    && !change.object().equals(PgMetaObject.objectOf(pg.id()))) {
                changes.add(change);
            }
        }
        return changes;
    }

    /**
     * Adapts a peering transaction that would roll back an object with a damaged onode, which the store would reject,
     * or a stale shard, which would then appear current. The returned transaction removes that object instead. The
     * object is marked missing, unless the divergent writes created it.
     */
    private Transaction applicable(Transaction transaction, Map<ObjectId, List<PgLogEntry>> diverged) {
        if (pg.members().isReplicated()) {
            return transaction;
        }
        List<ObjectChange> changes = ofObjects(transaction);
        ObjectId damaged = changes.isEmpty() ? null : host.store().unchangeable(storage.collection(), changes);
        damaged = damaged == null ? firstStale(changes, diverged) : damaged;
        if (damaged == null) {
            return transaction;
        }
        Set<ObjectId> lost = new TreeSet<>(Set.of(damaged));
        for (ObjectChange change : changes) {
            if (change.object().equals(damaged)) {
                lost.add(change.changed());
            }
        }
        Transaction other = new Transaction();
        lost.forEach(object -> other.add(storage.collection(), new ObjectChange.Remove(object)));
        for (Transaction.Op op : transaction.ops()) {
            boolean isAboutOne = op instanceof Transaction.Change(CollectionId collection, ObjectChange change)
                    && (lost.contains(change.object()) || lost.contains(change.changed()));
            if (!isAboutOne) {
                other.add(op);
            }
        }
        for (ObjectId object : lost) {
            // The store cannot tell the version, because it still has the divergent writes.
            List<PgLogEntry> undone = diverged.get(object);
            EVersion need = pg.log().latest(object) == null && undone != null
                    ? undone.getFirst().priorVersion()
                    : pg.log().versionOf(object);
            if (!need.equals(EVersion.ZERO)
                    && object.compareTo(pg.members().info().lastBackfill()) <= 0) {
                pg.members().markMissingLocally(object, need, other);
            }
        }
        return applicable(other, diverged);
    }

    /** Returns an object whose info a rollback restores although its shard lacks the write to undo, or null. */
    private @Nullable ObjectId firstStale(List<ObjectChange> changes, Map<ObjectId, List<PgLogEntry>> diverged) {
        Set<ObjectId> replaced = new TreeSet<>();
        for (ObjectChange change : changes) {
            List<PgLogEntry> undone = diverged.get(change.changed());
            if (change instanceof ObjectChange.Rename) {
                replaced.add(change.changed());
            } else if (change instanceof ObjectChange.SetAttributes
                    && undone != null
                    && !replaced.contains(change.object())
                    && BackfillInterval.of(host.store(), storage.collection(), change.object())
                                    .compareTo(undone.getLast().version())
                            < 0) {
                return change.object();
            }
        }
        return null;
    }

    /**
     * Schedules the check for the expiry of a former primary's read lease, and the periodic renewal of this primary's
     * lease.
     */
    void keepLease() {
        checkReadableLater();
        renewLeaseLater();
    }

    private void checkReadableLater() {
        Duration wait = peering.formerLeaseRemaining();
        if (!wait.isZero()) {
            tasks.later(wait, () -> {
                handle(new PeeringEvent.CheckReadable());
                checkReadableLater();
            });
        }
    }

    private void renewLeaseLater() {
        Duration soon = host.readLease(pg.id().pg().pool()).dividedBy(2);
        tasks.later(soon, () -> {
            handle(new PeeringEvent.RenewLease());
            renewLeaseLater();
        });
    }

    /** Returns whether the primary has told this OSD to remove its copy of the PG. */
    boolean isDismissed() {
        return dismissed;
    }
}

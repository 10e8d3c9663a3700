package io.spirula.osd.recovery;

import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.message.pg.OsdPgPush;
import io.spirula.common.message.pg.OsdPgPushReply;
import io.spirula.common.message.pg.PushReplyOp;
import io.spirula.common.pg.IncrementalPushBase;
import io.spirula.common.pg.PgMissing;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.PushOp;
import io.spirula.common.pg.RecoveryInfo;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.peering.PgPeeringView;
import io.spirula.osd.peering.RecoveryEvent;
import io.spirula.osd.peering.ReplicaState;
import io.spirula.osd.pgcore.OsdFullState;
import io.spirula.osd.pgcore.OsdServices;
import io.spirula.osd.pgcore.PgListener;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.pgcore.PgTasks;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives objects that recovery copies to this OSD: those that it has pulled as the primary, and those that the
 * primary pushes to it. The objects of one message are stored in one transaction and confirmed by one reply.
 */
final class PushReceiver {
    private static final Logger LOG = LoggerFactory.getLogger(PushReceiver.class);

    /**
     * The state of this OSD's store that matters for the pushes of a message.
     *
     * @param bases the bases of incremental pushes that this OSD has
     * @param divergent the versions of the objects that backfill replaces with older ones
     */
    private record LocalCopies(Set<IncrementalPushBase> bases, Map<ObjectId, EVersion> divergent) {
        static final LocalCopies NONE = new LocalCopies(Set.of(), Map.of());
    }

    private final PgMembership pg;
    private final PgStorage storage;
    private final PgTasks tasks;
    private final PgListener listener;
    private final OsdServices osd;
    private final RecoveryDriver driver;
    private final Runnable repaired;
    private final PushedObjectWriter recovering;
    private final CloneExtentSharing sharing;

    PushReceiver(
            PgMembership pg,
            PgStorage storage,
            PgTasks tasks,
            PgListener listener,
            OsdServices osd,
            RecoveryDriver driver,
            Runnable repaired) {
        this.pg = pg;
        this.storage = storage;
        this.tasks = tasks;
        this.listener = listener;
        this.osd = osd;
        this.repaired = repaired;
        this.driver = driver;
        recovering = new PushedObjectWriter(storage.collection());
        sharing = new CloneExtentSharing(storage);
    }

    /** Removes partly received objects, because the PG's interval has ended. */
    void reset() {
        storage.submit(recovering::clear);
    }

    private PgPeeringView members() {
        return pg.members();
    }

    /**
     * Handles a push message. Writes the objects' data to the disk before submitting their transaction, so that client
     * writes do not queue behind that data.
     *
     * @throws io.spirula.common.encoding.MalformedInput if an object's data does not match its ranges; nothing is
     *     stored then
     */
    void arrived(OsdPgPush message) {
        List<ObjectChange.Write> writes = new ArrayList<>();
        message.pushes().forEach(this::requireValid);
        message.pushes().forEach(push -> writes.addAll(PushedObjectWriter.writes(push, push.object())));
        stage(message.pushes(), writes, (staged, here) -> {
            take(message, staged, here);
            driver.proceed();
        });
    }

    private void requireValid(PushOp push) {
        pg.requireOwn(push.object());
        IncrementalPushBase base = push.base();
        if (base != null) {
            boolean isRelative = base.object().withSnap(push.object().snap()).equals(push.object());
            if (!isRelative || !members().isReplicated() || push.recoveryInfo().size() < 0) {
                throw new MalformedInput("a push of " + push.object() + " cannot be based on " + base.object());
            }
        }
    }

    /**
     * Writes the pushed data to the disk ahead of its transaction ({@link ObjectStore#stage}), and looks at this OSD's
     * copies of the objects. Passes both results to {@code ready}, unless the interval ends first.
     */
    private void stage(
            List<PushOp> pushes,
            List<ObjectChange.Write> writes,
            BiConsumer<ObjectStore.StagedWrites, LocalCopies> ready) {
        int interval = pg.interval();
        Runnable submitted = driver.space.claim(pushes);
        pushes.forEach(push -> PooledBuffer.retain(push.data()));
        Supplier<LocalCopies> check = () -> tasks.isStillIn(interval)
                ? new LocalCopies(basesHere(pushes), divergentHere(pushes))
                : LocalCopies.NONE;
        BiConsumer<ObjectStore.StagedWrites, LocalCopies> checked = (staged, here) -> {
            try (staged) {
                if (tasks.isStillIn(interval)) {
                    ready.accept(staged, here);
                }
            } finally {
                submitted.run();
                pushes.forEach(push -> PooledBuffer.release(push.data()));
            }
        };
        storage.store().stage(writes, staged -> storage.store().lookUp(check, here -> checked.accept(staged, here)));
    }

    private Set<IncrementalPushBase> basesHere(List<PushOp> pushes) {
        PushBaseSelector bases = new PushBaseSelector(storage.store(), storage.collection());
        Set<IncrementalPushBase> here = new HashSet<>();
        for (PushOp push : pushes) {
            IncrementalPushBase base = push.base();
            if (base != null && bases.has(base, members().missing())) {
                here.add(base);
            }
        }
        return here;
    }

    /** Finds the divergent writes of a backfill target. Peering could not, because the logs did not overlap. */
    private Map<ObjectId, EVersion> divergentHere(List<PushOp> pushes) {
        Map<ObjectId, EVersion> divergent = new HashMap<>();
        for (PushOp push : members().info().isIncomplete() ? pushes : List.<PushOp>of()) {
            EVersion stored = BackfillInterval.of(storage.store(), storage.collection(), push.object());
            if (stored.compareTo(push.version()) > 0) {
                divergent.put(push.object(), stored);
            }
        }
        return divergent;
    }

    /**
     * Returns whether the first chunk of an incremental push cannot be applied, because this OSD lacks its
     * {@link IncrementalPushBase}.
     *
     * @param replaced the objects that earlier pushes of the same transaction have replaced
     */
    private static boolean lacksBase(PushOp push, Set<IncrementalPushBase> bases, List<ObjectId> replaced) {
        IncrementalPushBase base = push.base();
        return base != null
                && push.beforeProgress().first()
                && (!bases.contains(base) || replaced.contains(base.object()));
    }

    /** Submits the transaction that stores pushes, and retains their network buffers until it is committed. */
    private void submit(List<PushOp> pushes, Transaction transaction, Runnable durable) {
        Runnable then = tasks.inThisInterval(durable);
        pushes.forEach(push -> PooledBuffer.retain(push.data()));
        storage.store().submit(transaction, () -> {
            pushes.forEach(push -> PooledBuffer.release(push.data()));
            then.run();
        });
    }

    private void take(OsdPgPush message, ObjectStore.StagedWrites staged, LocalCopies here) {
        RecoveryPlan plan = driver.currentPlan();
        if (pg.isPrimary()) {
            if (plan != null) {
                takePulled(plan, message, staged, here.bases);
            }
            return;
        }
        takePushed(message, staged, here);
        if (message.repair()) {
            message.pushes().forEach(push -> repaired.run());
        }
        if (pg.state() instanceof ReplicaState.RepRecovering s
                && s.backfill()
                && osd.fullness().compareTo(OsdFullState.BACKFILLFULL) >= 0) {
            listener.handle(new RecoveryEvent.TooFull());
        }
    }

    /**
     * Stores a chunk of the primary's own shard, which was reconstructed from the other shards.
     *
     * @param stored runs once the chunk is committed
     */
    void restored(PushOp push, Runnable stored) {
        driver.space.whenFree(push, () -> storeRestored(push, stored));
    }

    private void storeRestored(PushOp push, Runnable stored) {
        stage(List.of(push), PushedObjectWriter.writes(push, push.object()), (staged, _) -> {
            Transaction transaction = new Transaction();
            boolean isWhole = recovering.take(push, transaction) == PushedObjectWriter.ChunkResult.WHOLE;
            if (isWhole) {
                members().recoveredLocally(push.object(), push.version(), transaction);
            }
            submit(List.of(push), transaction.use(staged), stored);
            if (isWhole) {
                nowReadable(push.object());
            }
        });
    }

    /** Stores the objects that a replica receives from its primary. */
    private void takePushed(OsdPgPush message, ObjectStore.StagedWrites staged, LocalCopies here) {
        Transaction transaction = new Transaction().use(staged).follow(storage.collection());
        List<PushReplyOp> replies = new ArrayList<>();
        List<ObjectId> whole = new ArrayList<>();
        for (PushOp push : message.pushes()) {
            if (lacksBase(push, here.bases, whole)) {
                replies.add(new PushReplyOp(push.object(), true));
                continue;
            }
            PushedObjectWriter.ChunkResult result = recovering.take(push, transaction);
            if (result != PushedObjectWriter.ChunkResult.STRAY) {
                replies.add(new PushReplyOp(push.object(), false));
            }
            if (result == PushedObjectWriter.ChunkResult.WHOLE) {
                EVersion divergent = here.divergent.get(push.object());
                if (divergent != null) {
                    pg.log().undone().add(push.object(), List.of(divergent), push.version());
                }
                members().recoveredLocally(push.object(), push.version(), transaction);
                whole.add(push.object());
            }
        }
        if (!replies.isEmpty()) {
            submit(message.pushes(), transaction, () -> {
                whole.forEach(sharing::arrived);
                ShardPgId to = pg.id().at(message.from().shard());
                pg.send(message.from(), new OsdPgPushReply(to, pg.epoch(), replies, 0, pg.self(), pg.interval()));
            });
        }
    }

    /** Stores the objects that the primary has pulled from a peer. */
    private void takePulled(
            RecoveryPlan plan, OsdPgPush message, ObjectStore.StagedWrites staged, Set<IncrementalPushBase> bases) {
        Transaction transaction = new Transaction().use(staged);
        List<ObjectId> whole = new ArrayList<>();
        List<Runnable> whenDurable = new ArrayList<>();
        for (PushOp push : message.pushes()) {
            if (lacksBase(push, bases, whole)) {
                pullWhole(plan, message.from(), push.object());
                continue;
            }
            Runnable then = takePulled(plan, message.from(), push, transaction, whole);
            if (then != null) {
                whenDurable.add(then);
            }
        }
        if (!whenDurable.isEmpty()) {
            submit(message.pushes(), transaction, () -> whenDurable.forEach(Runnable::run));
        }
        whole.forEach(this::nowReadable);
    }

    /** Pulls an object again in full, because this OSD lacks the base of the incremental push. */
    private void pullWhole(RecoveryPlan plan, PgShard from, ObjectId object) {
        PgMissing.Item missing = members().missing().find(object);
        if (missing != null && plan.isPulledFrom(from, object)) {
            EVersion version = members().unfound().versionFrom(from, object, missing.need());
            driver.pull(from, object, version, PushBuilder.PushReceiverState.EMPTY);
        }
    }

    /**
     * Adds a pulled chunk to the transaction, and its object to {@code whole} if the chunk completes it. Returns a task
     * to run after the commit, or null if the chunk was dropped.
     */
    private @Nullable Runnable takePulled(
            RecoveryPlan plan, PgShard from, PushOp push, Transaction transaction, List<ObjectId> whole) {
        ObjectId object = push.object();
        PgMissing.Item missing = members().missing().find(object);
        if (missing == null || !plan.isPulledFrom(from, object)) {
            return null; // belongs to an earlier pull
        }
        EVersion wanted = members().unfound().versionFrom(from, object, missing.need());
        boolean goesBack = !wanted.equals(missing.need());
        if (push.version().compareTo(wanted) < 0 || goesBack && !push.version().equals(wanted)) {
            LOG.warn("{}: {} at {} can't be pulled from osd.{}", pg, object, wanted, from.osd());
            plan.pullFailed(from, object);
            driver.awaited.sourceIsBad(object);
            return null;
        }
        if (members().unfound().isIncompleteAt(from, object) && !push.version().equals(wanted)) {
            plan.pullFailed(from, object); // a newer version is a divergent write
            driver.awaited.sourceIsBad(object);
            return null;
        }
        long bytes = recovering.bytesWith(push);
        return switch (recovering.take(push, transaction)) {
            case WHOLE -> {
                RecoveryInfo copied = push.recoveryInfo();
                if (goesBack) {
                    transaction.add(storage.collection(), LostObjectRevert.restamp(copied.info(), missing.need()));
                }
                if (driver.isRepairing()) {
                    repaired.run();
                    members().countRepaired();
                }
                plan.pulled(object, goesBack ? missing.need() : push.version(), transaction);
                members().countRecovered(bytes, push.omapEntries().size());
                whole.add(object);
                yield () -> {
                    sharing.arrived(object);
                    driver.awaited.wake(object);
                };
            }
            case PIECE ->
                () -> {
                    if (plan.isPulledFrom(from, object)) {
                        driver.pull(from, object, wanted, PushBuilder.PushReceiverState.after(push));
                    }
                };
            case STRAY -> {
                LOG.debug("{}: ignoring a chunk of {} that belongs to an earlier pull", pg, object);
                yield null;
            }
        };
    }

    /**
     * Clears a recovered object's damage mark and refreshes its cached object context, once its transaction is
     * submitted.
     */
    void nowReadable(ObjectId object) {
        driver.awaited.foundGood(object);
        driver.verifier().written(object);
        storage.contexts().changed(object);
    }
}

package io.spirula.osd.backend;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.message.pg.OsdPgTrim;
import io.spirula.common.message.pg.OsdRepOp;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.layout.StripeLayout;
import io.spirula.osd.op.LogEntryWithChanges;
import io.spirula.osd.op.OpExecution;
import io.spirula.osd.pgcore.PgListener;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.pgcore.PgTasks;
import io.spirula.osd.pglog.EcPartialWrites;
import io.spirula.osd.pglog.EncodedLogEntry;
import io.spirula.osd.pglog.PgFastInfo;
import io.spirula.osd.queue.HedgedReadPolicy;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.ObjectStore.Extent;
import io.spirula.osd.store.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The backend of erasure-coded PGs: each OSD stores one shard of an object, its attributes and the PG log. A write that
 * did not reach all shards is rolled back, so each OSD keeps rollback information until the write is durable
 * everywhere. A write holds the object's exclusive lock until it is durable, so no shard changes while others are read.
 * Shards whose data an overwrite leaves unchanged get its log entry later ({@link PartialWriteLogQueue}). Ceph:
 * ECBackend.
 */
public final class ErasureBackend implements PgBackend {
    private static final Logger LOG = LoggerFactory.getLogger(ErasureBackend.class);

    /**
     * The erasure-coded form of a write: the data changes of each shard of one object.
     *
     * @param shards the changes of each shard, by its position; empty if the write does not change the data
     * @param old the state of this OSD's shard before the write
     */
    private record EncodedWrite(
            ObjectId object, List<List<ObjectChange>> shards, Map<ObjectId, PreWriteObjectState> old)
            implements OldDataForOverwrite {
        static final EncodedWrite NOTHING = new EncodedWrite(ObjectId.MIN, List.of(), Map.of());
    }

    /** The idle time after the last write at which the primary tells all shards to trim their rollback information. */
    private static final Duration SETTLES_AFTER = Duration.ofSeconds(1);

    private final PgMembership pg;
    private final PgStorage storage;
    private final PgTasks tasks;
    private final PgListener listener;
    private final ObjectStore store;
    private final CollectionId collection;
    private final StripeLayout layout;
    private final InFlightWriteQueue queue;
    private final ReplicaWriteApplier applied;
    private final PartialWriteLogQueue skippedEntries;
    private final ShardReader reads;
    /** Counts the peering intervals, so that a write that was prepared in an earlier one is dropped. */
    private int interval;

    private boolean settling;

    ErasureBackend(
            PgMembership pg,
            PgStorage storage,
            PgTasks tasks,
            PgListener listener,
            HedgedReadPolicy hedging,
            InFlightWriteQueue queue,
            ReplicaWriteApplier applied,
            StripeLayout layout) {
        this.pg = pg;
        this.storage = storage;
        this.tasks = tasks;
        this.listener = listener;
        this.queue = queue;
        store = storage.store();
        this.layout = layout;
        collection = storage.collection();
        this.applied = applied;
        skippedEntries = new PartialWriteLogQueue(pg, queue, layout);
        reads = new ShardReader(pg, storage, tasks, listener, hedging, layout, skippedEntries);
    }

    @Override
    public void start() {
        settleLater();
    }

    @Override
    public void stop() {
        skippedEntries.clear();
        interval++;
        settling = false;
        reads.stop();
    }

    @Override
    public void sendSkipped() {
        skippedEntries.send();
    }

    @Override
    public ShardReader shards() {
        return reads;
    }

    @Override
    public void read(
            ObjectId object, ObjectInfo.VersionAndSize info, long offset, long length, ObjectStore.ReadCallback done) {
        long size = info.size();
        long end = length <= 0 ? size : Math.min(size, offset + length);
        if (offset >= end) {
            done.done(Bytes.EMPTY);
            return;
        }
        reads.readObject(object, info, offset, (int) (end - offset), done);
    }

    @Override
    public boolean preparesWrites() {
        return true;
    }

    @Override
    public void prepare(OpExecution write, Consumer<OldDataForOverwrite> ready, IntConsumer failed) {
        if (write.mayPrepare(StripeUpdate.paddingBytes(layout, write.changes()))) {
            new WritePreparation(write, ready, failed).findOld();
        } else {
            failed.accept(Errno.EMSGSIZE);
        }
    }

    /** Reads the old data that a write changes, and encodes the new data. */
    private final class WritePreparation {
        private final ObjectId object;
        private final ObjectInfo.VersionAndSize before;
        private final List<ObjectChange> changes;
        private final Consumer<OldDataForOverwrite> ready;
        private final IntConsumer failed;
        private final int startedIn = interval;
        private final Map<Extent, Bytes> old = new HashMap<>();

        WritePreparation(OpExecution write, Consumer<OldDataForOverwrite> ready, IntConsumer failed) {
            object = write.context().id();
            before = write.context().summary();
            changes = write.changes();
            this.ready = ready;
            this.failed = failed;
        }

        /**
         * Finds the object that holds the data before this write, and starts reading that data. The source is the
         * written object itself or, after a snapshot rollback, the clone that replaces it.
         */
        void findOld() {
            int last = changes.size() - 1;
            while (last >= 0 && !(changes.get(last) instanceof ObjectChange.Clone)) {
                last--;
            }
            if (last < 0) {
                readOld(object, before, changes);
                return;
            }
            ObjectId clone = changes.get(last).object();
            List<ObjectChange> later = changes.subList(last + 1, changes.size());
            store.lookUp(() -> infoOf(clone), info -> {
                if (startedIn == interval) {
                    info.ifPresentOrElse(found -> readOld(clone, found, later), this::isDamagedHere);
                }
            });
        }

        /** Returns the version and the size of an object, or an empty result if this OSD's onode of it is damaged. */
        private Optional<ObjectInfo.VersionAndSize> infoOf(ObjectId id) {
            return Optional.ofNullable(
                    ObjectInfo.VersionAndSize.read(storage.readableAttribute(id, ObjectInfo.ATTRIBUTE)));
        }

        /**
         * Fails the write because this OSD's shard is unusable. Marks the local shards of the written object, and of
         * the clones that the write copies from, as damaged.
         */
        private void isDamagedHere() {
            if (startedIn == interval) {
                LOG.debug("a write of {} needs an onode that is damaged on the primary", object);
                Set<ObjectId> objects = new TreeSet<>(List.of(object));
                changes.forEach(change -> objects.add(change.object()));
                objects.forEach(damaged -> listener.reportDamagedCopy(pg.self(), damaged));
                fail();
            }
        }

        private void fail() {
            if (startedIn == interval) {
                failed.accept(Errno.EIO);
            }
        }

        /**
         * Reads the old data of {@code source} that the write needs, and then encodes the write.
         *
         * @param later the changes that apply to the data of {@code source}
         */
        private void readOld(ObjectId source, ObjectInfo.VersionAndSize info, List<ObjectChange> later) {
            StripeUpdate update = new StripeUpdate(layout, object, info.size(), !source.equals(object));
            for (ObjectChange change : later) {
                if (change.object().equals(object)) {
                    update.add(change);
                }
            }
            ReadCompletionBarrier all = new ReadCompletionBarrier();
            for (Extent range : update.needed()) {
                read(source, info, range.offset(), range.length(), all.add(data -> old.put(range, data)));
            }
            all.then(() -> encode(update), _ -> fail());
        }

        private void encode(StripeUpdate update) {
            List<List<ObjectChange>> shards = update.isAny() ? update.encode(old) : List.of();
            List<ObjectChange> own = ofShard(changes, object, shards, pg.self().shard());
            own.add(new ObjectChange.Touch(object)); // its info changes, even if the data of this shard does not
            PreWriteObjectState.read(reads.own, Map.of(object, before.version()), own, found -> {
                if (found.isEmpty()) {
                    isDamagedHere();
                } else if (startedIn == interval) {
                    ready.accept(new EncodedWrite(object, shards, found.get()));
                }
            });
        }
    }

    /**
     * Schedules a message that tells all shards that the last write is committed everywhere, so that they can drop its
     * rollback information. The message is needed only if no other write follows soon, because each write carries the
     * same notice for the writes before it.
     */
    private void settleLater() {
        if (settling) {
            return;
        }
        settling = true;
        EVersion last = queue.lastDurable();
        tasks.later(SETTLES_AFTER, () -> {
            settling = false;
            if (!queue.isEmpty() || !queue.lastDurable().equals(last)) {
                settleLater();
                return;
            }
            settled(last);
            skippedEntries.send();
            for (PgShard other : queue.others()) {
                pg.send(other, new OsdPgTrim(pg.epoch(), pg.id().at(other.shard()), last));
            }
        });
    }

    @Override
    public void settled(EVersion durable) {
        storage.submit(transaction -> pg.members().settled(durable, transaction));
    }

    /**
     * Returns a write's changes for one shard. The data changes come last, because the other changes may replace or
     * create the object.
     */
    private static List<ObjectChange> ofShard(
            List<ObjectChange> changes, ObjectId object, List<List<ObjectChange>> shards, int shard) {
        List<ObjectChange> all = new ArrayList<>(changes.size() + 1);
        for (ObjectChange change : changes) {
            if (!StripeUpdate.isOfData(change)) {
                all.add(shards.isEmpty() ? change : ShardPositionAttribute.stamp(change, shard));
            } else if (!change.object().equals(object)) {
                throw new IllegalStateException("the write to " + change.object() + " was not prepared");
            }
        }
        if (!shards.isEmpty()) {
            all.addAll(shards.get(shard));
        }
        return all;
    }

    @Override
    public void submit(
            List<LogEntryWithChanges> steps,
            OldDataForOverwrite prepared,
            PgFastInfo info,
            EVersion trimTo,
            Runnable durable) {
        EncodedWrite data = prepared instanceof EncodedWrite encoded ? encoded : EncodedWrite.NOTHING;
        PreWriteObjectState old = data.old.get(data.object);
        boolean maySkip = steps.size() == 1 && !data.shards.isEmpty();
        PgWrite write = PgWrite.of(
                maySkip && old != null ? List.of(skippedEntries.skipping(steps.getFirst(), data.shards, old)) : steps,
                info);
        ShardBufferAllocator.eachData(data.shards, PooledBuffer::retain); // several members may get the same shard
        long tid = queue.add(write, () -> {
            ShardBufferAllocator.eachData(data.shards, PooledBuffer::release);
            pg.log().rollbacks().settle(queue.lastDurable());
            durable.run();
            settleLater();
        });
        for (PgShard other : queue.others()) {
            if (EcPartialWrites.skips(write.newest(), other.shard())) {
                skippedEntries.add(other, write.records().getFirst());
                continue;
            }
            PgWrite theirs = write.with(ofShard(write.changes(), data.object, data.shards, other.shard()))
                    .forMember(pg.members(), other)
                    .after(skippedEntries.take(other));
            pg.send(other, queue.message(tid, new WriteRecord(theirs), trimTo, other, queue.lastDurable()));
        }
        WriteRecord record = new WriteRecord(write.with(
                ofShard(write.changes(), data.object, data.shards, pg.self().shard())));
        List<ObjectChange> changes = record.changes();

        // A lost object is deleted without preparation, even if its onode is damaged. That cannot be undone.
        boolean canUndo = prepared instanceof EncodedWrite
                || store.unchangeable(collection, PreWriteObjectState.touching(changes)) == null;
        RollbackableShardWrite own = canUndo
                ? RollbackableShardWrite.of(write.newest().version(), changes, data.old)
                : new RollbackableShardWrite(changes, List.of());
        Transaction transaction = new Transaction().addAll(collection, own.changes());
        pg.log().rollbacks().trim(queue.lastDurable(), transaction);
        pg.log().rollbacks().add(write.newest().version(), own.undo());
        queue.submitLocally(tid, record, trimTo, transaction);
    }

    @Override
    public void replicate(OsdRepOp message, int epoch) {
        PgWrite all = applied.decode(message);
        List<EncodedLogEntry> skipped = all.skipping(pg.self().shard());
        if (skipped.isEmpty()) {
            replicate(message, epoch, all);
            return;
        }
        List<PgLogEntry> entries = skipped.stream().map(EncodedLogEntry::entry).toList();
        applied.order().lookUp(() -> PartialWriteCatchUp.readInfos(storage, entries, List.of()), infos -> {
            infos.keySet().removeIf(pg.members()::isMissing);
            Transaction transaction = new Transaction();
            pg.log().rollbacks().trim(message.minLastCompleteOndisk(), transaction);
            Map<ObjectId, PgLogEntry> damaged = PartialWriteCatchUp.apply(pg, storage, entries, infos, transaction);
            applied.submitSkipped(message, epoch, skipped, damaged.values(), transaction);
            if (skipped.size() < all.records().size()) {
                replicate(message, epoch, all.from(skipped.size()));
            }
        });
    }

    private void replicate(OsdRepOp message, int epoch, PgWrite sent) {
        applied.order().lookUp(() -> applicable(sent), found -> {
            if (found.isEmpty()) {
                apply(message, epoch, sent, Optional.empty());
                return;
            }
            PgWrite write = found.get();
            Consumer<Consumer<Optional<Map<ObjectId, PreWriteObjectState>>>> readOld =
                    done -> PreWriteObjectState.read(reads.own, priorVersions(write), write.changes(), done::accept);
            applied.order().await(readOld, before -> apply(message, epoch, write, before));
        });
    }

    /**
     * Checks that this OSD can apply a write, and returns the write to apply, or an empty result if an onode is
     * damaged. If the write creates an object of which this OSD still has a leftover shard, the returned write removes
     * that shard first.
     */
    private Optional<PgWrite> applicable(PgWrite write) {
        if (!applied.copies().canApply(PreWriteObjectState.touching(write.changes()))) {
            return Optional.empty();
        }
        PgLogEntry entry = write.newest();
        if (!entry.priorVersion().equals(EVersion.ZERO)
                || write.changes().stream().noneMatch(change -> change.changed().equals(entry.object()))
                || store.size(collection, entry.object()) < 0) {
            return Optional.of(write);
        }
        List<ObjectChange> changes = new ArrayList<>(write.changes());
        changes.addFirst(new ObjectChange.Remove(entry.object()));
        return Optional.of(write.with(changes));
    }

    /**
     * Returns the version that each object must have on this OSD before a write. Objects that the write deletes may
     * have any version.
     */
    private static Map<ObjectId, EVersion> priorVersions(PgWrite write) {
        Map<ObjectId, EVersion> versions = new HashMap<>(2);
        for (EncodedLogEntry record : write.records()) {
            if (!record.entry().isDelete() && !record.entry().isClone()) {
                versions.putIfAbsent(record.entry().object(), record.entry().priorVersion());
            }
        }
        return versions;
    }

    /**
     * Commits a write and its rollback information to this OSD's shard, and replies to the primary.
     *
     * @param before the state before the write, or an empty result if this OSD's shard of an object is damaged
     */
    private void apply(
            OsdRepOp message, int epoch, PgWrite write, Optional<Map<ObjectId, PreWriteObjectState>> before) {
        EVersion version = write.newest().version();
        RollbackableShardWrite own = before.map(old -> RollbackableShardWrite.of(version, write.changes(), old))
                .orElse(RollbackableShardWrite.NONE);
        if (before.isEmpty()) {
            applied.copies().add(write.changes());
        }
        Transaction transaction = new Transaction().addAll(collection, own.changes());
        Transaction trimmed = new Transaction();
        pg.log().rollbacks().trim(message.minLastCompleteOndisk(), trimmed);
        pg.log().rollbacks().add(version, own.undo());
        EVersion complete = applied.append(write.records(), message.trimTo(), transaction);
        transaction.addAll(trimmed.ops());
        applied.submit(message, epoch, transaction, before.isPresent(), complete);
    }
}

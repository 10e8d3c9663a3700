package io.spirula.osd.backend;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Clock;
import io.spirula.common.message.pg.OsdPgTrim;
import io.spirula.common.message.pg.OsdRepOp;
import io.spirula.common.message.pg.OsdRepOpReply;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.op.LoggedChange;
import io.spirula.osd.pglog.FastInfo;
import io.spirula.osd.pglog.LogRecord;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.ObjectStore.Extent;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Keeps a shard of each object on every member. All members have the object's attributes and the log. A write that did
 * not reach all members is rolled back by those that have it, so each member records how to undo a write until it is
 * durable on all. Operations lock objects exclusively for a write, until it is durable; so no shard changes while
 * others are read. Ceph: ECBackend.
 */
public final class ErasureBackend implements PgBackend {
    /**
     * The changes of an object's data by a write.
     *
     * @param shards the changes of each shard, by its position; empty if the write does not change the data
     * @param old the state of this OSD's shard before the write
     */
    private record Encoded(ObjectId object, List<List<ObjectChange>> shards, Map<ObjectId, OldObject> old)
            implements Prepared {
        static final Encoded NOTHING = new Encoded(ObjectId.MIN, List.of(), Map.of());
    }

    /** The time after the last write at which all members forget how to undo it. */
    private static final Duration SETTLES_AFTER = Duration.ofSeconds(1);

    private final Group group;
    private final ObjectStore store;
    private final CollectionId collection;
    private final StripeLayout layout;
    private final WriteQueue queue;
    private final AppliedWrites applied;
    private final ShardReads reads;
    /** Counts the intervals, so that what was prepared in an earlier one is dropped. */
    private int interval;

    private boolean settling;

    public ErasureBackend(Group group, ObjectStore store, Clock clock, StripeLayout layout) {
        this.group = group;
        this.store = store;
        this.layout = layout;
        collection = CollectionId.of(group.id());
        queue = new WriteQueue(group);
        applied = new AppliedWrites(group, store, clock);
        reads = new ShardReads(group, store, clock, layout);
    }

    @Override
    public void start(int intervalStart, List<PgShard> others, EVersion lastUpdate) {
        queue.start(intervalStart, others, lastUpdate);
        settleLater();
    }

    @Override
    public void stop() {
        queue.stop();
        interval++;
        settling = false;
        reads.stop();
    }

    @Override
    public EVersion lastDurable() {
        return queue.lastDurable();
    }

    @Override
    public EVersion minLastCompleteOndisk() {
        return queue.minLastCompleteOndisk();
    }

    @Override
    public ShardReads shards() {
        return reads;
    }

    @Override
    public void read(ObjectId object, long size, long offset, long length, ObjectStore.ReadDone done) {
        long end = length <= 0 ? size : Math.min(size, offset + length);
        if (offset >= end) {
            done.done(Bytes.EMPTY);
            return;
        }
        reads.readObject(object, size, offset, (int) (end - offset), done);
    }

    @Override
    public boolean preparesWrites() {
        return true;
    }

    @Override
    public void prepare(ObjectId object, List<ObjectChange> changes, Ready ready) {
        new Preparation(object, changes, ready).start();
    }

    /** Reads the old data that a write changes, and encodes the new data. */
    private final class Preparation {
        /** Stands for the size of an object whose record is damaged. */
        private static final long DAMAGED_SIZE = -1;

        private final ObjectId object;
        private final List<ObjectChange> changes;
        private final Ready ready;
        private final int startedIn = interval;
        private final Map<Extent, Bytes> old = new HashMap<>();

        Preparation(ObjectId object, List<ObjectChange> changes, Ready ready) {
            this.object = object;
            this.changes = changes;
            this.ready = ready;
        }

        void start() {
            store.lookUp(this::sizes, sizes -> {
                List<ObjectId> damaged = sizes.entrySet().stream()
                        .filter(size -> size.getValue() == DAMAGED_SIZE)
                        .map(Map.Entry::getKey)
                        .toList();
                if (damaged.isEmpty()) {
                    readOld(sizes);
                } else if (startedIn == interval) {
                    group.isDamagedAt(group.self(), damaged);
                    fail(Errno.EIO);
                }
            });
        }

        private void fail(int errno) {
            if (startedIn == interval) {
                ready.failed(errno);
            }
        }

        /** Returns the sizes of the object, and of one that replaces it; 0 for objects that do not exist. */
        private Map<ObjectId, Long> sizes() {
            Map<ObjectId, Long> sizes = new TreeMap<>();
            sizes.put(object, sizeUnlessDamaged(object));
            changes.forEach(change -> sizes.computeIfAbsent(change.object(), this::sizeUnlessDamaged));
            return sizes;
        }

        private long sizeUnlessDamaged(ObjectId id) {
            try {
                return sizeOf(id);
            } catch (StoreException | MalformedInput e) {
                return DAMAGED_SIZE;
            }
        }

        private void readOld(Map<ObjectId, Long> sizes) {
            StripeUpdate update = new StripeUpdate(layout, object, sizes.getOrDefault(object, 0L));
            boolean isReplaced = false;
            for (ObjectChange change : changes) {
                if (change instanceof ObjectChange.Clone(ObjectId source, ObjectId target) && target.equals(object)) {
                    update.replaced(sizes.getOrDefault(source, 0L));
                    isReplaced = true;
                } else if (change.object().equals(object)) {
                    update.add(change);
                }
            }
            List<Extent> needed = update.needed();
            if (isReplaced && !needed.isEmpty()) {
                fail(Errno.EOPNOTSUPP); // a rollback and a write to a part of the same object, in one operation
                return;
            }
            int[] left = {needed.size() + 1};
            boolean[] failed = {false};
            Runnable arrived = () -> {
                if (--left[0] == 0 && failed[0]) {
                    fail(Errno.EIO);
                } else if (left[0] == 0) {
                    encode(update);
                }
            };
            for (Extent range : needed) {
                read(
                        object,
                        sizes.getOrDefault(object, 0L),
                        range.offset(),
                        range.length(),
                        new ObjectStore.ReadDone() {
                            @Override
                            public void done(Bytes data) {
                                old.put(range, data);
                                arrived.run();
                            }

                            @Override
                            public void failed(StoreException why) {
                                failed[0] = true;
                                arrived.run();
                            }
                        });
            }
            arrived.run();
        }

        private void encode(StripeUpdate update) {
            List<List<ObjectChange>> shards = update.isAny() ? update.encode(old) : List.of();
            List<ObjectChange> own =
                    ofShard(changes, object, shards, group.self().shard());
            own.add(new ObjectChange.Touch(object)); // its info changes, even if the data of this shard does not
            OldObject.read(store, collection, ErasureBackend.this::sizeHere, Set.of(), own, before -> {
                if (before.isEmpty()) {
                    group.isDamagedAt(group.self(), List.of(object));
                    fail(Errno.EIO);
                } else if (startedIn == interval) {
                    ready.ready(new Encoded(object, shards, before.get()));
                }
            });
        }
    }

    /**
     * Tells all members that the last write is durable, if no other write follows soon. Each write tells them that of
     * the writes before it.
     */
    private void settleLater() {
        if (settling) {
            return;
        }
        settling = true;
        EVersion last = queue.lastDurable();
        group.later(SETTLES_AFTER, () -> {
            settling = false;
            if (!queue.isEmpty() || !queue.lastDurable().equals(last)) {
                settleLater();
                return;
            }
            group.settled(last);
            for (PgShard other : queue.others()) {
                group.send(other.osd(), new OsdPgTrim(group.epoch(), group.id().at(other.shard()), last));
            }
        });
    }

    @Override
    public void settled(EVersion durable) {
        group.settled(durable);
    }

    /** Returns the size of a whole object, which all members know from its info; 0 if it does not exist. */
    private long sizeOf(ObjectId object) {
        Bytes info = store.attribute(collection, object, ObjectInfo.ATTRIBUTE);
        return info == null ? 0 : ObjectInfo.CODEC.fromBytes(info).size();
    }

    /**
     * Returns a write's changes for one shard: those of the data behind the others, which replace or create objects.
     */
    private static List<ObjectChange> ofShard(
            List<ObjectChange> changes, ObjectId object, List<List<ObjectChange>> shards, int shard) {
        List<ObjectChange> all = new ArrayList<>(changes.size() + 1);
        for (ObjectChange change : changes) {
            if (!StripeUpdate.isOfData(change)) {
                all.add(shards.isEmpty() ? change : ShardPosition.stamp(change, shard));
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
            int epoch, List<LoggedChange> steps, Prepared prepared, FastInfo info, EVersion trimTo, Runnable durable) {
        PgWrite write = PgWrite.of(steps, info);
        Encoded data = prepared instanceof Encoded encoded ? encoded : Encoded.NOTHING;
        long tid = queue.add(write, () -> {
            durable.run();
            settleLater();
        });
        for (PgShard other : queue.others()) {
            PgWrite theirs = write.with(ofShard(write.changes(), data.object, data.shards, other.shard()))
                    .forMember(group, other);
            group.send(other.osd(), queue.message(tid, epoch, theirs, trimTo, other, queue.lastDurable()));
        }
        List<ObjectChange> changes =
                ofShard(write.changes(), data.object, data.shards, group.self().shard());
        // A lost object is deleted without preparation, even if its record is damaged. That cannot be undone.
        boolean canUndo = prepared instanceof Encoded || store.unchangeable(collection, touching(changes)) == null;
        UndoableWrite own = canUndo
                ? UndoableWrite.of(write.newest().version(), changes, data.old)
                : new UndoableWrite(changes, List.of());
        Transaction transaction = new Transaction().addAll(collection, own.changes());
        group.rollbacks().trim(queue.lastDurable(), transaction);
        group.rollbacks().add(write.newest().version(), own.undo());
        EVersion complete = group.appendAsPrimary(write.records(), trimTo, transaction);
        store.submit(transaction, () -> queue.committedHere(tid, complete));
    }

    @Override
    public void replicate(OsdRepOp message, int epoch) {
        PgWrite write = applied.decode(message);
        group.lookUp(() -> group.canApply(touching(write.changes())), applies -> {
            if (applies) {
                group.<Optional<Map<ObjectId, OldObject>>>await(
                        done -> OldObject.read(
                                store, collection, this::sizeHere, existing(write), write.changes(), done::accept),
                        before -> apply(message, epoch, write, before));
            } else {
                apply(message, epoch, write, Optional.empty());
            }
        });
    }

    /** Returns the size that this OSD's shard of an object should have. */
    private long sizeHere(ObjectInfo info) {
        return layout.shardSize(group.self().shard(), info.size());
    }

    /** Returns the objects that existed before a write, according to its log entries. */
    private static Set<ObjectId> existing(PgWrite write) {
        Set<ObjectId> existing = new HashSet<>();
        for (LogRecord record : write.records()) {
            if (!record.entry().priorVersion().equals(EVersion.ZERO)
                    && !record.entry().isClone()) {
                existing.add(record.entry().object());
            }
        }
        return existing;
    }

    /**
     * Returns changes that need the records of all changed objects to be readable: even an object that is removed is
     * preserved first.
     */
    private static List<ObjectChange> touching(List<ObjectChange> changes) {
        List<ObjectChange> all = new ArrayList<>(changes.size() + 1);
        changes.forEach(change -> all.add(new ObjectChange.Touch(change.changed())));
        all.addAll(changes);
        return all;
    }

    /** @param before the state before the write, or an empty result if this OSD's shard of an object is damaged */
    private void apply(OsdRepOp message, int epoch, PgWrite write, Optional<Map<ObjectId, OldObject>> before) {
        EVersion version = write.newest().version();
        UndoableWrite own = before.map(old -> UndoableWrite.of(version, write.changes(), old))
                .orElse(UndoableWrite.NONE);
        if (before.isEmpty()) {
            group.isDamagedHere(write.changes());
        }
        Transaction transaction = new Transaction().addAll(collection, own.changes());
        Transaction trimmed = new Transaction();
        group.rollbacks().trim(message.minLastCompleteOndisk(), trimmed);
        group.rollbacks().add(version, own.undo());
        EVersion complete = group.appendAsReplica(write.records(), message.trimTo(), transaction);
        transaction.addAll(trimmed.ops());
        applied.submit(message, epoch, transaction, before.isPresent(), complete);
    }

    @Override
    public void acknowledged(OsdRepOpReply reply) {
        queue.acknowledged(reply);
    }
}

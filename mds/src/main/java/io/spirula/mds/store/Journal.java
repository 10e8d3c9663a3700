package io.spirula.mds.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Reactor;
import io.spirula.common.invariant.Invariant;
import io.spirula.common.message.op.ObjectOp;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The write-ahead log of a rank's changes to the omap tables in the metadata pool. Ceph: MDLog.
 *
 * <p>Changes gather in the open batch, which is written atomically, so the changes of one reactor task are durable
 * together. One batch is in flight at a time. Batches have rising numbers, by which callers wait for them. A batch is
 * written after a short delay, or immediately after {@link #hurry}.
 *
 * <p>A replay notices a lost end of the journal in two ways. The object of a segment exists before anything refers to
 * it, and the head object follows the end within {@link #HEAD_DELAY}.
 *
 * <p>A batch holds each changed inode once. One that is larger than a segment is written in parts, and takes effect
 * only with its last part. A checkpoint is written for each full segment, and changes wait if the checkpoints fall 16
 * segments behind. It deletes the objects {@code inodes.N} and {@code retained.N} that it has emptied, on the condition
 * that no other rank has changed their version.
 */
public final class Journal {
    private static final Duration DELAY = Duration.ofMillis(25);
    private static final Duration HEAD_DELAY = Duration.ofSeconds(2);

    /** The longest time for which a change is only in the journal. It limits what the loss of the journal costs. */
    private static final Duration CHECKPOINT_DELAY = Duration.ofMinutes(1);

    private static final int BATCH_BYTES = 1 << 20;
    private static final int MAX_SEGMENTS = 16;

    /** An object in memory that is encoded once for each batch in which it has changed. */
    public interface Journalable {
        /** Puts the object's current state into the journal. */
        void save(Journal journal);
    }

    private final Reactor reactor;
    private final MetadataPoolIo pool;
    private final long segmentBytes;

    /** The segments whose changes have not been checkpointed to the omap tables yet. The last one is being written. */
    final Deque<JournalSegment> segments = new ArrayDeque<>();

    private final List<Journalable> unsaved = new ArrayList<>();
    private final NavigableMap<Long, List<Runnable>> waiters = new TreeMap<>();
    private final NavigableMap<Long, List<Runnable>> checkpointWaiters = new TreeMap<>();
    private final JournalBatchAssembler split = new JournalBatchAssembler();
    private Encoder changes = new Encoder();

    /** The extra bytes that callers have announced with {@link #expect} for the open batch. */
    private long expectedBytes;

    private long open = 1;
    private long durable;

    /** The number of the oldest segment that may still get writes, and so cannot be checkpointed yet. */
    private long incomplete;

    /** The length of the durable batches in the segment {@link #incomplete}. */
    private long durableBytes;

    /** The head object as this daemon has last read it. */
    private JournalHead replayedHead = new JournalHead(0, 0, 0);

    /** Whether this daemon has taken the journal over. Until then it only reads. */
    private boolean isWriter;

    private boolean used;
    private boolean hurried;
    private boolean rolling;
    private boolean isNew;
    private boolean isHeadDue;

    /** Whether a checkpoint or another write of the head object is in flight. */
    private boolean checkpointing;

    public Journal(Reactor reactor, MetadataPoolIo pool, long segmentBytes) {
        this.reactor = reactor;
        this.pool = pool;
        this.segmentBytes = segmentBytes;
    }

    /** Returns the rank whose changes the journal holds. */
    public int rank() {
        return pool.rank();
    }

    /**
     * Creates the journal of a new rank by writing its head object, unless that exists. If only the head object is
     * missing, the new one points to the oldest surviving segment.
     */
    public void create(Runnable then) {
        pool.read(pool.head(), RadosOpFactory.readFrom(0), head -> {
            if (!head.isEmpty()) {
                then.run();
                return;
            }
            pool.numbers(pool.journalPrefix(), found -> {
                long first = JournalSalvage.startOfLastRun(found);
                Runnable writeHead = () -> pool.writeHead(new JournalHead(first, first, 0), then);
                isNew = found.isEmpty();
                if (isNew) {
                    createSegment(first, writeHead);
                } else {
                    writeHead.run();
                }
            });
        });
    }

    /** Returns whether {@link #create} has found nothing of an earlier journal. */
    public boolean isNew() {
        return isNew;
    }

    private void createSegment(long number, Runnable then) {
        pool.write(pool.segment(number), List.of(RadosOpFactory.write(0, JournalSegment.OPENING)), then);
    }

    /** Adds the segment that takes the next changes. The caller creates its object. */
    private void addSegment(long number) {
        segments.add(new JournalSegment(number));
        segments.getLast().lengthBytes = JournalSegment.OPENING.size();
    }

    /**
     * Cleans up the ranks above 0 that an earlier file system or {@code fs reset} has left in the metadata pool:
     * applies their journals to the omap tables, and removes their subtree records. The order of the ranks does not
     * matter, because no two journals have changes of the same omap key.
     *
     * @param known the ranks that need a journal afterwards, even if nothing is left of them
     * @param skipsDamage whether to apply the intact batches of a damaged journal, instead of stopping the rank
     */
    public void dissolveHigherRanks(Set<Integer> known, boolean skipsDamage, Runnable then) {
        BiConsumer<MetadataPoolIo, Runnable> dissolve =
                (other, done) -> new Journal(reactor, other, segmentBytes).dissolve(skipsDamage, done);
        pool.higherRanks(known, ranks -> AsyncForEach.run(1, ranks.iterator(), dissolve, then));
    }

    private void dissolve(boolean skipsDamage, Runnable then) {
        Runnable empty = () -> {
            drop(new OmapTable(OmapTable.Kind.SUBTREES, rank()));
            flush(then);
        };
        if (skipsDamage) {
            salvage(damage -> empty.run());
        } else {
            create(() -> catchUp(() -> takeOver(empty)));
        }
    }

    /** Reads the journals of the ranks above 0, which must not be running, and describes their damage. */
    public void inspectHigherRanks(Set<Integer> known, Consumer<List<String>> then) {
        List<String> damage = new ArrayList<>();
        BiConsumer<MetadataPoolIo, Runnable> inspect = (other, done) -> JournalSalvage.read(other, found -> {
            damage.addAll(found.damage);
            done.run();
        });
        pool.higherRanks(known, ranks -> AsyncForEach.run(1, ranks.iterator(), inspect, () -> then.accept(damage)));
    }

    /**
     * Replays the intact batches of a journal whose previous writer was fenced, and becomes its writer. The damaged
     * objects stay until the first new batch is durable, so a note of the damage in that batch cannot get lost.
     *
     * @param then gets a description of each damaged place
     */
    public void salvage(Consumer<List<String>> then) {
        segments.clear();
        split.forget();
        JournalSalvage.read(pool, found -> {
            if (found.damage.isEmpty()) {
                catchUp(() -> takeOver(() -> then.accept(List.of())));
                return;
            }
            long next = found.unusedNumber();
            segments.addAll(found.segments.isEmpty() ? List.of(new JournalSegment(next - 1)) : found.segments);
            addSegment(next);
            createSegment(next, () -> {
                isWriter = true;
                then.accept(found.damage);
            });
        });
    }

    /** Reads the batches that another daemon has written since the last call. */
    public void catchUp(Runnable then) {
        Invariant.check(!isWriter, "the writer of a journal does not replay it", rank());

        pool.readHead(head -> {
            long first = head.firstSegment();
            replayedHead = head;
            segments.removeIf(segment -> segment.number < first);
            split.trim(first);
            if (segments.isEmpty()) {
                segments.add(new JournalSegment(first));
            }
            readOn(then);
        });
    }

    private void readOn(Runnable then) {
        JournalSegment last = segments.getLast();
        pool.read(pool.segment(last.number), RadosOpFactory.readFrom(last.lengthBytes), batches -> {
            if (last.replay(batches, split)) {
                segments.add(new JournalSegment(last.number + 1));
                readOn(then);
            } else {
                then.run();
            }
        });
    }

    /** Becomes the writer of a journal that was read to its end after the previous writer was fenced. */
    public void takeOver(Runnable then) {
        JournalSegment last = segments.getLast();
        pool.read(pool.segment(last.number), RadosOpFactory.STAT, stat -> {
            // A daemon in standby-replay may have read batches that are lost by now.
            if (sizeIn(stat) == 0 || sizeIn(stat) != last.lengthBytes || replayedHead.isBeyond(last)) {
                throw new MalformedInput("it is missing, unreadable or too short");
            }
            pool.read(pool.segment(last.number + 1), RadosOpFactory.STAT, next -> {
                if (sizeIn(next) > JournalSegment.OPENING.size()) {
                    throw new MalformedInput("it follows " + pool.segment(last.number) + ", which is too short");
                }
                Invariant.check(!isWriter, "a journal is taken over once", rank());
                isWriter = true;
                incomplete = last.number;
                durableBytes = last.lengthBytes;
                split.forget();
                // The previous writer may have stopped between moving the head and removing the segment.
                deleteSegment(segments.getFirst().number - 1, this::checkpoint);
                writeHeadLater();
                checkpointLater();
                then.run();
            });
        });
    }

    private static long sizeIn(Bytes stat) {
        return stat.isEmpty() ? 0 : new Decoder(stat).u64();
    }

    private void deleteSegment(long number, Runnable then) {
        pool.write(pool.segment(number), List.of(RadosOpFactory.DELETE), then);
    }

    public void put(OmapTable table, Bytes key, Bytes value) {
        add(JournalSegment.PUT, table, key, value);
    }

    public void remove(OmapTable table, Bytes key) {
        add(JournalSegment.REMOVE, table, key, Bytes.EMPTY);
    }

    public void drop(OmapTable table) {
        add(JournalSegment.DROP, table, Bytes.EMPTY, Bytes.EMPTY);
    }

    private void add(int change, OmapTable table, Bytes key, Bytes value) {
        segments.getLast().apply(change, table, key, value);
        JournalSegment.encode(change, table, key, value, changes);
        use();
    }

    /**
     * Encodes a dirty object into the open batch when that batch is submitted. Callers call this once for each batch.
     */
    public void saveLater(Journalable object) {
        unsaved.add(object);
        use();
    }

    /**
     * Adds to the estimated size of the open batch, for an unusually large object that is passed to {@link #saveLater}.
     */
    public void expect(long bytes) {
        expectedBytes += bytes;
    }

    private void use() {
        Invariant.check(isWriter, "only the writer changes a journal", rank());

        if (!used) {
            used = true;
            long batch = open;
            reactor.schedule(DELAY, () -> hurry(batch));
        } else if (!hurried && isLarge(1)) {
            hurry(open);
        }
    }

    private boolean isLarge(int times) {
        return changes.size() + 256L * unsaved.size() + expectedBytes > (long) times * BATCH_BYTES;
    }

    /** Returns the number of the batch that takes the next change. */
    public long openBatch() {
        return open;
    }

    /** Returns the number of the batch with the newest change. */
    public long newestBatch() {
        return used ? open : open - 1;
    }

    public boolean isDurable(long batch) {
        return batch <= durable;
    }

    /** Runs a task when a journal batch is durable, or immediately if it already is. */
    public void whenDurable(long batch, Runnable task) {
        Invariant.check(batch <= open, "no task waits for a batch that has not begun", batch);

        if (isDurable(batch)) {
            task.run();
        } else {
            waiters.computeIfAbsent(batch, b -> new ArrayList<>()).add(task);
        }
    }

    /** Writes all changes so far without delay, and then runs a task. */
    public void sync(Runnable task) {
        hurry(newestBatch());
        whenDurable(newestBatch(), task);
    }

    /**
     * Submits the open journal batch without the usual delay, as soon as the queued reactor tasks have added their
     * changes.
     */
    public void hurry(long batch) {
        if (batch == open && used && !hurried) {
            hurried = true;
            reactor.execute(this::write);
        }
    }

    /** Returns whether changes have to wait until the OSDs have caught up. */
    public boolean isBehind() {
        return segments.size() > MAX_SEGMENTS || isLarge(4);
    }

    /** Runs a task when the journal, which is behind, has made progress. */
    public void whenAdvanced(Runnable task) {
        if (segments.size() > MAX_SEGMENTS) {
            checkpointWaiters
                    .computeIfAbsent(segments.getFirst().number, n -> new ArrayList<>())
                    .add(task);
        } else {
            sync(task);
        }
    }

    /** Checkpoints all changes so far to the omap tables, and then runs a task. */
    public void flush(Runnable task) {
        checkpointWaiters
                .computeIfAbsent(segments.getLast().number, n -> new ArrayList<>())
                .add(task);
        rolling = true;
        use();
        hurry(open);
    }

    /** Returns the number of batches that this daemon has read from the journal. */
    public long replayedCount() {
        return split.applied();
    }

    public int segmentCount() {
        return segments.size();
    }

    private void write() {
        if (!hurried || durable < open - 1) {
            return;
        }
        unsaved.forEach(object -> object.save(this));
        unsaved.clear();
        expectedBytes = 0;
        Bytes all = changes.toBytes();
        List<Consumer<Runnable>> writes = new ArrayList<>(1);
        int at = 0;
        do {
            int length = (int) Math.min(all.size() - at, segmentBytes);
            int position = (at == 0 ? JournalBatchAssembler.FIRST : 0)
                    | (at + length == all.size() ? JournalBatchAssembler.LAST : 0);
            writes.add(append(all.slice(at, length), position));
            at += length;
        } while (at < all.size());
        changes = new Encoder(4096);
        used = false;
        hurried = false;
        rolling = false;
        open++;
        AsyncForEach.run(1, writes.iterator(), Consumer::accept, this::written);
    }

    /** Reserves space in the current segment for a batch or a part of one, and returns the function that writes it. */
    private Consumer<Runnable> append(Bytes part, int position) {
        JournalSegment segment = segments.getLast();
        boolean isLast = rolling || segment.lengthBytes + part.size() >= segmentBytes;
        Bytes batch = JournalSegment.batch(part, position, isLast);
        ObjectOp append = RadosOpFactory.write(segment.lengthBytes, batch);
        segment.lengthBytes += batch.size();
        Consumer<Runnable> write = done -> pool.append(pool.segment(segment.number), append, done, this::bypass);
        if (!isLast) {
            return write;
        }
        addSegment(segment.number + 1);
        return done -> createSegment(segment.number + 1, () -> write.accept(done));
    }

    /**
     * Handles the loss of the object to which the batch in flight was written. The segments in memory still have all
     * changes, so a checkpoint of them makes that batch durable and the journal whole again.
     */
    private void bypass() {
        unsaved.forEach(object -> object.save(this)); // The last segment has a part of the open batch already.
        long last = segments.getLast().number;
        // A flush must not end before the journal can be replayed again.
        List<Runnable> waiting = new ArrayList<>();
        waiting.add(this::written);
        checkpointWaiters.values().forEach(waiting::addAll);
        checkpointWaiters.clear();
        checkpointWaiters.put(last, waiting);
        addSegment(last + 1);
        createSegment(last + 1, () -> {
            incomplete = last + 1;
            durableBytes = JournalSegment.OPENING.size();
            checkpoint();
        });
    }

    private void written() {
        Invariant.check(durable == open - 2, "one batch is in flight at a time", durable);

        durable++;
        incomplete = segments.getLast().number;
        durableBytes = segments.getLast().lengthBytes;
        writeHeadLater();
        checkpointLater();
        run(waiters.remove(durable));
        write();
        checkpoint();
    }

    private void writeHeadLater() {
        if (isHeadDue) {
            return;
        }
        isHeadDue = true;
        reactor.schedule(HEAD_DELAY, () -> {
            isHeadDue = false;
            if (checkpointing) {
                writeHeadLater();
                return;
            }
            checkpointing = true;
            pool.writeHead(new JournalHead(segments.getFirst().number, incomplete, durableBytes), () -> {
                checkpointing = false;
                checkpoint();
            });
        });
    }

    private void checkpointLater() {
        JournalSegment segment = segments.getLast();
        if (!segment.isCheckpointScheduled && !segment.tables.isEmpty()) {
            segment.isCheckpointScheduled = true;
            long number = segment.number;
            reactor.schedule(CHECKPOINT_DELAY, () -> {
                if (segments.getLast().number == number) {
                    flush(() -> {});
                }
            });
        }
    }

    private void checkpoint() {
        JournalSegment oldest = segments.getFirst();
        if (!checkpointing && oldest.number < incomplete) {
            checkpointing = true;
            JournalCheckpoint.run(pool, oldest, segmentBytes, () -> {
                long next = segments.stream().skip(1).findFirst().orElseThrow().number;
                pool.writeHead(
                        new JournalHead(next, incomplete, durableBytes),
                        () -> deleteSegment(oldest.number, () -> trimmed(oldest)));
            });
        }
    }

    private void trimmed(JournalSegment oldest) {
        checkpointing = false;
        Invariant.check(segments.removeFirst() == oldest, "segments are trimmed in their order", oldest.number);
        Invariant.check(!segments.isEmpty(), "the open segment is never trimmed", oldest.number);

        run(checkpointWaiters.remove(oldest.number));
        checkpoint();
    }

    private static void run(@Nullable List<Runnable> tasks) {
        if (tasks != null) {
            tasks.forEach(Runnable::run);
        }
    }
}

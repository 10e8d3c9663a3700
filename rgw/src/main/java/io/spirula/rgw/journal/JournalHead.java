package io.spirula.rgw.journal;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.env.ClockGuard;
import io.spirula.rgw.store.CheckedBytes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The head of a journal in one pool.
 *
 * @param incarnation a random number, which tells the head from an earlier one that was lost or removed
 * @param sequence the number of the last append
 * @param segments from the oldest to the newest
 */
record JournalHead(
        long incarnation, long sequence, JournalStatus status, List<Segment> segments, List<LooseRun> loose) {
    private static final Codec<JournalHead> CODEC = Codec.struct(
            1,
            1,
            (head, out) -> out.u64(head.incarnation)
                    .u64(head.sequence)
                    .put(JournalStatus.CODEC, head.status)
                    .list(head.segments, Segment.CODEC::encode)
                    .list(
                            head.loose,
                            (run, o) -> o.string(run.id)
                                    .u64(run.lastInput)
                                    .time(run.leasedUntil)
                                    .u64(run.pieces)),
            (in, version) -> new JournalHead(
                    in.u64(),
                    in.u64(),
                    in.get(JournalStatus.CODEC),
                    in.list(Segment.CODEC::decode),
                    in.list(i -> new LooseRun(i.string(), i.u64(), i.time(), i.u64()))));

    /** The limits from which the batches move to a run. */
    private static final int MAX_BATCHES = 64;

    private static final int MAX_BATCH_BYTES = 512 << 10;

    /** The number of runs of similar sizes that are merged. */
    private static final int FAN_IN = 4;

    /**
     * A run that is no segment: it is being written, or is to be removed.
     *
     * @param lastInput the sequence of the newest segment that it will replace
     * @param pieces its number of pieces if it is to be removed; otherwise {@link #WRITING}
     */
    record LooseRun(String id, long lastInput, Instant leasedUntil, long pieces) {
        static final long WRITING = -1;

        static LooseRun dead(String id, long pieces) {
            return new LooseRun(id, 0, Instant.EPOCH, pieces);
        }

        boolean isLeased(Instant now) {
            return pieces == WRITING && ClockGuard.isPending(leasedUntil, JournalCompaction.LEASE, now);
        }
    }

    static JournalHead fromBytes(Bytes stored) {
        return CODEC.fromBytes(CheckedBytes.verified(stored));
    }

    Bytes toBytes() {
        return CheckedBytes.withChecksum(CODEC.toBytes(this));
    }

    JournalHead with(JournalStatus other) {
        return new JournalHead(incarnation, sequence, other, segments, loose);
    }

    JournalHead appended(Bytes batch, List<JournalEntry> entries) {
        long transients = entries.stream().filter(JournalEntry::isTransient).count();
        Segment last = new Segment(
                sequence + 1,
                entries.size(),
                transients,
                Collections.max(entries, Comparator.comparing(JournalEntry::time))
                        .time(),
                batch,
                "",
                1);
        return new JournalHead(
                incarnation,
                sequence + 1,
                status,
                Stream.concat(segments.stream(), Stream.of(last)).toList(),
                loose);
    }

    boolean isWriting(String run) {
        return loose.stream().anyMatch(other -> other.id.equals(run) && other.pieces == LooseRun.WRITING);
    }

    boolean hasSegment(String run) {
        return segments.stream().anyMatch(segment -> segment.run().equals(run));
    }

    /** Returns this head with a loose run, in place of one with the same id. */
    JournalHead with(LooseRun run) {
        return new JournalHead(
                incarnation,
                sequence,
                status,
                segments,
                Stream.concat(without(run.id).loose.stream(), Stream.of(run)).toList());
    }

    JournalHead without(String run) {
        return new JournalHead(
                incarnation,
                sequence,
                status,
                segments,
                loose.stream().filter(other -> !other.id.equals(run)).toList());
    }

    /** Returns this head with other segments in place of some consecutive ones, whose runs are then to be removed. */
    JournalHead replaced(List<Segment> inputs, List<Segment> outputs) {
        List<Segment> all = new ArrayList<>(segments);
        int first = inputs.isEmpty() ? 0 : all.indexOf(inputs.getFirst());
        all.subList(first, first + inputs.size()).clear();
        all.addAll(first, outputs);
        Stream<LooseRun> dead = inputs.stream()
                .filter(input -> !input.isBatch())
                .map(input -> LooseRun.dead(input.run(), input.pieces()));
        return new JournalHead(
                incarnation,
                sequence,
                status,
                all,
                Stream.concat(loose.stream(), dead).toList());
    }

    /** Returns the segments that a checkpoint from the index replaces if it has begun after an append. */
    List<Segment> upTo(long append) {
        return segments.stream().filter(segment -> segment.sequence() <= append).toList();
    }

    int batchBytes() {
        return batchBytesOf(segments);
    }

    private static int batchBytesOf(List<Segment> segments) {
        return segments.stream().mapToInt(segment -> segment.batch().size()).sum();
    }

    /**
     * Returns the newest segments if their merge is due, and otherwise none. They are all segments once the newer ones
     * have as many entries as the oldest, so the journal stays within about twice the size of its checkpoint.
     *
     * @param spills whether to move the batches to a run however few they are
     */
    List<Segment> dueForMerge(Instant now, boolean spills) {
        long taken = loose.stream()
                .filter(run -> run.isLeased(now))
                .mapToLong(LooseRun::lastInput)
                .max()
                .orElse(-1);
        List<Segment> free =
                segments.stream().filter(segment -> segment.sequence() > taken).toList();
        List<Segment> batches = free.stream().filter(Segment::isBatch).toList();
        if (batches.isEmpty() || !spills && batches.size() < MAX_BATCHES && batchBytesOf(batches) < MAX_BATCH_BYTES) {
            return List.of();
        }
        if (free.size() == segments.size()
                && entriesOf(free) >= 2 * free.getFirst().entries()) {
            return free;
        }
        int first = free.indexOf(batches.getFirst());
        while (first >= FAN_IN - 1
                && free.get(first - FAN_IN + 1).entries() < FAN_IN * entriesOf(free.subList(first, free.size()))) {
            first -= FAN_IN - 1;
        }
        return free.subList(first, free.size());
    }

    static long entriesOf(List<Segment> segments) {
        return segments.stream().mapToLong(Segment::entries).sum();
    }
}

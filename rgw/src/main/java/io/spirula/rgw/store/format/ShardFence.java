package io.spirula.rgw.store.format;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.LruMap;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Keeps programs of release 0.1 from changing the shards of one pool, even if they were paused while the store's format
 * was raised. Each change of a shard compares the shard's stored state. Each write of a later release leaves a mark on
 * that state, so the comparisons of release 0.1 fail in every shard that may hold anything new.
 */
public final class ShardFence {
    private static final Bytes MARK = Bytes.of("<format 0.2>");
    private static final int KNOWN_SHARDS = 10_000;

    /** The access to a marked shard that fails in release 0.1. */
    public enum Blocks {
        /** The mark follows the state, where readers ignore it. A repair would discard an unreadable index shard. */
        WRITES,
        /** The mark precedes the state, so that readers report a table of a newer release. */
        READS_AND_WRITES
    }

    /** The mark of a shard, as one write expects and leaves it. */
    public enum Mark {
        /** The write itself adds the mark, because a full pool may accept only writes that free space. */
        ADDED,
        PRESENT
    }

    private final Blocks blocks;
    private final Map<Bytes, Boolean> marked = new LruMap<>(KNOWN_SHARDS);

    public ShardFence(Blocks blocks) {
        this.blocks = blocks;
    }

    /** Returns a stored state without its mark. */
    public Bytes read(Bytes object, Bytes stored) {
        int size = stored.size() - MARK.size();
        boolean isSuffix = blocks == Blocks.WRITES;
        if (size < 0 || !stored.slice(isSuffix ? size : 0, MARK.size()).equals(MARK)) {
            marked.remove(object);
            return stored;
        }
        marked.put(object, true);
        return stored.slice(isSuffix ? 0 : MARK.size(), size);
    }

    /** Returns whether a shard had the mark when it was last read or written. */
    public boolean isMarked(Bytes object) {
        return marked.containsKey(object);
    }

    /** Returns whether any shard of the pool is known to have the mark. */
    public boolean hasSeenMark() {
        return !marked.isEmpty();
    }

    /** Returns the form in which a shard stores its state. */
    public Bytes withMark(Bytes state) {
        return Bytes.concat(blocks == Blocks.WRITES ? List.of(state, MARK) : List.of(MARK, state));
    }

    /**
     * Runs a write that compares a shard's state, with or without a mark. Returns whether its comparisons held.
     *
     * @param write sends the write
     */
    public CompletableFuture<Boolean> write(Bytes object, Function<Mark, CompletableFuture<Boolean>> write) {
        if (marked.containsKey(object)) {
            return write.apply(Mark.PRESENT);
        }
        // The last try expects the mark, because another gateway may add it at any time.
        List<Mark> tries = List.of(Mark.PRESENT, Mark.ADDED, Mark.PRESENT);
        return AsyncLoop.retry(number -> write.apply(tries.get(number)).thenApply(held -> {
            if (held) {
                marked.put(object, true);
            }
            return AttemptOutcome.doneIf(held || number == tries.size() - 1, held);
        }));
    }
}

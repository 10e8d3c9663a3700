package io.spirula.rgw.store.format;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.LruMap;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Keeps programs of earlier releases from changing the shards of one pool, even if they were paused while the store's
 * format was raised. Each change of a shard compares the shard's stored state. Each write leaves the mark of the
 * current format on that state, so the comparisons of earlier releases fail in every shard that may hold anything new.
 */
public final class ShardFence {
    private static final int KNOWN_SHARDS = 10_000;

    /** The access to a marked shard that fails in earlier releases. */
    public enum Blocks {
        /** The mark follows the state, where readers ignore it. A repair would discard an unreadable index shard. */
        WRITES,
        /** The mark precedes the state, so that readers report a table of a newer release. */
        READS_AND_WRITES
    }

    /** The mark on a stored state. A write replaces it only with a later one. */
    public enum Mark {
        NONE(""),
        FORMAT_0_2("<format 0.2>"),
        CURRENT("<format " + FormatRecord.CURRENT + ">");

        private final String text;

        Mark(String text) {
            this.text = text;
        }
    }

    private static final List<Mark> MARKS = List.of(Mark.values());
    private static final List<Bytes> TEXTS =
            MARKS.stream().map(mark -> Bytes.of(mark.text)).toList();

    private final Blocks blocks;
    private final Map<Bytes, Mark> known = new LruMap<>(KNOWN_SHARDS);

    public ShardFence(Blocks blocks) {
        this.blocks = blocks;
    }

    /** Returns a stored state without its mark. */
    public Bytes read(Bytes object, Bytes stored) {
        boolean isSuffix = blocks == Blocks.WRITES;
        for (int i = MARKS.size() - 1; ; i--) { // Every state matches the empty mark.
            Bytes text = TEXTS.get(i);
            int size = stored.size() - text.size();
            if (size >= 0 && stored.slice(isSuffix ? size : 0, text.size()).equals(text)) {
                known.put(object, MARKS.get(i));
                return stored.slice(isSuffix ? 0 : text.size(), size);
            }
        }
    }

    /** Returns whether a shard had the current mark when it was last read or written. */
    public boolean isMarked(Bytes object) {
        return known.get(object) == Mark.CURRENT;
    }

    /** Returns whether any shard of the pool is known to have the current mark. */
    public boolean hasSeenMark() {
        return known.containsValue(Mark.CURRENT);
    }

    /** Returns the form in which a shard with a mark stores its state. */
    public Bytes stored(Bytes state, Mark mark) {
        Bytes text = TEXTS.get(MARKS.indexOf(mark));
        return Bytes.concat(blocks == Blocks.WRITES ? List.of(state, text) : List.of(text, state));
    }

    /**
     * Runs a write that compares a shard's state, whichever mark that has. Returns whether its comparisons held.
     *
     * @param readState passes the shard's stored state to {@link #read}
     * @param write sends the write that expects a mark. It must itself replace an earlier mark, because a full pool may
     *     accept only writes that free space.
     */
    public CompletableFuture<Boolean> write(
            Bytes object, Supplier<CompletableFuture<?>> readState, Function<Mark, CompletableFuture<Boolean>> write) {
        Mark mark = known.get(object);
        if (mark == Mark.CURRENT) {
            return write.apply(mark);
        }
        if (mark != null) {
            return writeFrom(mark, object, write);
        }
        return writeFrom(Mark.CURRENT, object, write)
                .thenCompose(held -> held
                        ? CompletableFuture.completedFuture(true)
                        : readState
                                .get()
                                .thenCompose(x -> writeFrom(known.getOrDefault(object, Mark.NONE), object, write)));
    }

    /** Tries a mark and then each later one, because another gateway may replace the mark at any time. */
    private CompletableFuture<Boolean> writeFrom(
            Mark first, Bytes object, Function<Mark, CompletableFuture<Boolean>> write) {
        List<Mark> tries = MARKS.subList(MARKS.indexOf(first), MARKS.size());
        return AsyncLoop.retry(number -> write.apply(tries.get(number)).thenApply(held -> {
            if (held) {
                known.put(object, Mark.CURRENT);
            }
            return AttemptOutcome.doneIf(held || number == tries.size() - 1, held);
        }));
    }
}

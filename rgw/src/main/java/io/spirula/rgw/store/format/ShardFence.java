package io.spirula.rgw.store.format;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.LruMap;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.rgw.store.StoreFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Keeps programs of release 0.1 from changing the shards of one pool, even if they were paused during the finalization
 * of an upgrade. Each change of a shard compares the shard's stored state. Each write in the format 0.2 leaves a mark
 * on that state, so the comparisons of release 0.1 fail in every shard that may hold anything new.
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
        ABSENT,
        /** The write itself adds the mark, because a full pool may accept only writes that free space. */
        ADDED,
        PRESENT
    }

    private final FormatGate gate;
    private final Blocks blocks;
    private final Map<Bytes, Boolean> marked = new LruMap<>(KNOWN_SHARDS);

    public ShardFence(FormatGate gate, Blocks blocks) {
        this.gate = gate;
        this.blocks = blocks;
    }

    /** Returns a stored state without its mark. A mark also tells the gate that the upgrade has been finalized. */
    public Bytes read(Bytes object, Bytes stored) {
        int size = stored.size() - MARK.size();
        boolean isSuffix = blocks == Blocks.WRITES;
        if (size < 0 || !stored.slice(isSuffix ? size : 0, MARK.size()).equals(MARK)) {
            marked.remove(object);
            return stored;
        }
        remember(object);
        return stored.slice(isSuffix ? 0 : MARK.size(), size);
    }

    /** Returns the form in which a new shard stores its state. */
    public Bytes initial(Bytes state) {
        return gate.format().includes(StoreFormat.V0_2) ? withMark(state) : state;
    }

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
        List<Mark> tries = gate.format().includes(StoreFormat.V0_2)
                ? List.of(Mark.PRESENT, Mark.ADDED, Mark.PRESENT)
                : List.of(Mark.ABSENT, Mark.PRESENT);
        return AsyncLoop.retry(number -> write.apply(tries.get(number)).thenApply(held -> {
            if (held && tries.get(number) != Mark.ABSENT) {
                remember(object);
            }
            return AttemptOutcome.doneIf(held || number == tries.size() - 1, held);
        }));
    }

    private void remember(Bytes object) {
        marked.put(object, true);
        gate.raise(StoreFormat.V0_2);
    }
}

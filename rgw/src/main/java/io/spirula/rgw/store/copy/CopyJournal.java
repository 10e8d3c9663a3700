package io.spirula.rgw.store.copy;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.FutureFailures;
import io.spirula.common.types.Errno;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.RadosException;
import io.spirula.librados.ReadOperation;
import io.spirula.librados.WriteOperation;
import io.spirula.rgw.store.StoreException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The changes that have not reached the data pool yet, and the state of the copy. They are in the omap of the object
 * that all gateways watch: a revocation needs that object in any case, and a full pool accepts changes of its omap.
 */
record CopyJournal(AsyncIoCtx io, Bytes object) {
    private static final Bytes PREFIX = Bytes.of("copy/");
    private static final Bytes END = Bytes.of("copy0");
    private static final Bytes FIELDS = Bytes.of("copy/field/");
    private static final Bytes ID = Bytes.of("copy/field/id");
    private static final Bytes KEY = Bytes.of("copy/field/key");
    private static final Bytes STATE = Bytes.of("copy/field/state");
    private static final Bytes SEQUENCE = Bytes.of("copy/field/sequence/");
    private static final Bytes CHANGES = Bytes.of("copy/change/");

    /** Far more than the number of rows, of which there is one for each kind of metadata. */
    private static final int MAX_FIELDS = 1000;

    private static final int PAGE = 32;

    /** The limits for the changes of one row. Older ones are dropped, so that the copy needs a new snapshot. */
    private static final int MAX_CHANGES = 10_000;

    private static final int MAX_BYTES = 64 << 20;

    /** The result of one atomic read: all fields, and one page of changes in the order of their rows and numbers. */
    record View(Map<Bytes, Bytes> fields, List<RowChange> changes, boolean more) {
        private static final View NONE = new View(Map.of(), List.of(), false);

        private Bytes field(Bytes name) {
            return fields.getOrDefault(name, Bytes.EMPTY);
        }

        boolean exists() {
            return fields.containsKey(ID);
        }

        /** Returns the key that encrypts the copy. */
        Bytes key() {
            return field(KEY);
        }

        CopyState state() {
            return exists() ? CopyState.CODEC.fromBytes(field(STATE)) : CopyState.INITIAL;
        }

        /** Returns the number of each row's latest change that may have been acknowledged. */
        Map<Bytes, Long> sequences() {
            Map<Bytes, Long> sequences = new TreeMap<>();
            fields.forEach((name, value) -> {
                if (name.startsWith(SEQUENCE)) {
                    sequences.put(name.slice(SEQUENCE.size(), name.size() - SEQUENCE.size()), new Decoder(value).u64());
                }
            });
            return sequences;
        }

        long sequence(Bytes row) {
            return sequences().getOrDefault(row, 0L);
        }
    }

    /** Reads the fields without any changes. */
    CompletableFuture<View> read() {
        return read(END);
    }

    /** Reads the fields and the changes that follow a change, or the first ones for null. */
    CompletableFuture<View> readChanges(@Nullable RowChange after) {
        return read(after == null ? Bytes.EMPTY : key(after.row(), after.sequence()));
    }

    private CompletableFuture<View> read(Bytes after) {
        ReadOperation read = new ReadOperation();
        var fields = read.omap(Bytes.EMPTY, FIELDS, MAX_FIELDS);
        var changes = read.omap(after, CHANGES, PAGE);
        return io.operate(object, read)
                .thenApply(result -> {
                    ReadOperation.OmapPage page = result.get(changes);
                    return new View(
                            result.get(fields).entries(),
                            page.entries().values().stream()
                                    .map(RowChange.CODEC::fromBytes)
                                    .toList(),
                            page.more());
                })
                .exceptionallyCompose(FutureFailures.orElse(RadosException.NotFound.class, View.NONE));
    }

    /** Creates the journal unless it exists. */
    CompletableFuture<Boolean> create(Bytes key, RandomGenerator random) {
        return io.create(object, false)
                .thenCompose(x -> write(new WriteOperation()
                        .compareOmap(Map.of(ID, Bytes.EMPTY))
                        .setOmap(Map.of(
                                ID,
                                number(random.nextLong()),
                                KEY,
                                key,
                                STATE,
                                CopyState.CODEC.toBytes(CopyState.INITIAL)))));
    }

    /** Fails all changes in flight, so that none is acknowledged that has only reached a lost table. */
    CompletableFuture<Boolean> fence(Bytes key, RandomGenerator random) {
        return write(new WriteOperation().compareOmap(Map.of(KEY, key)).setOmap(Map.of(ID, number(random.nextLong()))));
    }

    CompletableFuture<Void> clear() {
        return io.create(object, false)
                .thenCompose(x -> write(new WriteOperation().removeOmapRange(PREFIX, END)))
                .thenAccept(x -> {});
    }

    /**
     * Adds a committed change, unless another gateway has added it. If there is no space, stores only its number, so
     * that the row can change again. The copy then needs a new snapshot.
     *
     * @param before a view from before the change was committed, or read from its row
     */
    CompletableFuture<Void> append(View before, RowChange change) {
        Bytes row = change.row();
        if (before.sequence(row) >= change.sequence()) {
            return CompletableFuture.allOf();
        }
        Bytes field = Bytes.concat(List.of(SEQUENCE, row));
        Bytes value = RowChange.CODEC.toBytes(change);
        Supplier<WriteOperation> count = () -> new WriteOperation()
                .compareOmap(Map.of(ID, before.field(ID), field, before.field(field)))
                .setOmap(Map.of(field, number(change.sequence())));
        WriteOperation write = count.get()
                .removeOmap(List.of(key(row, change.sequence() - MAX_CHANGES)))
                .setOmap(Map.of(key(row, change.sequence()), value));
        int kept = MAX_BYTES / value.size();
        if (kept < MAX_CHANGES && kept < change.sequence()) {
            write.removeOmapRange(key(row, 0), key(row, change.sequence() - kept));
        }
        return write(write)
                .exceptionallyCompose(error -> Futures.cause(error) instanceof RadosException e
                                && (e.errno() == Errno.ENOSPC || e.errno() == Errno.EDQUOT)
                        ? write(count.get())
                        : CompletableFuture.failedFuture(error))
                .thenCompose(held -> held
                        ? CompletableFuture.allOf()
                        : read().thenCompose(now -> {
                            if (!now.field(ID).equals(before.field(ID))) {
                                throw new StoreException("the gateway's metadata was recovered during a change");
                            }
                            return append(now, change);
                        }));
    }

    /** Removes the changes of a view. Returns false if the state has changed, because a new snapshot may need them. */
    CompletableFuture<Boolean> trim(View view) {
        return view.changes.isEmpty()
                ? completedFuture(true)
                : write(new WriteOperation()
                        .compareOmap(Map.of(STATE, view.field(STATE)))
                        .removeOmap(view.changes.stream()
                                .map(change -> key(change.row(), change.sequence()))
                                .toList()));
    }

    /** Replaces the state. Returns false if it has changed since. */
    CompletableFuture<Boolean> replace(CopyState before, CopyState after) {
        return write(new WriteOperation()
                .compareOmap(Map.of(STATE, CopyState.CODEC.toBytes(before)))
                .setOmap(Map.of(STATE, CopyState.CODEC.toBytes(after))));
    }

    private CompletableFuture<Boolean> write(WriteOperation write) {
        return CopyObjects.held(io.operate(object, write));
    }

    private static Bytes number(long value) {
        return new Encoder(Long.BYTES).u64(value).toBytes();
    }

    private static Bytes key(Bytes row, long sequence) {
        return Bytes.concat(List.of(CHANGES, row, Bytes.of("\0" + HexFormat.of().toHexDigits(sequence))));
    }
}

package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.LoopStep;
import io.spirula.common.types.Errno;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.ListedObject;
import io.spirula.librados.ObjectCursor;
import io.spirula.librados.OperationResult;
import io.spirula.librados.RawOperations;
import io.spirula.librados.ReadOperation;
import io.spirula.librados.Step;
import io.spirula.librados.WriteOperation;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.TableRevision;
import io.spirula.rgw.store.format.ShardFence;
import io.spirula.rgw.store.format.ShardFence.Mark;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardState;
import io.spirula.rgw.store.rados.omap.ShardWrite;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Reads and writes the omaps of table shards, which are objects in a RADOS pool.
 *
 * @param admission precedes each change, and fails while the store must keep its earlier format
 */
record RadosShardOmapStore(AsyncIoCtx io, ShardFence fence, Supplier<CompletableFuture<Void>> admission)
        implements ShardOmapStore {
    /**
     * The RADOS version of an index shard's object, used to check whether a cached listing is still current. Every
     * write raises the version, even a write that recreates a removed object.
     */
    private record RadosObjectRevision(AsyncIoCtx io, Bytes object, long number) implements TableRevision {
        @Override
        public CompletableFuture<Boolean> isCurrent() {
            ReadOperation op = new ReadOperation();
            op.stat();
            return io.operate(object, op)
                    .handle((result, error) ->
                            RadosErrors.succeeded(error, Errno.ENOENT) && result.version() == number);
        }
    }

    @Override
    public CompletableFuture<ReadResult> read(Bytes object, Collection<Bytes> keys) {
        List<Bytes> wanted = new ArrayList<>(keys);
        wanted.add(OmapKeys.STATE);
        ReadOperation op = new ReadOperation();
        Step<Map<Bytes, Bytes>> values = op.omapValues(wanted);
        return read(object, op, result -> {
            Map<Bytes, Bytes> found = result.get(values);
            return new ReadResult(stateIn(object, found), found);
        });
    }

    @Override
    public CompletableFuture<List<Page>> list(Bytes object, List<PageRequest> requests) {
        ReadOperation op = new ReadOperation();
        Step<Map<Bytes, Bytes>> state = op.omapValues(List.of(OmapKeys.STATE));
        List<Step<RawOperations.OmapPairs>> pages = new ArrayList<>();
        for (PageRequest wanted : requests) {
            pages.add(
                    RawOperations.omapPairs(op, wanted.after(), wanted.prefix(), Math.min(wanted.max(), MAX_ENTRIES)));
        }
        return read(object, op, result -> {
            ShardState shard = stateIn(object, result.get(state));
            TableRevision revision = new RadosObjectRevision(io, object, result.version());
            return pages.stream()
                    .map(result::get)
                    .map(found -> new Page(shard, found.pairs(), found.more(), revision, result.version()))
                    .toList();
        });
    }

    private <T> CompletableFuture<T> read(Bytes object, ReadOperation op, Function<OperationResult, T> decode) {
        return io.operate(object, op).handle((result, error) -> decode.apply(RadosErrors.translate(result, error)));
    }

    private ShardState stateIn(Bytes object, Map<Bytes, Bytes> values) {
        Bytes state = values.get(OmapKeys.STATE);
        if (state == null) {
            throw new StoreException.Damaged("the omap of a shard object has no state key");
        }
        try {
            return ShardState.decode(fence.read(object, state));
        } catch (MalformedInput | StoreException e) {
            throw new StoreException.Damaged("the state of a shard cannot be decoded: " + e.getMessage());
        }
    }

    @Override
    public CompletableFuture<Boolean> create(Bytes object, Map<Bytes, Bytes> omap) {
        return change(object, new WriteOperation().create(true).setOmap(withMark(omap, Mark.CURRENT)), Errno.EEXIST);
    }

    @Override
    public CompletableFuture<Boolean> write(Bytes object, ShardWrite write) {
        Bytes state = write.expected().get(OmapKeys.STATE);
        if (state == null) {
            return change(
                    object, withChanges(new WriteOperation().compareOmap(write.expected()), write), Errno.ECANCELED);
        }
        return fence.write(object, () -> readMark(object), mark -> {
            WriteOperation op = expecting(write.expected(), mark);
            if (write.expectedVersion() != 0) {
                op.assertVersion(write.expectedVersion());
            }
            if (mark != Mark.CURRENT) {
                op.setOmap(Map.of(OmapKeys.STATE, fence.stored(state, Mark.CURRENT)));
            }
            return change(object, withChanges(op, write), Errno.ECANCELED);
        });
    }

    private WriteOperation withChanges(WriteOperation op, ShardWrite write) {
        if (!write.removed().isEmpty()) {
            op.removeOmap(write.removed());
        }
        write.removedRanges().forEach(range -> op.removeOmapRange(range.from(), range.to()));
        write.batches().forEach(batch -> op.setOmap(withMark(batch, Mark.CURRENT)));
        return op;
    }

    @Override
    public CompletableFuture<Boolean> remove(Bytes object, ShardState state) {
        Map<Bytes, Bytes> expected = Map.of(OmapKeys.STATE, state.encode());
        return fence.write(
                object,
                () -> readMark(object),
                mark -> change(object, expecting(expected, mark).remove(), Errno.ECANCELED));
    }

    /** Reads a shard's state, from which the fence learns its mark. If the read fails, the fence tries all marks. */
    private CompletableFuture<?> readMark(Bytes object) {
        return state(object).exceptionally(x -> ShardState.INITIAL);
    }

    private WriteOperation expecting(Map<Bytes, Bytes> pairs, Mark mark) {
        return new WriteOperation().compareOmap(withMark(pairs, mark));
    }

    /** Returns omap pairs with the shard's state in its stored form. */
    private Map<Bytes, Bytes> withMark(Map<Bytes, Bytes> pairs, Mark mark) {
        Bytes state = pairs.get(OmapKeys.STATE);
        if (state == null) {
            return pairs;
        }
        Map<Bytes, Bytes> stored = new HashMap<>(pairs);
        stored.put(OmapKeys.STATE, fence.stored(state, mark));
        return stored;
    }

    @Override
    public CompletableFuture<Boolean> isEmpty(Bytes object) {
        return io.omap(object, Bytes.EMPTY, 1)
                .handle((page, error) -> RadosErrors.succeeded(error, Errno.EIO)
                        && page.entries().isEmpty());
    }

    @Override
    public CompletableFuture<Void> discard(Bytes object) {
        return change(object, new WriteOperation().remove(), Errno.ENOENT).thenAccept(removed -> {});
    }

    @Override
    public CompletableFuture<List<Bytes>> names(Predicate<String> wanted) {
        List<Bytes> names = new ArrayList<>();
        return AsyncLoop.iterate(
                ObjectCursor.START,
                cursor -> io.list(cursor, MAX_ENTRIES)
                        .handle(RadosErrors::translate)
                        .thenApply(page -> {
                            page.objects().stream()
                                    .map(ListedObject::name)
                                    .filter(name -> wanted.test(name.utf8()))
                                    .forEach(names::add);
                            return page.next().isEnd() ? LoopStep.last(names) : LoopStep.next(page.next());
                        }));
    }

    /**
     * Runs a write operation. Returns false if it fails with the errno {@code refusal}, or expects an older version.
     * Fails, instead of blocking, if the pool is full.
     */
    private CompletableFuture<Boolean> change(Bytes object, WriteOperation op, int refusal) {
        return admission
                .get()
                .thenCompose(x -> RawOperations.operate(io, object, op, OsdOp.FLAG_FULL_TRY)
                        .handle((result, error) -> (error == null || RadosErrors.errno(error) != Errno.ERANGE)
                                && RadosErrors.succeeded(error, refusal)));
    }
}

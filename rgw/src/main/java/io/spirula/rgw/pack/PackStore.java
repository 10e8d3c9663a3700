package io.spirula.rgw.pack;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.backtrace.Backtrace;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.store.AttributeChange;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads and writes packs. Needs a driver that keeps the attributes of blobs. */
public record PackStore(GatewayStore store) {
    private static final int PARALLEL_READS = 16;

    /** Writes a new pack durably, and returns its entries with their offsets. The two lists have the same order. */
    public CompletableFuture<List<PackEntry>> write(
            BlobAddress pack, String bucketId, long generation, List<PackEntry> entries, List<Bytes> bodies) {
        PackImage image = PackImage.of(entries, bodies);
        Map<String, Bytes> attributes = new TreeMap<>(Map.of(
                PackState.HEADER,
                header(bucketId, generation, entries.size(), image),
                Backtrace.SETTLED,
                Backtrace.SET,
                PackState.JOURNALED,
                Backtrace.SET));
        return store.writePiece(pack.place(), pack.id(), 0, image.data(), attributes)
                .thenApply(unused -> image.entries());
    }

    /**
     * Drops the bodies and the attributes of all slots except some, which needs no free space. The other slots must be
     * dead. Does nothing if the pack has been removed or shrunk since its state was read.
     */
    public CompletableFuture<Boolean> shrink(PackState pack, List<PackEntry> kept, List<Bytes> bodies) {
        PackState.Header old = pack.header();
        PackImage image = PackImage.of(kept, bodies);
        BitSet dead = new BitSet();
        dead.set(0, old.slots());
        kept.forEach(entry -> dead.clear(entry.number()));
        var change = new AttributeChange(
                Map.of(
                        PackState.HEADER,
                        PackState.Header.CODEC.toBytes(old),
                        Backtrace.RESTORED,
                        pack.backtrace().restored()),
                Map.of(
                        PackState.HEADER,
                        header(old.bucketId(), old.generation(), old.slots(), image),
                        PackState.DEAD + "dropped",
                        Bytes.wrap(dead.toByteArray())),
                pack.namesOf(dead));
        return driver().replacePiece(pack.address().place(), pack.address().id(), image.data(), change);
    }

    private static Bytes header(String bucketId, long generation, int slots, PackImage image) {
        return PackState.Header.CODEC.toBytes(new PackState.Header(
                bucketId,
                generation,
                slots,
                image.directoryBytes(),
                image.data().size()));
    }

    public CompletableFuture<Void> remove(BlobAddress pack) {
        return store.blobs(pack.place()).remove(pack.id(), 0, 1);
    }

    /** Removes a pack, unless one of its versions has been restored since its state was read. */
    public CompletableFuture<Boolean> remove(PackState pack) {
        return store.attributes()
                .removeFirstPiece(
                        pack.address().place(),
                        pack.address().id(),
                        Map.of(Backtrace.RESTORED, pack.backtrace().restored()));
    }

    /** Returns the state of a pack, if the pack exists. */
    public CompletableFuture<Optional<PackState>> state(BlobAddress pack) {
        return driver().attributes(pack.place(), pack.id())
                .thenApply(found -> found.containsKey(PackState.HEADER)
                        ? Optional.of(new PackState(pack, found))
                        : Optional.empty());
    }

    /**
     * Returns the entries of a pack, or none if it has been removed. Fails with {@link StoreException.Damaged} if
     * neither copy of the directory can be read.
     */
    public CompletableFuture<List<PackEntry>> directory(PackState pack) {
        PackState.Header header = pack.header();
        return directoryAt(pack, 0)
                .exceptionallyCompose(FutureFailures.on(
                        StoreException.Damaged.class,
                        () -> directoryAt(pack, header.length() - header.directoryBytes())))
                .exceptionallyCompose(error -> Futures.cause(error) instanceof StoreException.Damaged
                        ? directoryIfShrunk(pack, error)
                        : CompletableFuture.failedFuture(error))
                .exceptionallyCompose(FutureFailures.orElse(StoreException.TableOrBlobNotFound.class, List.of()));
    }

    private CompletableFuture<List<PackEntry>> directoryIfShrunk(PackState pack, Throwable damage) {
        return state(pack.address())
                .thenCompose(now -> now.isEmpty()
                        ? completedFuture(List.of())
                        : now.get().header().equals(pack.header())
                                ? CompletableFuture.failedFuture(damage)
                                : directory(now.get()));
    }

    private CompletableFuture<List<PackEntry>> directoryAt(PackState pack, int offset) {
        return read(pack.address(), offset, pack.header().directoryBytes())
                .thenApply(copy -> PackImage.entriesIn(pack.address(), copy));
    }

    /** Returns the body in a slot, unless it is damaged or gone. Takes one read unless the pack has been shrunk. */
    public CompletableFuture<Optional<Bytes>> body(PackSlot slot) {
        return bodyAt(slot).thenCompose(body -> body.isPresent() ? completedFuture(body) : bodyByDirectory(slot, null));
    }

    /** Looks for a body at its present offset, and again for as long as the pack is shrunk meanwhile. */
    private CompletableFuture<Optional<Bytes>> bodyByDirectory(PackSlot slot, PackState.@Nullable Header tried) {
        return unlessLost(state(slot.pack())).thenCompose(pack -> {
            if (pack.isEmpty() || pack.get().header().equals(tried)) {
                return completedFuture(Optional.empty());
            }
            return unlessLost(entry(pack.get(), slot.number()))
                    .thenCompose(entry -> entry.isEmpty()
                            ? completedFuture(Optional.<Bytes>empty())
                            : bodyAt(entry.get().slot()))
                    .thenCompose(body -> body.isPresent()
                            ? completedFuture(body)
                            : bodyByDirectory(slot, pack.get().header()));
        });
    }

    public CompletableFuture<Optional<PackEntry>> entry(PackState pack, int slot) {
        return directory(pack)
                .thenApply(entries ->
                        entries.stream().filter(entry -> entry.number() == slot).findFirst());
    }

    private CompletableFuture<Optional<Bytes>> bodyAt(PackSlot slot) {
        return slot.length() == 0
                ? completedFuture(Optional.of(Bytes.EMPTY))
                : unlessLost(read(slot.pack(), slot.offset(), slot.frameBytes()).thenApply(slot::bodyIn));
    }

    /**
     * Returns the intact ones among the bodies of some entries of one pack, by their numbers. The entries are in order.
     */
    public CompletableFuture<Map<Integer, Bytes>> bodies(List<PackEntry> entries) {
        Map<Integer, Bytes> found = new HashMap<>();
        if (entries.isEmpty()) {
            return completedFuture(found);
        }
        PackSlot first = entries.getFirst().slot();
        PackSlot last = entries.getLast().slot();
        int length = last.offset() + last.frameBytes() - first.offset();
        return unlessLost(read(first.pack(), first.offset(), length).thenApply(Optional::of))
                .thenCompose(range -> AsyncLoop.each(entries, PARALLEL_READS, entry -> {
                    PackSlot slot = entry.slot();
                    Optional<Bytes> known = range.filter(all -> all.size() == length)
                            .flatMap(all -> slot.bodyIn(all.slice(slot.offset() - first.offset(), slot.frameBytes())));
                    return (known.isPresent() ? completedFuture(known) : bodyAt(slot))
                            .thenAccept(body -> body.ifPresent(bytes -> found.put(slot.number(), bytes.compact())));
                }))
                .thenApply(unused -> found);
    }

    private CompletableFuture<Bytes> read(BlobAddress pack, int offset, int length) {
        return store.blobs(pack.place()).read(pack.id(), 0, offset, length).thenApply(PooledBuffer::keep);
    }

    private static <T> CompletableFuture<Optional<T>> unlessLost(CompletableFuture<Optional<T>> read) {
        return read.exceptionallyCompose(FutureFailures.orElse(StoreException.Damaged.class, Optional.empty()))
                .exceptionallyCompose(
                        FutureFailures.orElse(StoreException.TableOrBlobNotFound.class, Optional.empty()));
    }

    /**
     * Records slots to which neither the index nor its journal will refer again. Returns false if the pack is gone.
     *
     * @param since the time from which the caller knows that. A later restoration fails the call.
     */
    public CompletableFuture<Boolean> markDead(BlobAddress pack, BitSet slots, Instant since) {
        return markDead(pack, slots, since, Map.of());
    }

    /** Records the end of the move into a pack, and its dead slots like {@link #markDead}. */
    public CompletableFuture<Boolean> markComplete(BlobAddress pack, BitSet dead, Instant since) {
        return markDead(pack, dead, since, Map.of(PackState.COMPLETE, Backtrace.SET));
    }

    private CompletableFuture<Boolean> markDead(
            BlobAddress pack, BitSet slots, Instant since, Map<String, Bytes> more) {
        return AsyncLoop.retry(number -> state(pack)
                .thenApply(found -> {
                    if (found.filter(now -> now.backtrace().wasRestoredAfter(since))
                            .isPresent()) {
                        throw new StoreException("an object of pack " + pack.id() + " has just been restored");
                    }
                    return found;
                })
                .thenCompose(found -> found.isEmpty()
                        ? completedFuture(AttemptOutcome.done(false))
                        : driver().changeAttributes(
                                        pack.place(), pack.id(), found.get().killing(slots, more))
                                .thenApply(held -> AttemptOutcome.doneIf(held, true))));
    }

    private StoreRepair driver() {
        return store.repair().orElseThrow();
    }
}

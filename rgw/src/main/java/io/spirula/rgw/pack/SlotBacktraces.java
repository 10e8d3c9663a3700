package io.spirula.rgw.pack;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.backtrace.Backtrace;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.backtrace.SharedBlobAttributes;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps the backtraces of packed versions in the attributes of their packs. The marks that one reactor makes on a pack
 * at the same time are joined into one write, because neighbouring keys are often deleted together.
 */
public final class SlotBacktraces implements SharedBlobAttributes {
    /** The size of a pack's attributes from which its versions can only be deleted, until it is compacted. */
    private static final long MAX_ATTRIBUTE_BYTES = 4 << 20;

    /** The changes of a pack's next write. They are bounded, because each belongs to a request. */
    private static final class NextWrite {
        final Map<String, Bytes> values = new TreeMap<>();
        final List<String> removed = new ArrayList<>();
        final CompletableFuture<Boolean> result = new CompletableFuture<>();
    }

    private final PackStore packs;
    private final SmallVersionFormat format;

    /** The next write of each pack that has one in flight. */
    private final Map<BlobAddress, NextWrite> waiting = new HashMap<>();

    /** The callers that wait for the next read, for each pack with a read in flight. Each belongs to a request. */
    private final Map<BlobAddress, List<CompletableFuture<Optional<PackState>>>> readers = new HashMap<>();

    public SlotBacktraces(PackStore packs, SmallVersionFormat format) {
        this.packs = packs;
        this.format = format;
    }

    @Override
    public boolean isSlot(BlobAddress address) {
        return PackSlot.isSlot(address);
    }

    @Override
    public CompletableFuture<Map<String, Bytes>> read(BlobAddress slot) {
        int number = PackSlot.numberOf(slot);
        return state(PackSlot.packOf(slot))
                .thenApply(found -> found.map(pack -> pack.only(number)))
                .thenCompose(found -> found.map(pack -> packs.entry(pack, number)
                                .thenApply(entry -> entry.map(e -> pack.backtrace(number, format.backtraceOf(pack, e))
                                                .attributes())
                                        .orElse(Map.of())))
                        .orElseGet(() -> completedFuture(Map.of())));
    }

    @Override
    public CompletableFuture<Map<String, Bytes>> readChanges(BlobAddress slot) {
        return state(PackSlot.packOf(slot)).thenApply(found -> {
            if (found.isPresent() && found.get().attributeBytes() > MAX_ATTRIBUTE_BYTES) {
                throw new StoreException(
                        "the pack of " + slot.id() + " has too many changes, and awaits its compaction");
            }
            return found.map(pack -> pack.changesOf(PackSlot.numberOf(slot)).attributes())
                    .orElse(Map.of());
        });
    }

    @Override
    public CompletableFuture<Boolean> change(BlobAddress slot, StoreRepair.AttributeChange change) {
        BlobAddress pack = PackSlot.packOf(slot);
        int number = PackSlot.numberOf(slot);
        List<String> removed = new ArrayList<>();
        change.removed().forEach(name -> removed.add(PackState.nameOf(number, name)));
        if (change.removed().contains(Backtrace.SETTLED)) { // All slots share the one that came with the data.
            removed.add(Backtrace.SETTLED);
        }
        Map<String, Bytes> values = ofSlot(number, change.values());
        // A mere removal must not share the failure of marks for which a full pool has no space.
        return change.expected().isEmpty() && !values.isEmpty()
                ? join(pack, values, removed)
                : packs.change(
                        pack, new StoreRepair.AttributeChange(ofSlot(number, change.expected()), values, removed));
    }

    /** Reads the state of a pack. Concurrent callers share a read, but only one that starts after their calls. */
    private synchronized CompletableFuture<Optional<PackState>> state(BlobAddress pack) {
        boolean isIdle = !readers.containsKey(pack);
        CompletableFuture<Optional<PackState>> result = new CompletableFuture<>();
        readers.computeIfAbsent(pack, unused -> new ArrayList<>()).add(result);
        if (isIdle) {
            readNext(pack);
        }
        return result;
    }

    private synchronized void readNext(BlobAddress pack) {
        List<CompletableFuture<Optional<PackState>>> next = readers.remove(pack);
        if (next != null && !next.isEmpty()) {
            readers.put(pack, new ArrayList<>());
            CompletableFuture<Optional<PackState>> read =
                    FutureFailures.attempt(() -> packs.state(pack)).whenComplete((found, error) -> readNext(pack));
            next.forEach(result -> Futures.forward(read, result));
        }
    }

    private static Map<String, Bytes> ofSlot(int number, Map<String, Bytes> attributes) {
        Map<String, Bytes> renamed = new TreeMap<>();
        attributes.forEach((name, value) -> renamed.put(PackState.nameOf(number, name), value));
        return renamed;
    }

    private synchronized CompletableFuture<Boolean> join(
            BlobAddress pack, Map<String, Bytes> values, List<String> removed) {
        boolean isIdle = !waiting.containsKey(pack);
        NextWrite next = waiting.computeIfAbsent(pack, unused -> new NextWrite());
        next.values.putAll(values);
        next.removed.addAll(removed);
        if (isIdle) {
            writeNext(pack);
        }
        return next.result;
    }

    private synchronized void writeNext(BlobAddress pack) {
        NextWrite next = waiting.remove(pack);
        if (next != null && !next.values.isEmpty()) {
            waiting.put(pack, new NextWrite());
            var change = new StoreRepair.AttributeChange(Map.of(), next.values, next.removed);
            Futures.forward(
                    FutureFailures.attempt(() -> packs.change(pack, change))
                            .whenComplete((held, error) -> writeNext(pack)),
                    next.result);
        }
    }
}

package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Finds out which data a key holds, in its versions, parts, doubtful objects and garbage, while it may change. */
public final class KeyHoldings {
    /**
     * The holder of data that is garbage or doubtful. Other holders are {@link GarbageEntry#PARTS} and versions' names.
     */
    static final String OTHER = "";

    private static final int PAGE = 64;

    private final Table index;
    private final Bytes key;
    private final Set<String> wanted;
    private final Map<String, String> holders = new HashMap<>();

    private KeyHoldings(Table index, Bytes key, Set<String> wanted) {
        this.index = index;
        this.key = key;
        this.wanted = wanted;
    }

    /**
     * Returns the holders of those {@linkplain BlobRef#hold holds} that a key has. The entry of an upload is no holder.
     * Data moves only in the order in which this searches, so no concurrent change can hide it.
     */
    public static CompletableFuture<Map<String, String>> find(Table index, Bytes key, Set<String> holds) {
        KeyHoldings search = new KeyHoldings(index, key, holds);
        return search.scan(
                        TableSection.DOUBTFUL,
                        entry -> search.add(DoubtfulObject.of(entry).blobs(), OTHER))
                .thenCompose(x -> search.scan(
                        TableSection.PART,
                        entry -> search.add(
                                UploadedPart.CODEC.fromBytes(entry.value()).blobs(), GarbageEntry.PARTS)))
                .thenCompose(x -> search.scanVersions())
                .thenCompose(x -> search.scan(TableSection.GARBAGE, search::addGarbage))
                .thenApply(x -> search.holders);
    }

    private boolean isDone() {
        return holders.size() == wanted.size();
    }

    private void add(List<BlobRef> blobs, String holder) {
        blobs.stream().map(BlobRef::hold).filter(wanted::contains).forEach(hold -> holders.put(hold, holder));
    }

    private void addGarbage(Table.Entry entry) {
        GarbageEntry garbage = GarbageEntry.CODEC.fromBytes(entry.value());
        if (!garbage.isOfUpload(new CellAddress(TableSection.GARBAGE, entry.column()))) {
            add(garbage.blobs(), OTHER);
        }
    }

    private CompletableFuture<Void> scan(TableSection section, Consumer<Table.Entry> visitor) {
        return isDone()
                ? CompletableFuture.allOf()
                : AsyncLoop.follow(
                        new ScanPosition(section, key, Bytes.EMPTY),
                        from -> index.scanUpTo(section, key, from.column(), key, PAGE)
                                .thenApply(page -> {
                                    page.entries().forEach(visitor);
                                    return Optional.ofNullable(from.after(page)).filter(next -> !isDone());
                                }));
    }

    /** Each page has the current version, too, so a version that becomes current meanwhile is found. */
    private CompletableFuture<Void> scanVersions() {
        return isDone()
                ? CompletableFuture.allOf()
                : AsyncLoop.follow(
                        Bytes.EMPTY,
                        column -> index.scanVersions(key, column, PAGE)
                                .thenCompose(page -> AsyncLoop.each(
                                                page.entries().stream()
                                                        .filter(entry ->
                                                                entry.row().equals(key))
                                                        .toList(),
                                                entry -> addVersion(ObjectVersion.CODEC.fromBytes(entry.value())))
                                        .thenApply(x -> Optional.ofNullable(page.next())
                                                .filter(next -> next.row().equals(key) && !isDone())
                                                .map(ScanPosition::column))));
    }

    private CompletableFuture<Void> addVersion(ObjectVersion version) {
        if (version.content().place() != ObjectVersion.DataLayout.PARTS || isDone()) {
            add(new RecordedVersion(version, Bytes.EMPTY).data(), version.name());
            return CompletableFuture.allOf();
        }
        return VersionState.read(index, List.of(new VersionName(key, version.name())))
                .thenAccept(states -> Stream.ofNullable(states.getFirst().recorded())
                        .forEach(now -> add(now.data(), version.name())));
    }
}

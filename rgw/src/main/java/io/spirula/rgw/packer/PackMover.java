package io.spirula.rgw.packer;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.backtrace.Backtrace;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.pack.PackEntry;
import io.spirula.rgw.pack.PackNote;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.pack.PackTask;
import io.spirula.rgw.storage.BucketIndexEntry;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Moves small versions, from the index or from other packs, to new packs in the pools of their storage classes. */
record PackMover(BucketPacks bucket) {
    /** The most delete markers that a version's record lists, and the most unrelated versions that a search reads. */
    private static final int NEIGHBOURS = 32;

    private static final int PARALLEL_SCANS = 16;

    /**
     * A version with its body, ready to move.
     *
     * @param markers the delete markers that directly follow it, newest first; null if they are not known
     * @param generation that of the pack that has the version; 0 for the index, or if it is not known
     */
    record Load(
            IndexedVersion indexed, Bytes body, @Nullable List<Bytes> markers, long generation) {}

    private record RecordedLoad(Load load, ObjectVersion version, Backtrace.VersionRecord record) {
        int weight() {
            return PackEntry.weight(load.indexed.key(), record, load.body.size());
        }
    }

    /** Packs those of some versions that are still in the index. */
    CompletableFuture<Void> pack(List<PackNote.Unpacked> notes) {
        return AsyncLoop.each(
                bucket.settings().inPacks(notes, PackNote.Unpacked::weight),
                run -> load(run).thenCompose(this::move));
    }

    private CompletableFuture<List<Load>> load(List<PackNote.Unpacked> notes) {
        List<IndexedVersion.Query> queries = notes.stream()
                .map(note ->
                        new IndexedVersion.Query(note.key(), note.order(), List.of(BucketIndexEntry.body(note.id()))))
                .toList();
        return IndexedVersion.read(bucket.index(), queries).thenCompose(found -> {
            List<Load> loads = new ArrayList<>();
            List<PackNote.Unpacked> orphans = new ArrayList<>();
            for (int i = 0; i < notes.size(); i++) {
                PackNote.Unpacked note = notes.get(i);
                IndexedVersion indexed = found.get(i);
                Bytes body = indexed.cells().getOrDefault(BucketIndexEntry.body(note.id()), Bytes.EMPTY);
                if (indexed.isUnpacked(note.token())
                        && body.isEmpty() == (requireNonNull(indexed.version()).size() == 0)) {
                    loads.add(new Load(indexed, body, null, 0));
                } else if (note.token() != 0 && indexed.token() == note.token()) {
                    orphans.add(note); // The index has lost the version or its body, which its checks report.
                }
            }
            return AsyncLoop.each(
                            orphans,
                            note -> bucket.index()
                                    .commit(new RowCompareAndSet(note.key()).remove(note.cell(), note.toBytes())))
                    .thenApply(unused -> loads);
        });
    }

    /** Moves versions. Those that are deleted or moved meanwhile leave dead slots. */
    CompletableFuture<Void> move(List<Load> loads) {
        return findMarkers(loads).thenCompose(markers -> {
            Map<String, List<RecordedLoad>> byPlace = new TreeMap<>();
            for (Load load : loads) {
                IndexedVersion indexed = load.indexed;
                ObjectVersion version = requireNonNull(indexed.version());
                List<Bytes> following = indexed.isCurrent()
                        ? List.of()
                        : load.markers != null
                                ? load.markers
                                : markers.getOrDefault(indexed.key(), Map.of())
                                        .getOrDefault(indexed.order(), List.of());
                byPlace.computeIfAbsent(bucket.placeOf(version), unused -> new ArrayList<>())
                        .add(new RecordedLoad(load, version, indexed.toRecord(following)));
            }
            return AsyncLoop.each(
                    byPlace.entrySet(),
                    place -> AsyncLoop.each(
                            bucket.settings().inPacks(place.getValue(), RecordedLoad::weight),
                            run -> write(place.getKey(), run)));
        });
    }

    /** Returns the delete markers that follow the newest noncurrent versions, by key and sort key. */
    private CompletableFuture<Map<Bytes, Map<String, List<Bytes>>>> findMarkers(List<Load> loads) {
        Map<Bytes, List<IndexedVersion>> byKey = loads.stream()
                .filter(load -> load.markers == null && !load.indexed.isCurrent())
                .map(Load::indexed)
                .collect(Collectors.groupingBy(IndexedVersion::key, TreeMap::new, Collectors.toList()));
        Map<Bytes, Map<String, List<Bytes>>> found = new HashMap<>();
        return AsyncLoop.each(byKey.values(), PARALLEL_SCANS, versions -> {
                    Bytes key = versions.getFirst().key();
                    Bytes current = versions.getFirst().cells().get(BucketIndexEntry.CELL);
                    return bucket.index()
                            .scanUpTo(TableSection.VERSION, key, Bytes.EMPTY, key, NEIGHBOURS + 2 * versions.size())
                            .thenAccept(page -> found.put(
                                    key,
                                    markersIn(Stream.concat(
                                                    Stream.ofNullable(current),
                                                    page.entries().stream().map(Table.Entry::value))
                                            .toList())));
                })
                .thenApply(unused -> found);
    }

    private static Map<String, List<Bytes>> markersIn(List<Bytes> newestFirst) {
        Map<String, List<Bytes>> found = new HashMap<>();
        List<Bytes> run = new ArrayList<>();
        for (Bytes stored : newestFirst) {
            ObjectVersion version = ObjectVersion.CODEC.fromBytes(stored);
            if (!version.deleteMarker()) {
                found.put(version.order(), List.copyOf(run));
                run.clear();
            } else if (run.size() < NEIGHBOURS) {
                run.add(ObjectVersion.CODEC.toBytes(version));
            }
        }
        return found;
    }

    private CompletableFuture<?> write(String place, List<RecordedLoad> loads) {
        bucket.requireSpace(place);
        BlobAddress pack = new BlobAddress(
                place, PackSlot.newPackId(bucket.bucketId(), bucket.ids().unique()));
        List<PackEntry> entries = new ArrayList<>();
        for (RecordedLoad next : loads) {
            IndexedVersion indexed = next.load.indexed;
            entries.add(new PackEntry(
                    new PackSlot(pack, entries.size(), 0, next.load.body.size()),
                    indexed.key(),
                    next.record,
                    next.version.content().slot(),
                    indexed.token()));
        }
        long generation = loads.stream()
                .mapToLong(next -> next.load.generation + 1)
                .reduce(ChronoUnit.MICROS.between(Instant.EPOCH, bucket.now()), Math::max);
        List<Bytes> bodies = loads.stream().map(next -> next.load.body).toList();
        List<IndexedVersion> indexed =
                loads.stream().map(next -> next.load.indexed).toList();
        PackTask intent = new PackTask(
                pack, PackTask.Kind.WRITING, bucket.now().plus(bucket.settings().lease()));
        return bucket.queue(intent)
                .thenCompose(queued -> bucket.packs().write(pack, bucket.bucketId(), generation, entries, bodies))
                .thenCompose(written -> new MoveCompletion(bucket, pack, written).run(indexed))
                .thenCompose(completed -> bucket.dequeue(intent));
    }
}

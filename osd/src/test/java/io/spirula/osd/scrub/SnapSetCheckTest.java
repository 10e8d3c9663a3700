package io.spirula.osd.scrub;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.pool.ObjectHash;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.ReqId;
import io.spirula.common.pg.SnapSet;
import io.spirula.common.pg.scrub.InconsistentSnapSet;
import io.spirula.common.pg.scrub.ScrubMap;
import io.spirula.common.pg.scrub.ScrubObject;
import io.spirula.common.pg.scrub.ScrubResultPage;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.layout.RedundancyScheme;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.memory.MemoryStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests what a scrub reports if heads and clones do not match. The expected output, in {@code snapsets.txt}, is that of
 * Ceph 16.2.15 for the same damages, which ceph-objectstore-tool made in a pool of size 1. Each object is named by its
 * damage. Ceph reports nothing about the objects {@code snaps} and {@code resized}.
 */
class SnapSetCheckTest {
    private static final ShardPgId PG = ShardPgId.replica(new PgId(1, 0));
    private static final Bytes GARBAGE = Bytes.of("garbage\n");

    private final TreeMap<ObjectId, ScrubObject> objects = new TreeMap<>();

    /** Creates an object with clones of 200 and 300 bytes for the snapshots 1 and 2, and a head of 400 bytes. */
    private static ObjectId make(String name, TreeMap<ObjectId, ScrubObject> all) {
        Bytes bytes = Bytes.of(name);
        int hash = ObjectHash.rjenkins(bytes);
        ObjectId head = ObjectId.head(1, Bytes.EMPTY, Bytes.EMPTY, bytes, hash);
        all.put(head.withSnap(1), found(info(head.withSnap(1), 200), null, 200));
        all.put(head.withSnap(2), found(info(head.withSnap(2), 300), null, 300));
        all.put(head, found(info(head, 400), SnapSet.CODEC.toBytes(healthy()), 400));
        return head;
    }

    private static SnapSet healthy() {
        return new SnapSet(
                2,
                List.of(),
                List.of(1L, 2L),
                Map.of(1L, IntervalSet.EMPTY, 2L, IntervalSet.EMPTY),
                Map.of(1L, 200L, 2L, 300L),
                Map.of(1L, List.of(1L), 2L, List.of(2L)));
    }

    private static Bytes info(ObjectId object, long size) {
        return ObjectInfo.CODEC.toBytes(new ObjectInfo(
                object,
                new EVersion(1, 7),
                EVersion.ZERO,
                ReqId.NONE,
                7,
                size,
                Instant.EPOCH,
                Instant.EPOCH,
                ObjectInfo.FLAG_DIRTY,
                0,
                0,
                Map.of(),
                0,
                0,
                ObjectInfo.AllocHint.NONE,
                Bytes.EMPTY));
    }

    private static ScrubObject found(@Nullable Bytes info, @Nullable Bytes snapSet, long size) {
        TreeMap<Bytes, Bytes> attributes = new TreeMap<>();
        if (info != null) {
            attributes.put(ObjectInfo.ATTRIBUTE, info);
        }
        if (snapSet != null) {
            attributes.put(SnapSet.ATTRIBUTE, snapSet);
        }
        return new ScrubObject(
                size, false, attributes, null, null, ScrubObject.LocalScrubErrors.NONE, ScrubObject.OmapSizeStats.NONE);
    }

    private void damage(String name) {
        ObjectId head = make(name, objects);
        Bytes info = info(head, 400);
        Bytes set = SnapSet.CODEC.toBytes(healthy());
        SnapSet s = healthy();
        switch (name) {
            case "healthy" -> {}
            case "snaps" -> {
                SnapSet without = new SnapSet(2, List.of(), s.clones(), s.cloneOverlap(), s.cloneSize(), Map.of());
                objects.put(head, found(info, SnapSet.CODEC.toBytes(without), 400));
            }
            case "resized" -> {
                objects.put(head.withSnap(2), found(info(head.withSnap(2), 100), null, 100));
                put(head, 2, s.clones(), s.cloneOverlap(), Map.of(1L, 200L, 2L, 100L));
            }
            case "clone-gone" -> objects.remove(head.withSnap(1));
            case "clones-gone" -> {
                objects.remove(head.withSnap(1));
                objects.remove(head.withSnap(2));
            }
            case "head-gone" -> objects.remove(head);
            case "extra-clone" -> objects.put(head.withSnap(7), found(null, null, 5));
            case "info-gone" -> objects.put(head, found(null, set, 400));
            case "info-bad" -> objects.put(head, found(GARBAGE, set, 400));
            case "head-short" -> objects.put(head, found(info, set, 5));
            case "clone-info-gone" -> objects.put(head.withSnap(1), found(null, null, 200));
            case "clone-info-bad" -> objects.put(head.withSnap(2), found(GARBAGE, null, 300));
            case "clone-short" -> objects.put(head.withSnap(1), found(info(head.withSnap(1), 200), null, 5));
            case "snapset-gone" -> objects.put(head, found(info, null, 400));
            case "snapset-bad" -> objects.put(head, found(info, GARBAGE, 400));
            case "seq" -> put(head, 0, s.clones(), s.cloneOverlap(), s.cloneSize());
            case "clone_size" -> put(head, 2, s.clones(), s.cloneOverlap(), Map.of());
            case "clone_overlap" -> put(head, 2, s.clones(), Map.of(), s.cloneSize());
            case "clones" -> put(head, 2, List.of(), s.cloneOverlap(), s.cloneSize());
            case "all-cleared" -> put(head, 2, List.of(), Map.of(), Map.of());
            case "removed-metadata" -> put(head, 2, List.of(2L), s.cloneOverlap(), s.cloneSize());
            case "size" -> put(head, 2, s.clones(), s.cloneOverlap(), Map.of(1L, 201L, 2L, 301L));
            case "overlap-bad" ->
                put(head, 2, s.clones(), Map.of(1L, IntervalSet.of(0, 1000), 2L, IntervalSet.EMPTY), s.cloneSize());
            default -> throw new IllegalArgumentException(name);
        }
    }

    private void put(
            ObjectId head, long sequence, List<Long> clones, Map<Long, IntervalSet> overlap, Map<Long, Long> size) {
        SnapSet set = new SnapSet(
                sequence, List.of(), clones, overlap, size, healthy().cloneSnaps());
        objects.put(head, found(info(head, 400), SnapSet.CODEC.toBytes(set), 400));
    }

    private static ScrubFindings compare(List<TreeMap<ObjectId, ScrubObject>> copies) {
        TreeMap<PgShard, ScrubMap> maps = new TreeMap<>();
        for (TreeMap<ObjectId, ScrubObject> copy : copies) {
            maps.put(PgShard.replica(maps.size()), new ScrubMap(copy, EVersion.ZERO, EVersion.ZERO));
        }
        return new ScrubMapComparison(
                        PG,
                        PgShard.replica(0),
                        ScrubFlags.requested(true, false),
                        RedundancyScheme.REPLICATED,
                        1 << 20,
                        Duration.ofHours(2),
                        o -> null)
                .compare(maps, Instant.EPOCH);
    }

    private static List<String> recorded(boolean log) throws IOException {
        try (InputStream in = SnapSetCheckTest.class.getResourceAsStream("/scrub/snapsets.txt")) {
            String all = new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
            return all.split("\n\n")[log ? 0 : 1].lines().toList();
        }
    }

    /** Returns the inconsistent snap sets in the order in which clients list them, page by page. */
    private static List<String> listed(ScrubFindings findings) {
        MemoryStore store = new MemoryStore(new MemoryStore.CommittedContents(), Runnable::run);
        CollectionId collection = CollectionId.of(PG);
        ObjectId own = ObjectId.head(1, Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY, 0);
        Transaction made = new Transaction()
                .add(new Transaction.CreateCollection(collection))
                .add(collection, new ObjectChange.Touch(own));
        ScrubResultStore results = new ScrubResultStore(store, collection, own);
        results.add(findings, made);
        store.submit(made, () -> {});
        List<String> lines = new ArrayList<>();
        ObjectId last = own;
        while (true) {
            ScrubResultPage.Request next =
                    new ScrubResultPage.Request(0, true, last.name(), last.namespace(), last.snap(), 10);
            List<Bytes> page = results.list(next, 1).found();
            for (Bytes encoded : page) {
                InconsistentSnapSet one = InconsistentSnapSet.CODEC.fromBytes(encoded);
                last = one.object();
                lines.add(last.name() + ":" + (last.snap() == ObjectId.HEAD ? "head" : last.snap()) + " errors "
                        + one.errors() + " extra " + one.clones() + " missing " + one.missing());
            }
            if (page.isEmpty()) {
                return lines;
            }
        }
    }

    @Test
    void damagesAreReportedAsByCeph() throws IOException {
        List<String> log = recorded(true);
        log.stream().map(line -> line.split(":")[4]).distinct().forEach(this::damage);
        List.of("healthy", "snaps", "resized").forEach(this::damage);
        ScrubFindings findings = compare(List.of(objects));
        List<String> lines = new ArrayList<>(findings.lines);
        lines.addAll(findings.notices);
        lines.removeIf(line -> !line.startsWith("deep-scrub"));
        assertThat(lines)
                .map(line -> line.replaceAll("(can't decode .* attr).*", "$1"))
                .containsExactlyInAnyOrderElementsOf(log);
        assertThat(listed(findings)).isEqualTo(recorded(false));
        assertThat(List.of(Counter.OBJECTS, Counter.OBJECT_CLONES, Counter.OBJECTS_DIRTY, Counter.BYTES))
                .map(findings.counted::get)
                .containsExactly(54L, 32L, 50L, 14702L);
    }

    @Test
    void aSnapSetIsComparedWithTheRightCopies() {
        damage("clones-gone");
        TreeMap<ObjectId, ScrubObject> whole = new TreeMap<>();
        ObjectId head = make("clones-gone", whole);
        ScrubFindings findings = compare(List.of(objects, whole, whole));
        assertThat(findings.snapSets).isEmpty();
        assertThat(findings.notices).isEmpty();
        assertThat(findings.repairs)
                .map(ScrubFindings.Repair::object)
                .containsExactly(head.withSnap(1), head.withSnap(2));
        assertThat(findings.counted.get(Counter.OBJECT_CLONES)).isEqualTo(2);
    }
}

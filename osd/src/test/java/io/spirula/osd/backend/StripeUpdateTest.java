package io.spirula.osd.backend;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.pg.OsdEcSubOpRead.SubChunks;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.erasure.ErasureCode;
import io.spirula.it.support.Tier;
import io.spirula.osd.layout.StripeLayout;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore.Extent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Applies random writes to an object and to its shards, and compares both. */
@Tag(Tier.CI)
class StripeUpdateTest {
    private static final ObjectId OBJECT = ObjectId.head(1, Bytes.EMPTY, Bytes.EMPTY, Bytes.of("o"), 7);

    private final Random random = new Random(3);
    private byte[] object = {};
    private byte[][] shards = {};

    private static StripeLayout layout(String profile, int unit) {
        Map<String, String> values = new TreeMap<>();
        for (String part : profile.split(",")) {
            values.put(part.split("=")[0], part.split("=")[1]);
        }
        return new StripeLayout(ErasureCode.of(values), unit);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "plugin=jerasure,technique=reed_sol_van,k=4,m=2 64",
                "plugin=jerasure,technique=reed_sol_van,k=2,m=1 32",
                "plugin=isa,technique=cauchy,k=3,m=3 64",
                "plugin=isa,k=8,m=2 32",
                "plugin=clay,k=2,m=2 128"
            })
    void shardsFollowTheObject(String given) {
        StripeLayout layout = layout(given.split(" ")[0], Integer.parseInt(given.split(" ")[1]));
        shards = new byte[layout.shards()][0];
        for (int i = 0; i < 3000; i++) {
            List<ObjectChange> changes = new ArrayList<>();
            for (int c = random.nextInt(3); c >= 0; c--) {
                changes.add(change(3 * (int) layout.width()));
            }
            byte[] before = object;
            StripeUpdate update = new StripeUpdate(layout, OBJECT, before.length, random.nextInt(4) == 0);
            for (ObjectChange change : changes) {
                object = apply(object, change);
                update.add(change);
            }
            byte[][] shardsBefore = shards.clone();
            if (changes.stream().anyMatch(c -> c instanceof ObjectChange.Remove)) {
                Arrays.fill(shards, new byte[0]);
            }
            Map<Extent, Bytes> old = new HashMap<>();
            for (Extent e : update.needed()) {
                old.put(e, Bytes.copyOf(Arrays.copyOfRange(before, (int) e.offset(), (int) (e.offset() + e.length()))));
            }
            List<List<ObjectChange>> encoded = update.encode(old);
            for (int shard = 0; shard < shards.length; shard++) {
                for (ObjectChange change : encoded.get(shard)) {
                    shards[shard] = apply(shards[shard], change);
                }
                assertThat(shards[shard])
                        .as("%d: size of shard %d after %s", i, shard, changes)
                        .hasSize((int) layout.storedBytes(new PgShard(0, shard), object.length));
            }
            assertThat(read(layout)).as("%d: %s", i, changes).isEqualTo(object);
            undoRestores(shardsBefore, encoded);
        }
    }

    /** Recovery relies on this when peering has found that the data can be restored. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "plugin=lrc,k=4,m=2,l=3 32",
                "plugin=lrc,k=2,m=2,l=2 32",
                "plugin=shec,k=4,m=3,c=2 32",
                "plugin=clay,k=4,m=2 256",
                "plugin=clay,k=4,m=3,d=5 512"
            })
    void shardsThatRestoreTheDataRestoreAnyOthers(String given) {
        StripeLayout layout = layout(given.split(" ")[0], Integer.parseInt(given.split(" ")[1]));
        int length = 2 * layout.unit();
        byte[][] whole = new byte[layout.shards()][length];
        Arrays.stream(whole).forEach(random::nextBytes);
        layout.encode(whole, length);
        for (int having = 1; having < 1 << whole.length; having++) {
            Set<Integer> available = members(having);
            if (!layout.code().isRecoverable(layout.dataShards(), available)) {
                continue;
            }
            for (int some = 1; some < 1 << whole.length; some++) {
                if ((some & having) == 0 || Integer.bitCount(some) == 2) {
                    restores(layout, whole, members(some), available);
                }
            }
        }
    }

    private static Set<Integer> members(int bits) {
        return BitSet.valueOf(new long[] {bits}).stream().boxed().collect(Collectors.toSet());
    }

    private static void restores(StripeLayout layout, byte[][] whole, Set<Integer> wanted, Set<Integer> available) {
        String what = wanted + " from " + available;
        int length = whole[0].length;
        Set<Integer> sources = Objects.requireNonNull(layout.sources(wanted, available), what);
        assertThat(available).as(what).containsAll(sources);
        byte[][] chunks = new byte[whole.length][];
        wanted.forEach(shard -> chunks[shard] = new byte[length]);
        List<SubChunks> parts = layout.subChunksToDecode(wanted, available);
        if (parts.isEmpty()) {
            sources.forEach(shard -> chunks[shard] = whole[shard].clone());
            layout.decode(chunks, wanted, sources, length);
        } else {
            Map<Integer, Bytes> read = new HashMap<>();
            sources.forEach(shard -> read.put(shard, layout.select(Bytes.wrap(whole[shard]), parts)));
            wanted.forEach(shard -> chunks[shard] =
                    layout.decodeParts(read, parts, shard, length).toArray());
        }
        wanted.forEach(shard -> assertThat(chunks[shard]).as(what).isEqualTo(whole[shard]));
    }

    /** Checks that each shard can return to its state before the write. */
    private void undoRestores(byte[][] before, List<List<ObjectChange>> encoded) {
        for (int shard = 0; shard < before.length; shard++) {
            byte[] was = before[shard];
            TreeMap<Long, Bytes> data = new TreeMap<>();
            for (ObjectChange change : encoded.get(shard)) {
                long offset = change instanceof ObjectChange.Write w
                        ? w.offset()
                        : change instanceof ObjectChange.Xor x ? x.offset() : Long.MAX_VALUE;
                int length = change instanceof ObjectChange.Write w
                        ? w.data().size()
                        : change instanceof ObjectChange.Xor x ? x.data().size() : 0;
                if (offset < was.length) {
                    int end = (int) Math.min(was.length, offset + length);
                    data.put(offset, Bytes.copyOf(Arrays.copyOfRange(was, (int) offset, end)));
                }
            }
            PreWriteObjectState old = new PreWriteObjectState(was.length, new TreeMap<>(), data);
            RollbackableShardWrite write =
                    RollbackableShardWrite.of(new EVersion(1, 1), encoded.get(shard), Map.of(OBJECT, old));
            Map<ObjectId, byte[]> objects = new HashMap<>(Map.of(OBJECT, was));
            write.changes().forEach(change -> applyTo(objects, change));
            write.undo().forEach(change -> applyTo(objects, change));
            assertThat(objects.get(OBJECT))
                    .as("%s undone by %s", write.changes(), write.undo())
                    .isEqualTo(was);
        }
    }

    private static void applyTo(Map<ObjectId, byte[]> objects, ObjectChange change) {
        switch (change) {
            case ObjectChange.Clone(ObjectId from, ObjectId to) -> objects.put(to, objects.get(from));
            case ObjectChange.Rename(ObjectId from, ObjectId to) -> objects.put(to, objects.remove(from));
            default -> objects.computeIfPresent(change.object(), (id, before) -> apply(before, change));
        }
    }

    /** Reads the object from its shards after two random ones were lost, or as many as the code permits. */
    private byte[] read(StripeLayout layout) {
        int stripes = (int) ((object.length + layout.width() - 1) / layout.width());
        int length = stripes * layout.unit();
        byte[][] chunks = new byte[shards.length][];
        Set<Integer> available = new HashSet<>();
        for (int i = 0; i < shards.length; i++) {
            chunks[i] = Arrays.copyOf(shards[i], length);
            available.add(i);
        }
        for (int lost = shards.length - layout.code().dataChunks(); lost > 0; lost--) {
            int one = random.nextInt(shards.length);
            if (available.remove(one)) {
                chunks[one] = new byte[length];
            }
        }
        if (length > 0) {
            layout.decode(chunks, layout.dataShards(), available, length);
        }
        byte[] joined = new byte[object.length];
        layout.visit(
                0,
                joined.length,
                (index, at, from, size) ->
                        System.arraycopy(chunks[layout.code().position(index)], (int) at, joined, from, size));
        return joined;
    }

    private ObjectChange change(int most) {
        int offset = random.nextInt(most);
        int length = 1 + random.nextInt(random.nextBoolean() ? 10 : most);
        return switch (random.nextInt(8)) {
            case 0 -> new ObjectChange.Truncate(OBJECT, offset);
            case 1 -> new ObjectChange.Zero(OBJECT, offset, length);
            case 2 -> new ObjectChange.Truncate(OBJECT, 0);
            case 3 -> random.nextInt(4) == 0 ? new ObjectChange.Remove(OBJECT) : new ObjectChange.Touch(OBJECT);
            default -> {
                byte[] data = new byte[length];
                random.nextBytes(data);
                yield new ObjectChange.Write(OBJECT, random.nextBoolean() ? object.length : offset, Bytes.wrap(data));
            }
        };
    }

    private static byte[] apply(byte[] before, ObjectChange change) {
        return switch (change) {
            case ObjectChange.Write w -> {
                byte[] after = Arrays.copyOf(before, (int)
                        Math.max(before.length, w.offset() + w.data().size()));
                w.data().copyTo(after, (int) w.offset());
                yield after;
            }
            case ObjectChange.Xor x -> {
                byte[] after = Arrays.copyOf(before, (int)
                        Math.max(before.length, x.offset() + x.data().size()));
                for (int i = 0; i < x.data().size(); i++) {
                    after[(int) x.offset() + i] ^= x.data().get(i);
                }
                yield after;
            }
            case ObjectChange.Zero z -> {
                byte[] after = Arrays.copyOf(before, (int) Math.max(before.length, z.offset() + z.length()));
                Arrays.fill(after, (int) z.offset(), (int) (z.offset() + z.length()), (byte) 0);
                yield after;
            }
            case ObjectChange.Truncate t -> Arrays.copyOf(before, (int) t.size());
            case ObjectChange.Remove r -> new byte[0];
            case ObjectChange.Touch t -> before;
            default -> throw new IllegalArgumentException(change.toString());
        };
    }
}

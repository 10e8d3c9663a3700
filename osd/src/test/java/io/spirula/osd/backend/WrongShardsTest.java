package io.spirula.osd.backend;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.ReqId;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.erasure.ErasureCode;
import io.spirula.osd.layout.CorruptShardLocator;
import io.spirula.osd.layout.StripeLayout;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which shards of an object count as wrong. */
class WrongShardsTest {
    private static final int UNIT = 64;

    private final Random random = new Random(4);

    private static ObjectInfo info(byte[] data, boolean hasDigest) {
        return new ObjectInfo(
                ObjectId.head(1, Bytes.EMPTY, Bytes.EMPTY, Bytes.of("o"), 7),
                new EVersion(1, 1),
                EVersion.ZERO,
                ReqId.NONE,
                1,
                data.length,
                Instant.EPOCH,
                Instant.EPOCH,
                hasDigest ? ObjectInfo.FLAG_DATA_DIGEST : 0,
                0,
                0,
                Map.of(),
                hasDigest ? Bytes.wrap(data).crc32c(-1) : -1,
                -1,
                ObjectInfo.AllocHint.NONE,
                Bytes.EMPTY);
    }

    /** Damages shards of an object, and returns those that are found. */
    private Set<Integer> found(StripeLayout layout, byte[] data, boolean hasDigest, String damage) {
        Map<Integer, byte[]> shards = new HashMap<>();
        StripeLayoutTest.shards(layout, data).forEach((member, stored) -> shards.put(member.shard(), stored));
        List<Integer> positions = damage.chars()
                .mapToObj(c -> c - '0')
                .filter(i -> i >= 0 && i < 10)
                .toList();
        if (damage.contains("<>")) {
            byte[] one = Objects.requireNonNull(shards.get(positions.getFirst()));
            shards.put(positions.getFirst(), Objects.requireNonNull(shards.get(positions.getLast())));
            shards.put(positions.getLast(), one);
        } else {
            for (int position : positions) {
                byte[] wrong = Objects.requireNonNull(shards.get(position));
                for (int i = wrong.length / 2; i < wrong.length; i++) {
                    wrong[i] = (byte) random.nextInt();
                }
            }
        }
        CorruptShardLocator wrong = new CorruptShardLocator(layout, info(data, hasDigest));
        int stride = (int) layout.stride(100);
        for (int at = 0; at < wrong.length(); at += stride) {
            int length = (int) Math.min(stride, wrong.length() - at);
            Map<Integer, Bytes> some = new HashMap<>();
            for (Map.Entry<Integer, byte[]> shard : shards.entrySet()) {
                Bytes stored = Bytes.wrap(shard.getValue());
                int from = Math.min(at, stored.size());
                some.put(shard.getKey(), stored.slice(from, Math.min(length, stored.size() - from)));
            }
            wrong.add(some, length);
        }
        return wrong.found();
    }

    @ParameterizedTest
    @CsvSource({
        // k, m, digest, damaged shards, found shards
        "2, 2, false, 0,    0",
        "2, 2, false, 1,    1",
        "2, 2, false, 2,    2",
        "2, 2, false, 3,    3",
        "4, 2, false, 3,    3",
        "4, 3, false, 5,    5",
        "4, 3, false, 1<>2, 12", // with a third coding shard, no single wrong shard explains an exchange
        "4, 2, false, 1<>2, ''", // the last shard could be wrong instead
        "4, 2, true,  1<>2, 12",
        "4, 2, true,  0<>5, 05",
        "4, 2, false, 13,   ''",
        "4, 2, true,  13,   ''",
        "3, 1, false, 1,    ''",
        "3, 1, false, 3,    ''",
        "3, 1, true,  1,    1",
        "3, 1, true,  3,    3",
        "3, 1, true,  0<>1, 01",
    })
    void wrongShardsAreFoundIfNothingElseExplainsTheMismatch(
            int k, int m, boolean hasDigest, String damaged, String found) {
        StripeLayout layout = new StripeLayout(
                ErasureCode.of(Map.of("plugin", "jerasure", "technique", "reed_sol_van", "k", "" + k, "m", "" + m)),
                UNIT);
        for (int i = 0; i < 20; i++) {
            byte[] data = new byte[5 * k * UNIT - (damaged.contains("<>") ? 0 : random.nextInt(UNIT))];
            random.nextBytes(data);
            assertThat(found(layout, data, hasDigest, damaged))
                    .isEqualTo(Set.copyOf(found.chars().mapToObj(c -> c - '0').toList()));
        }
    }
}

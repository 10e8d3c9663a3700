package io.spirula.osd.backend;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.ObjectId;
import io.spirula.erasure.ErasureCode;
import io.spirula.osd.layout.ParityContributionDigests;
import io.spirula.osd.layout.StripeLayout;
import io.spirula.osd.store.ObjectChange;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StripeLayoutTest {
    private static final ObjectId OBJECT = ObjectId.head(1, Bytes.EMPTY, Bytes.EMPTY, Bytes.of("o"), 7);

    /** Returns the data of each shard of a new object. */
    static Map<PgShard, byte[]> shards(StripeLayout layout, byte[] data) {
        StripeUpdate update = new StripeUpdate(layout, OBJECT, 0, false);
        update.add(new ObjectChange.Write(OBJECT, 0, Bytes.wrap(data)));
        Map<PgShard, byte[]> shards = new TreeMap<>();
        update.encode(Map.of()).forEach(changes -> {
            int shard = shards.size();
            byte[] stored = new byte[(int) layout.storedBytes(new PgShard(0, shard), data.length)];
            for (ObjectChange change : changes) {
                if (change instanceof ObjectChange.Write write) {
                    write.data().copyTo(stored, (int) write.offset());
                }
            }
            shards.put(new PgShard(shard, shard), stored);
        });
        return shards;
    }

    private static boolean belongTogether(StripeLayout layout, Map<PgShard, byte[]> shards, long size) {
        Map<PgShard, Integer> digests = new TreeMap<>();
        Map<PgShard, Bytes> shares = new TreeMap<>();
        shards.forEach((shard, stored) -> {
            Bytes data = Bytes.copyOf(stored);
            digests.put(shard, data.crc32c(-1));
            ParityContributionDigests own = layout.codingShares(shard);
            int stride = (int) layout.stride(100);
            for (int at = 0; own != null && at < data.size(); at += stride) {
                own.add(data.slice(at, Math.min(stride, data.size() - at)));
            }
            if (own != null) {
                shares.put(shard, own.digests());
            }
        });
        return layout.shardsAreConsistent(digests, shares, size);
    }

    @ParameterizedTest
    @CsvSource({
        "jerasure, reed_sol_van, 2, 2, 64",
        "jerasure, reed_sol_van, 4, 2, 64",
        "jerasure, cauchy_good, 3, 2, 192",
        "isa, reed_sol_van, 3, 3, 64",
        "clay, reed_sol_van, 4, 2, 64"
    })
    void digestsTellWhetherShardsBelongTogether(String plugin, String technique, String k, String m, int unit) {
        TreeMap<String, String> profile =
                new TreeMap<>(Map.of("plugin", plugin, "technique", technique, "k", k, "m", m));
        if (technique.startsWith("cauchy")) {
            profile.put("packetsize", "8");
        }
        StripeLayout layout = new StripeLayout(ErasureCode.of(profile), unit);
        Random random = new Random(unit);
        for (int i = 0; i < 100; i++) {
            byte[] data = new byte[1 + random.nextInt(1000)];
            random.nextBytes(data);
            Map<PgShard, byte[]> shards = shards(layout, data);
            assertThat(belongTogether(layout, shards, data.length)).isTrue();
            int wrong = random.nextInt(shards.size());
            byte[] one = Objects.requireNonNull(shards.get(new PgShard(wrong, wrong)));
            if (one.length > 0) {
                one[random.nextInt(one.length)]++;
                assertThat(belongTogether(layout, shards, data.length)).isFalse();
            }
        }
    }
}

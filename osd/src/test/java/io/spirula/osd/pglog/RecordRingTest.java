package io.spirula.osd.pglog;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.pg.OpReturn;
import io.spirula.common.pg.PgLogDup;
import io.spirula.common.pg.ReqId;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityType;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecordRingTest {
    private final RecordRing<PgLogDup> ring = new RecordRing<>(PgLogDup.CODEC, 6);
    private final List<PgLogDup> model = new ArrayList<>();

    private static ReqId request(int tid) {
        return new ReqId(new EntityId(EntityType.CLIENT, 7), tid, 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10, 300, 100_000})
    void aRingThatGrowsAndShrinksIsSearchedLikeAList(int keys) {
        Random random = new Random(keys);
        long version = 0;
        for (int round = 0; round < 300; round++) {
            for (int left = random.nextInt(round % 50 == 0 ? 3000 : 130); left > 0; left--) {
                Bytes output = Bytes.zeros(random.nextInt(random.nextInt(100) == 0 ? 40_000 : 30));
                version += 2;
                model.add(new PgLogDup(
                        request(random.nextInt(keys)),
                        new EVersion(1, version),
                        0,
                        0,
                        List.of(new OpReturn(0, output))));
                ring.add(PgLogDup.CODEC.toBytes(model.getLast()));
            }
            int removed = random.nextInt(5) == 0 ? model.size() : random.nextInt(model.size() + 1) / 2;
            model.subList(0, removed).clear();
            ring.removeFirst(removed);

            compare(request(random.nextInt(keys)), new EVersion(1, version - random.nextInt(2 * model.size() + 3)));
            if (!model.isEmpty()) {
                compare(model.get(random.nextInt(model.size())).reqId(), EVersion.ZERO);
            }
        }
    }

    private void compare(ReqId key, EVersion version) {
        List<PgLogDup> found = new ArrayList<>();
        ring.find(ReqId.CODEC.toBytes(key), at -> !found.add(ring.get(at)));
        assertThat(found)
                .isEqualTo(model.reversed().stream()
                        .filter(one -> one.reqId().equals(key))
                        .toList());
        assertThat((long) ring.firstAfter(version, 0))
                .isEqualTo(model.stream()
                        .filter(one -> one.version().compareTo(version) <= 0)
                        .count());
        Bytes all = ring.encodeList(ring.size());
        assertThat(new Decoder(all).list(PgLogDup.CODEC::decode)).isEqualTo(model);
        assertThat(ring.bytes()).isEqualTo(all.size() - Integer.BYTES);
    }
}

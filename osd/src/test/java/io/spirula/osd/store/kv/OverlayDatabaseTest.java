package io.spirula.osd.store.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.osd.store.simulated.SimulatedDatabase;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class OverlayDatabaseTest {
    private final Random random = new Random(1);

    private SimulatedDatabase database() {
        return new SimulatedDatabase(random, () -> false, () -> false);
    }

    private KeyValueBatch anyBatch() {
        KeyValueBatch batch = new KeyValueBatch(64);
        for (int i = random.nextInt(12); i >= 0; i--) {
            byte[] key = {(byte) random.nextInt(30)};
            ColumnFamily family = random.nextBoolean() ? ColumnFamily.OBJECTS : ColumnFamily.OMAP;
            switch (random.nextInt(8)) {
                case 0 -> batch.delete(family, key);
                case 1 -> batch.deleteRange(family, key, new byte[] {(byte) (key[0] + 1 + random.nextInt(6))});
                default -> batch.put(family, key, Bytes.of("" + random.nextInt()));
            }
        }
        return batch;
    }

    private static List<String> contents(KeyValueDatabase db, byte first, int most) {
        List<String> all = new ArrayList<>();
        for (ColumnFamily family : List.of(ColumnFamily.OBJECTS, ColumnFamily.OMAP)) {
            all.add(Arrays.toString(db.find(family, new byte[] {first})));
            db.each(
                    family,
                    new byte[] {first},
                    new byte[] {25},
                    (key, value) -> all.add(key[0] + "=" + Bytes.wrap(value).utf8()) && all.size() % most != 0);
        }
        return all;
    }

    @Test
    void batchesOverAnotherDatabaseReadAsIfItHadThem() {
        for (int round = 0; round < 200; round++) {
            SimulatedDatabase model = database();
            SimulatedDatabase below = database();
            OverlayDatabase overlay = new OverlayDatabase(below);
            for (int i = 0; i < 10; i++) {
                KeyValueBatch batch = anyBatch();
                model.write(batch);
                (i < 6 ? below : overlay).write(batch);
                byte first = (byte) random.nextInt(20);
                int most = 1 + random.nextInt(30);
                assertThat(contents(overlay, first, most)).isEqualTo(contents(model, first, most));
            }
        }
    }
}

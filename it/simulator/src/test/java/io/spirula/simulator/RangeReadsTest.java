package io.spirula.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.pg.OsdEcSubOpRead;
import io.spirula.it.support.Tier;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests small reads of a large object, such as a pack of small S3 objects. */
@Tag(Tier.CI)
class RangeReadsTest extends ErasureScenario {
    private static final Bytes DATA = randomBytes(new Random(1), 4 << 20);
    private static final int LENGTH = 8 << 10;
    private static final int UNIT = 4 << 10;

    private void store() {
        await(io.writeFull(OBJECT, DATA));
        simulation.runFor(Duration.ofSeconds(5));
    }

    private void assertReadable(int offset) {
        assertThat(await(io.read(OBJECT, offset, LENGTH))).isEqualTo(DATA.slice(offset, LENGTH));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReadAsksOnlyTheShardsWithItsBytes(boolean overwrites) {
        start(6, "k=4 m=2", overwrites);
        store();
        Set<Integer> asked = new TreeSet<>();
        cluster.network().observe((_, message) -> {
            if (message instanceof OsdEcSubOpRead read) {
                asked.add(read.pg().shard());
                assertThat(read.length()).isLessThanOrEqualTo(LENGTH);
            }
            return true;
        });
        for (int offset = 0; offset < DATA.size() - LENGTH; offset += 201 << 10) {
            asked.clear();
            assertReadable(offset);
            assertThat(asked)
                    .containsExactlyInAnyOrderElementsOf(
                            IntStream.rangeClosed(offset / UNIT, (offset + LENGTH - 1) / UNIT)
                                    .mapToObj(unit -> unit % 4)
                                    .filter(shard -> shard != 0) // The primary reads its own shard.
                                    .toList());
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "4, 0", "4, 1"})
    void damageBeyondTheRedundancyFailsOnlyTheReadsOfItsRange(int dataShards, int firstDamaged) {
        if (dataShards == 1) {
            startReplicated(3);
        } else {
            start(6, "k=4 m=2", false);
        }
        store();
        int damaged = 2 << 20;
        for (int shard = firstDamaged; shard < firstDamaged + 3; shard++) {
            store(shard).damageBlock(collection(shard), object(), damaged / dataShards);
        }
        for (int round = 0; round < 2; round++) {
            assertThatThrownBy(() -> await(io.read(OBJECT, damaged, LENGTH))).hasMessageStartingWith("EIO");
            List.of(0, damaged - LENGTH, damaged + 4 * UNIT + 1).forEach(this::assertReadable);
            awaitDamageReport(true);
            assertReadable(UNIT);
            SimOsd primary = osd(0);
            primary.crash();
            primary.restart();
            simulation.runFor(Duration.ofSeconds(30));
        }
    }

    @Test
    void noRangeIsServedOfReplicasWhoseChecksumsHideTheirDamage() {
        startReplicated(3);
        store();
        for (int copy = 0; copy < 3; copy++) {
            store(copy)
                    .submit(
                            new Transaction()
                                    .add(collection(copy), new ObjectChange.Write(object(), 0, Bytes.of("wrong"))),
                            () -> {});
        }
        simulation.runFor(Duration.ofSeconds(1));

        assertThatThrownBy(() -> await(io.read(OBJECT, 0, 0))).hasMessageStartingWith("EIO");
        assertThatThrownBy(() -> await(io.read(OBJECT, 0, LENGTH))).hasMessageStartingWith("EIO");
    }
}

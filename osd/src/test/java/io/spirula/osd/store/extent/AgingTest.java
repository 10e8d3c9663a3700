package io.spirula.osd.store.extent;

import static io.spirula.osd.store.rocks.ObjectStoreContract.PG;
import static io.spirula.osd.store.rocks.ObjectStoreContract.object;
import static io.spirula.osd.store.rocks.ObjectStoreContract.pattern;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.ObjectId;
import io.spirula.it.support.Tier;
import io.spirula.osd.store.CompressionPolicy;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.PoolUsage;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.rocks.ObjectStoreContract;
import io.spirula.osd.store.rocks.TestReactor;
import io.spirula.osd.store.simulated.SimulatedDevices;
import io.spirula.osd.store.simulated.SimulatedWorkers;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the space and the disk operations that a disk image costs after many small overwrites. */
@Tag(Tier.CI)
class AgingTest {
    private static final int BLOCK = 4096;
    private static final int OBJECT = 4 << 20;
    private static final int OBJECTS = 2;
    private static final int BLOCKS = OBJECTS * OBJECT / BLOCK;

    private final TestReactor reactor = new TestReactor();
    private final Random random = new Random(1);
    private final SimulatedDevices devices =
            new SimulatedDevices(random, 1 << 30, false, StoreOptions.DEFAULT, () -> false);
    private final ExtentStore store = ExtentStore.open(
            devices, new SimulatedWorkers(reactor, () -> Duration.ZERO), StoreOptions.DEFAULT, reactor, e -> {
                throw e;
            });
    private final byte[][] image = new byte[OBJECTS][OBJECT];
    private int outstanding;

    AgingTest() {
        submit(new Transaction().add(new Transaction.CreateCollection(PG)));
    }

    private static ObjectId part(int number) {
        return object("image." + number, number);
    }

    private void submit(Transaction transaction) {
        outstanding++;
        store.submit(transaction, () -> outstanding--);
        reactor.runUntil(() -> outstanding < 16);
    }

    private void settle() {
        reactor.runUntil(() -> outstanding == 0);
        reactor.tick();
        reactor.runReady();
    }

    /** Writes data with the metadata that an OSD adds: the object's info, and an entry of the log. */
    private void write(int number, int offset, Bytes data) {
        data.copyTo(image[number], offset);
        Bytes entry = Bytes.of("entry " + random.nextInt(100));
        submit(new Transaction()
                .add(PG, new ObjectChange.Write(part(number), offset, data))
                .add(PG, new ObjectChange.SetAttributes(part(number), Bytes.of("_"), Bytes.zeros(350)))
                .add(PG, new ObjectChange.OmapSet(object("", 0), new TreeMap<>(Map.of(entry, Bytes.zeros(400))))));
    }

    private void fill() {
        for (int number = 0; number < OBJECTS; number++) {
            write(number, 0, pattern(number, OBJECT));
        }
        settle();
    }

    private void overwrite(int count, int length) {
        for (int i = 0; i < count; i++) {
            write(random.nextInt(OBJECTS), random.nextInt((OBJECT - length) / BLOCK + 1) * BLOCK, pattern(i, length));
        }
        settle();
    }

    private void read(int number, int offset, int length) {
        Bytes data = ObjectStoreContract.read(store, reactor, PG, part(number), offset, length, true);
        assertThat(data).isEqualTo(Bytes.wrap(image[number], offset, length));
    }

    private long requestsForAnObject() {
        long before = devices.data().counts().reads();
        read(0, 0, OBJECT);
        return devices.data().counts().reads() - before;
    }

    private long writtenBytes() {
        return Stream.concat(Stream.of(devices.data()), devices.journalFiles().stream())
                .mapToLong(file -> file.counts().writtenBytes())
                .sum();
    }

    private void share(int one, int other) {
        store.share(PG, part(one), part(other), IntervalSet.of(0, OBJECT));
    }

    @Test
    void aRepairedCloneDoesNotShareTheDamagedBlockOfAnother() {
        Bytes data = pattern(1, OBJECT);
        write(0, 0, data);
        settle();
        devices.data().find(data.slice(0, BLOCK)).forEach(devices.data()::rot);
        write(1, 0, data);
        settle();

        share(0, 1);
        reactor.runUntil(() -> store.usage().dataBytes() < 1.1 * OBJECT);

        read(1, 0, OBJECT);
    }

    @Test
    void aChainOfClonesSharesOneCopy() {
        for (int number = 0; number < 4; number++) {
            submit(new Transaction().add(PG, new ObjectChange.Write(part(number), 0, pattern(1, OBJECT))));
        }
        settle();

        share(0, 1);
        share(1, 2);
        share(2, 3);
        reactor.runUntil(() -> store.usage().dataBytes() == OBJECT);
    }

    @Test
    void smallOverwritesKeepTheirPlaces() {
        fill();
        long before = writtenBytes();

        overwrite(3 * BLOCKS, BLOCK);

        assertThat((writtenBytes() - before) / (3.0 * BLOCKS * BLOCK)).isLessThan(2.5);
        assertThat(store.usage().dataBytes()).isEqualTo(OBJECTS * OBJECT);
        assertThat(devices.data().allocatedBytes()).isEqualTo(OBJECTS * OBJECT);
        assertThat(requestsForAnObject()).isEqualTo(1);
        long read = devices.data().counts().readBytes();
        read(1, 77 * BLOCK, BLOCK);
        assertThat(devices.data().counts().readBytes() - read).isEqualTo(BLOCK);
    }

    @ParameterizedTest
    @ValueSource(ints = {5000, 40_960, 65_536, 200_000})
    void overwritesOfAnySizeLeaveNoPieceBelow64KiB(int length) {
        fill();

        overwrite(3 * OBJECTS * OBJECT / length, length);

        assertThat(store.usage().dataBytes()).isEqualTo(OBJECTS * OBJECT);
        assertThat(requestsForAnObject()).isLessThanOrEqualTo(64);
    }

    @Test
    void anImageThatSmallWritesFillIsReadWithFewRequests() {
        write(0, OBJECT - BLOCK, pattern(0, BLOCK));

        overwrite(2 * BLOCKS, BLOCK);

        assertThat(requestsForAnObject()).isLessThanOrEqualTo(20);
        assertThat(store.usage().dataBytes()).isLessThanOrEqualTo(OBJECTS * OBJECT);
    }

    @Test
    void anObjectThatSmallWritesFillBackwardsIsReadWithFewRequests() {
        for (int at = OBJECT - BLOCK; at >= 0; at -= BLOCK) {
            write(0, at, pattern(at, BLOCK));
        }
        settle();

        assertThat(requestsForAnObject()).isLessThanOrEqualTo(16);
        assertThat(store.usage().dataBytes()).isEqualTo(OBJECT);
    }

    @Test
    void anImageThatIsOverwrittenAfterASnapshotIsReadWithFewRequestsAndReturnsTheSpace() {
        fill();
        ObjectId clone = part(0).withSnap(1);
        submit(new Transaction().add(PG, new ObjectChange.Clone(part(0), clone)));
        assertThat(store.usage().dataBytes()).isEqualTo(OBJECTS * OBJECT);

        overwrite(BLOCKS, BLOCK);

        assertThat(requestsForAnObject()).isLessThanOrEqualTo(32);
        assertThat(ObjectStoreContract.read(store, reactor, PG, clone, 0, 0, false))
                .isEqualTo(pattern(0, OBJECT));
        submit(new Transaction().add(PG, new ObjectChange.Remove(clone)));
        assertThat(store.poolUsage().get(1L)).isEqualTo(PoolUsage.of(OBJECTS * OBJECT, OBJECTS * OBJECT, 0));
    }

    @ParameterizedTest
    @EnumSource
    void compressedDataStaysSmallUnderOverwrites(CompressionPolicy.Algorithm algorithm) {
        store.compress(_ -> new CompressionPolicy(CompressionPolicy.Mode.AGGRESSIVE, algorithm, 0.875));
        write(0, 0, Bytes.of("text".repeat(OBJECT / 4)));
        submit(new Transaction().add(PG, new ObjectChange.SetAllocHint(part(1), CompressionPolicy.INCOMPRESSIBLE)));
        write(1, 0, Bytes.zeros(OBJECT));
        settle();

        for (int i = 0; i < 200; i++) {
            write(0, random.nextInt(OBJECT - 5000), Bytes.of("more".repeat(1 + random.nextInt(1200))));
        }
        settle();

        PoolUsage usage = store.poolUsage().getOrDefault(1L, PoolUsage.NONE);
        assertThat(usage.compressedOriginal()).isEqualTo(OBJECT);
        assertThat(usage.compressedAllocated()).isEqualTo(OBJECT / 16).isGreaterThan(usage.compressed());
        assertThat(usage.allocated()).isEqualTo(OBJECT + OBJECT / 16);
        assertThat(usage.stored()).isEqualTo(2 * OBJECT);
        read(0, 0, OBJECT);
        read(0, 70_001, 100);
    }

    @Test
    void aWriteToAPartOfARottenBlockDoesNotHideTheDamage() {
        fill();
        devices.data()
                .rot(devices.data().find(Bytes.wrap(image[0], BLOCK, BLOCK)).getFirst());

        write(0, BLOCK + 100, pattern(1, 10));
        settle();

        assertThatThrownBy(() -> read(0, BLOCK + 100, 10)).isInstanceOf(StoreException.class);
        read(0, 0, BLOCK);
        write(0, BLOCK, pattern(2, BLOCK));
        read(0, 0, OBJECT);
    }
}

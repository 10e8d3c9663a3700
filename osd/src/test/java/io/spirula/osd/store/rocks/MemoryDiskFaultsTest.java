package io.spirula.osd.store.rocks;

import static io.spirula.osd.store.rocks.ObjectStoreContract.pairs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.memory.MemoryStore;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the simulated faults of a memory store's disk. */
class MemoryDiskFaultsTest {
    private static final CollectionId COLLECTION = CollectionId.of(ShardPgId.replica(new PgId(1, 0)));
    private static final ObjectId OBJECT = ObjectId.head(1, Bytes.EMPTY, Bytes.EMPTY, Bytes.of("o"), 0);

    private final MemoryStore.CommittedContents disk = new MemoryStore.CommittedContents(1 << 20);
    private MemoryStore store = open();

    private MemoryStore open() {
        return new MemoryStore(disk, Runnable::run);
    }

    private void write(long offset, Bytes data) {
        store.submit(new Transaction().add(COLLECTION, new ObjectChange.Write(OBJECT, offset, data)), () -> {});
    }

    private String read() {
        List<String> seen = new ArrayList<>();
        store.read(COLLECTION, OBJECT, 0, 0, new ObjectStore.ReadCallback() {
            @Override
            public void done(Bytes data) {
                seen.add(data.utf8());
            }

            @Override
            public void failed(StoreException why) {
                seen.add(why.kind().toString());
            }
        });
        assertThat(seen).hasSize(1);
        return seen.getFirst();
    }

    private void begin() {
        store.submit(new Transaction().add(new Transaction.CreateCollection(COLLECTION)), () -> {});
        write(0, Bytes.of("first"));
    }

    @Test
    void aDamagedBlockIsAnErrorToReadersAcrossRestartsUntilNothingOfItIsLeft() {
        begin();
        assertThat(store.damage(COLLECTION, OBJECT, MemoryStore.DamagedObjectPart.BLOCK))
                .isTrue();
        assertThat(read()).isEqualTo("DAMAGED");
        store.close();
        store = open();
        assertThat(read()).isEqualTo("DAMAGED");
        write(1, Bytes.of("x"));
        assertThat(read()).as("patched").isEqualTo("DAMAGED");
        write(0, Bytes.of("second"));
        assertThat(read()).isEqualTo("second");
        assertThat(store.isDamaged(COLLECTION, OBJECT)).isFalse();
    }

    @Test
    void aDamagedRecordIsAnErrorToReadersAndWritersUntilTheObjectIsReplaced() {
        begin();
        assertThat(store.damage(COLLECTION, OBJECT, MemoryStore.DamagedObjectPart.RECORD))
                .isTrue();
        store.close();
        store = open();
        assertThat(read()).isEqualTo("DAMAGED");
        assertThatThrownBy(() -> store.attributes(COLLECTION, OBJECT)).isInstanceOf(StoreException.class);
        ObjectId other = ObjectId.head(1, Bytes.EMPTY, Bytes.EMPTY, Bytes.of("other"), 0);
        assertThatThrownBy(() -> store.submit(
                        new Transaction()
                                .add(COLLECTION, new ObjectChange.Touch(other))
                                .add(COLLECTION, new ObjectChange.Write(OBJECT, 0, Bytes.of("x"))),
                        () -> {}))
                .isInstanceOf(StoreException.class);
        assertThat(store.list(COLLECTION, ObjectId.MIN, ObjectId.MAX, 10)).containsExactly(OBJECT);
        store.submit(
                new Transaction()
                        .add(COLLECTION, new ObjectChange.Remove(OBJECT))
                        .add(COLLECTION, new ObjectChange.Write(OBJECT, 0, Bytes.of("second"))),
                () -> {});
        assertThat(read()).isEqualTo("second");
        assertThat(store.isDamaged(COLLECTION, OBJECT)).isFalse();
    }

    @Test
    void aDamagedPairIsAnErrorToItsReadersUntilItIsReplaced() {
        begin();
        Bytes key = Bytes.of("k");
        Bytes later = Bytes.of("l");
        store.submit(
                new Transaction()
                        .add(COLLECTION, new ObjectChange.OmapSet(OBJECT, pairs(key, key)))
                        .add(COLLECTION, new ObjectChange.OmapSet(OBJECT, pairs(later, later))),
                () -> {});
        assertThat(store.damage(COLLECTION, OBJECT, MemoryStore.DamagedObjectPart.PAIR))
                .isTrue();
        assertThatThrownBy(() -> store.omap(COLLECTION, OBJECT, null, 1)).isInstanceOf(StoreException.class);
        assertThatThrownBy(() -> store.omapValues(COLLECTION, OBJECT, List.of(key)))
                .isInstanceOf(StoreException.class);
        assertThat(store.omap(COLLECTION, OBJECT, key, 9)).isEqualTo(pairs(later, later));
        store.submit(new Transaction().add(COLLECTION, new ObjectChange.OmapSet(OBJECT, pairs(key, later))), () -> {});
        assertThat(store.omap(COLLECTION, OBJECT, null, 9)).hasSize(2);
        assertThat(store.isDamaged(COLLECTION, OBJECT)).isFalse();
    }

    @Test
    void aDiskComesBackFromAnEarlierMoment() {
        begin();
        MemoryStore.DiskImage image = disk.image();
        write(0, Bytes.of("later"));
        store.close();
        disk.restore(image);
        store = open();
        assertThat(read()).isEqualTo("first");
    }

    @Test
    void aReplacedDiskIsEmpty() {
        begin();
        store.close();
        disk.wipe();
        assertThat(disk.collections()).isEmpty();
        assertThat(open().collections()).isEmpty();
    }

    @Test
    void aStoreThatCrashesAfterADurableWriteKeepsTheWriteAndRunsNoCompletion() {
        begin();
        disk.afterWrite(() -> store.crash(0));
        boolean[] told = new boolean[1];
        store.submit(
                new Transaction().add(COLLECTION, new ObjectChange.Write(OBJECT, 0, Bytes.of("later"))),
                () -> told[0] = true);
        assertThat(told[0]).isFalse();
        store = open();
        assertThat(read()).isEqualTo("later");
    }
}

package io.spirula.osd.queue;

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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class InFlightCountingStoreTest {
    private final ArrayDeque<Runnable> disk = new ArrayDeque<>();
    private final StoreInFlightBytes load = new StoreInFlightBytes(1 << 20);
    private final InFlightCountingStore store = new InFlightCountingStore(
            new MemoryStore(new MemoryStore.CommittedContents(), disk::add, disk::add), load, () -> 0);

    @Test
    void dataThatIsStagedCountsUntilItIsOnTheDisk() {
        List<ObjectStore.StagedWrites> ready = new ArrayList<>();
        store.stage(List.of(new ObjectChange.Write(ObjectId.MIN, 0, Bytes.zeros(2 << 20))), ready::add);
        assertThat(load.takesMore()).isFalse();
        disk.remove().run();
        assertThat(ready).hasSize(1);
        assertThat(load.bytes()).isZero();
    }

    @Test
    void aReadWhoseReaderFailsEndsItsLoadOnce() {
        CollectionId pg = CollectionId.of(ShardPgId.replica(new PgId(1, 0)));
        ObjectId object = ObjectId.head(1, Bytes.EMPTY, Bytes.EMPTY, Bytes.of("o"), 0);
        InFlightCountingStore cached = new InFlightCountingStore(
                new MemoryStore(new MemoryStore.CommittedContents(), Runnable::run, Runnable::run), load, () -> 0);
        cached.submit(
                new Transaction()
                        .add(new Transaction.CreateCollection(pg))
                        .add(pg, new ObjectChange.Write(object, 0, Bytes.of("data"))),
                () -> {});
        ObjectStore.ReadCallback failing = new ObjectStore.ReadCallback() {
            @Override
            public void done(Bytes data) {
                throw new IllegalStateException("the reader fails");
            }

            @Override
            public void failed(StoreException why) {
                throw why;
            }
        };
        assertThatThrownBy(() -> cached.read(pg, object, 0, 0, failing)).hasMessage("the reader fails");
        assertThat(load.bytes()).isZero();
    }
}

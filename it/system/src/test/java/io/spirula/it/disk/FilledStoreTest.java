package io.spirula.it.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.store.ProgressPrinter;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.it.support.Tier;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.OmapPairs;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.extent.StoreOptions;
import io.spirula.osd.store.rocks.RocksExtentStoreFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a store whose file system another program has filled. Requires root to mount a small file system. */
@Tag(Tier.CI)
class FilledStoreTest {
    private static final int MIB = 1 << 20;
    private static final CollectionId PG = CollectionId.of(ShardPgId.replica(new PgId(1, 0)));
    private static final ObjectId INDEX = ObjectId.head(1, Bytes.EMPTY, Bytes.EMPTY, Bytes.of("index"), 0);

    private final SmallDisk disk;
    private final Path directory;
    private final NettyReactor reactor;
    private final CompletableFuture<Void> failure = new CompletableFuture<>();

    FilledStoreTest(@TempDir Path temp) throws IOException {
        disk = SmallDisk.mount(temp, Files.createDirectories(temp.resolve("osd")), 360);
        reactor = NettyReactor.start("store");
        directory = disk.directory().resolve("store");
        RocksExtentStoreFactory.create(directory);
    }

    @AfterEach
    void unmount() {
        reactor.close();
        disk.close();
    }

    private <T> T ask(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, reactor).join();
    }

    /** The store, whose methods run on its reactor. */
    private final class OpenStore implements AutoCloseable {
        final ObjectStore store = ask(() ->
                RocksExtentStoreFactory.open(directory, StoreOptions.DEFAULT, reactor, failure::completeExceptionally));

        void commit(Transaction transaction) {
            CompletableFuture<Void> durable = new CompletableFuture<>();
            reactor.execute(() -> store.submit(transaction, () -> durable.complete(null)));
            CompletableFuture.anyOf(durable, failure)
                    .orTimeout(60, TimeUnit.SECONDS)
                    .join();
        }

        int pairs() {
            return ask(() -> store.omap(PG, INDEX, null, Integer.MAX_VALUE).size());
        }

        @Override
        public void close() {
            CompletableFuture.runAsync(store::close, reactor).join();
        }
    }

    private void writeOmap(int pairs, int valueBytes) {
        try (OpenStore opened = new OpenStore()) {
            opened.commit(new Transaction().add(new Transaction.CreateCollection(PG)));
            for (int i = 0; i < pairs; i++) {
                OmapPairs pair = OmapPairs.of(Map.of(Bytes.of("k" + i), Bytes.zeros(valueBytes)));
                opened.commit(new Transaction().add(PG, new ObjectChange.OmapSet(INDEX, pair)));
            }
        }
    }

    @Test
    void aStartThatHasMuchToFlushUsesTheReserve() throws IOException {
        writeOmap(1, 12 * MIB);
        disk.fill(10 * MIB);

        try (OpenStore opened = new OpenStore()) {
            assertThat(opened.pairs()).isEqualTo(1);
        }
    }

    @Test
    void deletionsContinueWhileNoCompactionFits() throws IOException {
        writeOmap(300, 100_000);
        disk.fill();
        new OpenStore().close();
        assertThat(directory.resolve("reserve")).doesNotExist();
        disk.fill(4 * MIB);

        try (OpenStore opened = new OpenStore()) {
            for (int round = 0; round < 60; round++) {
                Transaction removals = new Transaction(); // So many ranges make the database write a file.
                for (int i = 0; i < 1000; i++) {
                    removals.add(PG, new ObjectChange.OmapRemoveRange(INDEX, Bytes.of("k"), Bytes.of("l")));
                }
                opened.commit(removals);
            }
            assertThat(opened.pairs()).isZero();
        }
    }

    @Test
    void aRebuildWithoutSpaceChangesNothingAndCanBeRepeated() throws IOException {
        writeOmap(400, 100_000);
        disk.fill();

        assertThatThrownBy(() -> RocksExtentStoreFactory.repair(directory, _ -> {}, ProgressPrinter.silent()))
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.kind()).isEqualTo(StoreException.Kind.NO_SPACE));
        try (OpenStore opened = new OpenStore()) {
            assertThat(opened.pairs()).isEqualTo(400);
        }
        disk.makeRoom();

        assertThat(RocksExtentStoreFactory.repair(directory, _ -> {}, ProgressPrinter.silent())
                        .problems())
                .isZero();
        try (OpenStore opened = new OpenStore()) {
            assertThat(opened.pairs()).isEqualTo(400);
        }
    }
}

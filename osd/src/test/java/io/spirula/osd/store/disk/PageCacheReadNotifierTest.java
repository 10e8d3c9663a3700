package io.spirula.osd.store.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.spirula.common.msgr.netty.NettyReactor;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PageCacheReadNotifierTest {
    private static final int PAGE = BlockFile.BLOCK;
    private static final int ROUNDS = 3;

    @Test
    void eachWaitEndsOnceWhenItsPageIsCached(@TempDir Path directory) throws Exception {
        try (NettyReactor reactor = NettyReactor.start("reactor");
                DirectIoBlockFile file = DirectIoBlockFile.open(Files.createFile(directory.resolve("block")), true)) {
            ByteBuffer data = BlockFile.buffer(ROUNDS * PageCacheReadNotifier.CAPACITY * PAGE);
            for (int page = 0; page < ROUNDS * PageCacheReadNotifier.CAPACITY; page++) {
                data.putInt(page * PAGE, page);
            }
            file.write(0, data);
            PageCacheReadNotifier waits = PageCacheReadNotifier.open(reactor);
            file.readCached(0, BlockFile.buffer(PAGE), true); // opens the file for cached reads
            assumeTrue(waits != null, "this system does not allow io_uring");
            for (int round = 0; round < ROUNDS; round++) { // enough for both queues to wrap around
                int first = round * PageCacheReadNotifier.CAPACITY;
                CompletableFuture<List<Integer>> read = new CompletableFuture<>();
                boolean takesMore = CompletableFuture.supplyAsync(
                                () -> fill(file, Objects.requireNonNull(waits), first, read), reactor)
                        .get(1, TimeUnit.MINUTES);
                assertThat(takesMore).isFalse();
                assertThat(read.get(1, TimeUnit.MINUTES))
                        .containsExactlyInAnyOrderElementsOf(
                                IntStream.range(first, first + PageCacheReadNotifier.CAPACITY)
                                        .boxed()
                                        .toList());
            }
            CompletableFuture.runAsync(Objects.requireNonNull(waits)::close, reactor)
                    .get(1, TimeUnit.MINUTES);
        }
    }

    /**
     * Waits for as many pages as possible, and completes {@code read} with the numbers that the cache then has in them.
     * Returns whether a further wait was accepted.
     */
    private static boolean fill(
            DirectIoBlockFile file, PageCacheReadNotifier waits, int first, CompletableFuture<List<Integer>> read) {
        List<Integer> numbers = new ArrayList<>();
        ByteBuffer page = BlockFile.buffer(PAGE);
        for (int i = 0; i < PageCacheReadNotifier.CAPACITY; i++) {
            long position = (long) (first + i) * PAGE;
            assertThat(file.awaitCached(waits, position, () -> {
                        numbers.add(file.readCached(position, page, false) ? page.getInt(0) : -1);
                        if (numbers.size() == PageCacheReadNotifier.CAPACITY) {
                            read.complete(numbers);
                        }
                    }))
                    .isTrue();
        }
        return file.awaitCached(waits, 0, () -> {});
    }
}

package io.spirula.rgw.store.rados;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.Errno;
import io.spirula.librados.RadosException;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.VirtualReactor;
import io.spirula.rgw.store.rados.omap.ShardOmapStore.ReadResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShardReadBatcherTest {
    private final VirtualReactor reactor = new VirtualReactor();
    private final List<Collection<Bytes>> sent = new ArrayList<>();
    private final List<CompletableFuture<ReadResult>> replies = new ArrayList<>();
    private final ShardReadBatcher batcher = new ShardReadBatcher(reactor, keys -> {
        sent.add(List.copyOf(keys));
        replies.add(new CompletableFuture<>());
        return replies.getLast();
    });

    private List<CompletableFuture<ReadResult>> readTogether(int count) {
        var reads = IntStream.range(0, count)
                .mapToObj(i -> batcher.read(List.of(Bytes.of("key" + i))))
                .toList();
        reactor.advance(Duration.ZERO);
        return reads;
    }

    @Test
    void readsThatBeginTogetherShareOperationsOfABoundedSize() {
        readTogether(ShardReadBatcher.FULL_KEYS + 2);

        assertThat(sent).map(Collection::size).containsExactly(ShardReadBatcher.FULL_KEYS, 2);
    }

    @Test
    void aLaterReadOfTheSameKeyHasItsOwnOperationAtOnce() {
        readTogether(1);
        readTogether(1);

        assertThat(sent).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {Errno.EIO, Errno.EMSGSIZE})
    void aBadKeyFailsOnlyItsOwnRead(int errno) {
        var reads = readTogether(2);
        StoreException error = RadosErrors.of(RadosException.of(errno, "bad"));

        replies.get(0).completeExceptionally(error);
        replies.get(1).completeExceptionally(error);

        assertThat(sent).map(Collection::size).containsExactly(2, 1, 1);
        assertThat(reads.get(0)).isCompletedExceptionally();
        assertThat(reads.get(1)).isNotDone();
    }

    @Test
    void aTimeoutIsNotRepeated() {
        var reads = readTogether(2);

        replies.get(0).completeExceptionally(RadosErrors.of(RadosException.of(Errno.ETIMEDOUT, "late")));

        assertThat(reads).allMatch(CompletableFuture::isCompletedExceptionally);
    }
}

package io.spirula.rgw.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.store.RowUpdateQueues;
import io.spirula.rgw.store.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Checks many requests that change the same key at the same time. */
class ContendedKeyTest {
    @Test
    void everyWriterSucceedsWithFewAttempts() {
        S3Fixture s3 = new S3Fixture();
        s3.send("PUT", "/bucket");
        s3.slow.holdsChanges = true;
        List<CompletableFuture<Response>> puts = new ArrayList<>();
        for (int i = 0; i < 150; i++) {
            puts.add(s3.start("alice", "PUT", "/bucket/key", "data " + i));
        }
        int commits = 0;
        for (; s3.slow.waiting() > 0; commits++) {
            s3.slow.releaseOne();
            s3.reactor.advance(Duration.ZERO); // Queued uploads start.
        }
        assertThat(puts).extracting(put -> put.join().status()).containsOnly(200);
        assertThat(commits).isLessThan(2 * puts.size());
    }

    @Test
    void changesThatWaitFailWithTheStoreAndNotWithARefusal() {
        RowUpdateQueues queues = new RowUpdateQueues().ofTable("table");
        Bytes row = Bytes.of("row");
        CompletableFuture<Boolean> refused = new CompletableFuture<>();
        CompletableFuture<Boolean> late = new CompletableFuture<>();
        assertThat(queues.add(row, () -> refused)).isNotDone();
        assertThat(queues.add(row, () -> late)).isNotDone();
        CompletableFuture<Boolean> last = queues.add(row, CompletableFuture::new);
        assertThat(queues.ofTable("other").hasQueue(row)).isFalse();
        refused.completeExceptionally(new IllegalStateException());
        assertThat(last).isNotDone();
        late.completeExceptionally(new StoreException("no reply in time"));
        assertThat(last).isCompletedExceptionally();
        assertThat(queues.hasQueue(row)).isFalse();
    }
}

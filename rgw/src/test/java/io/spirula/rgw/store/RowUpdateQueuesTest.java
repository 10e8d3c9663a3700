package io.spirula.rgw.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RowUpdateQueuesTest {
    @Test
    void aChangeThatThrowsAnErrorDoesNotBlockItsRow() {
        RowUpdateQueues queues = new RowUpdateQueues();
        Bytes row = Bytes.of("key");
        CompletableFuture<String> first = new CompletableFuture<>();
        CompletableFuture<String> running = queues.add(row, () -> first);
        CompletableFuture<String> broken = queues.add(row, () -> {
            throw new StackOverflowError();
        });
        CompletableFuture<String> last = queues.add(row, () -> CompletableFuture.completedFuture("done"));

        first.complete("done");

        assertThat(running).isCompletedWithValue("done");
        assertThat(broken).isCompletedExceptionally();
        assertThat(last).isCompletedWithValue("done");
    }
}

package io.spirula.librados;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

class CallbackExecutorTest {
    @Test
    void aFutureCompletesEvenIfTheApplicationHasShutItsExecutorDown() {
        ExecutorService executor = Executors.newSingleThreadExecutor();
        executor.shutdown();
        CompletableFuture<String> result = new CompletableFuture<>();

        RadosClient.on(executor, () -> RadosClient.finish(result, "reply", null));

        assertThat(result).isCompletedWithValue("reply");
    }
}

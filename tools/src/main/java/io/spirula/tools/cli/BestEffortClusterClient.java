package io.spirula.tools.cli;

import io.spirula.common.config.Config;
import io.spirula.librados.ClientBootstrap;
import io.spirula.librados.Rados;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Queries the cluster for help texts and shell completion, with a short timeout. Failures are ignored, because both
 * features also work without a cluster.
 */
public record BestEffortClusterClient(Supplier<Config> config, Duration timeout) {
    /** A read-only request to a connected cluster. */
    public interface Query<T> {
        T run(Rados rados, Config config) throws IOException;
    }

    /** Connects and runs a query. Returns empty after any error, and after the timeout. */
    public <T> Optional<T> ask(Query<T> query) {
        FutureTask<T> answer = new FutureTask<>(() -> {
            Config loaded = config.get();
            try (Rados rados = ClientBootstrap.connect(loaded)) {
                return query.run(rados, loaded);
            }
        });
        Thread.ofPlatform().daemon().start(answer);
        try {
            return Optional.of(answer.get(timeout.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } finally {
            answer.cancel(true);
        }
    }
}

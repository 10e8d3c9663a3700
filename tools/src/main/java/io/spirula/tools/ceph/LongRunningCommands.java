package io.spirula.tools.ceph;

import io.spirula.common.env.Futures;
import io.spirula.tools.ToolSupport;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Waits for the commands of daemons whose duration grows with the data. Such a command does not time out as long as its
 * daemon answers other commands.
 */
final class LongRunningCommands {
    /** The timeout for the command itself, which only ends a wait that was forgotten. */
    static final Duration TIMEOUT = Duration.ofDays(30);

    static final Set<String> OF_OSD = Set.of("compact");
    static final Set<String> OF_MDS = Set.of("scrub start", "data scan", "flush journal", "cache drop");

    private LongRunningCommands() {}

    /**
     * Returns a command's result, and rethrows its failure.
     *
     * @param interval the time between two calls of {@code poll}
     * @param poll asks the daemon for a description of its progress; throws if the daemon does not answer in time
     */
    static <T> T await(
            CompletableFuture<T> result, Duration interval, Supplier<String> poll, Consumer<String> progress) {
        long began = System.nanoTime();
        while (!ToolSupport.completesWithin(result, interval)) {
            String state = poll.get();
            progress.accept(
                    "after " + Duration.ofNanos(System.nanoTime() - began).toSeconds() + " s: " + state);
        }
        return Futures.await(result);
    }
}

package io.spirula.rgw.replication;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.storage.NamedDocumentStore;
import io.spirula.rgw.zone.ZoneJson;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a bucket's replication. It is stored with the bucket's index, and is also the lease of the gateway
 * that sends. Times are milliseconds since 1970.
 *
 * @param holder the name of the gateway that has written the state; empty if none ever has
 * @param renewal grows with each write, so that other gateways see that the holder is alive
 * @param problem the reason why nothing can be sent; empty if there is none
 */
public record ReplicationState(
        String holder,
        long renewal,
        long writtenMs,
        Comparison comparison,
        Backlog backlog,
        String problem,
        Trouble trouble) {
    public static final ReplicationState NONE =
            new ReplicationState("", 0, 0, Comparison.NONE, Backlog.NONE, "", Trouble.NONE);

    /** The kind and the name of the document among the bucket's settings. */
    private static final String NAME = "replication";

    /**
     * The latest comparison of the bucket with its target.
     *
     * @param configuration a hash of the configuration for which it has begun
     * @param isFirst whether it is the first one for this configuration, which finds the existing objects
     * @param after the key up to which it has got; null if it is complete
     */
    public record Comparison(
            String configuration,
            long beganMs,
            boolean isFirst,
            @Nullable Bytes after) {
        public static final Comparison NONE = new Comparison("", 0, true, Bytes.EMPTY);

        public Comparison at(@Nullable Bytes key) {
            return new Comparison(configuration, beganMs, isFirst, key);
        }
    }

    /**
     * The changes that the target lacks.
     *
     * @param oldestMs the time of the oldest change; 0 if there is none
     * @param failed the number of changes among them whose last attempt has failed
     * @param failures the first few of those
     */
    public record Backlog(long changes, long bytes, long oldestMs, long failed, List<FailedKey> failures) {
        public static final Backlog NONE = new Backlog(0, 0, 0, 0, List.of());

        private static final int MAX_LISTED = 10;

        public Backlog plus(ReplicationMark mark) {
            ReplicationMark.Failure failure = mark.failure();
            long since = mark.since().toEpochMilli();
            List<FailedKey> listed = failure == null || failures.size() == MAX_LISTED
                    ? failures
                    : Stream.concat(
                                    failures.stream(),
                                    Stream.of(new FailedKey(mark.key().utf8(), failure.reason())))
                            .distinct()
                            .toList();
            return new Backlog(
                    changes + 1,
                    bytes + mark.bytes(),
                    changes == 0 ? since : Math.min(oldestMs, since),
                    failed + (failure == null ? 0 : 1),
                    listed);
        }
    }

    /**
     * The times since which the replication has not worked. They are stored, so that they outlast a gateway.
     *
     * @param stoppedMs the time since which there has been a problem; 0 if there is none
     * @param failingMs the time since which there have been failed changes; 0 if there are none
     */
    public record Trouble(long stoppedMs, long failingMs) {
        public static final Trouble NONE = new Trouble(0, 0);

        /** Returns the times after a further observation. */
        public Trouble next(String problem, Backlog backlog, long nowMs) {
            return new Trouble(
                    problem.isEmpty() ? 0 : stoppedMs == 0 ? nowMs : stoppedMs,
                    backlog.failed() == 0 ? 0 : failingMs == 0 ? nowMs : failingMs);
        }
    }

    /** A key with a change that could not be sent. */
    public record FailedKey(String key, String reason) {}

    /** Returns a bucket's state, or {@link #NONE}. */
    public static CompletableFuture<ReplicationState> read(NamedDocumentStore settings) {
        return settings.find(NAME, NAME).thenApply(ReplicationState::parse);
    }

    private static ReplicationState parse(@Nullable String text) {
        return text == null ? NONE : ZoneJson.read(Bytes.of(text), ReplicationState.class);
    }

    /**
     * Replaces this state by another one, or removes it for {@link #NONE}. Returns false if it is not the stored one.
     */
    public CompletableFuture<Boolean> replace(NamedDocumentStore settings, ReplicationState next) {
        return settings.find(NAME, NAME)
                .thenCompose(stored -> parse(stored).equals(this)
                        ? settings.replace(
                                NAME,
                                NAME,
                                stored,
                                next.equals(NONE) ? null : ZoneJson.write(next).utf8())
                        : completedFuture(false));
    }
}

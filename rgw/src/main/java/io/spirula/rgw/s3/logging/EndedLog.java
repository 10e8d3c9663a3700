package io.spirula.rgw.s3.logging;

import io.spirula.rgw.storage.Bucket;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A logging configuration that a bucket had before one of its last changes. The bucket keeps it, so that records of the
 * old log still get into log objects if a gateway fails during the change, or if they are in another zone.
 *
 * @param request the id of the request that has changed the configuration
 */
record EndedLog(Instant time, String request, String document) {
    /** The name prefix of the bucket's documents. The index in {@link #of} follows it. */
    private static final String DOCUMENT = "logging-ended-";

    private static final int MAX_KEPT = 8;

    /** Returns a bucket's last ended logs, newest first. */
    static List<EndedLog> of(Bucket source) {
        return IntStream.range(0, MAX_KEPT)
                .mapToObj(index -> source.documents().getOrDefault(DOCUMENT + index, ""))
                .takeWhile(stored -> !stored.isEmpty())
                .map(stored -> stored.split(" ", 3))
                .map(fields -> new EndedLog(Instant.parse(fields[0]), fields[1], fields[2]))
                .toList();
    }

    /** Returns the ended log that a bucket forgets if its present log ends, or null if it forgets none. */
    static @Nullable EndedLog nextForgotten(Bucket source) {
        String present = source.document(LoggingConfiguration.DOCUMENT);
        List<EndedLog> ended = of(source);
        return present == null
                        || ended.size() < MAX_KEPT
                        || ended.stream().anyMatch(log -> log.document.equals(present))
                ? null
                : ended.getLast();
    }

    /** Returns the bucket with this log as its newest ended one. It replaces an ended log with the same document. */
    Bucket storedIn(Bucket source) {
        List<EndedLog> kept = Stream.concat(
                        Stream.of(this), of(source).stream().filter(older -> !older.document.equals(document)))
                .limit(MAX_KEPT)
                .toList();
        Bucket changed = source;
        for (int index = 0; index < kept.size(); index++) {
            EndedLog log = kept.get(index);
            changed = changed.withDocument(DOCUMENT + index, log.time + " " + log.request + " " + log.document);
        }
        return changed;
    }

    LoggingConfiguration configuration(Bucket source) {
        return Objects.requireNonNull(
                LoggingConfiguration.of(source.withDocument(LoggingConfiguration.DOCUMENT, document)));
    }
}

package io.spirula.rgw.imports.bucket;

import io.spirula.common.format.NumberFormats;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Counts and prints what happens to one bucket. Any thread may call it. */
final class ImportReport {
    /** The outcomes for a version. */
    enum Outcome {
        COPIED,
        UPDATED,
        UNCHANGED,
        REMOVED,
        FAILED
    }

    private static final int WARNINGS_OF_A_KIND_MAX = 20;
    private static final int FAILED_KEYS_MAX = 10_000;

    private final String bucket;
    private final PrintStream err;
    private final long startNanos = System.nanoTime();
    private final Map<Outcome, Long> counts = new ConcurrentHashMap<>();
    private final Map<String, Long> warnings = new ConcurrentSkipListMap<>();
    private final Set<String> failedKeys = ConcurrentHashMap.newKeySet();
    private final LongAdder bytes = new LongAdder();
    private final AtomicReference<@Nullable RuntimeException> stopped = new AtomicReference<>();

    ImportReport(String bucket, PrintStream err) {
        this.bucket = bucket;
        this.err = err;
    }

    void count(Outcome outcome) {
        counts.merge(outcome, 1L, Long::sum);
    }

    /** Takes back the count of a version as unchanged, after a later step has found a change. */
    void retractUnchanged() {
        counts.computeIfPresent(Outcome.UNCHANGED, (x, count) -> Math.max(0, count - 1));
    }

    void received(int lengthBytes) {
        bytes.add(lengthBytes);
    }

    /** Reports something that was not imported. The command then fails. */
    void error(Object subject, @Nullable String reason) {
        count(Outcome.FAILED);
        if (subject instanceof SourceVersion version && failedKeys.size() < FAILED_KEYS_MAX) {
            failedKeys.add(version.key());
        }
        print("ERROR: ", subject + ": " + reason);
    }

    /** Reports something that differs from the source. Prints only the first subjects of each constant text. */
    void warning(Object subject, String difference) {
        if (warnings.merge(difference, 1L, Long::sum) <= WARNINGS_OF_A_KIND_MAX) {
            print("WARNING: ", subject + ": " + difference);
        }
    }

    void note(String text) {
        print("NOTE: ", text);
    }

    /** Returns whether an error has named a version of this key. Only the first such keys are remembered. */
    boolean hasFailed(String key) {
        return failedKeys.contains(key);
    }

    boolean hasErrors() {
        return counts.containsKey(Outcome.FAILED);
    }

    /** Ends the bucket's import: from now on, {@link #requireRunning} throws the first such reason. */
    void stop(RuntimeException reason) {
        stopped.compareAndSet(null, reason);
    }

    void requireRunning() {
        RuntimeException reason = stopped.get();
        if (reason != null) {
            throw reason;
        }
    }

    /** Prints the counts. If nobody reads them, the command has been killed, and its gateway must stop the import. */
    void progress() {
        print("", counts());
        if (err.checkError()) {
            stop(new CancellationException("the command was interrupted"));
        }
    }

    void summarize(PrintStream out) {
        warnings.forEach((difference, count) -> {
            if (count > WARNINGS_OF_A_KIND_MAX) {
                print("WARNING: ", (count - WARNINGS_OF_A_KIND_MAX) + " more versions: " + difference);
            }
        });
        String result = hasErrors() ? "incomplete" : warnings.isEmpty() ? "verified" : "verified, with warnings";
        out.println(printable(bucket + ": " + counts() + "; " + result));
        out.flush();
    }

    private String counts() {
        return Stream.of(Outcome.values())
                        .map(outcome -> counts.getOrDefault(outcome, 0L) + " "
                                + outcome.name().toLowerCase(Locale.ROOT))
                        .collect(Collectors.joining(", "))
                + "; " + NumberFormats.bytes(bytes.sum()) + " in "
                + Duration.ofNanos(System.nanoTime() - startNanos).toSeconds() + " s";
    }

    private void print(String level, String text) {
        err.println(printable(level + bucket + ": " + text));
    }

    /** Replaces control characters, with which a key could forge lines or command the terminal. */
    static String printable(String text) {
        return text.replaceAll("\\p{Cc}", "?");
    }
}

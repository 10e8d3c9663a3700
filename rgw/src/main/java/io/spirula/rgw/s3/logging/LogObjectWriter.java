package io.spirula.rgw.s3.logging;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.store.LruMap;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteSource;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.s3.encryption.ServerSideEncryption;
import io.spirula.rgw.s3.lock.ObjectLock;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.EncryptionKeys;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.MultisiteLink;
import io.spirula.rgw.storage.NewObjectMetadata;
import io.spirula.rgw.storage.ObjectChangeLog;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.WorkDivision.Role;
import io.spirula.rgw.stream.BackgroundTasks;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects bucket logging records and writes them to log objects. Pending records are kept in the target bucket's
 * table, one row per prefix. One atomic change replaces them with the content of a new log object, so each record gets
 * into exactly one object even if gateways flush concurrently or crash.
 */
public final class LogObjectWriter {
    private static final DateTimeFormatter DAY =
            DateTimeFormatter.ofPattern("yyyy/MM/dd/").withZone(ZoneOffset.UTC);
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd-HH-mm-ss-").withZone(ZoneOffset.UTC);
    /** The name prefix of pending log records. The time in hexadecimal microseconds follows it. */
    private static final String RECORD = "record/";
    /** The name prefix of entries that hold the content of a log object until that object is stored. */
    private static final String CONTENT = "content/";

    private static final int MAX_RECORDS = 10_000;
    private static final int MAX_COMPARED = 10_000;

    /** The maximum number of log records being written in the background. Above it, requests wait for their record. */
    private static final int MAX_UNAWAITED = 32;

    /** The time after a change of a logging configuration in which requests may still use the old one. */
    private static final Duration LONGEST_CHANGE = Duration.ofMinutes(10);

    private static final int PAUSE_FACTOR = 4;
    private static final Duration MAX_PAUSE = Duration.ofMillis(200);

    private final GatewayMetadata metadata;
    private final ObjectStorage storage;
    private final EncryptionKeys keys;
    private final IdGenerator ids;
    private final BackgroundTasks background;
    private final Authorizer access;
    /**
     * The time at which this gateway last checked whether a bucket's pending log records are older than the roll time,
     * by bucket ID.
     */
    private final Map<String, Instant> compared;

    private int unawaited;

    public LogObjectWriter(
            GatewayMetadata metadata,
            ObjectStorage storage,
            EncryptionKeys keys,
            IdGenerator ids,
            BackgroundTasks background,
            Authorizer access) {
        this(metadata, storage, keys, ids, background, access, Collections.synchronizedMap(new LruMap<>(MAX_COMPARED)));
    }

    private LogObjectWriter(
            GatewayMetadata metadata,
            ObjectStorage storage,
            EncryptionKeys keys,
            IdGenerator ids,
            BackgroundTasks background,
            Authorizer access,
            Map<String, Instant> compared) {
        this.metadata = metadata;
        this.storage = storage;
        this.keys = keys;
        this.ids = ids;
        this.background = background;
        this.access = access;
        this.compared = compared;
    }

    /** Returns a writer that has not yet compared any log's age with its roll time. */
    LogObjectWriter withoutHistory() {
        return new LogObjectWriter(metadata, storage, keys, ids, background, access);
    }

    /** Returns a writer for a further reactor, which shares with the main reactor's when each log was last checked. */
    public LogObjectWriter withHistoryOf(LogObjectWriter main) {
        return new LogObjectWriter(metadata, storage, keys, ids, background, access, main.compared);
    }

    /**
     * Returns the bucket that a log goes to. Fails with NoSuchKey if it does not exist, and with AccessDenied if its
     * policy does not let the logging service write there.
     */
    CompletableFuture<Bucket> target(Bucket source, LoggingConfiguration log) {
        return findTarget(source, log)
                .thenApply(target -> S3Error.NO_SUCH_KEY.throwIfNull(target, "The logging bucket does not exist."));
    }

    /** Returns the target bucket of a logging configuration, or null if it does not exist in this zonegroup. */
    CompletableFuture<@Nullable Bucket> findTarget(Bucket source, LoggingConfiguration log) {
        return metadata.buckets().find(log.tenant(), log.bucket()).thenApply(target -> {
            if (target == null || metadata.multisite().location(target).elsewhere() != null) {
                return null;
            }
            if (!access.acceptsLogs(target, source, log.prefix())) {
                throw S3Error.ACCESS_DENIED.exception("Logging bucket '" + target.name()
                        + "' does not allow logs of bucket '" + source.name() + "'.");
            }
            return target;
        });
    }

    private static Bytes row(LoggingConfiguration log) {
        return Bytes.of("/" + log.prefix());
    }

    /**
     * Stores a log record in the background, where it may be lost. Completes immediately unless too many records are in
     * flight.
     */
    CompletableFuture<Void> addLater(Bucket source, LoggingConfiguration log, String record) {
        Supplier<CompletableFuture<Void>> add =
                () -> target(source, log).thenCompose(target -> add(source, storage.changeLog(target), log, record));
        if (unawaited == MAX_UNAWAITED) {
            return background.run(recording(source), add);
        }
        unawaited++;
        background.start(recording(source), add, () -> unawaited--);
        return CompletableFuture.allOf();
    }

    /** Returns the log in which a target bucket keeps the records that are in no log object yet. */
    ObjectChangeLog pendingRecords(Bucket target) {
        return storage.changeLog(target);
    }

    /** Reports that a record of a bucket's log is lost. */
    void recordingFailed(Bucket source, Throwable error) {
        background.failed(recording(source), error);
    }

    /** Returns the name of the background task that stores single records of a bucket's log. */
    private static String recording(Bucket source) {
        return "store a record in the log of bucket " + source.name();
    }

    /** Returns the name of the background task that writes the log objects of a bucket. */
    private static String rolling(Bucket source) {
        return "write the log of bucket " + source.name();
    }

    private static String finishing(Bucket source) {
        return "write the last records of the log of bucket " + source.name();
    }

    /**
     * Stores one log record. First flushes earlier records to a log object if the roll time has passed, as radosgw
     * does.
     */
    CompletableFuture<Void> add(Bucket source, ObjectChangeLog target, LoggingConfiguration log, String record) {
        Instant now = ids.clock().steadyNow();
        long time = ChronoUnit.MICROS.between(Instant.EPOCH, now);
        String name = RECORD + HexFormat.of().toHexDigits(time) + ids.unique();
        Instant last = compared.putIfAbsent(source.id(), now);
        boolean due =
                last != null && !last.plus(log.rollTime()).isAfter(now) && compared.replace(source.id(), last, now);
        CompletableFuture<Void> rolled =
                due ? background.run(rolling(source), () -> roll(source)) : CompletableFuture.allOf();
        return rolled.thenCompose(x -> target.put(row(log), name, Bytes.of(record)))
                .thenCompose(x -> log.journal() ? finishIfEnded(source, log) : CompletableFuture.allOf());
    }

    /**
     * Flushes the pending log records if the bucket's logging was turned off or redirected while the request ran. No
     * later flush would pick up these records.
     */
    private CompletableFuture<Void> finishIfEnded(Bucket source, LoggingConfiguration log) {
        return metadata.buckets().find(source.tenant(), source.name()).thenCompose(now -> {
            LoggingConfiguration current = now == null ? null : LoggingConfiguration.of(now);
            boolean goesOn = current != null
                    && current.tenant().equals(log.tenant())
                    && current.bucket().equals(log.bucket())
                    && current.prefix().equals(log.prefix());
            return goesOn
                    ? CompletableFuture.allOf()
                    : finish(source, log, false).thenAccept(key -> {});
        });
    }

    /**
     * Writes the pending records to a log object.
     *
     * @param evenIfEmpty whether to write an empty log object if there are none
     * @return the object's key, or an empty string if there is none
     */
    CompletableFuture<String> flush(Bucket source, LoggingConfiguration log, boolean evenIfEmpty) {
        return serializedPerOwner(
                source, () -> target(source, log).thenCompose(target -> flush(source, target, log, evenIfEmpty)));
    }

    /**
     * Runs the writing of a log object after all earlier ones of the same bucket owner. This bounds their memory, which
     * no request's budget covers.
     */
    private <T> CompletableFuture<T> serializedPerOwner(Bucket source, Supplier<CompletableFuture<T>> work) {
        return storage.queues().ofTable("logs").add(Bytes.of(source.owner()), work);
    }

    private CompletableFuture<String> flush(
            Bucket source, Bucket target, LoggingConfiguration log, boolean evenIfEmpty) {
        ObjectChangeLog records = storage.changeLog(target);
        Bytes row = row(log);
        return AsyncLoop.iterate(
                "",
                lastKey -> records.listOfKey(row, RECORD, MAX_RECORDS).thenCompose(page -> {
                    List<ObjectChangeLog.Entry> waiting = new ArrayList<>(page.entries());
                    waiting.removeIf(e -> !e.name().startsWith(RECORD));
                    if (waiting.isEmpty() && (!evenIfEmpty || !lastKey.isEmpty())) {
                        return CompletableFuture.completedFuture(LoopStep.last(lastKey));
                    }
                    String key = objectKey(source, log);
                    Bytes content = Bytes.concat(
                            waiting.stream().map(ObjectChangeLog.Entry::value).toList());
                    return records.replace(row, waiting, CONTENT + key, content)
                            .thenCompose(won -> won
                                    ? store(target, row, key, content)
                                            .thenApply(x -> page.more() ? LoopStep.next(key) : LoopStep.last(key))
                                    : CompletableFuture.completedFuture(LoopStep.next(lastKey)));
                }));
    }

    /**
     * Flushes a bucket's pending log records when its logging ends. Returns the key of the log object, or an empty
     * string if none was written.
     *
     * <p>The target bucket's policy is not checked again for pending records, because it allowed them when they were
     * logged. It is checked only before an empty log object is written to another owner's bucket.
     */
    CompletableFuture<String> finish(Bucket source, LoggingConfiguration log, boolean evenIfEmpty) {
        return serializedPerOwner(
                        source,
                        () -> metadata.buckets()
                                .find(log.tenant(), log.bucket())
                                .thenCompose(target -> {
                                    if (target == null) {
                                        return CompletableFuture.completedFuture("");
                                    }
                                    boolean welcome = source.owner().equals(target.owner())
                                            || access.acceptsLogs(target, source, log.prefix());
                                    return flush(source, target, log, evenIfEmpty && welcome);
                                }))
                .exceptionally(error -> {
                    background.failed(finishing(source), error);
                    return "";
                });
    }

    /** Stores a log object with the default encryption and retention of its bucket, as an upload would get them. */
    private CompletableFuture<Void> store(Bucket target, Bytes row, String key, Bytes content) {
        return ServerSideEncryption.ofBucket(keys, target)
                .thenCompose(encryption -> {
                    Map<String, String> attributes = new TreeMap<>(encryption.attributes());
                    attributes.putAll(ObjectLock.defaults(target, ids.clock().latestNow()));
                    Map<String, String> headers = Map.of("content-type", "text/plain");
                    NewObjectMetadata draft = new NewObjectMetadata(
                                    target.owner(), "STANDARD", content.size(), Bytes.EMPTY, headers, () -> attributes)
                            .withKey(encryption.key());
                    return storage.objects(target).put(Bytes.of(key), draft, ByteSource.of(content), present -> {});
                })
                .thenCompose(x -> storage.changeLog(target).remove(row, CONTENT + key));
    }

    private String objectKey(Bucket source, LoggingConfiguration log) {
        Instant now = ids.clock().steadyNow();
        // Starts with the microseconds, so that the objects of one second sort by their time.
        String unique = "%05x".formatted(now.get(ChronoField.MICRO_OF_SECOND))
                + ids.unique().substring(0, 11);
        String name = TIME.format(now) + unique.toUpperCase(Locale.ROOT);
        return log.partitioned() == null
                ? log.prefix() + name
                : log.prefix() + source.owner() + "/" + MultisiteLink.REGION + "/" + source.name() + "/"
                        + DAY.format(now) + name;
    }

    /** Writes the records that are older than their roll time to log objects, for this gateway's share of buckets. */
    public CompletableFuture<Void> rollAll(Reactor reactor) {
        return metadata.division().each(Role.COMMON, source -> rollAndPause(source, reactor));
    }

    /**
     * Flushes a bucket's due log records, then pauses in proportion to the time taken, to leave capacity for requests.
     */
    private CompletableFuture<Void> rollAndPause(Bucket source, Reactor reactor) {
        List<EndedLog> ended = EndedLog.of(source);
        if (source.document(LoggingConfiguration.DOCUMENT) == null && ended.isEmpty()) {
            return CompletableFuture.allOf();
        }
        long startNanos = reactor.clock().nanoTime();
        String task = "write the log of bucket " + source.name() + " that ended at ";
        return AsyncLoop.each(ended, log -> background.run(task + log.time(), () -> rollEnded(source, log)))
                .thenCompose(x -> background.run(rolling(source), () -> roll(source)))
                .thenApply(x -> PAUSE_FACTOR * (reactor.clock().nanoTime() - startNanos))
                .thenCompose(nanos -> AsyncLoop.pause(reactor, Duration.ofNanos(Math.min(nanos, MAX_PAUSE.toNanos()))))
                .thenAccept(x -> {});
    }

    private CompletableFuture<Void> roll(Bucket source) {
        LoggingConfiguration log = LoggingConfiguration.of(source);
        if (log == null) {
            return CompletableFuture.completedFuture(null);
        }
        return serializedPerOwner(
                source,
                () -> target(source, log)
                        .thenCompose(target -> roll(
                                source, target, log, ids.clock().steadyNow().minus(log.rollTime()))));
    }

    /** Writes the records that a change of a bucket's logging configuration has left behind. */
    private CompletableFuture<Void> rollEnded(Bucket source, EndedLog ended) {
        LoggingConfiguration log = ended.configuration(source);
        // Later records belong to another log with the same target and prefix.
        Instant last = ended.time().plus(LONGEST_CHANGE);
        return metadata.buckets()
                .find(log.tenant(), log.bucket())
                .thenCompose(target -> target == null || ids.clock().steadyNow().isBefore(last)
                        ? CompletableFuture.allOf()
                        : serializedPerOwner(source, () -> roll(source, target, log, last)));
    }

    /**
     * Writes all records that an ended log has left in this zone. Fails with OperationAborted if that is not possible.
     */
    CompletableFuture<Void> drain(Bucket source, EndedLog ended) {
        LoggingConfiguration log = ended.configuration(source);
        Instant now = ids.clock().steadyNow();
        Instant last = ended.time().plus(LONGEST_CHANGE);
        return metadata.buckets()
                .find(log.tenant(), log.bucket())
                .thenCompose(target -> target == null
                        ? CompletableFuture.allOf()
                        : serializedPerOwner(source, () -> roll(source, target, log, last.isAfter(now) ? now : last)))
                .exceptionally(error -> {
                    background.failed(finishing(source), error);
                    throw S3Error.OPERATION_ABORTED.exception("The records of an earlier logging configuration cannot"
                            + " be written to the bucket '" + log.bucket() + "'. Try again when it accepts objects.");
                });
    }

    /** Stores the unfinished objects of a log, and flushes its records if the first is not newer than {@code due}. */
    private CompletableFuture<Void> roll(Bucket source, Bucket target, LoggingConfiguration log, Instant due) {
        return AsyncLoop.follow(
                row(log),
                row -> storage.changeLog(target).listOfKey(row, "", 1).thenCompose(page -> {
                    ObjectChangeLog.Entry first =
                            page.entries().isEmpty() ? null : page.entries().getFirst();
                    if (first == null) {
                        return CompletableFuture.completedFuture(Optional.empty());
                    }
                    if (first.name().startsWith(CONTENT)) { // An earlier attempt to store the object has failed.
                        return store(target, row, first.name().substring(CONTENT.length()), first.value())
                                .thenApply(x -> Optional.of(row));
                    }
                    return time(first).isAfter(due)
                            ? CompletableFuture.completedFuture(Optional.empty())
                            : flush(source, target, log, false).thenApply(key -> Optional.empty());
                }));
    }

    private static Instant time(ObjectChangeLog.Entry record) {
        String time = record.name().substring(RECORD.length(), RECORD.length() + 16);
        return Instant.EPOCH.plus(HexFormat.fromHexDigitsToLong(time), ChronoUnit.MICROS);
    }
}

package io.spirula.simulator.buckets;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteAccumulator;
import io.spirula.common.stream.ByteSource;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.message.VersionReplacedException;
import io.spirula.rgw.repair.JournalScrub;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.GarbageCollector;
import io.spirula.rgw.storage.MultipartUpload;
import io.spirula.rgw.storage.MultipartUploads;
import io.spirula.rgw.storage.NewObjectMetadata;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.RecordedVersion;
import io.spirula.rgw.storage.UploadedPart;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.store.StoreException;
import io.spirula.simulator.Simulation;
import io.spirula.simulator.SimulationFailure;
import io.spirula.simulator.buckets.KeyHistory.Effect;
import io.spirula.simulator.buckets.KeyHistory.Operation;
import io.spirula.simulator.buckets.KeyHistory.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Random requests to the storage layers of gateways, and their models. */
final class BucketWorkload {
    private static final int MOST_ON_A_KEY = 4;
    private static final int SMALLEST_BLOB = (16 << 10) + 1;

    /** The source of all uploaded data. */
    private static final Bytes NOISE = noise();

    /** A change that its gateway has acknowledged, and may not have journaled yet. */
    private record Waiting(GatewayProcess process, KeyHistory history, Operation change, boolean awaitsPack) {}

    final List<KeyHistory> histories = new ArrayList<>();

    /** The ends of the passes of {@code gc process --include-all}. */
    final List<CompletableFuture<?>> forcedCollections = new ArrayList<>();

    /** A number that changes when an index is damaged or repaired. It is odd in between. */
    int epoch;

    private final GatewayProcess.Site site;
    private final RandomGenerator random;
    private final Simulation simulation;

    /** The data of the versions, by their writers. */
    private final Map<String, Bytes> contents = new HashMap<>();

    private final List<Waiting> waiting = new ArrayList<>();
    private int operations;

    BucketWorkload(GatewayProcess.Site site) {
        this.site = site;
        random = site.random();
        simulation = site.poolHost().simulation();
    }

    private static Bytes noise() {
        byte[] data = new byte[1 << 20];
        new SplittableRandom(0).nextBytes(data);
        return Bytes.wrap(data);
    }

    private Bytes data(int size) {
        return NOISE.slice(random.nextInt(NOISE.size() - size), size);
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Starts an upload that never ends. It takes so much memory that the others get pieces of 64 KiB. */
    void startSlowUpload(GatewayProcess process) {
        int budget = 2 << 20;
        process.layer().shareHeap(8L * budget, 1);
        KeyHistory target = any(histories);
        ByteSource body = ByteSource.of(data(SMALLEST_BLOB))
                .through(piece -> piece.join().isEmpty() ? new CompletableFuture<>() : piece);
        run(process.layer()
                .storage()
                .objects(target.bucket)
                .put(target.key, metadata("slow", 5L * budget / 8, ""), body, _ -> {}));
    }

    /** Fails the run if a task fails in a way that no fault explains. */
    void run(CompletableFuture<?> task) {
        simulation.whenDone(task, (_, error) -> {
            Throwable cause = error == null ? null : Futures.cause(error);
            if (cause != null
                    && !(cause instanceof StoreException
                            || cause instanceof S3Exception
                            || cause instanceof VersionReplacedException)) {
                throw cause instanceof SimulationFailure failure
                        ? failure
                        : new SimulationFailure("a task fails: " + cause, cause);
            }
        });
    }

    /** Sends a request, and sometimes further ones that depend on it. */
    void act(GatewayProcess process) {
        KeyHistory first = any(histories);
        Client client = new Client(process, first.ids.isEmpty() ? any(histories) : first);
        Client other = new Client(process, any(histories));
        String name = client.anyName();
        run(
                switch (random.nextInt(20)) {
                    case 0, 1 -> client.put(data(random.nextInt(8) == 0 ? 0 : random.nextInt(1, 600)));
                    case 2, 3, 4 ->
                        client.put(data(SMALLEST_BLOB + random.nextInt(random.nextInt(6) == 0 ? 150_000 : 100)));
                    case 5, 6 -> client.upload(other);
                    case 7, 8, 9 -> client.copy(other, name, false);
                    case 10 -> client.copy(other, name, true);
                    case 11 -> client.hide();
                    case 12, 13 -> client.delete(name);
                    case 14, 15 -> client.edit(name);
                    case 16 -> client.move(name);
                    default -> client.read(random.nextBoolean() ? name : "");
                });
    }

    /** Does one kind of the gateways' periodic work. */
    void maintain(GatewayProcess process) {
        long startNanos = simulation.nowNanos();
        int startEpoch = epoch;
        GarbageCollector collector = process.layer().storage().garbageCollector();
        run(
                switch (random.nextInt(8)) {
                    case 0, 1 -> collector.collectKnown();
                    case 2 -> collector.collect(false);
                    case 3 -> {
                        CompletableFuture<?> forced = collector.collect(true);
                        forcedCollections.add(CompletableFuture.anyOf(forced, process.crashed));
                        yield forced;
                    }
                    case 4, 5 -> process.packs().run();
                    case 6 ->
                        process.packs().runAllNow().thenRun(() -> {
                            if (isIntactSince(startEpoch)) {
                                histories.forEach(history -> history.journaledUntil(startNanos));
                            }
                        });
                    default ->
                        process.scrub().now(any(histories).bucket).thenAccept(outcome -> {
                            if (outcome != JournalScrub.Outcome.INTACT && isIntactSince(startEpoch)) {
                                throw new SimulationFailure("the scrub of a journal ends with " + outcome);
                            }
                        });
                });
    }

    private boolean isIntactSince(int start) {
        return epoch == start && start % 2 == 0;
    }

    /**
     * Records which changes their gateways have journaled. A packer leaves a version that has changed again to others.
     */
    void noteJournaled() {
        waiting.removeIf(each -> {
            boolean isIdle = each.process.isIdle();
            each.change.isJournaled |= isIdle && (!each.awaitsPack || each.history.isLastChange(each.change));
            return isIdle || !each.process.host.isUp();
        });
    }

    /** Marks the start or the end of a damage. A backlog drops the changes of a damaged index. */
    void nextEpoch() {
        noteJournaled();
        waiting.clear();
        epoch++;
    }

    private static NewObjectMetadata metadata(String writer, long length, String lock) {
        return new NewObjectMetadata(
                writer,
                "STANDARD",
                length,
                Bytes.EMPTY,
                Map.of(),
                () -> lock.isEmpty() ? Map.of() : Map.of(ObjectAttributeNames.LEGAL_HOLD, lock));
    }

    /** Reads a version's data, which must be what its writer has sent. */
    CompletableFuture<Bytes> download(BucketObjects objects, KeyHistory history, ObjectVersion version) {
        return objects.read(history.key, version, null, 0, version.size())
                .thenCompose(source -> ByteAccumulator.all(source, _ -> {}))
                .thenApply(data -> {
                    if (!Objects.equals(data, contents.get(version.owner()))) {
                        throw history.failure(Version.of(version) + " has other data than its client sent");
                    }
                    return data;
                });
    }

    private static List<Version> without(List<Version> versions, String name) {
        return versions.stream().filter(version -> !version.name().equals(name)).toList();
    }

    /** The requests for one key on one gateway. */
    private final class Client {
        private final GatewayProcess process;
        private final KeyHistory history;
        private final Bytes key;
        private final Versioning versioning;
        private final BucketObjects objects;

        /** A bucket whose versioning is suspended stands for one whose owner keeps changing that. */
        Client(GatewayProcess process, KeyHistory history) {
            this.process = process;
            this.history = history;
            key = history.key;
            versioning = history.bucket.versioning() == Versioning.SUSPENDED && random.nextBoolean()
                    ? Versioning.ENABLED
                    : history.bucket.versioning();
            objects = process.layer().storage().objects(history.bucket.withVersioning(versioning));
        }

        String anyName() {
            return history.ids.isEmpty() ? KeyHistory.NULL : any(List.copyOf(history.ids.keySet()));
        }

        private @Nullable String id(String name) {
            return name.isEmpty() ? null : history.ids.getOrDefault(name, name);
        }

        /** Sends one request. A precondition that does not hold, or a missing version, is a reply without a version. */
        private CompletableFuture<Optional<ObjectVersion>> send(
                Operation operation, boolean protects, Supplier<CompletableFuture<Optional<ObjectVersion>>> request) {
            if (history.inProgress() >= MOST_ON_A_KEY || !process.host.isUp()) {
                return CompletableFuture.failedFuture(new StoreException("the client waits for its other requests"));
            }
            int startEpoch = epoch;
            site.count("operations");
            history.begin(operation);
            CompletableFuture<Optional<ObjectVersion>> reply = new CompletableFuture<>();
            simulation.whenDone(
                    process.crashed,
                    (_, _) -> reply.completeExceptionally(new StoreException("the gateway has crashed")));
            Futures.forward(
                    FutureFailures.attempt(request)
                            .exceptionallyCompose(error -> Futures.cause(error) instanceof S3Exception e
                                            && (e.error() == S3Error.PRECONDITION_FAILED
                                                    || e.error() == S3Error.NO_SUCH_VERSION)
                                    ? completedFuture(Optional.empty())
                                    : CompletableFuture.failedFuture(error)),
                    reply);
            return reply.whenComplete((version, error) -> simulation.guard(() -> {
                if (error != null || operation.isUndecided) {
                    history.note(operation + " is undecided: "
                            + (error == null
                                    ? version.map(Version::of)
                                    : Futures.cause(error).getMessage()));
                    operation.isUndecided = true;
                    abandonLater(operation, GatewayProcess.LATEST.multipliedBy(2));
                    return;
                }
                history.end(operation, version.map(Version::of).stream().toList());
                version.ifPresent(
                        found -> history.ids.putIfAbsent(Version.of(found).name(), found.id()));
                operation.isJournaled = protects && operation.hasChanged;
                if (operation.hasChanged && isIntactSince(startEpoch)) {
                    waiting.add(new Waiting(
                            process, history, operation, version.orElseThrow().isUnpacked()));
                }
            }));
        }

        private void abandonLater(Operation operation, Duration delay) {
            site.poolHost().schedule(delay, () -> {
                if (history.isDamaged()
                        || process.host.wasStalledAfter(simulation.nowNanos() - GatewayProcess.LATEST.toNanos())) {
                    abandonLater(operation, delay.multipliedBy(2));
                } else {
                    history.end(operation, null);
                }
            });
        }

        private Operation operation(String what, String name, Function<List<Version>, Effect> model) {
            return new Operation(++operations + " (" + what + " on " + process.host + ")", name, model);
        }

        private Version newVersion(boolean isMarker, boolean mayLock) {
            String writer = "w" + ++operations;
            boolean isNull = versioning != Versioning.ENABLED;
            return new Version(
                    isNull ? KeyHistory.NULL : writer,
                    writer,
                    isMarker,
                    "",
                    "",
                    mayLock && !isNull && random.nextInt(6) == 0 ? "ON" : "");
        }

        /** A rebuild may have restored the version of an upload that is still in progress. */
        private Operation insertion(String what, Version added, boolean isExclusive) {
            return operation(
                    what + " " + added,
                    added.name(),
                    versions -> isExclusive && !versions.isEmpty()
                                    || versions.stream()
                                            .anyMatch(other -> other.writer().equals(added.writer()))
                            ? new Effect(versions, List.of())
                            : new Effect(
                                    Stream.concat(Stream.of(added), without(versions, added.name()).stream())
                                            .toList(),
                                    List.of(added)));
        }

        CompletableFuture<Optional<ObjectVersion>> put(Bytes data) {
            Version added = newVersion(false, true);
            boolean isExclusive = random.nextInt(8) == 0;
            contents.put(added.writer(), data);
            Operation put = insertion("put " + data.size() + " bytes as", added, isExclusive);
            put.recorded = data.size() < SMALLEST_BLOB ? null : added;
            return send(
                    put,
                    !added.lock().isEmpty(),
                    () -> objects.put(
                                    key,
                                    metadata(added.writer(), data.size(), added.lock()),
                                    ByteSource.of(data),
                                    current -> S3Error.PRECONDITION_FAILED.throwIf(isExclusive && current != null))
                            .thenApply(Optional::of));
        }

        CompletableFuture<?> hide() {
            if (versioning == Versioning.OFF) {
                return delete(KeyHistory.NULL);
            }
            Version marker = newVersion(true, false);
            return send(
                    insertion("add", marker, false),
                    false,
                    () -> objects.delete(key, null, marker.writer(), _ -> {})
                            .thenApply(result -> Optional.ofNullable(result.marker())));
        }

        CompletableFuture<Void> delete(String name) {
            return send(
                            operation(
                                    "delete " + name,
                                    name,
                                    versions -> new Effect(
                                            without(versions, name),
                                            KeyHistory.find(versions, name).stream()
                                                    .toList())),
                            false,
                            () -> objects.delete(key, id(name), "", _ -> {})
                                    .thenApply(result -> Optional.ofNullable(result.removed())))
                    .thenAccept(_ -> {});
        }

        /** Changes a version's tags, ACL or lock. */
        CompletableFuture<?> edit(String name) {
            int kind = random.nextInt(name.equals(KeyHistory.NULL) ? 2 : 3);
            String value = List.of("tag", "acl", "lock").get(kind) + ++operations;
            UnaryOperator<Version> model = old -> !old.name().equals(name)
                    ? old
                    : new Version(
                            name,
                            old.writer(),
                            old.isMarker(),
                            kind == 0 ? value : old.tags(),
                            kind == 1 ? value : old.acl(),
                            kind == 2 ? value : old.lock());
            return send(
                    operation(
                            "give " + name + " " + value,
                            name,
                            versions -> new Effect(
                                    versions.stream().map(model).toList(),
                                    KeyHistory.find(versions, name).map(model).stream()
                                            .toList())),
                    kind > 0,
                    () -> objects.update(
                                    key,
                                    id(name),
                                    old -> kind == 1
                                            ? old.withAcl(Bytes.of(value))
                                            : old.withAttribute(
                                                    kind == 0
                                                            ? ObjectAttributeNames.TAGS
                                                            : ObjectAttributeNames.LEGAL_HOLD,
                                                    value))
                            .thenApply(Optional::of));
        }

        /** Finds a version, or the current one for an empty name. The result is empty for a delete marker, too. */
        private CompletableFuture<Optional<ObjectVersion>> find(String name) {
            return send(
                            operation(
                                    "find " + name,
                                    "",
                                    versions -> new Effect(
                                            versions,
                                            (name.isEmpty()
                                                            ? versions.stream().findFirst()
                                                            : KeyHistory.find(versions, name))
                                                    .stream().toList())),
                            false,
                            () -> objects.find(key, id(name)).thenApply(Optional::ofNullable))
                    .thenApply(found -> found.filter(version -> !version.deleteMarker()));
        }

        private CompletableFuture<Void> with(String name, Function<ObjectVersion, CompletableFuture<?>> use) {
            return find(name).thenCompose(found -> AsyncLoop.each(found.stream().toList(), use));
        }

        /** Data may be missing only if its version has been deleted or moved since it was found. */
        CompletableFuture<Void> read(String name) {
            int startEpoch = epoch;
            return with(
                    name,
                    version -> download(objects, history, version)
                            .exceptionallyCompose(error -> Futures.cause(error)
                                            instanceof StoreException.TableOrBlobNotFound
                                    ? objects.find(key, version.id()).thenApply(now -> {
                                        if (version.equals(now) && isIntactSince(startEpoch)) {
                                            throw history.failure(Version.of(version) + " has lost its data: " + error);
                                        }
                                        return Bytes.EMPTY;
                                    })
                                    : CompletableFuture.failedFuture(error)));
        }

        /** Moves a version's data to other blobs, which clients do not notice. */
        CompletableFuture<Void> move(String name) {
            return with(
                    name,
                    version -> send(
                            operation(
                                    "move " + name,
                                    Version.of(version).name(),
                                    versions -> new Effect(versions, List.of())),
                            false,
                            () -> objects.transition(
                                            key,
                                            version,
                                            version.storageClass().equals("STANDARD") ? "COLD" : "STANDARD")
                                    .thenApply(_ -> Optional.empty())));
        }

        CompletableFuture<Void> copy(Client target, String name, boolean renames) {
            return with(
                    name,
                    version -> objects.shareable(key, version)
                            .thenCompose(source -> version.isSmall()
                                    ? download(objects, history, version).thenCompose(target::put)
                                    : target.share(source))
                            .thenCompose(
                                    copy -> renames && copy.isPresent() ? delete(name) : CompletableFuture.allOf()));
        }

        private CompletableFuture<Optional<ObjectVersion>> share(RecordedVersion source) {
            Version added = newVersion(false, true);
            Bytes data = Objects.requireNonNull(contents.get(source.version().owner()));
            contents.put(added.writer(), data);
            Operation copy = insertion("copy " + source.version().owner() + " to", added, false);
            copy.recorded = added;

            return send(
                    copy,
                    !added.lock().isEmpty(),
                    () -> objects.putShared(
                                    key, metadata(added.writer(), data.size(), added.lock()), source, _ -> {}, false)
                            .thenApply(shared -> {
                                site.count(shared.isPresent() ? "shared copies" : "copies that share nothing");
                                return Optional.of(shared.orElseThrow(VersionReplacedException::new));
                            }));
        }

        /**
         * Runs a multipart upload. Some of its parts are ranges of another key's versions, replaced, or left unused.
         */
        CompletableFuture<?> upload(Client source) {
            Version added = newVersion(false, false);
            MultipartUploads uploads = objects.uploads();
            SortedMap<Integer, Bytes> parts = new TreeMap<>();
            return uploads.start(key, metadata(added.writer(), -1, ""), added.writer())
                    .thenCompose(upload -> AsyncLoop.each(
                                    random.ints(random.nextInt(1, 4), 1, 5)
                                            .boxed()
                                            .toList(),
                                    number -> random.nextBoolean()
                                            ? source.with(
                                                    source.anyName(),
                                                    version -> source.objects
                                                            .shareable(source.key, version)
                                                            .thenCompose(recorded ->
                                                                    sharePart(upload, number, recorded, parts)))
                                            : putPart(upload, number, parts))
                            .thenCompose(_ -> AsyncLoop.pause(process.host, site.upTo(Duration.ofSeconds(20))))
                            .thenCompose(_ -> {
                                if (parts.isEmpty() || random.nextInt(6) == 0) {
                                    return uploads.abort(key, upload);
                                }
                                if (parts.size() > 1 && random.nextInt(3) == 0) {
                                    parts.remove(parts.firstKey());
                                }
                                contents.put(added.writer(), Bytes.concat(List.copyOf(parts.values())));
                                return send(
                                                insertion("complete", added, false),
                                                false,
                                                () -> uploads.complete(
                                                                key, upload, stored -> assemble(stored, parts), _ -> {})
                                                        .thenApply(Optional::of))
                                        .thenAccept(_ -> {});
                            }));
        }

        /** Refuses parts that an older copy of the shard lacks, or has in another state, as their ETags would. */
        private static MultipartUploads.ObjectToAssemble assemble(
                Map<Integer, UploadedPart> stored, Map<Integer, Bytes> sent) {
            List<UploadedPart> chosen = sent.keySet().stream()
                    .map(number -> S3Error.INVALID_PART.throwIfNull(stored.get(number)))
                    .toList();
            chosen.forEach(part -> S3Error.INVALID_PART.throwIf(part.size()
                    != Objects.requireNonNull(sent.get(part.number())).size()));
            return new MultipartUploads.ObjectToAssemble(chosen, UploadedPart.objectEtag(chosen), Map.of());
        }

        private CompletableFuture<?> putPart(MultipartUpload upload, int number, Map<Integer, Bytes> parts) {
            Bytes data = data(8_000 + random.nextInt(random.nextInt(6) == 0 ? 150_000 : 4_000));
            return objects.uploads()
                    .putPart(key, upload, number, data.size(), ByteSource.of(data), null, _ -> Map.of())
                    .thenRun(() -> parts.put(number, data));
        }

        /**
         * A short range is shared only if it is a whole version, so the source is passed with the size of the range.
         */
        private CompletableFuture<?> sharePart(
                MultipartUpload upload, int number, RecordedVersion source, Map<Integer, Bytes> parts) {
            ObjectVersion whole = source.version();
            int from = random.nextInt((int) whole.size() / 2 + 1);
            int length = (int) whole.size() - from - random.nextInt((int) whole.size() / 3 + 1);
            var range = new ObjectVersion(
                    whole.order(),
                    false,
                    false,
                    whole.modified(),
                    length,
                    "",
                    "",
                    "",
                    Bytes.EMPTY,
                    Map.of(),
                    Map.of(),
                    whole.content());
            Bytes data = Objects.requireNonNull(contents.get(whole.owner())).slice(from, length);
            return objects.uploads()
                    .putSharedPart(
                            key,
                            upload,
                            number,
                            new RecordedVersion(range, source.body()),
                            from,
                            length,
                            () -> completedFuture(new MultipartUploads.PartSums("00", Map.of())))
                    .thenAccept(part -> part.ifPresent(_ -> {
                        site.count("shared parts");
                        parts.put(number, data);
                    }));
        }
    }
}

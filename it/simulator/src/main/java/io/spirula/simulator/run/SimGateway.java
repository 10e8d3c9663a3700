package io.spirula.simulator.run;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.env.Futures;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteSource;
import io.spirula.common.stream.FutureFailures;
import io.spirula.common.stream.ReactorLink;
import io.spirula.librados.ClientBootstrap;
import io.spirula.librados.ClusterAccess;
import io.spirula.librados.RadosEnvironment;
import io.spirula.librados.RadosException;
import io.spirula.rgw.auth.Authenticator;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.daemon.MainReactorCallbacks;
import io.spirula.rgw.iam.CredentialLookup;
import io.spirula.rgw.migration.BackgroundMover;
import io.spirula.rgw.packer.PackMaintenance;
import io.spirula.rgw.packer.Packer;
import io.spirula.rgw.repair.JournalScrub;
import io.spirula.rgw.s3.RequestTargetParser;
import io.spirula.rgw.s3.S3Service;
import io.spirula.rgw.s3.S3ServiceOptions;
import io.spirula.rgw.storage.GarbageCollector;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.ObjectChangeObserver;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.rgw.store.rados.RadosStoreSettings;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimulationFailure;
import io.spirula.simulator.check.LinearizabilityChecker;
import io.spirula.simulator.check.ModeledOperation;
import io.spirula.simulator.check.ModeledS3Op;
import io.spirula.simulator.nemesis.FaultContext;
import io.spirula.simulator.run.GatewayWorkload.WorkloadObject;
import io.spirula.simulator.run.S3Client.BufferedResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An S3 gateway with a client that sends random requests, some at the same time. It sometimes dies in the middle of
 * them, and a new process starts after a while. In a simulation with tenants, it has up to three reactors, and a
 * stranger competes with the client.
 */
final class SimGateway extends SimClient implements FaultContext.CrashableClient {
    private static final int MOST_IN_PROGRESS = 4;
    /** The maximum number of requests in flight on one object, which bounds the linearizability search. */
    private static final int MOST_ON_AN_OBJECT = 4;
    /** The time after which garbage collection may remove the data of deleted objects. */
    static final Duration GARBAGE_DELAY = Duration.ofSeconds(5);

    private static final int COLLECTION_MILLIS = 4_000;
    private static final int COMPACTION_MILLIS = 2_000;
    private static final int LONGEST_PAUSE_MILLIS = 4_000;
    private static final int PAUSE_MILLIS = 150;
    private static final Duration RETRY = Duration.ofSeconds(1);

    /** The gateway crashes at one in this many steps, on average, if it has requests in flight. */
    private static final int STEPS_OF_A_PROCESS = 150;

    /** One reactor of the gateway, with its S3 client and its own client of the cluster. */
    private record ServingReactor(GatewayStorageLayer gateway, S3Client client, ClientProcess process) {}

    private record InFlightS3Op(LinearizabilityChecker history, ModeledS3Op op, ClientProcess process) {}

    private final GatewayWorkload work;
    private final RadosStoreSettings settings;
    private final Map<Integer, InFlightS3Op> begun = new LinkedHashMap<>();
    /** The reactors of the process, the main one first. */
    private final List<ServingReactor> reactors = new ArrayList<>();

    /** The reactor that gets the next request; null until the gateway is open. */
    private @Nullable ServingReactor running;

    private boolean hasStranger;
    private int inProgress;
    private boolean collecting;
    private boolean compacting;
    private @Nullable Packer packer;
    private boolean downloading;
    private boolean movesInBackground;
    private int slowness = 1;

    /** The number of the mover's tasks that are running. */
    private int moving;

    private String lastMoveError = "";

    SimGateway(
            int number, SimCluster cluster, RandomGenerator random, GatewayWorkload work, RadosStoreSettings settings) {
        super("rgw." + number, cluster, random);
        this.work = work;
        this.settings = settings;
    }

    /** Connects to the cluster and opens the gateway. It accepts requests once the future completes. */
    CompletableFuture<Void> open() {
        reactors.clear();
        int count = cluster.simulation().hasTenants() ? random.nextInt(1, 4) : 1;
        return AsyncLoop.whileTrue(
                        () -> openReactor(count).thenApply(opened -> reactors.add(opened) && reactors.size() < count))
                .thenRun(() -> {
                    packer = Packer.start(
                            gateway().storage(), gateway().ids(), gateway().background(), host, work.packs);
                    running = reactors.getFirst();
                    if (movesInBackground) {
                        reactors.forEach(one -> ClusterAccess.failFast(((RadosStore) one.gateway.store()).client()));
                    }
                });
    }

    private CompletableFuture<ServingReactor> openReactor(int count) {
        DataBufferPool buffers = cluster.network().buffers();
        RadosEnvironment environment = ClientBootstrap.environment(
                host,
                cluster.simulation().newRandom(),
                cluster.network().messengers(host).adjusted(options -> options.withLentData(buffers)));
        return cluster.client(host)
                .environment(environment)
                .connectAsync()
                .thenCompose(rados -> RadosStore.open(rados, environment, settings.withReactors(count), buffers)
                        .thenCompose(store -> openLayer(store, environment.random()))
                        .thenApply(gateway -> new ServingReactor(
                                gateway,
                                new S3Client(host, random, newService(gateway)),
                                new ClientProcess(host, rados.instanceId()))));
    }

    private CompletableFuture<GatewayStorageLayer> openLayer(RadosStore store, RandomGenerator names) {
        if (reactors.isEmpty()) {
            return GatewayStorageLayer.open(store, host, names, GARBAGE_DELAY, EncryptionSettings.DEFAULT);
        }
        var toMain = new ReactorLink(new ThreadHandoff(host, random), new ThreadHandoff(host, random));
        GatewayStorageLayer layer = gateway().onReactor(store, names, toMain);
        layer.metadata()
                .multisite()
                .connect(new MainReactorCallbacks(
                        ObjectChangeObserver.NONE,
                        gateway().metadata().multisite().callbacks(),
                        toMain));
        return CompletableFuture.completedFuture(layer);
    }

    private S3Service newService(GatewayStorageLayer gateway) {
        gateway.enableCache();
        var authenticator =
                new Authenticator(new CredentialLookup(gateway.users(), gateway.keyRing(), gateway.ids()), host);
        var addressing = new RequestTargetParser(List.of(), List.of());
        return reactors.isEmpty()
                ? new S3Service(gateway, host, authenticator, addressing, S3ServiceOptions.DEFAULT)
                : reactors.getFirst().client.service().onReactor(gateway, host, authenticator);
    }

    /** Opens the gateway, and sends requests from then on. */
    @Override
    void start() {
        cluster.simulation().whenDone(open(), (x, error) -> {
            if (error == null) {
                serve();
            } else { // the cluster did not answer in time
                host.schedule(RETRY, this::start);
            }
        });
    }

    /** Sends requests to the open gateway, and collects garbage now and then. */
    void serve() {
        think();
        collect();
        keepDownloads();
        compact();
        if (movesInBackground) {
            BackgroundMover mover = newMover(() -> stopped);
            repeat(mover::switchPools);
            repeat(mover::moveToLayout);
            repeat(mover::emptyHandoffPool);
            repeat(gateway().storage().pools()::refresh);
        }
    }

    /** Makes the gateway refuse requests for absent OSDs at once, and run a {@link BackgroundMover}. */
    void moveInBackground() {
        movesInBackground = true;
    }

    /** Makes requests rare, for the minute in which a move only waits for the gateways' leases. */
    void slowDown() {
        slowness = 10;
    }

    BackgroundMover newMover(BooleanSupplier isClosed) {
        GatewayStorageLayer layer = gateway();
        return new BackgroundMover(
                layer.metadata(),
                layer.storage(),
                layer.ids(),
                layer.background(),
                (RadosStore) layer.store(),
                () -> host.nanoTime() >> 30,
                Duration.ofMillis(random.nextInt(2_000)),
                isClosed);
    }

    private void repeat(Supplier<CompletableFuture<?>> task) {
        host.schedule(Duration.ofMillis(random.nextInt(COLLECTION_MILLIS)), () -> {
            if (!stopped) {
                moving++;
                cluster.simulation()
                        .whenDone(FutureFailures.attempt(() -> task.get().thenAccept(_ -> {})), (_, error) -> {
                            Throwable cause = error == null ? null : Futures.cause(error);
                            if (cause != null
                                    && !(cause instanceof StoreException || cause instanceof RadosException)) {
                                throw new SimulationFailure(host + " cannot move data: " + error, cause);
                            }
                            moving--;
                            lastMoveError = cause == null ? lastMoveError : "; a move has failed with " + cause;
                            repeat(task);
                        });
            }
        });
    }

    /**
     * Maintains the packs and scrubs the journals now and then, and sometimes as the operator's commands do, which
     * respect no lease.
     */
    private void compact() {
        host.schedule(Duration.ofMillis(random.nextInt(slowness * COMPACTION_MILLIS)), () -> {
            if (!stopped) {
                compacting = true;
                PackMaintenance packs = new PackMaintenance(
                        gateway().buckets(), gateway().storage(), gateway().ids(), work.packs);
                mayInterruptSoon();
                cluster.simulation()
                        .whenDone(
                                (random.nextInt(3) == 0 ? packs.runAllNow() : packs.run())
                                        .thenCompose(_ ->
                                                random.nextInt(4) == 0 ? scrubJournals() : CompletableFuture.allOf()),
                                (unused, error) -> {
                                    if (error != null && !(Futures.cause(error) instanceof StoreException)) {
                                        throw new SimulationFailure(
                                                host + " cannot maintain packs: " + error, Futures.cause(error));
                                    }
                                    compacting = false;
                                    compact();
                                });
            }
        });
    }

    /** Does the due scrubs of journals. Fails the run if the main bucket's journal differs from its index. */
    CompletableFuture<Void> scrubJournals() {
        JournalScrub scrub = new JournalScrub(
                gateway().metadata(), gateway().storage(), gateway().ids());
        return scrub.run()
                .thenCompose(_ -> gateway().buckets().find("", GatewayWorkload.MAIN.substring(1)))
                .thenCompose(bucket -> scrub.now(Objects.requireNonNull(bucket)))
                .thenAccept(outcome -> {
                    if (outcome != JournalScrub.Outcome.INTACT) {
                        cluster.simulation().fail(new SimulationFailure("the scrub of a journal ends with " + outcome));
                    }
                });
    }

    /** Sometimes pauses or kills the gateway within the next round trips. An only gateway does not pause. */
    private void mayInterruptSoon() {
        int kind = random.nextInt(12);
        host.schedule(Duration.ofNanos(random.nextLong(1_000_000L << random.nextInt(3, 10))), () -> {
            if (kind == 0 && !stopped) {
                crashAndRestart();
            } else if (kind < 4 && !stopped && work.sessions.size() > 1) {
                host.stall(Duration.ofMillis(random.nextInt(LONGEST_PAUSE_MILLIS)));
            }
        });
    }

    private void crashAndRestart() {
        crash();
        cluster.later(Duration.ofNanos(random.nextLong(3_000_000_000L)), this::restart);
    }

    /** Leaves all further packing to the checks at the end of the run. */
    void stopPacking() {
        Objects.requireNonNull(packer).close();
    }

    private void keepDownloads() {
        host.schedule(GarbageCollector.postponePeriod(GARBAGE_DELAY), () -> {
            if (!stopped) {
                var postponed = gateway().storage().garbageCollector().postponeForDownloads(GARBAGE_DELAY);
                cluster.simulation().whenDone(postponed, (x, error) -> keepDownloads());
            }
        });
    }

    GatewayStorageLayer gateway() {
        return reactors.getFirst().gateway;
    }

    S3Client client() {
        return Objects.requireNonNull(running, "open").client;
    }

    @Override
    boolean isIdle() {
        return running != null
                && inProgress == 0
                && !collecting
                && !compacting
                && moving == 0
                && (packer == null || packer.backlogVersions() == 0)
                && gateway().storage().backlog().orElseThrow().isIdle();
    }

    private void collect() {
        host.schedule(Duration.ofMillis(random.nextInt(COLLECTION_MILLIS)), () -> {
            if (!stopped) {
                collecting = true;
                cluster.simulation()
                        .whenDone(gateway().storage().garbageCollector().collectKnown(), (x, error) -> {
                            collecting = false;
                            collect();
                        });
            }
        });
    }

    private void think() {
        host.schedule(Duration.ofMillis(random.nextInt(slowness * PAUSE_MILLIS)), () -> {
            if (stopped) {
                return;
            }
            if (inProgress > 0 && random.nextInt(STEPS_OF_A_PROCESS) == 0) {
                crashAndRestart();
                return;
            }
            act();
            think();
        });
    }

    @Override
    public boolean hasShortenedDelays() {
        return true;
    }

    @Override
    public void startBurst() {
        burst(MOST_IN_PROGRESS);
    }

    @Override
    void act() {
        int kind = random.nextInt(24);
        WorkloadObject target = work.targets.get(random.nextInt(work.targets.size()));
        if (running == null
                || inProgress >= MOST_IN_PROGRESS + (downloading ? 1 : 0)
                || target.history().inFlight() >= MOST_ON_AN_OBJECT) {
            return;
        }
        if (cluster.simulation().hasTenants()) {
            running = reactors.get(random.nextInt(reactors.size()));
            competeAsStranger(target);
        }
        if (target.isFleeting() && random.nextInt(3) == 0) {
            changeBucket(target, random.nextInt(3) > 0);
        } else if (kind < 9) {
            put(target, random.nextInt(3) == 0);
        } else if (kind == 9 && !downloading) {
            getSlowly(target);
        } else if (kind < 13) {
            get(target);
        } else if (kind < 16) {
            request(target, new ModeledS3Op.Delete(target.name()), () -> client().send("DELETE", target.path()));
        } else if (kind < 18) {
            list(target.bucket(), random.nextBoolean());
        } else if (kind < 20) {
            upload(target);
        } else if (kind == 20) {
            request(
                    target,
                    new ModeledS3Op.DeleteExisting(target.name()),
                    () -> client().send("DELETE", target.path(), Bytes.EMPTY, "if-match", "*"));
        } else {
            copyOntoItself(target);
        }
    }

    /**
     * Replaces an object's metadata, which keeps its blobs, or sets its storage class, which rewrites them. Half of the
     * copies race with an upload.
     */
    private void copyOntoItself(WorkloadObject target) {
        String[] headers = random.nextBoolean()
                ? new String[] {"x-amz-copy-source", target.path(), "x-amz-metadata-directive", "REPLACE"}
                : new String[] {"x-amz-copy-source", target.path(), "x-amz-storage-class", "STANDARD"};
        request(
                target,
                new ModeledS3Op.CopyOntoItself(target.name()),
                () -> client().send("PUT", target.path(), Bytes.EMPTY, headers)
                        .thenApply(BufferedResponse::withLateError));
        if (random.nextBoolean() && target.history().inFlight() < MOST_ON_AN_OBJECT) {
            put(target, false);
        }
    }

    private void competeAsStranger(WorkloadObject target) {
        if (!hasStranger && random.nextInt(8) == 0) {
            hasStranger = true;
            expect("a stranger's request", client().getAnonymously(target.path()), answer -> {
                hasStranger = false;
                if (answer.status() == 200) {
                    throw new SimulationFailure("a stranger has read " + target);
                }
            });
        }
    }

    /** Counts a request as in flight until its future completes. Fails the run if the future fails. */
    private void run(CompletableFuture<?> task) {
        inProgress++;
        cluster.simulation().whenDone(task, (x, error) -> {
            inProgress--;
            if (error != null) {
                Throwable cause = Futures.cause(error);
                throw cause instanceof SimulationFailure failure
                        ? failure
                        : new SimulationFailure(host + ": a request fails: " + cause, cause);
            }
        });
    }

    private void changeBucket(WorkloadObject target, boolean create) {
        if (create) {
            request(target, new ModeledS3Op.CreateBucket(), () -> client().send("PUT", target.bucket()));
            return;
        }
        int id = begin(target.history(), new ModeledS3Op.DeleteBucket());
        // Of several deletions at the same time, any may succeed.
        run(client().send("DELETE", target.bucket())
                .thenAccept(answer ->
                        end(id, answer, a -> ModeledOperation.Result.of(a.status() == 404 ? 204 : a.status()))));
    }

    /** Sends a write, and passes its status to the object's history. */
    private void request(WorkloadObject target, ModeledS3Op op, Supplier<CompletableFuture<BufferedResponse>> call) {
        int id = begin(target.history(), op);
        run(call.get().thenAccept(answer -> end(id, answer, a -> ModeledOperation.Result.of(a.status()))));
    }

    private int begin(LinearizabilityChecker history, ModeledS3Op op) {
        int id = work.board.nextOperation();
        // The main reactor commits the changes of buckets.
        ServingReactor writer =
                op instanceof ModeledS3Op.CreateBucket ? reactors.getFirst() : Objects.requireNonNull(running);
        begun.put(id, new InFlightS3Op(history, op, writer.process));
        history.begin(id, host + "/" + host.incarnation(), op);
        return id;
    }

    private void end(int id, BufferedResponse answer, Function<BufferedResponse, ModeledOperation.Result> result) {
        InFlightS3Op request = Objects.requireNonNull(begun.remove(id));
        LinearizabilityChecker history = request.history;
        if (answer.isUndecided()) {
            history.note(id + " ends with " + answer);
            history.stopWaiting(id);
            work.orphaned(id, history, request.op, request.process);
        } else {
            history.end(id, result.apply(answer));
            work.board.answered(id);
        }
    }

    private void put(WorkloadObject target, boolean exclusively) {
        GatewayWorkload.ObjectContent content = work.newContent(random);
        ModeledS3Op op = new ModeledS3Op.Put(target.name(), Bytes.of(content.etag()), exclusively);
        String[] condition = exclusively ? new String[] {"if-none-match", "*"} : new String[0];
        request(target, op, () -> client().send("PUT", target.path(), content.body(), condition));
    }

    private void get(WorkloadObject target) {
        int id = begin(target.history(), new ModeledS3Op.Get(target.name()));
        run(client().send("GET", target.path()).thenAccept(answer -> end(id, answer, a -> work.found(target, a))));
    }

    /**
     * Gets an object. If its data is outside the index, replaces the object, and reads the response's body only after a
     * garbage collection. An only gateway must keep the data if it has answered in time. With several gateways, a fault
     * may delay the postponement of the collection.
     */
    private void getSlowly(WorkloadObject target) {
        downloading = true;
        long startNanos = host.nanoTime();
        run(client().start("GET", target.path(), Bytes.EMPTY).thenCompose(response -> {
            boolean isProtected =
                    work.sessions.size() == 1 && host.nanoTime() - startNanos < GARBAGE_DELAY.toNanos() / 2;
            boolean waits = response.length() > GatewayWorkload.ObjectContent.INLINE_BYTES
                    && !stopped
                    && target.history().inFlight() < MOST_ON_AN_OBJECT;
            ByteSource body = isProtected ? mustExist(target, response.body()) : response.body();
            return (waits ? replaceAndCollect(target) : CompletableFuture.completedFuture(true))
                    .thenCompose(x ->
                            S3Client.read(new Response(response.status(), response.headers(), body, response.length())))
                    .thenAccept(answer -> {
                        downloading = false;
                        if (answer.status() == 200) {
                            work.found(target, answer);
                        }
                    });
        }));
    }

    /** Replaces an object, and collects garbage when the old data is due. Returns whether the collection succeeded. */
    private CompletableFuture<Boolean> replaceAndCollect(WorkloadObject target) {
        put(target, false);
        return AsyncLoop.pause(host, GARBAGE_DELAY.plus(RETRY))
                .thenCompose(x -> gateway().storage().garbageCollector().collect(false))
                .handle((x, error) -> error == null);
    }

    /** Returns a view of a response's body that fails the run if a piece of the data has been removed. */
    private ByteSource mustExist(WorkloadObject target, ByteSource body) {
        return body.through(piece -> piece.whenComplete((data, error) -> {
            if (error != null && Futures.cause(error) instanceof StoreException.TableOrBlobNotFound) {
                host.execute(() -> {
                    throw new SimulationFailure("the data of " + target + " is collected during its download");
                });
            }
        }));
    }

    /** Runs a multipart upload, which may leave a part unused and is sometimes aborted. */
    private void upload(WorkloadObject target) {
        String path = target.path();
        run(client().send("POST", path + "?uploads").thenCompose(started -> {
            if (started.status() != 200) {
                return CompletableFuture.completedFuture(null);
            }
            String id = started.xml("InitiateMultipartUploadResult").required("UploadId");
            GatewayWorkload.ObjectContent content = work.newParts(random);
            List<CompletableFuture<BufferedResponse>> parts = new ArrayList<>();
            if (random.nextBoolean()) {
                String unused = path + "?partNumber=1&uploadId=" + id;
                parts.add(client().send("PUT", unused, content.parts().getLast()));
            }
            for (int i = 0; i < content.parts().size(); i++) {
                String part = path + "?partNumber=" + (i + 2) + "&uploadId=" + id;
                parts.add(client().send("PUT", part, content.parts().get(i)));
            }
            boolean abort = random.nextInt(4) == 0;
            String upload = path + "?uploadId=" + id;
            var allSent = CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new));
            return allSent.thenRun(() -> {
                if (abort || parts.stream().anyMatch(part -> part.join().status() != 200)) {
                    run(client().send("DELETE", upload));
                } else {
                    ModeledS3Op op = new ModeledS3Op.Put(target.name(), Bytes.of(content.etag()), false);
                    request(target, op, () -> client().send("POST", upload, content.partList()));
                }
            });
        }));
    }

    /** Lists a bucket. For the linearizability check, the listing counts as a separate read of each key. */
    private void list(String bucket, boolean withDelimiter) {
        List<WorkloadObject> targets = work.targets(bucket);
        if (targets.stream().anyMatch(target -> target.history().inFlight() >= MOST_ON_AN_OBJECT)) {
            return;
        }
        Map<WorkloadObject, Integer> reads = new LinkedHashMap<>();
        targets.forEach(target -> reads.put(target, begin(target.history(), new ModeledS3Op.Get(target.name()))));
        run(work.list(client(), bucket, withDelimiter, random.nextInt(1, 10))
                .thenAccept(listing -> reads.forEach((target, id) -> {
                    ModeledOperation.Result found = listing == null ? null : listing.found(target);
                    begun.remove(id);
                    if (found == null) {
                        target.history().abandon(id);
                    } else {
                        target.history().end(id, found);
                    }
                })));
    }

    @Override
    public void crash() {
        if (host.isUp()) {
            host.crash();
            running = null;
            begun.forEach((id, request) -> work.orphaned(id, request.history, request.op, request.process));
            begun.clear();
            hasStranger = false;
            inProgress = 0;
            collecting = false;
            compacting = false;
            moving = 0;
            downloading = false;
        }
    }

    @Override
    public String toString() {
        return host + (running == null ? " not open" : "") + " with " + inProgress + " requests in progress"
                + lastMoveError;
    }
}

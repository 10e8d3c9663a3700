package io.spirula.simulator.run;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.ListedObject;
import io.spirula.librados.ObjectCursor;
import io.spirula.librados.Rados;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.journal.PoolJournal;
import io.spirula.rgw.packer.PackSettings;
import io.spirula.rgw.storage.StorageUsage;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.rados.GatewayPools;
import io.spirula.rgw.store.rados.RadosStoreSettings;
import io.spirula.rgw.xml.XmlElement;
import io.spirula.simulator.MonCommandJson;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimulationFailure;
import io.spirula.simulator.check.LinearizabilityChecker;
import io.spirula.simulator.check.ModeledOperation;
import io.spirula.simulator.check.ModeledS3Op;
import io.spirula.simulator.run.RandomOpClient.OperationTracker;
import io.spirula.simulator.run.SimClient.ClientProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Some S3 gateways on one cluster, whose clients use the same bucket. {@link LinearizabilityChecker} checks each
 * response. At the end, lists, counters and the objects in the pools must agree with the objects that can be read, also
 * after a part of the index was lost and rebuilt ({@link LostIndexCheck}).
 */
final class GatewayWorkload {
    static final String MAIN = "/main";
    /** The bucket that clients create and delete. */
    static final String FLEETING = "/fleeting";

    private static final List<String> FLEETING_KEYS = List.of("a", "b");

    private static final Set<String> POOLS = new TreeSet<>(List.of(
            ".rgw.root",
            "default.rgw.log",
            "default.rgw.control",
            GatewayPools.META,
            GatewayPools.INDEX,
            GatewayPools.DATA));

    /** The pool that must have all data of objects at the end. */
    String dataPool = GatewayPools.DATA;

    final OperationTracker board;
    final PackSettings packs;
    private final SplittableRandom random;
    final List<SimGateway> sessions = new ArrayList<>();
    final List<WorkloadObject> targets = new ArrayList<>();
    /** The IDs of the DeleteBucket operations on {@link #FLEETING} whose outcome is unknown. */
    private final List<Integer> interrupted = new ArrayList<>();

    /** All objects that clients have sent, by ETag. */
    private final Map<String, ObjectContent> contents = new HashMap<>();

    /**
     * An S3 object that the workload reads and writes.
     *
     * @param bucket the bucket's path
     * @param history the history of this object, or of the whole bucket if clients also create and delete it
     */
    record WorkloadObject(String bucket, String key, LinearizabilityChecker history) {
        String path() {
            return bucket + "/" + key;
        }

        Bytes name() {
            return Bytes.of(key);
        }

        boolean isFleeting() {
            return bucket.equals(FLEETING);
        }

        /** Returns the common prefix that stands for the key in a list with the delimiter "/", or an empty text. */
        String commonPrefix() {
            return key.substring(0, key.indexOf('/') + 1);
        }

        @Override
        public String toString() {
            return path();
        }
    }

    GatewayWorkload(int gateways, SimCluster cluster, SplittableRandom random, OperationTracker board) {
        this.board = board;
        this.random = random;
        for (int i = random.nextInt(2, 24); i > 0; i--) {
            String key = (i % 3 == 0 ? "" : "folder" + i % 4 + "/") + "key" + i;
            LinearizabilityChecker history = new LinearizabilityChecker(key, false);
            history.begin(0, "", new ModeledS3Op.CreateBucket());
            history.end(0, ModeledOperation.Result.of(200));
            targets.add(new WorkloadObject(MAIN, key, history));
        }
        LinearizabilityChecker fleeting = new LinearizabilityChecker(FLEETING, false);
        FLEETING_KEYS.forEach(key -> targets.add(new WorkloadObject(FLEETING, key, fleeting)));
        RadosStoreSettings settings = RadosStoreSettings.DEFAULT
                .withShardBytes(4096L << random.nextInt(4))
                .withTakeover(Duration.ofMillis(random.nextInt(500, 5_000)));
        packs = gateways == 0
                ? PackSettings.DEFAULT
                : new PackSettings(
                        8192 << random.nextInt(6),
                        Duration.ofMillis(random.nextInt(2_000)),
                        65_536L << random.nextInt(6),
                        Duration.ofSeconds(random.nextInt(1, 10)),
                        Duration.ofMillis(random.nextInt(1_500)));
        for (int i = 0; i < gateways; i++) {
            sessions.add(new SimGateway(i, cluster, random.split(), this, settings));
        }
    }

    /**
     * Records an S3 request whose result is unknown, because its gateway crashed or gave no definite answer. An
     * interrupted DeleteBucket stays undecided, because any later write to the bucket may complete the deletion.
     */
    void orphaned(int id, LinearizabilityChecker history, ModeledS3Op op, ClientProcess client) {
        if (op instanceof ModeledS3Op.DeleteBucket) {
            interrupted.add(id);
        } else {
            board.orphaned(id, history, client);
        }
    }

    /** Returns all objects of one bucket. */
    List<WorkloadObject> targets(String bucket) {
        return targets.stream().filter(target -> target.bucket.equals(bucket)).toList();
    }

    /** Creates the pools and the bucket, and starts all gateways. */
    CompletableFuture<Void> start(Rados operator) {
        if (sessions.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        SimGateway first = sessions.getFirst();
        return createPools(operator)
                .thenCompose(x -> first.open())
                .thenCompose(x -> first.gateway().users().replace(null, S3Client.USER))
                .thenCompose(x -> first.client().send("PUT", MAIN))
                .thenAccept(answer -> {
                    answer.expect(200, "the bucket's creation");
                    first.serve();
                    sessions.stream().skip(1).forEach(SimGateway::start);
                });
    }

    static CompletableFuture<Void> createPools(Rados operator) {
        return AsyncLoop.each(POOLS, pool -> create(operator, pool));
    }

    private static CompletableFuture<?> create(Rados operator, String pool) {
        int pgNum = pool.equals(GatewayPools.INDEX) || pool.equals(GatewayPools.DATA) ? 2 : 1; // few, for a short run
        String enable = MonCommandJson.json("osd pool application enable", "pool", pool, "app", "rgw");
        return operator.async()
                .monCommand(MonCommandJson.json("osd pool create", "pool", pool, "pg_num", pgNum))
                .thenCompose(x -> operator.async().monCommand(enable));
    }

    /**
     * The data and the ETag of an S3 object that the workload uploads.
     *
     * @param inParts whether it is uploaded in these parts, with numbers from 2 on, or in one request
     */
    record ObjectContent(String etag, List<Bytes> parts, boolean inParts) {
        /** Up to this size, an object that is not uploaded in parts is stored in the bucket's index. */
        static final int INLINE_BYTES = 16 << 10;

        Bytes body() {
            return Bytes.concat(parts);
        }

        /** Returns the number of objects that the data needs in the data pool. */
        long pieces() {
            return !inParts && body().size() <= INLINE_BYTES
                    ? 0
                    : parts.stream()
                            .mapToLong(part -> Math.ceilDiv(part.size(), BlobStore.PIECE_BYTES))
                            .sum();
        }

        /** Returns the XML body of the CompleteMultipartUpload request. */
        Bytes partList() {
            StringBuilder xml = new StringBuilder("<CompleteMultipartUpload>");
            for (int i = 0; i < parts.size(); i++) {
                xml.append("<Part><PartNumber>").append(i + 2).append("</PartNumber><ETag>");
                xml.append(md5(parts.get(i)).hex()).append("</ETag></Part>");
            }
            return Bytes.of(xml.append("</CompleteMultipartUpload>").toString());
        }
    }

    private static Bytes md5(Bytes data) {
        return ChecksumAlgorithm.MD5.of(data);
    }

    /** Returns new data for an object that is uploaded in one request. */
    ObjectContent newContent(RandomGenerator random) {
        int kind = random.nextInt(400);
        int size = kind == 0
                ? BlobStore.PIECE_BYTES + 10
                : kind < 10 ? 0 : kind < 280 ? 100 : random.nextInt(1, kind < 340 ? 16 << 10 : 48 << 10);
        Bytes data = data(random, size);
        return remember(new ObjectContent(md5(data).hex(), List.of(data), false));
    }

    /** Returns new data for an object that is uploaded in parts. Only the last part may be small. */
    ObjectContent newParts(RandomGenerator random) {
        List<Bytes> parts = new ArrayList<>();
        if (random.nextInt(25) == 0) {
            parts.add(data(random, 5 << 20));
        }
        parts.add(data(random, random.nextInt(1, 30_000)));
        String etag = md5(Bytes.concat(parts.stream().map(GatewayWorkload::md5).toList()))
                        .hex() + "-" + parts.size();
        return remember(new ObjectContent(etag, parts, true));
    }

    private ObjectContent remember(ObjectContent content) {
        contents.put(content.etag, content);
        return content;
    }

    private static Bytes data(RandomGenerator random, int size) {
        byte[] data = new byte[size];
        random.nextBytes(data);
        return Bytes.wrap(data);
    }

    /**
     * Converts the response to a GET into a result for the linearizability check.
     *
     * @throws SimulationFailure if the body is not the one that was uploaded with this ETag
     */
    ModeledOperation.Result found(WorkloadObject target, S3Client.BufferedResponse answer) {
        if (answer.status() == 404) {
            return answer.code().equals("NoSuchKey") ? ModeledS3Op.found(target.name(), null) : ModeledS3Op.NO_BUCKET;
        }
        answer.expect(200, "GET of " + target);
        ObjectContent content = contents.get(answer.etag());
        if (content == null || !content.body().equals(answer.body())) {
            throw new SimulationFailure(target + " has the ETag " + answer.etag() + " and other data: " + answer);
        }
        return ModeledS3Op.found(target.name(), Bytes.of(answer.etag()));
    }

    /**
     * The result of listing a bucket.
     *
     * @param etags the ETags of the listed objects by key
     */
    record BucketListingResult(Map<String, String> etags, Set<String> prefixes) {
        private static final BucketListingResult NO_BUCKET =
                new BucketListingResult(Map.of(), Set.of("there is no bucket"));

        /**
         * Returns what this listing says about one object, as a read result for the linearizability checker. Returns
         * null if the object's key is rolled up into a common prefix.
         */
        ModeledOperation.@Nullable Result found(WorkloadObject target) {
            if (this == NO_BUCKET) {
                return ModeledS3Op.NO_BUCKET;
            }
            String etag = etags.get(target.key);
            return prefixes.contains(target.commonPrefix())
                    ? null
                    : ModeledS3Op.found(target.name(), etag == null ? null : Bytes.of(etag));
        }
    }

    /** Lists a bucket page by page. Returns null if a gateway could not answer, or the bucket disappeared meanwhile. */
    CompletableFuture<@Nullable BucketListingResult> list(
            S3Client client, String bucket, boolean withDelimiter, int pageSize) {
        BucketListingResult listing = new BucketListingResult(new TreeMap<>(), new TreeSet<>());
        String query = bucket + "?list-type=2&max-keys=" + pageSize + (withDelimiter ? "&delimiter=%2F" : "");
        String[] token = {""};
        @Nullable BucketListingResult[] result = {listing};
        return AsyncLoop.whileTrue(() -> client.send("GET", query + token[0]).thenApply(answer -> {
                    if (answer.isUndecided() || answer.code().equals("NoSuchBucket")) {
                        result[0] = answer.status() == 404 && token[0].isEmpty() ? BucketListingResult.NO_BUCKET : null;
                        return false;
                    }
                    answer.expect(200, "a list");
                    XmlElement page = answer.xml("ListBucketResult");
                    for (XmlElement entry : page.all("Contents")) {
                        String etag = entry.required("ETag").replace("\"", "");
                        if (listing.etags.put(entry.required("Key"), etag) != null) {
                            throw new SimulationFailure("a list has " + entry.required("Key") + " twice");
                        }
                    }
                    page.all("CommonPrefixes").forEach(prefix -> listing.prefixes.add(prefix.required("Prefix")));
                    token[0] = "&continuation-token=" + page.value("NextContinuationToken");
                    return page.required("IsTruncated").equals("true");
                }))
                .thenApply(x -> result[0]);
    }

    private static void expect(String what, Object expected, @Nullable Object found) {
        if (!expected.equals(found)) {
            throw new SimulationFailure(what + ": " + found + " instead of " + expected);
        }
    }

    /** Compares everything that the gateways and the pools contain, and then removes it. All requests have ended. */
    CompletableFuture<Void> check(Rados operator) {
        if (sessions.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        Map<WorkloadObject, ObjectContent> objects = new LinkedHashMap<>();
        SimGateway last = sessions.getLast();
        S3Client client = last.client();
        sessions.forEach(SimGateway::stopPacking);
        return completeDeletions(client)
                .thenCompose(x -> AsyncLoop.each(List.of(MAIN, FLEETING), bucket -> abortUploads(client, bucket)))
                .thenCompose(x -> AsyncLoop.each(sessions, session -> readAll(session, objects)))
                .thenCompose(x -> AsyncLoop.each(sessions, session -> compareLists(session.client(), objects)))
                .thenCompose(x -> compareUsage(last, objects))
                .thenCompose(x -> last.gateway().storage().garbageCollector().collect(true))
                .thenCompose(x -> comparePool(operator, dataPool, objects))
                .thenCompose(x ->
                        random.nextBoolean() ? new PackCheck(this, objects).run(operator) : CompletableFuture.allOf())
                .thenCompose(x -> readAll(last, objects))
                .thenCompose(x -> new LostIndexCheck(this, random.split(), objects).run(operator))
                .thenCompose(x -> compareLists(client, objects))
                .thenCompose(x -> compareUsage(last, objects))
                .thenCompose(x -> last.gateway().storage().garbageCollector().collect(true))
                .thenCompose(x -> comparePool(operator, dataPool, objects))
                .thenCompose(x -> new PackCheck(this, objects).run(operator))
                .thenCompose(x -> last.scrubJournals())
                .thenCompose(x -> LostMetadataCheck.run(last.gateway()))
                .thenCompose(x -> AsyncLoop.each(targets, target -> delete(client, target.path())))
                .thenCompose(x -> compareUsage(last, Map.of()))
                .thenCompose(x -> AsyncLoop.each(List.of(MAIN, FLEETING), bucket -> delete(client, bucket)))
                .thenCompose(x -> last.gateway().storage().garbageCollector().collect(true))
                .thenCompose(x -> AsyncLoop.each(
                        List.of(dataPool, GatewayPools.INDEX),
                        pool -> names(operator, pool)
                                .thenAccept(names -> expect("the last objects of pool " + pool, List.of(), names))));
    }

    private static CompletableFuture<Void> delete(S3Client client, String path) {
        return client.send("DELETE", path).thenAccept(answer -> answer.expect(204, "the last DELETE of " + path));
    }

    /** Creates the bucket {@link #FLEETING}. Writes to it first, which completes interrupted deletions. */
    private CompletableFuture<Void> completeDeletions(S3Client client) {
        WorkloadObject target = targets(FLEETING).getFirst();
        ObjectContent content = newContent(new SplittableRandom(0));
        ModeledS3Op put = new ModeledS3Op.Put(target.name(), Bytes.of(content.etag), false);
        return write(target, put, () -> client.send("PUT", target.path(), content.body()))
                .thenAccept(x -> interrupted.forEach(target.history::abandon))
                .thenCompose(x -> write(target, new ModeledS3Op.CreateBucket(), () -> client.send("PUT", FLEETING)));
    }

    private CompletableFuture<Void> write(
            WorkloadObject target, ModeledS3Op op, Supplier<CompletableFuture<S3Client.BufferedResponse>> request) {
        int id = board.nextOperation();
        target.history.begin(id, "the last client", op);
        return request.get().thenAccept(answer -> target.history.end(id, ModeledOperation.Result.of(answer.status())));
    }

    /** Aborts the uploads that clients have left. */
    private static CompletableFuture<Void> abortUploads(S3Client client, String bucket) {
        return client.send("GET", bucket + "?uploads")
                .thenApply(answer -> answer.expect(200, "the list of uploads").xml("ListMultipartUploadsResult"))
                .thenCompose(list -> AsyncLoop.each(list.all("Upload"), upload -> {
                    String path = bucket + "/" + upload.required("Key") + "?uploadId=" + upload.required("UploadId");
                    return client.send("DELETE", path).thenAccept(aborted -> aborted.expect(204, "the last abort"));
                }));
    }

    private CompletableFuture<Void> readAll(SimGateway session, Map<WorkloadObject, ObjectContent> objects) {
        objects.clear();
        return AsyncLoop.each(targets, target -> {
            int id = board.nextOperation();
            target.history.begin(id, session.host().name(), new ModeledS3Op.Get(target.name()));
            return session.client().send("GET", target.path()).thenCompose(answer -> {
                target.history.end(id, found(target, answer));
                return answer.status() != 200
                        ? CompletableFuture.allOf()
                        : asStored(session.client(), target, Objects.requireNonNull(contents.get(answer.etag())))
                                .thenAccept(content -> objects.put(target, content));
            });
        });
    }

    /** Returns the content with its present parts, because a copy that rewrites the data joins them. */
    private static CompletableFuture<ObjectContent> asStored(
            S3Client client, WorkloadObject target, ObjectContent sent) {
        return !sent.inParts
                ? CompletableFuture.completedFuture(sent)
                : client.send("HEAD", target.path() + "?partNumber=2") // The first part is never used.
                        .thenApply(head -> head.headers().has("x-amz-mp-parts-count")
                                ? sent
                                : new ObjectContent(sent.etag, List.of(sent.body()), false));
    }

    private CompletableFuture<Void> compareLists(S3Client client, Map<WorkloadObject, ObjectContent> objects) {
        return AsyncLoop.each(List.of(MAIN, FLEETING), bucket -> {
            BucketListingResult all = new BucketListingResult(new TreeMap<>(), new TreeSet<>());
            BucketListingResult top = new BucketListingResult(new TreeMap<>(), new TreeSet<>());
            objects.forEach((target, content) -> {
                if (target.bucket.equals(bucket)) {
                    all.etags.put(target.key, content.etag);
                    if (target.commonPrefix().isEmpty()) {
                        top.etags.put(target.key, content.etag);
                    } else {
                        top.prefixes.add(target.commonPrefix());
                    }
                }
            });
            return list(client, bucket, false, 3)
                    .thenAccept(found -> expect("the whole list of " + bucket, all, found))
                    .thenCompose(x -> list(client, bucket, true, 2))
                    .thenAccept(found -> expect("the delimited list of " + bucket, top, found));
        });
    }

    private static CompletableFuture<Void> compareUsage(
            SimGateway session, Map<WorkloadObject, ObjectContent> objects) {
        return AsyncLoop.each(List.of(MAIN, FLEETING), bucket -> {
            StorageUsage expected = objects.entrySet().stream()
                    .filter(e -> e.getKey().bucket.equals(bucket))
                    .map(e -> StorageUsage.ofObject(e.getValue().body().size()))
                    .reduce(StorageUsage.NONE, StorageUsage::plus);
            var buckets = session.gateway().buckets();
            return buckets.find("", bucket.substring(1))
                    .thenCompose(found -> buckets.usage(Objects.requireNonNull(found)))
                    .thenAccept(usage -> expect("the usage of " + bucket, expected, usage));
        });
    }

    /**
     * Checks that a pool has exactly as many RADOS objects as the given S3 objects need, so that none has leaked.
     * Earlier reads have shown that none is missing. {@link PackCheck} checks the packs, and a scrub the journals.
     */
    private static CompletableFuture<Void> comparePool(
            Rados operator, String pool, Map<WorkloadObject, ObjectContent> objects) {
        long expected =
                objects.values().stream().mapToLong(ObjectContent::pieces).sum();
        return names(operator, pool).thenAccept(names -> {
            if (names.stream()
                            .filter(name -> PackCheck.packOf(name) == null && !PoolJournal.isPart(name))
                            .count()
                    != expected) {
                throw new SimulationFailure("pool " + pool + " has " + names + " instead of " + expected
                        + " objects for " + objects.keySet());
            }
        });
    }

    private static CompletableFuture<List<String>> names(Rados operator, String pool) {
        return operator.async().ioCtx(pool).thenCompose(io -> names(io.async(), ObjectCursor.START, new ArrayList<>()));
    }

    static CompletableFuture<List<String>> names(AsyncIoCtx io, ObjectCursor from, List<String> names) {
        return io.list(from, 1000).thenCompose(page -> {
            page.objects().stream().map(ListedObject::name).map(Bytes::utf8).forEach(names::add);
            return page.next().isEnd() ? CompletableFuture.completedFuture(names) : names(io, page.next(), names);
        });
    }

    @Override
    public String toString() {
        return sessions.toString();
    }
}

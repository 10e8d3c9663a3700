package io.spirula.simulator.zones;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.crypt.DataKey;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.MultipartUploads;
import io.spirula.rgw.storage.NewObjectMetadata;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectListing;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.store.BlobStore;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The S3 workload of a multisite simulation: clients in all zones change the same few keys. Records which writes,
 * deletions and legal holds were acknowledged.
 */
final class MultisiteWorkload {
    static final String VERSIONED = "versioned";
    static final String PLAIN = "plain";

    /** The key of all encrypted objects. */
    static final DataKey KEY = new DataKey(Bytes.zeros(DataKey.BYTES));

    /** The bucket whose versioning is switched on and off. */
    private static final String MIXED = "mixed";

    /** The name of the versioned bucket that clients repeatedly create and delete. */
    private static final String FLEETING = "fleeting";

    /** The ids of the acknowledged versions of buckets with versions. */
    final SortedSet<String> acknowledged = new TreeSet<>();

    /** The ids of the versions that a client has tried to delete. */
    final SortedSet<String> doomed = new TreeSet<>();

    /** The ids of the versions in {@link #VERSIONED} whose deletion was acknowledged. */
    final SortedSet<String> deleted = new TreeSet<>();

    /** The ids of the versions on which a client has tried to put a legal hold. No hold is ever lifted. */
    final SortedSet<String> perhapsHeld = new TreeSet<>();

    /** The ids of the versions whose legal hold was acknowledged. */
    final SortedSet<String> held = new TreeSet<>();

    /** The data of all objects by their ETag. */
    final Map<String, Bytes> contents = new HashMap<>();

    private final RandomGenerator random;
    private final int keys;

    MultisiteWorkload(RandomGenerator random) {
        this.random = random;
        this.keys = random.nextInt(1, 12);
    }

    List<Bytes> keys() {
        return IntStream.range(0, keys).mapToObj(i -> Bytes.of("key" + i)).toList();
    }

    static CompletableFuture<Void> createBuckets(GatewayStorageLayer gateway) {
        return AsyncLoop.each(List.of(VERSIONED, PLAIN, MIXED, FLEETING), name -> create(gateway, name));
    }

    static CompletableFuture<@Nullable Bucket> create(GatewayStorageLayer gateway, String name) {
        Versioning versioning = name.equals(VERSIONED) || name.equals(FLEETING) ? Versioning.ENABLED : Versioning.OFF;
        return gateway.buckets()
                .create(new Bucket("", name, "", "anna", Instant.EPOCH, versioning, false, Bytes.EMPTY, Map.of()));
    }

    /** Sends one random request for a user, a bucket or an object to a gateway. */
    CompletableFuture<?> act(GatewayStorageLayer gateway) {
        if (random.nextInt(30) == 0) {
            return changeUser(gateway);
        }
        String name = List.of(VERSIONED, VERSIONED, PLAIN, PLAIN, MIXED, MIXED, FLEETING)
                .get(random.nextInt(7));
        return gateway.buckets()
                .find("", name)
                .thenCompose(
                        bucket -> (bucket == null ? create(gateway, name) : act(gateway, bucket)).thenApply(x -> true));
    }

    private CompletableFuture<?> changeUser(GatewayStorageLayer gateway) {
        String id = "user" + random.nextInt(3);
        User changed = new User(id, "Name " + random.nextInt(100))
                .withKey(new User.AccessKey("key" + random.nextInt(5), "secret", "", true));
        return gateway.users()
                .find(id)
                .thenCompose(before -> gateway.users().replace(before, random.nextInt(4) == 0 ? null : changed));
    }

    private CompletableFuture<?> act(GatewayStorageLayer gateway, Bucket bucket) {
        BucketObjects objects = gateway.storage().objects(bucket);
        Bytes key = keys().get(random.nextInt(keys));
        int kind = random.nextInt(100);
        if (bucket.name().equals(FLEETING) && kind >= 30) {
            return versions(objects, Bytes.EMPTY)
                    .thenCompose(all -> AsyncLoop.each(all, entry -> delete(bucket, objects, entry)))
                    .thenCompose(x -> gateway.buckets().remove(bucket));
        }
        if (bucket.name().equals(MIXED) && kind >= 92) {
            return gateway.buckets()
                    .update(
                            bucket,
                            old -> old.withVersioning(
                                    random.nextBoolean() ? Versioning.ENABLED : Versioning.SUSPENDED));
        }
        if (kind < 8) {
            Stream<Bytes> parts = Stream.generate(this::data).limit(random.nextInt(1, 5));
            return upload(objects, key, parts.toList()).thenAccept(this::acknowledge);
        }
        if (kind < 45) {
            return put(objects, key, data()).thenAccept(this::acknowledge);
        }
        if (kind < 57) {
            return objects.delete(key, null, "anna", version -> {}).thenAccept(result -> acknowledge(result.marker()));
        }
        return versions(objects, key)
                .thenCompose(all -> all.isEmpty()
                        ? completedFuture(true)
                        : change(bucket, objects, all.get(random.nextInt(all.size())))
                                .thenApply(x -> true));
    }

    private CompletableFuture<?> change(Bucket bucket, BucketObjects objects, ObjectListing.Entry entry) {
        ObjectVersion version = entry.version();
        int kind = random.nextInt(10);
        String value = Integer.toString(random.nextInt(1000));
        if (kind < 4 || version.deleteMarker()) {
            return delete(bucket, objects, entry);
        }
        if (kind == 4 && bucket.name().equals(VERSIONED)) {
            perhapsHeld.add(version.id());
            return objects.update(
                            entry.key(), version.id(), old -> old.withAttribute(ObjectAttributeNames.LEGAL_HOLD, "ON"))
                    .thenRun(() -> held.add(version.id()));
        }
        if (kind == 5) {
            return objects.transition(entry.key(), version, "COLD" + value);
        }
        return objects.update(
                entry.key(),
                version.id(),
                old -> kind < 8
                        ? old.withAttribute(ObjectAttributeNames.TAGS, "tag=" + value)
                        : old.withAcl(Bytes.of(value)));
    }

    private CompletableFuture<?> delete(Bucket bucket, BucketObjects objects, ObjectListing.Entry entry) {
        String id = entry.version().id();
        doomed.add(id);
        return objects.delete(entry.key(), id, "anna", version -> {
                    if (version != null && version.attribute(ObjectAttributeNames.LEGAL_HOLD) != null) {
                        throw new S3Exception(S3Error.ACCESS_DENIED);
                    }
                })
                .thenApply(result -> result.removed() != null && bucket.name().equals(VERSIONED) && deleted.add(id));
    }

    private static CompletableFuture<List<ObjectListing.Entry>> versions(BucketObjects objects, Bytes prefix) {
        return objects.listVersions(new ObjectListing.Query(prefix, Bytes.EMPTY, Bytes.EMPTY, null, 1000))
                .thenApply(ObjectListing::entries);
    }

    private void acknowledge(@Nullable ObjectVersion version) {
        if (version != null && !version.isNull()) {
            acknowledged.add(version.id());
        }
    }

    private Bytes data() {
        int kind = random.nextInt(400);
        return data(
                kind == 0
                        ? BlobStore.PIECE_BYTES + 10
                        : kind == 1 ? 1_100_000 : kind < 20 ? 0 : kind < 280 ? 100 : random.nextInt(1, 40_000));
    }

    Bytes data(int size) {
        byte[] data = new byte[size];
        random.nextBytes(data);
        return Bytes.wrap(data);
    }

    private NewObjectMetadata draft(long length) {
        boolean encrypted = random.nextInt(5) == 0;
        Map<String, String> attributes = encrypted ? Map.of(ObjectAttributeNames.ENCRYPTION, "AES256") : Map.of();
        return new NewObjectMetadata(
                        "anna", "STANDARD", length, Bytes.EMPTY, Map.of("content-type", "a/b"), () -> attributes)
                .withKey(encrypted ? KEY : null);
    }

    private String remember(Bytes data) {
        String etag = ChecksumAlgorithm.MD5.of(data).hex();
        contents.put(etag, data);
        return etag;
    }

    CompletableFuture<ObjectVersion> put(BucketObjects objects, Bytes key, Bytes data) {
        remember(data);
        return objects.put(key, draft(data.size()), ByteSource.of(data), version -> {});
    }

    CompletableFuture<ObjectVersion> upload(BucketObjects objects, Bytes key, List<Bytes> parts) {
        String etag = remember(Bytes.concat(parts));
        NewObjectMetadata draft = draft(-1);
        MultipartUploads uploads = objects.uploads();
        List<Integer> numbers = IntStream.rangeClosed(1, parts.size()).boxed().toList();
        return uploads.start(key, draft, "anna").thenCompose(upload -> {
            CompletableFuture<Void> sent = AsyncLoop.each(numbers, n -> {
                Bytes part = parts.get(n - 1);
                return uploads.putPart(key, upload, n, part.size(), ByteSource.of(part), draft.key(), md5 -> Map.of());
            });
            return sent.thenCompose(x -> uploads.complete(
                    key,
                    upload,
                    stored -> new MultipartUploads.ObjectToAssemble(
                            List.copyOf(new TreeMap<>(stored).values()), etag, Map.of()),
                    version -> {}));
        });
    }
}

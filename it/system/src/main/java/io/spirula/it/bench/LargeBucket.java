package io.spirula.it.bench;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteSource;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosEnvironment;
import io.spirula.rgw.crypt.ConfiguredKmsKeys;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.operation.DefaultOwnership;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.NewObjectMetadata;
import io.spirula.rgw.storage.ObjectListing;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.rgw.store.rados.RadosStoreSettings;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Fills a bucket with many keys through the gateway's library, and measures how long listings take.
 * {@code it/bench/large-bucket} starts this program.
 */
public record LargeBucket(NettyReactor reactor, BucketObjects objects, int keys) {
    /** The number of keys with one prefix. The keys have the form {@code data/DDDD/NNNNN}. */
    private static final int KEYS_PER_PREFIX = 10_000;

    private static final int WRITERS = 32;
    private static final int WRITES_EACH = 16;
    private static final int LISTS = 500;

    /** Runs the benchmark. The arguments are the cluster's ceph.conf and the number of keys. */
    public static void main(String[] args) throws Exception {
        NettyReactor reactor = NettyReactor.start("rgw");
        RadosEnvironment environment = RadosEnvironment.on(reactor);
        try (Rados rados = Rados.builder()
                        .conf(Path.of(args[0]))
                        .environment(environment)
                        .connect();
                RadosStore store = RadosStore.open(rados, environment, RadosStoreSettings.DEFAULT)
                        .get()) {
            create(reactor, store, "large", Integer.parseInt(args[1])).measure();
        }
        reactor.close();
    }

    /** Creates a bucket with a number of empty objects. */
    public static LargeBucket create(NettyReactor reactor, GatewayStore store, String name, int keys) throws Exception {
        var encryption = new EncryptionSettings(false, ConfiguredKmsKeys.parse(""));
        GatewayStorageLayer gateway = GatewayStorageLayer.open(
                        store, reactor.clock(), new SecureRandom(), Duration.ofMinutes(5), encryption)
                .get();
        User owner = new User("owner", "Owner");
        gateway.users().replace(null, owner).get();
        Bucket draft =
                new Bucket("", name, "", owner.id(), Instant.EPOCH, Versioning.OFF, false, Bytes.EMPTY, Map.of());
        Bucket bucket = gateway.buckets()
                .create(DefaultOwnership.BUCKET_OWNER.storedIn(draft))
                .get();
        LargeBucket large = new LargeBucket(reactor, gateway.storage().objects(bucket), keys);
        long began = System.nanoTime();
        large.onReactor(large::fill);
        System.out.printf("%d keys written in %.0f s%n", keys, (System.nanoTime() - began) / 1e9);

        return large;
    }

    private void measure() throws Exception {
        long began = System.nanoTime();
        int found = onReactor(this::listAll);
        System.out.printf("%d keys listed by pages of 1000 in %.0f s%n", found, (System.nanoTime() - began) / 1e9);

        Function<Random, Bytes> prefix =
                random -> Bytes.of(String.format("data/%04d/", random.nextInt(keys / KEYS_PER_PREFIX)));
        Bytes slash = Bytes.of("/");
        report(
                "a folder's first 1000 keys",
                prefix.andThen(f -> new ObjectListing.Query(f, slash, Bytes.EMPTY, null, 1000)));
        report(
                "10 common prefixes",
                prefix.andThen(f -> new ObjectListing.Query(Bytes.of("data/"), slash, f, null, 10)));
    }

    private <T> T onReactor(Supplier<CompletableFuture<T>> work) throws Exception {
        return CompletableFuture.completedFuture(work)
                .thenComposeAsync(Supplier::get, reactor)
                .get();
    }

    private Bytes key(int number) {
        return Bytes.of(String.format("data/%04d/%05d", number / KEYS_PER_PREFIX, number % KEYS_PER_PREFIX));
    }

    /** Writes the keys in ranges, each in order, as programs do that copy many files. */
    private CompletableFuture<Void> fill() {
        List<CompletableFuture<Void>> writers = new ArrayList<>();
        for (int writer = 0; writer < WRITERS; writer++) {
            int[] next = {(int) ((long) keys * writer / WRITERS)};
            int end = (int) ((long) keys * (writer + 1) / WRITERS);
            for (int i = 0; i < WRITES_EACH; i++) {
                writers.add(AsyncLoop.whileTrue(() -> {
                    if (next[0] >= end) {
                        return CompletableFuture.completedFuture(false);
                    }
                    NewObjectMetadata draft =
                            new NewObjectMetadata("owner", "STANDARD", 0, Bytes.EMPTY, Map.of(), Map::of);
                    return objects.put(key(next[0]++), draft, ByteSource.EMPTY, current -> {})
                            .thenApply(version -> true);
                }));
            }
        }
        return CompletableFuture.allOf(writers.toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<Integer> listAll() {
        Bytes[] after = {Bytes.EMPTY};
        int[] found = {0};
        return AsyncLoop.whileTrue(
                        () -> objects.list(new ObjectListing.Query(Bytes.EMPTY, Bytes.EMPTY, after[0], null, 1000))
                                .thenApply(page -> {
                                    found[0] += page.entries().size();
                                    after[0] = page.last();
                                    return page.truncated();
                                }))
                .thenApply(x -> found[0]);
    }

    private void report(String what, Function<Random, ObjectListing.Query> choice) throws Exception {
        Random random = new Random(1);
        double[] millis = new double[LISTS];
        for (int i = 0; i < LISTS; i++) {
            long began = System.nanoTime();
            onReactor(() -> objects.list(choice.apply(random)));
            millis[i] = (System.nanoTime() - began) / 1e6;
        }
        Arrays.sort(millis);
        System.out.printf("%s: median %.1f ms, p99 %.1f ms%n", what, millis[LISTS / 2], millis[LISTS * 99 / 100]);
    }
}

package io.spirula.rgw.store.rados;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.json.JsonFormatter;
import io.spirula.common.stream.ByteSource;
import io.spirula.common.stream.ReactorLink;
import io.spirula.it.support.Tier;
import io.spirula.rgw.admin.BucketAdmin;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.packer.PackMaintenance;
import io.spirula.rgw.repair.DamagedIndexMonitor;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.NewObjectMetadata;
import io.spirula.rgw.storage.ObjectListing;
import io.spirula.rgw.storage.Quota;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.MemoryStore;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardState;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts the index operations of requests and periodic tasks in a bucket of 50 shards, and in one of 5,000. */
@Tag(Tier.CI)
class ShardCountCostTest {
    /** Gateways whose only bucket has its index in simulated shards. */
    private static final class LargeBucket extends TableSimulation {
        private final MemoryStore rest = new MemoryStore();
        private final Random random = new Random(1);
        private final List<Gateway> drivers = new ArrayList<>();
        private final Map<String, Integer> costs = new TreeMap<>();
        private final int shards;
        private String index = "";

        LargeBucket(int shards) {
            this.shards = shards;
            for (int i = 0; i < shards; i++) {
                ShardState state = new ShardState(
                        ShardState.Phase.OPEN,
                        i + 1 == shards ? null : new ShardState.ShardRef(row(i + 1), row(i + 1)),
                        null);
                objects.put(
                        i == 0 ? ShardMap.firstObject(TABLE) : row(i),
                        new TreeMap<>(Map.of(OmapKeys.STATE, state.encode())));
            }
        }

        private static Bytes row(int shard) {
            return Bytes.of("a" + (10_000 + shard));
        }

        private GatewayStore newDriver() {
            Gateway driver = new Gateway(new Random(random.nextLong()), RadosStoreSettings.DEFAULT);
            drivers.add(driver);
            // The driver has only one table, and no data pool for journals.
            StoreRepair repair = proxy(StoreRepair.class, (_, method, args) -> switch (method.getName()) {
                case "places" -> List.of();
                case String name
                when name.equals("findDamage") && !args[0].equals(index) ->
                    CompletableFuture.completedFuture(List.of());
                default -> method.invoke(driver.repair, args);
            });
            return proxy(GatewayStore.class, (_, method, args) -> switch (method.getName()) {
                case "table" -> args[0].equals(index) ? driver.table : rest.table((String) args[0]);
                case "repair" -> Optional.of(repair);
                default -> method.invoke(rest, args);
            });
        }

        private static <T> T proxy(Class<T> type, InvocationHandler handler) {
            return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
        }

        GatewayStorageLayer newGateway() {
            return get(GatewayStorageLayer.open(
                    newDriver(), reactor.clock(), random, Duration.ofHours(2), EncryptionSettings.DEFAULT));
        }

        Bucket create(GatewayStorageLayer gateway, int maxObjects) {
            Bucket draft = new Bucket(
                    "", "large", "", "anna", Instant.EPOCH, Versioning.SUSPENDED, false, Bytes.EMPTY, Map.of());
            Bucket bucket = requireNonNull(get(gateway.buckets()
                    .create(draft.withDocument(Quota.OF_BUCKET, new Quota(true, -1, maxObjects).text()))));
            index = bucket.table();
            get(drivers.getFirst().repair.scrubNextShards(TABLE));
            reactor.advance(Duration.ofMinutes(2));
            return bucket;
        }

        void put(GatewayStorageLayer gateway, Bucket bucket, int count) {
            NewObjectMetadata draft =
                    new NewObjectMetadata(bucket.owner(), "STANDARD", 1, Bytes.EMPTY, Map.of(), Map::of);
            for (int i = 0; i < count; i++) {
                Bytes key = Bytes.of(row(random.nextInt(shards)).utf8() + random.nextLong());
                get(gateway.storage().objects(bucket).put(key, draft, ByteSource.of(Bytes.of("x")), present -> {}));
            }
        }

        private void measure(String name, Runnable work) {
            drivers.forEach(driver -> driver.access.requests = 0);
            work.run();
            costs.put(
                    name,
                    drivers.stream().mapToInt(driver -> driver.access.requests).sum());
        }

        Map<String, Integer> costs() {
            GatewayStorageLayer first = newGateway();
            Bucket bucket = create(first, 1_000_000);
            get(first.storage()
                    .objects(bucket)
                    .uploads()
                    .start(row(30), new NewObjectMetadata("", "STANDARD", 0, Bytes.EMPTY, Map.of(), Map::of), ""));
            for (String kind : List.of("warm", "fresh")) {
                Supplier<GatewayStorageLayer> gateway = kind.equals("warm") ? () -> first : this::newGateway;
                measure(kind + " PUTs", () -> {
                    put(gateway.get(), bucket, 300);
                    reactor.advance(Duration.ofSeconds(2));
                });
                measure(
                        kind + " HeadBucket",
                        () -> assertThat(get(gateway.get().buckets().recentUsage(bucket))
                                        .objects())
                                .isEqualTo(kind.equals("warm") ? 300 : 600));
                measure(kind + " Admin API", () -> {
                    var out = JsonFormatter.compact();
                    get(new BucketAdmin(
                                    gateway.get().metadata(),
                                    gateway.get().storage(),
                                    gateway.get().ids())
                            .recentStatistics(bucket, out));
                    long objects = get(gateway.get().buckets().recentUsage(new User("anna", "")))
                            .objects();
                    assertThat(out.toString()).contains("\"num_objects\":" + objects);
                });
                for (String prefix : List.of("", "a1003")) {
                    measure(
                            kind + " uploads " + prefix,
                            () -> assertThat(get(gateway.get()
                                                    .storage()
                                                    .objects(bucket)
                                                    .uploads()
                                                    .list(ObjectListing.Query.first(Bytes.of(prefix), 1000)))
                                            .uploads())
                                    .hasSize(1));
                }
            }
            new DamagedIndexMonitor(
                            first.metadata(),
                            first.storage(),
                            first.ids(),
                            first.background(),
                            first.storeErrors(),
                            drivers.getFirst().repair,
                            reactor)
                    .start();
            List.of(1, 2, 3).forEach(hour -> measure("idle hour " + hour, () -> idleForAnHour(first, bucket)));
            assertThat(first.backgroundFailures()).isZero();
            return costs;
        }

        private void idleForAnHour(GatewayStorageLayer gateway, Bucket bucket) {
            get(gateway.storage().garbageCollector().collectKnown());
            for (int minute = 0; minute < 60; minute++) {
                get(gateway.storage().changeLog(bucket).list(Bytes.EMPTY, "", 1));
                get(gateway.storage().changeLog(bucket).listOfKey(Bytes.of("/"), "", 1));
                get(gateway.storage().index(bucket).scanSparse(ScanPosition.start(TableSection.PENDING), 1));
                get(new PackMaintenance(gateway.buckets(), gateway.storage(), gateway.ids()).run());
                reactor.advance(Duration.ofMinutes(1));
            }
        }
    }

    @Test
    void aHundredTimesTheShardsCostAtMostTwiceTheOperations() {
        Map<String, Integer> few = new LargeBucket(50).costs();
        Map<String, Integer> many = new LargeBucket(5000).costs();

        few.forEach((name, cost) -> assertThat(many.get(name)).as(name).isLessThanOrEqualTo(2 * cost));
    }

    @Test
    void aQuotaCountsTheUnpublishedWritesOfAllReactors() {
        LargeBucket large = new LargeBucket(50);
        GatewayStorageLayer main = large.newGateway();
        Bucket bucket = large.create(main, 10);
        large.put(main, bucket, 5);
        large.put(main.onReactor(large.newDriver(), large.random, ReactorLink.NONE), bucket, 5);

        assertThatThrownBy(() -> large.put(main, bucket, 1)).hasCauseInstanceOf(S3Exception.class);
    }
}

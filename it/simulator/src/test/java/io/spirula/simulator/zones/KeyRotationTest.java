package io.spirula.simulator.zones;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.kms.WrappingKey;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteAccumulator;
import io.spirula.common.stream.ByteSource;
import io.spirula.it.support.Tier;
import io.spirula.rgw.admin.GatewayMetadataBackup;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.crypt.DataKey;
import io.spirula.rgw.journal.PoolJournal;
import io.spirula.rgw.keyring.KeyPurpose;
import io.spirula.rgw.keyring.KeyRing;
import io.spirula.rgw.keyring.KeySet;
import io.spirula.rgw.keyring.RingKey;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.rotation.KeyRingUpkeep;
import io.spirula.rgw.rotation.KeyRotation;
import io.spirula.rgw.rotation.KeyUseScan;
import io.spirula.rgw.rotation.KeyZone;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.NewObjectMetadata;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectListing;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.WrappedDataKey;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.zone.ZoneConfigStore;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rotates the keys of two zones with different wrapping keys, while clients write encrypted objects in both. */
@Tag(Tier.CI)
class KeyRotationTest {
    private static final Set<KeyPurpose> ALL = EnumSet.allOf(KeyPurpose.class);
    private static final String BUCKET = MultisiteWorkload.VERSIONED;

    private static final class Realm {
        final SimRealm realm;
        final SimZone a;
        final SimZone b;
        final List<String> said = new ArrayList<>();
        final Set<String> acknowledged = new TreeSet<>();
        boolean isLoaded;
        int written;

        /** Starts with objects under the master key of release 0.1, and with its records in plain text. */
        Realm(long seed, boolean onClusters) {
            realm = new SimRealm(new Simulation(seed), 2, 2, onClusters);
            a = realm.zones.getFirst();
            b = realm.zones.getLast();
            realm.await(a.gateway()
                    .metadata()
                    .root()
                    .commit(new RowCompareAndSet(KeyRing.MASTER_KEY_ROW)
                            .put(KeyRing.MASTER_KEY, Bytes.of("ab".repeat(DataKey.BYTES)))));
            realm.await(MultisiteWorkload.create(a.gateway(), BUCKET));
            realm.found();
            realm.untilCaughtUp();
            for (int i = 0; i < 4; i++) {
                realm.await(put(realm.zones.get(i % 2).gateway(), "old" + i / 2));
            }
            realm.await(draft(b.gateway())
                    .thenCompose(draft -> b.gateway()
                            .buckets()
                            .find("", BUCKET)
                            .thenCompose(bucket -> b.gateway()
                                    .storage()
                                    .objects(requireNonNull(bucket))
                                    .uploads()
                                    .start(Bytes.of("open"), draft, "anna"))));
            realm.untilCaughtUp();
            for (SimZone zone : realm.zones) {
                Table stored = zone.gateway().store().table(GatewayMetadata.ROOT);
                var plain = new ArrayList<>(realm.await(GatewayMetadataBackup.take(
                                zone.gateway().metadata().root()))
                        .entries());
                plain.removeAll(realm.await(GatewayMetadataBackup.take(stored)).entries());
                plain.forEach(entry ->
                        realm.await(stored.commit(new RowCompareAndSet(entry.row()).put(entry.cell(), entry.value()))));
            }
        }

        Realm withWrappingKeys() {
            for (SimZone zone : realm.zones) {

                zone.wrappingKey = WrappingKey.ofBytes(Bytes.of(zone.name.repeat(DataKey.BYTES)));
                zone.pageEntries = 3;
            }
            restart(realm.zones);
            return this;
        }

        void restart(List<SimZone> zones) {
            zones.forEach(zone -> zone.gateways.forEach(SimZone.GatewayHost::crash));
            zones.forEach(zone -> zone.gateways.forEach(SimZone.GatewayHost::start));
            realm.until("the gateways run", () -> zones.stream().allMatch(SimZone::isServing));
        }

        CompletableFuture<NewObjectMetadata> draft(GatewayStorageLayer gateway) {
            DataKey key = gateway.keys().newDataKey();
            return gateway.keyRing()
                    .wrap(key)
                    .thenApply(wrapped -> Map.of(
                            ObjectAttributeNames.ENCRYPTION,
                            "AES256",
                            ObjectAttributeNames.ENCRYPTION_KEY,
                            wrapped.hex()))
                    .thenApply(attributes -> new NewObjectMetadata(
                                    "anna", "STANDARD", -1, Bytes.EMPTY, Map.of(), () -> attributes)
                            .withKey(key));
        }

        CompletableFuture<?> put(GatewayStorageLayer gateway, String key) {
            Bytes data = Bytes.of((key + written).repeat(written++ % 3 == 0 ? 4000 : 1));
            return gateway.buckets()
                    .find("", BUCKET)
                    .thenCompose(bucket -> draft(gateway)
                            .thenCompose(draft -> gateway.storage()
                                    .objects(requireNonNull(bucket))
                                    .put(Bytes.of(key), draft, ByteSource.of(data), _ -> {})))
                    .thenApply(version -> acknowledged.add(version.id()));
        }

        void load() {
            if (isLoaded) {
                realm.zones.stream()
                        .map(zone -> zone.gateways.getLast())
                        .filter(host -> host.site != null)
                        .forEach(host -> realm.inBackground("an upload", put(host.layer(), "load" + written % 3)));
                realm.operator.schedule(Duration.ofMillis(700), this::load);
            }
        }

        KeyRotation keys(SimZone zone) {
            return zone.site().keyRotation(said::add);
        }

        KeySet ring(SimZone zone) {
            return realm.await(zone.gateway().keyRing().store().reload());
        }

        /** Advances the clocks beyond the time for which retired keys stay. */
        void passHold() {
            realm.zones.forEach(zone ->
                    zone.clockAhead = zone.clockAhead.plus(KeyRotation.HOLD).plusMinutes(1));
        }

        /** Reads all that a zone has, and returns the ids of the versions. */
        Set<String> readAll(SimZone zone) {
            KeyRing ring = zone.gateway().keyRing();
            BucketObjects objects = zone.objects(BUCKET);
            var all = ObjectListing.Query.first(Bytes.EMPTY, 1000);
            Set<String> ids = new TreeSet<>();
            for (ObjectListing.Entry entry :
                    realm.await(objects.listVersions(all)).entries()) {
                ObjectVersion version = entry.version();
                Bytes data = realm.await(
                        ring.unwrap(WrappedDataKey.in(version.attributes()).orElseThrow())
                                .thenCompose(key -> objects.read(entry.key(), version, key, 0, version.size()))
                                .thenCompose(source -> ByteAccumulator.all(source, _ -> {})));
                assertThat(ChecksumAlgorithm.MD5.of(data).hex()).isEqualTo(version.etag());
                ids.add(version.id());
            }
            realm.await(objects.uploads().list(all))
                    .uploads()
                    .forEach(entry -> realm.await(ring.unwrap(
                            WrappedDataKey.in(entry.upload().attributes()).orElseThrow())));
            assertThat(realm.await(zone.gateway().users().findByKey("sync-key")))
                    .isEqualTo(SimRealm.SYSTEM);
            return ids;
        }

        void cut(boolean isCut) {
            realm.links.values().forEach(link -> link.isCut = isCut);
        }

        CompletableFuture<Void> rotateAndErase(SimZone zone) {
            KeyRotation keys = keys(zone);
            return keys.rotate(ALL, true)
                    .thenCompose(_ -> AsyncLoop.pause(zone.site().reactor(), Duration.ofSeconds(15)))
                    .thenRun(this::passHold)
                    .thenCompose(_ -> keys.retire(ALL));
        }

        /** Kills zones after a number of the command's commits. Returns false if the command has ended before. */
        boolean killAt(int step, List<SimZone> victims) {
            AtomicInteger left = new AtomicInteger(step);
            realm.zones.forEach(zone -> zone.afterCommit = change -> {
                boolean isOfCommand = change.row().equals(ZoneConfigStore.ROW)
                        ? change.values().containsKey(ZoneConfigStore.cell(ZoneConfigStore.SELF))
                        : !change.row().startsWith(Bytes.of("load"));
                if (isOfCommand && left.decrementAndGet() == 0) {
                    realm.operator.execute(
                            () -> victims.forEach(victim -> victim.gateways.forEach(SimZone.GatewayHost::crash)));
                }
            });
            isLoaded = true;
            load();
            CompletableFuture<Void> command = rotateAndErase(a);
            realm.until("the command ends", () -> command.isDone() || left.get() <= 0);
            boolean isKilled = left.getAndSet(-1) <= 0;
            if (!isKilled) {
                command.join();
            }
            cut(true); // Each zone must have the keys of its own objects.
            restart(victims);
            realm.zones.forEach(this::readAll);
            cut(false);
            isLoaded = false;
            realm.until("the first command ends", () -> victims.contains(a) || command.isDone());
            return isKilled;
        }

        void completeAndCheck(SimZone zone) {
            realm.await(keys(zone).rotate(ALL, true));
            realm.await(AsyncLoop.pause(zone.site().reactor(), Duration.ofSeconds(15)));
            // A zone saves the master key in its ring when it learns of its removal, which takes less than the hold.
            realm.until(
                    "zone b has lost the master key",
                    () -> realm.await(b.gateway().keyRing().masterKey()).keys().isEmpty());
            passHold();
            realm.await(keys(zone).retire(ALL));
            restart(realm.zones);
            realm.untilCaughtUp();
            assertThat(ring(a).keys())
                    .isEqualTo(ring(b).keys())
                    .hasSize(ALL.size())
                    .noneMatch(RingKey::isExposed);
            for (SimZone each : realm.zones) {
                assertThat(realm.await(each.gateway().keyRing().masterKey()).keys())
                        .isEmpty();
                assertThat(readAll(each)).containsAll(acknowledged);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b", "ab"})
    void everyObjectStaysReadableIfZonesAreKilledAfterAnyStep(String victims) {
        int step = 0;
        for (boolean isKilled = true; isKilled; ) {
            Realm two = new Realm(++step, false).withWrappingKeys();
            isKilled = two.killAt(
                    step,
                    two.realm.zones.stream()
                            .filter(zone -> victims.contains(zone.name))
                            .toList());
            two.completeAndCheck(two.realm.zones.get(step % 2));
        }
        assertThat(step).isGreaterThan(35);
    }

    @Test
    void onClustersNoBlobIsWrittenAgainAndARebuildNeedsNoErasedKey() {
        Realm two = new Realm(1, true).withWrappingKeys();
        Set<String> blobs = two.a.blobs.keySet().stream()
                .filter(id -> !PoolJournal.isPart(id))
                .collect(Collectors.toSet());
        two.realm.await(two.keys(two.a).rotate(ALL, true));
        two.passHold();
        two.realm.await(two.keys(two.b).retire(ALL));

        LostZoneIndexTest.removeIndex(two.realm, two.a, two.a.bucket(BUCKET));
        LostZoneIndexTest.rebuild(two.realm, two.a, BUCKET);

        assertThat(two.ring(two.a).of(KeyPurpose.SSE)).hasSize(1);
        assertThat(two.a.blobs.keySet())
                .filteredOn(id -> !PoolJournal.isPart(id) && !PackSlot.isPack(id))
                .isSubsetOf(blobs);
        assertThat(two.readAll(two.a)).isEqualTo(two.acknowledged);
    }

    /** Answers as a zone of release 0.2 whose store was never finalized. */
    private record NeverFinalized(KeyZone zone) implements KeyZone {
        @Override
        public String name() {
            return zone.name();
        }

        @Override
        public CompletableFuture<RingState> exchange(Offer offer) {
            return zone.exchange(offer).thenApply(state -> new RingState(state.keys(), false, ""));
        }

        @Override
        public CompletableFuture<KeyUseScan.Progress> scan(KeyUseScan.Progress from) {
            return zone.scan(from);
        }
    }

    @Test
    void theMasterKeyStaysInUseUntilAllZonesAreFinalized() {
        Realm two = new Realm(1, false);
        KeyRotation keys = two.keys(two.a);
        List<KeyZone> zones =
                List.of(keys.zones().getFirst(), new NeverFinalized(keys.zones().getLast()));
        two.realm.await(new KeyRingUpkeep(
                        two.a.gateway().metadata(),
                        two.a.gateway().storage(),
                        two.a.gateway().clock(),
                        keys.reactor(),
                        () -> CompletableFuture.completedFuture(zones))
                .run());
        KeyRotation early = new KeyRotation(keys.ring(), zones, keys.reactor(), keys.out());
        assertThatThrownBy(() -> two.realm.await(early.rotate(ALL, false)))
                .hasMessageContaining("'radosgw-admin upgrade finalize' in zone b");
        assertThat(two.ring(two.a).of(KeyPurpose.SSE)).isEmpty();
        two.realm.await(two.a.gateway().users().replace(null, new User("new", "New")));
        two.realm.await(two.put(two.a.gateway(), "new"));
        two.realm.untilCaughtUp();
        assertThat(two.realm.await(two.b.gateway().users().find("new"))).isNotNull();
        assertThat(two.realm.await(two.b.gateway().keyRing().masterKey()).keys())
                .isNotEmpty();

        two.realm.await(two.a.site().keyUpkeep().run());

        assertThat(two.ring(two.b).primary(KeyPurpose.SSE)).isPresent();
        assertThat(two.readAll(two.b)).isEqualTo(two.acknowledged);
    }

    @Test
    void aZoneThatIsAwayHoldsUpEverythingExceptTheEndOfSessions() {
        Realm two = new Realm(1, false).withWrappingKeys();
        two.realm.await(two.keys(two.a).rewrap(ALL));
        KeySet before = two.ring(two.a);
        two.cut(true);

        assertThatThrownBy(() -> two.realm.await(two.keys(two.a).rotate(ALL, true)))
                .hasMessageContaining("zone b cannot take part");

        assertThat(two.ring(two.a).of(KeyPurpose.SSE)).isEqualTo(before.of(KeyPurpose.SSE));
        two.cut(false);
        two.realm.simulation.runFor(Duration.ofSeconds(30));
        two.realm.zones.forEach(zone ->
                assertThat(two.ring(zone).of(KeyPurpose.TOKENS)).hasSize(1).doesNotContainAnyElementsOf(before.keys()));
    }

    @Test
    void aMasterThatHasLostItsKeysGetsThemBackAndTakesNoneAway() {
        Realm two = new Realm(1, false).withWrappingKeys();
        two.realm.await(two.rotateAndErase(two.a));
        two.realm.await(two.a.gateway().keyRing().reset());
        two.realm.simulation.runFor(Duration.ofMinutes(2));

        two.realm.zones.forEach(zone -> assertThat(two.readAll(zone)).isEqualTo(two.acknowledged));
    }
}

package io.spirula.rgw.admin;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.iam.IamEntityRegistry;
import io.spirula.rgw.iam.IamGroup;
import io.spirula.rgw.iam.IdentityPolicies;
import io.spirula.rgw.keyring.KeyPurpose;
import io.spirula.rgw.keyring.KeyRing;
import io.spirula.rgw.keyring.RingKey;
import io.spirula.rgw.replication.InMemoryReplication;
import io.spirula.rgw.replication.ReplicationTarget;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.zone.Period;
import io.spirula.rgw.zone.RealmMembership;
import io.spirula.rgw.zone.ZoneConfigStore;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

class GatewayMetadataBackupTest {
    private final S3Fixture s3 = new S3Fixture();

    private GatewayMetadataBackup take() {
        GatewayMetadataBackup backup =
                GatewayMetadataBackup.take(s3.store.table(GatewayMetadata.ROOT)).join();
        return GatewayMetadataBackup.CODEC.fromBytes(GatewayMetadataBackup.CODEC.toBytes(backup));
    }

    private static ZoneConfigStore zone(S3Fixture of) {
        return new ZoneConfigStore(of.gateway.metadata().uncachedRoot());
    }

    private static void join(S3Fixture gateway, String zone) {
        zone(gateway)
                .put(ZoneConfigStore.PERIOD, Period.first("r", "earth", "p"))
                .join();
        zone(gateway)
                .put(ZoneConfigStore.SELF, new RealmMembership.ZoneIdentity(zone, "key", "secret"))
                .join();
    }

    @Test
    void aRestoreAddsWhatIsMissingAndReplacesNothing() {
        List.of("/again", "/versioned", "/renamed", "/removed").forEach(bucket -> s3.send("PUT", bucket));
        User carol = s3.user("carol");
        GatewayMetadataBackup backup = take();
        s3.gateway.users().replace(carol, null).join();
        s3.gateway.users().update("bob", bob -> bob.withSuspended(true)).join();
        s3.send("DELETE", "/removed");
        s3.gateway.storage().garbageCollector().collect(true).join();
        s3.send("DELETE", "/again");
        s3.send("PUT", "/again");
        s3.send("PUT", "/again/key");
        s3.sendAs(
                "alice",
                "PUT",
                "/versioned?versioning",
                "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        Bucket old = requireNonNull(s3.gateway.buckets().find("", "renamed").join());
        s3.gateway
                .buckets()
                .move(old, old.moved(new User("alice", "Alice"), "new"))
                .join();

        assertThat(backup.restore(s3.gateway.metadata(), s3.gateway.storage(), s3.gateway.ids())
                        .join())
                .hasToString("1 users and 1 buckets of the S3 gateway");

        assertThat(s3.send("GET", "/again/key").status()).isEqualTo(200);
        assertThat(s3.send("GET", "/versioned?versioning").body()).contains("Enabled");
        assertThat(s3.gateway.buckets().owned("alice", "", 10).join())
                .containsExactly("again", "new", "removed", "versioned");
        assertThat(s3.send("PUT", "/removed/key").status()).isEqualTo(200);
        assertThat(s3.sendAs("carol", "GET", "/", "").status()).isEqualTo(200);
        assertThat(s3.sendAs("bob", "GET", "/", "").status()).isEqualTo(403);
    }

    @Test
    void replicationTargetsAreEncryptedInABackupAndReturnWithTheRulesOfBuckets() {
        var link = new InMemoryReplication();
        link.enable("");
        Bytes stored = GatewayMetadataBackup.CODEC.toBytes(
                GatewayMetadataBackup.take(link.source.store.table(GatewayMetadata.ROOT))
                        .join());
        assertThat(stored.hex())
                .doesNotContain(Bytes.of(InMemoryReplication.TARGET.url()).hex());

        GatewayMetadataBackup.CODEC
                .fromBytes(stored)
                .restore(s3.gateway.metadata(), s3.gateway.storage(), s3.gateway.ids())
                .join();

        assertThat(ReplicationTarget.list(s3.gateway.settings()).join()).containsExactly(InMemoryReplication.TARGET);
        assertThat(ReplicationTarget.wasEverAdded(s3.gateway.settings())).isCompletedWithValue(true);
        assertThat(s3.send("GET", "/bkt?replication").body()).contains("offsite");
    }

    @Test
    void aMasterKeyThatObjectsMayNeedIsNotReplaced() {
        join(s3, "east");
        s3.gateway
                .metadata()
                .root()
                .commit(new RowCompareAndSet(KeyRing.MASTER_KEY_ROW).put(KeyRing.MASTER_KEY, Bytes.of("ab".repeat(32))))
                .join();
        GatewayMetadataBackup backup = take();
        S3Fixture fresh = new S3Fixture();
        fresh.gateway
                .metadata()
                .root()
                .commit(new RowCompareAndSet(KeyRing.MASTER_KEY_ROW).put(KeyRing.MASTER_KEY, Bytes.of("cd".repeat(32))))
                .join();
        fresh.send("PUT", "/newer");

        assertThatThrownBy(() -> backup.restore(fresh.gateway.metadata(), fresh.gateway.storage(), fresh.gateway.ids())
                        .join())
                .hasMessageContaining("another key for SSE-S3");
        fresh.send("DELETE", "/newer");
        backup.restore(fresh.gateway.metadata(), fresh.gateway.storage(), fresh.gateway.ids())
                .join();
        assertThat(fresh.gateway
                        .keyRing()
                        .primary(KeyPurpose.SSE)
                        .join()
                        .secret()
                        .hex())
                .isEqualTo("ab".repeat(32));
    }

    @Test
    void theKeysOfABackupDecryptButNeitherEncryptNorOpenSessions() {
        KeyRing ring = s3.gateway.keyRing();
        Bytes wrapped = ring.wrap(s3.gateway.keys().newDataKey()).join();
        GatewayMetadataBackup backup = take();
        ring.reset().join();
        RingKey newer = ring.primary(KeyPurpose.SSE).join();
        assertThatThrownBy(ring.unwrap(wrapped)::join).hasMessageContaining("keyring restore");

        backup.restore(s3.gateway.metadata(), s3.gateway.storage(), s3.gateway.ids())
                .join();

        assertThat(ring.unwrap(wrapped)).isCompleted();
        assertThat(ring.primary(KeyPurpose.SSE).join()).isEqualTo(newer);
        assertThat(ring.tokenKeys().join()).hasSize(1);
    }

    @Test
    void onlyAZoneWithoutARealmGetsTheIdentityInTheBackup() {
        join(s3, "east");
        GatewayMetadataBackup backup = take();
        S3Fixture west = new S3Fixture();
        join(west, "west");
        S3Fixture fresh = new S3Fixture();

        backup.restore(west.gateway.metadata(), west.gateway.storage(), west.gateway.ids())
                .join();
        backup.restore(fresh.gateway.metadata(), fresh.gateway.storage(), fresh.gateway.ids())
                .join();

        assertThat(zone(west).membership().join().self().id()).isEqualTo("west");
        assertThat(zone(fresh).membership().join())
                .isEqualTo(zone(s3).membership().join());
    }

    @Test
    void aGroupIsRestoredWithItsNameOrNotAtAll() {
        IamEntityRegistry<IamGroup> groups = IamEntityRegistry.groups(s3.gateway.settings());
        IamGroup replaced = groups.create(group("1", "replaced")).join();
        IamGroup removed = groups.create(group("2", "removed")).join();
        groups.create(group("3", "old")).join();
        GatewayMetadataBackup backup = take();
        groups.remove(replaced).join();
        groups.remove(removed).join();
        IamGroup renamed =
                groups.update("3", group -> group.withName("/", "new")).join();
        IamGroup successor = groups.create(group("4", "replaced")).join();

        backup.restore(s3.gateway.metadata(), s3.gateway.storage(), s3.gateway.ids())
                .join();

        assertThat(groups.find(replaced.id()).join()).isNull();
        assertThat(groups.list("account").join()).containsExactly(renamed, removed, successor);
    }

    private static IamGroup group(String id, String name) {
        return new IamGroup(id, "account", "/", name, 0, IdentityPolicies.NONE);
    }

    @Test
    void aZoneThatHasLostItsRecordsFindsItsObjectsButHasNotCaughtUp() {
        s3.send("PUT", "/bucket");
        s3.sendAs("alice", "PUT", "/bucket/key", "data");
        join(s3, "west");
        zone(s3).put(ZoneConfigStore.COPIED, "p").join();
        GatewayMetadataBackup backup = take();
        s3.store.dropTable(GatewayMetadata.ROOT).join();
        GatewayStorageLayer restarted = GatewayStorageLayer.open(
                        s3.store,
                        s3.gateway.clock(),
                        new Random(2),
                        Duration.ZERO,
                        s3.gateway.keys().settings())
                .join();

        assertThat(backup.restore(restarted.metadata(), restarted.storage(), restarted.ids())
                        .join()
                        .toString())
                .contains("1 buckets");

        assertThat(s3.send("GET", "/bucket/key").body()).isEqualTo("data");
        assertThat(zone(s3).find(ZoneConfigStore.COPIED, String.class).join())
                .isNotNull()
                .isNotEqualTo("p");
    }

    @Test
    void theIndexOfARevivedBucketCountsAsLostIfItIsMissingDaysLater() {
        s3.send("PUT", "/bucket");
        var bucket =
                Objects.requireNonNull(s3.gateway.buckets().find("", "bucket").join());
        GatewayMetadataBackup backup = take();
        s3.send("DELETE", "/bucket");
        backup.restore(s3.gateway.metadata(), s3.gateway.storage(), s3.gateway.ids())
                .join();
        assertThat(s3.gateway.buckets().wasRevived(bucket).join()).isTrue();

        s3.now = s3.now.plus(Duration.ofDays(2));

        assertThat(s3.gateway.buckets().wasRevived(bucket).join()).isFalse();
    }

    @Test
    void aClusterWithoutTheIndexesIsNotTheZoneOfTheBackup() {
        List.of("/gone", "/kept").forEach(bucket -> s3.send("PUT", bucket));
        GatewayStorageLayer other = new S3Fixture().gateway;
        assertThat(take().isOfAnotherZone(other.buckets()).join()).isFalse();
        join(s3, "east");
        GatewayMetadataBackup backup = take();
        s3.send("DELETE", "/gone");
        s3.gateway.storage().garbageCollector().collect(true).join();

        assertThat(backup.isOfAnotherZone(s3.gateway.buckets()).join()).isFalse();
        assertThat(backup.isOfAnotherZone(other.buckets()).join()).isTrue();
    }
}

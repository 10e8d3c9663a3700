package io.spirula.rgw.keyring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.kms.WrappingKey;
import io.spirula.rgw.admin.EncryptionSummary;
import io.spirula.rgw.admin.GatewayMetadataBackup;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.rotation.KeyRingUpkeep;
import io.spirula.rgw.rotation.KeyRotation;
import io.spirula.rgw.rotation.KeyZone;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.zone.RealmMembership;
import io.spirula.rgw.zone.ZoneConfigStore;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyRingTest {
    private static final Set<KeyPurpose> ALL = EnumSet.allOf(KeyPurpose.class);
    private static final String[] SSE = {"x-amz-server-side-encryption", "AES256"};
    private static final Bytes FIRST = Bytes.of("1".repeat(32));
    private static final Bytes SECOND = Bytes.of("2".repeat(32));

    private final S3Fixture s3 = new S3Fixture();
    private final KeyRing ring = s3.gateway.keyRing();
    private final KeyRotation rotation = rotationOf(new S3Fixture(s3).gateway);
    private final Table stored = s3.store.table(GatewayMetadata.ROOT);
    private int starts = 10;

    KeyRingTest() {
        s3.send("PUT", "/bucket");
    }

    private KeyRotation rotationOf(GatewayStorageLayer gateway) {
        return new KeyRotation(
                gateway.keyRing(),
                List.of(new KeyZone.Local("default", gateway.metadata(), gateway.storage(), gateway.clock())),
                s3.reactor,
                line -> {});
    }

    private GatewayStorageLayer open(Bytes... keys) {
        return GatewayStorageLayer.open(
                        s3.slow,
                        s3.gateway.clock(),
                        new Random(starts++),
                        Duration.ZERO,
                        EncryptionSettings.DEFAULT.with(WrappingKey.ofBytes(keys)))
                .join();
    }

    private String everythingStored() {
        return new String(
                GatewayMetadataBackup.CODEC
                        .toBytes(GatewayMetadataBackup.take(stored).join())
                        .toArray(),
                StandardCharsets.ISO_8859_1);
    }

    private void storeMasterKey() {
        s3.gateway
                .metadata()
                .root()
                .commit(new RowCompareAndSet(KeyRing.MASTER_KEY_ROW).put(KeyRing.MASTER_KEY, Bytes.of("ab".repeat(32))))
                .join();
    }

    /** Stores all records in plain text, as release 0.1 did. */
    private void decryptRecords() {
        GatewayMetadataBackup.take(s3.gateway.metadata().root())
                .join()
                .entries()
                .forEach(entry -> stored.commit(new RowCompareAndSet(entry.row()).put(entry.cell(), entry.value()))
                        .join());
    }

    private void eraseOldKeys() {
        s3.now = s3.now.plus(KeyRotation.HOLD).plusSeconds(1);
        rotationOf(open()).retire(ALL).join();
        assertThat(ring.store().read().join().keys()).hasSize(3);
    }

    @Test
    void withAWrappingKeyTheStoreHasNoSecretAndNoKey() {
        storeMasterKey();
        s3.user("marker");
        s3.gateway.settings().replace("topic", "t", null, "password-of-marker").join();
        new ZoneConfigStore(s3.gateway.metadata().root())
                .put(ZoneConfigStore.SELF, new RealmMembership.ZoneIdentity("z", "k", "key-of-marker"))
                .join();
        decryptRecords();
        String master = ring.primary(KeyPurpose.SSE).join().secret().hex();
        assertThat(everythingStored()).contains("secret-of-marker", "password-of-marker", "key-of-marker", master);

        GatewayStorageLayer upgraded = open(FIRST);
        upgraded.keyRing().unlock().join();
        new KeyRingUpkeep(
                        upgraded.metadata(),
                        upgraded.storage(),
                        upgraded.clock(),
                        s3.reactor,
                        () -> CompletableFuture.completedFuture(
                                rotationOf(upgraded).zones()))
                .run()
                .join();

        assertThat(everythingStored()).doesNotContain("of-marker", master);
        assertThat(EncryptionSummary.of(upgraded.keys()).toString())
                .contains("protected by key file", "keyring rotate");
        rotationOf(upgraded).rotate(ALL, true).join();
        assertThat(EncryptionSummary.of(upgraded.keys()).toString()).doesNotContain("keyring rotate");
        upgraded.keyRing()
                .store()
                .known()
                .keys()
                .forEach(key -> assertThat(everythingStored())
                        .doesNotContain(key.secret().hex()));
        assertThat(open(FIRST).settings().find("topic", "t").join()).isEqualTo("password-of-marker");
    }

    @Test
    void aMissingOrWrongWrappingKeyChangesNothingAndTwoKeysChangeIt() {
        open(FIRST).keyRing().unlock().join();
        String before = everythingStored();
        for (GatewayStorageLayer wrong : List.of(open(), open(SECOND))) {
            assertThatThrownBy(wrong.keyRing().unlock()::join).hasMessageContaining("wrapped by key file");
            assertThat(wrong.users().replace(null, new User("new", "New"))).isCompletedExceptionally();
        }
        // This gateway has run since before, and still knows the keys.
        assertThatThrownBy(rotationOf(s3.gateway).rotate(ALL, false)::join)
                .hasMessageContaining("the same wrapping_key");
        assertThat(everythingStored()).isEqualTo(before);

        open(SECOND, FIRST).keyRing().unlock().join();
        assertThat(open(SECOND).users().find("alice").join()).isNotNull();
        assertThat(open(FIRST).users().find("alice")).isCompletedExceptionally();
    }

    @Test
    void aKeyThatStillWrapsDataIsNeitherRetiredNorErased() {
        storeMasterKey();
        s3.sendAs("alice", "PUT", "/bucket/key", "data", SSE);

        BucketObjects objects = s3.gateway
                .storage()
                .objects(requireNonNull(s3.gateway.buckets().find("", "bucket").join()));
        ObjectVersion old = requireNonNull(objects.find(Bytes.of("key"), null).join());
        assertThatThrownBy(rotation.retire(ALL)::join).hasMessageContaining("still protects 1 objects");
        rotation.rotate(ALL, true).join();
        assertThat(old.isSameAs(objects.find(Bytes.of("key"), null).join())).isTrue();

        objects.update(Bytes.of("key"), null, now -> old).join(); // A gateway has paused just before its commit.

        assertThat(s3.send("GET", "/bucket/key").body()).isEqualTo("data");
        assertThatThrownBy(this::eraseOldKeys).hasMessageContaining("still protects 1 objects");
        rotation.rewrap(ALL).join();
        eraseOldKeys();
        assertThat(s3.send("GET", "/bucket/key").body()).isEqualTo("data");
    }

    @Test
    void oldKeysForTokensEndWithTheLongestSessionOrAtOnce() {
        rotation.rotate(Set.of(KeyPurpose.TOKENS), false).join();
        assertThat(ring.tokenKeys().join()).hasSize(2);
        Instant start = s3.now;
        s3.now = start.plus(KeySet.TOKEN_GRACE).plusSeconds(1);
        assertThat(ring.tokenKeys().join()).hasSize(1);
        s3.now = start;
        KeySet before = ring.store().read().join();

        rotation.retire(Set.of(KeyPurpose.TOKENS)).join();
        ring.store().update(before::merge).join();

        assertThat(ring.tokenKeys().join())
                .containsExactly(before.of(KeyPurpose.TOKENS).getFirst());
    }

    @ParameterizedTest
    @ValueSource(strings = {"put", "copy", "copy onto itself", "part", "complete", "abort", "user"})
    void aRotationAtAnyMomentOfARequestDoesNotFailIt(String request) {
        for (int moment = 1; new KeyRingTest().rotateDuring(request, moment); moment++) {
            assertThat(moment).isLessThan(100);
        }
    }

    private boolean rotateDuring(String request, int moment) {
        String data = "d".repeat(20_000);
        s3.sendAs("alice", "PUT", "/bucket/key", data, SSE);
        s3.sendAs("alice", "PUT", "/bucket/source", data, SSE);
        String upload = "/bucket/key?uploadId="
                + s3.send("POST", "/bucket/key?uploads", SSE)
                        .xml("InitiateMultipartUploadResult")
                        .value("UploadId");
        String etag = s3.sendAs("alice", "PUT", upload + "&partNumber=1", data)
                .headers()
                .get("etag");
        AtomicInteger left = new AtomicInteger(moment);
        s3.slow.beforeCall = writes -> {
            if (left.decrementAndGet() == 0) {
                rotation.rotate(ALL, true).join();
            }
        };
        S3Fixture.Answer answer = switch (request) {
            case "put" -> s3.sendAs("alice", "PUT", "/bucket/key", data, SSE);
            case "copy", "copy onto itself" ->
                s3.send(
                        "PUT",
                        "/bucket/key",
                        SSE[0],
                        SSE[1],
                        "x-amz-metadata-directive",
                        "REPLACE",
                        "x-amz-copy-source",
                        request.equals("copy") ? "/bucket/source" : "/bucket/key");
            case "part" -> s3.sendAs("alice", "PUT", upload + "&partNumber=2", data);
            case "complete" ->
                s3.sendAs(
                        "alice",
                        "POST",
                        upload,
                        "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + etag
                                + "</ETag></Part></CompleteMultipartUpload>");
            case "abort" -> s3.send("DELETE", upload);
            default -> {
                s3.gateway
                        .users()
                        .update("bob", bob -> bob.withEmail("bob@example.org"))
                        .join();
                yield s3.sendAs("bob", "GET", "/", "");
            }
        };
        boolean hasRotated = left.getAndSet(-1) <= 0;

        assertThat(answer.code()).as("moment %d", moment).isEmpty();
        assertThat(s3.send("GET", "/bucket/key").body()).isEqualTo(data);
        rotation.rewrap(ALL).join();
        eraseOldKeys();
        assertThat(s3.send("GET", "/bucket/key").body()).isEqualTo(data);
        return hasRotated;
    }

    @Test
    void aRecordIsValidOnlyInItsOwnCell() {
        damageBob();
        assertThatThrownBy(open().users().find("bob")::join).hasMessageContaining("damaged");
    }

    private void damageBob() {
        Table.Entry alice = ScanPosition.start(TableSection.USER)
                .scan(stored, 1)
                .join()
                .entries()
                .getFirst();
        stored.commit(new RowCompareAndSet(alice.row())
                        .put(new CellAddress(TableSection.USER, Bytes.of("bob")), alice.value()))
                .join();
    }

    @Test
    void aRotationAlsoReplacesTheKeysOfOneThatCannotEnd() {
        damageBob();
        assertThat(rotation.rotate(ALL, true).exceptionNow()).hasMessageContaining("/bob: ");
        KeySet leaked = ring.store().reload().join();

        assertThat(rotation.rotate(ALL, true)).isCompletedExceptionally();
        assertThat(ALL)
                .allSatisfy(purpose -> assertThat(
                                leaked.find(ring.primary(purpose).join().id()))
                        .isEmpty());
    }

    @Test
    void aDamagedRecordDoesNotKeepTheMasterKeyInUse() {
        damageBob();

        storeMasterKey();

        var upkeep = new KeyRingUpkeep(
                s3.gateway.metadata(),
                s3.gateway.storage(),
                s3.gateway.clock(),
                s3.reactor,
                () -> CompletableFuture.completedFuture(rotation.zones()));
        assertThat(upkeep.run()).isCompletedExceptionally();
        assertThat(ring.masterKey().join().keys()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBucketThatAnotherZoneHasDeletedHoldsUpAnErasureOnlyIfItHasObjects(boolean hasObjects) {
        if (hasObjects) {
            s3.sendAs("alice", "PUT", "/bucket/key", "data", SSE);
        }
        CellAddress cell = BucketRegistry.cell("", "bucket");
        RowCompareAndSet deletion = new RowCompareAndSet(BucketRegistry.row())
                .remove(
                        cell,
                        stored.read(BucketRegistry.row(), List.of(cell)).join().get(cell));
        s3.gateway
                .buckets()
                .prepare(deletion)
                .thenCompose(x -> stored.commit(deletion))
                .join();
        rotation.rotate(ALL, true).join();

        if (hasObjects) {
            assertThatThrownBy(this::eraseOldKeys).hasMessageContaining("being deleted");
        } else {
            eraseOldKeys();
        }
    }
}

package io.spirula.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.it.support.Tier;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.rgw.admin.GatewayMetadataBackup;
import io.spirula.rgw.keyring.KeyPurpose;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.copy.CopyPools;
import io.spirula.rgw.store.copy.RadosMetadataCopy;
import io.spirula.rgw.store.rados.GatewayPools;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the copy of the gateway's metadata on a simulated cluster that loses the original. */
@Tag(Tier.CI)
class LostMetadataTest extends GatewayStoreScenario {
    private static final String RECOVER = "run 'radosgw-admin metadata recover'";
    private static final String CODED = StorageClassPlacement.placeOfPool("coded");

    private static User user(String id) {
        return new User(id, "x".repeat(2000)).withKey(new User.AccessKey("key-" + id, "top-secret", "", true));
    }

    private static CompletableFuture<Void> create(Gateway by, String prefix, int count) {
        return AsyncLoop.each(
                IntStream.range(0, count).boxed().toList(),
                i -> by.layer.users().replace(null, user(prefix + i)));
    }

    private void remove(Gateway by, String id) {
        assertThat(get(by.layer.users().replace(user(id), null))).isTrue();
    }

    private Gateway withUsers(int count) {
        Gateway gateway = new Gateway();
        get(gateway.layer.keyRing().primary(KeyPurpose.SSE));
        get(create(gateway, "u", count));
        return gateway;
    }

    private List<Table.Entry> entries(Gateway of) {
        return get(LostMetadataCheck.entries(of.layer));
    }

    private boolean recover(boolean isForced) {
        StoreUser admin = new StoreUser();
        boolean wasLost = get(admin.store.metadataCopy().recover(Optional.empty(), isForced));
        admin.host.crash();
        return wasLost;
    }

    private void loseTable() {
        AsyncIoCtx meta = pool(GatewayPools.META);
        names(meta).forEach(name -> get(meta.remove(Bytes.of(name))));
    }

    private void assertRecoverable(Gateway gateway) {
        List<Table.Entry> before = entries(gateway);
        loseTable();
        assertThat(recover(false)).isTrue();
        assertThat(entries(gateway)).isEqualTo(before);
    }

    /** Checks that the data pool has all changes without the journal. */
    private void assertCaughtUp(Gateway gateway) {
        List<Table.Entry> before = entries(gateway);
        lose(GatewayPools.META, CONTROL);
        assertThatThrownBy(Gateway::new).hasMessageContaining(RECOVER);
        assertThatThrownBy(() -> recover(false)).hasMessageContaining("journal in the control pool is lost");
        recover(true);
        Gateway restarted = new Gateway();
        assertThat(entries(restarted)).isEqualTo(before);
        assertRecoverable(restarted);
    }

    private AsyncIoCtx copyIn(String pool) {
        return get(operator.async().ioCtx(pool))
                .withNamespace(CopyPools.NAMESPACE)
                .async();
    }

    private void createCodedPool() {
        command(
                "osd erasure-code-profile set",
                "name",
                "p",
                "profile",
                List.of("k=2", "m=1", "crush-failure-domain=osd"));
        command("osd pool create", "pool", "coded", "pg_num", 2, "pool_type", "erasure", "erasure_code_profile", "p");
        command("osd pool set", "pool", "coded", "var", "min_size", "val", "2");
        command("osd pool application enable", "pool", "coded", "app", "rgw");
    }

    @Test
    void theChangesOfTwoGatewaysSurviveTheMetadataAndIndexPools() {
        Gateway one = withUsers(2);
        Gateway other = new Gateway();
        get(CompletableFuture.allOf(create(one, "a", 30), create(other, "b", 30), create(other, "c", 30)));
        remove(other, "u0");
        List<Table.Entry> before = entries(one);
        assertThat(recover(false)).isFalse();

        lose(GatewayPools.META, GatewayPools.INDEX);
        assertThatThrownBy(Gateway::new).hasMessageContaining(RECOVER);
        assertThatThrownBy(() -> get(one.layer.storage().pools().maintainMetadataCopy()))
                .hasMessageContaining(RECOVER);
        assertThat(recover(false)).isTrue();

        Gateway restarted = new Gateway();
        assertThat(entries(restarted)).isEqualTo(before);
        assertCaughtUp(restarted);
    }

    @Test
    void eachShardComesBackWhileAGatewayRuns() {
        Gateway gateway = withUsers(20);
        List<Table.Entry> before = entries(gateway);
        List<String> shards = names(pool(GatewayPools.META));
        assertThat(shards).hasSizeGreaterThan(1);
        for (String shard : shards) {
            get(pool(GatewayPools.META).remove(Bytes.of(shard)));
            assertThatThrownBy(Gateway::new).hasMessageContaining(RECOVER);
            recover(false);
            assertThat(entries(gateway)).isEqualTo(before);
        }
    }

    @Test
    void theCopyIsEncryptedAndCompacted() {
        Gateway gateway = withUsers(100);
        AsyncIoCtx copy = copyIn(GatewayPools.DATA);
        assertThat(names(copy))
                .hasSizeGreaterThan(10)
                .allSatisfy(name -> assertThat(
                                get(copy.read(Bytes.of(name), 0, 1 << 20)).utf8())
                        .hasSizeLessThan(20_000)
                        .doesNotContain("top-secret"));

        get(CompletableFuture.allOf(gateway.layer.storage().pools().maintainMetadataCopy(), create(gateway, "a", 5)));

        assertThat(names(copy)).hasSize(2);
        assertCaughtUp(gateway);
    }

    @Test
    void theNextChangeJournalsThatOfADeadGateway() {
        Gateway survivor = withUsers(1);
        boolean died = true;
        for (int events = 0; died; events += 3) {
            Gateway mortal = new Gateway();
            died = mortal.diesDuring(create(mortal, events + "m", 1), events);
            get(create(survivor, events + "s", 1));
        }
        assertRecoverable(survivor);
    }

    @Test
    void aChangeThatWasPausedDuringARecoveryIsKeptOrFails() {
        Gateway paused = withUsers(0);
        Set<Boolean> outcomes = new HashSet<>();
        for (int events = 0; events < 50; events += 2) {
            CompletableFuture<Boolean> change = create(paused, events + "p", 1).handle((_, error) -> error == null);
            IntStream.range(0, events).forEach(_ -> simulation.step());
            paused.host.stall(Duration.ofSeconds(1));
            loseTable();
            recover(false);
            outcomes.add(get(change));
            if (get(change)) {
                assertThat(get(paused.layer.users().find(events + "p0"))).isNotNull();
            }
            simulation.runFor(Duration.ofSeconds(1));
        }
        assertThat(outcomes).hasSize(2);
    }

    @Test
    void anInterruptedMoveLosesNothingAndLeavesNothing() {
        createCodedPool();
        Gateway gateway = withUsers(3);
        boolean died = true;
        for (int events = 0; died; events += 13) {
            get(gateway.layer.storage().pools().moveMetadataCopy());
            assertThat(names(copyIn("coded"))).isEmpty();
            StoreUser mover = new StoreUser();
            CompletableFuture<Void> changes = create(gateway, events + "a", 2);
            died = mover.diesDuring(mover.store.metadataCopy().moveTo(CODED), events);
            get(changes);
            remove(gateway, events + "a0");
            assertRecoverable(gateway);
        }
        get(gateway.layer.storage().pools().maintainMetadataCopy());
        assertThat(names(copyIn(GatewayPools.DATA))).isEmpty();
        assertCaughtUp(gateway);
    }

    @Test
    void anInterruptedRecoveryShowsAllOrNothing() {
        List<Table.Entry> before = entries(withUsers(8));
        loseTable();
        for (int events = 0; ; events += 5) {
            StoreUser admin = new StoreUser();
            admin.diesDuring(admin.store.metadataCopy().recover(Optional.empty(), false), events);
            Throwable refusal = catchThrowable(Gateway::new);
            if (refusal == null) {
                break;
            }
            assertThat(refusal).hasMessageContaining(RECOVER);
        }
        assertThat(entries(new Gateway())).isEqualTo(before);
    }

    @Test
    void revocationsInAFullPoolAreNotUndone() {
        Gateway gateway = withUsers(3);
        command("osd pool set-quota", "pool", GatewayPools.DATA, "field", "max_bytes", "val", "1");
        simulation.runFor(Duration.ofSeconds(30));

        remove(gateway, "u0");
        assertThatThrownBy(() -> get(gateway.layer.storage().pools().maintainMetadataCopy()))
                .hasCauseInstanceOf(StoreException.Full.class);
        assertRecoverable(gateway);

        command("osd pool set-quota", "pool", GatewayPools.DATA, "field", "max_bytes", "val", "0");
        simulation.runFor(Duration.ofSeconds(30));
        get(gateway.layer.storage().pools().maintainMetadataCopy());
        assertCaughtUp(gateway);
    }

    @Test
    void revocationsAndStartsDoNotWaitForAnUnavailablePool() {
        Gateway gateway = withUsers(3);
        command("osd pool set", "pool", GatewayPools.DATA, "var", "size", "val", "4");
        command("osd pool set", "pool", GatewayPools.DATA, "var", "min_size", "val", "4");
        simulation.runFor(Duration.ofSeconds(10));

        Instant start = gateway.host.now();
        Gateway other = new Gateway();
        remove(other, "u0");
        remove(other, "u1");
        assertThat(Duration.between(start, gateway.host.now())).isLessThan(Duration.ofSeconds(3));
        other.host.crash();
        assertThatThrownBy(() -> get(gateway.layer.storage().pools().maintainMetadataCopy()))
                .hasCauseInstanceOf(StoreException.class);

        command("osd pool set", "pool", GatewayPools.DATA, "var", "min_size", "val", "1");
        get(gateway.layer.storage().pools().maintainMetadataCopy());
        assertCaughtUp(gateway);
    }

    @ParameterizedTest
    @ValueSource(strings = {"head", "chunk"})
    void aDamagedCopyIsReplacedButNeverUsedSilently(String object) {
        Gateway gateway = withUsers(2);
        AsyncIoCtx copy = copyIn(GatewayPools.DATA);
        Runnable damage = () -> names(copy).stream()
                .filter(name -> name.startsWith(object))
                .forEach(name -> get(copy.remove(Bytes.of(name))));
        damage.run();
        get(gateway.layer.storage().pools().maintainMetadataCopy());
        assertRecoverable(gateway);

        remove(gateway, "u0");
        damage.run();
        loseTable();
        assertThatThrownBy(() -> recover(false)).hasMessageContaining("may bring back revoked keys");
        get(gateway.store.metadataCopy().discard());
        assertThat(get(new Gateway().layer.users().list("", 1))).isEmpty();
    }

    @Test
    void anyBackupHasTheKeyIfOnlyTheDataPoolIsLeft() {
        Gateway gateway = new Gateway();
        Optional<Bytes> key = get(
                        GatewayMetadataBackup.take(gateway.layer.metadata().root()))
                .entries()
                .stream()
                .filter(entry -> RadosMetadataCopy.isKey(entry.row(), entry.cell()))
                .map(GatewayMetadataBackup.Entry::value)
                .findFirst();
        get(create(gateway, "u", 2));
        List<Table.Entry> before = entries(gateway);
        lose(GatewayPools.META, GatewayPools.INDEX, CONTROL, ".rgw.root", "default.rgw.log");

        assertThatThrownBy(() -> recover(true)).hasMessageContaining("--infile");
        get(new StoreUser().store.metadataCopy().recover(key, true));
        assertThat(entries(new Gateway())).isEqualTo(before);
    }

    @Test
    void anUpgradedStoreIsCopiedAndRefusesTheEmptyTableOfAnOldGateway() {
        createOldTable(GatewayPools.META, "root");
        Gateway gateway = withUsers(2);
        remove(gateway, "u0");
        List<Table.Entry> before = entries(gateway);

        loseTable();
        createOldTable(GatewayPools.META, "root");
        assertThatThrownBy(Gateway::new).hasMessageContaining(RECOVER);
        assertThatThrownBy(() -> get(gateway.layer.keyRing().primary(KeyPurpose.SSE)))
                .hasMessageContaining(RECOVER);
        assertThatThrownBy(() -> recover(false)).hasMessageContaining("--yes-i-really-mean-it replaces them");
        recover(true);
        assertThat(entries(gateway)).isEqualTo(before);
    }

    @Test
    void aFullJournalBlocksNoRevocation() {
        Gateway gateway = withUsers(3);
        fill(CONTROL, NOTICES);
        remove(gateway, "u0");
        remove(gateway, "u1");

        command("osd pool set-quota", "pool", CONTROL, "field", "max_bytes", "val", "0");
        simulation.runFor(Duration.ofSeconds(30));
        get(gateway.layer.storage().pools().maintainMetadataCopy());
        assertRecoverable(gateway);
    }

    @Test
    void aRevocationThatAFullJournalLacksIsNotUndoneSilently() {
        Gateway gateway = withUsers(1);
        fill(CONTROL, NOTICES);
        remove(gateway, "u0");
        loseTable();

        assertThatThrownBy(() -> recover(false)).hasMessageContaining("lacks changes that were acknowledged");
    }
}

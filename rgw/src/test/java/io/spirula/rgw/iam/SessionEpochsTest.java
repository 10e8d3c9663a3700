package io.spirula.rgw.iam;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.aws.AwsCredentials;
import io.spirula.rgw.admin.GatewayMetadataBackup;
import io.spirula.rgw.daemon.RootFixture;
import io.spirula.rgw.keyring.KeyPurpose;
import io.spirula.rgw.rotation.KeyRingUpkeep;
import io.spirula.rgw.rotation.KeyZone;
import io.spirula.rgw.storage.GatewayStorageLayer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that no session epoch is stored while a gateway of 0.1.0 may run, and that one is stored otherwise. */
class SessionEpochsTest {
    private final RevocationFixture g = new RevocationFixture();
    private final GatewayStorageLayer gateway = g.s3.gateway;

    @AfterEach
    void close() {
        g.close();
    }

    /** Brings the master key of 0.1.0 back. A finalized zone keeps it while another zone is not finalized. */
    private void beginUpgrade(boolean isZoneFinalized) {
        g.s3.slow.excludesOldRelease = false;
        gateway.keyRing().reset().join();
        gateway.keyRing().primary(KeyPurpose.TOKENS).join();
        g.s3.slow.excludesOldRelease = isZoneFinalized;
    }

    private void assertThatNewSessionsOfTheOldReleaseWork(String key) {
        AwsCredentials session = g.withoutLineage(g.assume(g.key(key), "first"));
        assertThat(g.uploads(session).getAsBoolean()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void revocationsAreRefusedDuringAnUpgrade(boolean isZoneFinalized) {
        beginUpgrade(isZoneFinalized);

        var answer = g.s3.sendAs("alice", "POST", "/admin/user?revoke-sessions&uid=bob", "");
        assertThat(answer.status()).isEqualTo(400);
        assertThatThrownBy(new SessionRevocation(gateway).revokeRole("", "first")::join)
                .hasMessageContaining("'radosgw-admin upgrade finalize' in all zones");
        assertThatNewSessionsOfTheOldReleaseWork("bob");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSuspensionDuringAnUpgradeOnlyPausesSessions(boolean isZoneFinalized) {
        beginUpgrade(isZoneFinalized);
        BooleanSupplier session = g.uploads(g.assume(g.key("bob"), "first"));

        g.admin("POST", "uid=bob&suspended=true");
        assertThat(session.getAsBoolean()).isFalse();
        g.admin("POST", "uid=bob&suspended=false");

        assertThatNewSessionsOfTheOldReleaseWork("bob");
    }

    @Test
    void aSuspensionThatOutlastsTheUpgradeEndsSessions() {
        beginUpgrade(true);
        BooleanSupplier session = g.uploads(g.assume(g.key("bob"), "first"));
        g.admin("POST", "uid=bob&suspended=true");
        List<KeyZone> zones = List.of(new KeyZone.Local("default", gateway));
        new KeyRingUpkeep(gateway, g.s3.reactor, () -> CompletableFuture.completedFuture(zones))
                .replaceMasterKey()
                .join();

        g.admin("POST", "uid=bob&suspended=false");

        assertThat(session.getAsBoolean()).isFalse();
    }

    @Test
    void aSuspensionInANewStoreChangesTheEpochAndCreatesNoRing() {
        gateway.keyRing().reset().join();

        g.admin("POST", "uid=bob&suspended=true");

        assertThat(gateway.users()
                        .find("bob")
                        .thenApply(SessionRevocation::epoch)
                        .join())
                .isNotEmpty();
        assertThat(gateway.keyRing().store().reload().join().of(KeyPurpose.SSE)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRestoreDuringAnUpgradeStoresNoEpoch(boolean isZoneFinalized) {
        beginUpgrade(isZoneFinalized);
        GatewayMetadataBackup backup = GatewayMetadataBackup.take(g.s3.store.table(GatewayStorageLayer.ROOT))
                .join();
        g.admin("DELETE", "uid=bob");
        g.call("alice", "DeleteRole&RoleName=first");

        backup.restore(gateway).join();

        assertThatNewSessionsOfTheOldReleaseWork("bob");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewKeyOfTheRootDuringAnUpgradeStoresNoEpoch(boolean isZoneFinalized) {
        beginUpgrade(isZoneFinalized);

        RootFixture.start(g.s3, "newroot");

        assertThatNewSessionsOfTheOldReleaseWork("newroot");
    }
}

package io.spirula.rgw.iam;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.keyring.KeyPurpose;
import io.spirula.rgw.keyring.KeyRing;
import io.spirula.rgw.rotation.KeyRingUpkeep;
import io.spirula.rgw.rotation.KeyZone;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.store.RowCompareAndSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Checks the sessions of a store that still has the master key of release 0.1. */
class SessionEpochsTest {
    private final RevocationFixture g = new RevocationFixture();
    private final GatewayStorageLayer gateway = g.s3.gateway;

    @AfterEach
    void close() {
        g.close();
    }

    private void restoreMasterKey() {
        gateway.keyRing().reset().join();
        gateway.metadata()
                .root()
                .commit(new RowCompareAndSet(KeyRing.MASTER_KEY_ROW).put(KeyRing.MASTER_KEY, Bytes.of("ab".repeat(32))))
                .join();
    }

    @Test
    void aRevocationEndsASessionOfRelease01() {
        restoreMasterKey();
        BooleanSupplier session = g.uploads(g.withoutLineage(g.assume(g.key("bob"), "first")));
        assertThat(session.getAsBoolean()).isTrue();

        g.admin("POST", "revoke-sessions&uid=bob");

        assertThat(session.getAsBoolean()).isFalse();
    }

    @Test
    void theEndOfASuspensionWithoutAnEpochEndsSessions() {
        restoreMasterKey();
        BooleanSupplier session = g.uploads(g.assume(g.key("bob"), "first"));
        gateway.users().update("bob", user -> user.withSuspended(true)).join();
        List<KeyZone> zones =
                List.of(new KeyZone.Local("default", gateway.metadata(), gateway.storage(), gateway.clock()));
        new KeyRingUpkeep(
                        gateway.metadata(),
                        gateway.storage(),
                        gateway.clock(),
                        g.s3.reactor,
                        () -> CompletableFuture.completedFuture(zones))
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
}

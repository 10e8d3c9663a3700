package io.spirula.rgw.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.gateway.GatewayStorageLayer;
import io.spirula.rgw.gateway.User;
import io.spirula.rgw.store.MemoryStore;
import io.spirula.rgw.store.VirtualReactor;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

class InitialAdminUserTest {
    private static final User.AccessKey GIVEN = new User.AccessKey("given", "secret", "", true);

    private final GatewayStorageLayer gateway = GatewayStorageLayer.open(
                    new MemoryStore(),
                    new VirtualReactor().clock(),
                    new Random(1),
                    Duration.ZERO,
                    EncryptionSettings.DEFAULT)
            .join();

    @Test
    void aNewKeyOfAStandaloneGatewayReplacesTheOldOne() {
        InitialAdminUser user = new InitialAdminUser(gateway, true);
        User.AccessKey old = user.find(null).join();
        user.find(GIVEN).join();
        assertThat(gateway.users().findByKey(old.accessKey()).join()).isNull();
        assertThat(user.find(null).join()).isEqualTo(GIVEN);
    }

    @Test
    void aGatewayOfAClusterKeepsTheKeysOfOthers() {
        InitialAdminUser user = new InitialAdminUser(gateway, false);
        User.AccessKey old = user.find(null).join();
        user.find(GIVEN).join();
        assertThat(gateway.users().findByKey(old.accessKey()).join()).isNotNull();
    }
}

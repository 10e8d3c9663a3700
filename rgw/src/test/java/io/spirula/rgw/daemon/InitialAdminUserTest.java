package io.spirula.rgw.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.store.MemoryStore;
import io.spirula.rgw.store.VirtualReactor;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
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
        InitialAdminUser user = new InitialAdminUser(gateway.metadata(), gateway.ids(), gateway.background(), true);
        User.AccessKey old = user.find(null).join();
        user.find(GIVEN).join();
        assertThat(gateway.users().findByKey(old.accessKey()).join()).isNull();
        assertThat(user.find(null).join()).isEqualTo(GIVEN);
    }

    @Test
    void gatewaysThatStartTogetherShareTheUser() {
        var others = new ArrayDeque<Runnable>();
        Random betweenReadAndWrite = new Random(2) {
            @Override
            protected int next(int bits) {
                Optional.ofNullable(others.poll()).ifPresent(Runnable::run);
                return super.next(bits);
            }
        };
        GatewayStorageLayer shared = GatewayStorageLayer.open(
                        new MemoryStore(),
                        new VirtualReactor().clock(),
                        betweenReadAndWrite,
                        Duration.ZERO,
                        EncryptionSettings.DEFAULT)
                .join();
        others.add(() -> new InitialAdminUser(shared.metadata(), shared.ids(), shared.background(), true)
                .find(GIVEN)
                .join());

        assertThat(new InitialAdminUser(shared.metadata(), shared.ids(), shared.background(), true)
                        .find(null)
                        .join())
                .isEqualTo(GIVEN);
    }

    @Test
    void aGatewayOfAClusterKeepsTheKeysOfOthers() {
        InitialAdminUser user = new InitialAdminUser(gateway.metadata(), gateway.ids(), gateway.background(), false);
        User.AccessKey old = user.find(null).join();
        user.find(GIVEN).join();
        assertThat(gateway.users().findByKey(old.accessKey()).join()).isNotNull();
    }

    @Test
    void theRootOfAStandaloneGatewayListsAndReadsAllBuckets() {
        S3Fixture s3 = new S3Fixture();
        new InitialAdminUser(s3.gateway.metadata(), s3.gateway.ids(), s3.gateway.background(), true)
                .find(new User.AccessKey("root", "secret-of-root", "", true))
                .join();
        for (int i = 10; i < 30; i++) {
            s3.sendAs(i % 2 == 0 ? "alice" : "bob", "PUT", "/bucket" + i, "");
        }
        s3.sendAs("bob", "PUT", "/bucket11/private", "text");

        assertThat(s3.sendAs("root", "GET", "/", "").body().split("<Name>")).hasSize(21);
        assertThat(s3.sendAs("root", "GET", "/?continuation-token=bucket21&max-buckets=2&prefix=bucket2", "")
                        .body())
                .contains("bucket22", "<ContinuationToken>bucket23")
                .doesNotContain("bucket21", "bucket24");
        assertThat(s3.sendAs("root", "GET", "/bucket11/private", "").body()).isEqualTo("text");
        assertThat(s3.send("GET", "/").body()).doesNotContain("bucket11");
    }
}

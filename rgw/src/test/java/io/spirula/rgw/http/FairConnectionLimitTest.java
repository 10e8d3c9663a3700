package io.spirula.rgw.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FairConnectionLimitTest {
    private final FairConnectionLimit<String> shares =
            new FairConnectionLimit<>(4, name -> name.startsWith("idle"), name -> name.startsWith("silent"));

    private @Nullable String admit(String name, String address) {
        return shares.admit(name, InetAddress.ofLiteral(address));
    }

    @Test
    void anAddressYieldsConnectionsUntilTheSharesAreEqual() {
        List.of("a1", "idle", "a2", "a3")
                .forEach(name -> assertThat(admit(name, "192.0.2.1")).isNull());
        assertThat(admit("a4", "192.0.2.1")).isEqualTo("a4");
        assertThat(admit("b1", "192.0.2.2")).isEqualTo("idle");
        assertThat(admit("b2", "192.0.2.2")).isEqualTo("a3");
        assertThat(admit("b3", "192.0.2.2")).isEqualTo("b3");
        shares.remove("a1");
        assertThat(admit("b4", "192.0.2.2")).isNull();
    }

    @Test
    void ofEqualSharesOnlyAnIdleConnectionYields() {
        for (int i = 0; i < 4; i++) {
            assertThat(admit(i == 2 ? "idle" : "busy" + i, "192.0.2." + i)).isNull();
        }
        assertThat(admit("a", "192.0.2.8")).isEqualTo("idle");
        assertThat(admit("b", "192.0.2.9")).isEqualTo("b");
    }

    @Test
    void anIpv6NetworkIsOneClient() {
        for (int i = 0; i < 4; i++) {
            assertThat(admit("a" + i, "2001:db8::" + i)).isNull();
        }
        assertThat(admit("b", "2001:db8:1::")).isEqualTo("a3");
    }

    @Test
    void aUserYieldsToOthersAtTheSameAddress() {
        for (int i = 0; i < 4; i++) {
            admit("a" + i, "192.0.2.1");
            shares.assign("a" + i, "alice");
        }

        assertThat(admit("silent", "192.0.2.1")).isEqualTo("a3");
        assertThat(admit("b", "192.0.2.1")).isEqualTo("a2");
        assertThat(admit("c", "192.0.2.1")).isEqualTo("silent");
    }
}

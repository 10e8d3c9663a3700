package io.spirula.tools.csi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.auth.Keyring;
import io.spirula.common.config.ConfigException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CsiDriverTest {
    /** A key as the chart generates it. */
    private static final String KEY = "AQAAAAAAAAAAABAA" + "MDEyMzQ1Njc4OWFiY2RlZg==";

    private static Keyring user(String id, String key) {
        return CsiDriver.CEPHFS.user(Map.of("CSI_CEPHFS_USER_ID", id, "CSI_CEPHFS_USER_KEY", key));
    }

    @Test
    void theKeyringCanBeImported() {
        Keyring user = user("csi-cephfs", KEY);
        assertThat(user.print()).contains(KEY);
        assertThat(Keyring.parse(user.print()).entries()).isEqualTo(user.entries());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "admin", "csi-rbd", "client.csi-cephfs", "csi-cephfs]\n[client.admin"})
    void noOtherUserIsReplaced(String id) {
        assertThatThrownBy(() -> user(id, KEY))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("must begin with csi-cephfs");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "password", "AQAAAAAAAAAAABAAMDEy"})
    void aMalformedKeyIsRefused(String key) {
        assertThatThrownBy(() -> user("csi-cephfs", key))
                .isInstanceOf(ConfigException.class)
                .hasMessage("CSI_CEPHFS_USER_KEY (a Secret's userKey) must be a cephx key");
    }
}

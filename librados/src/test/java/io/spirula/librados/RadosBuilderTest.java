package io.spirula.librados;

import static io.spirula.common.config.ClientConf.MON_HOST;
import static io.spirula.common.config.ClientConf.OBJECTER_INFLIGHT_OPS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.librados.call.RadosSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RadosBuilderTest {
    @TempDir
    Path directory;

    private RadosBuilder withArguments(String arguments) throws IOException {
        Path file = Files.writeString(
                directory.resolve("a.conf"), "[global]\nmon host = file\n[client.backup]\nobjecter inflight ops = 7\n");
        return new RadosBuilder(Map.of("CEPH_CONF", file.toString(), "CEPH_ARGS", arguments));
    }

    @Test
    void theBuilderOverridesCephArgsWhichOverridesCephConf() throws IOException {
        assertThat(withArguments("").config().get(MON_HOST)).isEqualTo("file");
        assertThat(withArguments("-m args").config().get(MON_HOST)).isEqualTo("args");
        assertThat(withArguments("-m args").monHost("code").config().get(MON_HOST))
                .isEqualTo("code");

        Path other = Files.writeString(directory.resolve("b,c.conf"), "[global]\nmon host = other\n");
        assertThat(withArguments("").conf(other).config().get(MON_HOST)).isEqualTo("other");
    }

    @Test
    void theUsersSectionAppliesWhereverItsNameComesFrom() throws IOException {
        assertThat(withArguments("--id backup").config().get(OBJECTER_INFLIGHT_OPS))
                .isEqualTo(7);
        assertThat(withArguments("--id other").name("client.backup").config().get(OBJECTER_INFLIGHT_OPS))
                .isEqualTo(7);
    }

    @Test
    void anIsolatedClientIgnoresTheEnvironment() throws IOException {
        Config config = withArguments("--id backup --nonsense").isolated().config();
        assertThat(config.get(MON_HOST)).isEmpty();
        assertThat(config.name()).hasToString("client.admin");
    }

    @Test
    void anUnknownOptionIsRefusedWithTheNearestName() {
        assertThatThrownBy(() -> Rados.builder().option("ms clinet mode", "secure"))
                .isInstanceOf(ConfigException.class)
                .hasMessage("unknown option ms_clinet_mode; did you mean ms_client_mode?");
        assertThatThrownBy(() -> Rados.builder().option("osd_op_timeout", "5")).hasMessageContaining("did you mean");
        assertThatThrownBy(() -> withArguments("--mon-hots=a").config())
                .hasMessage("CEPH_ARGS: unknown option mon_hots; did you mean mon_host?");
        assertThatThrownBy(() -> Rados.builder().option("objecter_inflight_ops", "many"))
                .hasMessage("invalid value of objecter_inflight_ops: write a whole number");
    }

    @Test
    void zeroLiftsTheLimitsOfOperationsInFlight() {
        RadosSettings settings = new RadosSettings(Rados.builder()
                .option("objecter_inflight_ops", "0")
                .option("objecter_inflight_op_bytes", "0")
                .config());
        assertThat(settings.operationsInFlight).isGreaterThan(1024);
        assertThat(settings.bytesInFlight).isGreaterThan(100 << 20);
    }
}

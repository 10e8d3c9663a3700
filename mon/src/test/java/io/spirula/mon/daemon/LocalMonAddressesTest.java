package io.spirula.mon.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Uuid;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LocalMonAddressesTest {
    private static final EntityAddrs MAPPED = EntityAddrs.of(EntityAddr.msgr2("10.0.0.1", 3300, 0));

    private static LocalMonAddresses of(String name, String conf) {
        MonMap map = MonMap.of(Uuid.ZERO, 1, Instant.EPOCH, List.of(MonInfo.of("a", MAPPED)));
        Config config = Config.of(
                EntityName.parse("mon." + name), CephConf.parse("[global]\n" + conf.replace('|', '\n') + "\n", "x"));
        return LocalMonAddresses.of(name, map, config);
    }

    /** A monitor must start even if the configuration has a host name without an address, or an address for msgr1. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "mon host = 10.0.0.1:6789",
                "mon host = v1:10.0.0.1:6789",
                "mon host = [v1:10.0.0.1:7000]",
                "mon host = a.invalid,b.invalid",
                "mon host = [",
                "[mon.a]|mon addr = 10.0.0.1:6789",
                "public addr = a.invalid",
                "public addr = 10.0.0.9"
            })
    void aMonitorOfTheMapStartsThereWhateverTheConfigurationSays(String conf) {
        assertThat(of("a", conf)).isEqualTo(new LocalMonAddresses(MAPPED, MAPPED.front()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"public addr = 10.0.0.2", "[mon.b]|mon addr = 10.0.0.2:6789", "public addrv = v2:10.0.0.2"})
    void aNewMonitorIsWhereTheConfigurationSays(String conf) {
        assertThat(of("b", conf).listening()).isEqualTo(EntityAddr.msgr2("10.0.0.2", 3300, 0));
    }

    @Test
    void aNewMonitorDoesNotWaitForTheDnsToLearnItsAddress() {
        assertThatThrownBy(() -> of("b", "public addr = b.invalid"))
                .isInstanceOf(ConfigException.class)
                .hasMessage("public_addr = 'b.invalid' is not an address: 'b.invalid' is not an IP address");
    }
}

package io.spirula.mon.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class LocalMonAddressesTest {
    private static final EntityAddrs MAPPED = EntityAddrs.of(EntityAddr.msgr2("10.0.0.1", 3300, 0));

    private static LocalMonAddresses of(String name, String conf) {
        return of(name, conf, 1);
    }

    private static LocalMonAddresses of(String name, String conf, int epoch) {
        MonMap map = MonMap.of(Uuid.ZERO, epoch, Instant.EPOCH, List.of(MonInfo.of("a", MAPPED)));
        Config config = Config.of(
                EntityName.parse("mon." + name), CephConf.parse("[global]\n" + conf.replace('|', '\n') + "\n", "x"));
        return LocalMonAddresses.of(name, map, config, EntityAddrs.NONE);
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

    @ParameterizedTest
    @CsvSource({
        "0, mon host = 10.0.0.9, 0",
        "1, mon host = 10.0.0.9, 1",
        "1, mon host = 10.0.0.1, 0",
        "0, public addr = 10.0.0.9, 1"
    })
    void monHostNeedNotNameAMonitorBeforeItHasJoined(int epoch, String conf, int warnings) {
        Logger logger = (Logger) LoggerFactory.getLogger(LocalMonAddresses.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(log);
        try {
            of("a", conf, epoch);
        } finally {
            logger.detachAppender(log);
            logger.setLevel(null);
        }
        assertThat(log.list).hasSize(warnings);
    }

    @Test
    void aNewMonitorDoesNotWaitForTheDnsToLearnItsAddress() {
        assertThatThrownBy(() -> of("b", "public addr = b.invalid"))
                .isInstanceOf(ConfigException.class)
                .hasMessage("public_addr = 'b.invalid' is not an address: 'b.invalid' is not an IP address");
    }
}

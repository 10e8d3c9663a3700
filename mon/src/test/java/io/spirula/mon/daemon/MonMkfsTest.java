package io.spirula.mon.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.config.ConfigException;
import io.spirula.common.config.DnsNameService;
import io.spirula.common.config.IpLiteralOnlyNameService;
import io.spirula.common.daemon.DaemonCommandLine;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.types.EntityType;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the initial monitor map of {@code ceph-mon --mkfs}. It must contain all monitors, because otherwise each would
 * start a separate cluster.
 */
class MonMkfsTest {
    private static final DnsNameService DNS = new DnsNameService() {
        private final Map<String, List<String>> hosts =
                Map.of("mons", List.of("10.0.0.1", "10.0.0.2", "10.0.0.3"), "both", List.of("10.0.0.2", "fd00::2"));

        @Override
        public List<InetAddress> addresses(String host) {
            return hosts.getOrDefault(host, List.of(host)).stream()
                    .flatMap(address -> new IpLiteralOnlyNameService().addresses(address).stream())
                    .toList();
        }

        @Override
        public List<SrvRecord> services(String name) {
            if (!name.equals("_ceph-mon._tcp.x")) {
                throw new ConfigException("the DNS is silent");
            }
            return List.of(
                    new SrvRecord("one.x", addresses("10.0.0.1"), 3300, 0, 0),
                    new SrvRecord("two.x", addresses("both"), 6789, 0, 0),
                    new SrvRecord("three.x", addresses("10.0.0.3"), 3300, 0, 0));
        }
    };

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '>',
            value = {
                "mon host = mons|public addr = 10.0.0.2 > noname-a 10.0.0.1:3300, b 10.0.0.2:3300, noname-c 10.0.0.3:3300",
                "mon host = both|public addr = 10.0.0.2 > b 10.0.0.2:3300",
                "mon host = 10.0.0.1:6789,10.0.0.2:6789|public addr = 10.0.0.2 > noname-a 10.0.0.1:3300, b 10.0.0.2:3300",
                "[mon.a]|mon addr = 10.0.0.1:6789|[mon.b]|mon addr = 10.0.0.2:6789 > a 10.0.0.1:3300, b 10.0.0.2:3300",
                "mon dns srv name = ceph-mon_x|public addr = 10.0.0.3 > noname-a 10.0.0.1:3300, noname-b 10.0.0.2:3300, b 10.0.0.3:3300",
                "mon host = mons|public addr = 10.9.0.2|public bind addr = 10.0.0.2 > noname-a 10.0.0.1:3300, b 10.9.0.2:3300, noname-c 10.0.0.3:3300",
                "mon host = mons|public addr = both > noname-a 10.0.0.1:3300, b 10.0.0.2:3300, noname-c 10.0.0.3:3300",
                "public addr = 10.0.0.2 > b 10.0.0.2:3300",
            })
    void itHasEveryMonitorThatTheConfigurationOrTheDnsNames(String conf, String monitors) throws IOException {
        assertThat(map(conf).members().stream()
                        .map(m -> m.name() + " " + m.addrs().front().hostPort()))
                .containsExactlyInAnyOrder(monitors.split(", "));
    }

    @Test
    void aNameWithoutAnAddressIsNotLeftOut() {
        assertThatThrownBy(() -> map("mon host = both,down|public addr = 10.0.0.2"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("'down'");
    }

    private MonMap map(String conf) throws IOException {
        Path file = Files.writeString(directory.resolve("ceph.conf"), "[global]\n" + conf.replace('|', '\n') + "\n");
        DaemonCommandLine options = DaemonCommandLine.parse(
                List.of("-i", "b", "-c", file.toString()), EntityType.MON, Set.of("--monmap"), Map.of());
        return new MonMkfs(options, "b", directory, DNS).monMap();
    }
}

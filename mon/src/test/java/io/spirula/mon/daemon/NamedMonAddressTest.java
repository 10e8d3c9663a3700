package io.spirula.mon.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.config.DnsNameService;
import io.spirula.common.config.IpLiteralOnlyNameService;
import io.spirula.common.daemon.DaemonCommandLine;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityType;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when {@code ceph-mon} leaves its address of the monitor map. This host has the addresses 10.1.0.x. */
class NamedMonAddressTest {
    private static final Map<String, String> HOSTS = Map.of(
            "here", "10.1.0.1", "alsohere", "10.1.0.2", "there", "10.2.0.1", "service", "10.9.0.1", "lo", "127.0.1.1");

    private static final DnsNameService DNS = new DnsNameService() {
        @Override
        public List<InetAddress> addresses(String host) {
            return new IpLiteralOnlyNameService().addresses(HOSTS.getOrDefault(host, host));
        }

        @Override
        public List<SrvRecord> services(String name) {
            return List.of();
        }
    };

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "10.0.0.1 | here,there,down | v2:10.1.0.1:3300/0",
                "10.0.0.1 | here,alsohere:3301 | v2:10.1.0.1:3300/0",
                "10.1.0.7 | here,there | stay",
                "10.0.0.1 | there,down | no name in mon_host resolves to this host; 'down'",
                "10.0.0.1 | lo,there | no name in mon_host resolves to this host",
                "10.0.0.1 | here,alsohere | several names",
                "10.0.0.1 | here,alsohere --public-addr 10.1.0.2 | v2:10.1.0.2:3300/0",
                "10.1.0.7 | here,there --public-addr 10.1.0.1 | v2:10.1.0.1:3300/0",
                "10.1.0.7 | here,there --public-addr 10.1.0.2 | stay",
                "10.0.0.1 | 10.2.0.1 --public-addr here | v2:10.1.0.1:3300/0",
                "10.0.0.1 | here --public-addr there | where it cannot serve",
                "10.0.0.1 | here --public-addr down | 'down'",
                "10.1.0.7 | here --public-addr down | stay",
                "10.9.0.7 | here,there --public-bind-addr 10.1.0.1 | stay",
                "10.9.0.7 | here,there --public-bind-addr 10.1.0.1 --public-addr 10.9.0.1 | v2:10.9.0.1:3300/0",
                "10.9.0.7 | there --public-bind-addr 10.1.0.1 --public-addr service | v2:10.9.0.1:3300/0",
                "10.9.0.7 | there,down --public-bind-addr 10.1.0.1 --public-addr 10.9.0.1 | to its public_addr",
            })
    void aMonitorMovesOnlyIfItsNewAddressIsCertain(String mapped, String monHostAndOptions, String expected) {
        List<String> args = List.of(("-i a -c /dev/null --mon-host " + monHostAndOptions).split(" "));
        var config = DaemonCommandLine.parse(args, EntityType.MON, Set.of(), Map.of())
                .config();
        var address = new NamedMonAddress(
                config, DNS, ip -> ip.isLoopbackAddress() || ip.getHostAddress().startsWith("10.1."));

        String decision = switch (address.decide(MonInfo.of("a", EntityAddrs.of(EntityAddr.msgr2(mapped, 3300, 0))))) {
            case NamedMonAddress.Decision.Stay _ -> "stay";
            case NamedMonAddress.Decision.Move(EntityAddrs to) -> to.toString();
            case NamedMonAddress.Decision.Wait(String reason) -> reason;
        };

        assertThat(decision).contains(expected);
    }
}

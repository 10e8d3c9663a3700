package io.spirula.common.daemon;

import static io.spirula.common.config.GlobalConf.CLUSTER_ADDR;
import static io.spirula.common.config.GlobalConf.PUBLIC_ADDR;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.MonHostParser;
import io.spirula.common.msgr.PortRange;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.IpNetwork;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BindAddressPickerTest {
    private static final String DUAL = "lo:127.0.0.1/8 eth0:10.1.2.3/24 eth1:192.168.7.9/24 eth1:fd12::7/64";

    /** Parses words such as {@code eth0:10.0.0.1/24}. A trailing {@code !} means deprecated, and {@code ?} down. */
    private static HostAddresses host(String addresses) {
        return new HostAddresses(Stream.of(addresses.split(" "))
                .map(word -> {
                    String[] parts = word.replaceAll("[!?]", "").split(":", 2);
                    IpNetwork address = requireNonNull(IpNetwork.parse(parts[1]));
                    return new HostAddresses.Address(
                            address.base(),
                            address.prefixBits(),
                            parts[0],
                            parts[0].equals("lo"),
                            word.endsWith("!"),
                            word.endsWith("?"));
                })
                .toList());
    }

    private static InetAddress ip(String literal) {
        return requireNonNull(IpNetwork.literal(literal));
    }

    private static String choose(String options, String addresses, InetAddress... routed) {
        Config config = osd("[global]\n" + options.replace('&', '\n') + "\n");
        return BindAddressPicker.choose(config, host(addresses), List.of(routed))
                .get(PUBLIC_ADDR);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        public_network = 10.1.0.0/16                                  | 10.1.2.3
        public_network = 10.1.2.0/25                                  | 10.1.2.3
        public_network = 192.168.0.0/16 10.0.0.0/8                    | 192.168.7.9
        public_network = 172.16.0.0/12,10.0.0.0/8                     | 10.1.2.3
        public_network = 0.0.0.0/0                                    | 10.1.2.3
        public_network = 127.0.0.0/8                                  | 127.0.0.1
        public_network = 10.0.0.0/8 & public_addr = 0.0.0.0:6900      | 10.1.2.3:6900
        public_network = fd00::/8                                     | [fd12:0:0:0:0:0:0:7]
        public_network = 10.0.0.0/8, fd00::/8 & ms_bind_ipv4 = false  | [fd12:0:0:0:0:0:0:7]
        public_network = 10.0.0.0/8, fd00::/8 & ms_bind_ipv6 = true   | [fd12:0:0:0:0:0:0:7]
        public_network = fd00::/8, 10.0.0.0/8 & ms_bind_ipv6 = false  | 10.1.2.3
        """)
    void theFirstNetworkThatTheHostIsInGivesTheAddress(String options, String address) {
        assertThat(choose(options, DUAL)).isEqualTo(address);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        keepalived's default     | 10.0.0.0/24 | eth0:10.0.0.200/32 eth0:10.0.0.1/24 | 10.0.0.1
        a secondary address      | 10.0.0.0/24 | eth0:10.0.0.9/24 eth0:10.0.0.1/24   | 10.0.0.9
        LVS with direct routing  | 10.0.0.0/24 | lo:10.0.0.200/32 eth0:10.0.0.1/32   | 10.0.0.1
        routing to the host      | 10.0.0.0/24 | lo:127.0.0.1/8 lo:10.0.0.1/32       | 10.0.0.1
        a deprecated address     | fd00::/64   | eth0:fd00::9/64! eth0:fd00::1/64    | [fd00:0:0:0:0:0:0:1]
        """)
    void aFloatingAddressIsNotTaken(String situation, String network, String addresses, String own) {
        assertThat(choose("public_network = " + network, addresses))
                .as(situation)
                .isEqualTo(own);
    }

    @Test
    void anInterfaceWithoutCarrierIsTheLastResort() {
        String network = "public_network = 10.0.0.0/24";
        assertThat(choose(network, "eth0:10.0.0.1/24? eth1:10.0.0.2/24")).isEqualTo("10.0.0.2");
        assertThat(choose(network, "lo:127.0.0.1/8 eth0:10.0.0.1/24?")).isEqualTo("10.0.0.1");
    }

    @Test
    void theRouteToTheMonitorsDecidesBetweenAddressesOfTheNetwork() {
        assertThat(choose("public_network = 10.0.0.0/8", "lo:10.0.0.1/32 eth0:10.9.0.1/31", ip("10.0.0.1")))
                .isEqualTo("10.0.0.1");
    }

    @Test
    void aTemporaryOrFloatingIpv6SourceGivesWayToTheOldestAddressOfItsSubnet() {
        HostAddresses host = host("eth0:fd00::1/64 eth0:fd00::200/64 eth1:fd01::1/64");
        assertThat(host.forSource(ip("fd00::200"), ip("fd00::2"))).isEqualTo(ip("fd00::1"));
        assertThat(host.forSource(ip("fd01::9a3f"), ip("fd00::2"))).isEqualTo(ip("fd01::1"));
        assertThat(host.forSource(ip("fd00::200"), ip("fd00::200"))).isEqualTo(ip("fd00::200"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        public_network = 10.2.0.0/16                      | any IP address in networks '10.2.0.0/16' (public_network)
        public_network = 10.2.0.0                         | '10.2.0.0' is not a network
        public_network = 10.0.0.0/8, fd00::/8             | dual stack is not supported
        ms_bind_ipv4 = true & ms_bind_ipv6 = true         | dual stack is not supported
        ms_bind_ipv4 = false & ms_bind_ipv6 = false       | both false
        public_network = 10.0.0.0/8 & ms_bind_ipv6 = true | allow only IPv6
        public_addr = 10.1.2.3 & ms_bind_ipv4 = false     | allow only IPv6
        ms_bind_ipv6 = false                              | no route to a monitor
        """)
    void optionsThatCannotBeFollowedAreRefused(String options, String error) {
        assertThatThrownBy(() -> choose(options, DUAL, ip("fd12::7")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(error);
    }

    @Test
    void withoutNetworksTheWayToTheMonitorsGivesTheAddress() {
        Config config = Config.of(EntityName.parse("osd.0"), CephConf.parse("[global]\n", "ceph.conf"));
        Config chosen = BindAddressPicker.choose(config, MonHostParser.parse("v2:127.0.0.1:3300"));
        assertThat(chosen.get(PUBLIC_ADDR)).isEqualTo("127.0.0.1");
        assertThat(chosen.get(CLUSTER_ADDR)).isEqualTo("127.0.0.1");
    }

    @Test
    void theClustersSideDoesNotTakeThePublicPort() {
        Config config = Config.of(
                EntityName.parse("osd.0"), CephConf.parse("[global]\npublic addr = 127.0.0.1:6800\n", "ceph.conf"));
        assertThat(BindAddressPicker.choose(config, MonHostParser.parse("v2:127.0.0.1:3300"))
                        .get(CLUSTER_ADDR))
                .isEqualTo("127.0.0.1");
    }

    private static Config osd(String section) {
        return Config.of(EntityName.parse("osd.0"), CephConf.parse(section, "ceph.conf"));
    }

    @Test
    void portsAreThoseThatFirewallsKnowUnlessConfigured() {
        assertThat(BindAddressPicker.ports(osd(""))).isEqualTo(new PortRange(6800, 7300));
        assertThat(BindAddressPicker.ports(osd("[osd]\nms bind port min = 27100\nms bind port max = 27110\n")))
                .isEqualTo(new PortRange(27100, 27110));
        Config none = osd("[osd]\nms bind port min = 7301\n");
        assertThatThrownBy(() -> BindAddressPicker.ports(none))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("ms_bind_port_min = 7301 and ms_bind_port_max = 7300 leave no port");
    }
}

package io.spirula.common.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the lookup of services with a DNS server of the test. */
class SystemNameServiceTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private SmallDns dns;

    @BeforeEach
    void start() throws IOException {
        dns = new SmallDns();
    }

    @AfterEach
    void stop() {
        dns.close();
    }

    @Test
    void aServicesHostsComeWithPortPriorityWeightAndEveryAddress() throws IOException {
        dns.service("_ceph-mon._tcp.example.test", 10, 60, 3300, "a.example.test")
                .service("_ceph-mon._tcp.example.test", 20, 40, 6789, "b.example.test")
                .service("_ceph-mon._tcp.example.test", 20, 40, 3300, "gone.example.test")
                .address("a.example.test", "10.0.0.1")
                .address("a.example.test", "fd00::1")
                .address("b.example.test", "10.0.0.2");
        List<DnsNameService.SrvRecord> found =
                new SystemNameService(PATIENCE, dns.url(), List.of()).services("_ceph-mon._tcp.example.test");
        assertThat(found)
                .containsExactlyInAnyOrder(
                        new DnsNameService.SrvRecord("a.example.test", ips("10.0.0.1", "fd00::1"), 3300, 10, 60),
                        new DnsNameService.SrvRecord("b.example.test", ips("10.0.0.2"), 6789, 20, 40));
    }

    private static List<InetAddress> ips(String... literals) throws IOException {
        InetAddress[] all = new InetAddress[literals.length];
        for (int i = 0; i < all.length; i++) {
            all[i] = InetAddress.getByName(literals[i]);
        }
        return List.of(all);
    }

    @Test
    void aServiceIsSoughtInEachSearchDomain() throws IOException {
        dns.service("_ceph-mon._tcp.second.test", 0, 0, 3300, "a.second.test").address("a.second.test", "10.0.0.1");
        SystemNameService names = new SystemNameService(PATIENCE, dns.url(), List.of("first.test", "second.test"));
        assertThat(names.services("_ceph-mon._tcp")).hasSize(1);
        assertThat(names.services("_other._tcp.first.test")).isEmpty();
    }

    @Test
    void aRefusalOfTheDnsIsToldWhereNoDomainKnowsTheService() {
        assertThatThrownBy(() -> new SystemNameService(PATIENCE, dns.url(), List.of()).services("_ceph-mon._tcp"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("DNS lookup of _ceph-mon._tcp");
    }

    @Test
    void aSilentServerIsWaitedForNoLongerThanAllowed() {
        dns.silence();
        SystemNameService names = new SystemNameService(Duration.ofMillis(50), dns.url(), List.of());
        assertThatThrownBy(() -> names.services("_ceph-mon._tcp"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("no answer from the DNS")
                .hasMessageContaining("_ceph-mon._tcp");
    }

    @Test
    void anAddressIsNotLookedUp() throws IOException {
        assertThat(new SystemNameService(Duration.ZERO).addresses("10.0.0.1")).isEqualTo(ips("10.0.0.1"));
        assertThat(new SystemNameService(Duration.ZERO).addresses("fd00::1")).isEqualTo(ips("fd00::1"));
    }
}

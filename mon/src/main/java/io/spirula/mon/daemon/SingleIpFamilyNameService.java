package io.spirula.mon.daemon;

import io.spirula.common.config.DnsNameService;
import java.net.InetAddress;
import java.util.List;

/**
 * A name service that returns either a host's IPv4 or its IPv6 addresses, depending on the resolver's preference. A
 * host with both, such as {@code localhost}, then counts as one monitor and not as two.
 */
record SingleIpFamilyNameService(DnsNameService names) implements DnsNameService {
    private static List<InetAddress> ofOneFamily(List<InetAddress> addresses) {
        return addresses.stream()
                .filter(a -> a.getClass() == addresses.getFirst().getClass())
                .toList();
    }

    @Override
    public List<InetAddress> addresses(String host) {
        return ofOneFamily(names.addresses(host));
    }

    @Override
    public List<SrvRecord> services(String name) {
        return names.services(name).stream()
                .map(s -> new SrvRecord(s.target(), ofOneFamily(s.addresses()), s.port(), s.priority(), s.weight()))
                .toList();
    }
}

package io.spirula.common.config;

import java.net.InetAddress;
import java.util.List;

/** Resolves host names and service names. Calls may block for seconds, so they are not allowed on a reactor. */
public interface DnsNameService {
    /**
     * Returns all addresses of a host.
     *
     * @throws ConfigException if it has none or the lookup takes too long
     */
    List<InetAddress> addresses(String host);

    /**
     * Returns the hosts that offer a service, by its DNS name ({@code _ceph-mon._tcp.example.com}). The list is empty
     * if the DNS has no such service.
     *
     * @throws ConfigException if the lookup takes too long
     */
    List<SrvRecord> services(String name);

    /** A DNS record of type SRV with the addresses of its target. */
    record SrvRecord(String target, List<InetAddress> addresses, int port, int priority, int weight) {
        public SrvRecord {
            addresses = List.copyOf(addresses);
        }
    }
}

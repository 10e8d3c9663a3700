package io.spirula.common.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/** A name service that accepts only IP addresses and refuses host names, for callers that must not wait for the DNS. */
public final class IpLiteralOnlyNameService implements DnsNameService {
    static boolean isLiteral(String host) {
        return host.matches("[0-9.]+") || host.indexOf(':') >= 0;
    }

    @Override
    public List<InetAddress> addresses(String host) {
        if (!isLiteral(host)) {
            throw new ConfigException("'" + host + "' is not an IP address");
        }
        try {
            return List.of(InetAddress.getByName(host)); // An IP address needs no lookup.
        } catch (UnknownHostException e) {
            throw new ConfigException("'" + host + "' is not an IP address", e);
        }
    }

    @Override
    public List<SrvRecord> services(String name) {
        return List.of();
    }
}

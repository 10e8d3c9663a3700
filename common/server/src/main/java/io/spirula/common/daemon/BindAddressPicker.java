package io.spirula.common.daemon;

import static io.spirula.common.config.GlobalConf.CLUSTER_ADDR;
import static io.spirula.common.config.GlobalConf.CLUSTER_NETWORK;
import static io.spirula.common.config.GlobalConf.MS_BIND_PORT_MAX;
import static io.spirula.common.config.GlobalConf.MS_BIND_PORT_MIN;
import static io.spirula.common.config.GlobalConf.PUBLIC_ADDR;
import static io.spirula.common.config.GlobalConf.PUBLIC_ADDRV;
import static io.spirula.common.config.GlobalConf.PUBLIC_NETWORK;

import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.msgr.PortRange;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.IpNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Chooses a daemon's addresses and ports if the configuration does not name them. The public address is in
 * {@code public_network} and the cluster address in {@code cluster_network}. Without these options, both are the local
 * address from which the monitors are reached. An upstream Ceph daemon learns the same address from its monitor. Ceph:
 * pick_addresses.
 */
public final class BindAddressPicker {
    private static final int LAST_PORT = 65_535;

    private BindAddressPicker() {}

    /**
     * Returns the configuration with {@code public_addr} and {@code cluster_addr} set.
     *
     * @throws ConfigException if this host has no address in a configured network
     */
    public static Config choose(Config config, List<EntityAddrs> monitors) {
        Map<String, String> chosen = new LinkedHashMap<>();
        String front = config.get(PUBLIC_ADDR);
        if (front.isEmpty()) {
            String network = config.get(PUBLIC_NETWORK);
            front = network.isEmpty() ? towards(monitors.getFirst().front()) : within("public_network", network, all());
            chosen.put("public_addr", front);
        }
        if (config.get(CLUSTER_ADDR).isEmpty()) {
            // The host of a metadata server needs no address in the network of the OSDs.
            String network = config.name().type() == EntityType.MDS ? "" : config.get(CLUSTER_NETWORK);
            chosen.put(
                    "cluster_addr", network.isEmpty() ? withoutPort(front) : within("cluster_network", network, all()));
        }
        return config.with(chosen);
    }

    /**
     * Returns the configuration with {@code public_addr} set from {@code public_network}, unless it names an address.
     *
     * @throws ConfigException if this host has no address in the network
     */
    public static Config withPublic(Config config) {
        String network = config.get(PUBLIC_NETWORK);
        boolean isGiven =
                !config.get(PUBLIC_ADDR).isBlank() || !config.get(PUBLIC_ADDRV).isBlank();
        return isGiven || network.isBlank()
                ? config
                : config.with(Map.of("public_addr", within("public_network", network, all())));
    }

    /**
     * Returns the ports that a daemon may listen on if its configuration names none.
     *
     * @throws ConfigException if the range is invalid
     */
    public static PortRange ports(Config config) {
        long first = config.get(MS_BIND_PORT_MIN);
        long last = config.get(MS_BIND_PORT_MAX);
        if (first < 0 || first > last || last > LAST_PORT) {
            throw new ConfigException("ms_bind_port_min = " + first + " and ms_bind_port_max = " + last
                    + " leave no port to listen at: the first must not be above the second, nor that above "
                    + LAST_PORT);
        }
        return new PortRange((int) first, (int) last);
    }

    /** Tries the listed networks in order, and returns the first of {@code addresses} that lies in one of them. */
    static String within(String option, String networks, List<InetAddress> addresses) {
        for (String text : networks.strip().split("[,;\\s]+")) {
            IpNetwork network = IpNetwork.parse(text);
            if (network == null) {
                throw new ConfigException(option + " = '" + networks + "': '" + text + "' is not a network");
            }
            for (InetAddress address : addresses) {
                if (network.contains(address)) {
                    return literal(address);
                }
            }
        }
        throw new ConfigException("unable to find any IP address in networks '" + networks + "' (" + option + ")");
    }

    /** Returns an address without its port. The cluster messenger must not use the public messenger's port. */
    private static String withoutPort(String address) {
        boolean v6 = address.startsWith("[");
        int colon = v6
                ? address.indexOf("]:") + 1
                : address.indexOf(':') == address.lastIndexOf(':') ? address.indexOf(':') : 0;
        return colon > 0 ? address.substring(0, colon) : address;
    }

    private static List<InetAddress> all() {
        try {
            List<InetAddress> all = new ArrayList<>();
            NetworkInterface.networkInterfaces().forEach(i -> i.inetAddresses().forEach(all::add));
            return all;
        } catch (SocketException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns the local address that routes to a monitor. Connecting a datagram socket determines the route without
     * sending anything.
     */
    private static String towards(EntityAddr monitor) {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(monitor.host(), monitor.port()));
            return literal(socket.getLocalAddress());
        } catch (IOException | UncheckedIOException e) {
            throw new ConfigException("no route to the monitor at " + monitor + ": " + e.getMessage(), e);
        }
    }

    private static String literal(InetAddress address) {
        String text = address.getHostAddress();
        int scope = text.indexOf('%');
        String bare = scope < 0 ? text : text.substring(0, scope);
        return bare.indexOf(':') < 0 ? bare : "[" + bare + "]";
    }

    /**
     * Returns the name of the network interface with an address. Returns an empty name for the loopback interface and
     * for unknown addresses. Ceph: pick_iface.
     */
    public static String interfaceOf(String address) {
        String bare = withoutPort(address).replaceAll("[\\[\\]]", "");
        try {
            NetworkInterface found =
                    bare.isEmpty() ? null : NetworkInterface.getByInetAddress(InetAddress.getByName(bare));
            return found == null || found.isLoopback() ? "" : found.getName();
        } catch (IOException e) {
            return "";
        }
    }
}

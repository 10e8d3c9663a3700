package io.spirula.common.daemon;

import io.spirula.common.types.IpNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The addresses of this host at which a daemon can be reached, and the choice of the host's own one among them. The
 * others may be floating addresses, which keepalived, Pacemaker or a load balancer move to another host at any time.
 *
 * @param all the usable addresses, by interface, and there from the oldest to the newest
 */
public record HostAddresses(List<Address> all) {
    private static final Logger LOG = LoggerFactory.getLogger(HostAddresses.class);

    // The flags of IPv6 addresses. Linux: include/uapi/linux/if_addr.h.
    private static final int TEMPORARY = 0x01;
    private static final int DAD_FAILED = 0x08;
    private static final int DEPRECATED = 0x20;
    private static final int TENTATIVE = 0x40;

    private static final int DISCARD_PORT = 9;
    private static final int LISTING_SECONDS_MAX = 5;

    /**
     * One address of an interface.
     *
     * @param isDeprecated whether Linux avoids the address as a source; keepalived marks its IPv6 addresses so
     * @param isDown whether the interface is down or has no carrier, as after a power failure until the switch is back
     */
    public record Address(
            InetAddress ip, int prefixBits, String device, boolean isOnLoopback, boolean isDeprecated, boolean isDown) {
        /** Returns whether the address has no subnet, as floating addresses by default have none. */
        boolean isSingle() {
            return prefixBits == ip.getAddress().length * Byte.SIZE;
        }

        boolean isInSubnetWith(InetAddress other) {
            return new IpNetwork(ip, prefixBits).contains(other);
        }
    }

    /**
     * Lists this host's addresses. Leaves out link-local ones, temporary ones, which expire within days, and those that
     * have not passed IPv6's detection of duplicates.
     *
     * @throws UncheckedIOException if the interfaces cannot be listed
     */
    public static HostAddresses read() {
        try {
            Map<InetAddress, Integer> flags = ipv6Flags();
            List<Address> all = new ArrayList<>();
            for (NetworkInterface device : NetworkInterface.networkInterfaces()
                    .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
                    .toList()) {
                boolean isDown;
                boolean isLoopback;
                try {
                    isDown = !device.isUp();
                    isLoopback = device.isLoopback();
                } catch (SocketException removed) { // The interfaces of containers come and go.
                    LOG.debug("leaving out the interface {}: {}", device.getName(), removed.getMessage());
                    continue;
                }
                // Java lists an interface's IPv4 addresses in the reverse of Linux's order, which has the oldest first.
                List<Address> found = new ArrayList<>();
                for (InterfaceAddress one : device.getInterfaceAddresses().reversed()) {
                    InetAddress ip = InetAddress.getByAddress(one.getAddress().getAddress());
                    int state = flags.getOrDefault(ip, 0);
                    boolean isLinkLocal = ip.isLinkLocalAddress() && !(ip instanceof Inet4Address);
                    if (!isLinkLocal && (state & (TEMPORARY | DAD_FAILED | TENTATIVE)) == 0) {
                        found.add(new Address(
                                ip,
                                one.getNetworkPrefixLength(),
                                device.getName(),
                                isLoopback,
                                (state & DEPRECATED) != 0,
                                isDown));
                    }
                }
                if (found.stream().filter(one -> flags.containsKey(one.ip())).count() > 1) {
                    List<InetAddress> newestFirst = ipv6NewestFirst(device.getName());
                    found.sort(Comparator.comparingInt(one -> -newestFirst.indexOf(one.ip())));
                }
                all.addAll(found);
            }
            return new HostAddresses(List.copyOf(all));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list the addresses of this host", e);
        }
    }

    /** Returns the flags of the IPv6 addresses. There are none without IPv6, or on other systems than Linux. */
    private static Map<InetAddress, Integer> ipv6Flags() throws IOException {
        Path table = Path.of("/proc/net/if_inet6");
        Map<InetAddress, Integer> flags = new HashMap<>();
        for (String line : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
            String[] columns = line.split("\\s+");
            flags.put(InetAddress.getByAddress(HexFormat.of().parseHex(columns[0])), Integer.parseInt(columns[4], 16));
        }
        return flags;
    }

    /**
     * Returns an interface's IPv6 addresses by their age, or none if iproute2 is missing. Java and {@code /proc} list
     * them in the order of a hash table.
     */
    private static List<InetAddress> ipv6NewestFirst(String device) {
        List<InetAddress> addresses = new ArrayList<>();
        try {
            Process ip = new ProcessBuilder("ip", "-6", "-brief", "address", "show", "dev", device)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            CompletableFuture.delayedExecutor(LISTING_SECONDS_MAX, TimeUnit.SECONDS)
                    .execute(ip.toHandle()::destroyForcibly);
            try (var output = ip.getInputStream()) {
                for (String word : new String(output.readAllBytes(), StandardCharsets.UTF_8).split("\\s+")) {
                    IpNetwork address = IpNetwork.parse(word);
                    if (address != null) {
                        addresses.add(address.base());
                    }
                }
            }
        } catch (IOException e) {
            LOG.warn("cannot tell the oldest IPv6 address of {}: {}; install iproute2", device, e.getMessage());
        }
        return addresses;
    }

    /**
     * Returns the host's own address among those that a filter accepts.
     *
     * @param preferred addresses that are known to be the host's own
     */
    public Optional<InetAddress> own(Predicate<Address> filter, Collection<InetAddress> preferred) {
        return all.stream()
                .filter(filter)
                .min(Comparator.comparing((Address one) -> !preferred.contains(one.ip()))
                        .thenComparing(
                                one -> one.ip().isLoopbackAddress() || one.ip().isLinkLocalAddress())
                        .thenComparing(Address::isDown)
                        .thenComparing(Address::isDeprecated)
                        .thenComparing(Address::isOnLoopback)
                        .thenComparing(Address::isSingle))
                .map(Address::ip);
    }

    /** Returns the host's own address on the route to a peer, or nothing if there is no route. Sends nothing. */
    public Optional<InetAddress> towards(InetAddress peer) {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(peer, DISCARD_PORT));
            return Optional.of(forSource(socket.getLocalAddress(), peer));
        } catch (IOException | UncheckedIOException noRoute) {
            return Optional.empty();
        }
    }

    /**
     * Returns the own address for the source address that Linux has chosen for a peer. With IPv4 they are the same.
     * With IPv6, Linux prefers the newest address of a subnet, which is likely a floating or a temporary one.
     */
    InetAddress forSource(InetAddress source, InetAddress peer) {
        return source instanceof Inet4Address || source.equals(peer)
                ? source
                : own(one -> one.isInSubnetWith(source), List.of()).orElse(source);
    }
}

package io.spirula.host;

import io.spirula.common.config.ConfigException;
import io.spirula.common.config.MonHostParser;
import io.spirula.common.daemon.HostAddresses;
import io.spirula.common.msgr.LocalAddresses;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.IpNetwork;
import io.spirula.host.disk.Membership;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** This machine's address and ports. */
public final class HostNetwork {
    private static final int CONNECT_MILLIS = 2000;

    /** An address from RFC 5737 that nobody has, so that only the default route leads to it. */
    private static final InetAddress ELSEWHERE = InetAddress.ofLiteral("203.0.113.1");

    /** The interfaces of container engines and hypervisors, which other machines do not reach. */
    private static final Pattern LOCAL_BRIDGES =
            Pattern.compile("(docker|podman|virbr|lx[cd]br|cni)\\d+|br-\\p{XDigit}{12}");

    private HostNetwork() {}

    /**
     * The IP addresses of a machine.
     *
     * @param own the one at which its daemons listen
     * @param ofMonitors the one under which others reach its monitors, such as that of a Service in Kubernetes
     */
    record Addresses(String own, String ofMonitors) {
        static Addresses of(String only) {
            return new Addresses(only, only);
        }
    }

    /**
     * Returns the addresses of a machine whose monitors follow its DNS name.
     *
     * @param given the value of {@code --public-addr}, or null
     * @param resolved the addresses of its name
     */
    static Addresses named(@Nullable String given, List<InetAddress> resolved) throws IOException {
        InetAddress named = resolved.stream()
                .min(Comparator.<InetAddress, Boolean>comparing(
                                one -> !canonical(one).equals(given))
                        .thenComparing(one -> !LocalAddresses.contains(one))
                        .thenComparing(one -> !(one instanceof Inet4Address)))
                .orElseThrow();
        String ofMonitors = canonical(named);
        return new Addresses(
                given == null && isOwn(ofMonitors)
                        ? ofMonitors
                        : choose(given, null, EntityAddr.msgr2(ofMonitors, 0, 0)),
                ofMonitors);
    }

    /** Returns the address at which a machine's monitors listen. */
    static InetAddress ofListeningMonitors(Membership machine) {
        return InetAddress.ofLiteral(isOwn(machine.monitorAddress()) ? machine.monitorAddress() : machine.address());
    }

    /**
     * Returns the address for RADOS: the given one, or the last one if the machine still has it, or a new one.
     *
     * @param peer a monitor on another machine; null if there is none
     * @throws ConfigException if the given address is not this machine's
     */
    static String choose(@Nullable String given, @Nullable String last, @Nullable EntityAddr peer) throws IOException {
        if (given != null) {
            if (!isOwn(given)) {
                throw new ConfigException("--public-addr " + given + " is not an IP address of this machine");
            }
            return canonical(InetAddress.ofLiteral(given));
        }
        if (last != null && isOwn(last) && !InetAddress.ofLiteral(last).isLoopbackAddress()) {
            return last;
        }
        HostAddresses host = HostAddresses.read();
        if (peer != null) {
            return canonical(host.towards(peer.toSocketAddress().getAddress())
                    .orElseThrow(() -> new IOException("there is no route to the monitor at " + peer.hostPort())));
        }
        Predicate<HostAddresses.Address> isShared = one -> !one.isDown()
                && !one.ip().isLoopbackAddress()
                && !one.ip().isLinkLocalAddress()
                && !LOCAL_BRIDGES.matcher(one.device()).matches();
        return canonical(host.towards(ELSEWHERE)
                .or(() -> host.own(isShared.and(one -> one.ip() instanceof Inet4Address), List.of()))
                .or(() -> host.own(isShared, List.of()))
                .orElse(InetAddress.getLoopbackAddress()));
    }

    /** Returns whether a machine has lost its address, or had only loopback and has a network now. */
    static boolean hasMoved(Membership machine) {
        try {
            EntityAddr peer =
                    peer(machine, MonHostParser.parse(machine.monHost())).orElse(null);
            return !choose(null, machine.address(), peer).equals(machine.address());
        } catch (IOException | UncheckedIOException e) {
            return false; // The network may be down for a moment. The next round asks again.
        }
    }

    /** Returns whether a machine whose monitors follow its DNS name has other addresses now. */
    static boolean hasMoved(Membership machine, @Nullable String given, List<InetAddress> resolved) {
        try {
            return !named(given, resolved).equals(new Addresses(machine.address(), machine.monitorAddress()));
        } catch (IOException | UncheckedIOException e) {
            return false; // The network may be down for a moment. The next round asks again.
        }
    }

    /** Returns the address from which the kernel connects to the other machines. Sends no packet. */
    static Optional<String> source(Membership machine) {
        return peer(machine, MonHostParser.parse(machine.monHost())).flatMap(peer -> {
            try (DatagramSocket socket = new DatagramSocket()) {
                socket.connect(peer.toSocketAddress());
                return Optional.of(canonical(socket.getLocalAddress()));
            } catch (SocketException e) {
                return Optional.empty(); // The network may be down for a moment.
            }
        });
    }

    /** Returns one of the monitors that is on another machine. */
    static Optional<EntityAddr> peer(Membership machine, List<EntityAddrs> monitors) {
        return monitors.stream()
                .map(EntityAddrs::front)
                .filter(address -> !machine.isHere(address))
                .findFirst();
    }

    private static String canonical(InetAddress address) {
        return EntityAddr.msgr2(new InetSocketAddress(address, 0), 0).host();
    }

    /** Returns the addresses of this machine's interfaces. */
    static Stream<String> ownAddresses() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(address -> !address.isLinkLocalAddress())
                    .map(HostNetwork::canonical);
        } catch (SocketException e) {
            return Stream.empty(); // The network may be down for a moment.
        }
    }

    public static boolean isOwn(String address) {
        InetAddress parsed = IpNetwork.literal(address.replaceFirst("^\\[(.*:.*)]$", "$1"));
        return parsed != null && !parsed.isAnyLocalAddress() && LocalAddresses.contains(parsed);
    }

    /** Returns why nothing can listen on a port, or nothing if it is free. */
    public static Optional<String> whyTaken(InetAddress address, int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(address, port));
            return Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** Throws a {@link ConfigException} that names the option for a port, unless the port is free. */
    static void requireFree(InetAddress address, int port, String option) {
        whyTaken(address, port).ifPresent(why -> {
            throw new ConfigException(
                    "cannot listen on port " + port + " (" + why + "): choose another with " + option);
        });
    }

    /** Returns whether a process listens at an address. */
    public static boolean answers(EntityAddr address) {
        try (Socket socket = new Socket()) {
            socket.connect(address.toSocketAddress(), CONNECT_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}

package io.spirula.tools.vstart;

import io.spirula.host.HostNetwork;
import io.spirula.tools.CommandFailed;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Finds and reserves free TCP ports for the daemons of a cluster. As the reservation, it holds the UDP port with the
 * same number as the first TCP port until the daemons listen. Clusters that start at the same time thus get different
 * ports.
 */
public final class FreePorts implements AutoCloseable {
    private static final int FIRST_PORT = 13300;

    private final List<DatagramSocket> reservations = new ArrayList<>();

    /** Returns the first of {@code count} consecutive free ports. */
    public int reserve(int count) {
        return reserveFrom(FIRST_PORT, count);
    }

    /** Reserves {@code count} free ports in a row, at {@code lowest} if possible, and returns the first. */
    int reserveFrom(int lowest, int count) {
        for (int first = lowest; first < lowest + 1000; first += 10) {
            if (reserveIfFree(first, count)) {
                return first;
            }
        }
        throw new CommandFailed(
                "vstart: no " + count + " free ports in a row from " + lowest + " on: stop other clusters");
    }

    private boolean reserveIfFree(int first, int count) {
        // The reservation comes first, because a probe could take the port from another cluster's monitor.
        if (!tryToReserve(first)) {
            return false;
        }
        boolean free = IntStream.range(first, first + count).allMatch(FreePorts::isFree);
        if (!free) {
            reservations.removeLast().close();
        }
        return free;
    }

    private boolean tryToReserve(int port) {
        try {
            return reservations.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
        } catch (SocketException e) {
            return false;
        }
    }

    /**
     * Checks that a daemon can listen on a port.
     *
     * @throws CommandFailed if the port is in use or privileged
     */
    static void requireFree(int port, String option) {
        if (!isFree(port)) {
            throw new CommandFailed(
                    "vstart: port " + port + " is in use or privileged: name another one with " + option);
        }
    }

    static boolean isFree(int port) {
        return HostNetwork.whyTaken(InetAddress.getLoopbackAddress(), port).isEmpty();
    }

    @Override
    public void close() {
        reservations.forEach(DatagramSocket::close);
    }
}

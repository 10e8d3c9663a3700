package io.spirula.testing.rados;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Finds free ports of 127.0.0.1 for test daemons. The ports are below the ephemeral range, so that the system does not
 * reassign a port while its daemon is stopped. A process hands out ports in ascending order, so that it does not return
 * the same port twice. To avoid other test processes, it starts at a port derived from the system property
 * {@code spirula.fork}, or else at a random port.
 */
public final class FreePorts {
    private static final int FIRST = 14_000;
    private static final int LAST = 30_000;
    private static final int PORTS_OF_A_FORK = 3_200;
    private static final AtomicInteger NEXT_OFFSET = new AtomicInteger(firstOffset());

    private FreePorts() {}

    private static int firstOffset() {
        Integer fork = Integer.getInteger("spirula.fork");
        return fork == null ? ThreadLocalRandom.current().nextInt(LAST - FIRST) : fork * PORTS_OF_A_FORK;
    }

    public static int one() {
        return row(1);
    }

    /** Returns the first of several consecutive free ports. */
    public static int row(int count) {
        while (true) {
            int first = FIRST + Math.floorMod(NEXT_OFFSET.getAndAdd(count), LAST - FIRST);
            if (IntStream.range(first, first + count).allMatch(FreePorts::isFree)) {
                return first;
            }
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            return probe.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}

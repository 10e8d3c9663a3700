package io.spirula.host.daemon;

import io.spirula.common.config.ConfigException;
import io.spirula.common.types.EntityType;

/**
 * Divides the heap of a process among its daemons. The parts add up to more than the heap, because a daemon limits its
 * queues and caches to small fractions of its part, and the rest is room for the garbage collector, which all share.
 *
 * @param heapBytes the largest heap of the JVM
 */
public record HostMemory(long heapBytes, int disks) {
    /** The heap's share of the process's memory, which launch.sh sets. Buffers, RocksDB and the JVM need the rest. */
    private static final double HEAP_SHARE = 0.4;

    private static final long BASE_MIB = 384;
    private static final long DISK_MIB = 96;

    /** The heap of a daemon in a process of its own, which is all that one can use. */
    private static final long DAEMON_BYTES_MAX = 2L << 30;

    /**
     * Checks that the memory suffices for the disks.
     *
     * @throws ConfigException if it does not
     */
    public void requireEnough() {
        long neededMiB = BASE_MIB + DISK_MIB * disks;
        if (heapBytes >> 20 < (long) (neededMiB * HEAP_SHARE)) {
            throw new ConfigException("too little memory: a server with " + disks + (disks == 1 ? " disk" : " disks")
                    + " needs " + neededMiB + " MiB; raise --memory or the container's limit");
        }
    }

    /** Returns the part of the heap for one daemon. A gateway is a client. */
    public long bytesOf(EntityType daemon) {
        long share = switch (daemon) {
            case OSD -> heapBytes * 7 / 10 / Math.max(2, disks);
            case CLIENT -> heapBytes / 2;
            default -> heapBytes / 4;
        };
        return Math.min(DAEMON_BYTES_MAX, share);
    }
}

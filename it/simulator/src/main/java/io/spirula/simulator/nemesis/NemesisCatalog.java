package io.spirula.simulator.nemesis;

import static io.spirula.simulator.nemesis.Nemesis.ReplicaImpact.DAMAGES_DISK;
import static io.spirula.simulator.nemesis.Nemesis.ReplicaImpact.DAMAGES_OBJECTS;
import static io.spirula.simulator.nemesis.Nemesis.ReplicaImpact.DROPS_REQUESTS;
import static io.spirula.simulator.nemesis.Nemesis.ReplicaImpact.KEEPS_OSDS_UP;
import static io.spirula.simulator.nemesis.Nemesis.ReplicaImpact.MOVES_DATA;
import static io.spirula.simulator.nemesis.Nemesis.ReplicaImpact.REPLACES_DISKS;
import static io.spirula.simulator.nemesis.Nemesis.ReplicaImpact.TRANSIENT;

import io.spirula.osd.store.memory.MemoryStore;
import io.spirula.simulator.SimNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The catalog of all kinds of faults (nemeses, in Jepsen's term) that the simulator injects, with their command-line
 * names.
 */
public final class NemesisCatalog {
    public static final List<Nemesis> ALL = List.of(
            new Nemesis("crash-osd", TRANSIENT, 3, CrashFaults::osd),
            new Nemesis("crash-at-write", TRANSIENT, 3, CrashFaults::atWrite),
            new Nemesis("crash-in-state", TRANSIENT, 3, CrashFaults::inState),
            new Nemesis("crash-everything", TRANSIENT, 3, CrashFaults::everything),
            new Nemesis("take-turns", TRANSIENT, 2, CrashFaults::alternately),
            new Nemesis("crash-client", KEEPS_OSDS_UP, 1, CrashFaults::client),
            new Nemesis("crash-monitor", KEEPS_OSDS_UP, 1, CrashFaults::monitor),
            new Nemesis("lose-disk", DAMAGES_DISK, 1, HostFaults::loseDisk),
            new Nemesis("old-disk", DAMAGES_DISK, 1, new DiskRollbackFault(false)),
            new Nemesis("rot-block", DAMAGES_OBJECTS, 1, BitRotFault.of(MemoryStore.DamagedObjectPart.BLOCK)),
            new Nemesis(
                    "rot-record",
                    DAMAGES_OBJECTS,
                    1,
                    BitRotFault.of(MemoryStore.DamagedObjectPart.RECORD, MemoryStore.DamagedObjectPart.PAIR)),
            new Nemesis("scrub", KEEPS_OSDS_UP, 1, AdminCommandFaults::scrub),
            new Nemesis("fill-disk", DROPS_REQUESTS, 1, HostFaults::fillDisk),
            new Nemesis("cut-osds", TRANSIENT, 1, new NetworkPartitionFault(NetworkPartitionFault.CutOffPeers.OSDS)),
            new Nemesis(
                    "cut-monitors",
                    TRANSIENT,
                    1,
                    new NetworkPartitionFault(NetworkPartitionFault.CutOffPeers.MONITORS)),
            new Nemesis(
                    "cut-clients",
                    KEEPS_OSDS_UP,
                    1,
                    new NetworkPartitionFault(NetworkPartitionFault.CutOffPeers.CLIENTS)),
            new Nemesis("split-network", TRANSIENT, 3, NetworkFaults::split),
            new Nemesis("lose-link", TRANSIENT, 2, NetworkFaults::loseLink),
            new Nemesis("forget-session", TRANSIENT, 1, NetworkFaults::forgetSession),
            ofStreams("flip-bits", SimNetwork.StreamFault.FLIPPED_BIT),
            ofStreams("reset-streams", SimNetwork.StreamFault.RESET),
            ofStreams("half-open", SimNetwork.StreamFault.HALF_OPEN),
            new Nemesis("vanish-host", TRANSIENT, 1, NetworkFaults::vanish),
            new Nemesis("slow-network", TRANSIENT, 1, NetworkFaults::slowDown),
            new Nemesis("slow-disk", TRANSIENT, 1, HostFaults::slowDisk),
            new Nemesis("fail-disk", TRANSIENT, 1, HostFaults::failDisk),
            new Nemesis("stall-osd", TRANSIENT, 1, (context, random) -> HostFaults.stall(context, random, false)),
            new Nemesis("suspend-osd", TRANSIENT, 1, (context, random) -> HostFaults.stall(context, random, true)),
            new Nemesis("skew-clock", TRANSIENT, 1, HostFaults::skewClock),
            new Nemesis("out-osd", MOVES_DATA, 1, DataMovementFaults::outOsd),
            new Nemesis("reweight", MOVES_DATA, 1, DataMovementFaults::reweight),
            new Nemesis("upmap", MOVES_DATA, 1, DataMovementFaults::upmap),
            new Nemesis("pg-num", MOVES_DATA, 1, DataMovementFaults::resizePool),
            new Nemesis("primary", KEEPS_OSDS_UP, 1, AdminCommandFaults::changePrimary),
            new Nemesis("mark-down", TRANSIENT, 1, AdminCommandFaults::markDown),
            new Nemesis("flags", KEEPS_OSDS_UP, 1, AdminCommandFaults::setFlag),
            new Nemesis("ask-manager", KEEPS_OSDS_UP, 1, AdminCommandFaults::askManager),
            new Nemesis("pools", KEEPS_OSDS_UP, 1, AdminCommandFaults::otherPools),
            new Nemesis("replace-osd", REPLACES_DISKS, 1, DiskReplacement::withChecks),
            new Nemesis("replace-by-force", DAMAGES_DISK, 1, DiskReplacement::byForce));

    /**
     * The additional kinds of faults for clusters with several OSDs per host. They are not in {@link #ALL}, because a
     * longer list would change which faults every existing seed draws.
     */
    public static final List<Nemesis> OF_SHARED_HOSTS = List.of(
            new Nemesis("map-by-hand", MOVES_DATA, 1, DataMovementFaults::mapByHand),
            new Nemesis("move-osd", MOVES_DATA, 1, DataMovementFaults::moveOsd),
            new Nemesis("drain-osd", MOVES_DATA, 1, DataMovementFaults::drainOsd),
            new Nemesis("change-rule", MOVES_DATA, 1, DataMovementFaults::changeRule),
            new Nemesis("balancer", MOVES_DATA, 1, DataMovementFaults::balance));

    /** An additional kind of fault for all pools: a replica or shard goes back to an earlier version, or vanishes. */
    public static final Nemesis STALE_COPY = new Nemesis("stale-shard", DAMAGES_OBJECTS, 1, new StaleShardFault(false));

    /**
     * The additional kinds of faults for erasure-coded pools: shards of the wrong size, in the wrong position, or with
     * old data. Replicated pools detect only an old version. A shard has a known size and position, and knows which
     * writes can no longer be rolled back. Replicas of different sizes do not show which one is right.
     */
    public static final List<Nemesis> OF_ERASURE_CODES = List.of(
            new Nemesis(
                    "wrong-size",
                    DAMAGES_OBJECTS,
                    1,
                    BitRotFault.of(MemoryStore.DamagedObjectPart.LAST_BYTE, MemoryStore.DamagedObjectPart.END)),
            new Nemesis("wrong-shard", DAMAGES_OBJECTS, 1, new BitRotFault(BitRotFault::misplace)),
            new Nemesis("old-shards", DAMAGES_DISK, 1, new DiskRollbackFault(true)),
            STALE_COPY,
            new Nemesis("torn-shard", DAMAGES_OBJECTS, 1, new StaleShardFault(true)));

    /** A kind of fault that lasts for minutes. It is not in {@link #ALL}, so a run has it only if it is named. */
    public static final Nemesis ONE_WAY = new Nemesis("one-way", TRANSIENT, 3, OneWayPartitionFault::inject);

    /** A kind of fault that often makes objects unfound. A run has it only if it is named. */
    public static final Nemesis ROT_LAST_COPY =
            new Nemesis("rot-last-copy", DAMAGES_OBJECTS, 1, BitRotFault::onLastOsd);

    /** The kinds of faults for runs with machines, whose rules and pools belong to the manager. */
    public static final List<Nemesis> OF_MACHINES = Stream.concat(
                    Stream.of(
                            new Nemesis("reboot-machine", TRANSIENT, 12, MachineFaults::reboot),
                            new Nemesis("machines-take-turns", TRANSIENT, 8, MachineFaults::takeTurns),
                            new Nemesis("cut-machine", TRANSIENT, 8, MachineFaults::partition),
                            new Nemesis("interrupt-activation", TRANSIENT, 6, MachineFaults::interruptActivation),
                            new Nemesis("fill-disk", DROPS_REQUESTS, 4, HostFaults::fillDisk)),
                    ALL.stream()
                            .filter(fault ->
                                    fault.kind() == TRANSIENT || fault.name().matches("crash-.*|lose-disk")))
            .toList();

    private NemesisCatalog() {}

    private static Nemesis ofStreams(String name, SimNetwork.StreamFault fault) {
        return new Nemesis(
                name, TRANSIENT, 1, (context, random) -> NetworkFaults.damageStreams(context, random, fault));
    }

    /**
     * Returns the kinds of faults in a list of names like {@code crash-osd,upmap}, or {@link #ALL} for {@code all}.
     *
     * @throws IllegalArgumentException for an unknown name
     */
    public static List<Nemesis> named(String names) {
        if (names.equals("all")) {
            return ALL;
        }
        List<Nemesis> chosen = new ArrayList<>();
        for (String name : names.split(",", -1)) {
            chosen.add(Stream.of(ALL, OF_SHARED_HOSTS, OF_ERASURE_CODES, List.of(ONE_WAY, ROT_LAST_COPY), OF_MACHINES)
                    .flatMap(List::stream)
                    .filter(n -> n.name().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("no nemesis " + name)));
        }
        return List.copyOf(chosen);
    }

    public static String names(List<Nemesis> some) {
        return some.equals(ALL) ? "all" : some.stream().map(Nemesis::name).collect(Collectors.joining(","));
    }
}

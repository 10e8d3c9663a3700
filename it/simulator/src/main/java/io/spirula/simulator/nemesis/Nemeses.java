package io.spirula.simulator.nemesis;

import static io.spirula.simulator.nemesis.Nemesis.Kind.DAMAGES_COPIES;
import static io.spirula.simulator.nemesis.Nemesis.Kind.DROPS_REQUESTS;
import static io.spirula.simulator.nemesis.Nemesis.Kind.MOVES_DATA;
import static io.spirula.simulator.nemesis.Nemesis.Kind.PASSING;

import io.spirula.osd.store.memory.MemoryStore;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The catalog of all kinds of faults (nemeses, in Jepsen's term) that the simulator injects, with their command-line
 * names.
 */
public final class Nemeses {
    public static final List<Nemesis> ALL = List.of(
            new Nemesis("crash-osd", PASSING, 3, Crashes::osd),
            new Nemesis("crash-at-write", PASSING, 3, Crashes::atWrite),
            new Nemesis("crash-in-state", PASSING, 3, Crashes::inState),
            new Nemesis("crash-everything", PASSING, 3, Crashes::everything),
            new Nemesis("take-turns", MOVES_DATA, 2, Crashes::inTurns),
            new Nemesis("crash-client", PASSING, 1, Crashes::client),
            new Nemesis("crash-monitor", PASSING, 1, Crashes::monitor),
            new Nemesis("lose-disk", DAMAGES_COPIES, 1, HostFaults::loseDisk),
            new Nemesis("old-disk", DAMAGES_COPIES, 1, new OldDisk(false)),
            new Nemesis("rot-block", DAMAGES_COPIES, 1, Rot.of(MemoryStore.Part.BLOCK)),
            new Nemesis("rot-record", DAMAGES_COPIES, 1, Rot.of(MemoryStore.Part.RECORD, MemoryStore.Part.PAIR)),
            new Nemesis("scrub", PASSING, 1, OperatorActions::scrub),
            new Nemesis("fill-disk", DROPS_REQUESTS, 1, HostFaults::fillDisk),
            new Nemesis("cut-osds", PASSING, 1, new Partition(Partition.Side.OSDS)),
            new Nemesis("cut-monitors", PASSING, 1, new Partition(Partition.Side.MONITORS)),
            new Nemesis("cut-clients", PASSING, 1, new Partition(Partition.Side.CLIENTS)),
            new Nemesis("split-network", PASSING, 3, NetworkFaults::split),
            new Nemesis("lose-link", PASSING, 2, NetworkFaults::loseLink),
            new Nemesis("forget-session", PASSING, 1, NetworkFaults::forgetSession),
            new Nemesis("slow-network", PASSING, 1, NetworkFaults::slowDown),
            new Nemesis("slow-disk", PASSING, 1, HostFaults::slowDisk),
            new Nemesis("fail-disk", PASSING, 1, HostFaults::failDisk),
            new Nemesis("stall-osd", PASSING, 1, (stage, random) -> HostFaults.stall(stage, random, false)),
            new Nemesis("suspend-osd", PASSING, 1, (stage, random) -> HostFaults.stall(stage, random, true)),
            new Nemesis("skew-clock", PASSING, 1, HostFaults::skewClock),
            new Nemesis("out-osd", MOVES_DATA, 1, DataMoves::outOsd),
            new Nemesis("reweight", MOVES_DATA, 1, DataMoves::reweight),
            new Nemesis("upmap", MOVES_DATA, 1, DataMoves::upmap),
            new Nemesis("pg-num", MOVES_DATA, 1, DataMoves::resizePool),
            new Nemesis("primary", PASSING, 1, OperatorActions::changePrimary),
            new Nemesis("mark-down", PASSING, 1, OperatorActions::markDown),
            new Nemesis("flags", PASSING, 1, OperatorActions::setFlag),
            new Nemesis("pools", PASSING, 1, OperatorActions::otherPools));

    /**
     * The additional nemeses for clusters whose OSDs share hosts. They are not in {@link #ALL}, because the length of
     * that list affects the runs of all seeds.
     */
    public static final List<Nemesis> OF_SHARED_HOSTS = List.of(
            new Nemesis("map-by-hand", MOVES_DATA, 1, DataMoves::mapByHand),
            new Nemesis("move-osd", MOVES_DATA, 1, DataMoves::moveOsd),
            new Nemesis("drain-osd", MOVES_DATA, 1, DataMoves::drainOsd),
            new Nemesis("change-rule", MOVES_DATA, 1, DataMoves::changeRule),
            new Nemesis("balancer", MOVES_DATA, 1, DataMoves::balance));

    /**
     * The additional kinds of faults for erasure-coded pools. Only there can they be detected: a shard has a known size
     * and position, whereas replicas of different sizes do not show which one is right, and settled writes cannot be
     * rolled back.
     */
    public static final List<Nemesis> OF_ERASURE_CODES = List.of(
            new Nemesis("wrong-size", DAMAGES_COPIES, 1, Rot.of(MemoryStore.Part.LAST_BYTE, MemoryStore.Part.END)),
            new Nemesis("wrong-shard", DAMAGES_COPIES, 1, new Rot(Rot::misplace)),
            new Nemesis("old-shards", DAMAGES_COPIES, 1, new OldDisk(true)),
            new Nemesis("stale-shard", DAMAGES_COPIES, 1, new OldShard(false)),
            new Nemesis("torn-shard", DAMAGES_COPIES, 1, new OldShard(true)));

    private Nemeses() {}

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
            chosen.add(Stream.of(ALL, OF_SHARED_HOSTS, OF_ERASURE_CODES)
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

package io.spirula.simulator.run;

import io.spirula.osd.peering.ActingSetThresholds;
import io.spirula.simulator.TcpSettings;
import io.spirula.simulator.check.ModeledRadosOp;
import io.spirula.simulator.nemesis.Nemesis;
import io.spirula.simulator.nemesis.NemesisCatalog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * The plan of a run, which follows from its seed: the size of the cluster and of the workload, and the fault
 * injections. All of it is drawn before the run. Each injection has its own random numbers, so that leaving one out
 * does not change the others.
 */
final class RunPlan {
    /**
     * One planned injection of a fault.
     *
     * @param number the injection's number in the whole plan
     * @param after the time since the previous injection, or since the cluster became clean after it
     * @param whenClean whether all faults must be healed, and the cluster must be clean, before the injection
     * @param hurryMillis the time before the injection at which the clients start a burst of operations
     * @param seed the seed of the injection's random numbers
     */
    record FaultInjection(int number, Duration after, boolean whenClean, Nemesis nemesis, int hurryMillis, long seed) {
        FaultInjection by(Nemesis other) {
            return new FaultInjection(number, after, whenClean, other, hurryMillis, seed);
        }

        boolean needsClean() {
            return whenClean || nemesis.kind() == Nemesis.ReplicaImpact.DAMAGES_DISK;
        }
    }

    /**
     * The number of hosts that a run's OSDs share, and whether the run injects the faults that need shared hosts. Has
     * its own random generator, so that it does not affect the rest of the plan.
     */
    private record HostLayout(int count, int moreOsds, SplittableRandom random, boolean injectsFaults) {
        private static final int LEAST = 3;

        static HostLayout of(SplittableRandom random, RunSettings settings) {
            boolean all = settings.nemeses().equals(NemesisCatalog.ALL);
            boolean wanted = settings.nemeses().stream().anyMatch(NemesisCatalog.OF_SHARED_HOSTS::contains);
            int drawn = random.nextInt(4) == 0 && all || wanted ? LEAST : 0;
            int count = settings.get(RunOption.HOSTS, drawn);
            int more = random.nextInt(1, 4);
            return new HostLayout(count, count == 0 ? 0 : more, random, count > 0 && all);
        }

        /**
         * Returns the fault injection to carry out. If OSDs share hosts, half of the planned injections are replaced by
         * a fault from {@link NemesisCatalog#OF_SHARED_HOSTS}.
         */
        FaultInjection injection(FaultInjection injection) {
            List<Nemesis> own = NemesisCatalog.OF_SHARED_HOSTS;
            Nemesis nemesis = own.get(random.nextInt(own.size()));
            return random.nextBoolean() && injectsFaults ? injection.by(nemesis) : injection;
        }
    }

    private static final int MOST_KINDS = 6;
    private static final List<Integer> LOGS = List.of(0, 0, 10, 2, 2);

    final int osds;
    final int monitors;
    final int clients;
    final int objects;
    final int operations;
    final int gateways;

    /** The number of {@link SimMachines}, or 0. */
    final int machines;

    final RandomWriteGenerator changes;
    final List<FaultInjection> injections = new ArrayList<>();
    /**
     * The number of hosts that the OSDs share in the CRUSH map, whose rule then separates replicas by hosts; 0 if each
     * OSD has its own host and replicas are separated by OSDs.
     */
    final int hosts;
    /** The number of additional objects, which no client uses; they make recovery and backfill take longer. */
    final int filling;
    /** The number of clients whose operations time out after a few seconds, counted from the last client. */
    final int clientsWithTimeouts;
    /** The number of clients that watch objects and notify each other. */
    final int watchers;
    /** The number of clients that take snapshots of objects. */
    final int snapshots;
    /**
     * Whether the pool records an event feed, with an event for each write, and a {@link PoolEventClient} reads that
     * feed.
     */
    final boolean events;
    /** Whether the pool is erasure-coded. */
    final boolean erasure;
    /** Whether the OSDs run the real object store. Writes are large then, and stripe units have their usual size. */
    final boolean realStores;

    /** The erasure code profile, used if the pool is erasure-coded. */
    final ErasureProfileChoice code;
    /** Whether the pool keeps its min_size although Ceph's is lower, so that each write survives a lost shard. */
    private final boolean keepsSafeMinSize;
    /**
     * The maximum length of the PG logs; 0 for the default. A short log makes an OSD that was down need backfill. With
     * a very short log, a moment is enough for that, and a client may repeat a request whose entry has been trimmed.
     */
    final int logEntries;
    /**
     * The value of {@code osd_recovery_max_chunk} in bytes; 0 for the default, with which each object is recovered in
     * one push.
     */
    final int recoveryChunk;
    /**
     * The numbers of missing objects above which an OSD is not chosen as primary, or is recovered asynchronously. They
     * are either very low or Ceph's defaults, which no run reaches.
     */
    final ActingSetThresholds actingCosts;
    /** The greatest delay of messages while there are no faults. */
    final Duration messageDelay;

    final TcpSettings tcp;
    /** Whether most links hand their buffers over. */
    final boolean localLinks;
    /** Whether the OSDs require the secure mode, or else prefer crc. Connections to monitors are always secure. */
    final boolean secure;
    /** The value of {@code osd_client_message_cap}; 0 for the default, which no run reaches. */
    final int messageCap;

    RunPlan(long seed, RunSettings given) {
        RunSettings settings = given.withoutOthers();
        // All random values are drawn, whatever the settings say, so that a setting changes only its own value.
        SplittableRandom random = new SplittableRandom(seed ^ 0x5eed);
        HostLayout places = HostLayout.of(new SplittableRandom(seed ^ 0x4057), settings);
        hosts = places.count;
        machines = settings.get(RunOption.MACHINES, 0);
        boolean isThird = new SplittableRandom(seed ^ 0xe2a5).nextInt(3) == 0;
        erasure = settings.is(RunOption.ERASURE, machines > 0 ? !isThird : isThird && hosts == 0);
        realStores = settings.is(RunOption.STORE, false);
        int piece = realStores ? 100_000 : 8;
        boolean inPieces = new SplittableRandom(seed ^ 0xc4a2c).nextInt(3) == 0;
        recoveryChunk = inPieces && !erasure && settings.get(RunOption.GATEWAYS, 0) == 0 ? piece : 0;
        int usual = settings.get(RunOption.OSDS, 3 + Math.max(0, random.nextInt(-2, 3)) + places.moreOsds);
        code = ErasureProfileChoice.of(new SplittableRandom(seed ^ 0xc0de), settings);
        int spare = settings.has(RunOption.OSDS) ? 0 : Math.max(0, code.shards() - 4);
        osds = erasure ? Math.max(usual + spare, code.shards()) : usual;
        monitors = settings.get(RunOption.MONITORS, random.nextInt(3) == 0 ? 3 : 1);
        clients = settings.get(RunOption.CLIENTS, random.nextInt(2, 5));
        // With few objects, many clients write to the same one. With many, some are unused for long after a fault.
        objects = settings.get(RunOption.OBJECTS, random.nextInt(2, random.nextBoolean() ? 6 : 24));
        operations = settings.get(RunOption.OPERATIONS, random.nextInt(20, 80));
        int injectionCount = settings.get(RunOption.FAULTS, random.nextInt(3, 12));
        filling = random.nextBoolean() ? 0 : random.nextInt(60);
        logEntries = LOGS.get(random.nextInt(LOGS.size()));
        messageDelay = Duration.ofNanos(500_000L << random.nextInt(6));
        // Each run uses few kinds of nemeses, so that the same kinds coincide more often than if it used all.
        List<Nemesis> candidates = new ArrayList<>();
        settings.nemeses().forEach(n -> candidates.addAll(Collections.nCopies(n.weight(), n)));
        if (erasure && settings.nemeses().equals(NemesisCatalog.ALL)) {
            candidates.addAll(NemesisCatalog.OF_ERASURE_CODES);
        } else if (settings.nemeses().equals(NemesisCatalog.ALL)) {
            candidates.add(NemesisCatalog.STALE_COPY);
        }
        List<Nemesis> kinds = new ArrayList<>();
        for (int i = random.nextInt(1, MOST_KINDS + 1); i > 0; i--) {
            kinds.add(candidates.get(random.nextInt(candidates.size())));
        }
        SortedSet<Integer> only = settings.only();
        for (int number = 1; number <= injectionCount; number++) {
            FaultInjection injection = places.injection(injection(number, kinds, random.split()));
            if (only == null || only.contains(number)) {
                injections.add(injection);
            }
        }
        clientsWithTimeouts = Math.min(
                clients - 1, settings.get(RunOption.HASTY, clientsWithTimeouts(new SplittableRandom(seed ^ 0x4a57e))));
        watchers = settings.get(RunOption.WATCHERS, watchers(new SplittableRandom(seed ^ 0x3a7c4)));
        snapshots = settings.get(RunOption.SNAPSHOTS, Math.max(0, new SplittableRandom(seed ^ 0x5a9).nextInt(-1, 3)));
        events = !erasure && settings.is(RunOption.EVENTS, new SplittableRandom(seed ^ 0xe7e47).nextInt(4) == 0);
        boolean calls = settings.is(RunOption.CALLS, new SplittableRandom(seed ^ 0xca115).nextBoolean());
        boolean copying = settings.is(RunOption.COPIES, new SplittableRandom(seed ^ 0xc091).nextInt(3) == 0);
        List<ModeledRadosOp.CopyFrom> copies = copying ? CopySources.copies(erasure, realStores) : List.of();
        changes = new RandomWriteGenerator(erasure, erasure && code.overwrites(), calls, realStores, copies);
        gateways = settings.get(RunOption.GATEWAYS, 0);
        keepsSafeMinSize =
                erasure && code.cephMinSize() < code.safeSize() && new SplittableRandom(seed ^ 0x3125).nextBoolean();
        actingCosts = actingCosts(new SplittableRandom(seed ^ 0xa57c));
        SplittableRandom network = new SplittableRandom(seed ^ 0x7c9);
        tcp = TcpSettings.random(network);
        secure = network.nextInt(5) < 3;
        messageCap = network.nextInt(4) == 0 ? network.nextInt(2, 9) : 0;
        localLinks = network.nextInt(realStores ? 2 : 4) == 0;
    }

    private static ActingSetThresholds actingCosts(RandomGenerator random) {
        return random.nextBoolean()
                ? ActingSetThresholds.DEFAULT
                : new ActingSetThresholds(random.nextInt(6), random.nextInt(6));
    }

    private static int clientsWithTimeouts(RandomGenerator random) {
        return random.nextInt(3) == 0 ? random.nextInt(1, 4) : 0;
    }

    private static int watchers(RandomGenerator random) {
        return random.nextBoolean() ? 0 : random.nextInt(2, 5);
    }

    /** Returns whether the pool's min_size makes each write survive the loss of one copy or shard. */
    boolean hasSpareCopy() {
        return !erasure || keepsSafeMinSize || code.cephMinSize() >= code.safeSize();
    }

    /** Returns whether a planned fault may damage replicas. */
    boolean damagesReplicas() {
        return injections.stream().anyMatch(s -> s.nemesis().kind().damages());
    }

    private static FaultInjection injection(int number, List<Nemesis> kinds, RandomGenerator random) {
        Duration after = Duration.ofMillis(random.nextInt(3) == 0 ? random.nextInt(100) : random.nextInt(6_000));
        boolean whenClean = random.nextInt(4) == 0;
        Nemesis nemesis = kinds.get(random.nextInt(kinds.size()));
        return new FaultInjection(number, after, whenClean, nemesis, random.nextInt(8), random.nextLong());
    }
}

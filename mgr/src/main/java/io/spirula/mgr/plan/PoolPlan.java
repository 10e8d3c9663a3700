package io.spirula.mgr.plan;

import static io.spirula.mgr.plan.ClusterCommand.putRecord;
import static io.spirula.mgr.plan.ClusterCommand.removeRecord;
import static io.spirula.mgr.plan.ClusterCommand.setOption;
import static io.spirula.mgr.plan.ClusterCommand.setPool;

import io.spirula.common.deployment.LayoutRequest;
import io.spirula.common.deployment.S3Pools;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Creates the pools of a new cluster, and adapts the copies and rules of all pools to its disks and hosts. Never lowers
 * a pool's {@code min_size}. All commands can be repeated.
 */
public final class PoolPlan {
    /** The pool for RBD images, under the name that {@code rbd} uses by default. */
    public static final String RBD = "rbd";

    /** The records with the {@code min_size} that a pool gets as soon as all its PGs have that many members. */
    static final String MIN_SIZE = "min-size/";

    /** The records of the OSDs that are out only until they, or their replacements, are up again. */
    static final String OUT = "out/";

    static final String LAYOUT = "layout";

    /** The record with the default number of copies. Only pools that have this number get more. */
    private static final String COPIES = "copies";

    /**
     * The record with the failure domain of new pools, unless that is the disk. In release 0.2, true stands for HOST.
     */
    private static final String BY_HOST = "by-host";

    /** The records with the last failure domain that each pool has got, so that an operator can take it back. */
    private static final String DOMAIN = "failure-domain/";

    private static final int FIRST_PGS = 8;
    private static final int SHARDS_PER_DISK = 48;

    /** The pools that must survive the same losses as the S3 data. */
    static final List<String> S3_METADATA = List.of(S3Pools.META, S3Pools.INDEX);

    private PoolPlan() {}

    /** Returns the cluster's layout, or nothing unless a server has completed the creation of the cluster. */
    public static Optional<Layout> layout(ClusterState state) {
        return Optional.ofNullable(state.records().get(LAYOUT)).map(Layout::parse);
    }

    /**
     * Returns the steps that complete a new cluster. The commands of one step can run at the same time.
     *
     * @param isPinned whether the operator has chosen the layout
     */
    public static List<List<ClusterCommand>> creation(Layout layout, boolean isPinned, int disks) {
        int copies = Math.min(disks, layout.copies());
        List<ClusterCommand> settings = new ArrayList<>(List.of(
                setOption("osd_pool_default_size", copies),
                setOption("mon_osd_reporter_subtree_level", "osd"),
                putRecord(COPIES, copies),
                ClusterCommand.of("mgr module enable", "module", "dashboard")));
        settings.add(isPinned ? removeRecord(LayoutPlan.AUTO) : putRecord(LayoutPlan.AUTO, 1));
        Map<String, Integer> pgNums = new LinkedHashMap<>(S3Pools.pgNums());
        pgNums.put(RBD, FIRST_PGS);
        pgNums.put(S3Pools.DATA, dataPgs(layout.isErasure() ? layout.size() : copies, disks));
        if (layout.isErasure()) {
            settings.add(setProfile(layout));
            pgNums.put(S3Pools.HANDOFF, FIRST_PGS);
        }
        List<ClusterCommand> pools = new ArrayList<>();
        List<ClusterCommand> properties = new ArrayList<>();
        pgNums.forEach((pool, pgNum) -> {
            boolean isData = pool.equals(S3Pools.DATA);
            if (isData && layout.isErasure()) {
                pools.add(ClusterCommand.of(
                        "osd pool create",
                        "pool",
                        pool,
                        "pg_num",
                        pgNum,
                        "pg_num_min",
                        pgNum,
                        "pool_type",
                        "erasure",
                        "erasure_code_profile",
                        profileName(layout)));
            } else {
                // The autoscaler would give even an empty pool 32 PGs, each of which costs memory.
                int least = List.of(S3Pools.DATA, S3Pools.INDEX, S3Pools.HANDOFF, RBD)
                                .contains(pool)
                        ? pgNum
                        : 1;
                pools.add(ClusterCommand.of("osd pool create", "pool", pool, "pg_num", least, "pg_num_min", least));
            }
            properties.add(ClusterCommand.of(
                    "osd pool application enable", "pool", pool, "app", pool.equals(RBD) ? "rbd" : "rgw"));
        });
        return List.of(settings, pools, properties, List.of(putRecord(LAYOUT, layout)));
    }

    /** Returns the number of PGs with which the balancer can fill all disks to within about two percent. */
    static int dataPgs(int size, int disks) {
        int needed = disks <= size ? 0 : Math.ceilDiv(SHARDS_PER_DISK * disks, size);
        return Math.max(S3Pools.DATA_PGS, Integer.highestOneBit(Math.max(1, needed - 1)) << 1);
    }

    /** Returns whether the plugin isa is faster, because its factors for a code are the first powers of 2. */
    private static boolean usesIsa(Layout code) {
        return code.m() == 2 && code.k() <= 8;
    }

    /** Returns a name that differs whenever the profile does, because the monitors refuse to change a profile. */
    static String profileName(Layout code) {
        return "server-" + code.k() + "-" + code.m() + (usesIsa(code) ? "-isa" : "");
    }

    static ClusterCommand setProfile(Layout code) {
        List<String> profile = new ArrayList<>(List.of("k=" + code.k(), "m=" + code.m(), "crush-failure-domain=osd"));
        if (usesIsa(code)) {
            profile.add("plugin=isa");
        }
        return ClusterCommand.of("osd erasure-code-profile set", "name", profileName(code), "profile", profile);
    }

    /** Returns whether the next commands depend on the reports of the PGs. */
    public static boolean awaitsPgs(ClusterState state) {
        return canAddCopy(state) || state.records().keySet().stream().anyMatch(key -> key.startsWith(MIN_SIZE));
    }

    /** Returns the commands that are due. They must run in this order, and stop at the first that fails. */
    public static List<ClusterCommand> next(ClusterState state) {
        if (layout(state).isEmpty()) {
            return List.of();
        }
        return Stream.of(
                        returningOsds(state),
                        enoughTries(state),
                        minSizes(state),
                        furtherCopy(state),
                        fourthCopy(state),
                        failureDomains(state),
                        fewerCopies(state),
                        handoffPool(state))
                .filter(commands -> !commands.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    private static List<ClusterCommand> returningOsds(ClusterState state) {
        return IntStream.range(0, state.map().maxOsd())
                .filter(osd ->
                        state.records().containsKey(OUT + osd) && state.map().isUp(osd))
                .boxed()
                .flatMap(osd -> Stream.of(ClusterCommand.forOsd("osd in", osd), removeRecord(OUT + osd)))
                .toList();
    }

    private static List<ClusterCommand> enoughTries(ClusterState state) {
        OsdMap map = state.map();
        HostWeights weights = HostWeights.of(state);
        return map.pools().values().stream()
                .flatMap(pool -> FailureDomain.of(map.crushMap(), pool.crushRule())
                        .flatMap(domain ->
                                FailureDomain.raiseTries(map, pool.crushRule(), weights.tries(domain, pool.size())))
                        .stream())
                .limit(1)
                .toList();
    }

    private static List<ClusterCommand> minSizes(ClusterState state) {
        List<ClusterCommand> commands = new ArrayList<>();
        state.records().forEach((key, value) -> {
            if (key.startsWith(MIN_SIZE)) {
                long id = Long.parseLong(key.substring(MIN_SIZE.length()));
                int wanted = Integer.parseInt(value);
                PgPool pool = state.map().pool(id);
                // A recovery stores the record first, and then lowers the min_size of a pool that lacks members.
                boolean hasMembers = state.actingSizes().getOrDefault(id, 0) >= wanted;
                if (pool == null || hasMembers && pool.minSize() >= wanted) {
                    commands.add(removeRecord(key));
                } else if (hasMembers) {
                    commands.add(setPool(name(state, id), "min_size", wanted));
                }
            }
        });
        return commands;
    }

    static int copies(ClusterState state) {
        return Integer.parseInt(state.records().getOrDefault(COPIES, "3"));
    }

    /**
     * Returns the number of copies for replicated pools. Two hosts get two each, so that either can go on alone.
     *
     * @param hosts the number of working OSDs on each host
     */
    static int copiesFor(Layout layout, Collection<Long> hosts) {
        if (hosts.size() == 2 && layout.copies() > 2) {
            return (int) FailureDomain.HOST_PAIRS.places(hosts);
        }
        return (int) Math.min(layout.copies(), hosts.size() < 2 ? FailureDomain.OSD.places(hosts) : hosts.size());
    }

    private static boolean canAddCopy(ClusterState state) {
        HostWeights weights = HostWeights.of(state);
        int copies = copies(state);
        if (copies
                >= layout(state)
                        .map(layout -> copiesFor(layout, weights.counts()))
                        .orElse(0)) {
            return false;
        }
        // A third host may only be off.
        return weights.hosts().size() != 2
                || copies < 2
                || weights.isComplete()
                        && weights.haveRoom(
                                FailureDomain.HOST_PAIRS, copies + 1, state.rawBytes() / copies * (copies + 1));
    }

    /**
     * Adds one copy at a time. {@code min_size} rises later, because the pool would pause until the copies are whole.
     */
    private static List<ClusterCommand> furtherCopy(ClusterState state) {
        if (!canAddCopy(state)) {
            return List.of();
        }
        int copies = copies(state);
        List<ClusterCommand> commands = new ArrayList<>(List.of(setOption("osd_pool_default_size", copies + 1)));
        for (var entry : state.map().pools().entrySet()) {
            PgPool pool = entry.getValue();
            FailureDomain domain =
                    FailureDomain.of(state.map().crushMap(), pool.crushRule()).orElse(null);
            if (pool.isReplicated() && pool.size() == copies && !pool.has(PoolFlag.NOSIZECHANGE) && domain != null) {
                if (domain.places(hosts(state)) <= copies) {
                    FailureDomain wider = FailureDomain.strongest(new Layout(1, copies), hosts(state));
                    if (wider.equals(FailureDomain.OSD)) {
                        continue;
                    }
                    return setDomain(state, entry.getKey(), wider, copies + 1);
                }
                if (state.actingSizes().getOrDefault(entry.getKey(), 0) < copies) {
                    return List.of();
                }
                commands.add(putRecord(MIN_SIZE + entry.getKey(), 2));
                commands.add(ClusterCommand.of(
                        "osd pool set",
                        "pool",
                        name(state, entry.getKey()),
                        "var",
                        "size",
                        "val",
                        Integer.toString(copies + 1),
                        "keep_min_size",
                        true));
            }
        }
        // A pool may be created with the old default meanwhile, so only a round that finds none ends the step.
        if (commands.size() == 1) {
            commands.add(putRecord(COPIES, copies + 1));
        }
        return commands;
    }

    /** Gives the S3 index and metadata a fourth copy if the data survives three losses. Their min_size stays 2. */
    private static List<ClusterCommand> fourthCopy(ClusterState state) {
        if (layout(state).orElseThrow().m() <= 2 || LayoutPlan.next(state).isPresent()) {
            return List.of();
        }
        Predicate<PgPool> hasPlace = pool -> FailureDomain.of(state.map().crushMap(), pool.crushRule())
                .filter(domain -> domain.equals(FailureDomain.OSD)
                        || domain.equals(FailureDomain.HOST) && hosts(state).size() > 3)
                .isPresent();
        return resizeS3Metadata(state.map(), hasPlace.and(pool -> pool.size() == 3), 4);
    }

    /** Takes that copy back after a change to a code with two parity shards, so that a fourth host can leave. */
    static List<ClusterCommand> withoutFourthCopy(ClusterState state, Layout next) {
        return layout(state).orElseThrow().m() > 2 && next.m() <= 2 && copies(state) == 3
                ? resizeS3Metadata(state.map(), pool -> pool.size() == 4, 3)
                : List.of();
    }

    private static List<ClusterCommand> resizeS3Metadata(OsdMap map, Predicate<PgPool> isWanted, int size) {
        return S3_METADATA.stream()
                .filter(name -> {
                    PgPool pool = map.pool(map.poolId(name));
                    return pool != null && !pool.has(PoolFlag.NOSIZECHANGE) && isWanted.test(pool);
                })
                .map(name -> setPool(name, "size", size))
                .toList();
    }

    private static List<ClusterCommand> failureDomains(ClusterState state) {
        OsdMap map = state.map();
        HostWeights weights = HostWeights.of(state);
        Collection<Long> hosts = weights.counts();
        List<ClusterCommand> commands = new ArrayList<>(defaultRule(state, weights));
        if (!commands.isEmpty()) {
            return commands;
        }
        for (var entry : map.pools().entrySet()) {
            PgPool pool = entry.getValue();
            FailureDomain wanted = FailureDomain.strongest(Layout.of(map, pool), hosts);
            FailureDomain present =
                    FailureDomain.of(map.crushMap(), pool.crushRule()).orElse(wanted);
            // A host has gone for good. The rule gives way, because a pool with too few members cannot even be emptied.
            boolean lacksPlaces = weights.isComplete() && present.places(hosts) < pool.size();
            wanted = lacksPlaces ? FailureDomain.evenly(Layout.of(map, pool), hosts) : wanted;
            if ((lacksPlaces
                            ? isRetired(state, entry.getKey())
                                    || pool.isReplicated() && !wanted.equals(FailureDomain.OSD)
                            : wanted.isStrongerThan(present))
                    && weights.disks() >= pool.size()
                    && weights.haveRoom(wanted, pool.size(), state.rawBytes())
                    && !wanted.name().equals(state.records().get(DOMAIN + entry.getKey()))) {
                Optional<ClusterCommand> preparation = wanted.prepare(
                        state, Medium.of(map.crushMap(), pool.crushRule()), pool.isErasure(), pool.size());
                if (preparation.isPresent()) {
                    return List.of(preparation.get());
                }
                commands.addAll(setDomain(state, entry.getKey(), wanted, pool.size()));
            }
        }
        return commands;
    }

    private static boolean isRetired(ClusterState state, long pool) {
        return LayoutRequest.last(state.map()).stream()
                .anyMatch(
                        request -> LayoutRequest.retiredBy(state.map(), request).contains(name(state, pool)));
    }

    /** Returns the commands that give new pools the strongest rule for the default number of copies. */
    private static List<ClusterCommand> defaultRule(ClusterState state, HostWeights weights) {
        FailureDomain wanted = FailureDomain.strongest(new Layout(1, copies(state) - 1), weights.counts());
        String recorded = state.records().getOrDefault(BY_HOST, "");
        boolean isRecorded = wanted.name().equals(recorded.equals("true") ? FailureDomain.HOST.name() : recorded);
        if (isRecorded
                || wanted.equals(FailureDomain.OSD)
                || !wanted.equals(FailureDomain.HOST) && !weights.isComplete()) {
            return List.of();
        }
        Medium medium = Medium.ofData(state);
        return wanted.prepare(state, medium, false, copies(state))
                .map(List::of)
                .orElseGet(() -> List.of(
                        setOption(
                                "osd_pool_default_crush_rule",
                                wanted.findRule(state.map().crushMap(), medium, false)
                                        .orElseThrow()),
                        setOption(
                                "mon_osd_reporter_subtree_level",
                                weights.hosts().size() >= 3 ? "host" : "osd"),
                        putRecord(BY_HOST, wanted.name())));
    }

    /** Returns the next commands towards another rule for a pool. */
    private static List<ClusterCommand> setDomain(ClusterState state, long id, FailureDomain domain, int size) {
        PgPool pool = Objects.requireNonNull(state.map().pool(id));
        Medium medium = Medium.of(state.map().crushMap(), pool.crushRule());
        return domain.prepare(state, medium, pool.isErasure(), size)
                .map(List::of)
                .orElseGet(() -> List.of(
                        setPool(
                                name(state, id),
                                "crush_rule",
                                domain.ruleName(state.map().crushMap(), medium, pool.isErasure())),
                        putRecord(DOMAIN + id, domain.name())));
    }

    /** Takes the fourth copy of two hosts back when a third one can have a copy of its own. */
    private static List<ClusterCommand> fewerCopies(ClusterState state) {
        HostWeights weights = HostWeights.of(state);
        if (copies(state) < 4
                || weights.hosts().size() < 3
                || !weights.haveRoom(FailureDomain.HOST, 3, state.rawBytes())) {
            return List.of();
        }
        Optional<ClusterCommand> preparation = Stream.of(Medium.values())
                .filter(medium -> state.map().pools().values().stream()
                        .anyMatch(pool -> Medium.of(state.map().crushMap(), pool.crushRule()) == medium))
                .flatMap(medium -> FailureDomain.HOST.prepare(state, medium, false, 3).stream())
                .findFirst();
        if (preparation.isPresent()) {
            return List.of(preparation.get());
        }
        List<ClusterCommand> commands = new ArrayList<>(List.of(setOption("osd_pool_default_size", 3)));
        state.map().pools().forEach((id, pool) -> {
            if (pool.isReplicated()
                    && pool.size() == 4
                    && !pool.has(PoolFlag.NOSIZECHANGE)
                    && FailureDomain.of(state.map().crushMap(), pool.crushRule())
                            .isPresent()) {
                commands.addAll(setDomain(state, id, FailureDomain.HOST, 3));
                commands.add(setPool(name(state, id), "size", 3));
            }
        });
        commands.add(putRecord(COPIES, 3));
        return commands;
    }

    /** Creates the handoff pool beside an erasure-coded data pool, once new pools get a rule that fits. */
    private static List<ClusterCommand> handoffPool(ClusterState state) {
        OsdMap map = state.map();
        PgPool data = map.pool(map.poolId(S3Pools.defaultDataPool(map)));
        PgPool handoff = map.pool(map.poolId(S3Pools.HANDOFF));
        if (data == null || !data.isErasure()) {
            return List.of();
        }
        if (handoff == null) {
            return List.of(ClusterCommand.of(
                    "osd pool create", "pool", S3Pools.HANDOFF, "pg_num", FIRST_PGS, "pg_num_min", FIRST_PGS));
        }
        if (handoff.applications().isEmpty()) {
            return List.of(ClusterCommand.of("osd pool application enable", "pool", S3Pools.HANDOFF, "app", "rgw"));
        }
        return data.has(PoolFlag.NODELETE) && !handoff.has(PoolFlag.NODELETE)
                ? List.of(setPool(S3Pools.HANDOFF, "nodelete", true))
                : List.of();
    }

    /** Returns the number of copies or shards from which an object of a pool can be read. */
    static int needed(OsdMap map, PgPool pool) {
        return pool.isErasure() ? map.dataShards(pool) : 1;
    }

    static String name(ClusterState state, long pool) {
        return Objects.requireNonNull(state.map().poolName(pool));
    }

    /** Returns a warning if a pool needs more working hosts than the cluster has. */
    public static Optional<String> unplaceable(ClusterState state) {
        int needed = state.map().pools().values().stream()
                .mapToInt(pool -> FailureDomain.of(state.map().crushMap(), pool.crushRule())
                        .map(domain -> Math.ceilDiv(pool.size(), domain.perHost()))
                        .orElse(0))
                .max()
                .orElse(0);
        return needed > hosts(state).size()
                ? Optional.of(
                        "full redundancy needs " + needed + " machines: start an absent one, or let a new one join")
                : Optional.empty();
    }

    /** Returns the number of disks that a further host needs, because a pool will put that many shards on it. */
    public static int disksOfFurtherHost(ClusterState state) {
        int hosts = hosts(state).size() + 1;
        return state.map().pools().values().stream()
                .filter(pool -> pool.isErasure()
                        && FailureDomain.of(state.map().crushMap(), pool.crushRule())
                                .filter(domain -> !domain.equals(FailureDomain.OSD))
                                .isPresent())
                .mapToInt(pool -> Math.ceilDiv(pool.size(), hosts))
                .reduce(1, Math::max);
    }

    private static Collection<Long> hosts(ClusterState state) {
        return HostWeights.of(state).counts();
    }
}

package io.spirula.mgr.plan;

import static io.spirula.mgr.plan.ClusterCommand.putRecord;
import static io.spirula.mgr.plan.ClusterCommand.removeRecord;
import static io.spirula.mgr.plan.ClusterCommand.setOption;
import static io.spirula.mgr.plan.ClusterCommand.setPool;

import io.spirula.common.deployment.S3Pools;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.crush.CrushMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Creates the pools of a new cluster, and adds redundancy to all pools as disks and hosts are added. Never lowers a
 * pool's size, {@code min_size} or failure domain. All commands can be repeated.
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

    /** The record that exists once new pools get the host as their failure domain. */
    private static final String BY_HOST = "by-host";

    /** The records with the last failure domain that each pool has got, so that an operator can take it back. */
    private static final String DOMAIN = "failure-domain/";

    private static final int FIRST_PGS = 8;

    /** The pools that must survive the same losses as the S3 data. */
    static final List<String> S3_METADATA = List.of(S3Pools.META, S3Pools.INDEX);

    private PoolPlan() {}

    /** Returns the cluster's layout, or nothing unless a server has completed the creation of the cluster. */
    public static Optional<Layout> layout(ClusterState state) {
        return Optional.ofNullable(state.records().get(LAYOUT)).map(Layout::parse);
    }

    /** Returns the steps that complete a new cluster. The commands of one step can run at the same time. */
    public static List<List<ClusterCommand>> creation(Layout layout, int disks) {
        int copies = Math.min(disks, layout.copies());
        List<ClusterCommand> settings = new ArrayList<>(List.of(
                setOption("osd_pool_default_size", copies),
                setOption("mon_osd_reporter_subtree_level", "osd"),
                putRecord(COPIES, copies),
                ClusterCommand.of("mgr module enable", "module", "dashboard")));
        if (layout.isErasure()) {
            settings.add(setProfile(layout));
        }
        Map<String, Integer> pgNums = new LinkedHashMap<>(S3Pools.pgNums());
        pgNums.put(RBD, FIRST_PGS);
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
                        "pool_type",
                        "erasure",
                        "erasure_code_profile",
                        profileName(layout)));
            } else {
                // The autoscaler would give even an empty pool 32 PGs, each of which costs memory.
                int least = List.of(S3Pools.DATA, S3Pools.INDEX, RBD).contains(pool) ? pgNum : 1;
                pools.add(ClusterCommand.of("osd pool create", "pool", pool, "pg_num", least, "pg_num_min", least));
            }
            properties.add(ClusterCommand.of(
                    "osd pool application enable", "pool", pool, "app", pool.equals(RBD) ? "rbd" : "rgw"));
        });
        return List.of(settings, pools, properties, List.of(putRecord(LAYOUT, layout)));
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
                        failureDomains(state))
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

    private static boolean canAddCopy(ClusterState state) {
        Collection<Long> hosts = hosts(state);
        long places = state.records().containsKey(BY_HOST)
                ? hosts.size()
                : hosts.stream().mapToLong(osds -> osds).sum();
        return copies(state)
                < Math.min(places, layout(state).map(Layout::copies).orElse(0));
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
            boolean fits = FailureDomain.of(state.map().crushMap(), pool.crushRule())
                    .filter(domain ->
                            domain == FailureDomain.OSD || hosts(state).size() > copies)
                    .isPresent();
            if (pool.isReplicated() && pool.size() == copies && !pool.has(PoolFlag.NOSIZECHANGE) && fits) {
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
        OsdMap map = state.map();
        return S3_METADATA.stream()
                .filter(name -> {
                    PgPool pool = map.pool(map.poolId(name));
                    return layout(state).orElseThrow().m() > 2
                            && pool != null
                            && pool.size() == 3
                            && !pool.has(PoolFlag.NOSIZECHANGE)
                            && FailureDomain.of(map.crushMap(), pool.crushRule())
                                    .filter(domain -> domain == FailureDomain.OSD
                                            || hosts(state).size() > 3)
                                    .isPresent();
                })
                .map(name -> setPool(name, "size", 4))
                .toList();
    }

    private static List<ClusterCommand> failureDomains(ClusterState state) {
        OsdMap map = state.map();
        CrushMap crush = map.crushMap();
        HostWeights weights = HostWeights.of(state);
        Collection<Long> hosts = weights.counts();
        List<ClusterCommand> commands = new ArrayList<>();
        if (hosts.size() >= Math.max(2, copies(state)) && !state.records().containsKey(BY_HOST)) {
            Optional<Integer> rule = FailureDomain.HOST.findRule(crush, false);
            if (rule.isEmpty()) {
                return List.of(FailureDomain.HOST.addRule(map, false));
            }
            commands.add(setOption("osd_pool_default_crush_rule", rule.get()));
            if (hosts.size() >= 3) {
                commands.add(setOption("mon_osd_reporter_subtree_level", "host"));
            }
            commands.add(putRecord(BY_HOST, true));
        }
        for (var entry : map.pools().entrySet()) {
            PgPool pool = entry.getValue();
            FailureDomain wanted = FailureDomain.strongest(Layout.of(map, pool), hosts);
            if (FailureDomain.of(crush, pool.crushRule()).orElse(wanted).compareTo(wanted) < 0
                    && weights.haveRoom(wanted, pool.size(), state.rawBytes())
                    && !wanted.name().equals(state.records().get(DOMAIN + entry.getKey()))) {
                Optional<Integer> rule = wanted.findRule(crush, pool.isErasure());
                if (rule.isEmpty()) {
                    return List.of(wanted.addRule(map, pool.isErasure()));
                }
                Optional<ClusterCommand> tries =
                        FailureDomain.raiseTries(map, rule.get(), weights.tries(wanted, pool.size()));
                if (tries.isPresent()) {
                    return List.of(tries.get());
                }
                commands.add(
                        setPool(name(state, entry.getKey()), "crush_rule", String.valueOf(crush.ruleName(rule.get()))));
                commands.add(putRecord(DOMAIN + entry.getKey(), wanted));
            }
        }
        return commands;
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
                .filter(pool -> FailureDomain.of(state.map().crushMap(), pool.crushRule())
                        .equals(Optional.of(FailureDomain.HOST)))
                .mapToInt(PgPool::size)
                .max()
                .orElse(0);
        return needed > hosts(state).size()
                ? Optional.of(
                        "full redundancy needs " + needed + " machines: start an absent one, or let a new one join")
                : Optional.empty();
    }

    /** Returns whether a further host needs two disks, because a pool will put two shards on it. */
    public static boolean needsPairOfDisks(ClusterState state) {
        int hosts = hosts(state).size() + 1;
        return state.map().pools().values().stream()
                .anyMatch(pool -> hosts < pool.size()
                        && FailureDomain.of(state.map().crushMap(), pool.crushRule())
                                .equals(Optional.of(FailureDomain.HOST_PAIRS)));
    }

    private static Collection<Long> hosts(ClusterState state) {
        return HostWeights.of(state).counts();
    }
}

package io.spirula.mgr.plan;

import io.spirula.common.config.ConfigException;
import io.spirula.common.deployment.S3Pools;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Chooses and creates the pool for another layout of the S3 data. All commands can be repeated.
 *
 * @param pool the pool that has the data afterwards. It is the present one if that only needs further copies.
 */
public record LayoutPlan(ClusterState state, Layout layout, String pool) {
    /** The record with the layout of a change that has begun and not ended. */
    private static final String NEXT = "next-layout";

    /** The records of the layouts that {@code --layout} may still name, because a service keeps its options. */
    private static final String KNOWN = "known-layout/";

    /**
     * Returns the plan for a layout.
     *
     * @throws ConfigException if the cluster cannot hold the layout, or would lose much of its protection
     */
    public static LayoutPlan of(ClusterState state, Layout layout) {
        OsdMap map = state.map();
        String name = S3Pools.defaultDataPool(map);
        PgPool data = map.pool(map.poolId(name));
        Optional<FailureDomain> domain =
                data == null ? Optional.empty() : FailureDomain.of(map.crushMap(), data.crushRule());
        if (data == null || domain.isEmpty() || PoolPlan.layout(state).isEmpty()) {
            throw new ConfigException(
                    "no server manages the pool " + name + ": use 'radosgw-admin zone placement migrate'");
        }
        Layout present = Layout.of(map, data);
        List<Long> hosts = HostWeights.of(state).counts();
        long disks = hosts.stream().mapToLong(osds -> osds).sum();
        if (disks < layout.size()) {
            throw new ConfigException(
                    "the layout " + layout + " needs " + layout.size() + " disks, and " + disks + " are working");
        }
        if (layout.m() < Math.min(2, present.m())) {
            throw new ConfigException("the layout " + layout + " survives fewer lost disks than " + present);
        }
        if (present.m() > 0
                && domain.get() != FailureDomain.OSD
                && FailureDomain.strongest(layout, hosts) == FailureDomain.OSD) {
            String pairs = layout.isErasure()
                    ? ", or " + Math.max(3, Math.ceilDiv(layout.size(), 2)) + " with two disks each"
                    : "";
            throw new ConfigException("to survive the loss of a machine as now, the layout " + layout + " needs "
                    + layout.size() + " machines" + pairs);
        }
        boolean getsCopies = !present.isErasure() && !layout.isErasure() && data.size() == PoolPlan.copies(state);
        if (present.equals(layout) || getsCopies) {
            return new LayoutPlan(state, layout, name);
        }
        String pool = S3Pools.DATA + "." + layout.toString().replaceAll("[+=]", "-");
        PgPool existing = map.pool(map.poolId(pool));
        if (existing != null && !Layout.of(map, existing).equals(layout)) {
            throw new ConfigException("the pool " + pool + " exists with the layout " + Layout.of(map, existing));
        }
        return new LayoutPlan(state, layout, pool);
    }

    /** Returns whether the cluster has, had or is getting a layout. */
    public static boolean hasHad(ClusterState state, Layout layout) {
        return PoolPlan.layout(state).equals(Optional.of(layout))
                || state.records().containsKey(KNOWN + layout);
    }

    /** Returns a warning while some data may still have an earlier layout. */
    public static Optional<String> unfinished(ClusterState state) {
        return Optional.ofNullable(state.records().get(NEXT))
                .map(next -> "the change to " + next
                        + " has not ended: if 'spirula change-layout' has stopped, run it again");
    }

    private FailureDomain domain() {
        return FailureDomain.strongest(layout, HostWeights.of(state).counts());
    }

    /** Returns a sentence about the loss of a machine with this layout. */
    public String describe() {
        return "with the layout " + layout + ", S3 "
                + switch (layout.m() == 0 ? FailureDomain.OSD : domain()) {
                    case OSD -> "survives NO loss of a machine";
                    case HOST_PAIRS ->
                        layout.m() > 2
                                ? "keeps serving without one machine"
                                : "keeps its data without one machine, but pauses";
                    case HOST -> "has each copy or shard on another machine";
                };
    }

    /** Returns the next commands towards the pool, or none if it exists. The state must be read again after them. */
    public List<ClusterCommand> creation() {
        OsdMap map = state.map();
        if (map.poolId(pool) >= 0) {
            return List.of();
        }
        Optional<Integer> rule = domain().findRule(map.crushMap(), layout.isErasure());
        if (rule.isEmpty()) {
            return List.of(domain().addRule(map, layout.isErasure()));
        }
        Optional<ClusterCommand> tries =
                FailureDomain.raiseTries(map, rule.get(), HostWeights.of(state).tries(domain(), layout.size()));
        if (tries.isPresent()) {
            return List.of(tries.get());
        }
        String ruleName = String.valueOf(map.crushMap().ruleName(rule.get()));
        int pgNum = Objects.requireNonNull(S3Pools.pgNums().get(S3Pools.DATA));
        if (!layout.isErasure()) {
            return List.of(ClusterCommand.of(
                    "osd pool create",
                    "pool",
                    pool,
                    "pg_num",
                    pgNum,
                    "pool_type",
                    "replicated",
                    "rule",
                    ruleName,
                    "size",
                    layout.size()));
        }
        return List.of(
                PoolPlan.setProfile(layout),
                ClusterCommand.of(
                        "osd pool create",
                        "pool",
                        pool,
                        "pg_num",
                        pgNum,
                        "pool_type",
                        "erasure",
                        "erasure_code_profile",
                        PoolPlan.profileName(layout),
                        "rule",
                        ruleName));
    }

    /** Returns the commands that prepare the pool, and record the start of the change. */
    public List<ClusterCommand> beginning() {
        List<ClusterCommand> commands = inheritance();
        commands.add(ClusterCommand.putRecord(KNOWN + PoolPlan.layout(state).orElseThrow(), true));
        commands.add(ClusterCommand.putRecord(KNOWN + layout, true));
        commands.add(ClusterCommand.putRecord(NEXT, layout));
        return commands;
    }

    /** Returns the commands that give the pool the compression and the quotas that are set on the present one. */
    private List<ClusterCommand> inheritance() {
        List<ClusterCommand> commands = new ArrayList<>();
        String name = S3Pools.defaultDataPool(state.map());
        if (name.equals(pool)) {
            return commands;
        }
        PgPool present = Objects.requireNonNull(state.map().pool(state.map().poolId(name)));
        for (String option : PoolOptions.KEYS) {
            Object value = present.options().value(option);
            if (option.startsWith("compression_") && value != null) {
                commands.add(ClusterCommand.of("osd pool set", "pool", pool, "var", option, "val", value.toString()));
            }
        }
        new TreeMap<>(Map.of("max_bytes", present.quotaMaxBytes(), "max_objects", present.quotaMaxObjects()))
                .forEach((field, quota) -> {
                    if (quota > 0) {
                        commands.add(ClusterCommand.of(
                                "osd pool set-quota", "pool", pool, "field", field, "val", quota.toString()));
                    }
                });
        return commands;
    }

    /** Returns the commands after the move. Only then does {@link PoolPlan} add copies, when the old pool is empty. */
    public List<ClusterCommand> completion() {
        return List.of(ClusterCommand.putRecord(PoolPlan.LAYOUT, layout), ClusterCommand.removeRecord(NEXT));
    }

    /** Returns the factor by which a pool will grow, because {@link PoolPlan} gives it further copies. */
    public double growth(String name) {
        PgPool other = state.map().pool(state.map().poolId(name));
        boolean isEmptied = name.startsWith(S3Pools.DATA) && !name.equals(pool);
        if (other == null || isEmptied || !other.isReplicated() || other.size() != PoolPlan.copies(state)) {
            return 1;
        }
        return Math.max(1, (PoolPlan.S3_METADATA.contains(name) ? layout.m() + 1.0 : layout.copies()) / other.size());
    }
}

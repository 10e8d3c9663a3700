package io.spirula.mgr.plan;

import static io.spirula.mgr.plan.ClusterCommand.putRecord;
import static io.spirula.mgr.plan.ClusterCommand.removeRecord;
import static java.util.Objects.requireNonNull;

import io.spirula.common.config.ConfigException;
import io.spirula.common.deployment.LayoutRequest;
import io.spirula.common.deployment.S3Pools;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.maps.pool.PoolOptions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The steps towards another layout of the S3 data: the manager creates its pool, the gateways move the data, and the
 * manager deletes the old pool. All commands can be repeated.
 *
 * @param pool the pool that has the data afterwards. It is the present one if that only needs further copies.
 */
public record LayoutPlan(ClusterState state, Layout layout, String pool) {
    /** The record with the layout of a change that has begun and not ended. */
    private static final String NEXT = "next-layout";

    /** The records of the layouts that {@code --layout} may still name, because a service keeps its options. */
    private static final String KNOWN = "known-layout/";

    /** The record that exists unless the layout is pinned. It has the number of hosts at the manager's last choice. */
    static final String AUTO = "auto-layout";

    /** The gain in space for which the manager moves all data if only disks have been added. */
    private static final double WORTH_A_MOVE = 1.1;

    /** The part of a new layout's space that the data may fill, which is the default backfillfull ratio. */
    static final double FULLEST = 0.9;

    /**
     * Returns the plan for a layout.
     *
     * @throws ConfigException if the cluster cannot hold the layout, or would lose much of its protection
     */
    public static LayoutPlan of(ClusterState state, Layout layout) {
        OsdMap map = state.map();
        String name = S3Pools.defaultDataPool(map);
        if (!isManaged(state)) {
            throw new ConfigException(
                    "no server manages the pool " + name + ": use 'radosgw-admin zone placement migrate'");
        }
        PgPool data = requireNonNull(map.pool(map.poolId(name)));
        Layout present = Layout.of(map, data);
        HostWeights weights = HostWeights.of(state);
        if (layout.m() < Math.min(2, present.m())) {
            throw new ConfigException("the layout " + layout + " survives fewer lost disks than " + present);
        }
        if (layout.isErasure() && weights.disks() < layout.size()) {
            throw new ConfigException("the layout " + layout + " needs " + layout.size() + " disks, and "
                    + weights.disks() + " are working" + fitting(weights));
        }
        if (layout.isErasure() && !LayoutChoice.protects(weights, layout)) {
            int hosts = Math.ceilDiv(layout.size(), layout.m());
            throw new ConfigException("to survive the loss of a machine, the layout " + layout + " needs "
                    + layout.size() + " machines, or " + hosts + " with " + Math.ceilDiv(layout.size(), hosts)
                    + " disks each" + fitting(weights));
        }
        boolean getsCopies = !present.isErasure() && !layout.isErasure() && data.size() == PoolPlan.copies(state);
        if (present.equals(layout) || getsCopies) {
            return new LayoutPlan(state, layout, name);
        }
        String pool = S3Pools.DATA + "." + layout.toString().replaceAll("[+=]", "-");
        PgPool existing = map.pool(map.poolId(pool));
        if (existing != null
                && (layout.isErasure() || existing.isErasure())
                && !Layout.of(map, existing).equals(layout)) {
            throw new ConfigException("the pool " + pool + " exists with the layout " + Layout.of(map, existing));
        }
        return new LayoutPlan(state, layout, pool);
    }

    /** Returns the end of a refusal, which names the layouts with the most space for each number of data shards. */
    private static String fitting(HostWeights weights) {
        Map<Integer, Layout> codes = new TreeMap<>();
        LayoutChoice.codes(weights, 24).forEach(code -> codes.putIfAbsent(code.k(), code));
        return Stream.concat(Stream.of(Layout.THREE_COPIES), codes.values().stream())
                .filter(layout -> layout.k() <= 16 && layout.m() <= 8)
                .map(Layout::toString)
                .collect(Collectors.joining(", ", "; these fit: ", ""));
    }

    /** Returns the end of a refusal for a new cluster of one host. */
    public static String fitting(int disks) {
        return fitting(new HostWeights(List.of(Collections.nCopies(disks, 1L)), disks));
    }

    /** Returns whether the pool of the S3 data is one that these plans have made, with one of their rules. */
    public static boolean isManaged(ClusterState state) {
        OsdMap map = state.map();
        String name = S3Pools.defaultDataPool(map);
        PgPool data = map.pool(map.poolId(name));
        return data != null
                && isOwn(name)
                && PoolPlan.layout(state).isPresent()
                && FailureDomain.of(map.crushMap(), data.crushRule()).isPresent();
    }

    private static boolean isOwn(String pool) {
        return pool.matches(Pattern.quote(S3Pools.DATA) + "(\\.(copies|[0-9]+)-[0-9])?");
    }

    public static boolean isPinned(ClusterState state) {
        return !state.records().containsKey(AUTO);
    }

    /** Returns the layout of a change that has not ended. */
    public static Optional<Layout> next(ClusterState state) {
        return Optional.ofNullable(state.records().get(NEXT)).map(Layout::parse);
    }

    /** Returns the layout that the cluster has, or is getting. */
    public static Optional<Layout> wanted(ClusterState state) {
        return next(state).or(() -> PoolPlan.layout(state));
    }

    /**
     * Returns a layout that is worth moving the data for: the present one lacks protection, has less space, or cannot
     * heal. Returns nothing while a disk is missing, and if the data would not fit.
     *
     * @param storedBytes the size of the S3 data
     */
    public static Optional<LayoutChoice> improvement(ClusterState state, long storedBytes) {
        return isManaged(state) && HostWeights.of(state).isComplete()
                ? Optional.of(LayoutChoice.of(state)).filter(best -> isImprovement(state, best, storedBytes))
                : Optional.empty();
    }

    private static boolean isImprovement(ClusterState state, LayoutChoice best, long storedBytes) {
        HostWeights weights = HostWeights.of(state);
        if (!weights.isComplete() || weights.disks() == 0) {
            return false;
        }
        Layout layout = wanted(state).orElseThrow();
        LayoutChoice present = LayoutChoice.rate(weights, layout);
        boolean hasSameHosts =
                Integer.toString(weights.hosts().size()).equals(state.records().get(AUTO));
        boolean isBetter = !LayoutChoice.protects(weights, layout)
                || layout.size() > NodePlan.widestLayout(state)
                || next(state).isEmpty()
                        && (best.bytes() > present.bytes() * (hasSameHosts ? WORTH_A_MOVE : LayoutChoice.SAME)
                                || best.heals()
                                        && !present.heals()
                                        && best.bytes() * LayoutChoice.SAME >= present.bytes());
        return isBetter && !best.layout().equals(layout) && hasRoom(state, best, storedBytes);
    }

    private static boolean hasRoom(ClusterState state, LayoutChoice choice, long storedBytes) {
        return lackingBytes(state, choice.layout(), storedBytes) <= 0;
    }

    /** Returns the bytes of S3 data that a layout could not hold beside the other pools. */
    public static long lackingBytes(ClusterState state, Layout layout, long storedBytes) {
        Layout present = wanted(state).orElse(layout);
        double others = Math.max(0, state.rawBytes() - (double) storedBytes * present.size() / present.k())
                * Math.max(1, (double) layout.copies() / PoolPlan.copies(state));
        return (long) (storedBytes
                + others * layout.k() / layout.size()
                - FULLEST * LayoutChoice.rate(HostWeights.of(state), layout).bytes());
    }

    /** Returns the commands with which an operator pins a layout. */
    public static List<ClusterCommand> pin(ClusterState state, Layout layout) {
        return List.of(
                removeRecord(AUTO),
                putRecord(KNOWN + PoolPlan.layout(state).orElseThrow(), true),
                putRecord(KNOWN + layout, true),
                putRecord(NEXT, layout));
    }

    /** Returns the commands with which an operator leaves the choice to the manager. */
    public static List<ClusterCommand> unpin(ClusterState state) {
        return List.of(putRecord(KNOWN + PoolPlan.layout(state).orElseThrow(), true), putRecord(AUTO, 0));
    }

    /** Returns the commands with which the manager begins a change. */
    public static List<ClusterCommand> choose(ClusterState state, Layout layout) {
        return List.of(
                putRecord(NEXT, layout),
                putRecord(AUTO, HostWeights.of(state).hosts().size()));
    }

    /** Returns the command that makes old data stay where it is for now, or move again. */
    public static ClusterCommand pause(boolean isPaused) {
        return isPaused
                ? tag(S3Pools.CONTROL, LayoutRequest.PAUSED_KEY, true)
                : untag(S3Pools.CONTROL, LayoutRequest.PAUSED_KEY);
    }

    static ClusterCommand tag(String pool, String key, Object value) {
        return ClusterCommand.of(
                "osd pool application set", "pool", pool, "app", "rgw", "key", key, "value", value.toString());
    }

    private static ClusterCommand untag(String pool, String key) {
        return ClusterCommand.of("osd pool application rm", "pool", pool, "app", "rgw", "key", key);
    }

    /** Returns whether an operator has ever pinned a layout, or has changed from it. */
    public static boolean hasHad(ClusterState state, Layout layout) {
        return isPinned(state) && PoolPlan.layout(state).equals(Optional.of(layout))
                || state.records().containsKey(KNOWN + layout);
    }

    /** Returns sentences about the layout: why the cluster has it, a change that has not ended, and a better one. */
    public static List<String> describe(ClusterState state) {
        if (!isManaged(state)) {
            return List.of();
        }
        Layout layout = wanted(state).orElseThrow();
        LayoutChoice best = LayoutChoice.of(state);
        List<String> lines = new ArrayList<>();
        if (isPinned(state)) {
            lines.add(layout + " is pinned");
            if (isImprovement(state, best, 0)) {
                lines.add(best.layout() + " would be better: " + best.reason()
                        + "; 'spirula change-layout DISK auto' lets the manager choose");
            }
        } else if (!HostWeights.of(state).isComplete()) {
            lines.add(layout + ", which the manager keeps while disks are missing");
        } else if (best.layout().equals(layout)) {
            boolean areIndependent =
                    Set.copyOf(state.devices().values()).size() == state.disks().size();
            lines.add(layout
                    + (areIndependent
                            ? ", chosen because " + best.reason()
                            : ", chosen as if each directory had a drive of its own"));
        } else if (isImprovement(state, best, 0)) {
            lines.add(layout + "; the manager changes to " + best.layout()
                    + " when the disks have settled, if the data fits");
        } else {
            lines.add(layout + ", which the manager keeps until a change is worth moving all data");
        }
        if (next(state).isPresent()) {
            lines.add(
                    LayoutRequest.isPaused(state.map())
                            ? "old data waits for 'spirula change-layout DISK --resume'"
                            : "old data is moving to " + layout + " in the background");
        }
        return lines;
    }

    /**
     * Returns the next commands of the change, or none while the gateways move the data. The state must be read again
     * after them.
     *
     * @param isEmpty tells whether the PGs of a pool have reported that they have no object
     */
    public List<ClusterCommand> next(LongPredicate isEmpty) {
        OsdMap map = state.map();
        PgPool target = map.pool(map.poolId(pool));
        Optional<LayoutRequest> last = LayoutRequest.last(map);
        if (target == null) {
            return creation();
        }
        if (LayoutRequest.pending(map).isPresent()) {
            return last.orElseThrow().pool().equals(pool) ? List.of() : request(last);
        }
        if (!S3Pools.defaultDataPool(map).equals(pool)) {
            return request(last);
        }
        List<String> retired =
                last.map(done -> LayoutRequest.retiredBy(map, done)).orElse(List.of());
        if (retired.isEmpty()) {
            // Only now does PoolPlan add copies, because the old pool has given its space back.
            return Stream.concat(
                            PoolPlan.withoutFourthCopy(state, layout).stream(),
                            Stream.of(putRecord(PoolPlan.LAYOUT, layout), removeRecord(NEXT)))
                    .toList();
        }
        return retired.stream()
                .filter(name -> !name.equals(pool) && isOwn(name) && isEmpty.test(map.poolId(name)))
                .flatMap(name -> Stream.of(
                        ClusterCommand.setPool(name, "nodelete", false),
                        ClusterCommand.of(
                                "osd pool rm", "pool", name, "pool2", name, "yes_i_really_really_mean_it", true)))
                .toList();
    }

    private List<ClusterCommand> creation() {
        HostWeights weights = HostWeights.of(state);
        int size = layout.isErasure() ? layout.size() : PoolPlan.copies(state);
        FailureDomain domain = FailureDomain.strongest(new Layout(layout.k(), size - layout.k()), weights.counts());
        Optional<ClusterCommand> preparation = domain.prepare(state, Medium.ofData(state), layout.isErasure(), size);
        if (preparation.isPresent()) {
            return List.of(preparation.get());
        }
        int pgNum = PoolPlan.dataPgs(size, weights.disks());
        ClusterCommand create = ClusterCommand.of(
                "osd pool create",
                "pool",
                pool,
                "pg_num",
                pgNum,
                "pg_num_min",
                pgNum,
                "pool_type",
                layout.isErasure() ? "erasure" : "replicated",
                "rule",
                domain.ruleName(state.map().crushMap(), Medium.ofData(state), layout.isErasure()),
                layout.isErasure() ? "erasure_code_profile" : "size",
                layout.isErasure() ? PoolPlan.profileName(layout) : size);
        return layout.isErasure() ? List.of(PoolPlan.setProfile(layout), create) : List.of(create);
    }

    /** Returns the commands that prepare the pool, retire the others, and only then tell the gateways. */
    private List<ClusterCommand> request(Optional<LayoutRequest> last) {
        OsdMap map = state.map();
        var request = new LayoutRequest(last.map(LayoutRequest::number).orElse(0L) + 1, pool);
        List<ClusterCommand> commands = new ArrayList<>(List.of(
                ClusterCommand.of("osd pool application enable", "pool", pool, "app", "rgw"),
                untag(pool, LayoutRequest.RETIRED_KEY)));
        commands.addAll(inheritance());
        Stream.concat(
                        Stream.of(S3Pools.defaultDataPool(map)),
                        LayoutRequest.pending(map).map(LayoutRequest::pool).stream())
                .filter(name -> !name.equals(pool) && isOwn(name) && map.poolId(name) >= 0)
                .distinct()
                .forEach(name -> commands.add(tag(name, LayoutRequest.RETIRED_KEY, request.number())));
        commands.add(tag(S3Pools.CONTROL, LayoutRequest.KEY, request));
        return commands;
    }

    /** Returns the commands that give the data pool more PGs, if disks have been added and all of them work. */
    public static List<ClusterCommand> morePgs(ClusterState state) {
        if (!isManaged(state) || !HostWeights.of(state).isComplete()) {
            return List.of();
        }
        String name = S3Pools.defaultDataPool(state.map());
        PgPool data = requireNonNull(state.map().pool(state.map().poolId(name)));
        int wanted = PoolPlan.dataPgs(data.size(), HostWeights.of(state).disks());
        boolean isAutomatic = PgPool.AUTOSCALE_MODES.get(data.autoscaleMode()).equals("on");
        return !isAutomatic || data.has(PoolFlag.NOPGCHANGE) || data.pgNumTarget() >= wanted
                ? List.of()
                : List.of(
                        ClusterCommand.setPool(name, "pg_num", wanted),
                        ClusterCommand.setPool(name, "pg_num_min", wanted));
    }

    /** Returns the commands that give the pool the compression, the quotas and the protection of the present one. */
    private List<ClusterCommand> inheritance() {
        List<ClusterCommand> commands = new ArrayList<>();
        String name = S3Pools.defaultDataPool(state.map());
        if (name.equals(pool)) {
            return commands;
        }
        PgPool present = requireNonNull(state.map().pool(state.map().poolId(name)));
        for (String option : PoolOptions.KEYS) {
            Object value = present.options().value(option);
            if (option.startsWith("compression_") && value != null) {
                commands.add(ClusterCommand.of("osd pool set", "pool", pool, "var", option, "val", value.toString()));
            }
        }
        if (present.has(PoolFlag.NODELETE)) {
            commands.add(ClusterCommand.setPool(pool, "nodelete", true));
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
}

package io.spirula.mgr.plan;

import static io.spirula.mgr.plan.ClusterCommand.putRecord;
import static io.spirula.mgr.plan.ClusterCommand.removeRecord;
import static io.spirula.mgr.plan.ClusterCommand.setPool;
import static java.util.Objects.requireNonNull;

import io.spirula.common.deployment.S3Pools;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.mgrlink.MonitorStateSnapshot;
import io.spirula.crush.CrushEditor;
import io.spirula.crush.CrushMap;
import io.spirula.crush.CrushReclassifier;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives the hard disks of a cluster its bulk data, and keeps its SSDs for the metadata. Bulk pools get rules for the
 * class {@code hdd}. Metadata pools get rules for all disks, within which {@link SsdPlacement} prefers the SSDs. All
 * commands can be repeated.
 */
public final class MediaPlan {
    /** The records of the pools that have got their medium, so that an operator can take it back. */
    private static final String POOLS = "medium/";

    /** The record that exists while bulk data is kept off the SSDs. */
    private static final String SEPARATE = "separate-media";

    private static final String SSD = "ssd";

    /** The factor by which hard disks must be larger to get the data, although all disks would protect it better. */
    private static final int DWARFED = 4;

    /** The factor by which SSDs must be larger to get bulk data again. */
    private static final int OUTGROWN = 2;

    private MediaPlan() {}

    static boolean areSeparate(ClusterState state) {
        return state.records().containsKey(SEPARATE);
    }

    /** Returns whether an OSD is an SSD that is kept for the metadata. */
    static boolean isKeptForMetadata(ClusterState state, int osd) {
        return areSeparate(state) && isSsd(state.map().crushMap(), osd);
    }

    private static boolean isSsd(CrushMap crush, int osd) {
        return SSD.equals(crush.itemClass(osd)) || "nvme".equals(crush.itemClass(osd));
    }

    static boolean prefersSsds(ClusterState state, long id) {
        return prefersSsds(state.map(), id, state.records().get(POOLS + id));
    }

    /** Returns whether {@link SsdPlacement} maps the PGs of a pool, and not the balancer. */
    public static boolean prefersSsds(MonitorStateSnapshot cluster, long id) {
        Bytes record = cluster.store().get(ClusterState.RECORDS + POOLS + id);
        return record != null && prefersSsds(cluster.osdMap(), id, record.utf8());
    }

    private static boolean prefersSsds(OsdMap map, long id, @Nullable String record) {
        PgPool pool = map.pool(id);
        return pool != null
                && SSD.equals(record)
                && FailureDomain.of(map.crushMap(), pool.crushRule()).isPresent()
                && Medium.of(map.crushMap(), pool.crushRule()) == Medium.ANY;
    }

    /** Returns the commands that correct the class of an OSD. A new one sets its own when it starts. */
    public static List<ClusterCommand> reclassify(ClusterState state, int osd, String medium) {
        return state.map().crushMap().itemClass(osd) == null ? List.of() : classify(state, osd, medium);
    }

    /** Returns the commands that give an OSD a class. */
    public static List<ClusterCommand> classify(ClusterState state, int osd, String medium) {
        List<String> ids = List.of("osd." + osd);
        return medium.equals(state.map().crushMap().itemClass(osd))
                ? List.of()
                : List.of(
                        ClusterCommand.of("osd crush rm-device-class", "ids", ids),
                        ClusterCommand.of("osd crush set-device-class", "class", medium, "ids", ids));
    }

    /** Returns the number of working disks for bulk data. */
    public static int dataDisks(ClusterState state) {
        return HostWeights.of(state).disks();
    }

    private static List<Integer> weighted(ClusterState state) {
        CrushMap crush = state.map().crushMap();
        Integer root = crush.itemId(FailureDomain.ROOT);
        return root == null
                ? List.of()
                : crush.leaves(root).stream()
                        .filter(osd -> state.weightOf(osd) > 0)
                        .toList();
    }

    private static long ssdWeight(ClusterState state) {
        return weighted(state).stream()
                .filter(osd -> isSsd(state.map().crushMap(), osd))
                .mapToLong(state::weightOf)
                .sum();
    }

    /** Returns whether there are only SSDs and hard disks, and the latter can protect the data by themselves. */
    static boolean suitsSeparation(ClusterState state) {
        long ssds = ssdWeight(state);
        if (ssds == 0) {
            return false;
        }
        HostWeights all = HostWeights.of(state, Medium.ANY);
        HostWeights hard = HostWeights.of(state, Medium.HARD_DISKS);
        return all.isComplete() && hard.total() + ssds == all.total() && hard.total() >= ssds && protect(hard, all);
    }

    /** Returns whether the hard disks survive the same losses as all disks, or some loss if the SSDs are small. */
    private static boolean protect(HostWeights hard, HostWeights all) {
        int needed = hard.total() >= DWARFED * (all.total() - hard.total()) ? 2 : 3;
        return hard.disks() >= Math.min(needed, all.disks())
                && hard.hosts().size() >= Math.min(needed, all.hosts().size());
    }

    private static boolean poolsFit(ClusterState state) {
        HostWeights hard = HostWeights.of(state, Medium.HARD_DISKS);
        return state.map().pools().values().stream()
                .allMatch(pool -> capacity(state, hard, pool).stream()
                        .allMatch(bytes -> bytes > 0 && state.rawBytes() <= LayoutPlan.FULLEST * bytes));
    }

    /** Returns the raw bytes that a pool could fill on some disks, or nothing if it has a rule of the operator. */
    private static Optional<Long> capacity(ClusterState state, HostWeights disks, PgPool pool) {
        return FailureDomain.of(state.map().crushMap(), pool.crushRule())
                .map(domain -> domain.fits(disks.counts(), pool) ? disks.capacity(domain, pool.size()) : 0);
    }

    /** Returns the commands that give all disks bulk data again, if the hard disks no longer suffice. */
    public static List<ClusterCommand> ending(ClusterState state) {
        if (!areSeparate(state)) {
            return List.of();
        }
        HostWeights all = HostWeights.of(state, Medium.ANY);
        if (!all.isComplete()) {
            return List.of();
        }
        OsdMap map = state.map();
        HostWeights hard = HostWeights.of(state, Medium.HARD_DISKS);
        // A small SSD is no substitute for a hard disk that has yet to be replaced.
        boolean needsSsds = map.pools().values().stream()
                .anyMatch(pool -> capacity(state, hard, pool).equals(Optional.of(0L))
                        && OUTGROWN * capacity(state, all, pool).orElseThrow()
                                >= hard.total() * HostWeights.BYTES_PER_WEIGHT);
        if (!needsSsds && protect(hard, all) && ssdWeight(state) <= OUTGROWN * hard.total()) {
            return List.of();
        }
        long index = map.poolId(S3Pools.INDEX);
        return prefersSsds(state, index)
                ? List.of(
                        ClusterCommand.setOption(
                                "osd_pool_default_crush_rule",
                                requireNonNull(map.pool(index)).crushRule()),
                        removeRecord(SEPARATE))
                : List.of(removeRecord(SEPARATE));
    }

    /** Returns the commands that are due. They must run in this order, and stop at the first that fails. */
    public static List<ClusterCommand> next(ClusterState state) {
        if (PoolPlan.layout(state).isEmpty()) {
            return List.of();
        }
        if (!areSeparate(state) && suitsSeparation(state) && poolsFit(state)) {
            return Stream.concat(reclassification(state.map()).stream(), Stream.of(putRecord(SEPARATE, true)))
                    .toList();
        }
        return state.map().pools().keySet().stream()
                .map(id -> mediumOf(state, id))
                .filter(commands -> !commands.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    /**
     * Returns the command that restricts all rules to the hard disks without moving the data on them: the buckets'
     * numbers, by which CRUSH draws, pass to their shadows. Returns nothing if the operator has written a rule.
     */
    private static Optional<ClusterCommand> reclassification(OsdMap map) {
        CrushMap crush = map.crushMap();
        if (!crush.ruleNames().keySet().stream()
                .allMatch(rule -> FailureDomain.of(crush, rule).isPresent() && Medium.of(crush, rule) == Medium.ANY)) {
            return Optional.empty();
        }
        CrushEditor editor = new CrushEditor(crush);
        new CrushReclassifier(editor, _ -> {}).root(FailureDomain.ROOT, Medium.HDD);
        return Optional.of(FailureDomain.setCrushMap(map, editor));
    }

    /** Returns the next commands that give a pool its medium, or all disks again when the separation has ended. */
    private static List<ClusterCommand> mediumOf(ClusterState state, long id) {
        OsdMap map = state.map();
        PgPool pool = requireNonNull(map.pool(id));
        FailureDomain domain =
                FailureDomain.of(map.crushMap(), pool.crushRule()).orElse(null);
        Medium present = Medium.of(map.crushMap(), pool.crushRule());
        boolean isMetadata = areSeparate(state) && isMetadata(PoolPlan.name(state, id), pool);
        String name = isMetadata ? SSD : areSeparate(state) ? Medium.HDD : null;
        if (domain == null || Objects.equals(name, state.records().get(POOLS + id))) {
            return List.of();
        }
        Medium wanted = isMetadata ? Medium.ANY : Medium.ofData(state);
        List<ClusterCommand> commands = new ArrayList<>();
        if (wanted != present) {
            if (!domain.fits(HostWeights.of(state, wanted).counts(), pool)) {
                return List.of();
            }
            Optional<ClusterCommand> preparation = domain.prepare(state, wanted, pool.isErasure(), pool.size());
            if (preparation.isPresent()) {
                return List.of(preparation.get());
            }
            commands.add(setPool(
                    PoolPlan.name(state, id), "crush_rule", domain.ruleName(map.crushMap(), wanted, pool.isErasure())));
        }
        if (prefersSsds(state, id)) {
            map.pgUpmap().keySet().stream()
                    .filter(pg -> pg.pool() == id)
                    .forEach(pg -> commands.add(ClusterCommand.of("osd rm-pg-upmap", "pgid", pg)));
        }
        commands.add(name == null ? removeRecord(POOLS + id) : putRecord(POOLS + id, name));
        return commands;
    }

    private static boolean isMetadata(String name, PgPool pool) {
        Map<String, String> ofCephFs = pool.applications().get("cephfs");
        return pool.isReplicated()
                && (S3Pools.pgNums().containsKey(name) && !name.equals(S3Pools.DATA)
                        || pool.applications().containsKey("mgr")
                        || ofCephFs != null && ofCephFs.containsKey("metadata"));
    }

    /** Returns a sentence about what lies where, if the cluster has both SSDs and hard disks. */
    public static Optional<String> describe(ClusterState state) {
        OsdMap map = state.map();
        List<Integer> disks = weighted(state);
        long ssds = disks.stream().filter(osd -> isSsd(map.crushMap(), osd)).count();
        long hardDisks = disks.stream()
                .filter(osd -> Medium.HARD_DISKS.includes(map.crushMap(), osd))
                .count();
        PgPool index = map.pool(map.poolId(S3Pools.INDEX));
        if (ssds == 0
                || hardDisks == 0
                || index == null
                || PoolPlan.layout(state).isEmpty()) {
            return Optional.empty();
        }
        if (!areSeparate(state) && !(suitsSeparation(state) && poolsFit(state))) {
            return Optional.of("SSDs and hard disks hold the same data: the hard disks alone are too few or too small");
        }
        LongSummaryStatistics copies = map.poolToUpActing(map.poolId(S3Pools.INDEX)).stream()
                .mapToLong(pg -> pg.up().stream()
                        .filter(osd -> isSsd(map.crushMap(), osd))
                        .count())
                .summaryStatistics();
        return Optional.of("data lies on " + hardDisks + " hard disks; the index and other metadata have "
                + (copies.getMin() == copies.getMax() ? "" : copies.getMin() + " to ") + copies.getMax() + " of "
                + index.size() + " copies on " + (ssds == 1 ? "the SSD" : ssds + " SSDs"));
    }
}

package io.spirula.mgr.osd;

import io.spirula.common.command.CommandException;
import io.spirula.common.format.Formatter;
import io.spirula.common.format.NumberFormats;
import io.spirula.common.format.TextTable;
import io.spirula.common.maps.CrushTreeTable;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdTree;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.pg.stats.StoreStatfs;
import io.spirula.common.types.Errno;
import io.spirula.crush.CrushMap;
import io.spirula.crush.CrushTree;
import io.spirula.mgr.stats.PgMap;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Prints {@code ceph osd df}: the space and the placement groups of each OSD, as a list or in the CRUSH hierarchy.
 * Source: OSDMonitor.cc, OSDUtilizationDumper.
 */
public final class OsdDf {
    private final OsdMap map;
    private final PgMap pgMap;
    private final CrushMap crush;
    private final IntPredicate shown;
    private final List<CrushTree.Node> nodes;
    private final double average;
    private final Map<Integer, Integer> pgs;
    private double minVar = -1;
    private double maxVar = -1;
    private double sum;
    private double count;

    /**
     * Creates the table for some OSDs.
     *
     * @param filter the name of a device class, a node or a pool; empty for all OSDs
     * @param byClass whether {@code filter} is the name of a device class
     */
    public OsdDf(OsdMap map, PgMap pgMap, String filter, boolean byClass) {
        this.map = map;
        this.pgMap = pgMap;
        crush = map.crushMap();
        shown = shown(filter, byClass);
        Integer node = byClass ? null : crush.itemId(filter);
        nodes = CrushTree.of(crush, false).stream()
                .filter(n -> node == null || n.id() == node || crush.subtreeContains(node, n.id()))
                .toList();
        pgs = pgMap.pgsByOsd();
        average = utilization(total());
    }

    private IntPredicate shown(String filter, boolean byClass) {
        if (filter.isEmpty()) {
            return osd -> true;
        }
        Integer node = crush.itemId(filter);
        PgPool pool = map.pool(map.poolId(filter));
        Set<Integer> osds = new HashSet<>();
        if (byClass && crush.classId(filter) >= 0) {
            osds.addAll(crush.devicesOfClass(filter));
        } else if (!byClass && node != null) {
            osds.addAll(crush.leaves(node));
        } else if (!byClass && pool != null) {
            crush.takes(pool.crushRule()).forEach(take -> osds.addAll(crush.leaves(take)));
        } else {
            throw new CommandException(Errno.EINVAL, "'" + filter + "' not a pool, crush node or device class name");
        }
        return osds::contains;
    }

    private static double utilization(StoreStatfs s) {
        return kib(s.total()) == 0 ? 0 : 100.0 * kib(s.usedRaw()) / kib(s.total());
    }

    /** Returns the space of an OSD or a bucket. OSDs that are out have none. */
    public StoreStatfs space(int id) {
        if (id >= 0) {
            OsdStat stat = pgMap.osds().get(id);
            return stat == null || !map.isIn(id) || !shown.test(id) ? StoreStatfs.ZERO : stat.statfs();
        }
        return crush.leaves(id).stream().map(this::space).reduce(StoreStatfs.ZERO, StoreStatfs::plus);
    }

    private double var(int id) {
        return average == 0 ? 0 : utilization(space(id)) / average;
    }

    private List<CrushTree.Node> listed(boolean tree) {
        return nodes.stream()
                .filter(n -> n.isBucket() ? tree : shown.test(n.id()))
                .toList();
    }

    private StoreStatfs total() {
        return IntStream.range(0, map.maxOsd()).mapToObj(this::space).reduce(StoreStatfs.ZERO, StoreStatfs::plus);
    }

    /** Adds an OSD's utilization to the MIN/MAX VAR and STDDEV of the summary. */
    private void account(int osd) {
        double var = var(osd);
        if (map.isIn(osd)) {
            minVar = minVar < 0 ? var : Math.min(minVar, var);
            maxVar = Math.max(maxVar, var);
        }
        sum += Math.pow(utilization(space(osd)) - average, 2);
        count++;
    }

    private double deviation() {
        return count == 0 ? 0 : Math.sqrt(sum / count);
    }

    private static long kib(long bytes) {
        return bytes >> 10;
    }

    /** Writes the nodes and the summary of {@code osd df} into the formatter's open object. */
    void dump(boolean tree, Formatter f) {
        dump(tree, f, id -> {});
    }

    /**
     * Writes the nodes and the summary of {@code osd df} into the formatter's open object. Calls {@code more} with the
     * id of each CRUSH node, so that it can add fields to that node.
     */
    public void dump(boolean tree, Formatter f, IntConsumer more) {
        f.objects("nodes", "item", listed(tree), n -> {
            dump(n, f);
            more.accept(n.id());
        });
        f.objects("stray", "item", OsdTree.strays(map, shown), n -> dump(n, f));
        StoreStatfs all = total();
        f.openObject("summary")
                .put("total_kb", kib(all.total()))
                .put("total_kb_used", kib(all.usedRaw()))
                .put("total_kb_used_data", kib(all.allocated()))
                .put("total_kb_used_omap", kib(all.omapAllocated()))
                .put("total_kb_used_meta", kib(all.internalMetadata()))
                .put("total_kb_avail", kib(all.available()))
                .put("average_utilization", average)
                .put("min_var", Math.max(0, minVar))
                .put("max_var", Math.max(0, maxVar))
                .put("dev", deviation())
                .close();
    }

    private void dump(CrushTree.Node node, Formatter f) {
        int id = node.id();
        if (id >= 0) {
            account(id);
        }
        StoreStatfs s = space(id);
        OsdTree.dumpFields(map, node, f);
        f.put("reweight", id < 0 ? -1.0 : map.osd(id).weight() / 65536.0)
                .put("kb", kib(s.total()))
                .put("kb_used", kib(s.usedRaw()))
                .put("kb_used_data", kib(s.allocated()))
                .put("kb_used_omap", kib(s.omapAllocated()))
                .put("kb_used_meta", kib(s.internalMetadata()))
                .put("kb_avail", kib(s.available()))
                .put("utilization", utilization(s))
                .put("var", var(id))
                .put("pgs", id < 0 ? 0 : pgs.getOrDefault(id, 0));
        if (node.isBucket()) {
            f.array("children", () -> node.children().reversed().forEach(child -> f.put("child", child)));
        } else {
            f.put("status", map.isUp(id) ? "up" : "down");
        }
    }

    String text(boolean tree) {
        TextTable t = new TextTable(
                        "ID",
                        "CLASS",
                        "WEIGHT",
                        "REWEIGHT",
                        "SIZE",
                        "RAW USE",
                        "DATA",
                        "OMAP",
                        "META",
                        "AVAIL",
                        "%USE",
                        "VAR",
                        "PGS",
                        "STATUS")
                .rightUnderLeft(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13);
        if (tree) {
            t.column("TYPE NAME", TextTable.Align.LEFT, TextTable.Align.LEFT);
        }
        listed(tree).forEach(n -> t.row(row(n, tree)));
        OsdTree.strays(map, shown).forEach(n -> t.row(row(n, tree)));
        List<String> total = new ArrayList<>(List.of("", "", "", "TOTAL"));
        total.addAll(sizes(total()));
        total.add(two(average));
        return t.row(total) + "MIN/MAX VAR: " + two(Math.max(0, minVar)) + "/" + two(Math.max(0, maxVar)) + "  STDDEV: "
                + two(deviation()) + "\n";
    }

    private List<String> row(CrushTree.Node node, boolean tree) {
        int id = node.id();
        String deviceClass = Objects.requireNonNullElse(crush.itemClass(id), "");
        if (id >= 0) {
            account(id);
        }
        StoreStatfs s = space(id);
        List<String> cells =
                new ArrayList<>(List.of(Integer.toString(id), deviceClass, CrushTreeTable.weight(node.weight())));
        cells.add(id < 0 ? "-" : CrushTreeTable.weight(map.osd(id).weight() / 65536.0));
        cells.addAll(sizes(s));
        cells.add(two(utilization(s)));
        cells.add(two(var(id)));
        cells.add(id < 0 ? "-" : Integer.toString(pgs.getOrDefault(id, 0)));
        cells.add(id < 0 ? "" : map.isUp(id) ? "up" : "down");
        if (tree) {
            cells.add(CrushTreeTable.label(crush, node));
        }
        return cells;
    }

    private static List<String> sizes(StoreStatfs s) {
        return Stream.of(s.total(), s.usedRaw(), s.allocated(), s.omapAllocated(), s.internalMetadata(), s.available())
                .map(NumberFormats::bytes)
                .toList();
    }

    private static String two(double v) {
        return v < 0.005 ? "0" : String.format(java.util.Locale.ROOT, "%.2f", v);
    }
}

package io.spirula.common.maps;

import io.spirula.common.format.Formatter;
import io.spirula.common.format.TextTable;
import io.spirula.crush.ChooseArgs;
import io.spirula.crush.CrushMap;
import io.spirula.crush.CrushTree;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Prints the OSDs in their CRUSH hierarchy: {@code ceph osd tree}. Source: OSDMap::print_tree (osd/OSDMap.cc). */
public final class OsdTree {
    private final OsdMap map;
    private final CrushMap crush;
    private final @Nullable Integer root;
    private final @Nullable Predicate<OsdMapEntry> kind;

    /**
     * Creates a view of the CRUSH hierarchy for printing.
     *
     * @param root the item whose subtree is listed; null for the whole hierarchy and the OSDs outside of it
     * @param kind selects the OSDs, and with them the buckets that contain one; null for all OSDs and buckets
     */
    public OsdTree(OsdMap map, @Nullable Integer root, @Nullable Predicate<OsdMapEntry> kind) {
        this.map = map;
        this.crush = map.crushMap();
        this.root = root;
        this.kind = kind;
    }

    private boolean isShown(int id) {
        return kind == null
                || (id >= 0 ? kind.test(map.osd(id)) : crush.leaves(id).stream().anyMatch(this::isShown));
    }

    /** Returns the buckets and OSDs that the tree shows, each bucket before its children. */
    public List<CrushTree.Node> nodes() {
        List<CrushTree.Node> all = CrushTree.of(crush, root == null ? crush.nonShadowRoots() : List.of(root));
        return all.stream().filter(node -> isShown(node.id())).toList();
    }

    /** Returns the OSDs that match {@code wanted} and exist in the OSD map, but are not in the CRUSH hierarchy. */
    public static List<CrushTree.Node> strays(OsdMap map, IntPredicate wanted) {
        Set<Integer> placed = new HashSet<>();
        CrushTree.of(map.crushMap(), false).forEach(node -> placed.add(node.id()));
        return IntStream.range(0, map.maxOsd())
                .filter(osd -> map.exists(osd) && !placed.contains(osd) && wanted.test(osd))
                .mapToObj(osd -> new CrushTree.Node(osd, 0, 0, 0, List.of()))
                .toList();
    }

    /** Returns the tree as a text table. */
    public String print() {
        TextTable table = new TextTable("ID", "CLASS", "WEIGHT", "TYPE NAME", "STATUS", "REWEIGHT", "PRI-AFF")
                .rightUnderLeft(0, 1, 2, 4, 5, 6);
        nodes().forEach(node -> table.row(row(node)));
        if (root == null) {
            strays(map, this::isShown).forEach(node -> table.row(row(node)));
        }
        return table.toString();
    }

    private List<String> row(CrushTree.Node node) {
        List<String> row = new ArrayList<>();
        row.add(Integer.toString(node.id()));
        row.add(Objects.requireNonNullElse(crush.itemClass(node.id()), ""));
        row.add(CrushTreeTable.weight(node.weight()));
        row.add(CrushTreeTable.label(crush, node));
        if (!node.isBucket()) {
            OsdMapEntry osd = map.osd(node.id());
            row.add(osd.exists() ? status(osd) : "DNE");
            row.add(osd.exists() ? CrushTreeTable.weight(OsdMapPrinter.share(osd.weight())) : "0");
            if (osd.exists()) {
                row.add(CrushTreeTable.weight(OsdMapPrinter.share(osd.primaryAffinity())));
            }
        }
        return row;
    }

    private static String status(OsdMapEntry osd) {
        return osd.isUp() ? "up" : osd.has(OsdState.DESTROYED) ? "destroyed" : "down";
    }

    /** Writes the tree into the formatter's current object. */
    public void dump(Formatter f) {
        f.array("nodes", () -> nodes().forEach(node -> dump(node, f)));
        if (root == null) {
            f.array("stray", () -> strays(map, this::isShown).forEach(node -> dump(node, f)));
        }
    }

    /** Writes the fields of a CRUSH node that all dumps of the OSD tree have in common. */
    public static void dumpFields(OsdMap map, CrushTree.Node node, Formatter f) {
        CrushTree.dumpFields(map.crushMap(), node, pool -> weightSetName(map, pool), f);
    }

    /** Returns the name of a weight set: the name of its pool, or {@code (compat)}. */
    public static String weightSetName(OsdMap map, long pool) {
        return pool == ChooseArgs.DEFAULT ? "(compat)" : map.poolNames().getOrDefault(pool, Long.toString(pool));
    }

    /** Writes one bucket or OSD as an {@code item} object of {@code ceph osd tree --format json}. */
    public void dump(CrushTree.Node node, Formatter f) {
        f.object("item", () -> {
            dumpFields(map, node, f);
            if (node.isBucket()) {
                // Ceph lists the children from the last to the first.
                var children = node.children().reversed().stream().filter(this::isShown);
                f.array("children", () -> children.forEach(child -> f.put("child", child)));
            } else {
                OsdMapEntry osd = map.osd(node.id());
                f.put("exists", osd.exists() ? 1 : 0).put("status", status(osd));
                f.put("reweight", OsdMapPrinter.share(osd.weight()));
                f.put("primary_affinity", OsdMapPrinter.share(osd.primaryAffinity()));
            }
        });
    }
}

package io.spirula.common.maps;

import io.spirula.common.format.Formatter;
import io.spirula.common.format.Numbers;
import io.spirula.common.format.TextTable;
import io.spirula.crush.Bucket;
import io.spirula.crush.CrushMap;
import io.spirula.crush.CrushTree;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Prints the OSDs in their CRUSH hierarchy: {@code ceph osd tree}. Source: OSDMap::print_tree (osd/OSDMap.cc). */
public final class OsdTree {
    private static final String INDENT = "    ";

    private final OsdMap map;
    private final CrushMap crush;
    private final List<CrushTree.Node> nodes;
    /** The devices that exist but are not in the hierarchy. */
    private final List<CrushTree.Node> strays;

    private OsdTree(OsdMap map, List<CrushTree.Node> nodes, List<CrushTree.Node> strays) {
        this.map = map;
        this.crush = map.crushMap();
        this.nodes = nodes;
        this.strays = strays;
    }

    /** Returns the tree of all OSDs. */
    public static OsdTree of(OsdMap map) {
        return of(map, null);
    }

    /**
     * Returns the tree of the OSDs that match {@code kind}, without empty buckets. If {@code kind} is null, returns the
     * whole tree.
     */
    public static OsdTree of(OsdMap map, @Nullable IntPredicate kind) {
        List<CrushTree.Node> all = CrushTree.of(map.crushMap(), false);
        Map<Integer, CrushTree.Node> byId = new HashMap<>();
        all.forEach(node -> byId.put(node.id(), node));
        List<CrushTree.Node> strays = new ArrayList<>();
        for (int i = 0; i < map.maxOsd(); i++) {
            if (map.exists(i) && !byId.containsKey(i) && (kind == null || kind.test(i))) {
                strays.add(new CrushTree.Node(i, 0, 0, 0, List.of()));
            }
        }
        List<CrushTree.Node> nodes = all.stream()
                .filter(node -> kind == null || shown(node, byId, kind))
                .toList();
        return new OsdTree(map, nodes, strays);
    }

    private static boolean shown(CrushTree.Node node, Map<Integer, CrushTree.Node> byId, IntPredicate kind) {
        if (!node.isBucket()) {
            return kind.test(node.id());
        }
        for (int child : node.children()) {
            CrushTree.Node below = byId.get(child);
            if (below != null && below.depth() > node.depth() && shown(below, byId, kind)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the tree as a text table. */
    public String print() {
        TextTable table = new TextTable("ID", "CLASS", "WEIGHT", "TYPE NAME", "STATUS", "REWEIGHT", "PRI-AFF")
                .rightUnderLeft(0, 1, 2, 4, 5, 6);
        nodes.forEach(node -> table.row(row(node)));
        strays.forEach(node -> table.row(row(node)));
        return table.toString();
    }

    private List<String> row(CrushTree.Node node) {
        List<String> row = new ArrayList<>();
        row.add(Integer.toString(node.id()));
        row.add(Objects.requireNonNullElse(crush.itemClass(node.id()), ""));
        row.add(weight(node.weight()));
        row.add(INDENT.repeat(node.depth()) + name(node));
        if (!node.isBucket()) {
            Osd osd = map.osd(node.id());
            row.add(osd.exists() ? status(osd) : "DNE");
            row.add(osd.exists() ? weight(OsdMapPrint.share(osd.weight())) : "0");
            if (osd.exists()) {
                row.add(weight(OsdMapPrint.share(osd.primaryAffinity())));
            }
        }
        return row;
    }

    private String name(CrushTree.Node node) {
        Bucket bucket = crush.bucket(node.id());
        return bucket == null
                ? "osd." + node.id()
                : Objects.requireNonNullElse(crush.typeName(bucket.type()), "") + " "
                        + Objects.requireNonNullElse(crush.itemName(node.id()), "");
    }

    private static String status(Osd osd) {
        return osd.isUp() ? "up" : osd.has(OsdState.DESTROYED) ? "destroyed" : "down";
    }

    /** Formats a weight with five decimals. Ceph: weightf_t. */
    static String weight(double weight) {
        return weight < -0.01 ? "-" : weight < 0.000001 ? "0" : Numbers.fixed(weight, 5);
    }

    /** Writes the tree as members of the open object. */
    public void dump(Formatter f) {
        f.array("nodes", () -> nodes.forEach(node -> dump(node, f)));
        f.array("stray", () -> strays.forEach(node -> dump(node, f)));
    }

    private void dump(CrushTree.Node node, Formatter f) {
        f.object("item", () -> {
            CrushTree.dumpFields(crush, node, new FormatterSink(f));
            if (node.isBucket()) {
                // Ceph lists the children from the last to the first.
                f.array("children", () -> node.children().reversed().forEach(child -> f.put("child", child)));
            } else {
                Osd osd = map.osd(node.id());
                f.put("exists", osd.exists() ? 1 : 0).put("status", status(osd));
                f.put("reweight", OsdMapPrint.share(osd.weight()));
                f.put("primary_affinity", OsdMapPrint.share(osd.primaryAffinity()));
            }
        });
    }
}

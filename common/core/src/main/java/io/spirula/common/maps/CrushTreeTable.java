package io.spirula.common.maps;

import io.spirula.common.format.NumberFormats;
import io.spirula.common.format.TextTable;
import io.spirula.crush.AbstractCrushMap;
import io.spirula.crush.Bucket;
import io.spirula.crush.ChooseArgs;
import io.spirula.crush.CrushTree;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

/** Prints the CRUSH hierarchy as a table, with a column for each weight set. Ceph: CrushTreePlainDumper. */
public final class CrushTreeTable {
    private CrushTreeTable() {}

    /**
     * Returns the table of {@code ceph osd crush tree}.
     *
     * @param shadow whether to show the shadow trees of the device classes, too
     */
    public static String of(AbstractCrushMap map, boolean shadow, LongFunction<String> weightSetName) {
        List<String> headings = new ArrayList<>(List.of("ID", "CLASS", "WEIGHT"));
        map.chooseArgs().keySet().forEach(pool -> headings.add(weightSetName.apply(pool)));
        int numbers = headings.size();
        headings.add("TYPE NAME");
        TextTable table = new TextTable(headings.toArray(String[]::new))
                .rightUnderLeft(IntStream.range(0, numbers).toArray());
        for (CrushTree.Node node : CrushTree.of(map, shadow)) {
            List<String> cells = new ArrayList<>();
            cells.add(Integer.toString(node.id()));
            cells.add(Objects.requireNonNullElse(map.itemClass(node.id()), ""));
            cells.add(weight(node.weight()));
            map.chooseArgs().values().forEach(args -> cells.add(weightIn(map, args, node)));
            cells.add(label(map, node));
            table.row(cells);
        }
        return table.toString();
    }

    /** Returns an item's weight at the first position of a weight set, or an empty string if it has none. */
    private static String weightIn(AbstractCrushMap map, ChooseArgs args, CrushTree.Node node) {
        Bucket parent = map.bucket(node.parent());
        int[][] sets = parent == null ? new int[0][] : args.of(node.parent()).weightSets();
        return parent == null || sets.length == 0
                ? ""
                : weight(Integer.toUnsignedLong(sets[0][parent.positionOf(node.id())]) / 65536f);
    }

    /** Returns the type and the name of an item, indented by its depth in the tree. */
    public static String label(AbstractCrushMap map, CrushTree.Node node) {
        Bucket bucket = map.bucket(node.id());
        String name = bucket == null
                ? "osd." + node.id()
                : Objects.requireNonNullElse(map.typeName(bucket.type()), "") + " "
                        + Objects.requireNonNullElse(map.itemName(node.id()), "");
        return "    ".repeat(node.depth()) + name;
    }

    /** Formats a weight with five decimals. Ceph: weightf_t. */
    public static String weight(double weight) {
        return weight < -0.01 ? "-" : weight < 0.000001 ? "0" : NumberFormats.fixed(weight, 5);
    }
}

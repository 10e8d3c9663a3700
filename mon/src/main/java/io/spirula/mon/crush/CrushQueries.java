package io.spirula.mon.crush;

import static io.spirula.mon.service.Refusals.orMissing;

import io.spirula.common.command.CommandCall;
import io.spirula.common.command.Json;
import io.spirula.common.command.Outcome;
import io.spirula.common.format.TextTable;
import io.spirula.common.maps.FormatterSink;
import io.spirula.crush.Bucket;
import io.spirula.crush.ChooseArgs;
import io.spirula.crush.CrushDump;
import io.spirula.crush.CrushMap;
import io.spirula.crush.CrushTree;
import io.spirula.mon.service.Answers;
import io.spirula.mon.service.CommandCatalog;
import io.spirula.mon.service.MapPrinting;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/** The commands that show the CRUSH map. Source of their answers: mon/OSDMonitor.cc, crush/CrushTreeDumper.h. */
public record CrushQueries(CrushEdits crush) {
    public void register(CommandCatalog commands) {
        commands.on("osd crush dump", c -> Json.answer(c, MapPrinting.crushMap(crush.committed(), CrushDump::all)));
        commands.on("osd crush tree", this::tree);
        commands.on("osd crush ls", this::list);
        commands.on("osd crush weight-set ls", this::weightSets);
        commands.on(
                "osd crush weight-set dump",
                c -> Json.answer(
                        c,
                        MapPrinting.written(f -> new CrushDump(crush.committed(), new FormatterSink(f)).chooseArgs())));
    }

    private Outcome tree(CommandCall call) {
        CrushMap map = crush.committed();
        boolean shadow = call.string("shadow").equals("--show-shadow");
        return Answers.of(
                call,
                () -> treeText(map, shadow),
                () -> MapPrinting.dumped(f -> CrushTree.dump(map, shadow, crush::weightSetName, new FormatterSink(f))));
    }

    /** Returns the hierarchy as a table, with a column for each weight set. */
    private String treeText(CrushMap map, boolean shadow) {
        List<String> heads = new ArrayList<>(List.of("ID", "CLASS", "WEIGHT"));
        map.chooseArgs().keySet().forEach(pool -> heads.add(crush.weightSetName(pool)));
        heads.add("TYPE NAME");
        TextTable table = new TextTable(heads.toArray(String[]::new));
        for (int column = 0; column < heads.size() - 1; column++) {
            table.rightUnderLeft(column);
        }
        for (CrushTree.Node node : CrushTree.of(map, shadow)) {
            List<String> cells = new ArrayList<>();
            cells.add(Integer.toString(node.id()));
            cells.add(Objects.requireNonNullElse(map.itemClass(node.id()), ""));
            cells.add(OsdTree.fixed(node.weight()));
            map.chooseArgs().values().forEach(args -> cells.add(weight(map, args, node)));
            Bucket bucket = map.bucket(node.id());
            String name =
                    bucket == null ? "osd." + node.id() : map.typeName(bucket.type()) + " " + map.itemName(node.id());
            cells.add("    ".repeat(node.depth()) + name);
            table.row(cells);
        }
        return table.toString();
    }

    /**
     * Returns the weight of an item in a weight set, or an empty text if it has none. If the set has several positions,
     * the first is shown.
     */
    private static String weight(CrushMap map, ChooseArgs args, CrushTree.Node node) {
        Bucket parent = map.bucket(node.parent());
        int[][] sets = parent == null ? new int[0][] : args.of(parent.id()).weightSets();
        return parent == null || sets.length == 0
                ? ""
                : OsdTree.fixed(Integer.toUnsignedLong(sets[0][parent.positionOf(node.id())]) / 65536f);
    }

    private Outcome list(CommandCall call) {
        CrushMap map = crush.committed();
        call.require("node");
        String name = call.string("node");
        int id = orMissing(map.itemId(name), "node '" + name + "' does not exist");
        Bucket bucket = map.bucket(id);
        return Answers.lines(
                call,
                bucket == null
                        ? List.of(name)
                        : IntStream.of(bucket.items())
                                .mapToObj(item -> String.valueOf(map.itemName(item)))
                                .toList());
    }

    private Outcome weightSets(CommandCall call) {
        return Answers.lines(call, Json.list(crush.committed().chooseArgs().keySet(), crush::weightSetName));
    }
}

package io.spirula.mon.crush;

import static io.spirula.common.control.Refusals.orMissing;

import io.spirula.common.command.CommandCall;
import io.spirula.common.command.Json;
import io.spirula.common.command.Outcome;
import io.spirula.common.control.Answers;
import io.spirula.common.control.CommandCatalog;
import io.spirula.common.control.MapPrinting;
import io.spirula.common.maps.CrushTable;
import io.spirula.common.maps.FormatterSink;
import io.spirula.crush.Bucket;
import io.spirula.crush.CrushDump;
import io.spirula.crush.CrushMap;
import io.spirula.crush.CrushTree;
import java.util.List;
import java.util.stream.IntStream;

/** The commands that show the CRUSH map. Replies follow Ceph's mon/OSDMonitor.cc, crush/CrushTreeDumper.h. */
public record CrushQueries(CrushEdits crush) {
    public void register(CommandCatalog commands) {
        commands.json("osd crush dump", c -> MapPrinting.crushMap(crush.committed(), CrushDump::all));
        commands.on("osd crush tree", this::tree);
        commands.on("osd crush ls", this::list);
        commands.on("osd crush weight-set ls", this::weightSets);
        commands.json(
                "osd crush weight-set dump",
                c -> MapPrinting.written(f -> new CrushDump(crush.committed(), new FormatterSink(f)).chooseArgs()));
    }

    private Outcome tree(CommandCall call) {
        CrushMap map = crush.committed();
        boolean shadow = call.string("shadow").equals("--show-shadow");
        return Answers.of(
                call,
                () -> CrushTable.of(map, shadow, crush::weightSetName),
                () -> MapPrinting.dumped(f -> CrushTree.dump(map, shadow, crush::weightSetName, new FormatterSink(f))));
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

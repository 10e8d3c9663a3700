package io.spirula.mon.crush;

import static io.spirula.common.command.CommandPreconditions.orMissing;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.maps.CrushTreeTable;
import io.spirula.common.maps.dump.ClusterMapJson;
import io.spirula.crush.Bucket;
import io.spirula.crush.CrushDump;
import io.spirula.crush.CrushMap;
import io.spirula.crush.CrushTree;
import java.util.List;
import java.util.stream.IntStream;

/** The commands that show the CRUSH map. Replies follow Ceph's mon/OSDMonitor.cc, crush/CrushTreeDumper.h. */
public record CrushQueryCommands(PendingCrushEditor crush) {
    public void register(CommandCatalog commands) {
        commands.json("osd crush dump", c -> ClusterMapJson.crushMap(crush.committed(), CrushDump::all));
        commands.on("osd crush tree", this::tree);
        commands.on("osd crush ls", this::list);
        commands.on("osd crush weight-set ls", this::weightSets);
        commands.json(
                "osd crush weight-set dump", c -> Json.written(f -> new CrushDump(crush.committed(), f).chooseArgs()));
    }

    private CommandHandlerResult tree(CommandInvocation call) {
        CrushMap map = crush.committed();
        boolean shadow = call.string("shadow").equals("--show-shadow");
        return CommandOutputFormats.of(
                call,
                () -> CrushTreeTable.of(map, shadow, crush::weightSetName),
                () -> ClusterMapJson.dumped(f -> CrushTree.dump(map, shadow, crush::weightSetName, f)));
    }

    private CommandHandlerResult list(CommandInvocation call) {
        CrushMap map = crush.committed();
        call.require("node");
        String name = call.string("node");
        int id = orMissing(map.itemId(name), "node '" + name + "' does not exist");
        Bucket bucket = map.bucket(id);
        return CommandOutputFormats.lines(
                call,
                bucket == null
                        ? List.of(name)
                        : IntStream.of(bucket.items())
                                .mapToObj(item -> String.valueOf(map.itemName(item)))
                                .toList());
    }

    private CommandHandlerResult weightSets(CommandInvocation call) {
        return CommandOutputFormats.lines(
                call, Json.list(crush.committed().chooseArgs().keySet(), crush::weightSetName));
    }
}

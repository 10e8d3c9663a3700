package io.spirula.mgr.osd;

import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.format.NumberFormats;
import io.spirula.common.format.TextTable;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.pg.stats.StoreStatfs;
import io.spirula.common.types.Errno;
import io.spirula.crush.CrushMap;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.stats.PgMap;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/** The command {@code ceph osd status}, which prints a line for each OSD. Source: pybind/mgr/status/module.py. */
public record OsdStatusCommand(ClusterView cluster, PgMap pgMap) {

    /** Returns the table of {@code ceph osd status}. Like the module of Ceph Pacific, ignores the requested format. */
    public CommandHandlerResult handle(CommandInvocation call) {
        OsdMap map = cluster.osdMap();
        CrushMap crush = map.crushMap();
        String bucket = call.string("bucket", "");
        Integer root = crush.itemId(bucket);
        if (call.has("bucket") && root == null) {
            return CommandHandlerResult.refused(
                    Errno.ENOENT, "Bucket '" + CommandInvocation.shown(bucket) + "' not found");
        }
        Set<Integer> wanted = root == null ? Set.of() : new HashSet<>(crush.leaves(root));
        TextTable table = new TextTable(
                        "ID", "HOST", "USED", "AVAIL", "WR OPS", "WR DATA", "RD OPS", "RD DATA", "STATE")
                .right(0, 2, 3, 4, 5, 6, 7);
        for (int osd : OsdIdParser.existing(map, o -> root == null || wanted.contains(o))) {
            var stat = pgMap.osds().get(osd);
            StoreStatfs space = stat == null ? StoreStatfs.ZERO : stat.statfs();
            table.row(
                    Integer.toString(osd),
                    cluster.metadata().ofOsd(osd).getOrDefault("hostname", ""),
                    NumberFormats.inWidth(space.usedRaw(), 5),
                    NumberFormats.inWidth(space.available(), 5),
                    // Clients' operations are counted by placement group, not by OSD.
                    "0",
                    "0",
                    "0",
                    "0",
                    String.join(",", new TreeSet<>(OsdState.names(map.osd(osd).state()))));
        }
        return CommandHandlerResult.output(table.toString().replace("\n", "  \n"));
    }
}

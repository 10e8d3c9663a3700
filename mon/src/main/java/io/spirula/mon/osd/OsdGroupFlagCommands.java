package io.spirula.mon.osd;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.orInvalid;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.crush.CrushMap;
import io.spirula.mon.osdmap.OsdmapService;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * The commands that set noup, nodown, noin and noout for some OSDs, for a node of the CRUSH map, or for a device class.
 * Replies follow Ceph's mon/OSDMonitor.cc.
 */
public record OsdGroupFlagCommands(OsdmapService osdmap) {
    private static final Map<String, Integer> FLAGS =
            Map.of("noup", OsdState.NOUP, "nodown", OsdState.NODOWN, "noin", OsdState.NOIN, "noout", OsdState.NOOUT);

    public void register(CommandCatalog commands) {
        commands.on("osd set-group", c -> group(bits(c.string("flags")), c.strings("who"), true));
        commands.on("osd unset-group", c -> group(bits(c.string("flags")), c.strings("who"), false));
        FLAGS.forEach((name, bit) -> {
            commands.on("osd add-" + name, c -> group(bit, c.strings("ids"), true));
            commands.on("osd rm-" + name, c -> group(bit, c.strings("ids"), false));
        });
    }

    private static int bits(String names) {
        int bits = 0;
        for (String name : names.split(",")) {
            bits |= orInvalid(
                    FLAGS.get(name), "unrecognized flag '" + name + "', must be one of {noup,nodown,noin,noout}");
        }
        return bits;
    }

    /** The OSDs, CRUSH nodes and device classes that a command names. */
    private record Targets(TreeSet<Integer> osds, TreeSet<Integer> nodes, TreeSet<Integer> classes) {
        boolean isEmpty() {
            return osds.isEmpty() && nodes.isEmpty() && classes.isEmpty();
        }
    }

    private Targets targets(List<String> words, StringBuilder text) {
        OsdMap map = osdmap.pendingMap();
        CrushMap crush = map.crushMap();
        Targets targets = new Targets(new TreeSet<>(), new TreeSet<>(), new TreeSet<>());
        for (String word : words) {
            Integer node = crush.itemId(word);
            if (OsdIdParser.isAll(word)) {
                targets.osds.addAll(OsdIdParser.existing(map));
                break;
            } else if (OsdIdParser.isOne(word)) {
                targets.osds.add(OsdIdParser.parse(word));
            } else if (node != null) {
                targets.nodes.add(node);
            } else if (crush.classId(word) >= 0) {
                targets.classes.add(crush.classId(word));
            } else {
                text.append("unable to parse osd id or crush node or device class: \"" + word + "\". ");
            }
        }
        return targets;
    }

    private CommandHandlerResult group(int bits, List<String> who, boolean set) {
        StringBuilder text = new StringBuilder();
        invalidIf(who.isEmpty(), "must specify at least one or more targets to set/unset");
        Targets targets = targets(who, text);
        invalidIf(targets.isEmpty(), text.toString());
        OsdMap map = osdmap.pendingMap();
        List<Integer> osds = OsdIdParser.existing(map, targets.osds, text);
        osdmap.change(inc -> {
            for (int osd : osds) {
                int state = map.osd(osd).state();
                int flipped = state ^ changed(state, bits, set);
                if (flipped != 0) {
                    inc.xorState(osd, flipped);
                }
            }
            targets.nodes.forEach(node ->
                    inc.putCrushNodeFlags(node, changed(map.crushNodeFlags().getOrDefault(node, 0), bits, set)));
            targets.classes.forEach(id ->
                    inc.putDeviceClassFlags(id, changed(map.deviceClassFlags().getOrDefault(id, 0), bits, set)));
        });
        boolean none = osds.isEmpty() && targets.nodes.isEmpty() && targets.classes.isEmpty();
        return none ? CommandHandlerResult.text(text.toString()) : CommandHandlerResult.committed(text.toString());
    }

    private static int changed(int flags, int bits, boolean set) {
        return set ? flags | bits : flags & ~bits;
    }
}

package io.spirula.mon.crush;

import static io.spirula.common.command.CommandPreconditions.orMissing;
import static io.spirula.common.command.CommandPreconditions.refuseIf;
import static io.spirula.common.config.OsdConf.OSD_CRUSH_UPDATE_WEIGHT_SET;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.types.Errno;
import io.spirula.crush.CrushEditor;
import io.spirula.mon.osdmap.OsdmapService;
import java.util.Map;

/** The commands that add OSDs to the CRUSH map and change weights. Replies follow Ceph's mon/OSDMonitor.cc. */
public record CrushDeviceCommands(OsdmapService osdmap, PendingCrushEditor crush, Config config) {

    public void register(CommandCatalog commands) {
        commands.on("osd crush set", this::set);
        commands.on("osd crush add", this::add);
        commands.on("osd crush create-or-move", this::createOrMove);
        commands.on("osd crush reweight-all", this::reweightAll);
        commands.on("osd crush reweight", c -> reweight(c, false));
        commands.on("osd crush reweight-subtree", c -> reweight(c, true));
    }

    private boolean updateWeightSets() {
        return config.get(OSD_CRUSH_UPDATE_WEIGHT_SET);
    }

    private int device(CommandInvocation call, String create) {
        int osd = OsdIdParser.of(call);
        refuseIf(
                !osdmap.pendingMap().exists(osd),
                Errno.ENOENT,
                "osd." + osd + " does not exist. " + create + " it before updating the crush map");
        return osd;
    }

    private CommandHandlerResult set(CommandInvocation call) {
        call.require("id");
        int osd = device(call, "Create");
        double weight = call.real("weight", 0);
        Map<String, String> location = PendingCrushEditor.location(call);
        if (crush.pending().itemName(osd) == null) { // Only add and create-or-move place a new device.
            throw new CommandException(
                    Errno.ENOENT, "unable to set" + placed(osd, weight, location) + ": does not exist");
        }
        boolean changed = crush.changeIf(e -> e.updateItem(osd, (float) weight, "osd." + osd, location));
        String what = "set" + placed(osd, weight, location);
        return changed
                ? CommandHandlerResult.committed(what + " to crush map")
                : CommandHandlerResult.text(what + ": no change");
    }

    /**
     * Handles {@code osd crush add}. A device that is already at another location is then at both. The commands
     * {@code set} and {@code create-or-move} move it instead.
     */
    private CommandHandlerResult add(CommandInvocation call) {
        call.require("id");
        int osd = device(call, "Create");
        double weight = call.real("weight", 0);
        Map<String, String> location = PendingCrushEditor.location(call);
        if (new CrushEditor(crush.pending()).isAt(osd, location)) {
            return set(call);
        }
        crush.apply(e -> e.insertItem(osd, (float) weight, "osd." + osd, location, updateWeightSets()));
        return CommandHandlerResult.committed("add" + placed(osd, weight, location) + " to crush map");
    }

    private static String placed(int osd, double weight, Map<String, String> location) {
        return " item id " + osd + " name 'osd." + osd + "' weight " + Json.number(weight, 6) + " at location "
                + CommandOutputFormats.braced(location);
    }

    private CommandHandlerResult createOrMove(CommandInvocation call) {
        int osd = device(call, " create");
        double weight = call.real("weight", 0);
        Map<String, String> location = PendingCrushEditor.location(call);
        boolean changed = crush.changeIf(
                e -> e.createOrMoveItem(osd, (float) weight, "osd." + osd, location, updateWeightSets()));
        String what = " item name 'osd." + osd + "' weight " + Json.number(weight, 6) + " at location "
                + CommandOutputFormats.braced(location) + " to crush map";
        return changed
                ? CommandHandlerResult.committed("create-or-move updating" + what)
                : CommandHandlerResult.text("create-or-move updated" + what);
    }

    private CommandHandlerResult reweightAll(CommandInvocation call) {
        crush.apply(CrushEditor::reweight);
        return CommandHandlerResult.committed("reweighted crush hierarchy");
    }

    private CommandHandlerResult reweight(CommandInvocation call, boolean subtree) {
        String name = call.string("name");
        int id = orMissing(crush.pending().itemId(name), "device '" + name + "' does not appear in the crush map");
        if (subtree != (id < 0)) {
            String kind = subtree ? "subtree" : "leaf";
            return CommandHandlerResult.refused(
                    Errno.EINVAL, "device '" + name + "' is not a " + kind + " in the crush map");
        }
        double weight = call.real("weight", 0);
        crush.change(e -> subtree
                ? e.adjustSubtreeWeight(id, (float) weight, updateWeightSets())
                : e.adjustItemWeight(id, (float) weight, updateWeightSets()));
        return CommandHandlerResult.committed("reweighted " + (subtree ? "subtree" : "item") + " id " + id + " name '"
                + name + "' to " + Json.number(weight, 6) + " in crush map");
    }
}

package io.spirula.mon.crush;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.types.Errno;
import io.spirula.crush.CrushMap;
import io.spirula.mon.osdmap.OsdmapService;
import java.util.ArrayList;
import java.util.List;

/** The commands that manage device classes. Replies follow Ceph's mon/OSDMonitor.cc. */
public record CrushClassCommands(OsdmapService osdmap, PendingCrushEditor crush) {

    public void register(CommandCatalog commands) {
        commands.on("osd crush class create", this::create);
        commands.on("osd crush class rm", this::remove);
        commands.on("osd crush class rename", this::rename);
        commands.json("osd crush class ls", c -> crush.committed().classNames().values());
        commands.on("osd crush class ls-osd", this::listDevices);
        commands.on("osd crush get-device-class", this::get);
        commands.on("osd crush set-device-class", this::set);
        commands.on("osd crush rm-device-class", this::unset);
    }

    private CommandHandlerResult create(CommandInvocation call) {
        String name = call.string("class");
        int known = crush.pending().classId(name);
        if (known >= 0) {
            return CommandHandlerResult.text("class '" + name + "' already exists");
        }
        int id = crush.change(e -> e.createClass(name));
        return CommandHandlerResult.committed("created class " + name + " with id " + id + " to crush map");
    }

    private CommandHandlerResult remove(CommandInvocation call) {
        call.require("class");
        String name = call.string("class");
        CrushMap map = crush.pending();
        int id = map.classId(name);
        if (id < 0) {
            return CommandHandlerResult.text("");
        }
        List<String> rules = new io.spirula.crush.CrushEditor(map).rulesUsingClass(id);
        refuseIf(
                !rules.isEmpty(),
                Errno.EBUSY,
                "class '" + name + "' still referenced by crush_rule(s): '" + String.join("','", rules) + "'");
        crush.apply(e -> e.removeClass(name));
        return CommandHandlerResult.committed("removed class " + name + " with id " + id + " from crush map");
    }

    private CommandHandlerResult rename(CommandInvocation call) {
        call.require("srcname", "dstname");
        String from = call.string("srcname");
        String to = call.string("dstname");
        CrushMap map = crush.pending();
        if (map.classId(from) < 0 && map.classId(to) >= 0) {
            return CommandHandlerResult.text("already renamed to '" + to + "'");
        }
        crush.apply(
                editor -> editor.renameClass(from, to),
                e -> "fail to rename '" + from + "' to '" + to + "' : "
                        + e.errno().text());
        return CommandHandlerResult.committed("rename class '" + from + "' to '" + to + "'");
    }

    private CommandHandlerResult listDevices(CommandInvocation call) {
        String name = call.string("class");
        CrushMap map = crush.committed();
        List<Integer> osds = map.classId(name) < 0 ? List.of() : List.copyOf(map.devicesOfClass(name));
        return CommandOutputFormats.lines(call, osds);
    }

    private CommandHandlerResult get(CommandInvocation call) {
        OsdMap osds = osdmap.map();
        CrushMap map = crush.committed();
        List<String> ids = call.strings("ids");
        StringBuilder out = new StringBuilder();
        List<Object> list = new ArrayList<>();
        for (String id : ids) {
            invalidIf(!OsdIdParser.isOne(id), "unable to parse osd id:'" + id + "'");
        }
        for (int osd : OsdIdParser.all(ids, osds)) {
            String name = map.itemClass(osd);
            if (osds.exists(osd)) {
                out.append(ids.size() > 1 ? "osd." + osd + " " : "").append(name == null ? "" : name);
                out.append(name == null && ids.size() == 1 ? "" : "\n");
            }
            list.add(Json.object().put("osd", osd).put("device_class", name == null ? "" : name));
        }
        return CommandOutputFormats.of(call, out::toString, () -> list);
    }

    /**
     * Returns the existing OSDs among those that a command names. Appends messages about the others to {@code text}.
     */
    private List<Integer> existing(CommandInvocation call, StringBuilder text) {
        OsdMap map = osdmap.pendingMap();
        List<String> readable = new ArrayList<>();
        for (String id : call.strings("ids")) {
            if (OsdIdParser.isAll(id) || OsdIdParser.isOne(id)) {
                readable.add(id);
            } else {
                text.append("Expected option value to be integer, got '").append(id);
                text.append("', unable to parse osd id:\"").append(id).append("\". ");
            }
        }
        return OsdIdParser.existing(map, OsdIdParser.all(readable, map), text);
    }

    private CommandHandlerResult set(CommandInvocation call) {
        call.require("class");
        String name = call.string("class");
        StringBuilder text = new StringBuilder();
        List<Integer> wanted = existing(call, text);
        List<String> changed = crush.change(editor -> {
            List<String> done = new ArrayList<>();
            for (int osd : wanted) {
                String had = editor.itemClass(osd);
                if (had != null && !had.equals(name)) {
                    throw new CommandException(
                            Errno.EBUSY,
                            text + "osd." + osd + " has already bound to class '" + had
                                    + "', can not reset class to '" + name
                                    + "'; use 'ceph osd crush rm-device-class <id>' to remove old class first");
                }
                if (editor.setDeviceClass(osd, name)) {
                    done.add(Integer.toString(osd));
                } else {
                    text.append("osd." + osd + " already set to class " + name + ". ");
                    text.append("set-device-class item id " + osd + " name 'osd." + osd + "' device_class '" + name
                            + "': no change. ");
                }
            }
            return done;
        });
        text.append("set osd(s) " + String.join(",", changed) + " to class '" + name + "'");
        return CommandHandlerResult.committed(text.toString());
    }

    private CommandHandlerResult unset(CommandInvocation call) {
        invalidIf(call.strings("ids").isEmpty(), "must specify at least one osd");
        StringBuilder text = new StringBuilder();
        List<Integer> wanted = existing(call, text);
        invalidIf(
                call.strings("ids").stream().noneMatch(id -> OsdIdParser.isAll(id) || OsdIdParser.isOne(id)),
                text.toString());
        List<String> changed = crush.change(editor -> {
            List<String> done = new ArrayList<>();
            for (int osd : wanted) {
                if (editor.removeDeviceClass(osd)) {
                    done.add(Integer.toString(osd));
                } else {
                    text.append("osd.").append(osd).append(" belongs to no class, ");
                }
            }
            return done;
        });
        text.append("done removing class of osd(s): ").append(String.join(",", changed));
        return CommandHandlerResult.committed(text.toString());
    }
}

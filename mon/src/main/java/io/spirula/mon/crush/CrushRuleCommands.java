package io.spirula.mon.crush;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.types.Errno;
import io.spirula.crush.CrushDump;
import io.spirula.crush.CrushEditor;
import io.spirula.crush.CrushMap;
import io.spirula.crush.Rule;
import io.spirula.mon.osdmap.ErasureCodeProfile;
import io.spirula.mon.osdmap.OsdmapService;
import java.util.NavigableMap;

/** The commands that manage CRUSH rules. Replies follow Ceph's mon/OSDMonitor.cc. */
public record CrushRuleCommands(OsdmapService osdmap, PendingCrushEditor crush, Config config) {

    public void register(CommandCatalog commands) {
        commands.on(
                "osd crush rule ls",
                c -> CommandOutputFormats.lines(c, crush.committed().ruleNames().values()));
        commands.on("osd crush rule ls-by-class", this::listByClass);
        commands.on("osd crush rule dump", this::dump);
        commands.on("osd crush rule create-simple", c -> create(c, c.string("mode", "firstn"), ""));
        commands.on("osd crush rule create-replicated", c -> create(c, "firstn", c.string("class", "")));
        commands.on("osd crush rule create-erasure", this::createErasure);
        commands.on("osd crush rule rm", this::remove);
        commands.on("osd crush rule rename", this::rename);
    }

    private CommandHandlerResult listByClass(CommandInvocation call) {
        String name = call.string("class");
        invalidIf(name.isEmpty(), "no class specified");
        CrushMap map = crush.committed();
        int id = map.classId(name);
        refuseIf(id < 0, Errno.ENOENT, "failed to get rules by class '" + name + "'");
        return CommandOutputFormats.lines(call, new CrushEditor(map).rulesUsingClass(id));
    }

    private CommandHandlerResult dump(CommandInvocation call) {
        CrushMap map = crush.committed();
        if (!call.has("name")) {
            return Json.answer(call, Json.list(map.ruleNames().keySet(), number -> rule(map, number)));
        }
        int number = map.ruleId(call.string("name"));
        return number < 0
                ? CommandHandlerResult.refused(Errno.ENOENT, "unknown crush rule '" + call.string("name") + "'")
                : Json.answer(call, rule(map, number));
    }

    private static Object rule(CrushMap map, int number) {
        return Json.written(f -> new CrushDump(map, f).rule(number));
    }

    private CommandHandlerResult create(CommandInvocation call, String mode, String deviceClass) {
        String name = call.string("name");
        if (crush.pending().ruleId(name) >= 0) {
            return CommandHandlerResult.text("rule " + name + " already exists");
        }
        crush.change(
                e -> e.addSimpleRule(
                        name, call.string("root"), call.string("type"), deviceClass, mode, Rule.REPLICATED),
                PendingCrushEditor::explained);
        return CommandHandlerResult.committed("");
    }

    private CommandHandlerResult createErasure(CommandInvocation call) {
        String name = call.string("name");
        String profileName = call.string("profile", ErasureCodeProfile.DEFAULT);
        OsdMap map = osdmap.pendingMap();
        NavigableMap<String, String> profile = ErasureCodeProfile.named(profileName, map, config);
        if (crush.pending().ruleId(name) >= 0) {
            return CommandHandlerResult.text("rule " + name + " already exists");
        }
        int number = crush.change(e -> ErasureCodeProfile.of(profile).addRule(e, name), PendingCrushEditor::explained);
        return CommandHandlerResult.committed("created rule " + name + " at " + number);
    }

    private CommandHandlerResult remove(CommandInvocation call) {
        String name = call.string("name");
        int number = crush.pending().ruleId(name);
        if (number < 0) {
            return CommandHandlerResult.text("rule " + name + " does not exist");
        }
        if (osdmap.pendingMap().pools().values().stream().anyMatch(p -> p.crushRule() == number)) {
            return CommandHandlerResult.refused(Errno.EBUSY, "crush ruleset " + name + " " + number + " is in use");
        }
        crush.apply(e -> e.removeRule(number));
        return CommandHandlerResult.committed("");
    }

    private CommandHandlerResult rename(CommandInvocation call) {
        String from = call.string("srcname");
        String to = call.string("dstname");
        invalidIf(from.isEmpty() || to.isEmpty(), "must specify both source rule name and destination rule name");
        CrushMap map = crush.pending();
        if (map.ruleId(from) < 0 && map.ruleId(to) >= 0) {
            return CommandHandlerResult.text("already renamed to '" + to + "'");
        }
        crush.apply(e -> e.renameRule(from, to), PendingCrushEditor::explained);
        return CommandHandlerResult.committed("");
    }
}

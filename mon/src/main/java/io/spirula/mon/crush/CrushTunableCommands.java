package io.spirula.mon.crush;

import static io.spirula.common.command.CommandPreconditions.invalidIf;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.maps.dump.ClusterMapJson;
import io.spirula.common.types.Errno;
import io.spirula.crush.CrushDump;
import io.spirula.crush.CrushEditor;
import io.spirula.crush.Tunables;

/** The commands that show and change the CRUSH map's tunables. Replies follow Ceph's mon/OSDMonitor.cc. */
public record CrushTunableCommands(PendingCrushEditor crush) {
    public void register(CommandCatalog commands) {
        commands.on("osd crush set-all-straw-buckets-to-straw2", this::convert);
        commands.on("osd crush tunables", this::choose);
        commands.on("osd crush set-tunable", this::set);
        commands.on("osd crush get-tunable", this::get);
        commands.json("osd crush show-tunables", c -> ClusterMapJson.crushMap(crush.committed(), CrushDump::tunables));
    }

    private CommandHandlerResult convert(CommandInvocation call) {
        crush.apply(CrushEditor::convertStrawBuckets);
        return CommandHandlerResult.committed("");
    }

    private CommandHandlerResult choose(CommandInvocation call) {
        String name = call.string("profile");
        Tunables.Profile profile = Tunables.Profile.ofLabel(name)
                .orElseThrow(() -> new CommandException(Errno.EINVAL, "unrecognized profile '" + name + "'"));
        crush.apply(e -> e.setTunables(profile));
        return CommandHandlerResult.committed("adjusted tunables profile to " + name);
    }

    private CommandHandlerResult set(CommandInvocation call) {
        long value = call.integer("value", -1);
        invalidIf(value != 0 && value != 1, "value must be 0 or 1; got " + value);
        crush.apply(e -> e.setTunables(e.tunables().with(Tunables.Name.STRAW_CALC_VERSION, (int) value)));
        return CommandHandlerResult.committed("adjusted tunable straw_calc_version to " + value);
    }

    private CommandHandlerResult get(CommandInvocation call) {
        String tunable = call.string("tunable");
        invalidIf(
                !tunable.equals("straw_calc_version"),
                "unrecognized tunable '" + CommandInvocation.shown(tunable) + "'");
        int version = crush.committed().tunables().strawCalcVersion();
        return CommandOutputFormats.of(
                call, () -> version + "\n", () -> Json.object().put("straw_calc_version", version));
    }
}

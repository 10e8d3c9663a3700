package io.spirula.mon.fs;

import static io.spirula.common.command.CommandPreconditions.orMissing;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.dump.ClusterMapJson;
import io.spirula.common.maps.dump.FsMapJson;
import io.spirula.common.maps.dump.FsMapText;
import io.spirula.common.maps.fs.FsFeatures;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.maps.fs.MdsStopCheck;
import io.spirula.common.message.CompatSet;
import io.spirula.common.types.Errno;
import io.spirula.mon.mdsmap.MdsmapService;
import io.spirula.mon.osdmap.OsdmapService;
import io.spirula.mon.service.DaemonMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The commands that show file systems and metadata servers. Replies follow Ceph's mon/MDSMonitor.cc. */
public record FsQueryCommands(OsdmapService osdmap, MdsmapService mdsmap, FsLookup lookup) {

    public void register(CommandCatalog commands) {
        commands.on("mds stat", this::stat);
        commands.on("fs dump", this::dump);
        commands.on("mds metadata", this::metadata);
        commands.on("mds count-metadata", c -> count(c, c.string("property")));
        commands.on("mds versions", c -> count(c, "ceph_version"));
        commands.on("mds ok-to-stop", this::okToStop);
        commands.on("mds compat show", c -> compat(c, mdsmap.map().defaultCompat()));
        commands.on(
                "fs compat show",
                c -> compat(c, mdsmap.map().fileSystem(named(c)).compat()));
        commands.on("fs ls", this::list);
        commands.on("fs get", this::get);
        commands.on("fs feature ls", FsQueryCommands::features);
    }

    /** Returns {@code text} for the plain format and {@code value} as JSON otherwise, terminated by a newline. */
    private static CommandHandlerResult answer(CommandInvocation call, String text, Object value) {
        String out = call.format().equals("plain")
                ? text
                : Json.render(value, call.format()).utf8();
        return CommandHandlerResult.output(out.isEmpty() || out.endsWith("\n") ? out : out + "\n");
    }

    private static CommandHandlerResult json(CommandInvocation call, Object value) {
        return answer(call, Json.render(value, "json-pretty").utf8(), value);
    }

    private int named(CommandInvocation call) {
        int id = lookup.committed(call).idOf(call.string("fs_name"));
        refuseIf(id == FsMap.NONE, Errno.ENOENT, "filesystem '" + call.string("fs_name") + "' not found");
        return id;
    }

    private CommandHandlerResult stat(CommandInvocation call) {
        FsMap map = lookup.committed(call);
        return answer(
                call, FsMapText.summary(map), FsMapJson.withEpochs(map, mdsmap.firstCommitted(), mdsmap.version()));
    }

    private CommandHandlerResult dump(CommandInvocation call) {
        long epoch = ClusterMapJson.epoch(call, mdsmap.map().epoch());
        FsMap stored = orMissing(mdsmap.mapOf(epoch), "there is no map for epoch " + epoch);
        FsMap map = lookup.visible(call, stored);
        return answer(call, FsMapText.of(map), FsMapJson.of(map)).withText("dumped fsmap epoch " + epoch);
    }

    private CommandHandlerResult get(CommandInvocation call) {
        int id = named(call);
        return answer(call, FsMapText.of(mdsmap.map(), id), FsMapJson.of(mdsmap.map(), id));
    }

    private static CommandHandlerResult compat(CommandInvocation call, CompatSet compat) {
        return answer(call, FsMapText.of(compat), FsMapJson.of(compat));
    }

    private CommandHandlerResult list(CommandInvocation call) {
        OsdMap pools = osdmap.map();
        StringBuilder text = new StringBuilder();
        List<Object> list = new ArrayList<>();
        for (MdsMap fs : lookup.committed(call).fileSystems().values()) {
            List<String> data = fs.dataPools().stream()
                    .map(id -> String.valueOf(pools.poolName(id)))
                    .toList();
            String metadata = String.valueOf(pools.poolName(fs.metadataPool()));
            text.append("name: " + fs.name() + ", metadata pool: " + metadata + ", data pools: ["
                    + String.join(" ", data) + " ]\n");
            list.add(Json.object()
                    .put("name", fs.name())
                    .put("metadata_pool", metadata)
                    .put("metadata_pool_id", fs.metadataPool())
                    .put("data_pool_ids", fs.dataPools())
                    .put("data_pools", data));
        }
        return answer(call, list.isEmpty() ? "No filesystems enabled" : text.toString(), list);
    }

    private static CommandHandlerResult features(CommandInvocation call) {
        List<Object> list = new ArrayList<>();
        StringBuilder text = new StringBuilder();
        FsFeatures.of(-1).forEach((bit, name) -> {
            list.add(Json.object().put("index", bit).put("name", name));
            text.append(bit).append(' ').append(name).append('\n');
        });
        return answer(call, text.toString(), list);
    }

    private CommandHandlerResult metadata(CommandInvocation call) {
        FsMap map = lookup.committed(call);
        if (!call.has("who")) {
            return json(
                    call,
                    Json.list(
                            map.daemons().values(),
                            d -> Json.object().put("name", d.name()).putAll(metadata(d))));
        }
        MdsInfo daemon = FsLookup.daemon(map, call.string("who"));
        return daemon == null
                ? new CommandHandlerResult(
                        -Errno.EINVAL, FsLookup.noDaemon(call.string("who")), Bytes.of("{}\n"), false)
                : json(call, metadata(daemon));
    }

    private Json metadata(MdsInfo daemon) {
        return CommandOutputFormats.object(mdsmap.metadata(daemon.gid()));
    }

    private CommandHandlerResult count(CommandInvocation call, String property) {
        Set<Long> gids = mdsmap.map().daemons().keySet();
        return json(
                call, DaemonMetadata.count(gids.stream().map(mdsmap::metadata).toList(), property));
    }

    private CommandHandlerResult okToStop(CommandInvocation call) {
        FsMap map = lookup.committed(call);
        List<MdsInfo> stopping = call.strings("ids").stream()
                .flatMap(id -> Stream.ofNullable(FsLookup.daemon(map, id)))
                .distinct()
                .toList();
        return MdsStopCheck.refusal(map, stopping)
                .map(reason -> CommandHandlerResult.refused(Errno.EBUSY, reason))
                .orElseGet(() -> CommandHandlerResult.text(
                        "should be safe to stop [" + String.join(",", call.strings("ids")) + "]"));
    }
}

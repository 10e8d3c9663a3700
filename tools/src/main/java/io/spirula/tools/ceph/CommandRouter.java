package io.spirula.tools.ceph;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.json.Jackson;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.types.Errno;
import io.spirula.common.types.PgId;
import io.spirula.librados.CommandResult;
import io.spirula.librados.Rados;
import io.spirula.mgr.volumes.client.MdsClient;
import io.spirula.mon.fs.FsLookup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Sends commands to the monitors, the manager, OSDs, metadata servers or placement groups. */
record CommandRouter(Rados rados, Config config) {
    CommandResult send(CommandTarget target, Map<String, Object> arguments, Bytes input) {
        String json = CommandJson.write(arguments);
        String id = target.id();
        if (id.equals("*")) {
            throw new IllegalStateException("expand " + target + " first");
        }
        return switch (target.service()) {
            case "mon" -> id.isEmpty() ? rados.monCommand(json, input) : rados.tellMonitor(id, json, input);
            case "mgr" -> rados.mgrCommand(json, input);
            case "osd" -> rados.osdCommand(Integer.parseInt(id), json, input);
            case "mds" -> tell(target, json, input);
            default -> {
                Map<String, Object> withPg = new LinkedHashMap<>(arguments);
                withPg.put("pgid", id);
                yield rados.pgCommand(PgId.parse(id), CommandJson.write(withPg), input);
            }
        };
    }

    private CommandResult tell(CommandTarget target, String json, Bytes input) {
        try (MdsClient client = MdsClient.connect(config, FsMap.NONE)) {
            MdsInfo daemon = FsLookup.daemon(client.map(), target.id());
            CommandHandlerResult outcome = daemon == null
                    ? CommandHandlerResult.refused(Errno.ENOENT, "there is no " + target)
                    : client.tell(daemon, json, input);
            return new CommandResult(outcome.result(), outcome.text(), outcome.output());
        } catch (CommandException r) {
            return new CommandResult(-r.errno(), r.text(), Bytes.EMPTY);
        }
    }

    /**
     * Expands a wildcard target such as {@code osd.*} to one target for each daemon. Returns any other target
     * unchanged.
     */
    List<CommandTarget> expand(CommandTarget target) throws IOException {
        if (!target.id().equals("*")) {
            return List.of(target);
        }
        String service = target.service();
        List<CommandTarget> each = new ArrayList<>();
        String prefix = Map.of("osd", "osd ls", "mon", "mon dump").getOrDefault(service, "mds metadata");
        Map<String, Object> question = Map.of("prefix", prefix, "format", "json");
        CommandResult answer =
                send(CommandTarget.MONITORS, question, Bytes.EMPTY).orThrow();
        JsonNode json = Jackson.mapper().readTree(answer.output().toReadOnlyArray());
        for (JsonNode daemon : service.equals("mon") ? json.path("mons") : json) {
            each.add(new CommandTarget(service, (service.equals("osd") ? daemon : daemon.path("name")).asText()));
        }
        return each;
    }
}

package io.spirula.tools.ceph;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.json.Jackson;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.store.ProgressPrinter;
import io.spirula.common.types.Errno;
import io.spirula.common.types.PgId;
import io.spirula.librados.ClientBootstrap;
import io.spirula.librados.CommandResult;
import io.spirula.librados.Rados;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.volumes.client.MdsClient;
import io.spirula.mon.fs.FsLookup;
import io.spirula.tools.CommandFailed;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Sends commands to the monitors, the manager, OSDs, metadata servers or placement groups.
 *
 * @param progress gets the lines about {@link LongRunningCommands}
 */
record CommandRouter(Rados rados, Config config, Consumer<String> progress) {
    CommandRouter(Rados rados, Config config) {
        this(rados, config, _ -> {});
    }

    CommandResult send(CommandTarget target, Map<String, Object> arguments, Bytes input) {
        String json = ClusterCommand.json(arguments);
        String id = target.id();
        String prefix = String.valueOf(arguments.get("prefix"));
        if (id.equals("*")) {
            throw new IllegalStateException("expand " + target + " first");
        }
        return switch (target.service()) {
            case "mon" -> id.isEmpty() ? rados.monCommand(json, input) : rados.tellMonitor(id, json, input);
            case "mgr" -> id.isEmpty() ? rados.mgrCommand(json, input) : tellManager(target, json, input);
            case "osd" ->
                LongRunningCommands.OF_OSD.contains(prefix)
                        ? tellOsdPatiently(Integer.parseInt(id), json, input)
                        : rados.osdCommand(Integer.parseInt(id), json, input);
            case "mds" -> tell(target, json, input, LongRunningCommands.OF_MDS.contains(prefix));
            default -> {
                Map<String, Object> withPg = new LinkedHashMap<>(arguments);
                withPg.put("pgid", id);
                yield rados.pgCommand(PgId.parse(id), ClusterCommand.json(withPg), input);
            }
        };
    }

    /** Runs a command through a second client, because all commands of a client have the same timeout. */
    private CommandResult tellOsdPatiently(int osd, String json, Bytes input) {
        String timeout = Long.toString(LongRunningCommands.TIMEOUT.toSeconds());
        try (Rados patient = ClientBootstrap.connect(config.withDefaults(Map.of("rados_osd_op_timeout", timeout)))) {
            Supplier<String> poll = () -> {
                rados.osdCommand(osd, ClusterCommand.json(Map.of("prefix", "version")), Bytes.EMPTY);
                return "osd." + osd + " is still working";
            };
            return LongRunningCommands.await(
                    patient.async().osdCommand(osd, json, input), ProgressPrinter.INTERVAL, poll, progress);
        }
    }

    private CommandHandlerResult tellMdsPatiently(MdsClient client, MdsInfo daemon, String json, Bytes input) {
        Supplier<String> poll = () -> {
            String question = ClusterCommand.of("scrub status").json();
            String answer = client.tell(daemon, question, Bytes.EMPTY).output().utf8();
            return Jackson.treeOrMissing(answer).path("progress").asText("mds." + daemon.name() + " is still working");
        };
        return LongRunningCommands.await(
                client.tellLater(daemon, json, input, LongRunningCommands.TIMEOUT),
                ProgressPrinter.INTERVAL,
                poll,
                progress);
    }

    private CommandResult tell(CommandTarget target, String json, Bytes input, boolean isLong) {
        try (MdsClient client = MdsClient.connect(config, FsMap.NONE)) {
            MdsInfo daemon = FsLookup.daemon(client.map(), target.id());
            CommandHandlerResult outcome = daemon == null
                    ? CommandHandlerResult.refused(Errno.ENOENT, "there is no " + target)
                    : isLong ? tellMdsPatiently(client, daemon, json, input) : client.tell(daemon, json, input);
            return new CommandResult(outcome.result(), outcome.text(), outcome.output());
        } catch (CommandException r) {
            return new CommandResult(-r.errno(), r.text(), Bytes.EMPTY);
        }
    }

    /**
     * Expands a wildcard target such as {@code osd.*} to one target for each daemon. Returns any other target
     * unchanged.
     */
    List<CommandTarget> expand(CommandTarget target) {
        if (!target.id().equals("*")) {
            return List.of(target);
        }
        String service = target.service();
        List<CommandTarget> each = new ArrayList<>();
        String prefix = Map.of("osd", "osd ls", "mon", "mon dump").getOrDefault(service, "mds metadata");
        JsonNode json = ClusterCommand.of(prefix).ask(rados);
        for (JsonNode daemon : service.equals("mon") ? json.path("mons") : json) {
            each.add(new CommandTarget(service, (service.equals("osd") ? daemon : daemon.path("name")).asText()));
        }
        return each;
    }

    private CommandResult tellManager(CommandTarget target, String json, Bytes input) {
        if (!target.equals(CommandTarget.MANAGER_PROCESS)
                && !ClusterCommand.of("mgr stat")
                        .ask(rados)
                        .path("active_name")
                        .asText()
                        .equals(target.id())) {
            throw new CommandFailed(Errno.ENXIO, "Error ENXIO: " + target + " is not the active manager");
        }
        return rados.tellManager(json, input);
    }
}

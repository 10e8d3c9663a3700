package io.spirula.mgr.device;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.config.MgrConf.MGR_DEVICEHEALTH_ENABLE_MONITORING;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.device.SmartReport;
import io.spirula.common.format.TextTable;
import io.spirula.common.types.Errno;
import io.spirula.mgr.cluster.LocalMonitorClient;
import io.spirula.mgr.status.DaemonConfigCommands;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The commands {@code ceph device}. Sources: mgr/DaemonServer.cc, pybind/mgr/devicehealth. */
public record DeviceCommands(LocalMonitorClient monitor, DeviceInventory inventory) {
    private static final DateTimeFormatter SAMPLE =
            DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

    public void register(CommandCatalog commands) {
        commands.on("device ls", c -> list(c, inventory.list(), "HOST:DEV", "DAEMONS", "WEAR", "LIFE EXPECTANCY"));
        commands.on("device ls-by-daemon", c -> list(c, ofDaemon(c), "HOST:DEV", "EXPECTED FAILURE"));
        commands.on("device ls-by-host", c -> list(c, ofHost(c), "DEV", "DAEMONS", "EXPECTED FAILURE"));
        commands.on("device info", this::info);
        commands.json("device get-health-metrics", this::metrics);
        commands.json("device query-daemon-health-metrics", this::metricsOfDaemon);
        commands.on("device monitoring on", c -> monitoring(true));
        commands.on("device monitoring off", c -> monitoring(false));
    }

    private CommandHandlerResult monitoring(boolean on) {
        monitor.setOption("mgr", MGR_DEVICEHEALTH_ENABLE_MONITORING.name(), Boolean.toString(on));
        return CommandHandlerResult.committed("");
    }

    private List<Device> ofDaemon(CommandInvocation call) {
        String who = call.string("who");
        invalidIf(!DaemonConfigCommands.isDaemonName(who), who + " is not a valid daemon name");
        return inventory.list().stream().filter(d -> d.daemons().contains(who)).toList();
    }

    private List<Device> ofHost(CommandInvocation call) {
        String host = call.string("host");
        return inventory.list().stream().filter(d -> d.host().equals(host)).toList();
    }

    private Device named(CommandInvocation call) {
        String id = call.string("devid");
        return inventory.list().stream()
                .filter(device -> device.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new CommandException(Errno.ENOENT, "device " + id + " not found"));
    }

    /** Prints Ceph's columns, and after them the health if there is a disk. */
    private static CommandHandlerResult list(CommandInvocation call, List<Device> devices, String... columns) {
        List<String> headings = Stream.of(
                        List.of("DEVICE"), List.of(columns), devices.isEmpty() ? List.<String>of() : List.of("HEALTH"))
                .flatMap(List::stream)
                .toList();
        TextTable table = new TextTable(headings.toArray(String[]::new));
        for (Device device : devices) {
            table.row(headings.stream().map(heading -> cell(device, heading)).toList());
        }
        return CommandOutputFormats.of(call, table::toString, () -> Json.list(devices, Device::json));
    }

    private static String cell(Device device, String heading) {
        Double wear = device.smart().wear();
        return switch (heading) {
            case "DEVICE" -> device.id();
            case "HOST:DEV" -> device.places();
            case "DEV" -> String.join(" ", device.paths().keySet());
            case "DAEMONS" -> String.join(" ", device.daemons());
            case "WEAR" -> wear == null ? "" : Math.round(100 * wear) + "%";
            case "HEALTH" -> device.smart().condition();
            default -> ""; // No failure is predicted.
        };
    }

    private CommandHandlerResult info(CommandInvocation call) {
        Device device = named(call);
        StringBuilder text = new StringBuilder("device " + device.id() + "\n");
        device.paths().forEach((dev, path) -> text.append("attachment %s %s %s\n".formatted(device.host(), dev, path)));
        text.append("daemons " + String.join(",", device.daemons()) + "\n");
        if (device.smart().wear() != null) {
            text.append("wear_level " + device.smart().wear() + "\n");
        }
        text.append("model %s\nserial %s\nhealth %s\n"
                .formatted(device.model(), device.serial(), device.smart().condition()));
        return CommandOutputFormats.of(call, text::toString, device::json);
    }

    /** Returns smartctl's output under the time of its run. Only the latest sample is kept. */
    private Json metrics(CommandInvocation call) {
        Device device = named(call);
        Instant time = device.smart().time();
        String sample = time == null ? "" : SAMPLE.format(time);
        return time != null && call.string("sample", sample).equals(sample)
                ? Json.object().put(sample, SmartReport.tree(device.output()))
                : Json.object();
    }

    private Json metricsOfDaemon(CommandInvocation call) {
        Json all = Json.object();
        for (Device device : ofDaemon(call)) {
            String output =
                    device.output().isEmpty() ? SmartReport.error(device.smart().reason()) : device.output();
            all.put(device.id(), SmartReport.tree(output));
        }
        return all;
    }
}

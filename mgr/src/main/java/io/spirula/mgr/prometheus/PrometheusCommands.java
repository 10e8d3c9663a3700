package io.spirula.mgr.prometheus;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandler;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.command.UnsupportedFeatureCommands;
import io.spirula.common.mgrlink.MgrModuleNames;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The commands of the manager module {@code prometheus}. They are refused while it is not enabled.
 *
 * @param targets returns the scrape targets of all daemons in JSON
 */
public record PrometheusCommands(BooleanSupplier enabled, Supplier<String> targets, HealthHistory history) {
    private static final String ROW = "%-24s  %-20s  %-20s  %5s  %6s\n";
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy/MM/dd HH:mm:ss", Locale.ROOT);

    public void register(CommandCatalog commands) {
        commands.on("prometheus file_sd_config", ifEnabled(c -> CommandHandlerResult.output(targets.get())));
        commands.on("healthcheck history ls", ifEnabled(c -> CommandOutputFormats.of(c, this::text, this::json)));
        commands.on("healthcheck history clear", ifEnabled(c -> {
            history.clear();
            return CommandHandlerResult.output("healthcheck history cleared");
        }));
    }

    private CommandHandler ifEnabled(CommandHandler handler) {
        return call -> enabled.getAsBoolean()
                ? handler.handle(call)
                : UnsupportedFeatureCommands.notEnabled(MgrModuleNames.PROMETHEUS, call);
    }

    private String text() {
        Map<String, HealthHistory.CheckHistory> events = history.events();
        if (events.isEmpty()) {
            return "No healthchecks have been recorded\n";
        }
        StringBuilder out = new StringBuilder(
                String.format(ROW, "Healthcheck Name", "First Seen (UTC)", "Last seen (UTC)", "Count", "Active"));
        events.forEach((code, e) -> out.append(
                String.format(ROW, code, time(e.first()), time(e.last()), e.count(), e.active() ? "Yes  " : "No  ")));
        return out.append(events.size()).append(" health check(s) listed\n").toString();
    }

    private static String time(Instant at) {
        return TIME.format(at.atZone(ZoneId.of("UTC")));
    }

    private Json json() {
        Json all = Json.object();
        history.events()
                .forEach((code, e) -> all.put(
                        code,
                        Json.object()
                                .put("name", code)
                                .put("severity", e.severity())
                                .put("first_seen", e.first().toEpochMilli() / 1000.0)
                                .put("last_seen", e.last().toEpochMilli() / 1000.0)
                                .put("count", e.count())
                                .put("active", e.active())));
        return all;
    }
}

package io.spirula.mgr.progress;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.mgrlink.ManagerReport;
import io.spirula.mgr.cluster.LocalMonitorClient;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The commands of {@code ceph progress}, and the bars for {@code ceph -s}. Source: the manager's module
 * {@code progress}.
 */
public record ProgressCommands(ProgressTracker progress, LocalMonitorClient monitor, Supplier<Instant> now) {
    private static final int BAR = 28;

    public void register(CommandCatalog commands) {
        commands.on("progress", c -> list());
        commands.on("progress json", c -> json());
        commands.on("progress clear", c -> {
            progress.clear();
            return CommandHandlerResult.text("");
        });
        commands.on("progress on", c -> set(true));
        commands.on("progress off", c -> set(false));
    }

    private CommandHandlerResult set(boolean on) {
        String word = on ? "enabled" : "disabled";
        if (progress.isEnabled() == on) {
            return CommandHandlerResult.text("progress already " + word + "!");
        }
        monitor.setOption("mgr", "mgr/progress/enabled", Boolean.toString(on));
        if (!on) {
            progress.clear();
        }
        return CommandHandlerResult.committed("progress " + word);
    }

    private CommandHandlerResult list() {
        if (progress.events().isEmpty() && progress.completed().isEmpty()) {
            return CommandHandlerResult.text("Nothing in progress");
        }
        StringBuilder out = new StringBuilder();
        progress.events().reversed().forEach(e -> out.append(twoLines(e, 4)).append('\n'));
        if (!progress.completed().isEmpty()) {
            out.append('\n');
        }
        progress.completed()
                .forEach(e -> out.append(e.failure() == null ? "[Complete]: " : "[Failed]: ")
                        .append(twoLines(e, 4))
                        .append('\n'));
        return CommandHandlerResult.output(out.toString());
    }

    private CommandHandlerResult json() {
        List<Json> events = new ArrayList<>();
        for (ProgressTracker.TrackedProgressEvent e : progress.events()) {
            Duration remaining = e.remaining(now.get());
            events.add(Json.object()
                    .put("duration", duration(e))
                    .put("id", e.id())
                    .put("message", e.message())
                    .put("progress", e.done())
                    .put("refs", refs(e))
                    .put("started_at", seconds(e.startedAt()))
                    .put("time_remaining", remaining == null ? null : remaining.toSeconds()));
        }
        List<Json> completed = new ArrayList<>();
        for (ProgressTracker.TrackedProgressEvent e : progress.completed()) {
            Json json = Json.object().put("add_to_ceph_s:", e.isInStatus()); // Upstream Ceph's key has this colon, too.
            if (e.failure() != null) {
                json.put("failed", true).put("failure_message", e.failure());
            }
            completed.add(json.put("finished_at", seconds(e.finishedAt()))
                    .put("id", e.id())
                    .put("message", e.message())
                    .put("refs", refs(e))
                    .put("started_at", seconds(e.startedAt())));
        }
        return CommandOutputFormats.indented(
                Json.object().put("completed", completed).put("events", events));
    }

    private static Object refs(ProgressTracker.TrackedProgressEvent event) {
        if (!event.refs().isEmpty()) {
            return CommandOutputFormats.object(event.refs());
        }
        Integer osd = event.osd();
        return List.of(osd == null ? List.of("global", "") : List.of("osd", osd));
    }

    private static double seconds(Instant at) {
        return at.getEpochSecond() + at.getNano() / 1e9;
    }

    private String duration(ProgressTracker.TrackedProgressEvent e) {
        return "(" + TimeFormats.span(Duration.between(e.startedAt(), now.get())) + ")";
    }

    private String twoLines(ProgressTracker.TrackedProgressEvent e, int indent) {
        int done = (int) (e.done() * BAR);
        Duration remaining = e.remaining(now.get());
        String left = remaining == null || remaining.isZero() ? "" : "(remaining: " + TimeFormats.span(remaining) + ")";
        return e.message() + " " + duration(e) + "\n" + " ".repeat(indent) + "[" + "=".repeat(done)
                + ".".repeat(BAR - done) + "] " + left;
    }

    /** Returns the progress bars that {@code ceph -s} shows, one for each running progress event. */
    List<ManagerReport.ProgressBar> bars() {
        return progress.events().stream()
                .map(e -> new ManagerReport.ProgressBar(
                        e.id(), twoLines(e, 6), e.done(), e.isInStatus(), Map.copyOf(e.refs())))
                .toList();
    }
}

package io.spirula.mon.health;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.parsed;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.env.Clock;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.health.HealthMute;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.types.Errno;
import io.spirula.common.value.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The commands of {@code ceph health}, which show health checks and mute them. Source: mon/HealthMonitor.cc. */
public record HealthCommands(HealthService health, Clock clock) {
    public void register(CommandCatalog commands) {
        commands.on("health", this::show);
        commands.on("health mute", this::mute);
        commands.on("health unmute", this::unmute);
    }

    private CommandHandlerResult show(CommandInvocation call) {
        boolean detail = call.string("detail", "").equals("detail");
        if (!call.format().equals("plain")) {
            return Json.answer(call, json(detail));
        }
        Map<String, HealthCheck> checks = health.checks();
        StringBuilder out = new StringBuilder(health.status());
        List<String> summaries = summaries();
        out.append(summaries.isEmpty() ? "" : " ")
                .append(String.join("; ", summaries))
                .append('\n');
        if (detail) {
            checks.forEach((code, check) -> {
                HealthMute mute = health.mutes().all().get(code);
                String severity = check.severity().equals(HealthCheck.ERR) ? "[ERR] " : "[WRN] ";
                out.append((mute == null ? "" : muted(mute)) + severity + code + ": " + check.summary() + "\n");
                check.detail().forEach(d -> out.append("    ").append(d).append('\n'));
                out.append(health.runbookLine(code));
            });
        }
        return CommandHandlerResult.output(out.toString());
    }

    private String muted(HealthMute mute) {
        return "(MUTED" + (mute.ends() ? " ttl " + left(mute) : "") + (mute.sticky() ? ", STICKY" : "") + ") ";
    }

    private String left(HealthMute mute) {
        return TimeFormats.span(Duration.between(clock.steadyNow(), mute.until()));
    }

    /** Returns the summaries of the checks that are not muted, and a line about the muted ones. */
    public List<String> summaries() {
        List<String> all = new ArrayList<>();
        health.unmutedChecks().values().forEach(c -> all.add(c.summary()));
        if (!health.mutes().all().isEmpty()) {
            List<String> mutes = new ArrayList<>();
            health.mutes().all().values().forEach(m -> mutes.add(m.code() + (m.ends() ? "(" + left(m) + ")" : "")));
            all.add("(muted: " + String.join(" ", mutes) + ")");
        }
        return all;
    }

    public Json json(boolean detail) {
        return health.of(health.checks()).json(detail);
    }

    private CommandHandlerResult mute(CommandInvocation call) {
        String code = call.string("code");
        invalidIf(code.isEmpty(), "must specify an alert code to mute");
        Instant until = Instant.EPOCH;
        if (call.has("ttl")) {
            String ttl = call.string("ttl");
            invalidIf(ttl.isEmpty(), "invalid duration:  (timespan = 0)");
            until = clock.steadyNow().plus(parsed("invalid duration", ttl, Durations::parse));
        }
        HealthCheck check = health.checks().get(code);
        boolean sticky = call.flag("sticky");
        refuseIf(check == null && !sticky, Errno.ENOENT, "health alert " + code + " is not currently raised");
        health.mutes()
                .mute(new HealthMute(
                        code, until, sticky, check == null ? "" : check.summary(), check == null ? 0 : check.count()));
        return CommandHandlerResult.committed("");
    }

    private CommandHandlerResult unmute(CommandInvocation call) {
        health.mutes().unmute(call.string("code", ""));
        return CommandHandlerResult.committed("");
    }
}

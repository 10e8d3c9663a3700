package io.spirula.mgr.webhook;

import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.maps.HealthCheck;
import java.util.List;
import java.util.Locale;

/** A change of one health check. For a check that has ended, {@code check} is its last announced state. */
record HealthChange(Kind kind, HealthCheck check) {
    private static final int DETAILS_MAX = 3;

    enum Kind {
        RAISED,
        UPDATED,
        CLEARED
    }

    private List<String> details() {
        return check.detail().stream()
                .limit(DETAILS_MAX)
                .map(CommandInvocation::shown)
                .toList();
    }

    private String event() {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    /** Returns the change in words: one line, and the first details below it. */
    String text() {
        String summary = CommandInvocation.shown(check.summary());
        StringBuilder text = new StringBuilder(check.code() + " " + event());
        text.append(kind == Kind.CLEARED ? " (was: " + summary + ")" : ": " + summary);
        details().forEach(line -> text.append("\n    ").append(line));
        return text.toString();
    }

    Json json() {
        return Json.object()
                .put("event", event())
                .put("code", check.code())
                .put("severity", check.severity())
                .put("summary", CommandInvocation.shown(check.summary()))
                .put("count", check.count())
                .put("detail", details());
    }
}

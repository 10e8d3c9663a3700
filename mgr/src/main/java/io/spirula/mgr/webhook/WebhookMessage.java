package io.spirula.mgr.webhook;

import io.spirula.common.command.Json;
import io.spirula.common.types.Uuid;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** The document that the health webhook posts: a text for chat services, and fields for programs. */
record WebhookMessage(long id, Uuid cluster, Instant time, String status, String text, List<HealthChange> changes) {
    /** Chat services refuse long texts: the lowest common limit is 2,000 characters. */
    private static final int TEXT_MAX = 1900;

    Json json() {
        // Clients choose some names in the details. Chat services would take <!channel> or @all for a mention.
        String all = (status + " in cluster " + cluster + "\n" + text).replaceAll("[<@](?=\\S)", "$0\u200b");
        return Json.object()
                .put(
                        "text",
                        all.codePointCount(0, all.length()) > TEXT_MAX
                                ? all.substring(0, all.offsetByCodePoints(0, TEXT_MAX)) + "..."
                                : all)
                .put("id", id)
                .put("cluster", cluster)
                .put("time", time.truncatedTo(ChronoUnit.SECONDS))
                .put("status", status)
                .put("changes", Json.list(changes, HealthChange::json));
    }
}

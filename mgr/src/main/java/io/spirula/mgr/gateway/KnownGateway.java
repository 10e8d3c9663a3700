package io.spirula.mgr.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.command.Json;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An S3 gateway that the cluster expects to run.
 *
 * @param name the id of its key, such as {@code rgw.a}; further gateways with that key are {@code rgw.a:2} and so on
 * @param since the time at which it went up or down
 * @param added the time at which it joined others, as long as it has not replaced one of them; otherwise null
 * @param report its last report
 */
public record KnownGateway(
        String name, boolean up, Instant since, @Nullable Instant added, GatewayReport report) {
    /** Returns this gateway after a report. */
    KnownGateway reporting(GatewayReport next, Instant now) {
        return new KnownGateway(name, next.isServing(), next.isServing() == up ? since : now, added, next);
    }

    KnownGateway down(Instant now) {
        return up ? new KnownGateway(name, false, now, added, report) : this;
    }

    /** Returns this gateway after it has replaced another one. */
    KnownGateway asSuccessor() {
        return new KnownGateway(name, up, since, null, report);
    }

    Json encode() {
        return Json.object()
                .put("up", up)
                .put("since", since.getEpochSecond())
                .put("added", added == null ? null : added.getEpochSecond())
                .put("report", report.encode());
    }

    static KnownGateway decode(String name, JsonNode in) {
        return new KnownGateway(
                name,
                in.path("up").asBoolean(),
                Objects.requireNonNullElse(
                        GatewayReport.instant(in.path("since").asText()), Instant.EPOCH),
                GatewayReport.instant(in.path("added").asText()),
                GatewayReport.decode(in.path("report")));
    }
}

package io.spirula.mgr.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.mgrlink.GatewayStatusKeys;
import io.spirula.mgr.stats.ServiceDaemonRegistry;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The facts that an S3 gateway has reported about itself. All texts are short and have one line.
 *
 * @param key the name of its cephx key, such as {@code client.rgw.a}
 * @param frontends its option {@code rgw_frontends}, which tells it from others on the same host with the same key
 * @param deployment the way in which it was started, such as {@code systemd}; empty if that is unknown
 * @param certificateExpires null without TLS
 * @param failure the reason why it cannot start or serve; empty if it serves
 */
public record GatewayReport(
        String key,
        String host,
        String frontends,
        String deployment,
        String zone,
        List<String> endpoints,
        @Nullable Instant certificateExpires,
        String failure) {
    private static final int ENDPOINTS_MAX = 8;

    static GatewayReport of(ServiceDaemonRegistry.Registration daemon) {
        Map<String, String> metadata = daemon.metadata();
        Map<String, String> status = daemon.status();
        String ip = daemon.addr().host();
        String ownHost = ip.contains(":") ? "[" + ip + "]" : ip;
        String expires = text(status, GatewayStatusKeys.CERTIFICATE_EXPIRES);
        return new GatewayReport(
                CommandInvocation.shown(daemon.key().toString()),
                text(metadata, "hostname"),
                text(metadata, "frontend_config#0"),
                text(metadata, "deployment"),
                text(metadata, "zone_name"),
                Arrays.stream(text(status, GatewayStatusKeys.ENDPOINTS).split(" ", -1))
                        .filter(url -> url.startsWith("http://") || url.startsWith("https://"))
                        .limit(ENDPOINTS_MAX)
                        .map(url -> url.replaceFirst(
                                "//" + Pattern.quote(GatewayStatusKeys.ANY_HOST),
                                Matcher.quoteReplacement("//" + ownHost)))
                        .toList(),
                instant(expires),
                text(status, GatewayStatusKeys.START_FAILURE));
    }

    private static String text(Map<String, String> values, String key) {
        return CommandInvocation.shown(values.getOrDefault(key, ""));
    }

    /** Parses seconds since 1970. Returns null for any other text. */
    static @Nullable Instant instant(String seconds) {
        return seconds.matches("[0-9]{1,12}") ? Instant.ofEpochSecond(Long.parseLong(seconds)) : null;
    }

    /** Returns whether two reports come from the same gateway, which may have been restarted. */
    boolean isSameGateway(GatewayReport other) {
        return key.equals(other.key) && host.equals(other.host) && frontends.equals(other.frontends);
    }

    /** Returns the id of the gateway's key, such as {@code rgw.a}. */
    String keyId() {
        return key.replaceFirst("^client\\.", "");
    }

    /** Returns this report for a gateway that the OSDs refuse. It still reports, but fails all requests. */
    GatewayReport asBlocklisted() {
        String reason = "it is blocklisted, and must be restarted";
        return new GatewayReport(key, host, frontends, deployment, zone, endpoints, certificateExpires, reason);
    }

    boolean isServing() {
        return failure.isEmpty();
    }

    Json encode() {
        return Json.object()
                .put("key", key)
                .put("host", host)
                .put("frontends", frontends)
                .put("deployment", deployment)
                .put("zone", zone)
                .put("endpoints", endpoints)
                .put("certificate_expires", certificateExpires == null ? null : certificateExpires.getEpochSecond())
                .put("failure", failure);
    }

    static GatewayReport decode(JsonNode in) {
        return new GatewayReport(
                in.path("key").asText(),
                in.path("host").asText(),
                in.path("frontends").asText(),
                in.path("deployment").asText(),
                in.path("zone").asText(),
                in.path("endpoints").valueStream().map(JsonNode::asText).toList(),
                instant(in.path("certificate_expires").asText()),
                in.path("failure").asText());
    }
}

package io.spirula.common.monclient;

import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.env.Clock;
import io.spirula.common.env.LogRateLimiter;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.msgr.Connection;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Records denied requests in the cluster log's channel {@code audit}, at a {@linkplain LogRateLimiter limited} rate.
 */
public final class AuditLog {
    private final LogRateLimiter limit;
    private final Consumer<String> channel;

    public AuditLog(Clock clock, ClusterLogClient log) {
        this(clock, line -> log.log(LogEntry.Level.INFO, line, LogEntry.AUDIT));
    }

    /**
     * Creates an audit log that writes to {@code channel}.
     *
     * @param channel writes one line to the audit log
     */
    public AuditLog(Clock clock, Consumer<String> channel) {
        limit = new LogRateLimiter(clock);
        this.channel = channel;
    }

    /** Logs that a peer sent a type of message that it is not allowed to send. */
    public void denied(Connection connection, MessageType<?> type) {
        denied(connection, type::toString);
    }

    /**
     * Logs that a peer's request was denied.
     *
     * @param request describes the request, without its data or secrets
     */
    public void denied(Connection connection, Supplier<String> request) {
        AuthenticatedPeer peer = connection.authenticated();
        String entity = peer == null ? "" : peer.name().toString();
        denied(entity, connection.peerId() + " " + connection.socketAddr().host(), request);
    }

    /**
     * Logs the denial of a request whose sender has no direct connection to this daemon.
     *
     * @param entity the authenticated name, against whose rate limit the line counts
     */
    public void denied(String entity, String from, Supplier<String> request) {
        limit.log(entity, channel, () -> "from='" + from + "' entity='" + entity + "' access denied: " + request.get());
    }
}

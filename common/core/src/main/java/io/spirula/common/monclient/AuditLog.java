package io.spirula.common.monclient;

import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.env.Clock;
import io.spirula.common.env.LogLimit;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.msgr.Connection;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Records denied requests in the cluster log's channel {@code audit}, at a {@linkplain LogLimit limited} rate. */
public final class AuditLog {
    private final LogLimit limit;
    private final Consumer<String> channel;

    public AuditLog(Clock clock, ClusterLogClient log) {
        this(clock, line -> log.log(LogEntry.Level.INFO, line, LogEntry.AUDIT));
    }

    /** @param channel writes one line to the audit log */
    public AuditLog(Clock clock, Consumer<String> channel) {
        limit = new LogLimit(clock);
        this.channel = channel;
    }

    /** Records a message that its sender may not send. */
    public void denied(Connection connection, MessageType<?> type) {
        denied(connection, type::toString);
    }

    /** @param request describes the request, without its data or secrets */
    public void denied(Connection connection, Supplier<String> request) {
        AuthenticatedPeer peer = connection.authenticated();
        String entity = peer == null ? "" : peer.name().toString();
        denied(entity, connection.peerId() + " " + connection.socketAddr().host(), request);
    }

    /**
     * Records a request that has no connection of its own.
     *
     * @param entity the authenticated name, against whose limit the line counts
     */
    public void denied(String entity, String from, Supplier<String> request) {
        limit.log(entity, channel, () -> "from='" + from + "' entity='" + entity + "' access denied: " + request.get());
    }
}

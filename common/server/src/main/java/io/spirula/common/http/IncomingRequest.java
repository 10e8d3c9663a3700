package io.spirula.common.http;

import io.spirula.common.env.Reactor;
import io.spirula.common.http.message.Headers;
import io.spirula.common.stream.ByteSource;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A request whose head has arrived.
 *
 * @param path the path as it was sent, with one character for each byte
 * @param query the query likewise, without the question mark
 * @param body the body without HTTP's own chunks; the socket is read only on its demand
 * @param peer the client's IP address
 * @param tlsVersion the version of TLS over which the request came, such as 1.3; null without TLS
 */
public record IncomingRequest(
        String method,
        String path,
        String query,
        Headers headers,
        ByteSource body,
        String peer,
        @Nullable String tlsVersion,
        Sender sender) {

    /** Returns whether the request came over TLS. */
    public boolean secure() {
        return tlsVersion != null;
    }

    /** The connection of a request. */
    public interface Sender {
        /** Counts the connection against a tenant's share, instead of that of its address or its previous tenant. */
        void assignTo(String tenant);

        /** Closes the connection without a response. */
        void disconnect();

        /**
         * Closes the connection after a delay, unless the timer is cancelled. Meanwhile, it is evicted as readily as an
         * unused one.
         */
        Reactor.Timer disconnectAfter(Duration delay);
    }
}

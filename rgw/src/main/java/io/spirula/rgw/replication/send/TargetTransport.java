package io.spirula.rgw.replication.send;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.replication.ReplicationTarget;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends HTTP requests to replication targets. */
public interface TargetTransport {
    /** The largest body of a response that is returned as a whole. */
    int MAX_REPLY_BYTES = 8 << 20;

    /**
     * A signed request. The transport adds the headers Host and Content-Length.
     *
     * @param target the percent-encoded path and query
     * @param headers the values have one character for each byte
     * @param body has exactly {@code length} bytes. The transport closes it.
     * @param timeout the longest time without progress
     * @param sink receives the body of a successful response piece by piece; null to get it in the reply
     */
    record Call(
            String method,
            String target,
            Map<String, String> headers,
            ByteSource body,
            long length,
            Duration timeout,
            @Nullable Consumer<Bytes> sink) {}

    /** A response of any status. */
    record Reply(int status, Headers headers, Bytes body) {}

    /**
     * Sends a request, and follows no redirect. The future completes on the gateway's reactor. It fails with the error
     * of the body's stream, or with a {@link TargetException}. Nothing more of the request is sent after a failure.
     */
    CompletableFuture<Reply> send(ReplicationTarget target, Call call);
}

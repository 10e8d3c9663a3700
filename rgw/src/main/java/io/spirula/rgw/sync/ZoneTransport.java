package io.spirula.rgw.sync;

import io.spirula.common.encoding.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Carries requests to the gateways of other zones. */
public interface ZoneTransport {
    /** The path of the requests. No bucket can have this name. */
    String PATH = "/.sync";

    /** The largest body of a request or a response. */
    int MAX_BYTES = 32 << 20;

    /** An HTTP response with its whole body. */
    record Reply(int status, Bytes body) {}

    /**
     * Sends a POST to {@link #PATH}, at most once. The future completes on the gateway's reactor. It fails with a
     * {@link java.net.ConnectException} only if nothing has been sent.
     *
     * @param endpoint the URL of a gateway
     * @param authorization the value of the header Authorization
     * @param timeout the time after which the future fails
     */
    CompletableFuture<Reply> post(String endpoint, String authorization, Bytes body, Duration timeout);
}

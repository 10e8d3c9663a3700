package io.spirula.common.http.client;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP/1.1 client for servers that the operator names. It reuses connections and can stream bodies, but cannot
 * check addresses as {@link RestrictedHttpClient} does. Any thread may use it.
 */
public final class PooledHttpClient {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    private final HttpClient client;

    /**
     * Creates a client. That blocks while the JDK reads its trusted certificates.
     *
     * @param tls the certificates to trust; null for those that Java trusts
     * @param executor runs the client's tasks; null for a pool of platform threads
     */
    public PooledHttpClient(@Nullable SSLContext tls, @Nullable Executor executor) {
        HttpClient.Builder builder = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .proxy(HttpClient.Builder.NO_PROXY)
                .connectTimeout(CONNECT_TIMEOUT);
        if (tls != null) {
            builder.sslContext(tls);
        }
        if (executor != null) {
            builder.executor(executor);
        }
        client = builder.build();
    }

    /** Sends a request and reads the whole response. The caller must cancel the future at its deadline. */
    public CompletableFuture<HttpResponse<byte[]>> fetch(HttpRequest request, long maxBytes) {
        return client.sendAsync(request, head -> new LimitedBodySubscriber(maxBytes));
    }

    /**
     * Sends a request, and waits until {@code body} has returned the body or a stream of it.
     *
     * @throws IOException if the request fails, the time is over, or the thread is interrupted
     */
    public <T> HttpResponse<T> send(HttpRequest request, HttpResponse.BodyHandler<T> body, Duration timeout)
            throws IOException {
        CompletableFuture<HttpResponse<T>> response = client.sendAsync(request, body);
        try {
            return response.get(timeout.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IOException(
                    e.getCause() instanceof ConnectException ? "there is no connection" : e.getMessage(), e);
        } catch (TimeoutException e) {
            response.cancel(true);
            throw new IOException("there is no answer after " + timeout.toSeconds() + " s", e);
        } catch (InterruptedException e) {
            response.cancel(true);
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the request was interrupted");
        }
    }

    /** Closes the connections when the requests in flight have ended. */
    public void shutdown() {
        client.shutdown();
    }

    /** Closes the connections, and fails the requests in flight. */
    public void shutdownNow() {
        client.shutdownNow();
    }
}

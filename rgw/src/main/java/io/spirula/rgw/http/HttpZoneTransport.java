package io.spirula.rgw.http;

import io.spirula.common.auth.AuthServer.Reply;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.common.http.client.PooledHttpClient;
import io.spirula.common.http.client.UnverifiedTls;
import io.spirula.rgw.sync.ZoneTransport;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Calls the gateways of other zones, and explains failures to the operator. */
public final class HttpZoneTransport implements ZoneTransport, AutoCloseable {

    private final Reactor reactor;
    private final boolean verify;

    /** The connections by endpoint. Only the reactor uses this map. */
    private final Map<String, ConnectionPool> pools = new HashMap<>();

    private boolean closed;

    /**
     * The connections to one endpoint of another zone. Each endpoint has its own PooledHttpClient, because the JDK can
     * close connections only by closing the whole client.
     */
    private final class ConnectionPool {
        /**
         * The HTTP client for this endpoint. It is created off the reactor thread, because that reads the JDK's trusted
         * certificates from disk.
         */
        final CompletableFuture<PooledHttpClient> client =
                CompletableFuture.supplyAsync(HttpZoneTransport.this::newClient, Thread::startVirtualThread);

        boolean mayHaveIdleConnections;

        /** Closes the connections when the requests in flight have ended. */
        void close() {
            var unusedFuture = client.thenAccept(PooledHttpClient::shutdown);
        }
    }

    /**
     * Creates the HTTP client for multisite calls, whose futures complete on {@code reactor}.
     *
     * @param verify whether the certificates of endpoints with TLS must be valid (rgw_verify_ssl)
     */
    public HttpZoneTransport(Reactor reactor, boolean verify) {
        this.reactor = reactor;
        this.verify = verify;
    }

    private PooledHttpClient newClient() {
        return new PooledHttpClient(verify ? null : UnverifiedTls.CONTEXT, null);
    }

    @Override
    public CompletableFuture<Reply> post(String endpoint, String authorization, Bytes body, Duration timeout) {
        return CompletableFuture.completedFuture(endpoint)
                .thenComposeAsync(unused -> send(endpoint, request(endpoint, authorization, body), timeout), reactor);
    }

    private static HttpRequest request(String endpoint, String authorization, Bytes body) {
        return HttpRequest.newBuilder(URI.create(endpoint).resolve(PATH))
                .header("authorization", authorization)
                .POST(HttpRequest.BodyPublishers.ofByteArray(body.backingArray(), body.backingOffset(), body.size()))
                .build();
    }

    private CompletableFuture<Reply> send(String endpoint, HttpRequest request, Duration timeout) {
        if (closed) {
            return CompletableFuture.failedFuture(new IOException("the gateway is closed"));
        }
        ConnectionPool pool = pools.computeIfAbsent(endpoint, unused -> new ConnectionPool());
        return pool.client.isDone()
                ? exchange(endpoint, pool, request, timeout)
                : pool.client.thenComposeAsync(ignored -> send(endpoint, request, timeout), reactor);
    }

    private CompletableFuture<Reply> exchange(
            String endpoint, ConnectionPool pool, HttpRequest request, Duration timeout) {
        CompletableFuture<HttpResponse<byte[]>> sent = pool.client.join().fetch(request, MAX_BYTES);
        // The timeout of HttpRequest would not cover the body of the response.
        Reactor.Timer deadline = reactor.schedule(timeout, () -> {
            sent.cancel(true);
            // If the link was cut, each idle connection would cost another request its time, too.
            if (pool.mayHaveIdleConnections && pools.remove(endpoint, pool)) {
                pool.close();
            }
        });
        return sent.handleAsync(
                (response, error) -> {
                    deadline.cancel();
                    if (error != null) {
                        throw new CompletionException(explained(Futures.cause(error)));
                    }
                    pool.mayHaveIdleConnections = true;
                    return new Reply(response.statusCode(), Bytes.wrap(response.body()));
                },
                reactor);
    }

    /** Converts a failure of the HTTP client to an exception whose message tells the operator what to correct. */
    private static IOException explained(Throwable error) {
        List<Throwable> chain =
                Stream.iterate(error, Objects::nonNull, Throwable::getCause).toList();
        Throwable root = chain.getLast();
        String reason = String.valueOf(root.getMessage());
        if (error instanceof CancellationException) {
            return new IOException("no answer in time");
        }
        if (error instanceof HttpConnectTimeoutException) {
            return new ConnectException("no connection in time");
        }
        if (error instanceof ConnectException && root instanceof UnresolvedAddressException) {
            return new ConnectException("unknown host");
        }
        if (error instanceof ConnectException) { // The JDK tries twice, and then may have lost the system's reason.
            return new ConnectException(root.getMessage() == null ? "Connection refused, or no route to host" : reason);
        }
        if (chain.stream().anyMatch(CertificateException.class::isInstance)) {
            return new IOException("its certificate is not accepted (" + reason
                    + "): let Java trust one for this host name, or set rgw_verify_ssl to false");
        }
        if (chain.stream().anyMatch(SSLException.class::isInstance)) {
            return new IOException(
                    reason.contains("plaintext") ? "it does not speak TLS: try http://" : "TLS has failed: " + reason);
        }
        return new IOException(
                root instanceof ProtocolException
                        ? "the answer is not HTTP: is this the port of a gateway?"
                        : "the connection was closed: " + reason);
    }

    /** Closes all connections when their requests have ended. Later requests fail. */
    @Override
    public void close() {
        reactor.execute(() -> {
            closed = true;
            pools.values().forEach(ConnectionPool::close);
            pools.clear();
        });
    }
}

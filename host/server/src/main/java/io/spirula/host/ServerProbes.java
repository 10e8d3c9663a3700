package io.spirula.host;

import io.spirula.common.admin.http.BlockingHttpPort;
import io.spirula.common.admin.http.HttpServerRequest;
import io.spirula.common.admin.http.HttpServerResponse;
import io.spirula.common.config.ConfigException;
import io.spirula.common.env.ClockGuard;
import io.spirula.host.peer.PeerStatus;
import io.spirula.librados.CommandResult;
import io.spirula.librados.RadosException;
import io.spirula.mgr.plan.ClusterCommand;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The probe port, on which a server answers {@code /livez}, {@code /readyz}, {@code /ok-to-stop} and its peers. It is
 * open from the start of the process, and the first two never wait for the cluster.
 */
final class ServerProbes implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServerProbes.class);

    /** Each step of the main loop has a deadline, and all of them together are shorter than this. */
    private static final Duration LONGEST_ROUND = Duration.ofMinutes(10);

    private static final Duration TOKEN_VALIDITY = Duration.ofMinutes(20);

    final Readiness readiness = new Readiness(System::nanoTime);
    private final Discovery discovery;
    private final @Nullable BlockingHttpPort port;
    private final Semaphore gate = new Semaphore(1);
    private volatile long roundNanos = System.nanoTime();
    private volatile boolean isEmpty;
    private volatile @Nullable RunningHost host;
    private @Nullable JoinToken token;

    /**
     * Opens the port, if the server has one.
     *
     * @throws ConfigException if it is taken
     */
    ServerProbes(@Nullable Integer number, Discovery discovery) {
        this.discovery = discovery;
        try {
            port = number == null ? null : BlockingHttpPort.listen(new InetSocketAddress(number), null, this::answer);
        } catch (IOException e) {
            throw new ConfigException(
                    "cannot listen on port " + number + " (" + e.getMessage() + "): choose another with --probe-port",
                    e);
        }
    }

    boolean isOpen() {
        return port != null;
    }

    /** Notes that the main loop has begun another round. */
    void beginRound() {
        roundNanos = System.nanoTime();
    }

    /** Sets whether the peers may rely on this server having no cluster. */
    void setEmpty(boolean isEmpty) {
        this.isEmpty = isEmpty;
    }

    void setHost(RunningHost running) {
        host = running;
    }

    private HttpServerResponse answer(HttpServerRequest request) {
        boolean isRead = List.of("GET", "HEAD").contains(request.method());
        if (isRead && request.rawPath().equals("/livez")) {
            return System.nanoTime() - roundNanos < LONGEST_ROUND.toNanos()
                    ? text(200, "alive")
                    : text(503, "the server's main loop hangs");
        }
        if (isRead && request.rawPath().equals("/readyz")) {
            Readiness.Verdict verdict = readiness.verdict();
            return text(verdict.isReady() ? 200 : 503, verdict.text());
        }
        if (isRead && request.rawPath().equals("/ok-to-stop")) {
            return askGate();
        }
        return discovery
                .answer(request, this::status, this::token)
                .orElseGet(() -> text(404, "this port has /livez, /readyz and /ok-to-stop"));
    }

    /** Asks the manager whether clients can do without this server. Anybody may call, so one request runs at a time. */
    private HttpServerResponse askGate() {
        RunningHost running = host;
        ClusterLink.Snapshot cluster = running == null ? null : running.link.latest();
        if (running == null || cluster == null) {
            return text(503, "the monitors do not answer");
        }
        if (!gate.tryAcquire()) {
            return text(503, "another request is asking the manager: try again");
        }
        try {
            CommandResult answer = ClusterCommand.of(
                            "orch host ok-to-stop",
                            "hostname",
                            running.link.membership().host())
                    .send(cluster.admin().rados());
            return answer.code() == 0 ? text(200, answer.output().utf8().strip()) : text(503, answer.status());
        } catch (RadosException e) {
            return text(503, "the manager does not answer");
        } finally {
            gate.release();
        }
    }

    private static HttpServerResponse text(int status, String line) {
        return HttpServerResponse.of(status, "text/plain; charset=utf-8", line + "\n");
    }

    private PeerStatus status(String first) {
        RunningHost running = host;
        return running == null
                ? new PeerStatus(isEmpty, first, "", List.of(), false, false)
                : new PeerStatus(
                        false,
                        first,
                        running.link.membership().fsid().toString(),
                        running.ownMonitors(),
                        readiness.isServing(),
                        readiness.hasCaughtUp());
    }

    /** Returns a join token, or an empty text without a quorum. Repeated requests add no keys to the cluster. */
    private synchronized String token() {
        RunningHost running = host;
        ClusterLink.Snapshot cluster = running == null ? null : running.link.latest();
        if (cluster == null) {
            return "";
        }
        try {
            Duration half = TOKEN_VALIDITY.dividedBy(2);
            if (token == null || !ClockGuard.isPending(token.expiry().minus(half), half, Instant.now())) {
                token = JoinToken.issue(cluster.admin(), TOKEN_VALIDITY);
            }
            return token.withMonHost(cluster.state().monHost()).encode();
        } catch (RadosException e) {
            LOG.warn("cannot give a peer a join token: {}", e.getMessage());
            return "";
        }
    }

    @Override
    public void close() {
        if (port != null) {
            port.close();
        }
    }
}

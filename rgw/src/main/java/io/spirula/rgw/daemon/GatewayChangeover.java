package io.spirula.rgw.daemon;

import io.spirula.common.config.ConfigException;
import io.spirula.common.daemon.DaemonOwner;
import io.spirula.common.env.Futures;
import io.spirula.common.http.ConnectionAdmission;
import io.spirula.common.http.HttpServer;
import io.spirula.common.http.message.Response;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.rgw.http.S3HttpService;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.format.OldGatewaysException;
import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.rgw.xml.ErrorDocument;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A gateway's wait for the end of the gateways of an earlier release. Meanwhile, it refuses requests on its S3 ports:
 * probes learn the reason there, and {@code spirula upgrade} goes on to the next host once they are open.
 */
final class GatewayChangeover implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayChangeover.class);
    private static final Duration POLL = Duration.ofSeconds(2);

    /** The polls in a row that must find no old gateway. One that has lost its watch registers again sooner. */
    private static final int QUIET_POLLS = 3;

    private final DaemonOwner program;
    private final NettyReactor reactor;
    private final List<FrontendEndpoint> endpoints;
    private final Consumer<String> waiting;
    private final List<HttpServer> ports = new ArrayList<>();
    private volatile String reason = "";

    /** @param waiting gets the reason for the wait, again and again */
    GatewayChangeover(
            DaemonOwner program, NettyReactor reactor, List<FrontendEndpoint> endpoints, Consumer<String> waiting) {
        this.program = program;
        this.reactor = reactor;
        this.endpoints = endpoints;
        this.waiting = waiting;
    }

    /** Creates the root table or raises its format, as soon as it may. Returns false if the gateway is to stop. */
    boolean openRoot(GatewayStore store) throws InterruptedException {
        while (true) {
            try {
                StoreCalls.await(store.createTable(GatewayMetadata.ROOT));
                return true;
            } catch (OldGatewaysException e) {
                if (ports.isEmpty()) {
                    reason = describe(e);
                    LOG.warn("{}", reason);
                    listen();
                }
                announce(e);
                if (!awaitOldGateways((RadosStore) store)) {
                    return false;
                }
            }
        }
    }

    private boolean awaitOldGateways(RadosStore store) throws InterruptedException {
        for (int quiet = 0; quiet < QUIET_POLLS && store.isUpgradePending(); ) {
            if (!program.pause(POLL)) {
                return false;
            }
            CompletableFuture<Void> poll = store.requireNoOldGateway();
            if (!program.await(poll)) {
                return false;
            }
            try {
                Futures.await(poll);
                quiet++;
            } catch (OldGatewaysException e) {
                quiet = 0;
                announce(e);
            } catch (StoreException e) { // The upgrade restarts OSDs, too.
                quiet = 0;
                LOG.warn("cannot ask the other gateways for their release: {}", e.getMessage());
            }
        }
        return true;
    }

    private static String describe(OldGatewaysException obstacle) {
        return "the gateway waits, because " + obstacle.getMessage();
    }

    private void announce(OldGatewaysException obstacle) {
        String line = describe(obstacle);
        if (!line.equals(reason)) {
            LOG.warn("{}", line);
        }
        reason = line;
        waiting.accept(line);
    }

    private void listen() {
        var services = List.of(new HttpServer.ReactorService(reactor, new S3HttpService(this::refuse)));
        var admission = new ConnectionAdmission(
                GatewayServer.limits(program.heapBytes()), reactor.clock(), new ThrottleLedger(reactor.clock()));
        try {
            for (FrontendEndpoint endpoint : endpoints) {
                ports.add(HttpServer.listen(services, endpoint.address(), endpoint.readCertificate(), admission));
            }
        } catch (IOException e) {
            throw new ConfigException(String.valueOf(e.getMessage()), e);
        }
    }

    private CompletableFuture<Response> refuse(Request request) {
        Response response = HealthEndpoint.whileWaiting(request, reason)
                .orElseGet(() -> ErrorDocument.of(
                        S3Error.SERVICE_UNAVAILABLE.exception("The gateway waits for the upgrade of other gateways."),
                        ""));
        response.headers().add("connection", "close"); // The client's next attempt may reach a gateway that serves.
        return CompletableFuture.completedFuture(response);
    }

    /** Frees the ports for the gateway itself. */
    void closePorts() {
        if (!reactor.aborted().isDone()) { // Otherwise its sockets are closed, and it runs no more tasks.
            ports.forEach(HttpServer::close);
        }
        ports.clear();
    }

    @Override
    public void close() {
        closePorts();
    }
}

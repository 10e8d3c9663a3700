package io.spirula.rgw.daemon;

import com.sun.management.UnixOperatingSystemMXBean;
import io.spirula.common.admin.http.BlockingHttpPort;
import io.spirula.common.admin.http.BlockingReactorCall;
import io.spirula.common.config.HostName;
import io.spirula.common.env.Clock;
import io.spirula.common.http.ConnectionAdmission;
import io.spirula.common.http.HttpServer;
import io.spirula.common.http.client.HttpClient;
import io.spirula.common.metrics.PerfCounters;
import io.spirula.common.metrics.PerfRegistry;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.s3.HttpS3Transport;
import io.spirula.common.stream.ReactorLink;
import io.spirula.console.OidcLogin;
import io.spirula.console.TlsRedirect;
import io.spirula.rgw.admin.EncryptionSummary;
import io.spirula.rgw.auth.Authenticator;
import io.spirula.rgw.console.ConsoleCertificate;
import io.spirula.rgw.console.ConsoleEntrance;
import io.spirula.rgw.console.ConsoleSettings;
import io.spirula.rgw.console.GatewayConsole;
import io.spirula.rgw.console.WebIdentitySessions;
import io.spirula.rgw.crypt.EncryptAllRecord;
import io.spirula.rgw.http.HttpHandler;
import io.spirula.rgw.http.HttpZoneTransport;
import io.spirula.rgw.http.S3HttpService;
import io.spirula.rgw.http.TlsCertificate;
import io.spirula.rgw.iam.CredentialLookup;
import io.spirula.rgw.kafka.KafkaSender;
import io.spirula.rgw.notification.NotificationEventQueue;
import io.spirula.rgw.pack.PackedBodyCache;
import io.spirula.rgw.packer.Packer;
import io.spirula.rgw.replication.send.ReplicationAgent;
import io.spirula.rgw.rotation.KeyRingUpkeep;
import io.spirula.rgw.s3.RequestTargetParser;
import io.spirula.rgw.s3.S3Service;
import io.spirula.rgw.s3.S3ServiceOptions;
import io.spirula.rgw.s3.encryption.ServerSideEncryption;
import io.spirula.rgw.scrub.ObjectDataScrub;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.JournalBacklog;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.rgw.sync.MultisiteAgent;
import io.spirula.rgw.sync.OpenZone;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An S3 gateway that runs in this process, on one store. Serves S3 on one or more addresses. Each of its reactors
 * serves its own connections from start to end. The first one, the main reactor, also runs all background work.
 */
public final class GatewayServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayServer.class);

    /** The time that an endpoint has to accept an event. */
    private static final Duration EVENT_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration CERTIFICATE_PAUSE = Duration.ofSeconds(5);
    private static final Duration CERTIFICATE_TIMEOUT = Duration.ofSeconds(60);

    private static final String KEY_UPKEEP = "update the key ring";
    private static final Duration SCRUB_PAUSE = Duration.ofMinutes(10);

    private final NettyReactor reactor;
    private final GatewayStorageLayer gateway;
    private final S3Service service;
    private final Map<NettyReactor, RequestRouter> routers = new LinkedHashMap<>();
    private final RequestTargetParser addressing;
    private final MultisiteAgent site;
    private final HttpZoneTransport otherZones;
    private final HttpS3Transport targets;
    private final ReplicationAgent replication;
    private final KafkaSender kafka;
    private final BlockedTopics blockedTopics;
    private final Packer packer;
    private final WorkerThreads workers;
    private final List<HttpServer> frontends = new ArrayList<>();
    private final List<TlsCertificate> certificates = new CopyOnWriteArrayList<>();
    private final ConnectionAdmission connections;
    private final String host;
    private final PeriodicTasks tasks;
    private final LongAdder requests = new LongAdder();
    private final S3ServiceOptions options;
    private @Nullable GatewayConsole console;
    private @Nullable BlockingHttpPort consoleServer;

    private GatewayServer(
            List<GatewayReactor> reactors,
            OpenZone zone,
            HttpZoneTransport otherZones,
            GatewaySettings settings,
            long heapBytes,
            String host) {
        this.host = host;
        this.reactor = reactors.getFirst().reactor();
        this.site = zone.site();
        this.otherZones = otherZones;
        this.gateway = zone.gateway();
        options = settings.service();
        tasks = new PeriodicTasks(
                gateway.metadata(), gateway.storage(), gateway.keys(), gateway.ids(), gateway.background(), reactor);
        workers = new WorkerThreads(reactor);
        connections = new ConnectionAdmission(limits(heapBytes), reactor.clock(), gateway.tenants());
        gateway.shareHeap(heapBytes, reactors.size());
        addressing = new RequestTargetParser(settings.domains(), settings.websites());
        targets = new HttpS3Transport(new HttpClient(reactor));
        replication = new ReplicationAgent(
                gateway.metadata(),
                gateway.storage(),
                gateway.ids(),
                gateway.background(),
                reactor,
                new SyncPause(gateway.store()).ofTargets(targets, reactor),
                (source, version) -> ServerSideEncryption.ofStored(gateway.keys(), source, version));
        service = new S3Service(
                gateway,
                reactor,
                authenticator(gateway),
                addressing,
                settings.service(),
                replication::statuses,
                settings.allowedEndpoints());
        serveOn(reactor, gateway, service, ReactorLink.NONE, settings);
        countConnections(service.counters());
        gateway.metadata().cacheCounters().register(service.counters(), "cache", "users, buckets and settings");
        packer = Packer.start(gateway.storage(), gateway.ids(), gateway.background(), reactor, settings.packs());
        if (gateway.storage().backlog().isPresent()) {
            countBacklogs();
        }
        boolean isReadOnly = gateway.store().isReadOnly();
        if (!isReadOnly) {
            site.start();
            replication.start();
        }
        var encryptAll = new EncryptAllRecord(gateway.store().table(GatewayMetadata.ROOT));
        gateway.background()
                .start(
                        "record rgw_crypt_encrypt_all",
                        () -> encryptAll.write(settings.encryption().encryptAll()));
        if (gateway.store().cluster().isPresent()) {
            PackedBodyCache bodies = gateway.enablePackedBodyCache();
            tasks.repeat(
                    "expire cached bodies",
                    PackedBodyCache.LIFETIME,
                    () -> CompletableFuture.runAsync(bodies::expire, reactor));
        }
        kafka = new KafkaSender(reactor, EVENT_TIMEOUT);
        blockedTopics = new BlockedTopics(
                new NotificationSender(reactor, EVENT_TIMEOUT, kafka, settings.allowedEndpoints()), reactor.clock());
        NotificationEventQueue events = new NotificationEventQueue(
                gateway.metadata(), gateway.storage(), gateway.ids(), gateway.background(), blockedTopics);
        gateway.storage().observe(events);
        if (!isReadOnly) {
            startUpkeep(settings, events);
        }
        for (GatewayReactor other : reactors.subList(1, reactors.size())) {
            ReactorLink toMain = new ReactorLink(other.reactor(), reactor);
            GatewayStorageLayer layer = gateway.onReactor(other.store(), new SecureRandom(), toMain);
            MainReactorCallbacks callbacks = new MainReactorCallbacks(events, site, toMain);
            layer.storage().observe(callbacks);
            layer.metadata().multisite().connect(callbacks);
            S3Service s3 = service.onReactor(layer, other.reactor(), authenticator(layer));
            serveOn(other.reactor(), layer, s3, toMain, settings);
        }
    }

    private void startUpkeep(GatewaySettings settings, NotificationEventQueue events) {
        tasks.repeat(KEY_UPKEEP, KeyRingUpkeep.PERIOD, site.keyUpkeep()::run);
        tasks.start(settings, events);
        if (gateway.store() instanceof RadosStore store) {
            tasks.startMoves(store, requests::sum);
        }
        if (settings.service().usageLog()) {
            tasks.repeat("write the usage log", settings.service().usagePeriod(), this::flushUsage);
        }
    }

    private void countBacklogs() {
        service.counters()
                .gauge("pack_backlog_objects", shown("Small objects that wait for a pack"), packer::backlogVersions);
        service.counters()
                .gauge("pack_backlog_bytes", shown("Size of these objects with their overhead"), packer::backlogBytes);
        JournalBacklog backlog = gateway.storage().backlog().orElseThrow();
        service.counters()
                .gauge("journal_backlog", shown("Changes that wait for the journals of their indexes"), backlog::size);
    }

    BlockedTopics blockedTopics() {
        return blockedTopics;
    }

    /** Returns the background tasks that keep failing, and the zones with which replication is refused. */
    List<String> lastingFailures() {
        return Stream.concat(gateway.background().lastingFailures().stream(), site.refusedZones().stream())
                .toList();
    }

    List<String> encryptionSummary() {
        return EncryptionSummary.of(gateway.keys());
    }

    Packer packer() {
        return packer;
    }

    /** Returns a line for each bucket whose changes have waited too long for its journal. */
    List<String> overdueJournals() {
        return objects().storage().backlog().stream()
                .flatMap(backlog -> backlog.overdue().stream())
                .toList();
    }

    /** Returns the limits. A gateway with a part of the heap also leaves the other daemons their file descriptors. */
    static HttpServer.Limits limits(long heapBytes) {
        long descriptors = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                        - (heapBytes < Runtime.getRuntime().maxMemory() ? unix.getOpenFileDescriptorCount() : 0)
                : Long.MAX_VALUE;
        return HttpServer.Limits.of(heapBytes, descriptors);
    }

    /** Adds counters that upstream Ceph lacks. */
    private void countConnections(PerfCounters counters) {
        counters.gauge("connections", shown("Open connections"), connections::connections);
        counters.gauge("connections_max", shown("Connection limit"), this::maxConnections);
        counters.total("evicted_connections", shown("Connections ended by the limit"), connections::evictions);
    }

    private static PerfCounters.Description shown(String text) {
        return PerfCounters.Description.shown(text, "", PerfCounters.SHOWN);
    }

    /** Returns the connection limit of all ports together. */
    int maxConnections() {
        return connections.limits().maxConnections();
    }

    private static Authenticator authenticator(GatewayStorageLayer layer) {
        return new Authenticator(
                new CredentialLookup(layer.users(), layer.keyRing(), layer.ids()),
                layer.clock(),
                layer.heapBytes(),
                layer.tenants());
    }

    /** Prepares one reactor to serve requests. */
    private void serveOn(
            NettyReactor own, GatewayStorageLayer layer, S3Service s3, ReactorLink toMain, GatewaySettings settings) {
        WorkerThreads threads = workers.on(own);
        layer.storage().computeOn(threads);
        layer.storage().limitPuts(settings.maxPutBytes());
        layer.enableCache();
        ClusterProbe cluster = layer.store() instanceof RadosStore store
                ? new ClusterProbe(store, layer.storage().pools(), host)
                : null;
        HealthEndpoint health = new HealthEndpoint(
                layer.store(), cluster, addressing, settings.healthDisablingFile(), threads, layer.background());
        routers.put(
                own,
                new RequestRouter(
                        layer.store(), layer.denials(), layer.usageLog(), health, s3, site, toMain, requests));
    }

    /** Adds what all reactors have counted to the usage log. Must be called on the main reactor. */
    CompletableFuture<Void> flushUsage() {
        return CompletableFuture.allOf(routers.values().stream()
                .map(router -> router.main().reversed().call(router.usageLog()::flush))
                .toArray(CompletableFuture[]::new));
    }

    /** Opens a gateway with one reactor, which does not listen yet. */
    public static CompletableFuture<GatewayServer> open(
            NettyReactor reactor, GatewayStore store, GatewaySettings settings) {
        return open(List.of(new GatewayReactor(reactor, store)), settings);
    }

    /** Opens a gateway that does not listen yet. */
    public static CompletableFuture<GatewayServer> open(List<GatewayReactor> reactors, GatewaySettings settings) {
        return open(reactors, settings, reactors.getFirst().reactor().clock());
    }

    /** Opens a gateway whose objects, rules and credentials have a clock of their own. */
    public static CompletableFuture<GatewayServer> open(
            List<GatewayReactor> reactors, GatewaySettings settings, Clock clock) {
        return open(reactors, settings, clock, Runtime.getRuntime().maxMemory(), HostName.brief());
    }

    /** Opens a gateway that may use only {@code heapBytes} of the heap, on the host with a name. */
    static CompletableFuture<GatewayServer> open(
            List<GatewayReactor> reactors, GatewaySettings settings, Clock clock, long heapBytes, String host) {
        NettyReactor reactor = reactors.getFirst().reactor();
        GatewayStore store = reactors.getFirst().store();
        HttpZoneTransport otherZones = new HttpZoneTransport(reactor, settings.verifyZones());
        return GatewayStorageLayer.open(
                        store, clock, new SecureRandom(), settings.garbageDelay(), settings.encryption(), reactor)
                .thenCompose(gateway -> gateway.keyRing().unlock().thenApply(x -> gateway))
                .thenCompose(gateway -> OpenZone.open(
                        gateway, reactor, new SyncPause(store).ofZones(otherZones, reactor), settings.sync()))
                // The start waits for no other zone, and succeeds although the store is full.
                .thenCompose(zone -> zone.site().membership().peers().isEmpty()
                        ? zone.gateway()
                                .background()
                                .run(KEY_UPKEEP, zone.site().keyUpkeep()::replaceMasterKey)
                                .thenApply(x -> zone)
                        : CompletableFuture.completedFuture(zone))
                .thenApply(zone -> new GatewayServer(reactors, zone, otherZones, settings, heapBytes, host));
    }

    /** Starts to serve S3 on an address, with TLS if there is a certificate. Returns the port. */
    public int listen(InetSocketAddress address, @Nullable TlsCertificate certificate) throws IOException {
        return listen(address, certificate, UnaryOperator.identity());
    }

    /**
     * Starts to serve the web console on an address. Returns the port.
     *
     * @param certificate the operator's certificate. Without one, the console has a self-signed one, and also serves
     *     loopback and the trusted proxies without TLS
     * @param s3Port a port that serves S3, with TLS if there is a certificate
     * @param s3Url the URL for shared links; null for the host name that a browser uses, with {@code s3Port}
     */
    public int listenForConsole(
            InetSocketAddress address, @Nullable TlsCertificate certificate, int s3Port, @Nullable URI s3Url)
            throws IOException {
        TlsCertificate served = certificate != null ? certificate : selfSignedCertificate();
        String secret = gateway.ids().newAccessKey().secretKey();
        int port = listen(
                new InetSocketAddress(InetAddress.getAllByName("127.0.0.1")[0], 0),
                null,
                router -> new ConsoleEntrance(secret, router));
        URI entrance = URI.create("http://127.0.0.1:" + port);
        var settings = new ConsoleSettings(certificate != null, s3Port, s3Url, entrance, secret, options);
        console = new GatewayConsole(gateway.metadata(), gateway.ids(), reactor, new SecureRandom(), settings);
        var handler =
                new OidcLogin(new WebIdentitySessions(console, settings), console, gateway.clock(), new SecureRandom());
        TlsRedirect guarded = certificate != null
                ? TlsRedirect.always(handler)
                : TlsRedirect.exceptFrom(options.proxy().proxies(), handler);
        consoleServer = BlockingHttpPort.listen(address, served.optional(), gateway.tenants(), guarded);
        keepReloading(certificate, consoleServer.address());
        return consoleServer.address().getPort();
    }

    private TlsCertificate selfSignedCertificate() throws IOException {
        try {
            return TlsCertificate.of(BlockingReactorCall.join(
                    reactor,
                    () -> new ConsoleCertificate(gateway.settings(), gateway.clock(), gateway.background())
                            .find(HostName.brief(), new SecureRandom()),
                    CERTIFICATE_TIMEOUT));
        } catch (TimeoutException e) {
            throw new IOException("the store has not returned the certificate in time", e);
        }
    }

    /** Starts to serve S3 through a handler that wraps the gateway's own. Returns the port. */
    public int listen(InetSocketAddress address, @Nullable TlsCertificate certificate, UnaryOperator<HttpHandler> wrap)
            throws IOException {
        List<HttpServer.ReactorService> handlers = new ArrayList<>();
        routers.forEach((own, router) ->
                handlers.add(new HttpServer.ReactorService(own, new S3HttpService(wrap.apply(router)))));
        HttpServer frontend = HttpServer.listen(handlers, address, certificate, connections);
        frontends.add(frontend);
        keepReloading(certificate, address);
        return frontend.port();
    }

    /** Takes no further S3 requests. The result completes when those in flight have been answered and journaled. */
    CompletableFuture<Void> drain() {
        return CompletableFuture.allOf(frontends.stream().map(HttpServer::drain).toArray(CompletableFuture<?>[]::new))
                .thenComposeAsync(
                        x -> gateway.background().run("journal the last changes", gateway.storage()::drainBacklog),
                        reactor);
    }

    /** Returns the earliest end of the certificates that are served, or nothing without TLS. */
    Optional<Instant> certificateExpires() {
        return certificates.stream().map(TlsCertificate::expires).min(Instant::compareTo);
    }

    private void keepReloading(@Nullable TlsCertificate certificate, InetSocketAddress address) {
        if (certificate != null) {
            certificates.add(certificate);
            tasks.repeat(
                    "reload the certificate of " + address,
                    CERTIFICATE_PAUSE,
                    () -> workers.run(() -> reload(certificate, address)));
        }
    }

    private static void reload(TlsCertificate certificate, InetSocketAddress address) {
        try {
            if (certificate.reload()) {
                LOG.info("serving a new certificate on {}", address);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    /** Reads the data of all objects once a week from now on, and passes a line about each damaged one to a report. */
    void scrubObjects(Function<String, CompletableFuture<?>> report) {
        tasks.repeat(
                "scrub the data of objects",
                SCRUB_PAUSE,
                new ObjectDataScrub(gateway.buckets(), gateway.storage(), gateway.clock(), reactor, report)::runIfDue);
    }

    /** Returns the names of the background tasks. */
    Set<String> tasks() {
        return tasks.names();
    }

    /** Returns the performance counters, which are read on the reactor. */
    public PerfRegistry counters() {
        PerfRegistry counters = new PerfRegistry();
        counters.add(service.counters());
        counters.add(gateway.tenants().counters());
        return counters;
    }

    public GatewayStorageLayer objects() {
        return gateway;
    }

    public MultisiteAgent site() {
        return site;
    }

    public ReplicationAgent replication() {
        return replication;
    }

    /** Stops listening. The store and the reactors stay open. */
    @Override
    public void close() {
        packer.close();
        replication.close();
        tasks.close();
        if (consoleServer != null) {
            consoleServer.close();
        }
        if (console != null) {
            console.close();
        }
        if (reactor.aborted().isDone()) { // Its sockets are closed, and it runs no more tasks.
            kafka.close();
        } else {
            frontends.forEach(HttpServer::close);
            reactor.execute(kafka::close);
            site.close();
            otherZones.close();
            targets.close();
        }
        workers.close();
    }
}

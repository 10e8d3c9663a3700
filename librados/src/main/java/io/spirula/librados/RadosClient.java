package io.spirula.librados;

import static io.spirula.common.config.OsdConf.CRUSH_LOCATION;

import io.spirula.common.auth.AuthSettings;
import io.spirula.common.auth.CephxClientAuthenticator;
import io.spirula.common.auth.Keyring;
import io.spirula.common.config.Config;
import io.spirula.common.config.DnsNameService;
import io.spirula.common.config.IpLiteralOnlyNameService;
import io.spirula.common.config.SystemNameService;
import io.spirula.common.env.FutureWaiter;
import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.mgr.MgrMap;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.message.Message;
import io.spirula.common.message.mgr.MgrOpen;
import io.spirula.common.message.mon.KvData;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.message.mon.LogMessage;
import io.spirula.common.message.mon.MgrMapMessage;
import io.spirula.common.message.mon.PoolOp;
import io.spirula.common.message.mon.PoolOpReply;
import io.spirula.common.monclient.InitialMonitors;
import io.spirula.common.monclient.MonClient;
import io.spirula.common.monclient.MonClientListener;
import io.spirula.common.monclient.MonClientSettings;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.Dispatcher;
import io.spirula.common.msgr.Features;
import io.spirula.common.msgr.Messenger;
import io.spirula.common.msgr.MessengerOptions;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.msgr.netty.NettyStartupLogFilter;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.librados.call.CallbackExecutor;
import io.spirula.librados.call.ClientFuture;
import io.spirula.librados.call.InFlightOpThrottle;
import io.spirula.librados.call.Interrupts;
import io.spirula.librados.call.RadosSettings;
import io.spirula.librados.objecter.DaemonCommandClient;
import io.spirula.librados.objecter.Objecter;
import io.spirula.librados.objecter.OsdMapSource;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The internals of a {@link Rados} client, which all run on one reactor: the messenger, the monitor client and the
 * objecter. Other threads use them through {@link #call} and {@link ThrottledCall}.
 */
final class RadosClient
        implements Dispatcher, MonClientListener, OsdMapSource, ClientFuture.BlockingCheck, AutoCloseable {
    /**
     * The time that a blocking call waits beyond its operation's own timeout. It expires only if the reactor is stuck.
     */
    private static final Duration GRACE = Duration.ofSeconds(30);
    /** The maximum number of sequential monitor requests that one call may send, each with its own timeout. */
    private static final int MAX_MONITOR_REQUESTS = 6;

    final Config config;
    final RandomGenerator random;
    final RadosSettings settings;
    /** Completes the futures of asynchronous calls; null for the reactor. */
    final @Nullable CallbackExecutor callbacks;
    /** Runs the handlers of watches. */
    final Executor handlers;

    final List<OperationListener> listeners;
    final Reactor reactor;
    final InFlightOpThrottle throttle;

    // These parts are used on the reactor only.
    final MonClient monClient;
    final Objecter objecter;
    final DaemonCommandClient daemonCommands;
    final Set<HeldLock> heldLocks = new LinkedHashSet<>();

    private final FutureWaiter waiter;
    /** The reactor if it belongs to this client alone. */
    private final @Nullable NettyReactor ownReactor;

    private final CephxClientAuthenticator auth;
    private final Messenger messenger;
    private final AtomicBoolean isClosing = new AtomicBoolean();
    private String logSubscription = "";
    private Consumer<LogEntry> logLine = line -> {};
    private Consumer<KvData> configKeyChanges = changes -> {};
    private long locks;
    private volatile @Nullable OsdMap osdMap;
    private volatile long globalId;
    private volatile boolean closed;

    /**
     * Creates an unconnected client.
     *
     * @param given the application's reactor and network; null to start a reactor for this client alone
     */
    RadosClient(
            Config config,
            @Nullable RadosEnvironment given,
            @Nullable Executor executor,
            List<OperationListener> listeners) {
        this.config = config;
        this.listeners = List.copyOf(listeners);
        settings = new RadosSettings(config);
        List<MonInfo> monitors = InitialMonitors.find(config, names(given));
        AuthSettings authSettings = AuthSettings.configured(EntityType.CLIENT, config);
        Keyring keyring = ClientBootstrap.keyring(config);
        RadosEnvironment environment;
        if (given == null) {
            NettyStartupLogFilter.clientStarts();
            ownReactor = NettyReactor.start("rados-client"); // from here on nothing may fail
            environment = RadosEnvironment.on(ownReactor);
        } else {
            ownReactor = null;
            environment = given;
        }
        reactor = environment.reactor();
        callbacks = executor == null
                ? null
                : new CallbackExecutor(executor, reactor, settings.operationTimeout, reactor instanceof NettyReactor);
        handlers = callbacks != null ? callbacks : given == null ? CallbackExecutor::runOnNewThread : this::runOrReject;
        waiter = environment.waiter;
        throttle = new InFlightOpThrottle(settings.operationsInFlight, settings.bytesInFlight);
        random = environment.random();
        auth = new CephxClientAuthenticator(
                authSettings,
                config.name(),
                keyring,
                CephxClientAuthenticator.CLIENT_SERVICES,
                random,
                reactor.clock());
        messenger =
                environment.messengers.make(new EntityId(EntityType.CLIENT, -1), MessengerOptions.client(), auth, null);
        monClient = new MonClient(MonClientSettings.of(config), monitors, reactor, random, messenger, auth, this);
        objecter = new Objecter(reactor, random, messenger, this, Features.PACIFIC);
        objecter.locate(this::location);
        daemonCommands = new DaemonCommandClient(reactor, messenger, objecter, monClient::fsid);
    }

    /**
     * Returns the resolver for the monitors' host names. On the application's reactor, which must not block for the
     * DNS, the resolver accepts only IP addresses.
     */
    private DnsNameService names(@Nullable RadosEnvironment given) {
        return given != null && given.reactor().isCurrent()
                ? new IpLiteralOnlyNameService()
                : new SystemNameService(settings.connectTimeout);
    }

    /** Returns the CRUSH buckets that contain this client, each as {@code type=name}. */
    private Set<String> location() {
        String text = config.get(CRUSH_LOCATION);
        return text.isEmpty() ? Set.of("host=" + config.host()) : Set.copyOf(List.of(text.split("[;, \t]+")));
    }

    /**
     * Connects to the monitors. The future completes when the client is authenticated and has an OSD map. If it fails,
     * the client is closed.
     */
    CompletableFuture<OsdMap> connect() {
        return connect(() -> objecter.mapWaiters().await(objecter.map(), 1, settings.connectTimeout));
    }

    /** Connects like {@link #connect()}, but waits for {@code then} in place of the OSD map. */
    <T> CompletableFuture<T> connect(Supplier<CompletableFuture<T>> then) {
        messenger.setDispatcher(this);
        monClient.start();
        objecter.start();
        return monClient
                .authenticated(settings.connectTimeout)
                .thenCompose(v -> then.get())
                .whenComplete((result, error) -> {
                    if (ownReactor != null) {
                        NettyStartupLogFilter.clientStarted();
                    }
                    if (error != null) {
                        run(this::close);
                    }
                });
    }

    // Crossing from the callers' threads to the reactor and back.

    /** Runs {@code start} on the reactor unless the call has been given up, and ends the call with its outcome. */
    <T> CallFuture<T> call(CallFuture<T> call, Function<CallFuture<T>, CompletableFuture<T>> start) {
        Runnable task = () -> {
            if (closed) {
                call.fail(closedException());
            } else if (!call.isGivenUp()) {
                call.follow(() -> start.apply(call));
            }
        };
        if (closed) {
            task.run();
        } else {
            runOrReject(task);
        }
        return call;
    }

    /** Releases a watch or a lock, even if the caller gives up. The future completes on the reactor. */
    CompletableFuture<Void> release(Supplier<CompletableFuture<Void>> start) {
        CallFuture<Void> call = new CallFuture<>(this, null);
        call.mayChange();
        return call(call, same -> start.get()).copy();
    }

    /** Waits for a {@link #release}, which starts even if the thread has been interrupted. */
    void awaitRelease(Supplier<CompletableFuture<Void>> start, Duration timeout) {
        if (!closed) {
            checkMayBlock();
            awaitStarted(start.get(), timeout);
        }
    }

    /** Tells the owner of a watch or a lock of its end. */
    void reportLoss(CompletableFuture<RadosException> lost, RadosException why) {
        (callbacks == null ? (Executor) Runnable::run : callbacks).execute(() -> lost.complete(why));
    }

    static RadosException closedException() {
        return RadosException.of(Errno.ESHUTDOWN, "this client is closed");
    }

    /** Returns the exception for the failure of a watch or a notification. */
    RadosException lingerException(int errno, String what) {
        return closed ? RadosException.of(errno, what) : RadosException.ofOsd(errno, what);
    }

    /** Runs {@code task} on the reactor, unless this is closed. */
    void run(Runnable task) {
        if (!closed) {
            runOrReject(() -> {
                if (!closed) {
                    task.run();
                }
            });
        }
    }

    /** Runs a task on the reactor. If that has stopped, the task runs here and finds this client closed. */
    void runOrReject(Runnable task) {
        try {
            reactor.execute(task);
        } catch (RejectedExecutionException stopped) {
            closed = true;
            task.run();
        }
    }

    /** Returns whether no operation, watch, notification or lock is left. Called on the reactor. */
    boolean isIdle() {
        return throttle.isIdle()
                && objecter.inFlight() == 0
                && objecter.lingers().isEmpty()
                && heldLocks.isEmpty();
    }

    /** Returns a number that no other lock of this client has. Called on the reactor. */
    long nextLock() {
        return ++locks;
    }

    boolean isClosed() {
        return closed;
    }

    /**
     * Starts an asynchronous call, and waits for its end. Cancels its future if the calling thread is interrupted.
     *
     * @param ownTimeout the time within which the call ends by itself
     */
    <T> T await(Supplier<CompletableFuture<T>> start, Duration ownTimeout) {
        checkMayBlock();
        if (Interrupts.isInterrupted()) {
            throw RadosException.of(Errno.EINTR, "interrupted");
        }
        return awaitStarted(start.get(), ownTimeout);
    }

    <T> T awaitStarted(CompletableFuture<T> result, Duration ownTimeout) {
        try {
            return waiter.get(result, ownTimeout.plus(GRACE));
        } catch (ExecutionException e) {
            throw RadosException.of(e).copy(); // whose trace shows the caller
        } catch (TimeoutException e) {
            return giveUp(
                    result,
                    RadosException.of(Errno.ETIMEDOUT, "the client's reactor did not complete the call in time", e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return giveUp(result, RadosException.of(Errno.EINTR, "interrupted", e));
        }
    }

    /** Cancels a call and throws, unless the call has just succeeded: its result may be a lock. */
    private static <T> T giveUp(CompletableFuture<T> call, RadosException why) {
        if (!call.cancel(false) && !call.isCompletedExceptionally()) {
            return call.resultNow();
        }
        throw why.written(!(call instanceof CallFuture<?> known) || known.hasSentChange());
    }

    boolean awaitEvent(CompletableFuture<?> event, Duration timeout) {
        checkMayBlock();
        try {
            waiter.get(event, timeout);
            return true;
        } catch (ExecutionException e) {
            throw RadosException.of(e).copy();
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw RadosException.of(Errno.EINTR, "interrupted", e).written(false);
        }
    }

    /** Returns false on the threads that have to complete this client's futures. */
    boolean mayBlock() {
        return !reactor.isCurrent() && (callbacks == null || !callbacks.isCurrent());
    }

    @Override
    public void checkMayBlock() {
        if (!mayBlock()) {
            throw new IllegalStateException(
                    "a blocking call on the client's own reactor would wait for itself: use the asynchronous calls"
                            + " there, or continue elsewhere with thenApplyAsync or the builder's executor");
        }
    }

    /** Starts a call that sends one or more requests to the monitors, and waits for its end. */
    <T> T awaitMonitors(Supplier<CompletableFuture<T>> start) {
        // Duration.multipliedBy needs BigDecimal, whose initialization takes a tenth of the time of a short command.
        Duration longest = Duration.ofMillis(settings.monitorTimeout.toMillis() * MAX_MONITOR_REQUESTS);
        return await(start, settings.operationTimeout.plus(longest));
    }

    /**
     * Changes a pool or its snapshots. Completes when this client has the OSD map with the change. Called on the
     * reactor.
     *
     * @param op {@code PoolOp.*}
     * @param what names the object of the change in error messages
     */
    CompletableFuture<PoolOpReply> changePool(
            CallFuture<?> call, int op, long pool, long snap, String name, String what) {
        OsdMap known = osdMap();
        return monClient
                .request(
                        tid -> new PoolOp(tid, known.epoch(), known.fsid(), (int) pool, op, 0, snap, name, -1),
                        "a change of " + what,
                        settings.monitorTimeout,
                        call::mayChange)
                .thenCompose(answer -> {
                    PoolOpReply reply = (PoolOpReply) answer;
                    if (reply.result() < 0) {
                        throw RadosException.of(-reply.result(), what);
                    }
                    return mapOf(reply.epoch()).thenApply(map -> reply);
                });
    }

    // Maps.

    /** Returns the newest OSD map that has arrived. */
    OsdMap osdMap() {
        OsdMap map = osdMap;
        if (map == null) {
            throw new IllegalStateException("not connected");
        }
        return map;
    }

    /** Returns an OSD map that is at least as new as the monitors' newest one now. Called on the reactor. */
    CompletableFuture<OsdMap> newestMap() {
        return monClient.versions("osdmap", settings.monitorTimeout).thenCompose(v -> mapOf((int) v.newest()));
    }

    /**
     * Returns the current OSD map if it satisfies {@code contained}, and otherwise fetches the newest one from the
     * monitors. Called on the reactor.
     */
    CompletableFuture<OsdMap> mapWith(Predicate<OsdMap> contained) {
        OsdMap map = objecter.map();
        return map != null && contained.test(map) ? CompletableFuture.completedFuture(map) : newestMap();
    }

    /** Returns an OSD map of at least this epoch. Called on the reactor. */
    CompletableFuture<OsdMap> mapOf(int epoch) {
        CompletableFuture<OsdMap> map = objecter.mapWaiters().await(objecter.map(), epoch, settings.monitorTimeout);
        if (!map.isDone()) {
            objecter.requestNewerMap();
        }
        return map;
    }

    @Override
    public void request(int epoch, boolean lasting) {
        if (lasting) {
            monClient.subscribe("osdmap", epoch);
        } else {
            monClient.subscribeOnce("osdmap", epoch);
        }
    }

    @Override
    public void got(int epoch) {
        osdMap = objecter.map(); // before the calls that wait for this map continue
        monClient.got("osdmap", epoch);
    }

    @Override
    public void newestEpoch(LongConsumer answer) {
        Futures.whenDone(monClient.versions("osdmap", settings.monitorTimeout), reactor, (versions, timeout) -> {
            if (timeout == null) { // Otherwise the operation that has asked runs into its own deadline.
                answer.accept(versions.newest());
            }
        });
    }

    // Monitors and other daemons: used within call().

    void wantManager() {
        monClient.subscribe("mgrmap", 0);
    }

    /** Has the reactor's clock compared with the monitors', and completes after the first time. */
    CompletableFuture<OsdMap> followClusterTime() {
        monClient.followClusterTime();
        return newestMap();
    }

    void reportService(String service, MgrOpen.Service state) {
        wantManager();
        daemonCommands.reportService(service, Long.toString(globalId), state);
    }

    /** Subscribes to the cluster log. Passes each entry of at least {@code level} to {@code line}, on the reactor. */
    void watchLog(String level, Consumer<LogEntry> line) {
        logSubscription = "log-" + level;
        logLine = line;
        monClient.subscribe(logSubscription, 0);
    }

    /** Subscribes to the config-key entries with a prefix. Passes all of them on first, and then each change. */
    void watchConfigKeys(String prefix, Consumer<KvData> changes) {
        configKeyChanges = changes;
        monClient.subscribe("kv:" + prefix, 0);
    }

    // Events.

    @Override
    public void configured(Map<String, String> options) {
        config.setMonitors(options);
        config.started();
        auth.configure(AuthSettings.configured(EntityType.CLIENT, config));
    }

    /** Returns this client's global id; 0 before it is connected. */
    long globalId() {
        return globalId;
    }

    @Override
    public void sessionOpened(long number) {
        globalId = number;
        messenger.setSelf(new EntityId(EntityType.CLIENT, number));
        objecter.setHasMonitor(true);
    }

    @Override
    public void sessionLost(String reason) {
        objecter.setHasMonitor(false);
    }

    @Override
    public void dispatch(Connection connection, Message message) {
        if (monClient.dispatch(connection, message)) {
            return;
        }
        if (message instanceof MgrMapMessage mgr) {
            MgrMap map = MgrMap.CODEC.fromBytes(mgr.map());
            monClient.got("mgrmap", map.epoch());
            daemonCommands.managerIs(map);
        } else if (message instanceof LogMessage log) {
            monClient.got(logSubscription, log.version());
            log.entries().forEach(logLine);
        } else if (message instanceof KvData keys) {
            monClient.got("kv:" + keys.prefix(), keys.version());
            configKeyChanges.accept(keys);
        } else if (!daemonCommands.dispatch(message)) {
            objecter.dispatch(connection, message);
        }
    }

    @Override
    public void connected(Connection connection) {
        if (!monClient.connected(connection)) {
            objecter.connected(connection);
        }
    }

    @Override
    public void refused(Connection connection) {
        reset(connection);
    }

    @Override
    public void reset(Connection connection) {
        boolean toMonitors = monClient.reset(connection);
        if (!daemonCommands.reset(connection) && !toMonitors) {
            objecter.reset(connection);
        }
    }

    @Override
    public void close() {
        if (isClosing.getAndSet(true)) {
            return;
        }
        closed = true;
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        // Even on the reactor, this is a task of its own: a callback may be interrupting the objecter's work.
        runOrReject(() -> {
            try {
                closeParts();
            } finally {
                done.complete(true);
            }
        });
        if (!reactor.isCurrent()) {
            waitFor(done, Duration.ZERO);
        }
        if (ownReactor != null) {
            ownReactor.close();
            if (callbacks != null) {
                callbacks.reactorStops();
            }
        }
    }

    private void closeParts() {
        List.copyOf(heldLocks).forEach(lock -> lock.lose(closedException()));
        throttle.close();
        daemonCommands.close();
        objecter.close();
        monClient.shutdown();
        messenger.shutdown();
    }

    /** Waits for a future that ends by itself within a timeout. Returns false if the thread has been interrupted. */
    boolean waitFor(CompletableFuture<?> done, Duration ownTimeout) {
        try {
            waiter.get(done, ownTimeout.plus(GRACE));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException e) {
            // The task reports its own failure. A stuck reactor is a daemon thread, which ends with the process.
        }
        return true;
    }
}

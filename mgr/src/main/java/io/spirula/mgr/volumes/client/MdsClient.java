package io.spirula.mgr.volumes.client;

import io.spirula.common.auth.AuthSettings;
import io.spirula.common.auth.CephxClientAuthenticator;
import io.spirula.common.auth.Keyring;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.config.Config;
import io.spirula.common.config.SystemNameService;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.fs.MdsCompat;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.message.Command;
import io.spirula.common.message.CommandReply;
import io.spirula.common.message.Message;
import io.spirula.common.message.cephfs.CallerCredentials;
import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.ClientRequest;
import io.spirula.common.message.cephfs.ClientSession;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.message.mon.FsMapMessage;
import io.spirula.common.monclient.InitialMonitors;
import io.spirula.common.monclient.MonClient;
import io.spirula.common.monclient.MonClientException;
import io.spirula.common.monclient.MonClientListener;
import io.spirula.common.monclient.MonClientSettings;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.ConnectionPolicy;
import io.spirula.common.msgr.Dispatcher;
import io.spirula.common.msgr.Messenger;
import io.spirula.common.msgr.MessengerOptions;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.common.types.Uuid;
import io.spirula.librados.ClientBootstrap;
import io.spirula.mgr.client.ClientRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * A minimal, short-lived CephFS metadata client. Its calls block, have a timeout, and throw {@link CommandException} if
 * they fail. One thread at a time may use it.
 */
public final class MdsClient implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final Config config;
    private final ClientRuntime runtime;
    private final ClientRuntime.Network network;
    private final Reactor reactor;
    private final CephxClientAuthenticator auth;
    private final Messenger messenger;
    private final MonClient monitors;
    private final MdsSessions sessions;
    private final MdsCommandTracker commands;
    private final int fileSystem;
    private final CompletableFuture<Void> hasMap = new CompletableFuture<>();
    private volatile FsMap map = FsMap.FIRST;
    private volatile boolean isCanceled;
    private volatile CompletableFuture<List<ClientReply>> awaited = new CompletableFuture<>();
    private long lastTid;

    private MdsClient(Config config, int fileSystem, ClientRuntime runtime) {
        this.runtime = runtime;
        this.config = config.with(Map.of()); // This copy gets the monitors' options.
        this.fileSystem = fileSystem;
        List<MonInfo> first = InitialMonitors.find(config, new SystemNameService(TIMEOUT));
        AuthSettings settings = AuthSettings.configured(EntityType.CLIENT, config);
        Keyring keyring = ClientBootstrap.keyring(config);
        RandomGenerator random = runtime.random();
        network = runtime.network("mds-client");
        reactor = network.reactor();
        auth = new CephxClientAuthenticator(
                settings, config.name(), keyring, List.of(EntityType.MON, EntityType.MDS), random, reactor.clock());
        MessengerOptions options =
                MessengerOptions.client().withPolicy(EntityType.MDS, ConnectionPolicy.LOSSLESS_CLIENT);
        messenger = network.messengers().make(new EntityId(EntityType.CLIENT, -1), options, auth, null);
        MessageDispatcher events = new MessageDispatcher();
        messenger.setDispatcher(events);
        monitors = new MonClient(MonClientSettings.of(config), first, reactor, random, messenger, auth, events);
        // One quiesced subvolume must not stop the manager's work on all others.
        sessions = new MdsSessions(
                messenger, Map.of("entity_id", config.name().id(), "root", "/", ClientSession.NO_QUIESCE_WAIT, "true"));
        commands = new MdsCommandTracker(messenger, reactor);
    }

    /**
     * Connects to the monitors.
     *
     * @param fileSystem the id of the file system for requests, or {@link FsMap#NONE} for a client that sends commands
     *     only
     */
    public static MdsClient connect(Config config, int fileSystem) {
        return connect(config, fileSystem, ClientRuntime.real());
    }

    static MdsClient connect(Config config, int fileSystem, ClientRuntime runtime) {
        MdsClient client = new MdsClient(config, fileSystem, runtime);
        try {
            client.await("the monitors", TIMEOUT, () -> {
                client.monitors.subscribe("fsmap", 0);
                client.monitors.start();
                return client.monitors.authenticated(TIMEOUT).thenCompose(v -> client.hasMap);
            });
            return client;
        } catch (CommandException r) {
            client.close();
            throw r;
        }
    }

    /** Returns the options of this client, with those that the monitors have sent. */
    Config config() {
        return config;
    }

    ClientRuntime runtime() {
        return runtime;
    }

    /** Returns a random UUID, for a directory entry whose name must be new. */
    String newUuid() {
        return Uuid.random(runtime.random()).toString();
    }

    private final class MessageDispatcher implements Dispatcher, MonClientListener {
        @Override
        public void sessionOpened(long globalId) {
            messenger.setSelf(new EntityId(EntityType.CLIENT, globalId));
        }

        @Override
        public void configured(Map<String, String> options) {
            config.setMonitors(options);
            auth.configure(AuthSettings.configured(EntityType.CLIENT, config));
        }

        @Override
        public void dispatch(Connection connection, Message message) {
            if (monitors.dispatch(connection, message)) {
                return;
            }
            switch (message) {
                case FsMapMessage m
                when connection.peerType() == EntityType.MON -> {
                    monitors.got("fsmap", m.epoch());
                    map = FsMap.CODEC.fromBytes(m.map());
                    sessions.mapChanged(mdsMap());
                    commands.retain(map.daemons()::containsKey);
                    hasMap.complete(null);
                }
                case CommandReply m -> commands.received(m);
                default -> sessions.dispatch(connection, message);
            }
        }

        @Override
        public void connected(Connection connection) {
            monitors.connected(connection);
        }

        @Override
        public void refused(Connection connection) {
            monitors.refused(connection); // The map will name the successor of a dead metadata server.
        }

        @Override
        public void reset(Connection connection) {
            if (!monitors.reset(connection)) {
                remoteReset(connection);
            }
        }

        @Override
        public void remoteReset(Connection connection) {
            sessions.reset(connection);
            commands.reset(connection);
        }
    }

    /** Returns whether the file system is served by Spirula's MDS rather than by upstream Ceph's MDS. */
    boolean isServedBySpirula() {
        return mdsMap().compat().canWrite(MdsCompat.SPIRULA);
    }

    MdsMap mdsMap() {
        return map.fileSystems().getOrDefault(fileSystem, MdsMap.EMPTY);
    }

    /** Returns the latest FSMap received from the monitors. */
    public FsMap map() {
        return map;
    }

    /** Sends a command to one MDS, as {@code ceph tell} does. */
    public CommandHandlerResult tell(MdsInfo daemon, String json, Bytes input) {
        return await("mds." + daemon.name(), TIMEOUT, () -> tellLater(daemon, json, input, TIMEOUT));
    }

    /** Sends a command without blocking. Any thread may call this, also while other commands are in flight. */
    public CompletableFuture<CommandHandlerResult> tellLater(
            MdsInfo daemon, String json, Bytes input, Duration timeout) {
        Supplier<CompletableFuture<CommandHandlerResult>> send = () -> {
            if (!map.daemons().containsKey(daemon.gid())) {
                throw new CommandException(Errno.EAGAIN, "mds." + daemon.name() + " has been replaced, try again");
            }
            return commands.send(daemon, tid -> new Command(tid, monitors.fsid(), List.of(json), input), timeout);
        };
        return CompletableFuture.completedFuture(send).thenComposeAsync(Supplier::get, reactor);
    }

    /** Creates an MDS request with the credentials of the user root. */
    ClientRequest request(MdsOp op, RequestArgs args, FilePath path, FilePath path2, Bytes data) {
        return ClientRequest.of(
                ++lastTid,
                op,
                CallerCredentials.ROOT,
                args,
                path,
                path2,
                reactor.clock().now(),
                data);
    }

    public ClientRequest request(MdsOp op, RequestArgs args, FilePath path) {
        return request(op, args, path, FilePath.NONE, Bytes.EMPTY);
    }

    ClientRequest setxattr(long ino, String name, Bytes value) {
        return request(MdsOp.SETXATTR, new RequestArgs.Setxattr(0, 0), FilePath.of(ino), FilePath.of(0, name), value);
    }

    /**
     * Sends an MDS request and waits for its safe reply. Retries once after ESTALE.
     *
     * @throws CommandException if the request fails
     */
    public ClientReply call(ClientRequest request) {
        ClientReply reply = send(List.of(request)).getFirst();
        if (reply.result() == -Errno.ESTALE) {
            // Without a capability on it, the inode may have left the daemon's cache.
            send(Stream.of(request.path().ino(), request.path2().ino())
                    .filter(ino -> ino != 0)
                    .map(ino -> request(MdsOp.LOOKUPINO, new RequestArgs.LookupIno(0, 0), FilePath.of(ino)))
                    .toList());
            reply = send(List.of(renewed(request))).getFirst();
        }
        return checked(reply);
    }

    /**
     * Sends one MDS request per item concurrently, and waits for all replies.
     *
     * @throws CommandException if a request fails
     */
    public <T> List<ClientReply> callAll(List<T> items, Function<T, ClientRequest> request) {
        List<ClientRequest> requests = items.stream().map(request).toList();
        List<ClientReply> replies = new ArrayList<>();
        for (ClientReply reply : send(requests)) {
            replies.add(reply.result() == -Errno.ESTALE ? call(renewed(requests.get(replies.size()))) : checked(reply));
        }
        return replies;
    }

    private ClientRequest renewed(ClientRequest r) {
        return request(Objects.requireNonNull(r.op()), r.args(), r.path(), r.path2(), r.data());
    }

    static ClientReply checked(ClientReply reply) {
        if (reply.result() < 0) {
            throw new CommandException(
                    -reply.result(), "error in " + MdsOp.of(reply.code()) + ": " + Errno.textOf(-reply.result()));
        }
        return reply;
    }

    /** Sends MDS requests concurrently, and waits for their safe replies. Does not check the result codes. */
    List<ClientReply> send(List<ClientRequest> requests) {
        return await("the metadata servers", TIMEOUT, () -> {
            awaited = new CompletableFuture<>();
            if (isCanceled) {
                throw notActive();
            }
            List<CompletableFuture<ClientReply>> replies =
                    requests.stream().map(sessions::submit).toList();
            Futures.forward(
                    Futures.all(replies)
                            .thenApply(v -> replies.stream()
                                    .map(CompletableFuture::join)
                                    .toList()),
                    awaited);
            return awaited;
        });
    }

    /** Makes the present and all later requests fail with EAGAIN. Any thread may call this. */
    void cancel() {
        isCanceled = true;
        awaited.completeExceptionally(notActive());
    }

    static CommandException notActive() {
        return new CommandException(Errno.EAGAIN, "this manager is not active");
    }

    private <T> T await(String whom, Duration most, Supplier<CompletableFuture<T>> start) {
        try {
            return runtime.get(CompletableFuture.completedFuture(start).thenComposeAsync(Supplier::get, reactor), most);
        } catch (TimeoutException e) {
            throw new CommandException(
                    Errno.ETIMEDOUT, "no answer from " + whom + " within " + most.toSeconds() + " s");
        } catch (InterruptedException e) {
            throw new CommandException(Errno.EINTR, "interrupted");
        } catch (ExecutionException e) {
            throw switch (e.getCause()) {
                case CommandException r -> r;
                case MonClientException m -> new CommandException(m.errno(), String.valueOf(m.getMessage()));
                case null, default -> new IllegalStateException(e);
            };
        }
    }

    @Override
    public void close() {
        try {
            await("the metadata servers", CLOSE_TIMEOUT, sessions::close);
        } catch (CommandException r) {
            LoggerFactory.getLogger(MdsClient.class).info("leaving a session to time out: {}", r.text());
        } finally {
            reactor.execute(() -> {
                monitors.shutdown();
                messenger.shutdown();
            });
            network.release().run();
        }
    }
}

package io.spirula.tools.rgwadmin;

import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.Errno;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.daemon.GatewayReactor;
import io.spirula.rgw.daemon.StandaloneAdministration;
import io.spirula.rgw.sync.OpenZone;
import io.spirula.tools.CommandFailed;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the commands of {@code radosgw-admin} inside a standalone gateway. They share only the store with the requests,
 * as they share a cluster with its gateways. Only the gateway's own Unix user and root can connect.
 */
public final class CommandServer {
    private static final Logger LOG = LoggerFactory.getLogger(CommandServer.class);
    private static final int COMMANDS_MAX = 8;
    private static final int STOP_SECONDS = 10;

    private final ServerSocketChannel server;
    private final EncryptionSettings encryption;
    private final Supplier<GatewayReactor> stores;
    private final Semaphore free = new Semaphore(COMMANDS_MAX);

    /** The reactors that no command uses. Each command has its own, which waits while its caller reads no output. */
    private final Queue<GatewayReactor> idle = new ConcurrentLinkedQueue<>();

    private CommandServer(ServerSocketChannel server, EncryptionSettings encryption, Supplier<GatewayReactor> stores) {
        this.server = server;
        this.encryption = encryption;
        this.stores = stores;
    }

    /** Implements {@link StandaloneAdministration}. A gateway whose disk takes no socket serves without one. */
    public static Runnable start(Path directory, EncryptionSettings encryption, Supplier<GatewayReactor> stores) {
        UnixDomainSocketAddress address = CommandSocket.addressIn(directory);
        try {
            Files.deleteIfExists(address.getPath()); // This process holds the store's lock.
            CommandServer commands = new CommandServer(
                    ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(address), encryption, stores);
            Files.setPosixFilePermissions(address.getPath(), PosixFilePermissions.fromString("rw-------"));
            commands.dropEarlyConnections();
            Thread.ofPlatform().name("radosgw-admin").daemon().start(commands::accept);
            return () -> commands.stop(address.getPath());
        } catch (IOException e) {
            LOG.warn(
                    "radosgw-admin needs this gateway stopped, because it cannot listen on {}: {}",
                    address,
                    e.getMessage());
            return () -> {};
        }
    }

    /** Closes the connections that a lax umask has allowed before the socket got its permissions. */
    private void dropEarlyConnections() throws IOException {
        server.configureBlocking(false);
        for (SocketChannel early = server.accept(); early != null; early = server.accept()) {
            early.close();
        }
        server.configureBlocking(true);
    }

    private void stop(Path socket) {
        try {
            server.close();
            Files.deleteIfExists(socket);
            if (!free.tryAcquire(COMMANDS_MAX, STOP_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("a command of radosgw-admin ends with the gateway");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            LOG.warn("cannot remove {}: {}", socket, e.getMessage());
        }
    }

    private void accept() {
        while (server.isOpen()) {
            free.acquireUninterruptibly();
            try {
                SocketChannel caller = server.accept();
                Thread.ofPlatform().name("radosgw-admin").daemon().start(() -> serve(caller));
            } catch (IOException e) {
                free.release();
                LOG.debug("cannot accept a command: {}", e.toString());
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1)); // The process may lack file descriptors.
            }
        }
    }

    private void serve(SocketChannel caller) {
        try (caller) {
            CommandSocket socket = new CommandSocket(caller);
            Decoder command = new Decoder(Bytes.wrap(socket.receive().bytes()));
            int code = RadosgwAdmin.run(
                    command.list(Decoder::string),
                    command.map(Decoder::string, Decoder::string),
                    socket::input,
                    socket.printer(CommandSocket.Kind.OUTPUT),
                    socket.printer(CommandSocket.Kind.ERROR),
                    this::open);
            socket.send(
                    CommandSocket.Kind.EXIT, new Encoder().u32(code).toBytes().toArray());
        } catch (IOException e) {
            LOG.info("radosgw-admin has ended before its command: {}", e.toString());
        } catch (RuntimeException e) {
            LOG.error("a command of radosgw-admin has failed", e);
        } finally {
            free.release();
        }
    }

    private void open(Config config, AdminArguments arguments, Consumer<OpenZone> command) {
        if (arguments.command().name().equals("gc process")
                && arguments.parameters().isOn("include-all")) {
            throw new CommandFailed(
                    Errno.EBUSY, "ERROR: --include-all would break transfers in progress: stop the gateway first");
        }
        GatewayReactor own = Optional.ofNullable(idle.poll()).orElseGet(stores);
        try {
            RadosgwAdmin.runOn(own.store(), own.reactor(), config, encryption, command);
        } finally {
            idle.add(own);
        }
    }
}

package io.spirula.librados.objecter;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.env.RetryBackoff;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.mgr.MgrMap;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.message.Command;
import io.spirula.common.message.CommandReply;
import io.spirula.common.message.Message;
import io.spirula.common.message.mgr.MgrCommand;
import io.spirula.common.message.mgr.MgrCommandReply;
import io.spirula.common.message.mgr.MgrOpen;
import io.spirula.common.message.mgr.MgrReport;
import io.spirula.common.monclient.MonClientException;
import io.spirula.common.monclient.MonCommandResult;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.Messenger;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.common.types.PgId;
import io.spirula.common.types.Uuid;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands to OSDs, to placement groups (their primary OSD), to the active manager and to single monitors. A
 * command is sent when its daemon can be reached, and again after its session broke.
 */
public final class DaemonCommandClient {
    private static final RetryBackoff RETRY = RetryBackoff.constant(Duration.ofMillis(250));

    /** @param maySend is asked right before each attempt; after a refusal, the command only waits for its timeout */
    public record Request(String json, Bytes input, Duration timeout, BooleanSupplier maySend) {}

    /**
     * The receiver of a command.
     *
     * @param connection returns null while the daemon cannot be reached
     * @param waitingFor describes the daemon for the error at a timeout
     */
    private record CommandDestination(Supplier<@Nullable Connection> connection, Supplier<String> waitingFor) {}

    private static final class PendingCommand {
        final CommandDestination target;
        final Message message;
        final BooleanSupplier maySend;
        final CompletableFuture<MonCommandResult> answer = new CompletableFuture<>();
        Reactor.Timer deadline = () -> {};

        @Nullable
        Connection sentOn;

        PendingCommand(CommandDestination target, Message message, BooleanSupplier maySend) {
            this.maySend = maySend;
            this.target = target;
            this.message = message;
        }
    }

    private final Reactor reactor;
    private final Messenger messenger;
    private final Objecter objecter;
    private final Supplier<Uuid> fsid;
    private final Map<Long, PendingCommand> pending = new TreeMap<>();
    private EntityAddrs managerAddrs = EntityAddrs.NONE;
    private @Nullable Connection manager;
    private @Nullable Connection registeredOn;
    private long lastTid;
    private boolean retrying;
    private boolean probing;

    public DaemonCommandClient(Reactor reactor, Messenger messenger, Objecter objecter, Supplier<Uuid> fsid) {
        this.reactor = reactor;
        this.messenger = messenger;
        this.objecter = objecter;
        this.fsid = fsid;
    }

    public CompletableFuture<MonCommandResult> osd(int osd, Request request) {
        OsdMap map = objecter.map();
        if (map != null && !map.exists(osd)) {
            return failed(Errno.ENOENT, "osd." + osd + " does not exist");
        }
        if (map != null && !map.isUp(osd)) {
            return failed(Errno.ENXIO, "osd." + osd + " is down");
        }
        var target = new CommandDestination(() -> objecter.connectionTo(osd), () -> "from osd." + osd);
        return submit(target, false, request);
    }

    public CompletableFuture<MonCommandResult> pg(PgId pg, Request request) {
        OsdMap map = objecter.map();
        if (map != null && map.pool(pg.pool()) == null) {
            return failed(Errno.ENOENT, "placement group " + pg + " does not exist");
        }
        PoolAccessError refusal = objecter.unknownPlacement(pg.pool());
        if (refusal != null) {
            objecter.requestNewerMap();
            return CompletableFuture.failedFuture(refusal.exception());
        }
        var target = new CommandDestination(
                () -> objecter.connectionTo(pg), () -> "from the primary OSD of placement group " + pg);
        return submit(target, false, request);
    }

    /**
     * Sends a command to the active manager. Source: mgr/MgrClient.cc.
     *
     * @param tell whether the command is for the manager daemon ({@code ceph tell mgr}) instead of its modules
     */
    public CompletableFuture<MonCommandResult> manager(Request request, boolean tell) {
        Supplier<String> waitingFor = () ->
                managerAddrs.isEmpty() ? "because there is no active manager" : "from the manager at " + managerAddrs;
        return submit(new CommandDestination(this::managerConnection, waitingFor), !tell, request);
    }

    /** Sends a command to one monitor, given by its name or rank. */
    public CompletableFuture<MonCommandResult> monitor(MonMap map, String nameOrRank, Request request) {
        String name = nameOrRank;
        if (map.rank(name) < 0 && name.matches("\\d{1,4}") && Integer.parseInt(name) < map.size()) {
            name = map.ranks().get(Integer.parseInt(name));
        }
        EntityAddrs addrs = map.addrs(name);
        if (addrs == null) {
            return failed(Errno.ENOENT, "there is no monitor " + nameOrRank);
        }
        String from = "from mon." + name + " at " + addrs;
        var target = new CommandDestination(() -> messenger.connect(EntityType.MON, addrs), () -> from);
        return submit(target, false, request);
    }

    private static CompletableFuture<MonCommandResult> failed(int errno, String what) {
        return CompletableFuture.failedFuture(new MonClientException(errno, what));
    }

    private CompletableFuture<MonCommandResult> submit(CommandDestination target, boolean forModules, Request request) {
        long tid = ++lastTid;
        List<String> words = List.of(request.json);
        Bytes input = request.input;
        Duration timeout = request.timeout;
        Message message =
                forModules ? new MgrCommand(tid, fsid.get(), words, input) : new Command(tid, fsid.get(), words, input);
        PendingCommand command = new PendingCommand(target, message, request.maySend);
        pending.put(tid, command);
        command.deadline = reactor.schedule(timeout, () -> {
            if (pending.remove(tid) != null) {
                command.answer.completeExceptionally(new MonClientException(
                        Errno.ETIMEDOUT,
                        "no answer within " + timeout.toMillis() / 1000.0 + " s " + target.waitingFor.get()
                                + " to the command " + request.json));
            }
        });
        sendWhatCanBeSent();
        probeLater();
        return command.answer;
    }

    /** Sends keepalives while commands wait for their replies, for the reason that {@link OsdSession#probe} gives. */
    private void probeLater() {
        if (!probing && !pending.isEmpty()) {
            probing = true;
            reactor.schedule(OsdSession.PROBE_INTERVAL, () -> {
                probing = false;
                pending.values().stream()
                        .map(command -> command.sentOn)
                        .filter(Objects::nonNull)
                        .distinct()
                        .forEach(Connection::sendKeepalive);
                probeLater();
            });
        }
    }

    private void sendWhatCanBeSent() {
        boolean waiting = false;
        for (PendingCommand command : pending.values()) {
            Connection connection = command.target.connection.get();
            if (connection != null && connection != command.sentOn) {
                command.sentOn = connection;
                if (command.maySend.getAsBoolean()) {
                    connection.send(command.message);
                }
            }
            waiting |= command.sentOn == null;
        }
        if (waiting) {
            retrySoon();
        }
    }

    private void retrySoon() {
        if (!retrying) {
            retrying = true;
            reactor.schedule(RETRY.jittered(objecter.random), () -> {
                retrying = false;
                sendWhatCanBeSent();
            });
        }
    }

    /**
     * Registers this client with the active manager, if there is one, as a daemon of a service, and reports its status.
     * The manager forgets a daemon that has not reported for a minute. Ceph: mgr/MgrClient.cc.
     */
    public void reportService(String service, String daemon, MgrOpen.Service state) {
        Connection to = managerConnection();
        if (to == null) {
            return;
        }
        if (to != registeredOn) {
            registeredOn = to;
            to.send(new MgrOpen(daemon, service, state, Bytes.EMPTY, Bytes.EMPTY));
        }
        to.send(new MgrReport(
                daemon,
                List.of(),
                MgrReport.NO_COUNTERS,
                List.of(),
                service,
                state.status(),
                List.of(),
                Bytes.EMPTY,
                MgrReport.NO_METRICS));
    }

    private @Nullable Connection managerConnection() {
        if (manager == null && !managerAddrs.isEmpty()) {
            manager = messenger.connect(EntityType.MGR, managerAddrs);
        }
        return manager;
    }

    public void managerIs(MgrMap map) {
        EntityAddrs addrs = map.available() ? map.activeAddrs() : EntityAddrs.NONE;
        if (!addrs.equals(managerAddrs)) {
            managerAddrs = addrs;
            if (manager != null) {
                Connection old = manager;
                manager = null;
                old.close();
                forget(old);
            }
            sendWhatCanBeSent();
        }
    }

    /** Handles a message. Returns false if it does not belong to a command. */
    public boolean dispatch(Message message) {
        switch (message) {
            case CommandReply r -> complete(r.tid(), new MonCommandResult(r.result(), r.text(), r.output()));
            case MgrCommandReply r -> complete(r.tid(), new MonCommandResult(r.result(), r.text(), r.output()));
            default -> {
                return false;
            }
        }
        return true;
    }

    private void complete(long tid, MonCommandResult outcome) {
        PendingCommand command = pending.remove(tid);
        if (command != null) {
            command.deadline.cancel();
            command.answer.complete(outcome);
        }
    }

    /**
     * Handles a lost connection. Returns true if it was the manager's. The objecter owns the connections to OSDs, over
     * which commands are sent, too.
     */
    public boolean reset(Connection connection) {
        boolean managers = connection == manager;
        if (managers) {
            manager = null;
        }
        forget(connection);
        return managers;
    }

    /** Sends the commands on a lost connection again, after a pause. */
    private void forget(Connection connection) {
        for (PendingCommand command : pending.values()) {
            if (command.sentOn == connection) {
                command.sentOn = null;
                retrySoon();
            }
        }
    }

    public void close() {
        for (PendingCommand command : List.copyOf(pending.values())) {
            command.deadline.cancel();
            command.answer.completeExceptionally(new MonClientException(Errno.ESHUTDOWN, "the client is closed"));
        }
        pending.clear();
        if (manager != null) {
            manager.close();
        }
    }
}

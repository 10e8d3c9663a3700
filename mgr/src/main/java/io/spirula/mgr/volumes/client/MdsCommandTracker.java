package io.spirula.mgr.volumes.client;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.message.Command;
import io.spirula.common.message.CommandReply;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.Messenger;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;

/**
 * Tracks a client's in-flight {@code tell} commands to metadata servers. A command is sent once, and fails with EPIPE
 * if its MDS leaves the FSMap or closes the connection. All methods are called on the reactor.
 */
final class MdsCommandTracker {
    private record InFlightCommand(
            Connection connection, CompletableFuture<CommandHandlerResult> outcome, Reactor.Timer timer) {}

    private final Messenger messenger;
    private final Reactor reactor;
    private final Map<Long, InFlightCommand> pending = new HashMap<>();

    /** The connections by the global ids of their daemons. */
    private final Map<Long, Connection> connections = new HashMap<>();

    private long lastTid;

    MdsCommandTracker(Messenger messenger, Reactor reactor) {
        this.messenger = messenger;
        this.reactor = reactor;
    }

    CompletableFuture<CommandHandlerResult> send(MdsInfo daemon, LongFunction<Command> withId, Duration timeout) {
        Command command = withId.apply(++lastTid);
        Connection connection = messenger.connect(EntityType.MDS, daemon.addrs());
        connections.put(daemon.gid(), connection);
        var late = new CommandException(
                Errno.ETIMEDOUT, "no answer from mds." + daemon.name() + " within " + timeout.toSeconds() + " s");
        Reactor.Timer timer = reactor.schedule(timeout, () -> fail(command.tid(), late));
        var added = new InFlightCommand(connection, new CompletableFuture<>(), timer);
        pending.put(command.tid(), added);
        connection.send(command);
        return added.outcome;
    }

    void received(CommandReply reply) {
        InFlightCommand answered = pending.remove(reply.tid());
        if (answered != null) {
            answered.timer.cancel();
            answered.outcome.complete(new CommandHandlerResult(reply.result(), reply.text(), reply.output(), false));
        }
    }

    private void fail(long tid, CommandException why) {
        InFlightCommand failed = pending.remove(tid);
        if (failed != null) {
            failed.timer.cancel();
            failed.outcome.completeExceptionally(why);
        }
    }

    void reset(Connection connection) {
        var why = new CommandException(Errno.EPIPE, "the metadata server has closed the connection");
        Map.copyOf(pending).forEach((tid, each) -> {
            if (each.connection.equals(connection)) {
                fail(tid, why);
            }
        });
    }

    /**
     * Closes the connection to each MDS for whose global id {@code exists} is false, and fails its in-flight commands.
     */
    void retain(LongPredicate exists) {
        Map.copyOf(connections).forEach((gid, connection) -> {
            if (!exists.test(gid)) {
                connections.remove(gid);
                connection.close();
                reset(connection);
            }
        });
    }
}

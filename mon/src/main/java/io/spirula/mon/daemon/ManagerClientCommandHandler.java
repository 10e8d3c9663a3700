package io.spirula.mon.daemon;

import io.spirula.common.admission.CommandAuthorizer;
import io.spirula.common.auth.AuthCaps;
import io.spirula.common.auth.AuthMethod;
import io.spirula.common.auth.AuthSettings;
import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.auth.caps.MgrCaps;
import io.spirula.common.auth.caps.MonCaps;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandTable;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.Command;
import io.spirula.common.message.Message;
import io.spirula.common.message.mgr.MgrCommand;
import io.spirula.common.mgrlink.MgrToMonInterface;
import io.spirula.common.msgr.Connection;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.mon.CapsCommandAuthorizer;
import io.spirula.mon.CommandRunner;
import io.spirula.mon.auth.AuthService;
import io.spirula.mon.session.ForwardedConnection;
import java.util.List;
import java.util.function.Consumer;

/**
 * Checks and runs the commands that clients send to the manager's address. They pass the same queue, the same check of
 * capabilities and the same audit log as those sent to a monitor. Ceph: DaemonServer::handle_command.
 *
 * @param process the commands of {@code ceph tell mgr}
 * @param settings the authentication that the manager requires
 */
record ManagerClientCommandHandler(
        AuthService auth, CommandRunner commands, CommandTable process, AuthSettings settings) {
    private static final CommandHandlerResult BUSY =
            CommandHandlerResult.refused(Errno.EAGAIN, "too many requests are waiting");

    void submit(MgrToMonInterface.CommandSender client, Message command, Consumer<CommandHandlerResult> reply) {
        AuthenticatedPeer peer = client.peer();
        Connection proxy = new ForwardedConnection(peer, client.id(), client.addrs(), client.socketAddr(), 0, m -> {});
        boolean queued = commands.queue()
                .submit(
                        peer.name(),
                        monCaps(client),
                        proxy,
                        command,
                        (message, done) -> run(client, message, outcome -> {
                            done.run();
                            reply.accept(outcome);
                        }));
        if (!queued) {
            reply.accept(BUSY);
        }
    }

    private void run(MgrToMonInterface.CommandSender client, Message message, Consumer<CommandHandlerResult> reply) {
        switch (message) {
            case MgrCommand m -> run(client, m.command(), m.input(), reply);
            // Old tools send commands for the manager without a cluster id.
            case Command m when m.fsid().isZero() -> run(client, m.command(), m.input(), reply);
            case Command m -> tell(client, m, reply);
            default -> reply.accept(CommandHandlerResult.refused(Errno.EINVAL, message.type() + " is no command"));
        }
    }

    private void run(
            MgrToMonInterface.CommandSender client,
            List<String> command,
            Bytes input,
            Consumer<CommandHandlerResult> reply) {
        commands.run(
                command, input, permit(client, CapsCommandAuthorizer.CommandRecipient.MANAGER), caller(client), reply);
    }

    /** Handles {@code ceph tell mgr}, which requires all capabilities. */
    private void tell(MgrToMonInterface.CommandSender client, Command m, Consumer<CommandHandlerResult> reply) {
        CommandInvocation call = CommandInvocation.parse(m.command(), m.input(), caller(client), reply);
        if (call != null) {
            commands.tell(process, call, permit(client, CapsCommandAuthorizer.CommandRecipient.MANAGER_PROCESS), reply);
        }
    }

    private CommandInvocation.Caller caller(MgrToMonInterface.CommandSender client) {
        return new CommandInvocation.Caller(client.peer().name(), client.id(), client.addrs(), monCaps(client));
    }

    private MonCaps monCaps(MgrToMonInterface.CommandSender client) {
        EntityName name = client.peer().name();
        return needsNoKey(name)
                ? MonCaps.ALL
                : MonCaps.of(auth.caps(name, "mon"), name, client.socketAddr().ip());
    }

    private CommandAuthorizer permit(
            MgrToMonInterface.CommandSender client, CapsCommandAuthorizer.CommandRecipient destination) {
        EntityName name = client.peer().name();
        MgrCaps ofTicket = name.type() == EntityType.MON
                ? MgrCaps.ALL
                : MgrCaps.of(
                        AuthCaps.decode(client.peer().caps()),
                        client.socketAddr().ip());
        // A connection outlives its ticket, so the key must still have the capabilities.
        MgrCaps current = needsNoKey(name)
                ? MgrCaps.ALL
                : MgrCaps.of(auth.caps(name, "mgr"), client.socketAddr().ip());
        MonCaps mon = monCaps(client);
        return new CapsCommandAuthorizer(destination, mon, ofTicket)
                .and(new CapsCommandAuthorizer(destination, mon, current));
    }

    private boolean needsNoKey(EntityName name) {
        return name.type() == EntityType.MON || settings.serviceMethods().contains(AuthMethod.NONE);
    }
}

package io.spirula.mon;

import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.admission.ClientRequestQueue;
import io.spirula.common.admission.CommandAuthorizer;
import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandSpec;
import io.spirula.common.command.CommandTable;
import io.spirula.common.command.IgnoredCommandArguments;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Clock;
import io.spirula.common.env.LogRateLimiter;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.msgr.Connection;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Errno;
import io.spirula.mon.log.LogService;
import io.spirula.mon.mgrmap.ManagerReportCache;
import io.spirula.mon.service.PaxosProposalQueue;
import io.spirula.mon.session.MonOpTracker;
import io.spirula.mon.session.RedactedCommandText;
import java.time.DateTimeException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs commands: parses the JSON, finds the command, checks the permission and the arguments, runs it, and replies
 * after its changes have been committed.
 */
public final class CommandRunner {
    /** The module whose queries are audited, because they may return secrets. */
    private static final String WITH_SECRETS = "config-key";

    private static final Logger LOG = LoggerFactory.getLogger(CommandRunner.class);
    private static final CommandHandlerResult BUSY =
            CommandHandlerResult.refused(Errno.EAGAIN, "too many requests are waiting");

    /**
     * The stand-in command description for a {@code ceph tell} command that the daemon does not know. The sender's caps
     * are checked against it.
     */
    private static final CommandSpec UNLISTED = CommandSpec.parse("unlisted", "", "", "r", 0);

    /** The commands that need data which only the leader has, such as statistics, health or clocks. */
    private static final Set<String> LEADER_ONLY_COMMANDS =
            Set.of("status", "health", "df", "report", "time-sync-status", "features");

    /** The monitor commands that need PG or OSD statistics. They wait for a fresh report from the manager. */
    private static final Set<String> WITH_STATISTICS = Set.of(
            "status",
            "health",
            "health mute",
            "df",
            "report",
            "osd stat",
            "osd pool get-quota",
            "fs new",
            "fs add_data_pool");

    /** Runs the commands that are flagged as manager commands. */
    public interface ManagerCommandHandler {
        /**
         * Runs a manager command, and passes its result to {@code reply}.
         *
         * @param allowed tests whether the sender's caps permit the command with the given arguments, such as a pool
         */
        void run(CommandInvocation call, Predicate<Map<String, String>> allowed, Consumer<CommandHandlerResult> reply);
    }

    private final CommandTable table;
    private final PaxosProposalQueue proposals;
    private final LogService log;
    private final BiConsumer<LogEntry.Level, String> managerAudit;
    private final ManagerCommandHandler manager;
    private final ManagerReportCache reports;
    private final ClientRequestQueue queue;
    private final LogRateLimiter reads;
    private final LogRateLimiter denials;
    private final LogRateLimiter failures;
    private @Nullable CommandHandlerResult descriptions;

    /**
     * Creates the runner for the commands in {@code table}.
     *
     * @param managerAudit writes the manager's lines of the audit log
     */
    public CommandRunner(
            CommandTable table,
            PaxosProposalQueue proposals,
            LogService log,
            ManagerCommandHandler manager,
            ManagerReportCache reports,
            BiConsumer<LogEntry.Level, String> managerAudit,
            ClientRequestQueue queue,
            Clock clock) {
        this.queue = queue;
        reads = new LogRateLimiter(clock);
        denials = new LogRateLimiter(clock);
        failures = new LogRateLimiter(clock);
        this.table = table;
        this.proposals = proposals;
        this.log = log;
        this.manager = manager;
        this.reports = reports;
        this.managerAudit = managerAudit;
    }

    /**
     * Returns the queue that schedules client requests fairly between their senders. Every client request must pass
     * through it.
     */
    public ClientRequestQueue queue() {
        return queue;
    }

    public void run(
            List<String> command,
            Bytes input,
            CommandAuthorizer permit,
            CommandInvocation.Caller caller,
            Consumer<CommandHandlerResult> reply) {
        CommandInvocation call = CommandInvocation.parse(command, input, caller, reply);
        if (call != null) {
            run(call, permit, reply);
        }
    }

    /**
     * Returns whether every monitor of the quorum can answer a command from committed data. Commands that change
     * something, and those for the manager, need the leader.
     */
    public boolean isLocal(List<String> command) {
        CommandInvocation call;
        try {
            call = CommandInvocation.parse(command, Bytes.EMPTY, CommandInvocation.Caller.NOBODY);
        } catch (CommandException r) {
            return true;
        }
        CommandTable.Command found = table.find(call);
        return found == null
                || !found.spec().isWrite()
                        && !found.spec().isForManager()
                        && !LEADER_ONLY_COMMANDS.contains(call.prefix());
    }

    /**
     * Checks the sender's caps for a command. Returns the call without the arguments that the command's signature does
     * not declare. If access is denied, sends the error to {@code reply} and returns null.
     */
    private @Nullable CommandInvocation permitted(
            CommandSpec spec,
            CommandInvocation received,
            CommandAuthorizer permit,
            Consumer<CommandHandlerResult> reply) {
        CommandInvocation call = received.limitedTo(spec);
        CommandHandlerResult refusal = permit.refusal(spec, call);
        if (refusal == null) {
            return call;
        }
        denied(spec, call);
        reply.accept(refusal);
        return null;
    }

    private void denied(CommandSpec spec, CommandInvocation call) {
        denials.log(call.sender().name(), line -> audit(spec, line + ": access denied"), () -> line(call));
    }

    /**
     * Writes a denied request that is not a command to the audit log, under the same per-entity rate limit as denied
     * commands.
     */
    public void denied(CommandInvocation.Caller sender, String request) {
        denials.log(
                sender.name(),
                line -> log.audit(LogEntry.Level.INFO, line + ": access denied"),
                () -> sender + " " + request);
    }

    /** Records in the audit log that a peer has sent a type of message that it is not allowed to send. */
    public void denied(Connection connection, MessageType<?> type) {
        AuthenticatedPeer peer = connection.authenticated();
        EntityName name = peer == null ? CommandInvocation.Caller.NOBODY.name() : peer.name();
        denied(new CommandInvocation.Caller(name, connection.peerId(), connection.peerAddrs()), "message=" + type);
    }

    /** Runs a command for one particular daemon ({@code ceph tell}), from that daemon's own table. */
    public void tell(
            CommandTable own,
            CommandInvocation received,
            CommandAuthorizer permit,
            Consumer<CommandHandlerResult> reply) {
        CommandTable.Command command = own.find(received);
        CommandInvocation call = permitted(command == null ? UNLISTED : command.spec(), received, permit, reply);
        if (call != null) {
            own.run(call, reply);
        }
    }

    public void run(CommandInvocation received, CommandAuthorizer permit, Consumer<CommandHandlerResult> reply) {
        if (received.prefix().equals(CommandTable.DESCRIPTIONS)) {
            if (descriptions == null) {
                descriptions = table.run(received);
            }
            reply.accept(descriptions);
            return;
        }
        CommandTable.Command command = table.find(received);
        if (command == null) {
            reply.accept(permit.unknown(received));
            return;
        }
        CommandSpec spec = command.spec();
        CommandInvocation call = permitted(spec, received, permit, reply);
        if (call == null) {
            return;
        }
        EntityName key = call.sender().name();
        if (!spec.permission().equals("r")) {
            queue.chargeRecords(key, 1);
            if (!MonOpTracker.SECRET.contains(call.prefix())) {
                audit(spec, line(call) + ": dispatch");
            }
        } else if (spec.module().equals(WITH_SECRETS)) { // A commit for each other query would keep all disks awake.
            auditRead(spec, call);
        }
        List<String> idle = IgnoredCommandArguments.in(spec, received);
        Consumer<CommandHandlerResult> answer = outcome -> {
            // Some handlers make their own access checks, for example on the owner of a blocklisted address.
            if (outcome.result() == -Errno.EACCES && !call.sender().caps().managesKeys()) {
                denied(spec, call);
            }
            reply.accept(IgnoredCommandArguments.withNotice(outcome, idle));
        };
        Runnable work = spec.isForManager()
                ? () -> manager.run(
                        call, arguments -> permit.allows(spec, arguments), o -> fromManager(call, o, answer))
                : () -> execute(command, call, answer);
        Runnable charged = () -> queue.runFor(key, work);
        Runnable start = () -> {
            if (!(spec.isWrite() ? proposals.whenWriteable(charged) : proposals.whenReadable(key, charged))) {
                reply.accept(BUSY);
            }
        };
        if (WITH_STATISTICS.contains(spec.prefix())) {
            reports.refresh(spec.prefix().equals("report"), nanos -> {
                queue.chargeTime(key, nanos);
                start.run();
            });
        } else {
            start.run();
        }
    }

    private void auditRead(CommandSpec spec, CommandInvocation call) {
        if (call.sender().caps().managesKeys()) {
            queue.chargeRecords(call.sender().name(), 1);
            audit(spec, line(call) + ": dispatch");
        } else {
            reads.log(call.sender().name(), line -> audit(spec, line + ": dispatch"), () -> line(call));
        }
    }

    /** Relays the manager's reply to a command. The reply arrives after the command's changes have been committed. */
    private void fromManager(
            CommandInvocation call, CommandHandlerResult outcome, Consumer<CommandHandlerResult> reply) {
        if (outcome.afterCommit()) {
            queue.chargeCommit(call.sender().name());
            finished(call);
        }
        reply.accept(outcome);
    }

    /**
     * Runs a monitor command on behalf of the manager, adding its changes to the pending proposal. The arguments are
     * not checked against the signature, so the manager can use internal values such as {@code pg_num_actual}. Must be
     * called while Paxos is writeable.
     *
     * @throws CommandException if the command is refused
     */
    public CommandHandlerResult runForManager(CommandInvocation call) {
        CommandTable.Command command = table.find(call);
        refuseIf(command == null, Errno.EINVAL, "command not known");
        log.audit(LogEntry.Level.INFO, line(call) + ": dispatch");
        return Objects.requireNonNull(command).handler().handle(call);
    }

    /**
     * Runs a command's handler and returns the result. If the arguments do not match the signature, the handler still
     * runs, so that it can report the same specific error as Ceph. It may not change anything then; an attempt fails
     * with EINVAL.
     */
    private CommandHandlerResult handle(CommandTable.Command command, CommandInvocation call) {
        String mismatch = call.mismatch(command.spec());
        if (mismatch == null) {
            return command.handler().handle(call);
        }
        CommandException refusal = new CommandException(Errno.EINVAL, mismatch);
        try {
            return proposals.withoutChanges(refusal, () -> command.handler().handle(call));
        } catch (CommandException r) {
            throw r;
        } catch (RuntimeException e) {
            // Nothing was changed, so the error is the mismatch with the signature.
            throw refusal;
        }
    }

    private void execute(CommandTable.Command command, CommandInvocation call, Consumer<CommandHandlerResult> reply) {
        CommandHandlerResult outcome;
        try {
            outcome = handle(command, call);
        } catch (CommandException r) {
            outcome = CommandHandlerResult.refused(r.errno(), r.text());
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException | MalformedInput e) {
            // The command refused an argument that its signature allows.
            outcome = CommandHandlerResult.refused(Errno.EINVAL, "invalid argument: " + e.getMessage());
        } catch (RuntimeException e) {
            if (command.spec().isWrite()) {
                throw e; // The pending changes may be incomplete.
            }
            failures.log(call.sender().name(), line -> LOG.error(line, e), () -> call.prefix() + " failed");
            outcome = CommandHandlerResult.refused(Errno.EIO, "internal error, see the monitor's log");
        }
        if (outcome.result() < 0 && call.hasUnprintableArgument()) {
            outcome = outcome.withText(CommandInvocation.shown(outcome.text()));
        }
        if (!outcome.afterCommit()) {
            reply.accept(outcome);
            return;
        }
        CommandHandlerResult answer = outcome;
        queue.chargeCommit(call.sender().name());
        proposals.proposeNow();
        proposals.whenCommitted(() -> {
            finished(call);
            reply.accept(answer);
        });
    }

    private void finished(CommandInvocation call) {
        String text = MonOpTracker.SECRET.contains(call.prefix()) ? " " : " cmd='" + words(call) + "': finished";
        log.audit(LogEntry.Level.INFO, call.sender() + text);
    }

    /**
     * Writes a command and its sender to the audit log. Source: Monitor::handle_command,
     * DaemonServer::log_access_denied.
     */
    private void audit(CommandSpec spec, String line) {
        LogEntry.Level level =
                spec.isWrite() || spec.permission().indexOf('x') >= 0 ? LogEntry.Level.INFO : LogEntry.Level.DEBUG;
        BiConsumer<LogEntry.Level, String> daemon = spec.isForManager() ? managerAudit : log::audit;
        daemon.accept(level, line);
    }

    private static String line(CommandInvocation call) {
        return call.sender() + " cmd=" + words(call);
    }

    /** Returns a command for the audit log: in one line of limited length, and without secrets. */
    private static String words(CommandInvocation call) {
        return "[" + RedactedCommandText.of(call) + "]";
    }
}

package io.spirula.mgr.module;

import static io.spirula.common.command.CommandPreconditions.orInvalid;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandTable;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Clock;
import io.spirula.common.env.LogRateLimiter;
import io.spirula.common.mgrlink.MgrModuleNames;
import io.spirula.common.types.Errno;
import io.spirula.mgr.cluster.LocalMonitorClient;
import java.time.DateTimeException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the manager's commands, after the monitor has checked and audited them. The reply is sent after the monitor has
 * committed the changes that the handler requested. If a handler throws, only that command fails and the module keeps
 * running, so that a client cannot stop a module with a bad command.
 */
public final class ManagerCommandDispatcher {
    private static final Logger LOG = LoggerFactory.getLogger(ManagerCommandDispatcher.class);

    private final CommandCatalog catalog;
    private final ModuleRegistry modules;
    private final LocalMonitorClient monitor;
    private final LogRateLimiter failures;
    private final CommandTable table = new CommandTable();
    private final Map<String, AsyncModuleCommandHandler> delegated = new HashMap<>();

    /**
     * Creates the dispatcher, and makes all modules register their commands with it.
     *
     * @param catalog holds the handlers of the commands that belong to no module; the modules add their own
     */
    public ManagerCommandDispatcher(
            CommandCatalog catalog, ModuleRegistry modules, LocalMonitorClient monitor, Clock clock) {
        this.catalog = catalog;
        this.modules = modules;
        this.monitor = monitor;
        failures = new LogRateLimiter(clock);
        modules.register(this);
        catalog.addTo(table);
    }

    /** Returns the catalog in which modules register their synchronous command handlers. */
    public CommandCatalog catalog() {
        return catalog;
    }

    /** Registers an asynchronous handler for a command prefix. It takes precedence over the catalog's handler. */
    public void delegate(String prefix, AsyncModuleCommandHandler handler) {
        delegated.put(prefix, handler);
    }

    /**
     * Runs a manager command, and passes its result to {@code reply} after its changes are committed.
     *
     * @param allowed tests whether the sender's caps permit the command with the given arguments, such as a pool
     */
    public void run(
            CommandInvocation call, Predicate<Map<String, String>> allowed, Consumer<CommandHandlerResult> reply) {
        monitor.runChargedTo(call.sender().name(), () -> {
            CommandHandlerResult refusal;
            try {
                dispatch(call, allowed, reply);
                return;
            } catch (CommandException r) {
                refusal = CommandHandlerResult.refused(r.errno(), r.text());
            } catch (IllegalArgumentException | ArithmeticException | DateTimeException | MalformedInput e) {
                // The command refused an argument that its signature allows.
                refusal = CommandHandlerResult.refused(Errno.EINVAL, "invalid argument: " + e.getMessage());
            } catch (RuntimeException | AssertionError | StackOverflowError | LinkageError e) {
                failures.log(call.sender().name(), line -> LOG.error(line, e), () -> call.prefix() + " failed");
                refusal = CommandHandlerResult.refused(Errno.EIO, "internal error, see the monitor's log");
            }
            monitor.discard();
            reply.accept(shown(call, refusal));
        });
    }

    private void dispatch(
            CommandInvocation call, Predicate<Map<String, String>> allowed, Consumer<CommandHandlerResult> reply) {
        CommandTable.Command command = orInvalid(table.find(call), "command not known");
        String module = MgrModuleNames.moduleOf(call.prefix());
        String failure = modules.failure(module);
        refuseIf(
                failure != null,
                Errno.EIO,
                "Module '" + module + "' has experienced an error and cannot handle commands: " + failure);
        String mismatch = call.mismatch(command.spec());
        AsyncModuleCommandHandler later = delegated.get(call.prefix());
        if (later != null && mismatch == null) {
            later.handle(call, allowed, reply);
            return;
        }
        CommandHandlerResult outcome =
                mismatch == null ? command.handler().handle(call) : withoutChanges(command, call, mismatch);
        if (outcome.result() < 0) {
            monitor.discard();
        }
        monitor.commit(committed -> reply.accept(shown(call, committed.result() < 0 ? committed : outcome)));
    }

    /**
     * Runs a command whose arguments do not match its signature, with all changes forbidden. The handler can thus
     * report the same specific error as Ceph. If the handler tries a change or crashes, the command fails with EINVAL
     * and the text {@code mismatch}.
     */
    private CommandHandlerResult withoutChanges(CommandTable.Command command, CommandInvocation call, String mismatch) {
        CommandException refusal = new CommandException(Errno.EINVAL, mismatch);
        try {
            return monitor.withoutChanges(refusal, () -> command.handler().handle(call));
        } catch (CommandException r) {
            throw r;
        } catch (RuntimeException e) {
            // Nothing was changed, so the error is the mismatch with the signature.
            throw refusal;
        }
    }

    private static CommandHandlerResult shown(CommandInvocation call, CommandHandlerResult outcome) {
        return outcome.result() < 0 && call.hasUnprintableArgument()
                ? outcome.withText(CommandInvocation.shown(outcome.text()))
                : outcome;
    }
}

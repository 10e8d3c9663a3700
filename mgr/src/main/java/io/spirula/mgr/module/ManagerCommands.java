package io.spirula.mgr.module;

import static io.spirula.common.control.Refusals.orInvalid;
import static io.spirula.common.control.Refusals.refuseIf;

import io.spirula.common.command.CommandCall;
import io.spirula.common.command.CommandTable;
import io.spirula.common.command.Outcome;
import io.spirula.common.command.Refusal;
import io.spirula.common.control.CommandCatalog;
import io.spirula.common.control.ManagerModules;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Clock;
import io.spirula.common.env.LogLimit;
import io.spirula.common.types.Errno;
import io.spirula.mgr.cluster.MonitorClient;
import java.time.DateTimeException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the manager's commands, after the monitor has checked and audited them. Replies after the changes that a handler
 * has staged are committed. An exception of a handler fails only its command, so that no client can stop a module.
 */
public final class ManagerCommands {
    private static final Logger LOG = LoggerFactory.getLogger(ManagerCommands.class);

    private final CommandCatalog catalog;
    private final Modules modules;
    private final MonitorClient monitor;
    private final LogLimit failures;
    private final CommandTable table = new CommandTable();
    private final Map<String, ModuleHandler> delegated = new HashMap<>();

    /** @param catalog holds the handlers of the commands that belong to no module; the modules add their own */
    public ManagerCommands(CommandCatalog catalog, Modules modules, MonitorClient monitor, Clock clock) {
        this.catalog = catalog;
        this.modules = modules;
        this.monitor = monitor;
        failures = new LogLimit(clock);
        modules.register(this);
        catalog.addTo(table);
    }

    /** Returns the catalog in which modules register their synchronous command handlers. */
    public CommandCatalog catalog() {
        return catalog;
    }

    /** Registers an asynchronous handler for a command prefix. It takes precedence over the catalog's handler. */
    public void delegate(String prefix, ModuleHandler handler) {
        delegated.put(prefix, handler);
    }

    /**
     * Runs a manager command, and passes its result to {@code reply} after its changes are committed.
     *
     * @param allowed tests whether the sender's caps permit the command with the given arguments, such as a pool
     */
    public void run(CommandCall call, Predicate<Map<String, String>> allowed, Consumer<Outcome> reply) {
        monitor.runFor(call.sender().name(), () -> {
            Outcome refusal;
            try {
                dispatch(call, allowed, reply);
                return;
            } catch (Refusal r) {
                refusal = Outcome.refused(r.errno(), r.text());
            } catch (IllegalArgumentException | ArithmeticException | DateTimeException | MalformedInput e) {
                // The command refused an argument that its signature allows.
                refusal = Outcome.refused(Errno.EINVAL, "invalid argument: " + e.getMessage());
            } catch (RuntimeException e) {
                failures.log(call.sender().name(), line -> LOG.error(line, e), () -> call.prefix() + " failed");
                refusal = Outcome.refused(Errno.EIO, "internal error, see the monitor's log");
            }
            monitor.discard();
            reply.accept(shown(call, refusal));
        });
    }

    private void dispatch(CommandCall call, Predicate<Map<String, String>> allowed, Consumer<Outcome> reply) {
        CommandTable.Command command = orInvalid(table.find(call), "command not known");
        String module = ManagerModules.moduleOf(call.prefix());
        String failure = modules.failure(module);
        refuseIf(
                failure != null,
                Errno.EIO,
                "Module '" + module + "' has experienced an error and cannot handle commands: " + failure);
        String mismatch = call.mismatch(command.spec());
        ModuleHandler later = delegated.get(call.prefix());
        if (later != null && mismatch == null) {
            later.handle(call, allowed, reply);
            return;
        }
        Outcome outcome = mismatch == null ? command.handler().handle(call) : withoutChanges(command, call, mismatch);
        if (outcome.result() < 0) {
            monitor.discard();
        }
        monitor.commit(committed -> reply.accept(shown(call, committed.result() < 0 ? committed : outcome)));
    }

    /** Runs a command whose arguments do not match its signature, in order to return the same error as Ceph. */
    private Outcome withoutChanges(CommandTable.Command command, CommandCall call, String mismatch) {
        Refusal refusal = new Refusal(Errno.EINVAL, mismatch);
        try {
            return monitor.withoutChanges(refusal, () -> command.handler().handle(call));
        } catch (Refusal r) {
            throw r;
        } catch (RuntimeException e) {
            // Nothing was changed, so the error is the mismatch with the signature.
            throw refusal;
        }
    }

    private static Outcome shown(CommandCall call, Outcome outcome) {
        return outcome.result() < 0 && call.isOdd() ? outcome.withText(CommandCall.shown(outcome.text())) : outcome;
    }
}

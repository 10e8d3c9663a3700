package io.spirula.mgr.orch;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.mgrlink.MonitorStateChange;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.types.Errno;
import io.spirula.mgr.cluster.LocalMonitorClient;
import io.spirula.mgr.plan.ClusterCommand;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Runs the orchestrator's orders and plans one after the other, so that each decides from a state that has the changes
 * of all earlier ones.
 */
final class ChangeQueue {
    private static final int WAITING_MAX = 256;

    private final LocalMonitorClient monitor;
    private final Reactor reactor;
    private final ArrayDeque<Supplier<CompletableFuture<?>>> waiting = new ArrayDeque<>();
    private boolean isRunning;

    ChangeQueue(LocalMonitorClient monitor, Reactor reactor) {
        this.monitor = monitor;
        this.reactor = reactor;
    }

    /** Runs some work when its turn has come. Fails with a {@link CommandException} if too much is waiting. */
    <T> CompletableFuture<T> submit(Supplier<CompletableFuture<T>> work) {
        if (waiting.size() >= WAITING_MAX) {
            return CompletableFuture.failedFuture(
                    new CommandException(Errno.EAGAIN, "too many orders are waiting, try again"));
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        waiting.add(() -> {
            Futures.forward(CompletableFuture.completedFuture(true).thenCompose(_ -> work.get()), result);
            return result;
        });
        advance();
        return result;
    }

    private void advance() {
        if (!isRunning && !waiting.isEmpty()) {
            isRunning = true;
            Futures.whenDone(
                    waiting.remove().get(),
                    (_, _) -> reactor.execute(() -> {
                        isRunning = false;
                        advance();
                    }));
        }
    }

    /** Forgets all work, whose tasks the reactor of a stopped module drops. */
    void clear() {
        waiting.clear();
        isRunning = false;
    }

    /** Commits changes in one proposal. */
    CompletableFuture<CommandHandlerResult> commit(List<ClusterCommand> changes) {
        for (ClusterCommand change : changes) {
            String key = String.valueOf(change.arguments().get("key"));
            switch (change.prefix()) {
                case "config-key set" ->
                    monitor.stage(new MonitorStateChange.SetConfigKey(
                            key, Bytes.of(String.valueOf(change.arguments().get("val")))));
                case "config-key rm" -> monitor.stage(new MonitorStateChange.SetConfigKey(key, null));
                default -> monitor.stageCommand(change.prefix(), change.arguments(), change.input());
            }
        }
        return monitor.commit();
    }

    /**
     * Commits a plan's commands one after the other, and stops at the first that fails. A CRUSH weight is committed
     * together with the record that follows it, because that tells what the weight means.
     */
    CompletableFuture<Void> commitEach(List<ClusterCommand> commands) {
        List<List<ClusterCommand>> steps = new ArrayList<>();
        String previous = "";
        for (ClusterCommand command : commands) {
            if (!previous.equals("osd crush reweight") || !command.prefix().equals("config-key set")) {
                steps.add(new ArrayList<>());
            }
            steps.getLast().add(command);
            previous = command.prefix();
        }
        return AsyncLoop.each(steps, step -> {
            ClusterCommand first = step.getFirst();
            if (!first.prefix().startsWith("config-key")) {
                monitor.log(LogEntry.Level.INFO, "orchestrator: " + CommandInvocation.shown(first.toString()));
            }
            return commit(step);
        });
    }
}

package io.spirula.mgr.module;

import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.env.Reactor;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Errno;
import io.spirula.mgr.cluster.LocalMonitorClient;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Queues the asynchronous commands of one manager module, and limits their memory and concurrency per cephx entity. A
 * command counts against its sender's limits until it completes, even if the sender has disconnected. All methods run
 * on the reactor.
 */
public final class ModuleCommandQueue {
    private static final long BYTES_OF_A_KEY_MAX = 4 << 20;
    private static final int COMMAND_BYTES = 4 << 10;
    private static final int WORD_BYTES = 64;

    private record QueuedCommand(
            long bytes, Supplier<CompletableFuture<CommandHandlerResult>> work, Consumer<CommandHandlerResult> reply) {}

    private static final class SenderQueue {
        final ArrayDeque<QueuedCommand> waiting = new ArrayDeque<>();
        final List<QueuedCommand> running = new ArrayList<>();
        long bytes;
    }

    private final Reactor reactor;
    private final LocalMonitorClient monitor;
    private final int runningMax;
    private final Map<EntityName, SenderQueue> shares = new TreeMap<>();

    /**
     * Creates an empty command queue for one manager module.
     *
     * @param runningMax the maximum number of commands of one cephx entity that run concurrently
     */
    public ModuleCommandQueue(Reactor reactor, LocalMonitorClient monitor, int runningMax) {
        this.reactor = reactor;
        this.monitor = monitor;
        this.runningMax = runningMax;
    }

    /**
     * Queues a command, or rejects it if its sender has too many queued. The future of {@code work} may complete on any
     * thread, but must not fail.
     */
    public void submit(
            CommandInvocation call,
            Supplier<CompletableFuture<CommandHandlerResult>> work,
            Consumer<CommandHandlerResult> reply) {
        EntityName key = call.sender().name();
        long bytes = call.words().stream()
                        .mapToLong(word -> 2L * word.length() + WORD_BYTES)
                        .sum()
                + call.input().size()
                + COMMAND_BYTES;
        SenderQueue share = shares.getOrDefault(key, new SenderQueue());
        if (bytes > BYTES_OF_A_KEY_MAX) {
            reply.accept(CommandHandlerResult.refused(Errno.E2BIG, "the command is too large"));
        } else if (share.bytes + bytes > BYTES_OF_A_KEY_MAX) {
            reply.accept(
                    CommandHandlerResult.refused(Errno.EAGAIN, "too many commands of this key are waiting, try again"));
        } else {
            shares.put(key, share);
            share.bytes += bytes;
            share.waiting.add(new QueuedCommand(bytes, work, reply));
            advance(key, share);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The work turns its errors into answers.
    private void advance(EntityName key, SenderQueue share) {
        if (share.bytes == 0) {
            shares.remove(key);
        } else if (!share.waiting.isEmpty() && share.running.size() < runningMax) {
            QueuedCommand job = share.waiting.remove();
            share.running.add(job);
            Consumer<CommandHandlerResult> end = outcome -> reactor.execute(() -> {
                if (share.running.remove(job)) {
                    share.bytes -= job.bytes;
                    advance(key, share);
                    job.reply.accept(outcome);
                }
            });
            monitor.runChargedTo(key, () -> job.work.get().thenAccept(end));
        }
    }

    /**
     * Replies to all queued and running commands with {@code answer}. The later results of the running commands are
     * ignored.
     */
    public void abort(CommandHandlerResult answer) {
        List<QueuedCommand> all = new ArrayList<>();
        for (SenderQueue share : shares.values()) {
            all.addAll(share.running);
            all.addAll(share.waiting);
            share.running.clear();
        }
        shares.clear();
        all.forEach(job -> job.reply.accept(answer));
    }
}

package io.spirula.mgr.cluster;

import io.spirula.common.admission.CommandAuthorizer;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Logs;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.Message;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.metrics.PerfCounterSample;
import io.spirula.common.mgrlink.MgrToMonInterface;
import io.spirula.common.mgrlink.MonitorStateChange;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Sends the manager's requests to the monitor that runs in the same process. Changes are first staged (queued), and
 * then committed together. If a module's task or command does not commit its staged changes, they are committed when it
 * ends.
 *
 * <p>All methods and callbacks run on the manager's reactor. Every request is answered, with EAGAIN if the monitor
 * stops being the leader.
 */
public final class LocalMonitorClient {
    private static final Logger LOG = LoggerFactory.getLogger(LocalMonitorClient.class);
    private static final int REQUESTS_MAX = 100_000;

    /** The answer to a request that the manager cannot serve now, because of an election. */
    public static final CommandHandlerResult NOT_READY =
            CommandHandlerResult.refused(Errno.EAGAIN, "the manager is not ready, try again");

    private final MgrToMonInterface link;
    private final Reactor reactor;
    private final ClusterView cluster;
    private final CommandInvocation.Caller self;
    private final SortedMap<Long, Consumer<CommandHandlerResult>> inFlight = new TreeMap<>();

    /** The newest write of each config-key that is in flight to the monitor. */
    private final Map<String, MonitorStateChange.SetConfigKey> uncommitted = new HashMap<>();

    private List<MonitorStateChange> staged = new ArrayList<>();
    private long lastRequest;
    private int inBackground;
    private boolean measuring;

    /**
     * The error that an attempt to stage a change throws, or null if changes are allowed. See {@link #withoutChanges}.
     */
    private @Nullable CommandException readOnlyError;

    /**
     * Creates the manager's client for the monitor that runs in the same process.
     *
     * @param name the manager's name, which the audit log shows for its commands
     */
    public LocalMonitorClient(MgrToMonInterface link, Reactor reactor, ClusterView cluster, EntityName name) {
        this.link = link;
        this.reactor = reactor;
        this.cluster = cluster;
        self = new CommandInvocation.Caller(
                name, new EntityId(EntityType.MGR, MgrToMonInterface.MANAGER_GLOBAL_ID), EntityAddrs.NONE);
    }

    /**
     * Queues a change for the next {@link #commit()}, which sends it to the monitor.
     *
     * @throws CommandException if called within {@link #withoutChanges}
     */
    public void stage(MonitorStateChange change) {
        throwIfReadOnly();
        staged.add(change);
    }

    /**
     * Queues a monitor command for the next commit. An argument is a string, a number, a boolean or a list of strings.
     */
    public void stageCommand(String prefix, Map<String, ?> arguments) {
        stageCommand(prefix, arguments, Bytes.EMPTY);
    }

    public void stageCommand(String prefix, Map<String, ?> arguments, Bytes input) {
        stage(new MonitorStateChange.RunCommand(call(prefix, arguments, input, self)));
    }

    /** Builds a parsed command from a prefix and arguments, as if {@code sender} had sent it as JSON. */
    public static CommandInvocation call(
            String prefix, Map<String, ?> arguments, Bytes input, CommandInvocation.Caller sender) {
        Json json = Json.object().put("prefix", prefix);
        new TreeMap<String, Object>(arguments).forEach(json::put);
        CommandInvocation call =
                CommandInvocation.parse(List.of(Json.render(json, "json").utf8()), input, sender);
        // Ceph's format renders 1.0 as 1, which a CephFloat does not take.
        Map<String, Object> typed = new LinkedHashMap<>(call.arguments());
        typed.replaceAll((name, parsed) -> arguments.get(name) instanceof Double real ? real : parsed);
        return new CommandInvocation(call.prefix(), typed, input, sender, call.words());
    }

    /** Queues a {@code config set} for the next commit. {@code section} is its target, such as {@code mgr}. */
    public void setOption(String section, String name, String value) {
        stageCommand("config set", Map.of("who", section, "name", name, "value", value, "force", true));
    }

    /** Queues an {@code osd pool set} for the next commit. */
    public void setPool(String pool, String setting, Object value) {
        stageCommand("osd pool set", Map.of("pool", pool, "var", setting, "val", value.toString()));
    }

    /**
     * Queues the URL of a module's HTTP service for the MgrMap, unless the map already has it. An empty URL removes the
     * entry.
     */
    public void publishService(String module, String url) {
        if (!cluster.mgrMap().services().getOrDefault(module, "").equals(url)) {
            stage(new MonitorStateChange.SetModuleServiceUrl(module, url));
        }
    }

    /**
     * Returns this manager's newest write of a config-key that the monitors have not committed yet, or null if there is
     * none.
     */
    MonitorStateChange.@Nullable SetConfigKey pendingValue(String key) {
        for (MonitorStateChange change : staged.reversed()) {
            if (change instanceof MonitorStateChange.SetConfigKey value
                    && value.key().equals(key)) {
                return value;
            }
        }
        return uncommitted.get(key);
    }

    /**
     * Drops the changes that are queued for the next commit to the monitor. Called when the command or task that queued
     * them has failed.
     */
    public void discard() {
        staged.clear();
    }

    /**
     * Sends the staged changes to the monitor to be committed. When {@code reply} is called, the {@link ClusterView}
     * already shows them.
     *
     * @param reply receives the first refusal, or else the outcome of the last change
     */
    public void commit(Consumer<CommandHandlerResult> reply) {
        if (staged.isEmpty()) {
            reply.accept(CommandHandlerResult.text(""));
            return;
        }
        List<MonitorStateChange> changes = List.copyOf(staged);
        staged = new ArrayList<>();
        List<MonitorStateChange.SetConfigKey> values = changes.stream()
                .filter(MonitorStateChange.SetConfigKey.class::isInstance)
                .map(MonitorStateChange.SetConfigKey.class::cast)
                .toList();
        values.forEach(value -> uncommitted.put(value.key(), value));
        Consumer<CommandHandlerResult> end = outcome -> {
            values.forEach(this::forget);
            reply.accept(outcome);
        };
        if (cluster.isActive()) {
            request(answer -> link.submit(cluster.state().term(), changes, answer), end);
        } else {
            end.accept(NOT_READY);
        }
    }

    @SuppressWarnings("ReferenceEquality") // A later request may have an equal value in flight.
    private void forget(MonitorStateChange.SetConfigKey value) {
        uncommitted.computeIfPresent(value.key(), (key, newest) -> newest == value ? null : newest);
    }

    /**
     * Commits the staged changes like {@link #commit(Consumer)}. The future fails with a CommandException if one is
     * refused.
     */
    public CompletableFuture<CommandHandlerResult> commit() {
        CompletableFuture<CommandHandlerResult> done = new CompletableFuture<>();
        commit(outcome -> {
            if (outcome.result() < 0) {
                done.completeExceptionally(new CommandException(-outcome.result(), outcome.text()));
            } else {
                done.complete(outcome);
            }
        });
        return done;
    }

    /**
     * Sends one change, with any others that are staged, to the monitor. The future fails with a CommandException if
     * the monitor rejects it.
     */
    public CompletableFuture<CommandHandlerResult> submit(MonitorStateChange change) {
        stage(change);
        return commit();
    }

    /**
     * Sends the changes that a module's background task has queued to the monitor. A failure is only logged, because
     * the module retries by itself.
     */
    public void commitInBackground(String module) {
        inBackground++;
        commit(outcome -> {
            inBackground--;
            if (outcome.result() < 0) {
                Logs.log(
                        LOG,
                        outcome.result() == -Errno.EAGAIN ? Level.INFO : Level.ERROR,
                        "the monitor has refused a change of module {}: {}",
                        module,
                        outcome.text());
            }
        });
    }

    /**
     * Returns whether the monitor has yet to commit changes that a module's background task has sent. Modules must not
     * run meanwhile, because they would see the old map and request the same changes again.
     */
    public boolean isCommittingInBackground() {
        return inBackground > 0;
    }

    /**
     * Runs {@code work} in read-only mode and returns its result. If {@code work} tries to queue a change for the
     * monitor, that call throws {@code refusal}.
     */
    public CommandHandlerResult withoutChanges(CommandException refusal, Supplier<CommandHandlerResult> work) {
        readOnlyError = refusal;
        try {
            return work.get();
        } finally {
            readOnlyError = null;
        }
    }

    /**
     * Checks that the running code may request changes from the monitor.
     *
     * @throws CommandException if called within {@link #withoutChanges}
     */
    public void throwIfReadOnly() {
        if (readOnlyError != null) {
            throw readOnlyError;
        }
    }

    /**
     * Passes a command that a client has sent to the manager on to the monitor. The monitor checks the client's caps,
     * writes the audit log and runs the command.
     */
    public void clientCommand(
            MgrToMonInterface.CommandSender client, Message command, Consumer<CommandHandlerResult> reply) {
        request(answer -> link.clientCommand(client, command, answer), reply);
    }

    /**
     * Passes a command from a user of the dashboard's REST API to the monitor. The monitor authorizes it with
     * {@code permit}, writes the audit log and runs the command.
     */
    public void run(CommandInvocation call, CommandAuthorizer permit, Consumer<CommandHandlerResult> reply) {
        request(answer -> link.run(call, permit, answer), reply);
    }

    /** Computes the OSD map that a command would make. The output is the encoded map. */
    public void previewOsdMap(List<String> words, Consumer<CommandHandlerResult> reply) {
        request(answer -> link.previewOsdMap(words, answer), reply);
    }

    private void request(Consumer<Consumer<CommandHandlerResult>> send, Consumer<CommandHandlerResult> reply) {
        if (inFlight.size() >= REQUESTS_MAX) {
            reply.accept(CommandHandlerResult.refused(Errno.EAGAIN, "too many requests are waiting"));
            return;
        }
        long id = ++lastRequest;
        inFlight.put(id, reply);
        send.accept(onReactor(outcome -> {
            if (inFlight.remove(id) != null) {
                reply.accept(outcome);
            }
        }));
    }

    private <T> Consumer<T> onReactor(Consumer<T> callback) {
        return value -> reactor.execute(() -> callback.accept(value));
    }

    /**
     * Answers all requests in flight with EAGAIN, because the monitor has stopped leading and may have dropped them.
     */
    public void abort() {
        List<Consumer<CommandHandlerResult>> replies = List.copyOf(inFlight.values());
        inFlight.clear();
        replies.forEach(reply -> reply.accept(NOT_READY));
    }

    /**
     * Runs {@code work} and charges its run time to the cephx entity that sent the command, for fair scheduling of
     * requests.
     */
    public void runChargedTo(EntityName key, Runnable work) {
        if (measuring) {
            work.run();
            return;
        }
        long start = reactor.clock().nanoTime();
        measuring = true;
        try {
            work.run();
        } finally {
            measuring = false;
        }
        long nanos = reactor.clock().nanoTime() - start;
        if (nanos > 0) {
            link.charge(key, nanos);
        }
    }

    /** Writes an entry to the cluster log. */
    public void log(LogEntry.Level level, String text) {
        link.log(level, LogEntry.CLUSTER, text);
    }

    /** Writes an entry to the audit log. */
    public void audit(String text) {
        link.log(LogEntry.Level.INFO, LogEntry.AUDIT, text);
    }

    /**
     * Writes an entry to the audit log for a request that was denied, such as a call of the REST API. Not used for
     * denied Ceph commands.
     */
    public void denied(CommandInvocation.Caller sender, String request) {
        link.denied(sender, request);
    }

    /** Reads the newest entries of a channel of the cluster log, the oldest first. */
    public void readLog(String channel, LogEntry.Level lowest, int count, Consumer<List<LogEntry>> reply) {
        link.readLog(channel, lowest, count, onReactor(reply));
    }

    /** Reads the monitor's answer to {@code mon_status}. */
    public void readMonStatus(Consumer<Json> reply) {
        link.readMonStatus(onReactor(reply));
    }

    /** Reads the monitor's performance counters. */
    public void readCounters(Consumer<List<PerfCounterSample>> reply) {
        link.readCounters(onReactor(reply));
    }
}

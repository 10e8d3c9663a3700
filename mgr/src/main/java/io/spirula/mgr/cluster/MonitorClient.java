package io.spirula.mgr.cluster;

import io.spirula.common.command.CommandCall;
import io.spirula.common.command.Json;
import io.spirula.common.command.Outcome;
import io.spirula.common.command.Refusal;
import io.spirula.common.control.Permit;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.Message;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.metrics.PerfReading;
import io.spirula.common.mgrlink.MonitorChange;
import io.spirula.common.mgrlink.MonitorLink;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import java.util.ArrayList;
import java.util.HashMap;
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
 * The manager's requests to its monitor. Changes are first staged, and then committed together: by the code that has
 * staged them, or else at the end of the module's task or command. All methods and callbacks run on the manager's
 * reactor, and every request is answered, with EAGAIN if the monitor stops leading.
 */
public final class MonitorClient {
    private static final Logger LOG = LoggerFactory.getLogger(MonitorClient.class);
    private static final int REQUESTS_MAX = 100_000;

    /** The answer to a request that the manager cannot serve now, because of an election. */
    public static final Outcome NOT_READY = Outcome.refused(Errno.EAGAIN, "the manager is not ready, try again");

    private final MonitorLink link;
    private final Reactor reactor;
    private final ClusterView cluster;
    private final CommandCall.Caller self;
    private final SortedMap<Long, Consumer<Outcome>> inFlight = new TreeMap<>();

    /** The newest value of each key that has been sent and not yet answered. */
    private final Map<String, MonitorChange.StoreValue> uncommitted = new HashMap<>();

    private List<MonitorChange> staged = new ArrayList<>();
    private long lastRequest;
    private int inBackground;
    private boolean measuring;

    /** The error for commands that try to change something now, or null if changes are allowed. */
    private @Nullable Refusal closed;

    /** @param name the manager's name, which the audit log shows for its commands */
    public MonitorClient(MonitorLink link, Reactor reactor, ClusterView cluster, EntityName name) {
        this.link = link;
        this.reactor = reactor;
        this.cluster = cluster;
        self = new CommandCall.Caller(
                name, new EntityId(EntityType.MGR, MonitorLink.MANAGER_GLOBAL_ID), EntityAddrs.NONE);
    }

    /** @throws Refusal if changes are not allowed now */
    public void stage(MonitorChange change) {
        throwIfClosed();
        staged.add(change);
    }

    /** Stages a command of the monitors. An argument is a string, a number, a boolean or a list of strings. */
    public void stageCommand(String prefix, Map<String, ?> arguments) {
        stage(new MonitorChange.RunCommand(call(prefix, arguments, Bytes.EMPTY, self)));
    }

    /** Returns a command as if a client had sent it. */
    public static CommandCall call(String prefix, Map<String, ?> arguments, Bytes input, CommandCall.Caller sender) {
        Json json = Json.object().put("prefix", prefix);
        new TreeMap<String, Object>(arguments).forEach(json::put);
        return CommandCall.parse(List.of(Json.render(json, "json").utf8()), input, sender);
    }

    /** Stages a value of the central configuration for a section, such as {@code mgr}. */
    public void setOption(String section, String name, String value) {
        stageCommand("config set", Map.of("who", section, "name", name, "value", value, "force", true));
    }

    /** Stages a setting of a pool, as {@code osd pool set} takes it. */
    public void setPool(String pool, String setting, Object value) {
        stageCommand("osd pool set", Map.of("pool", pool, "var", setting, "val", value.toString()));
    }

    /** Stages the address of a module's pages, unless the manager map has it. An empty one removes it. */
    public void publishService(String module, String url) {
        if (!cluster.mgrMap().services().getOrDefault(module, "").equals(url)) {
            stage(new MonitorChange.PublishService(module, url));
        }
    }

    /** Returns the newest change of a key that is not committed yet, or null. */
    MonitorChange.@Nullable StoreValue pendingValue(String key) {
        for (MonitorChange change : staged.reversed()) {
            if (change instanceof MonitorChange.StoreValue value && value.key().equals(key)) {
                return value;
            }
        }
        return uncommitted.get(key);
    }

    public boolean hasStaged() {
        return !staged.isEmpty();
    }

    /** Drops the staged changes of a command or a task that has failed. */
    public void discard() {
        staged.clear();
    }

    /**
     * Commits the staged changes. When the reply comes, the {@link ClusterView} has them.
     *
     * @param reply receives the first refusal, or else the outcome of the last change
     */
    public void commit(Consumer<Outcome> reply) {
        if (staged.isEmpty()) {
            reply.accept(Outcome.text(""));
            return;
        }
        List<MonitorChange> changes = List.copyOf(staged);
        staged = new ArrayList<>();
        List<MonitorChange.StoreValue> values = changes.stream()
                .filter(MonitorChange.StoreValue.class::isInstance)
                .map(MonitorChange.StoreValue.class::cast)
                .toList();
        values.forEach(value -> uncommitted.put(value.key(), value));
        Consumer<Outcome> end = outcome -> {
            values.forEach(this::forget);
            reply.accept(outcome);
        };
        if (cluster.isActive()) {
            request(answer -> link.submit(changes, answer), end);
        } else {
            end.accept(NOT_READY);
        }
    }

    @SuppressWarnings("ReferenceEquality") // A later request may have an equal value in flight.
    private void forget(MonitorChange.StoreValue value) {
        uncommitted.computeIfPresent(value.key(), (key, newest) -> newest == value ? null : newest);
    }

    /** Commits the staged changes like {@link #commit(Consumer)}. The future fails with a Refusal if one is refused. */
    public CompletableFuture<Outcome> commit() {
        CompletableFuture<Outcome> done = new CompletableFuture<>();
        commit(outcome -> {
            if (outcome.result() < 0) {
                done.completeExceptionally(new Refusal(-outcome.result(), outcome.text()));
            } else {
                done.complete(outcome);
            }
        });
        return done;
    }

    /** Stages one change and commits it. The future fails with a Refusal if it is refused. */
    public CompletableFuture<Outcome> submit(MonitorChange change) {
        stage(change);
        return commit();
    }

    /** Commits the changes that a module's task has staged, and logs a refusal. The module tries again by itself. */
    public void commitInBackground(String module) {
        inBackground++;
        commit(outcome -> {
            inBackground--;
            if (outcome.result() < 0) {
                LOG.atLevel(outcome.result() == -Errno.EAGAIN ? Level.INFO : Level.ERROR)
                        .log("the monitor has refused a change of module {}: {}", module, outcome.text());
            }
        });
    }

    /** Returns whether a module's last changes are in flight, so that it would repeat them on an outdated map. */
    public boolean isCommittingInBackground() {
        return inBackground > 0;
    }

    /** Runs {@code work} without allowing it to change anything. If it tries to, it gets the given refusal. */
    public Outcome withoutChanges(Refusal refusal, Supplier<Outcome> work) {
        closed = refusal;
        try {
            return work.get();
        } finally {
            closed = null;
        }
    }

    /** @throws Refusal if changes are not allowed now */
    public void throwIfClosed() {
        if (closed != null) {
            throw closed;
        }
    }

    /** Has the monitor check, audit and run a command that has arrived at the manager's address. */
    public void clientCommand(MonitorLink.Client client, Message command, Consumer<Outcome> reply) {
        request(answer -> link.clientCommand(client, command, answer), reply);
    }

    /** Has the monitor check, audit and run any command, for a user of the management API. */
    public void run(CommandCall call, Permit permit, Consumer<Outcome> reply) {
        request(answer -> link.run(call, permit, answer), reply);
    }

    private void request(Consumer<Consumer<Outcome>> send, Consumer<Outcome> reply) {
        if (inFlight.size() >= REQUESTS_MAX) {
            reply.accept(Outcome.refused(Errno.EAGAIN, "too many requests are waiting"));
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
        List<Consumer<Outcome>> replies = List.copyOf(inFlight.values());
        inFlight.clear();
        replies.forEach(reply -> reply.accept(NOT_READY));
    }

    /** Runs the work of a command, and counts its time against the share of the sender's key. */
    public void runFor(EntityName key, Runnable work) {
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

    /** Records a denied request that is not a command in the audit log. */
    public void denied(CommandCall.Caller sender, String request) {
        link.denied(sender, request);
    }

    /** Reads the newest entries of a channel of the cluster log, the oldest first. */
    public void readLog(String channel, int count, Consumer<List<LogEntry>> reply) {
        link.readLog(channel, count, onReactor(reply));
    }

    /** Reads the monitor's answer to {@code mon_status}. */
    public void readMonStatus(Consumer<Json> reply) {
        link.readMonStatus(onReactor(reply));
    }

    /** Reads the monitor's performance counters. */
    public void readCounters(Consumer<List<PerfReading>> reply) {
        link.readCounters(onReactor(reply));
    }
}

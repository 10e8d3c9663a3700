package io.spirula.mgr.webhook;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.common.env.RetryBackoff;
import io.spirula.common.health.ClusterHealth;
import io.spirula.common.health.HealthWarningFactory;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.types.Errno;
import io.spirula.mgr.cluster.ModuleConfigKeyStore;
import io.spirula.mgr.module.ManagerCommandDispatcher;
import io.spirula.mgr.module.ManagerModule;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Posts the changes of the health to a webhook, and serves {@code ceph health webhook}. A message is committed together
 * with the state that it announces, and removed when the receiver has accepted it. So messages arrive in order and at
 * least once, whichever manager is active. Only a message that the receiver keeps rejecting gives way to a later one.
 */
public final class WebhookModule implements ManagerModule {
    private static final String SETTINGS = "mgr/webhook/settings";
    private static final String ANNOUNCED = "mgr/webhook/announced";
    private static final String CHECK = "WEBHOOK_FAILING";
    private static final String UNSET = "no webhook is set; see 'ceph health webhook set'";
    private static final String INVALID = "the stored settings are invalid; run 'ceph health webhook set'";
    private static final RetryBackoff RETRY = RetryBackoff.doubling(Duration.ofSeconds(5), Duration.ofMinutes(5));
    private static final int FAILURES_TO_WARN = 3;
    private static final int REJECTIONS_TO_DROP = 3;

    /** The statuses 4xx that are about the credentials, the URL or the moment, and not about the message. */
    private static final Set<Integer> NO_REJECTION = Set.of(401, 404, 408, 410, 429);

    /** The time in which daemons find a new manager. Until then, its health checks are incomplete. */
    private static final Duration SETTLING = Duration.ofSeconds(20);

    private final ModuleConfigKeyStore store;
    private final WebhookQueue queue;
    private final WebhookClient client;
    private final Reactor reactor;
    private final RandomGenerator random;
    private final HealthChangeFilter filter = new HealthChangeFilter();
    private @Nullable Long firstTickNanos;

    /** Counts the fresh starts, after which the answer to an earlier request is ignored. */
    private long generation;

    private boolean isSending;
    private int failures;
    private int rejections;
    private long retryAtNanos;
    private String lastError = "";

    public WebhookModule(ModuleConfigKeyStore store, WebhookClient client, Reactor reactor, RandomGenerator random) {
        this.store = store;
        this.client = client;
        this.reactor = reactor;
        this.random = random;
        queue = new WebhookQueue(store);
    }

    @Override
    public void register(ManagerCommandDispatcher commands) {
        commands.catalog().on("health webhook set", this::set);
        commands.catalog().on("health webhook rm", call -> remove());
        commands.catalog().on("health webhook status", this::status);
        commands.delegate("health webhook test", (call, allowed, reply) -> test(reply));
    }

    private @Nullable Webhook webhook() {
        Bytes stored = store.latest(SETTINGS);
        try {
            return stored == null ? null : Webhook.parse(stored.utf8());
        } catch (CommandException e) { // An operator can set any value with `ceph config-key set`.
            return null;
        }
    }

    private boolean hasInvalidSettings() {
        return store.latest(SETTINGS) != null && webhook() == null;
    }

    private CommandHandlerResult set(CommandInvocation call) {
        Webhook webhook = Webhook.parse(call.inputText(Webhook.INPUT_BYTES_MAX));
        store.putJson(SETTINGS, webhook.encode());
        startAfresh();
        return CommandHandlerResult.committed(
                "changes of the health go to " + webhook + "; try it with 'ceph health webhook test'");
    }

    private CommandHandlerResult remove() {
        store.remove(SETTINGS);
        store.remove(ANNOUNCED);
        queue.clear();
        filter.clear();
        startAfresh();
        return CommandHandlerResult.committed("no webhook is set");
    }

    private CommandHandlerResult status(CommandInvocation call) {
        Webhook webhook = webhook();
        int waiting = queue.keys().size();
        String text = webhook == null
                ? (hasInvalidSettings() ? INVALID : UNSET) + "\n"
                : "server: " + webhook + "\nwaiting messages: " + waiting + "\ndropped messages: " + queue.dropped()
                        + (failures == 0 ? "\n" : "\nlast error: " + lastError + "\n");
        return CommandOutputFormats.of(
                call,
                () -> text,
                () -> Json.object()
                        .put("server", webhook)
                        .put("waiting", waiting)
                        .put("dropped", queue.dropped())
                        .put("failures", failures)
                        .put("last_error", hasInvalidSettings() ? INVALID : lastError));
    }

    private void test(Consumer<CommandHandlerResult> reply) {
        Webhook webhook = webhook();
        if (webhook == null) {
            reply.accept(
                    hasInvalidSettings()
                            ? CommandHandlerResult.refused(Errno.EINVAL, INVALID)
                            : CommandHandlerResult.refused(Errno.ENOENT, UNSET));
            return;
        }
        Json message =
                message(0, store.cluster().state().health().status(), "This is a test of the webhook.", List.of());
        post(webhook, Json.render(message, "json"), (_, error) -> {
            if (error.isEmpty()) {
                retryAtNanos = reactor.clock().nanoTime();
                reply.accept(CommandHandlerResult.text(webhook + " has accepted the test message"));
            } else {
                reply.accept(CommandHandlerResult.refused(Errno.EIO, "cannot post to " + webhook + ": " + error));
            }
        });
    }

    @Override
    public void tick() {
        long now = reactor.clock().nanoTime();
        if (firstTickNanos == null) {
            firstTickNanos = now;
        }
        if (now - firstTickNanos >= SETTLING.toNanos() && store.latest(SETTINGS) != null) {
            queueChanges(now);
        }
        sendNext();
    }

    private void queueChanges(long nowNanos) {
        ClusterHealth health = store.cluster().state().health();
        Map<String, HealthCheck> current = new TreeMap<>(health.checks());
        current.remove(CHECK);
        SortedMap<String, HealthCheck> announced = HealthChangeFilter.decode(store.latestJson(ANNOUNCED));
        List<HealthChange> changes =
                filter.next(announced, current, health.mutes().keySet(), nowNanos);
        if (changes.isEmpty()) {
            return;
        }
        store.putJson(ANNOUNCED, HealthChangeFilter.encode(announced));
        List<String> severities = announced.values().stream()
                .filter(check -> !health.mutes().containsKey(check.code()))
                .map(HealthCheck::severity)
                .toList();
        String status = severities.contains(HealthCheck.ERR)
                ? HealthCheck.ERR
                : severities.isEmpty() ? HealthCheck.OK : HealthCheck.WARN;
        String text = changes.stream().map(HealthChange::text).collect(Collectors.joining("\n"));
        if (!queue.add(id -> message(id, status, text, changes).put("checks", List.copyOf(announced.keySet())))) {
            store.monitor().log(LogEntry.Level.WARN, "The health webhook's queue is full and drops its oldest message");
        }
    }

    private Json message(long id, String status, String text, List<HealthChange> changes) {
        return new WebhookMessage(
                        id, store.cluster().monMap().fsid(), reactor.clock().now(), status, text, changes)
                .json();
    }

    private void sendNext() {
        if (isSending || failures > 0 && reactor.clock().nanoTime() - retryAtNanos < 0) {
            return;
        }
        List<String> waiting = queue.keys();
        Webhook webhook = waiting.isEmpty() ? null : webhook();
        if (webhook == null) {
            return;
        }
        String key = waiting.getFirst();
        long sentIn = generation;
        isSending = true;
        post(webhook, Objects.requireNonNull(store.value(key)), (status, error) -> {
            if (sentIn == generation) {
                sent(key, status, error.isEmpty() ? "" : "cannot post to " + webhook + ": " + error);
            }
        });
    }

    private void sent(String key, int status, String error) {
        isSending = false;
        lastError = error;
        rejections = status / 100 == 4 && !NO_REJECTION.contains(status) ? rejections + 1 : 0;
        List<String> waiting = queue.keys();
        if (error.isEmpty()) {
            failures = 0;
            store.remove(key);
        } else if (rejections >= REJECTIONS_TO_DROP && waiting.size() > 1 && waiting.contains(key)) {
            // The newest message stays, so that a receiver which rejects all of them keeps the health check raised.
            rejections = 0;
            queue.drop(key);
            store.monitor().log(LogEntry.Level.WARN, "The health webhook drops a rejected message: " + error);
        } else {
            retryAtNanos = reactor.clock().nanoTime()
                    + RETRY.jittered(failures++, random).toNanos();
        }
    }

    /**
     * Posts a message. Calls {@code done} on the reactor with the response's status, or 0, and with the reason of the
     * failure, or an empty text.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // The callback gets the errors.
    private void post(Webhook webhook, Bytes message, BiConsumer<Integer, String> done) {
        client.post(webhook, message)
                .whenComplete((status, error) -> reactor.execute(() -> {
                    if (error == null) {
                        done.accept(status, status / 100 == 2 ? "" : "it answers with status " + status);
                    } else {
                        Throwable cause = Futures.cause(error);
                        done.accept(0, CommandInvocation.shown(Objects.toString(cause.getMessage(), cause.toString())));
                    }
                }));
    }

    @Override
    public void check(Consumer<HealthCheck> checks) {
        int waiting = queue.keys().size();
        boolean isInvalid = waiting > 0 && hasInvalidSettings();
        if (isInvalid || failures >= FAILURES_TO_WARN) {
            String summary = waiting + " message(s) wait for the health webhook";
            HealthWarningFactory.ifAny(checks, CHECK, summary, List.of(isInvalid ? INVALID : lastError));
        }
    }

    private void startAfresh() {
        generation++;
        isSending = false;
        failures = 0;
        rejections = 0;
        lastError = "";
    }

    @Override
    public void deactivate() {
        startAfresh();
        filter.clear();
        firstTickNanos = null;
    }
}

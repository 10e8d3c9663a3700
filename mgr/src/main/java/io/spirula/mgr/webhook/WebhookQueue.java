package io.spirula.mgr.webhook;

import io.spirula.common.command.Json;
import io.spirula.mgr.cluster.ModuleConfigKeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongFunction;

/** The messages that the webhook has not accepted yet. They are in the config-key store, and survive the manager. */
record WebhookQueue(ModuleConfigKeyStore store) {
    static final int MESSAGES_MAX = 100;

    private static final String MESSAGES = "mgr/webhook/queue/";
    private static final String COUNTERS = "mgr/webhook/counters";

    /** Returns the config-keys of the committed messages, the oldest first. */
    List<String> keys() {
        List<String> keys = new ArrayList<>();
        store.scan(MESSAGES, (key, value) -> keys.add(key));
        keys.removeIf(key -> store.latest(key) == null);
        return keys;
    }

    /** Returns the number of messages that have been dropped because the queue was full, or by {@link #drop}. */
    long dropped() {
        return store.latestJson(COUNTERS).path("dropped").asLong();
    }

    /**
     * Adds a message. A full queue drops its oldest one.
     *
     * @param message returns the message for its id
     * @return false if a message was dropped
     */
    boolean add(LongFunction<Json> message) {
        long id = store.latestJson(COUNTERS).path("last_id").asLong() + 1;
        List<String> waiting = keys();
        boolean isFull = waiting.size() >= MESSAGES_MAX;
        if (isFull) {
            store.remove(waiting.getFirst());
        }
        store.putJson(COUNTERS, Json.object().put("last_id", id).put("dropped", dropped() + (isFull ? 1 : 0)));
        store.putJson(MESSAGES + String.format(Locale.ROOT, "%019d", id), message.apply(id));
        return !isFull;
    }

    /** Removes a message that has not arrived, and counts it. */
    void drop(String key) {
        long lastId = store.latestJson(COUNTERS).path("last_id").asLong();
        store.putJson(COUNTERS, Json.object().put("last_id", lastId).put("dropped", dropped() + 1));
        store.remove(key);
    }

    void clear() {
        keys().forEach(store::remove);
    }
}

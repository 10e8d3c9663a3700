package io.spirula.mgr.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.json.Jackson;
import io.spirula.common.mgrlink.MonitorStateChange;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The values that the manager's modules keep in the monitors' config-key store. All keys begin with {@code mgr/}. Used
 * on the manager's reactor.
 */
public record ModuleConfigKeyStore(ClusterView cluster, LocalMonitorClient monitor) {
    /**
     * Returns the value of a key in the config-key store as the monitors have committed it, or null if the key does not
     * exist.
     */
    public @Nullable Bytes value(String key) {
        return cluster.state().store().get(key);
    }

    /**
     * Returns the newest value of a config-key, or null if it has none. Includes this manager's writes that the
     * monitors have not committed yet.
     */
    public @Nullable Bytes latest(String key) {
        MonitorStateChange.SetConfigKey pending = monitor.pendingValue(key);
        return pending == null ? value(key) : pending.value();
    }

    /** Returns the {@link #latest} value of a config-key as JSON, or a missing node if it has none or is no JSON. */
    public JsonNode latestJson(String key) {
        Bytes value = latest(key);
        try {
            return value == null ? MissingNode.getInstance() : Jackson.mapper().readTree(value.toArray());
        } catch (IOException e) { // An operator can set any value with `ceph config-key set`.
            return MissingNode.getInstance();
        }
    }

    /** Stages a write of a JSON value, unless the config-key has that value already. */
    public void putJson(String key, Json value) {
        Bytes text = Json.render(value, "json");
        if (!Objects.equals(text, latest(key))) {
            put(key, text);
        }
    }

    /** Passes every committed key with a prefix, and its value, to {@code action} in order. */
    public void scan(String prefix, BiConsumer<String, Bytes> action) {
        for (Map.Entry<String, Bytes> e :
                cluster.state().store().tailMap(prefix).entrySet()) {
            if (!e.getKey().startsWith(prefix)) {
                return;
            }
            action.accept(e.getKey(), e.getValue());
        }
    }

    /**
     * Stages a write to the config-key store, which the next {@link LocalMonitorClient#commit()} sends to the monitor.
     */
    public void put(String key, Bytes value) {
        monitor.stage(new MonitorStateChange.SetConfigKey(key, value));
    }

    /** Stages the removal of a config-key, which the next {@link LocalMonitorClient#commit()} sends to the monitor. */
    public void remove(String key) {
        monitor.stage(new MonitorStateChange.SetConfigKey(key, null));
    }
}

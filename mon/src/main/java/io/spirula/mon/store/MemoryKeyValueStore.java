package io.spirula.mon.store;

import io.spirula.common.encoding.Bytes;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A monitor store in memory, for tests, embedded clusters and the simulator. The code that creates it decides which
 * data survives a simulated crash.
 */
public final class MemoryKeyValueStore implements KeyValueStore {
    private final TreeMap<String, TreeMap<String, Bytes>> prefixes = new TreeMap<>();
    private long transactions;

    /** Returns the number of transactions that were applied. The content changes only when this number does. */
    public synchronized long transactions() {
        return transactions;
    }

    @Override
    public synchronized @Nullable Bytes get(String prefix, String key) {
        Map<String, Bytes> values = prefixes.get(prefix);
        return values == null ? null : values.get(key);
    }

    @Override
    public void scan(String prefix, String from, BiPredicate<String, Bytes> visitor) {
        for (Map.Entry<String, Bytes> e : copy(prefix, from).entrySet()) {
            if (!visitor.test(e.getKey(), e.getValue())) {
                return;
            }
        }
    }

    private synchronized Map<String, Bytes> copy(String prefix, String from) {
        TreeMap<String, Bytes> values = prefixes.get(prefix);
        return values == null ? Map.of() : new TreeMap<>(from.isEmpty() ? values : values.tailMap(from));
    }

    @Override
    public void scanAll(String fromPrefix, String fromKey, Visitor visitor) {
        Map<String, Map<String, Bytes>> parts = new TreeMap<>();
        synchronized (this) {
            for (String prefix : prefixes.tailMap(fromPrefix).keySet()) {
                parts.put(prefix, copy(prefix, prefix.equals(fromPrefix) ? fromKey : ""));
            }
        }
        for (Map.Entry<String, Map<String, Bytes>> part : parts.entrySet()) {
            for (Map.Entry<String, Bytes> e : part.getValue().entrySet()) {
                if (!visitor.visit(part.getKey(), e.getKey(), e.getValue())) {
                    return;
                }
            }
        }
    }

    @Override
    public synchronized void apply(StoreTransaction transaction) {
        transactions++;
        for (StoreTransaction.Change change : transaction.changes()) {
            switch (change) {
                case StoreTransaction.Put p ->
                    values(p.prefix()).put(p.key(), p.value().compact());
                case StoreTransaction.Erase e -> values(e.prefix()).remove(e.key());
            }
        }
    }

    private Map<String, Bytes> values(String prefix) {
        return prefixes.computeIfAbsent(prefix, _ -> new TreeMap<>());
    }

    @Override
    public void close() {}
}

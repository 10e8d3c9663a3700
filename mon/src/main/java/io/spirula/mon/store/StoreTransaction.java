package io.spirula.mon.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import java.util.ArrayList;
import java.util.List;

/**
 * A list of changes to a {@link KeyValueStore} that are applied atomically and in order. Paxos agrees on such
 * transactions. Ceph: MonitorDBStore::Transaction.
 */
public final class StoreTransaction {
    public static final Codec<StoreTransaction> CODEC =
            Codec.struct(1, 1, StoreTransaction::encode, StoreTransaction::decode);

    /** One change of a monitor's store. */
    public sealed interface Change {
        String prefix();

        String key();
    }

    public record Put(String prefix, String key, Bytes value) implements Change {}

    public record Erase(String prefix, String key) implements Change {}

    private final List<Change> changes = new ArrayList<>();

    public StoreTransaction put(String prefix, String key, Bytes value) {
        return add(new Put(prefix, key, value));
    }

    /** Sets a key to a number in 64 bits, little-endian. */
    public StoreTransaction put(String prefix, String key, long value) {
        return put(prefix, key, new Encoder(8).u64(value).toBytes());
    }

    public StoreTransaction erase(String prefix, String key) {
        return add(new Erase(prefix, key));
    }

    /** Erases all keys that a store has under a prefix. */
    public StoreTransaction eraseAll(KeyValueStore store, String prefix) {
        store.scan(prefix, "", (key, value) -> {
            erase(prefix, key);
            return true;
        });
        return this;
    }

    public StoreTransaction add(Change change) {
        changes.add(change);
        return this;
    }

    public StoreTransaction append(StoreTransaction other) {
        changes.addAll(other.changes);
        return this;
    }

    public List<Change> changes() {
        return changes;
    }

    public boolean isEmpty() {
        return changes.isEmpty();
    }

    private void encode(Encoder out) {
        out.list(changes, (change, o) -> {
            switch (change) {
                case Put p -> o.u8(1).string(p.prefix).string(p.key).bytes(p.value);
                case Erase e -> o.u8(2).string(e.prefix).string(e.key);
            }
        });
    }

    private static StoreTransaction decode(Decoder in) {
        StoreTransaction t = new StoreTransaction();
        t.changes.addAll(in.list(d -> {
            int kind = d.u8();
            return switch (kind) {
                case 1 -> new Put(d.string(), d.string(), d.name());
                case 2 -> new Erase(d.string(), d.string());
                default -> throw new MalformedInput("unknown store transaction op " + kind);
            };
        }));
        return t;
    }
}

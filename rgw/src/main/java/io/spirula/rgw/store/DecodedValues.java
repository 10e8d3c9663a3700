package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;

/**
 * Decodes values, and remembers some recent results, because each request decodes its user twice. The decoded type must
 * be immutable. Thread-safe.
 */
public final class DecodedValues<T> implements Function<Bytes, T> {
    private static final int SLOTS = 256;
    private static final int LARGEST_BYTES = 2 << 10;

    private record Entry<T>(Bytes encoded, T decoded) {}

    private final Codec<T> codec;
    private final AtomicReferenceArray<Entry<T>> slots = new AtomicReferenceArray<>(SLOTS);

    public DecodedValues(Codec<T> codec) {
        this.codec = codec;
    }

    @Override
    public T apply(Bytes encoded) {
        if (encoded.size() > LARGEST_BYTES) {
            return codec.fromBytes(encoded);
        }
        int slot = encoded.hashCode() & SLOTS - 1;
        Entry<T> entry = slots.get(slot);
        if (entry == null || !entry.encoded.equals(encoded)) {
            Bytes own = encoded.compact();
            entry = new Entry<>(own, codec.fromBytes(own));
            slots.set(slot, entry);
        }
        return entry.decoded;
    }
}

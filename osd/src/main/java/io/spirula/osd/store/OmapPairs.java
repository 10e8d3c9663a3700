package io.spirula.osd.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * The keys and values that a change sets in an omap, in Ceph's map encoding. They are passed undecoded from the
 * client's request to the stores of all replicas, which saves allocating and sorting each pair of a large batch. The
 * keys may be in any order. Of two equal keys, the later one counts.
 */
public record OmapPairs(Bytes encoded) {
    public static OmapPairs of(Map<Bytes, Bytes> pairs) {
        int size = Integer.BYTES;
        for (Map.Entry<Bytes, Bytes> pair : pairs.entrySet()) {
            size += 2 * Integer.BYTES + pair.getKey().size() + pair.getValue().size();
        }
        return new OmapPairs(new Encoder(size)
                .map(pairs, (k, e) -> e.bytes(k), (v, e) -> e.bytes(v))
                .toBytes());
    }

    /**
     * Decodes omap entries, which share the decoder's array.
     *
     * @throws MalformedInput if the input is truncated
     */
    public static OmapPairs decode(Decoder in) {
        int start = in.position();
        for (int left = in.count(2 * Integer.BYTES); left > 0; left--) {
            in.skip(in.count(1)).skip(in.count(1));
        }
        return new OmapPairs(in.since(start));
    }

    /** Returns the length of the encoding in bytes. */
    public int size() {
        return encoded.size();
    }

    /** Returns the number of pairs. */
    public int count() {
        return new Decoder(encoded).i32();
    }

    public List<Bytes> keys() {
        List<Bytes> keys = new ArrayList<>(count());
        forEach((key, _) -> keys.add(key));
        return keys;
    }

    /** Returns the encoded keys and values, without the leading count of pairs. */
    public Bytes withoutCount() {
        return encoded.slice(Integer.BYTES, encoded.size() - Integer.BYTES);
    }

    public boolean isEmpty() {
        return encoded.size() == Integer.BYTES;
    }

    /** Passes each key and value to {@code action}. They share one array, so an action that keeps them copies them. */
    public void forEach(BiConsumer<Bytes, Bytes> action) {
        Decoder in = new Decoder(encoded);
        for (int left = in.i32(); left > 0; left--) {
            action.accept(in.bytes(), in.bytes());
        }
    }

    @Override
    public String toString() {
        return count() + " pairs";
    }
}

package io.spirula.common.message.mon;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import java.util.Map;
import java.util.Optional;

/**
 * Sends a subscriber the keys and values under a prefix of the monitors' config-key store. A missing value means that
 * the key was removed. Ceph: MKVData.
 */
public record KvData(long version, String prefix, boolean incremental, Bytes data) implements Message {
    public static final MessageType<KvData> TYPE = new MessageType<>(
            54,
            "MKVData",
            1,
            1,
            (m, out) -> out.u64(m.version).string(m.prefix).bool(m.incremental).raw(m.data),
            in -> new KvData(in.u64(), in.string(), in.bool(), in.rest()));

    /** Encodes changes of keys, as in {@link #data}. An empty value removes its key. */
    public static Bytes encode(Map<String, Optional<Bytes>> changes) {
        return new Encoder()
                .map(changes, (k, o) -> o.string(k), (v, o) -> {
                    o.bool(v.isPresent());
                    v.ifPresent(o::bytes);
                })
                .toBytes();
    }

    public static Map<String, Optional<Bytes>> decode(Bytes changes) {
        return new Decoder(changes)
                .map(Decoder::string, d -> d.bool() ? Optional.of(d.bytes()) : Optional.<Bytes>empty());
    }
}

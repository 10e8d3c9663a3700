package io.spirula.common.message.mon;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;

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
}

package io.spirula.common.event;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.EVersion;
import java.time.Instant;

/**
 * The event that an OSD records for a client's committed write. The events of one object have ascending versions.
 * Objects of different placement groups may have equal versions.
 *
 * @param userVersion the object's version as clients see it in replies
 * @param key the object's locator key; empty if the object is placed by its name
 * @param size the object's size in bytes after the write
 * @param time the time of the write by the client's clock
 * @param client the name of the client's user, for example {@code client.admin}
 */
public record ObjectEvent(
        EVersion version,
        long userVersion,
        Kind kind,
        Bytes namespace,
        Bytes key,
        Bytes object,
        long size,
        Instant time,
        String client) {
    public static final Codec<ObjectEvent> CODEC = Codec.struct(1, 1, ObjectEvent::encode, ObjectEvent::decode);

    /** The effect of a write on its object. */
    public enum Kind {
        CREATE(0),
        MODIFY(1),
        DELETE(2);

        private final int code;

        Kind(int code) {
            this.code = code;
        }
    }

    private void encode(Encoder out) {
        out.put(EVersion.CODEC, version)
                .u64(userVersion)
                .u8(kind.code)
                .bytes(namespace)
                .bytes(key)
                .bytes(object)
                .u64(size)
                .time(time)
                .string(client);
    }

    private static ObjectEvent decode(Decoder in) {
        return new ObjectEvent(
                in.get(EVersion.CODEC),
                in.u64(),
                kind(in.u8()),
                in.name(),
                in.name(),
                in.name(),
                in.u64(),
                in.time(),
                in.string());
    }

    private static Kind kind(int code) {
        return Decoder.constant(Kind.values(), kind -> kind.code, code, "kind of event");
    }
}

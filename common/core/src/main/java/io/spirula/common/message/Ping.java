package io.spirula.common.message;

import io.spirula.common.encoding.Bytes;

/** Asks a monitor for its status, or carries the status as the reply. Ceph: MPing. */
public record Ping(Bytes state) implements Message {
    public static final MessageType<Ping> TYPE =
            new MessageType<>(2, "MPing", 1, 1, (m, out) -> out.raw(m.state), in -> new Ping(in.rest()));
}

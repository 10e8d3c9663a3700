package io.spirula.common.message;

import io.spirula.common.encoding.Bytes;

/** Requests a monitor's state, or carries it as the reply. Ceph: MPing. */
public record Ping(Bytes state) implements Message {
    public static final MessageType<Ping> TYPE =
            new MessageType<>(2, "MPing", 1, 1, (m, out) -> out.raw(m.state), in -> new Ping(in.rest()));
}

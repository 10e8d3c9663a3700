package io.spirula.common.message.mgr;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;

/** Ends a daemon's session with the manager. Ceph: MMgrClose. */
public record MgrClose(String daemonName, String serviceName) implements Message {
    public static final MessageType<MgrClose> TYPE = new MessageType<>(
            0x708,
            "MMgrClose",
            1,
            1,
            (m, out) -> out.string(m.daemonName).string(m.serviceName),
            in -> new MgrClose(in.string(), in.string()));
}

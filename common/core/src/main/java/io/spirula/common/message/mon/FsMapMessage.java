package io.spirula.common.message.mon;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;

/** The encoded map of file systems. Ceph: MFSMap. */
public record FsMapMessage(int epoch, Bytes map) implements Message {
    public static final MessageType<FsMapMessage> TYPE = new MessageType<>(
            45, "MFSMap", 1, 1, (m, out) -> out.u32(m.epoch).raw(m.map), in -> new FsMapMessage(in.i32(), in.rest()));
}

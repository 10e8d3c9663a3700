package io.spirula.common.message.mon;

import io.spirula.common.maps.fs.FsMapUser;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;

/** The names of the file systems, for the subscription {@code fsmap.user}. Ceph: MFSMapUser. */
public record FsMapUserMessage(FsMapUser map) implements Message {
    public static final MessageType<FsMapUserMessage> TYPE = new MessageType<>(
            103,
            "MFSMapUser",
            1,
            1,
            (m, out) -> out.u32(m.map.epoch()).put(FsMapUser.CODEC, m.map),
            in -> new FsMapUserMessage(in.skip(4).get(FsMapUser.CODEC)));
}

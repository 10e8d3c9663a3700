package io.spirula.common.message.mon;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.types.Uuid;

/** The encoded map of the metadata servers of one file system. Ceph: MMDSMap. */
public record MdsMapMessage(Uuid fsid, int epoch, Bytes map, String fsName) implements Message {
    public static final MessageType<MdsMapMessage> TYPE = new MessageType<>(
            21,
            "MMDSMap",
            2,
            1,
            (m, out) -> out.put(Uuid.CODEC, m.fsid).u32(m.epoch).bytes(m.map).string(m.fsName),
            in -> new MdsMapMessage(in.get(Uuid.CODEC), in.i32(), in.bytes(), in.version() >= 2 ? in.string() : ""));

    public static MdsMapMessage of(Uuid fsid, MdsMap map) {
        return new MdsMapMessage(fsid, map.epoch(), map.encoded(), map.name());
    }

    /**
     * Returns the decoded map.
     *
     * @throws io.spirula.common.encoding.MalformedInput if it is invalid
     */
    public MdsMap decoded() {
        return MdsMap.CODEC.fromBytes(map);
    }
}

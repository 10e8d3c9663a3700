package io.spirula.common.message.osd;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;

/**
 * The free space of an OSD's store, which the OSD tells its peers so that they do not send it more than it can store.
 * Ceph has no such message.
 *
 * @param fullBytes the free space below which the OSD is full
 * @param failsafeBytes the free space below which the OSD is beyond its failsafe ratio
 * @param senders the number of OSDs that share the free space, including the OSD itself
 * @param databaseBytes the bytes of metadata that fit on the store's separate database device; Long.MAX_VALUE without
 *     such a device
 * @param hasCompressed whether the store has compressed data, which takes more space after a partial overwrite
 */
public record OsdSpace(
        long availableBytes, long fullBytes, long failsafeBytes, int senders, long databaseBytes, boolean hasCompressed)
        implements Message {
    public static final MessageType<OsdSpace> TYPE = new MessageType<>(
            0x5f1,
            "MSpirulaOsdSpace",
            1,
            1,
            (m, out) -> out.u64(m.availableBytes)
                    .u64(m.fullBytes)
                    .u64(m.failsafeBytes)
                    .u32(m.senders)
                    .u64(m.databaseBytes)
                    .bool(m.hasCompressed),
            in -> new OsdSpace(in.u64(), in.u64(), in.u64(), in.i32(), in.u64(), in.bool()));

    public boolean isFull() {
        return availableBytes < fullBytes;
    }
}

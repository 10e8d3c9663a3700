package io.spirula.osd.store.journal;

import io.spirula.osd.store.disk.BlockRange;
import io.spirula.osd.store.disk.BlockWrite;
import java.util.List;

/**
 * The effects of one transaction on the data device.
 *
 * @param direct large writes to free blocks, which are durable before the transaction's journal record is written
 * @param deferred small writes of one block each, which are part of the journal record, and reach the data device later
 * @param freed the blocks that have lost their last reference
 */
public record DataDeviceChanges(List<BlockWrite> direct, List<BlockWrite> deferred, List<BlockRange> freed) {

    /** Returns the length of the direct writes in bytes. */
    public long directBytes() {
        long bytes = 0;
        for (BlockWrite write : direct) {
            bytes += write.data().size();
        }
        return bytes;
    }
}

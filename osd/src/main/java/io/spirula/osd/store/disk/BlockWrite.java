package io.spirula.osd.store.disk;

import io.spirula.common.encoding.Bytes;

/**
 * The data for adjacent blocks of the data device.
 *
 * @param address the number of the first block
 * @param data whole blocks
 */
public record BlockWrite(long address, Bytes data) {
    public int blocks() {
        return data.size() / BlockFile.BLOCK;
    }

    public long end() {
        return address + blocks();
    }
}

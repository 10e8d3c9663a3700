package io.spirula.osd.store.disk;

/**
 * Adjacent blocks of the data device.
 *
 * @param address the number of the first block; blocks have {@link BlockFile#BLOCK} bytes
 */
public record BlockRange(long address, int blocks) {
    public long end() {
        return address + blocks;
    }
}

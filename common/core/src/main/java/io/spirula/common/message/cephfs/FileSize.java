package io.spirula.common.message.cephfs;

/**
 * The size of a file and its last truncation, which clients pass to the OSDs with each read and write.
 *
 * @param truncateSize the size after the last truncation, or -1 if there was none
 * @param truncateSeq 1 plus the number of truncations
 */
public record FileSize(long bytes, long truncateSize, int truncateSeq) {
    public static final FileSize EMPTY = new FileSize(0, -1, 1);

    public FileSize withBytes(long size) {
        return new FileSize(size, truncateSize, truncateSeq);
    }

    public FileSize truncated(long size) {
        return new FileSize(size, size, truncateSeq + 1);
    }
}

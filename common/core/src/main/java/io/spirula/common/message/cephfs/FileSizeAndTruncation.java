package io.spirula.common.message.cephfs;

/**
 * The size of a file and its last truncation, which clients pass to the OSDs with each read and write.
 *
 * @param truncateSize the size after the last truncation, or -1 if there was none
 * @param truncateSeq 1 plus the number of truncations
 */
public record FileSizeAndTruncation(long bytes, long truncateSize, int truncateSeq) {
    public static final FileSizeAndTruncation EMPTY = new FileSizeAndTruncation(0, -1, 1);

    public FileSizeAndTruncation withBytes(long size) {
        return new FileSizeAndTruncation(size, truncateSize, truncateSeq);
    }

    public FileSizeAndTruncation truncated(long size) {
        return new FileSizeAndTruncation(size, size, truncateSeq + 1);
    }
}

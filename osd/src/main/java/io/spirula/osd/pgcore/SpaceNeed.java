package io.spirula.osd.pgcore;

import io.spirula.common.message.osd.OsdSpace;

/**
 * The most space that writes take in a store, in bytes.
 *
 * @param bytes the space of all that they store
 * @param metadataBytes the part of it that goes to the store's database, which may have a small device of its own
 * @param cutBytes the further space that they take if they cut compressed data, whose rest may not compress again
 */
public record SpaceNeed(long bytes, long metadataBytes, long cutBytes) {
    public static final SpaceNeed NONE = new SpaceNeed(0, 0, 0);

    /** Returns the bytes that count in a store. */
    long bytesIn(OsdSpace store) {
        return store.hasCompressed() ? bytes + cutBytes : bytes;
    }

    public SpaceNeed plus(SpaceNeed other) {
        return new SpaceNeed(bytes + other.bytes, metadataBytes + other.metadataBytes, cutBytes + other.cutBytes);
    }

    /** Returns the difference, of which no part is negative. */
    public SpaceNeed minus(SpaceNeed other) {
        return new SpaceNeed(
                Math.max(0, bytes - other.bytes),
                Math.max(0, metadataBytes - other.metadataBytes),
                Math.max(0, cutBytes - other.cutBytes));
    }
}

package io.spirula.osd.pgcore;

import io.spirula.common.message.osd.OsdSpace;

/**
 * An upper bound on the space that writes take in a store, in bytes.
 *
 * @param bytes the space for all their data and metadata
 * @param metadataBytes the part of it that goes to the store's database, which may have a small device of its own
 * @param cutBytes the additional space if they partly overwrite compressed data, whose remainder may not compress again
 */
public record SpaceRequirement(long bytes, long metadataBytes, long cutBytes) {
    public static final SpaceRequirement NONE = new SpaceRequirement(0, 0, 0);

    /** Returns the bytes needed in a given store, which include {@code cutBytes} only if it holds compressed data. */
    long bytesIn(OsdSpace store) {
        return store.hasCompressed() ? bytes + cutBytes : bytes;
    }

    public SpaceRequirement plus(SpaceRequirement other) {
        return new SpaceRequirement(
                bytes + other.bytes, metadataBytes + other.metadataBytes, cutBytes + other.cutBytes);
    }

    /** Returns the difference, of which no part is negative. */
    public SpaceRequirement minus(SpaceRequirement other) {
        return new SpaceRequirement(
                Math.max(0, bytes - other.bytes),
                Math.max(0, metadataBytes - other.metadataBytes),
                Math.max(0, cutBytes - other.cutBytes));
    }
}

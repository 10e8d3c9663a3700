package io.spirula.osd.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.pg.SnapSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads the snapshots for which an object has clones from its attribute {@link SnapSet#ATTRIBUTE}. */
public final class SnapSetCloneDecoder {
    private static final int EMPTY_BYTES = SnapSet.CODEC.toBytes(SnapSet.EMPTY).size();

    /** The bytes of an encoded snap set before its snapshots: the header, the sequence and a flag. */
    private static final int BEFORE_SNAPS = 6 + 8 + 1;

    private SnapSetCloneDecoder() {}

    /**
     * Returns the snapshots for which an encoded SnapSet has clones; an empty set if the attribute is null or cannot be
     * decoded.
     */
    public static Set<Long> of(@Nullable Bytes attribute) {
        if (attribute == null || attribute.size() <= EMPTY_BYTES) {
            return Set.of();
        }
        return SnapSet.read(attribute).clonedSnaps();
    }

    /**
     * Returns whether two encoded SnapSets have clones for the same snapshots. Skips the clone overlaps, which are all
     * that most writes change.
     */
    public static boolean areSame(@Nullable Bytes one, @Nullable Bytes other) {
        boolean neither = (one == null || one.size() <= EMPTY_BYTES) && (other == null || other.size() <= EMPTY_BYTES);
        try {
            return neither || one != null && other != null && behindRanges(one).equals(behindRanges(other));
        } catch (MalformedInput e) {
            return false;
        }
    }

    /** Returns the part of an encoded SnapSet after the clone overlaps, which holds each clone's size and snapshots. */
    private static Bytes behindRanges(Bytes attribute) {
        Decoder in = new Decoder(attribute).skip(BEFORE_SNAPS);
        in.skip(8 * in.count(8)); // the snapshots
        in.skip(8 * in.count(8)); // the clones
        for (int left = in.count(12); left > 0; left--) {
            in.skip(8);
            in.skip(16 * in.count(16));
        }
        return in.rest();
    }
}

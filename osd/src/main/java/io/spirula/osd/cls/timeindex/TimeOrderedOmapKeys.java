package io.spirula.osd.cls.timeindex;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.OmapPage;
import java.time.Instant;
import java.util.Locale;
import java.util.function.Predicate;

/**
 * Builds and lists omap keys that begin with a timestamp, so that they sort by time. The object classes
 * {@code timeindex} and {@code log} both use such keys.
 */
public final class TimeOrderedOmapKeys {
    /** The prefix of all time-ordered omap keys of cls_log and cls_timeindex. */
    public static final Bytes PREFIX = Bytes.of("1_");

    /** The maximum number of omap entries that one call lists or trims. */
    public static final int MOST_ENTRIES = 1000;

    private static final int NANOS_PER_MICRO = 1000;

    private TimeOrderedOmapKeys() {}

    /**
     * A request to list the entries of a time range. Ceph: cls_log_list_op, cls_timeindex_list_op.
     *
     * @param marker the key after which the list starts; if it is empty, the list starts at {@code from}
     * @param to the time before which the list ends, unless it is before {@code from}
     */
    public record ListRequest(Instant from, Bytes marker, Instant to, int max) {
        public static ListRequest decode(Decoder in) {
            return in.struct(1, (body, version) -> new ListRequest(body.time(), body.bytes(), body.time(), body.i32()));
        }

        /**
         * Reads up to {@code most} omap entries from the marker or start time on. The caller must cut off entries past
         * the end time.
         */
        public OmapPage read(ClassMethodContext object, int most) {
            return object.omap(marker.isEmpty() ? of(from) : marker, PREFIX, Math.min(most, MOST_ENTRIES));
        }

        /** Returns a predicate that accepts the omap keys at or after the listing's end time. */
        public Predicate<Bytes> ends() {
            Bytes end = of(to);
            return key -> !to.isBefore(from) && compare(key, end) >= 0;
        }
    }

    /** Returns the omap key prefix for a timestamp, with microsecond precision. */
    public static Bytes of(Instant time) {
        return Bytes.of(
                String.format(Locale.ROOT, "1_%010d.%06d_", time.getEpochSecond(), time.getNano() / NANOS_PER_MICRO));
    }

    /** Compares a key, truncated to the length of {@code bound}, with {@code bound}. */
    public static int compare(Bytes key, Bytes bound) {
        return key.slice(0, Math.min(key.size(), bound.size())).compareTo(bound);
    }
}

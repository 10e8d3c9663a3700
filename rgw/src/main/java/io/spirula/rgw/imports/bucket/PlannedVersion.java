package io.spirula.rgw.imports.bucket;

import io.spirula.rgw.storage.ObjectVersion;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A version of the source, with its place in the bucket index.
 *
 * @param stored the version that has the same id here, or null
 * @param order the sort key that the version has or will get here; newer versions have lower ones
 */
record PlannedVersion(SourceVersion source, @Nullable ObjectVersion stored, String order) {
    /** The lowest bits of a sort key come from the version's id, so that different versions rarely get the same key. */
    private static final int ID_BITS = 12;

    private static final long RUN_MICROS_MAX = (1L << (Long.SIZE - ID_BITS)) - 1;

    /**
     * Gives sort keys to consecutive versions of a key, so that they have the source's order even if their times are
     * equal or run backwards. A sort key comes from the version's time, and then from the start of the run, unless that
     * would put it on the wrong side of a neighbour.
     *
     * @param versions the versions from the newest on
     * @param stored the versions that have the same ids here
     * @param newer the sort key of the version before the first one; null if there is none
     */
    static List<PlannedVersion> of(
            List<SourceVersion> versions,
            Map<SourceVersion, ObjectVersion> stored,
            @Nullable String newer,
            Instant run) {
        BigInteger[] wanted = new BigInteger[versions.size()];
        BigInteger limit = BigInteger.ONE.shiftLeft(2 * Long.SIZE);
        for (int i = versions.size() - 1; i >= 0; i--) {
            SourceVersion version = versions.get(i);
            ObjectVersion here = stored.get(version);
            if (here != null && here.isImported()) {
                limit = limit.min(position(here.order()));
            }
            if (!version.isCopiedAs(here)) {
                limit = limit.subtract(BigInteger.ONE);
            }
            wanted[i] = limit.min(BigInteger.valueOf(Long.MAX_VALUE - micros(version.modified()))
                    .shiftLeft(Long.SIZE - ID_BITS)
                    .add(BigInteger.valueOf(RUN_MICROS_MAX - micros(run))));
        }
        List<PlannedVersion> planned = new ArrayList<>();
        String last = newer;
        for (SourceVersion version : versions) {
            ObjectVersion here = stored.get(version);
            BigInteger place = wanted[planned.size()].max(
                    last == null ? BigInteger.ZERO : position(last).add(BigInteger.ONE));
            last = here != null && version.isCopiedAs(here) ? here.order() : order(place, version);
            planned.add(new PlannedVersion(version, here, last));
        }
        return planned;
    }

    private static long micros(Instant time) {
        return TimeUnit.MICROSECONDS.convert(Duration.between(Instant.EPOCH, time));
    }

    private static BigInteger position(String order) {
        return new BigInteger(order, 16).shiftRight(ID_BITS);
    }

    private static String order(BigInteger position, SourceVersion version) {
        long low = position.longValue() << ID_BITS | Math.floorMod(version.id().hashCode(), 1 << ID_BITS);
        return HexFormat.of()
                        .toHexDigits(position.shiftRight(Long.SIZE - ID_BITS).longValue())
                + HexFormat.of().toHexDigits(low);
    }
}

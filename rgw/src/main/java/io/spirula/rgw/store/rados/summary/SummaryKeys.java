package io.spirula.rgw.store.rados.summary;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardOmapStore.PageRequest;
import io.spirula.rgw.store.rados.omap.ShardWrite;
import java.util.List;

/**
 * The omap keys of a table's summary. A shard's keys contain the end of its range, so that a listing from any row on
 * begins with the shard of that row.
 */
public final class SummaryKeys {
    static final Bytes HEADER = Bytes.of("\0th");
    static final Bytes RECORDS = Bytes.of("\0tr");
    static final Bytes ANNOUNCEMENTS = Bytes.of("\0u");
    static final Bytes WRITERS = Bytes.of("\0w");

    /** The {@link #bound} that follows all rows. */
    static final Bytes LAST_BOUND = Bytes.wrap(new byte[] {2});

    private static final Bytes START = Bytes.of("\0t");
    private static final Bytes HINTS = Bytes.of("\0ts");
    private static final byte FINITE = 1;

    private SummaryKeys() {}

    /** Adds the removal of the summary to a write. Announcements and registrations stay, for writes in flight. */
    public static ShardWrite removeSummary(ShardWrite write) {
        return write.removeRange(START, ANNOUNCEMENTS);
    }

    static PageRequest headerRequest() {
        return new PageRequest(START, HEADER, 1);
    }

    /** Returns a row as the bound of a range. Bounds sort like their rows. */
    static Bytes bound(Bytes row) {
        return OmapKeys.of(FINITE, row, Bytes.EMPTY);
    }

    /** Returns a value that sorts just before the bound of a row. */
    static Bytes beforeBound(Bytes row) {
        return OmapKeys.before(FINITE, row, Bytes.EMPTY);
    }

    /** Returns the prefix of the hints, which name the shards with entries of a section. */
    static Bytes hints(byte section) {
        return join(HINTS, Bytes.wrap(new byte[] {section}));
    }

    static Bytes announcement(Bytes row, Bytes name) {
        return join(ANNOUNCEMENTS, OmapKeys.of(FINITE, row, name));
    }

    static Bytes announcedRow(Bytes key) {
        return OmapKeys.row(suffix(key, ANNOUNCEMENTS)).compact();
    }

    static PageRequest after(Bytes prefix, Bytes suffix, int max) {
        return new PageRequest(join(prefix, suffix), prefix, max);
    }

    static Bytes join(Bytes prefix, Bytes suffix) {
        return Bytes.concat(List.of(prefix, suffix));
    }

    static Bytes suffix(Bytes key, Bytes prefix) {
        return key.slice(prefix.size(), key.size() - prefix.size());
    }
}

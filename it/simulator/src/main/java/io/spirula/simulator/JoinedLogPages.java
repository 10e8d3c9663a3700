package io.spirula.simulator;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.pglog.PgLog;
import io.spirula.osd.store.LogPage;
import io.spirula.osd.store.extent.OmapWriter;
import io.spirula.osd.store.kv.ColumnFamily;
import java.util.SortedMap;
import java.util.TreeMap;

/** Compares the PG logs of the real store, which joins their pages, with those of the model, which does not. */
final class JoinedLogPages {
    private JoinedLogPages() {}

    static boolean occurIn(ObjectId object) {
        return OmapWriter.family(object) == ColumnFamily.PGLOG;
    }

    /**
     * Returns the real omap of an object, with each correctly joined page replaced by the model's pages. The first page
     * may begin with entries that the model has removed.
     */
    static SortedMap<Bytes, Bytes> split(ObjectId object, SortedMap<Bytes, Bytes> real, SortedMap<Bytes, Bytes> model) {
        if (!occurIn(object)) {
            return real;
        }
        SortedMap<Bytes, Bytes> all = new TreeMap<>(real);
        TreeMap<Bytes, Bytes> left = new TreeMap<>(pages(model));
        boolean isFirst = true;
        for (var page : pages(real).entrySet()) {
            SortedMap<Bytes, Bytes> parts = left.headMap(page.getKey(), true);
            if (parts.containsKey(page.getKey()) && isJoined(LogPage.decode(page.getValue()), parts, isFirst)) {
                all.putAll(parts);
            }
            parts.clear();
            isFirst = false;
        }
        return all;
    }

    private static SortedMap<Bytes, Bytes> pages(SortedMap<Bytes, Bytes> omap) {
        return omap.subMap(PgLog.key(EVersion.ZERO), PgLog.key(EVersion.MAX));
    }

    private static boolean isJoined(LogPage page, SortedMap<Bytes, Bytes> parts, boolean mayHaveOlder) {
        Bytes entries = Bytes.concat(parts.values().stream()
                .map(part -> LogPage.decode(part).entries())
                .toList());
        int older = mayHaveOlder ? Math.max(0, page.entries().size() - entries.size()) : 0;
        return page.entries().slice(older, page.entries().size() - older).equals(entries)
                && page.summary()
                        .equals(LogPage.decode(parts.lastEntry().getValue()).summary());
    }
}

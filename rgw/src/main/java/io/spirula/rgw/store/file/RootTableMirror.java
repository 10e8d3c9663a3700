package io.spirula.rgw.store.file;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.repair.KeyValueSalvager.LostKeyRange;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.store.TableSection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a second copy of the table with users, buckets and policies, which all objects depend on. The copy sorts
 * before all bucket indexes and the table after them, so that one damaged block does not hold both. The usage log has
 * no copy.
 */
final class RootTableMirror {
    static final TableKeys ROOT = new TableKeys(GatewayMetadata.ROOT);

    private static final Bytes PREFIX = Bytes.zeros(1);
    private static final Bytes FIRST = prefixed(ROOT.table());
    private static final Bytes USAGE_LOG = ROOT.sectionStart(TableSection.LOG);

    private RootTableMirror() {}

    /** Returns the key of a key's copy, or null if it has none. */
    static @Nullable Bytes copyOf(Bytes key) {
        return key.startsWith(ROOT.table()) && !key.startsWith(USAGE_LOG) ? prefixed(key) : null;
    }

    /** Returns the key whose copy has this key, or the same key if it belongs to no copy. */
    static Bytes original(Bytes key) {
        return key.startsWith(FIRST) ? key.slice(PREFIX.size(), key.size() - PREFIX.size()) : key;
    }

    /** Returns whether an entry may be lost both in the table and in its copy. */
    static boolean isLostTwice(List<LostKeyRange> gaps) {
        return gaps.stream().filter(ROOT::overlaps).anyMatch(gap -> {
            Bytes first = Bytes.wrap(gap.first());
            Bytes end = Bytes.concat(List.of(Bytes.wrap(gap.last()), Bytes.zeros(1)));
            byte[] from = (first.startsWith(ROOT.table()) ? prefixed(first) : FIRST).toArray();
            byte[] to =
                    prefixed(end.startsWith(ROOT.table()) ? end : ROOT.end()).toArray();
            return gaps.stream().anyMatch(other -> other.overlaps(from, to));
        });
    }

    private static Bytes prefixed(Bytes key) {
        return Bytes.concat(List.of(PREFIX, key));
    }
}

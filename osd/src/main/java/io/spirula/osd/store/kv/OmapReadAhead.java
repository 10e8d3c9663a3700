package io.spirula.osd.store.kv;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.LruMap;
import io.spirula.osd.store.ObjectStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Read-ahead for clients that list a large omap in long pages: a worker thread reads the next page while the client
 * processes the previous one. A change of the omap drops the prefetched entries. Only the reactor may call the methods.
 */
public final class OmapReadAhead {
    /** The number of entries from which a page of an omap listing counts as long enough for read-ahead. */
    private static final int LONG_PAGE = 256;

    private static final int MAX_LISTINGS = 8;
    private static final int MAX_PAGE_BYTES = 1 << 20;

    /** Passes the pairs of an omap from a key on to a visitor, until that returns false. */
    public interface OmapEntrySource {
        void visit(Bytes first, BiPredicate<Bytes, Bytes> visitor);
    }

    private record Pair(Bytes key, Bytes value) {}

    private static final class ClientListingState {
        /**
         * The smallest key that the client's next listing request may ask for. Some clients start a request at the last
         * key of the previous reply.
         */
        private final Bytes next;

        /** The greatest start key for which a request counts as the continuation of this listing. */
        private final Bytes latest;

        /** The omap entries from {@link #next} on that have been read ahead. */
        private volatile List<Pair> pairs = List.of();

        ClientListingState(Bytes next, Bytes latest) {
            this.next = next;
            this.latest = latest;
        }

        boolean continuesAt(Bytes key) {
            return next.compareTo(key) <= 0 && key.compareTo(latest) <= 0;
        }
    }

    private final Executor readers;
    private final Map<Long, ClientListingState> listings = new LruMap<>(MAX_LISTINGS);

    public OmapReadAhead(Executor readers) {
        this.readers = readers;
    }

    /** Drops the read-ahead of an object's omap. Must be called before that omap changes. */
    public void changes(long object) {
        listings.remove(object);
    }

    /**
     * Visits one page of an omap listing, from the entries that were read ahead if possible. Both sources must see all
     * changes of the omap.
     *
     * @param here reads on the reactor
     * @param elsewhere reads on any thread. It ends early instead of throwing an exception.
     */
    public void visit(
            long object,
            Bytes first,
            OmapEntrySource here,
            OmapEntrySource elsewhere,
            BiPredicate<Bytes, Bytes> visitor) {
        ClientListingState known = listings.get(object);
        boolean continues = known != null && known.continuesAt(first);
        TrackingVisitor page = new TrackingVisitor(visitor);
        if (known != null && continues) {
            for (Pair pair : known.pairs) {
                if ((page.count > 0 || pair.key.compareTo(first) >= 0) && !page.test(pair.key, pair.value)) {
                    break;
                }
            }
        }
        if (page.stop == null) {
            here.visit(page.last == null ? first : ObjectStore.keyAfter(page.last), page);
        }
        if (page.count >= LONG_PAGE && page.stop != null && page.last != null) {
            ClientListingState listing = new ClientListingState(page.last, ObjectStore.keyAfter(page.stop));
            listings.put(object, listing);
            if (continues) {
                readers.execute(() -> listing.pairs = read(elsewhere, listing.next, page.count + 2));
            }
        } else if (continues) {
            listings.remove(object);
        }
    }

    private static List<Pair> read(OmapEntrySource source, Bytes first, int count) {
        List<Pair> pairs = new ArrayList<>(count);
        long[] bytes = {0};
        source.visit(first, (key, value) -> {
            bytes[0] += key.size() + value.size();
            return bytes[0] <= MAX_PAGE_BYTES && pairs.add(new Pair(key, value)) && pairs.size() < count;
        });
        return pairs;
    }

    /**
     * Wraps the visitor of an omap listing, to count the entries and to record the key at which the visitor stops. The
     * client's next request is expected to start at or just after that key.
     */
    private static final class TrackingVisitor implements BiPredicate<Bytes, Bytes> {
        private final BiPredicate<Bytes, Bytes> visitor;
        private @Nullable Bytes last;
        private int count;
        private @Nullable Bytes stop;

        TrackingVisitor(BiPredicate<Bytes, Bytes> visitor) {
            this.visitor = visitor;
        }

        @Override
        public boolean test(Bytes key, Bytes value) {
            count++;
            if (!visitor.test(key, value)) {
                stop = key;
                return false;
            }
            last = key;
            return true;
        }
    }
}

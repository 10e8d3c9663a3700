package io.spirula.osd.op;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethodHelpers;
import io.spirula.osd.cls.OmapPage;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.OmapPairs;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes the operations that read an object's omap. The last byte of a listing is 1 if there are more entries. As in
 * Ceph, a listing from the start omits the entry whose key is empty.
 */
final class OmapReadOps {
    /** The size in bytes at which a page of an omap listing ends, even if osd_max_omap_bytes_per_request is higher. */
    static final int MAX_PAGE_BYTES = 32 << 20;

    private OmapReadOps() {}

    static int keys(OpExecution x, ObjectOp op) {
        Decoder in = new Decoder(op.input());
        Bytes after = in.bytes();
        return list(x, after, in.u64(), Bytes.EMPTY, false);
    }

    static int values(OpExecution x, ObjectOp op) {
        Decoder in = new Decoder(op.input());
        Bytes after = in.bytes();
        long max = in.u64();
        return list(x, after, max, in.bytes(), true);
    }

    private static int list(OpExecution x, Bytes after, long max, Bytes prefix, boolean withValues) {
        List<Bytes> texts = new ArrayList<>();
        BoundedOmapVisitor listing = new BoundedOmapVisitor(x, prefix, max, withValues, (key, value) -> {
            texts.add(key);
            if (withValues) {
                texts.add(value);
            }
        });
        listing.run(after);
        Encoder out = new Encoder(Math.toIntExact(Integer.BYTES + listing.bytes + 1)).u32(listing.count);
        for (Bytes text : texts) {
            out.bytes(text);
        }
        return x.answer(out.bool(listing.more).toBytes());
    }

    /** Returns the next omap entries whose keys start with {@code prefix}, up to the limits of one operation. */
    static OmapPage page(OpExecution x, Bytes after, Bytes prefix, long max) {
        TreeMap<Bytes, Bytes> pairs = new TreeMap<>();
        BoundedOmapVisitor listing = new BoundedOmapVisitor(x, prefix, max, true, pairs::put);
        listing.run(after);
        return new OmapPage(pairs, listing.more);
    }

    /** Passes the omap entries with a key prefix to a callback, up to the limits of one op. */
    private static final class BoundedOmapVisitor {
        private final OpExecution x;
        private final Bytes prefix;
        private final long maxCount;
        private final boolean withValues;
        private final BiConsumer<Bytes, Bytes> found;
        private final long maxBytes;
        private final long maxReadBytes;
        private long bytes;

        /** The bytes of omap values that were read but are not returned, as in a listing of keys only. */
        private long skippedBytes;

        private int count;
        private boolean more;

        BoundedOmapVisitor(OpExecution x, Bytes prefix, long max, boolean withValues, BiConsumer<Bytes, Bytes> found) {
            OpLimits limits = x.limits();
            this.x = x;
            this.prefix = prefix;
            this.withValues = withValues;
            this.found = found;
            maxCount = max < 0 ? limits.maxOmapEntries() : Math.min(max, limits.maxOmapEntries());
            maxReadBytes = Math.min(MAX_PAGE_BYTES, limits.maxRequestBytes() / 4);
            maxBytes = Math.min(limits.maxOmapBytes(), maxReadBytes);
        }

        /** Lists the omap entries whose keys are greater than {@code after}. */
        void run(Bytes after) {
            if (x.state.hasOmap()) {
                Bytes first = prefix.compareTo(after) > 0 ? prefix : ObjectStore.keyAfter(after);
                x.store().visitOmap(x.collection(), x.id(), first, this::visit);
                x.budget.cost.work(skippedBytes);
            }
        }

        private boolean visit(Bytes key, Bytes value) {
            boolean matches = key.startsWith(prefix);
            if (!matches || count >= maxCount || bytes >= maxBytes || skippedBytes >= maxReadBytes) {
                skippedBytes += value.size();
                more = matches;
                return false;
            }
            count++;
            skippedBytes += withValues ? 0 : value.size();
            bytes += 4L + key.size() + (withValues ? 4L + value.size() : 0);
            found.accept(key, value);
            return true;
        }
    }

    static int valuesByKeys(OpExecution x, ObjectOp op) {
        return x.inSteps(new OmapLookup<>(x, op.input(), _ -> Bytes.EMPTY, new OmapLookup.ValueVisitor<>() {
            private final SortedMap<Bytes, Bytes> found = new TreeMap<>();

            @Override
            public void visit(Bytes key, Bytes nothing, @Nullable Bytes value) {
                if (value != null) {
                    found.put(key, value);
                }
            }

            @Override
            public int finish() {
                return x.answer(OmapPairs.of(found).encoded());
            }
        }));
    }

    /** Returns the maximum total bytes of omap values that one op may look up. */
    static long maxValueBytes(OpExecution x) {
        return x.limits().maxRequestBytes() / 2;
    }

    /**
     * Returns the omap entries with the given keys, omitting missing ones.
     *
     * @throws io.spirula.osd.cls.ClassMethodException with EMSGSIZE if the values are too large in total
     */
    static SortedMap<Bytes, Bytes> find(OpExecution x, Collection<Bytes> keys) {
        long max = maxValueBytes(x);
        SortedMap<Bytes, Bytes> found = x.store().omapValues(x.collection(), x.id(), keys, max);
        long bytes = OpResourceBudget.size(found.values());
        x.budget.cost.work(bytes);
        ClassMethodHelpers.require(bytes <= max, Errno.EMSGSIZE);
        return found;
    }

    static int header(OpExecution x) {
        return x.state.hasOmap() ? x.answer(x.store().omapHeader(x.collection(), x.id())) : 0;
    }
}

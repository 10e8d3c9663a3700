package io.spirula.osd.store.space;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.kv.ChecksummedValues;
import io.spirula.osd.store.kv.ColumnFamily;
import io.spirula.osd.store.kv.KeyValueBatch;
import io.spirula.osd.store.kv.KeyValueDatabase;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the block allocator's records in the column family {@link ColumnFamily#SPACE}: pages of block reference
 * counts, and summaries of regions (runs of pages). Pages and regions without a used block have no record.
 *
 * <pre>
 * 'p', page    a {@link RefcountPage}
 * 'r', region  u32 used blocks, u16 at least the length of its longest free run, u8 whether it is for small writes
 * </pre>
 */
public final class AllocatorRecordCodec {
    private static final byte PAGE = 'p';
    private static final byte REGION = 'r';

    /**
     * The in-memory summary of an allocator region: its used blocks, an upper bound of its longest free run, and
     * whether it is set aside for {@linkplain BlockAllocator#takeHome small writes}.
     */
    public record RegionSummary(int used, int longestFree, boolean hasHomes) {
        public static final RegionSummary FREE = new RegionSummary(0, RefcountPage.BLOCKS, false);
    }

    private AllocatorRecordCodec() {}

    private static byte[] key(byte kind, long number) {
        return ByteBuffer.allocate(1 + Long.BYTES).put(kind).putLong(number).array();
    }

    static byte[] pageKey(long page) {
        return key(PAGE, page);
    }

    /** Returns the number of the page or region in a key. */
    static long number(byte[] key) {
        return ByteBuffer.wrap(key).getLong(1);
    }

    /**
     * Decodes a stored reference count page. A null value stands for a page whose blocks are all free.
     *
     * @throws StoreException of kind DAMAGED if the checksum is wrong
     */
    static RefcountPage page(long page, byte @Nullable [] value) {
        return value == null
                ? RefcountPage.FREE
                : RefcountPage.decode(ChecksummedValues.checked(value, "page " + page));
    }

    public static void put(long page, RefcountPage counts, KeyValueBatch batch) {
        if (counts.used() == 0) {
            batch.delete(ColumnFamily.SPACE, pageKey(page));
        } else {
            batch.putChecked(ColumnFamily.SPACE, pageKey(page), counts.encode());
        }
    }

    public static void put(int region, RegionSummary summary, KeyValueBatch batch) {
        if (summary.used == 0) {
            batch.delete(ColumnFamily.SPACE, key(REGION, region));
        } else {
            Encoder out =
                    new Encoder(8).u32(summary.used).u16(summary.longestFree).bool(summary.hasHomes);
            batch.putChecked(ColumnFamily.SPACE, key(REGION, region), out.toBytes());
        }
    }

    /** Returns the summary of a region's pages. */
    public static RegionSummary summarize(List<RefcountPage> pages, boolean hasHomes) {
        return new RegionSummary(
                pages.stream().mapToInt(RefcountPage::used).sum(),
                pages.stream().mapToInt(RefcountPage::longestFree).max().orElse(0),
                hasHomes);
    }

    /** Passes all stored regions to {@code visitor}; null for a damaged one. */
    public static void eachRegion(KeyValueDatabase db, BiConsumer<Integer, @Nullable RegionSummary> visitor) {
        db.forEach(ColumnFamily.SPACE, key(REGION, 0), key(REGION, Long.MAX_VALUE), (key, value) -> {
            Decoder in = new Decoder(Bytes.wrap(value));
            boolean isSound = ChecksummedValues.hasRightChecksum(value);
            visitor.accept((int) number(key), isSound ? new RegionSummary(in.i32(), in.u16(), in.bool()) : null);
        });
    }

    /** Passes the stored pages from {@code first} up to {@code end} to {@code visitor}; null for a damaged one. */
    public static void eachPage(
            KeyValueDatabase db, long first, long end, BiConsumer<Long, @Nullable RefcountPage> visitor) {
        db.forEach(
                ColumnFamily.SPACE,
                pageKey(first),
                pageKey(end),
                (key, value) -> visitor.accept(
                        number(key), ChecksummedValues.hasRightChecksum(value) ? page(number(key), value) : null));
    }
}

package io.spirula.osd.store.space;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.kv.Batch;
import io.spirula.osd.store.kv.CheckedValues;
import io.spirula.osd.store.kv.Family;
import io.spirula.osd.store.kv.KeyValueDatabase;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The keys and values of the family {@link Family#SPACE}. Pages and regions without a used block have no key.
 *
 * <pre>
 * 'p', page    a {@link CountPage}
 * 'r', region  u32 used blocks, u16 at least the length of its longest free run, u8 whether it has homes
 * </pre>
 */
public final class SpaceRecords {
    private static final byte PAGE = 'p';
    private static final byte REGION = 'r';

    /**
     * The in-memory summary of an allocator region: its used blocks, an upper bound of its longest free run, and
     * whether it is set aside for {@linkplain BlockSpace#takeHome small writes}.
     */
    public record Region(int used, int longestFree, boolean hasHomes) {
        public static final Region FREE = new Region(0, CountPage.BLOCKS, false);
    }

    private SpaceRecords() {}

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
    static CountPage page(long page, byte @Nullable [] value) {
        return value == null ? CountPage.FREE : CountPage.decode(CheckedValues.checked(value, "page " + page));
    }

    public static void put(long page, CountPage counts, Batch batch) {
        if (counts.used() == 0) {
            batch.delete(Family.SPACE, pageKey(page));
        } else {
            batch.putChecked(Family.SPACE, pageKey(page), counts.encode());
        }
    }

    public static void put(int region, Region summary, Batch batch) {
        if (summary.used == 0) {
            batch.delete(Family.SPACE, key(REGION, region));
        } else {
            Encoder out =
                    new Encoder(8).u32(summary.used).u16(summary.longestFree).bool(summary.hasHomes);
            batch.putChecked(Family.SPACE, key(REGION, region), out.toBytes());
        }
    }

    /** Returns the summary of a region's pages. */
    public static Region summarize(List<CountPage> pages, boolean hasHomes) {
        return new Region(
                pages.stream().mapToInt(CountPage::used).sum(),
                pages.stream().mapToInt(CountPage::longestFree).max().orElse(0),
                hasHomes);
    }

    /** Passes all stored regions to {@code visitor}; null for a damaged one. */
    public static void eachRegion(KeyValueDatabase db, BiConsumer<Integer, @Nullable Region> visitor) {
        db.forEach(Family.SPACE, key(REGION, 0), key(REGION, Long.MAX_VALUE), (key, value) -> {
            Decoder in = new Decoder(Bytes.wrap(value));
            boolean isSound = CheckedValues.hasRightChecksum(value);
            visitor.accept((int) number(key), isSound ? new Region(in.i32(), in.u16(), in.bool()) : null);
        });
    }

    /** Passes the stored pages from {@code first} up to {@code end} to {@code visitor}; null for a damaged one. */
    public static void eachPage(
            KeyValueDatabase db, long first, long end, BiConsumer<Long, @Nullable CountPage> visitor) {
        db.forEach(
                Family.SPACE,
                pageKey(first),
                pageKey(end),
                (key, value) -> visitor.accept(
                        number(key), CheckedValues.hasRightChecksum(value) ? page(number(key), value) : null));
    }
}

package io.spirula.osd.store.extent;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.types.IntervalSet;
import io.spirula.osd.store.EncodedAttributes;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.kv.ChecksummedValues;
import io.spirula.osd.store.kv.ColumnFamily;
import io.spirula.osd.store.kv.KeyValueBatch;
import io.spirula.osd.store.kv.PackedOmapDescriptor;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of an object, like BlueStore's onode: its size, its attributes, and its number, which prefixes the keys
 * of its omap and extents. For the data, the onode has one of three things: up to {@link #SMALL_BYTES} of inline data,
 * the extents of the first 256 KiB, or a list of separately stored {@linkplain ExtentMapShard extent map shards}.
 */
public final class Onode {
    /**
     * The maximum object size in bytes whose data is stored inline in the onode, because a block would be mostly empty.
     */
    static final int SMALL_BYTES = BlockFile.BLOCK / 2;

    /**
     * The number of low bits of an object number that count objects in creation order. The high bits hold the pool, so
     * that a pool's omaps form one key range whose size the database can estimate.
     */
    private static final int SERIAL_BITS = 42;

    private static final long POOL_MASK = (1 << 21) - 1;

    // The flags of the encoding, most of which say that an optional field follows.
    /**
     * The bytes of attributes that an object may have without being charged. They cover the OSD's own attributes, so
     * that ordinary writes do not change the totals.
     */
    private static final int FREE_ATTRIBUTE_BYTES = 1 << 10;

    private static final int OMAP = 1;
    private static final int DAMAGED_OMAP = 1 << 1;
    private static final int CLONED = 1 << 2;
    private static final int PAGES = 1 << 3;
    private static final int HINT = 1 << 4;
    private static final int SMALL = 1 << 5;
    private static final int INLINE = 1 << 6;
    private static final int SHARDS = 1 << 7;
    private static final int HOLES = 1 << 8;

    /** The largest number of holes in an onode, so that scattered small writes do not make it long. */
    private static final int MAX_HOLES = 64;

    /**
     * The maximum size in bytes of an encoded onode whose data and omap header are decoded as slices, not copies. A
     * slice keeps the whole encoding in memory.
     */
    private static final int SLICED_BYTES_MAX = 4096;

    private static final BitSet NO_SHARDS = new BitSet(0);

    public final long number;
    private EncodedAttributes attributes = EncodedAttributes.EMPTY;
    /** The attributes while a transaction changes some of them, so that they are encoded only once; or null. */
    private @Nullable TreeMap<Bytes, Bytes> editedAttributes;

    long size;
    public boolean hasOmap;

    /** Whether the omap is an incomplete copy of a damaged one. Reads of it fail until it is cleared. */
    public boolean isOmapDamaged;

    Bytes omapHeader = Bytes.EMPTY;
    PackedOmapDescriptor pages = PackedOmapDescriptor.NONE;
    int allocHintFlags;

    /** Whether blocks may be shared with other objects. Only then does an overwrite need their reference counts. */
    boolean isCloned;

    /** The number of blocks that have an extent. */
    int blocks;

    /** The inline data of a small object without extents. The rest of its first block reads as zeros. */
    Bytes inlineData = Bytes.EMPTY;

    /** The extent map, while it has only its first shard and is stored inline in the onode. */
    ExtentMapShard inline = ExtentMapShard.EMPTY;

    /**
     * The indexes of the extent map shards that are stored under their own keys. Copies of the onode share the set, so
     * it is never modified.
     */
    private BitSet shards = NO_SHARDS;

    /**
     * The byte ranges within allocated blocks that were never written or were zeroed, including those past the object's
     * end.
     */
    private IntervalSet holes = IntervalSet.EMPTY;

    public Onode(long number) {
        this.number = number;
    }

    /** Returns the lowest object number of a pool. Temporary objects count for the pool that they will be moved to. */
    public static long firstNumber(long pool) {
        return (pool + 1 & POOL_MASK) << SERIAL_BITS;
    }

    /** Returns the pool for which an object number counts. */
    public static long poolOf(long number) {
        return (number >>> SERIAL_BITS) - 1;
    }

    public static long endNumber(long pool) {
        return firstNumber(pool) + (1L << SERIAL_BITS) - 1;
    }

    /**
     * Returns the serial part of an object number: the low bits, without the pool, which give the order in which
     * objects were created.
     */
    static long serial(long number) {
        return number & (1L << SERIAL_BITS) - 1;
    }

    /** Returns the database key prefixes of this object's extent map shards, omap entries and omap pages. */
    public LongStream numbers() {
        return pages.number() == 0 ? LongStream.of(number) : LongStream.of(number, pages.number());
    }

    /** Returns the database key prefixes of the omap's individual entries and of its pages; empty without an omap. */
    public long[] omapNumbers() {
        return hasOmap ? numbers().toArray() : new long[0];
    }

    public EncodedAttributes attributes() {
        if (editedAttributes != null) {
            attributes = EncodedAttributes.of(editedAttributes);
            editedAttributes = null;
        }
        return attributes;
    }

    /** Returns the value of an attribute, or null if there is none. */
    public @Nullable Bytes attribute(Bytes name) {
        return editedAttributes != null ? editedAttributes.get(name) : attributes.get(name);
    }

    void setAttributes(EncodedAttributes some) {
        if (editedAttributes == null && some.hasAllNamesOf(attributes)) {
            attributes = some;
        } else {
            editAttributes().putAll(some.toMap());
        }
    }

    /** Returns the attributes as a map that the caller may change until it calls another method. */
    Map<Bytes, Bytes> editAttributes() {
        if (editedAttributes == null) {
            editedAttributes = attributes.toMap();
        }
        return editedAttributes;
    }

    boolean hasShardKeys() {
        return !shards.isEmpty();
    }

    boolean hasShardKey(int index) {
        return shards.get(index);
    }

    void shardKey(int index, boolean exists) {
        if (shards.get(index) != exists) {
            shards = (BitSet) shards.clone();
            shards.set(index, exists);
        }
    }

    /**
     * Returns the indexes of the extent map shards that may have extents within the blocks {@code from} to {@code to}.
     */
    List<Integer> shardsWithin(int from, int to) {
        if (!hasShardKeys()) {
            return from < Math.min(to, ExtentMapShard.BLOCKS) && !inline.isEmpty() ? List.of(0) : List.of();
        }
        List<Integer> some = new ArrayList<>();
        for (int index = shards.nextSetBit(from / ExtentMapShard.BLOCKS);
                index >= 0 && from < to && index * ExtentMapShard.BLOCKS < to;
                index = shards.nextSetBit(index + 1)) {
            some.add(index);
        }
        return some;
    }

    IntervalSet holes() {
        return holes;
    }

    /**
     * Sets the object's holes: the unwritten byte ranges within its allocated blocks. If there are too many, the
     * shortest are dropped and count as written zeros.
     */
    void holes(IntervalSet all) {
        IntervalSet some = all;
        while (some.ranges().size() > MAX_HOLES) {
            Map.Entry<Long, Long> shortest = Collections.min(some.ranges().entrySet(), Map.Entry.comparingByValue());
            some = some.minus(shortest.getKey(), shortest.getValue());
        }
        holes = some;
    }

    /** Returns the number of bytes that were written and not zeroed since. */
    long storedBytes() {
        return (inlineData.isEmpty() ? blocks : 1L) * BlockFile.BLOCK - (holes.isEmpty() ? 0 : holes.size());
    }

    /** Returns whether the object has an omap and nothing else. */
    boolean isOmapOnly() {
        return hasOmap && size == 0 && attributes().size() == 0 && omapHeader.isEmpty();
    }

    /** Returns a copy that can be changed without an effect on this onode. */
    Onode copy(long newNumber) {
        Onode copy = new Onode(newNumber);
        copy.attributes = attributes();
        copy.size = size;
        copy.hasOmap = hasOmap;
        copy.isOmapDamaged = isOmapDamaged;
        copy.omapHeader = omapHeader;
        copy.pages = pages;
        copy.allocHintFlags = allocHintFlags;
        copy.isCloned = isCloned;
        copy.blocks = blocks;
        copy.inlineData = inlineData;
        copy.inline = inline;
        copy.shards = shards;
        copy.holes = holes;
        return copy;
    }

    private int flags() {
        return (hasOmap ? OMAP : 0)
                | (isOmapDamaged ? DAMAGED_OMAP : 0)
                | (isCloned ? CLONED : 0)
                | (pages.number() != 0 ? PAGES : 0)
                | (allocHintFlags != 0 ? HINT : 0)
                | (!inlineData.isEmpty() ? SMALL : 0)
                | (!inline.isEmpty() ? INLINE : 0)
                | (hasShardKeys() ? SHARDS : 0)
                | (!holes.isEmpty() ? HOLES : 0);
    }

    /** Adds the onode to a batch. Its attributes come last, as they were encoded. */
    public void putInto(KeyValueBatch batch, byte[] key) {
        batch.putChecked(ColumnFamily.OBJECTS, key, encodeFields(), attributes().encoded());
    }

    /** Adds the onode to a batch for the journal. Then it stops sharing the array of the write's record. */
    void journal(KeyValueBatch batch, byte[] key) {
        batch.join(ColumnFamily.OBJECTS, key, encodeFields(), attributes().encoded());
        attributes = attributes.compact();
    }

    private Bytes encodeFields() {
        int flags = flags();
        Encoder out = new Encoder(48 + omapHeader.size() + inlineData.size() + (inline.isEmpty() ? 0 : 4 * blocks));
        out.u64(number).u64(size).u32(blocks).u16(flags).bytes(omapHeader);
        if ((flags & PAGES) != 0) {
            pages.encode(out);
        }
        if ((flags & HINT) != 0) {
            out.u32(allocHintFlags);
        }
        if ((flags & SMALL) != 0) {
            out.bytes(inlineData);
        }
        if ((flags & INLINE) != 0) {
            inline.encode(out);
        }
        if ((flags & SHARDS) != 0) {
            out.bytes(Bytes.wrap(shards.toByteArray()));
        }
        if ((flags & HOLES) != 0) {
            out.u8(holes.ranges().size());
            holes.ranges().forEach((from, length) -> out.u32((int) (long) from).u32((int) (long) length));
        }
        return out.toBytes();
    }

    /** Returns the object's number from an encoded onode. */
    static long number(Bytes record) {
        return new Decoder(record).u64();
    }

    /** Decodes a value of the database, which ends with its checksum. Returns null if it is damaged. */
    public static @Nullable Onode unlessDamaged(byte[] record) {
        try {
            return decode(ChecksummedValues.checked(record, "a record"));
        } catch (StoreException | MalformedInput e) {
            return null;
        }
    }

    private static Bytes part(Decoder in, boolean copies) {
        return copies ? in.name() : in.bytes();
    }

    static Onode decode(Bytes bytes) {
        Decoder in = new Decoder(bytes);
        boolean copies = bytes.size() > SLICED_BYTES_MAX;
        Onode onode = new Onode(in.u64());
        onode.size = in.u64();
        onode.blocks = in.i32();
        int flags = in.u16();
        onode.hasOmap = (flags & OMAP) != 0;
        onode.isOmapDamaged = (flags & DAMAGED_OMAP) != 0;
        onode.isCloned = (flags & CLONED) != 0;
        onode.omapHeader = part(in, copies);
        onode.pages = (flags & PAGES) != 0 ? PackedOmapDescriptor.decode(in) : PackedOmapDescriptor.NONE;
        onode.allocHintFlags = (flags & HINT) != 0 ? in.i32() : 0;
        onode.inlineData = (flags & SMALL) != 0 ? part(in, copies) : Bytes.EMPTY;
        onode.inline = (flags & INLINE) != 0 ? ExtentMapShard.decode(in, 0) : ExtentMapShard.EMPTY;
        onode.shards = (flags & SHARDS) != 0 ? BitSet.valueOf(in.bytes().toArray()) : NO_SHARDS;
        for (int left = (flags & HOLES) != 0 ? in.u8() : 0; left > 0; left--) {
            onode.holes = onode.holes.plus(in.u32(), in.u32());
        }
        EncodedAttributes attributes = EncodedAttributes.decode(in);
        onode.attributes = copies ? attributes.compact() : attributes;
        return onode;
    }

    /** Returns the approximate heap size in bytes of the onode's variable parts, which clients can make large. */
    long weight() {
        return attributes().weight()
                + omapHeader.size()
                + inlineData.size()
                + 64L * (inline.extents().size() + holes.ranges().size())
                + shards.length() / Byte.SIZE;
    }

    /** Returns the bytes of the attributes and the omap header that count with the omaps of the object's pool. */
    int countedAttributeBytes() {
        return Math.max(0, attributeBytes() - FREE_ATTRIBUTE_BYTES);
    }

    int attributeBytes() {
        return omapHeader.size() + attributes().size();
    }
}

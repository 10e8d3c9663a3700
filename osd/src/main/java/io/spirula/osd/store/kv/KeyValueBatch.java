package io.spirula.osd.store.kv;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Crc32c;
import io.spirula.osd.store.OmapPairs;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * Builds a RocksDB write batch in Java. A whole transaction then takes one native call instead of one call for each
 * key, which would be most of the cost of a small write. The format is that of RocksDB's write_batch.cc and of its log
 * files: sequence number (8 bytes), count (4 bytes), then tagged records with lengths as varints.
 *
 * <p>The journal has further kinds of records: {@link #patch}, {@link #append}, {@link #join} and {@link #putAll}. A
 * checkpoint turns them into values, because no database accepts them. It also has the {@linkplain #addWriteRecord
 * records of writes}. A value that is a slice of such a record is stored as its length and its distance back.
 */
public final class KeyValueBatch {
    private static final int HEADER = 12;
    // Tags of records that name a column family. Records of the default column family have other tags.
    private static final int DELETION = 0x04;
    private static final int VALUE = 0x05;
    private static final int RANGE_DELETION = 0x0e;
    private static final int WRITE_RECORD = 0x7b;
    private static final int JOIN = 0x7c;
    private static final int PAIRS = 0x7d;
    private static final int PATCH = 0x7e;
    private static final int APPEND = 0x7f;

    /** The bit of a tag which says that the value is in the record of a write. */
    private static final int SHARED = 0x80;

    /** The maximum size in bytes of a buffer that {@link #clear} keeps for reuse. */
    private static final int KEPT = 4 << 20;

    /**
     * The size in bytes up to which the buffer doubles. G1 gives an array of half a region (2 MiB in the daemons) a
     * whole one.
     */
    private static final int DOUBLED = 1 << 20;

    /** The number of uses after which a buffer shrinks, if none of them has needed half of it. */
    private static final int USES_BEFORE_SHRINKING = 16;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    private final int firstSize;
    private final List<Supplier<Bytes>> patchResults = new ArrayList<>(0);
    private byte[] array;
    private int size = HEADER;
    private int count;
    private Bytes writeRecord = Bytes.EMPTY;
    private int writeRecordAt;
    private int smallUses;

    public KeyValueBatch(int firstSize) {
        this.firstSize = firstSize;
        array = new byte[firstSize];
    }

    /**
     * Removes all records, so that the buffer serves another transaction. The buffer follows the recent sizes, so a
     * burst, such as the split of a PG, does not cost memory for the rest of the daemon's life.
     */
    public void clear() {
        smallUses = array.length > firstSize && size < array.length / 2 ? smallUses + 1 : 0;
        if (array.length > KEPT || smallUses == USES_BEFORE_SHRINKING) {
            array = new byte[firstSize];
            smallUses = 0;
        }
        size = HEADER;
        count = 0;
        patchResults.clear();
        writeRecord = Bytes.EMPTY;
    }

    /**
     * Reserves capacity for {@code records} more records, so that a large batch is not copied repeatedly while it
     * grows.
     */
    public void expect(int records, int keyAndValueBytes) {
        ensureCapacity(Math.toIntExact(keyAndValueBytes + records * 20L));
    }

    public boolean isEmpty() {
        return count == 0;
    }

    /** Adds the primary's record of a write, unless it is empty. The values that follow may be slices of it. */
    public void addWriteRecord(Bytes record) {
        if (!record.isEmpty()) {
            ensureCapacity(record.size() + 6);
            array[size++] = WRITE_RECORD;
            varint(record.size());
            writeRecord = record;
            writeRecordAt = size;
            append(record);
        }
    }

    /** Adds a value that becomes {@code head}, {@code tail} and their CRC32C, as from {@link #putChecked}. */
    public void join(ColumnFamily family, byte[] key, Bytes head, Bytes tail) {
        int tagAt = size;
        start(JOIN, family, key, head.size());
        append(head);
        value(tagAt, tail);
    }

    /** Adds a value for each pair, whose key is {@code prefix} in big-endian order, followed by the pair's key. */
    public void putAll(ColumnFamily family, long prefix, OmapPairs pairs) {
        if (!pairs.isEmpty()) {
            add(PAIRS, family, prefix, Bytes.EMPTY, pairs.encoded());
            count += pairs.count() - 1;
        }
    }

    public void put(ColumnFamily family, byte[] key, Bytes value) {
        start(VALUE, family, key, value.size());
        append(value);
    }

    /** Adds a value whose key is {@code prefix} in big-endian order, followed by {@code name}. */
    public void put(ColumnFamily family, long prefix, Bytes name, Bytes value) {
        add(VALUE, family, prefix, name, value);
    }

    /** Adds a value that consists of {@code parts}. */
    public void put(ColumnFamily family, Bytes key, List<Bytes> parts) {
        int length = 0;
        for (Bytes part : parts) {
            length += part.size();
        }
        start(VALUE, family, key.toReadOnlyArray(), length);
        parts.forEach(this::append);
    }

    /** Adds a {@linkplain io.spirula.osd.store.ObjectChange.LogAppend page of a log}, with a key as for an omap. */
    public void append(ColumnFamily family, long prefix, Bytes name, Bytes page) {
        add(APPEND, family, prefix, name, page);
    }

    /**
     * Adds a {@linkplain ChecksummedValues#patched patch} of a value that {@link #putChecked} has stored.
     *
     * @param result returns the patched value without its checksum, on any thread. It saves reading the old value
     */
    public void patch(ColumnFamily family, byte[] key, Bytes patch, Supplier<Bytes> result) {
        start(PATCH, family, key, patch.size());
        append(patch);
        patchResults.add(result);
    }

    /** Returns the results of the patches, in their order. Records that were added as bytes have none. */
    public List<Supplier<Bytes>> patchResults() {
        return patchResults;
    }

    /** Adds a value or a deletion as a {@link Visitor} gets it. */
    public void add(BatchRecordType kind, ColumnFamily family, Bytes key, Bytes value) {
        int tag = switch (kind) {
            case PUT -> VALUE;
            case DELETE -> DELETION;
            case DELETE_RANGE -> RANGE_DELETION;
            case PATCH, APPEND, PAIRS -> throw new IllegalArgumentException("no database accepts " + kind);
        };
        tag(tag, family, key.size() + value.size() + 20);
        varint(key.size());
        append(key);
        if (tag != DELETION) {
            varint(value.size());
            append(value);
        }
    }

    private void add(int tag, ColumnFamily family, long prefix, Bytes name, Bytes value) {
        int tagAt = size;
        tag(tag, family, Long.BYTES + name.size() + 10);
        varint(Long.BYTES + name.size());
        ByteBuffer.wrap(array).putLong(size, prefix);
        size += Long.BYTES;
        append(name);
        value(tagAt, value);
    }

    /** Ends the record that begins at {@code tagAt} with a value, or with a reference to it. */
    private void value(int tagAt, Bytes value) {
        int position = value.isEmpty() ? -1 : value.positionIn(writeRecord);
        ensureCapacity(position < 0 ? value.size() + 5 : 10);
        varint(value.size());
        if (position < 0) {
            append(value);
        } else {
            array[tagAt] |= (byte) SHARED;
            varint(size - writeRecordAt - position);
        }
    }

    /** Adds a value, which consists of {@code parts}, followed by its CRC32C. */
    public void putChecked(ColumnFamily family, byte[] key, Bytes... parts) {
        int length = 0;
        for (Bytes part : parts) {
            length += part.size();
        }
        start(VALUE, family, key, length + 4);
        for (Bytes part : parts) {
            append(part);
        }
        INT.set(array, size, Crc32c.of(-1, array, size - length, length));
        size += 4;
    }

    public void delete(ColumnFamily family, byte[] key) {
        tag(DELETION, family, key.length + 10);
        slice(key);
    }

    public void deleteRange(ColumnFamily family, byte[] first, byte[] last) {
        tag(RANGE_DELETION, family, first.length + last.length + 20);
        slice(first);
        slice(last);
    }

    /** Deletes all keys that begin with {@code prefix} in big-endian order. */
    public void deleteAll(ColumnFamily family, long prefix) {
        deleteRange(family, PackedOmapDescriptor.start(prefix), PackedOmapDescriptor.start(prefix + 1));
    }

    /** Adds the records of another batch, which is in RocksDB's format. */
    public void addAll(Bytes batch) {
        count += batch.asReadOnlyBuffer().order(ByteOrder.LITTLE_ENDIAN).getInt(8);
        append(batch.backingArray(), batch.backingOffset() + HEADER, batch.size() - HEADER);
    }

    public void addAll(KeyValueBatch other) {
        count += other.count;
        other.patchResults.forEach(patchResults::add);
        append(other.array, HEADER, other.size - HEADER);
    }

    /** Returns the number of keys that the batch changes, with repetitions. */
    public int count() {
        return count;
    }

    /** Returns the length of the batch in bytes. */
    public int size() {
        return size;
    }

    /** Returns the batch in RocksDB's format, without a copy. The result is valid until the batch changes. */
    public Bytes bytes() {
        INT.set(array, 8, count);
        return Bytes.wrap(array, 0, size);
    }

    /** Returns a copy of the batch in RocksDB's format. */
    public byte[] toArray() {
        return bytes().toArray();
    }

    /** The kinds of records. */
    public enum BatchRecordType {
        PUT,
        DELETE,
        DELETE_RANGE,
        PATCH,
        APPEND,
        /** Encoded {@link OmapPairs}, with the prefix of their keys as the key. */
        PAIRS
    }

    /** Receives the records of a batch. The bytes are valid until the batch changes. */
    public interface Visitor {
        /**
         * Receives one record of the batch.
         *
         * @param value empty for a deletion, and the end for that of a range
         */
        void visit(BatchRecordType kind, ColumnFamily family, Bytes key, Bytes value);

        /** Receives a value in two parts; see {@link KeyValueBatch#join}. */
        default void visitParts(ColumnFamily family, Bytes key, Bytes head, Bytes tail) {
            visit(BatchRecordType.PUT, family, key, ChecksummedValues.withChecksum(head, tail));
        }
    }

    /** Passes all records to {@code visitor}, in their order. */
    public void forEach(Visitor visitor) {
        for (Reader in = new Reader(); in.at < size; ) {
            boolean isShared = (array[in.at] & SHARED) != 0;
            int tag = array[in.at++] & SHARED - 1;
            if (tag == WRITE_RECORD) {
                in.skip();
                continue;
            }
            ColumnFamily family = ColumnFamily.of(array[in.at++]);
            if (tag == JOIN) {
                visitor.visitParts(family, in.slice(), in.slice(), in.value(isShared));
            } else {
                visitor.visit(kindOf(tag), family, in.slice(), tag == DELETION ? Bytes.EMPTY : in.value(isShared));
            }
        }
    }

    private static BatchRecordType kindOf(int tag) {
        return switch (tag) {
            case VALUE -> BatchRecordType.PUT;
            case DELETION -> BatchRecordType.DELETE;
            case RANGE_DELETION -> BatchRecordType.DELETE_RANGE;
            case PATCH -> BatchRecordType.PATCH;
            case APPEND -> BatchRecordType.APPEND;
            case PAIRS -> BatchRecordType.PAIRS;
            default -> throw new IllegalStateException("a batch has a record with the unknown tag " + tag);
        };
    }

    private final class Reader {
        int at = HEADER;

        int varint() {
            int value = 0;
            for (int shift = 0; ; shift += 7) {
                byte next = array[at++];
                value |= (next & 0x7f) << shift;
                if (next >= 0) {
                    return value;
                }
            }
        }

        void skip() {
            int length = varint();
            at += length;
        }

        Bytes value(boolean isShared) {
            if (!isShared) {
                return slice();
            }
            int length = varint();
            int from = at;
            return Bytes.wrap(array, from - varint(), length);
        }

        Bytes slice() {
            int length = varint();
            at += length;
            return Bytes.wrap(array, at - length, length);
        }
    }

    private void start(int tag, ColumnFamily family, byte[] key, int valueSize) {
        tag(tag, family, key.length + valueSize + 20);
        slice(key);
        varint(valueSize);
    }

    private void tag(int tag, ColumnFamily family, int more) {
        ensureCapacity(more + 6);
        array[size++] = (byte) tag;
        array[size++] = (byte) family.number();
        count++;
    }

    private void slice(byte[] bytes) {
        varint(bytes.length);
        append(bytes, 0, bytes.length);
    }

    private void varint(int value) {
        int v = value;
        while ((v & ~0x7f) != 0) {
            array[size++] = (byte) (v | 0x80);
            v >>>= 7;
        }
        array[size++] = (byte) v;
    }

    private void append(Bytes bytes) {
        append(bytes.backingArray(), bytes.backingOffset(), bytes.size());
    }

    private void append(byte[] from, int offset, int length) {
        ensureCapacity(length);
        System.arraycopy(from, offset, array, size, length);
        size += length;
    }

    private void ensureCapacity(int more) {
        int end = Math.addExact(size, more);
        if (end > array.length) {
            // A large batch grows in smaller steps, and has room for a few more records.
            long wanted =
                    end > DOUBLED ? Math.max(end + 4096L, array.length * 5L / 4) : Math.max(end, array.length * 2L);
            array = Arrays.copyOf(array, (int) Math.min(Integer.MAX_VALUE - 8L, wanted));
        }
    }
}

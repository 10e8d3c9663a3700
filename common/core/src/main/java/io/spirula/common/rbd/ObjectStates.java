package io.spirula.common.rbd;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An rbd object map: the state of each data object of an image, in two bits. States other than {@link #EXISTS_CLEAN}
 * are updated before the data, so an object that is absent here is absent in the pool. The encoding has a header with
 * the number of objects, the states, and a footer with checksums. Ceph: BitVector&lt;2&gt;.
 */
public final class ObjectStates {
    public static final int NONEXISTENT = 0;
    public static final int EXISTS = 1;

    /** The object is being removed. */
    public static final int PENDING = 2;
    /** The object exists and has not changed since the last snapshot. */
    public static final int EXISTS_CLEAN = 3;

    /** The length in bytes of the encoded object map's header, which precedes the object states. */
    public static final int HEADER = 18;
    /** The size in bytes of the blocks of the object map, each of which has its own CRC. */
    public static final int BLOCK = 4096;

    /** The codec of object maps. It always writes CRCs, and accepts maps without them. */
    public static final Codec<ObjectStates> CODEC = Codec.of((map, out) -> map.encode(out, true), ObjectStates::decode);

    private static final int STATES_PER_BYTE = 4;

    private long size;
    private byte[] packed;

    private ObjectStates(long size, byte[] packed) {
        this.size = size;
        this.packed = packed;
    }

    public static ObjectStates empty() {
        return new ObjectStates(0, new byte[0]);
    }

    public long size() {
        return size;
    }

    /** Returns the number of bytes that hold the states of a number of objects. */
    public static long bytes(long objects) {
        return Long.divideUnsigned(objects, STATES_PER_BYTE) + (objects % STATES_PER_BYTE == 0 ? 0 : 1);
    }

    /** Returns the index of the byte that holds an object's two state bits. */
    public static long byteOf(long object) {
        return object / STATES_PER_BYTE;
    }

    public int get(long object) {
        return packed[(int) byteOf(object)] >> shift(object) & 3;
    }

    public void set(long object, int state) {
        int index = (int) byteOf(object);
        packed[index] = (byte) (packed[index] & ~(3 << shift(object)) | state << shift(object));
    }

    private static int shift(long object) {
        return 2 * (STATES_PER_BYTE - 1 - (int) (object & (STATES_PER_BYTE - 1)));
    }

    /** Resizes the object map. Added objects get the given state. */
    public void resize(long objects, int state) {
        long old = size;
        packed = Arrays.copyOf(packed, Math.toIntExact(bytes(objects)));
        size = objects;
        if (objects > old) {
            replace(old, objects, any -> state);
        }
    }

    /**
     * Applies {@code change} to the states of the objects {@code from} (inclusive) to {@code to} (exclusive). Returns
     * whether any state has changed.
     */
    public boolean replace(long from, long to, IntUnaryOperator change) {
        return replace(packed, from, to, change);
    }

    /**
     * Applies {@code change} to the states in {@code packed}, from one index (inclusive) to another (exclusive).
     * Returns whether any state has changed.
     */
    public static boolean replace(byte[] packed, long from, long to, IntUnaryOperator change) {
        byte[] changed = new byte[256]; // each byte of four states with all of them changed
        for (int i = 0; i < changed.length; i++) {
            for (int shift = 0; shift < 8; shift += 2) {
                changed[i] |= (byte) ((change.applyAsInt(i >> shift & 3) & 3) << shift);
            }
        }
        boolean any = false;
        long at = from;
        while (at < to) {
            int index = (int) byteOf(at);
            long end = Math.min(to, (index + 1L) * STATES_PER_BYTE);
            int mask = (4 << shift(at)) - (1 << shift(end - 1));
            at = end;
            byte old = packed[index];
            packed[index] = (byte) (old & ~mask | changed[old & 0xff] & mask);
            any |= old != packed[index];
        }
        return any;
    }

    private static Bytes header(long size) {
        return new Encoder().struct(1, 1, body -> body.u64(size)).toBytes();
    }

    /** Reads the number of objects from the header. */
    public static long decodeSize(Decoder in) {
        return new Decoder(in.bytes()).struct(1, (body, version) -> body.u64());
    }

    /** Reads the states of the first {@code count} objects, without checksums. Returns null if there are fewer. */
    public static @Nullable ObjectStates decodeFirst(Decoder in, long count) {
        return decodeSize(in) < count
                ? null
                : new ObjectStates(count, in.raw((int) bytes(count)).toArray());
    }

    public void encode(Encoder out, boolean withChecksums) {
        Bytes header = header(size);
        Bytes states = Bytes.wrap(packed);
        out.bytes(header).raw(states);
        out.sized(footer -> {
            if (withChecksums) {
                int blocks = (packed.length + BLOCK - 1) / BLOCK;
                footer.u32(header.crc32c(0)).u32(blocks);
                for (int block = 0; block < blocks; block++) {
                    footer.u32(checksum(states, block * BLOCK));
                }
            }
        });
    }

    /** Returns the checksum of the block that begins at {@code offset}. */
    public static int checksum(Bytes states, int offset) {
        return states.slice(offset, Math.min(BLOCK, states.size() - offset)).crc32c(0);
    }

    private static ObjectStates decode(Decoder in) {
        long size = decodeSize(in);
        if (Long.compareUnsigned(bytes(size), in.remaining()) > 0) {
            throw new MalformedInput(
                    "a map of " + Long.toUnsignedString(size) + " objects in " + in.remaining() + " bytes");
        }
        Bytes states = in.raw((int) bytes(size));
        Bytes footer = in.bytes();
        if (!footer.isEmpty()) {
            Decoder sums = new Decoder(footer);
            check(sums.i32(), header(size).crc32c(0));
            sums.i32(); // the number of blocks
            for (int offset = 0; offset < states.size(); offset += BLOCK) {
                check(sums.i32(), checksum(states, offset));
            }
        }
        return new ObjectStates(size, states.toArray());
    }

    public static void check(int stored, int computed) {
        if (stored != computed) {
            throw new MalformedInput("a wrong checksum in an object map");
        }
    }
}

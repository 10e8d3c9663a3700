package io.spirula.osd.store.extent;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.types.ObjectId;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/**
 * Encodes objects to database keys that sort in Ceph's object order. A key has the shard and the pool (each with its
 * sign bit flipped), the bit-reversed hash, the namespace and the effective key, the result of comparing the name with
 * the effective key ({@code <}, {@code =} or {@code >}), the name unless they are equal, the snapshot, and the
 * generation. In strings, a zero byte is escaped as 0, 1, and the end is marked by 0, 0. The format resembles that of
 * BlueStore's get_object_key. A key does not name the object's collection.
 */
public final class ObjectKeyCodec {
    /** Lower and upper bound of all keys. */
    @SuppressWarnings("MutablePublicArray")
    public static final byte[] FIRST = {};

    @SuppressWarnings("MutablePublicArray")
    public static final byte[] END = {-1, -1};

    /**
     * The key byte for an object without a generation. As in Ceph, such an object sorts after those with one, whose
     * first generation byte is smaller.
     */
    private static final byte NO_GENERATION = -1;

    private static final int HEAD = 1 + 8 + 4;

    private ObjectKeyCodec() {}

    public static byte[] key(int shard, ObjectId object) {
        Bytes effective = object.effectiveKey();
        int order = object.name().compareTo(effective);
        int names = escapedSize(object.namespace())
                + escapedSize(effective)
                + (order == 0 ? 0 : escapedSize(object.name()));
        byte[] out = new byte[HEAD + names + 1 + 8 + 1];
        ByteBuffer head = ByteBuffer.wrap(out);
        head.put((byte) (shard ^ 0x80)).putLong(object.pool() ^ Long.MIN_VALUE).putInt(Integer.reverse(object.hash()));
        int at = escape(object.namespace(), out, HEAD);
        at = escape(effective, out, at);
        out[at++] = (byte) (order < 0 ? '<' : order == 0 ? '=' : '>');
        if (order != 0) {
            at = escape(object.name(), out, at);
        }
        head.position(at).putLong(object.snap()).put(NO_GENERATION);
        return out;
    }

    static int shard(byte[] key) {
        return (byte) (key[0] ^ 0x80);
    }

    /**
     * Decodes the object id in a database key.
     *
     * @throws io.spirula.common.encoding.MalformedInput if the bytes are not an object's key
     */
    static ObjectId object(byte[] key) {
        try {
            ByteBuffer in = ByteBuffer.wrap(key, 1, key.length - 1);
            ObjectId object = read(in);
            if (in.get() != NO_GENERATION || in.hasRemaining()) {
                throw new MalformedInput("an object's key ends with unknown bytes");
            }
            return object;
        } catch (RuntimeException e) {
            throw new MalformedInput("an object's key cannot be read", e);
        }
    }

    /** Decodes the part of a key from the pool up to the snapshot. */
    private static ObjectId read(ByteBuffer in) {
        long pool = in.getLong() ^ Long.MIN_VALUE;
        int hash = Integer.reverse(in.getInt());
        Bytes namespace = unescape(in);
        Bytes effective = unescape(in);
        boolean same = in.get() == '=';
        Bytes name = same ? effective : unescape(in);
        return new ObjectId(pool, namespace, same ? Bytes.EMPTY : effective, name, in.getLong(), hash, false);
    }

    private static int escapedSize(Bytes name) {
        int size = name.size() + 2;
        for (int i = 0; i < name.size(); i++) {
            size += name.get(i) == 0 ? 1 : 0;
        }
        return size;
    }

    private static int escape(Bytes name, byte[] out, int start) {
        int at = start;
        for (int i = 0; i < name.size(); i++) {
            byte b = name.get(i);
            out[at++] = b;
            if (b == 0) {
                out[at++] = 1;
            }
        }
        return at + 2;
    }

    private static Bytes unescape(ByteBuffer in) {
        ByteArrayOutputStream name = new ByteArrayOutputStream(32);
        while (true) {
            byte b = in.get();
            if (b == 0 && in.get() == 0) {
                return Bytes.wrap(name.toByteArray());
            }
            name.write(b);
        }
    }
}

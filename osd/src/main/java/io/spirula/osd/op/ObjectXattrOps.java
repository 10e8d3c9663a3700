package io.spirula.osd.op;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.types.Errno;
import io.spirula.osd.store.ObjectChange;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Executes the xattr operations. User xattrs are stored with a leading underscore; the xattr {@code _} holds the
 * object_info_t.
 */
final class ObjectXattrOps {
    private static final Bytes PREFIX = Bytes.of("_");

    private ObjectXattrOps() {}

    /** Returns the name under which a client's attribute is stored. */
    static Bytes stored(Bytes name) {
        byte[] prefixed = new byte[name.size() + 1];
        prefixed[0] = '_';
        name.copyTo(prefixed, 1);
        return Bytes.wrap(prefixed);
    }

    static int get(OpExecution x, ObjectOp op) {
        Bytes name = stored(new Decoder(op.input()).raw(args(op).nameLength()));
        Bytes value = x.store().attribute(x.collection(), x.id(), name);
        if (value == null) {
            x.stats.read(0);
            return x.exists() ? -Errno.ENODATA : -Errno.ENOENT;
        }
        return x.answer(value);
    }

    private static ObjectOpArgs.Xattr args(ObjectOp op) {
        return (ObjectOpArgs.Xattr) op.args();
    }

    static int getAll(OpExecution x) {
        return x.answer(new Encoder(256)
                .map(userXattrs(x), (k, o) -> o.bytes(k), (v, o) -> o.bytes(v))
                .toBytes());
    }

    /** Returns the object's user xattrs, without the leading underscore of their stored names. */
    static SortedMap<Bytes, Bytes> userXattrs(OpExecution x) {
        SortedMap<Bytes, Bytes> clients = new TreeMap<>();
        for (Map.Entry<Bytes, Bytes> e :
                x.store().attributes(x.collection(), x.id()).entrySet()) {
            Bytes name = e.getKey();
            if (name.size() > 1 && name.startsWith(PREFIX)) {
                clients.put(name.slice(1, name.size() - 1), e.getValue());
            }
        }
        return clients;
    }

    static int set(OpExecution x, ObjectOp op) {
        OpLimits limits = x.limits();
        ObjectOpArgs.Xattr args = args(op);
        x.stats.write(0);
        if (limits.maxAttributeBytes() > 0 && Integer.toUnsignedLong(args.valueLength()) > limits.maxAttributeBytes()) {
            return -Errno.EFBIG;
        }
        if (Integer.toUnsignedLong(args.nameLength()) > limits.maxAttributeNameBytes()) {
            return -Errno.ENAMETOOLONG;
        }
        Decoder in = new Decoder(op.input());
        Bytes name = stored(in.raw(args.nameLength()));
        Bytes value = in.raw(args.valueLength()).compact();
        x.create();
        x.setAttribute(name, value);
        return 0;
    }

    static int remove(OpExecution x, ObjectOp op) {
        x.stats.write(0);
        if (!x.exists()) {
            return -Errno.ENOENT;
        }
        Bytes name = stored(new Decoder(op.input()).raw(args(op).nameLength()).compact());
        x.change(new ObjectChange.RemoveAttribute(x.id(), name));
        return 0;
    }
}

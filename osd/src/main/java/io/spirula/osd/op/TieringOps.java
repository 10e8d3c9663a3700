package io.spirula.osd.op;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.maps.ObjectLocator;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.types.Errno;

/**
 * Executes the operations of cache tiers and of manifest objects, whose data is in other pools. This OSD has neither,
 * so the operations give the results that Ceph gives in pools that are no tiers and for plain objects.
 */
final class TieringOps {
    private TieringOps() {}

    /** Executes ISDIRTY: outputs the object's cache tier dirty flag. */
    static int isDirty(OpExecution x) {
        return x.answer(new Encoder(1).bool(x.state.isDirty()).toBytes(), 0);
    }

    /** Executes UNDIRTY: clears the object's cache tier dirty flag. */
    static int markClean(OpExecution x) {
        if (x.state.isDirty()) {
            x.markClean();
            x.stats.write(0);
        }
        return 0;
    }

    /**
     * Executes SET_REDIRECT, which would redirect the object to one in another pool. Fails with EOPNOTSUPP, or with
     * ENOENT if the object does not exist.
     */
    static int setRedirect(OpExecution x, ObjectOp op) {
        if (!x.exists()) {
            return -Errno.ENOENT;
        }
        Decoder in = new Decoder(op.input());
        in.name();
        in.get(ObjectLocator.CODEC);
        return -Errno.EOPNOTSUPP;
    }

    /** Handles a request to map a range of the object to an object of another pool. Such chunks are not supported. */
    static int setChunk(OpExecution x, ObjectOp op) {
        if (!x.exists()) {
            return -Errno.ENOENT;
        }
        Decoder in = new Decoder(op.input());
        in.u64(); // offset
        in.u64(); // length
        in.get(ObjectLocator.CODEC);
        in.name();
        in.u64(); // the other object's offset
        return -Errno.EOPNOTSUPP;
    }

    /**
     * Executes a manifest op, such as TIER_PROMOTE, on an object without a manifest: returns {@code result}, or ENOENT
     * if the object does not exist.
     */
    static int ofPlainObject(OpExecution x, int result) {
        return x.exists() ? result : -Errno.ENOENT;
    }
}

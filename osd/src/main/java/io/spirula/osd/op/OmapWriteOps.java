package io.spirula.osd.op;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethodHelpers;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.OmapPairs;

/** Executes the operations that change an object's omap. */
final class OmapWriteOps {
    /**
     * The maximum length of an omap key. Keys also serve as cursors in recovery and copy-from, so one message between
     * OSDs may carry a key several times.
     */
    private static final int KEY_BYTES_MAX = 64 << 10;

    private OmapWriteOps() {}

    /**
     * Validates omap entries and returns them.
     *
     * @throws io.spirula.osd.cls.ClassMethodException with ENAMETOOLONG if a key is too long
     */
    static OmapPairs checked(OmapPairs pairs) {
        if (pairs.size() > KEY_BYTES_MAX) {
            pairs.forEach((key, _) -> ClassMethodHelpers.require(key.size() <= KEY_BYTES_MAX, Errno.ENAMETOOLONG));
        }
        return pairs;
    }

    static int set(OpExecution x, ObjectOp op) {
        OmapPairs pairs = checked(OmapPairs.decode(x.budget.keys(op.input())));
        x.stats.write(op.input().size());
        x.create();
        set(x, pairs);
        return 0;
    }

    static void set(OpExecution x, OmapPairs pairs) {
        x.change(new ObjectChange.OmapSet(x.id(), pairs));
        x.state.omapChanged();
    }

    static int setHeader(OpExecution x, ObjectOp op) {
        x.stats.write(op.input().size());
        x.create();
        setHeader(x, op.input().compact());
        return 0;
    }

    static void setHeader(OpExecution x, Bytes header) {
        x.change(new ObjectChange.OmapSetHeader(x.id(), header));
        x.state.omapChanged();
    }

    static int removeKeys(OpExecution x, ObjectOp op) {
        x.stats.write(0);
        if (!x.exists()) {
            return -Errno.ENOENT;
        }
        x.change(new ObjectChange.OmapRemove(x.id(), x.budget.keys(op.input()).list(Decoder::name)));
        x.state.clearOmapDigest();
        return 0;
    }

    static int removeRange(OpExecution x, ObjectOp op) {
        x.stats.write(0);
        if (!x.exists()) {
            return -Errno.ENOENT;
        }
        Decoder in = new Decoder(op.input());
        x.change(new ObjectChange.OmapRemoveRange(x.id(), in.name(), in.name()));
        x.state.clearOmapDigest();
        return 0;
    }

    static int clear(OpExecution x) {
        x.stats.write(0);
        if (!x.exists()) {
            return -Errno.ENOENT;
        }
        if (x.state.hasOmap()) {
            x.change(new ObjectChange.OmapClear(x.id()));
            x.state.omapCleared();
        }
        return 0;
    }
}

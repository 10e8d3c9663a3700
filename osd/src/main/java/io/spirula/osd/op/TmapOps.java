package io.spirula.osd.op;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.types.Errno;
import io.spirula.osd.store.OmapPairs;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Executes the operations on tmaps: maps of keys and values in an object's data, which Ceph had before the omap.
 * Source: PrimaryLogPG::do_tmapup and do_tmap2omap.
 */
final class TmapOps {
    private static final int SET_HEADER = 'h';
    private static final int SET = 's';
    private static final int CREATE = 'c';
    private static final int REMOVE = 'r';
    private static final int REMOVE_IF_PRESENT = 'R';

    /** The flag with which the conversion of an empty object succeeds. Ceph: CEPH_OSD_TMAP2OMAP_NULLOK. */
    private static final int EMPTY_IS_FINE = 1;

    private TmapOps() {}

    private record Tmap(Bytes header, SortedMap<Bytes, Bytes> pairs) {
        static Tmap decode(Bytes data) {
            Decoder in = new Decoder(data);
            return new Tmap(in.bytes(), new TreeMap<>(in.map(Decoder::bytes, Decoder::bytes)));
        }

        Bytes encode() {
            return new Encoder(256)
                    .bytes(header)
                    .raw(OmapPairs.of(pairs).encoded())
                    .toBytes();
        }
    }

    /** Executes TMAPGET: outputs the object's data, without checking that it is a tmap. */
    static int get(OpExecution x) {
        return DataReadOps.readAll(x, x::answer);
    }

    /** Replaces the object's data by a tmap, whose keys are sorted. */
    static int put(OpExecution x, ObjectOp op) {
        replace(x, Tmap.decode(x.budget.decoded(op.input())));
        return 0;
    }

    private static void replace(OpExecution x, Tmap tmap) {
        Bytes data = tmap.encode();
        x.stats.write(data.size());
        x.create();
        DataWriteOps.replaceAll(x, data);
    }

    /** Executes TMAPUP: applies a list of updates to the tmap's header and keys, in order. */
    static int update(OpExecution x, ObjectOp op) {
        if (op.input().isEmpty()) {
            return 0;
        }
        return DataReadOps.readAll(x, data -> {
            Tmap tmap = data.isEmpty() ? new Tmap(Bytes.EMPTY, new TreeMap<>()) : Tmap.decode(x.budget.decoded(data));
            Bytes header = tmap.header;
            Decoder in = new Decoder(x.budget.decoded(op.input()));
            while (in.remaining() > 0) {
                int change = in.u8();
                if (change == SET_HEADER) {
                    header = in.bytes();
                    continue;
                }
                Bytes key = in.bytes();
                boolean exists = tmap.pairs.containsKey(key);
                if (change == CREATE && exists || change == REMOVE && !exists) {
                    return exists ? -Errno.EEXIST : -Errno.ENOENT;
                }
                switch (change) {
                    case SET, CREATE -> tmap.pairs.put(key, in.bytes());
                    case REMOVE, REMOVE_IF_PRESENT -> tmap.pairs.remove(key);
                    default -> {
                        return -Errno.EINVAL;
                    }
                }
            }
            replace(x, new Tmap(header, tmap.pairs));
            return 0;
        });
    }

    /** Moves a tmap from the object's data to its omap. */
    static int toOmap(OpExecution x, ObjectOp op) {
        int flags = ((ObjectOpArgs.UndecodedArgs) op.args()).bytes().get(0);
        return DataReadOps.readAll(x, data -> {
            if (data.isEmpty()) {
                return (flags & EMPTY_IS_FINE) != 0 ? 0 : -Errno.ENODATA;
            }
            Tmap tmap = Tmap.decode(x.budget.decoded(data));
            OmapPairs pairs = OmapWriteOps.checked(OmapPairs.of(tmap.pairs));
            x.stats.write(data.size());
            DataWriteOps.cut(x, 0);
            OmapWriteOps.setHeader(x, tmap.header.compact());
            OmapWriteOps.set(x, pairs);
            return 0;
        });
    }
}

package io.spirula.osd.op;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.encoding.ScatteredBytes;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethodException;
import io.spirula.osd.store.ObjectStore.Extent;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;

/** Executes the operations that read an object's bytes and size. */
final class DataReadOps {
    private DataReadOps() {}

    static int read(OpExecution x, ObjectOp op) {
        Extent extent = clipped(x, (ObjectOpArgs.Extent) op.args());
        return extent.length() == 0 ? x.answer(Bytes.EMPTY) : x.read(extent.offset(), extent.length(), x::answer);
    }

    /**
     * Reads the whole object and passes its data to {@code then}. Returns the result code that {@code then} computes,
     * or {@link OpExecution#SUSPENDED} if the read has to wait.
     */
    static int readAll(OpExecution x, ToIntFunction<Bytes> then) {
        if (x.state.size == 0) {
            return then.applyAsInt(Bytes.EMPTY);
        }
        return x.read(0, x.state.size, data -> {
            try {
                return then.applyAsInt(data);
            } catch (ClassMethodException e) {
                return -e.errno();
            } catch (MalformedInput e) {
                return -Errno.EINVAL;
            }
        });
    }

    /**
     * Executes SPARSE_READ: outputs the allocated extents, followed by their data. Unlike with READ, a length of 0
     * reads nothing.
     */
    static int sparseRead(OpExecution x, ObjectOp op) {
        ObjectOpArgs.Extent args = (ObjectOpArgs.Extent) op.args();
        if (args.truncateSequence() != 0) {
            return -Errno.EINVAL;
        }
        List<Extent> extents = written(x, args);
        if (extents.isEmpty()) {
            return x.answer(encodeExtents(extents).u32(0).toBytes(), 0);
        }
        long start = extents.getFirst().offset();
        long end = extents.getLast().offset() + extents.getLast().length();
        return x.read(start, end - start, data -> {
            int length = (int) extents.stream().mapToLong(Extent::length).sum();
            List<Bytes> parts = new ArrayList<>(1 + extents.size());
            parts.add(encodeExtents(extents).u32(length).toBytes());
            for (Extent e : extents) {
                parts.add(data.slice((int) (e.offset() - start), (int) e.length()));
            }
            // librbd reads this way from 64 KiB on, so the data must reach the socket without a copy.
            return x.answer(ScatteredBytes.join(parts), length);
        });
    }

    static int mapExtents(OpExecution x, ObjectOp op) {
        List<Extent> extents = written(x, (ObjectOpArgs.Extent) op.args());
        return x.answer(encodeExtents(extents).toBytes(), 0);
    }

    static int stat(OpExecution x) {
        if (!x.exists()) {
            return -Errno.ENOENT;
        }
        return x.answer(new Encoder(16).u64(x.state.size).time(x.state.mtime).toBytes(), 0);
    }

    /**
     * Executes CMPEXT: compares a range of the object with the input. Bytes past the object's end count as zeros. A
     * mismatch at byte n returns {@code -(MAX_ERRNO + n)}.
     */
    static int compareExtent(OpExecution x, ObjectOp op) {
        ObjectOpArgs.Extent asked = (ObjectOpArgs.Extent) op.args();
        if (asked.length() != op.input().size()) {
            return -Errno.EINVAL;
        }
        Extent extent = clipped(x, asked);
        x.stats.read(extent.length());
        if (op.input().isEmpty()) {
            return 0;
        }
        if (extent.length() == 0) {
            return difference(op.input(), Bytes.EMPTY);
        }
        return x.read(extent.offset(), extent.length(), false, data -> difference(op.input(), data));
    }

    private static int difference(Bytes expected, Bytes found) {
        for (int i = 0; i < expected.size(); i++) {
            byte there = i < found.size() ? found.get(i) : 0;
            if (expected.get(i) != there) {
                return -Errno.MAX_ERRNO - i;
            }
        }
        return 0;
    }

    /**
     * Returns the part of the requested range that lies within the object. A length of 0 requests everything up to the
     * end.
     */
    static Extent clipped(OpExecution x, ObjectOpArgs.Extent asked) {
        long size = x.state.size;
        // A read can announce a truncation whose own operation has not arrived yet. The truncation already applies to
        // the read.
        if (Integer.toUnsignedLong(asked.truncateSequence()) > x.state.truncateSeq
                && asked.offset() + asked.length() > asked.truncateSize()
                && Long.compareUnsigned(asked.truncateSize(), size) < 0) {
            size = asked.truncateSize();
        }
        long offset = asked.offset();
        if (!x.exists() || offset < 0 || offset >= size) {
            return new Extent(Math.max(0, offset), 0);
        }
        long length = asked.length() == 0 ? size : asked.length();
        return new Extent(offset, length < 0 || length > size - offset ? size - offset : length);
    }

    private static List<Extent> written(OpExecution x, ObjectOpArgs.Extent asked) {
        long offset = asked.offset();
        long size = x.state.size;
        if (asked.length() == 0 || offset < 0 || offset >= size) {
            return List.of();
        }
        // An op vector does not see the data that it writes itself.
        long end = Math.min(
                asked.length() < 0 || asked.length() > size - offset ? size : offset + asked.length(),
                x.context.state().size);
        if (!x.environment.hasExtents()) {
            return offset < end ? List.of(new Extent(offset, end - offset)) : List.of();
        }
        List<Extent> within = new ArrayList<>();
        for (Extent e : x.store().extents(x.collection(), x.id())) {
            long from = Math.max(e.offset(), offset);
            long to = Math.min(e.offset() + e.length(), end);
            if (from < to) {
                within.add(new Extent(from, to - from));
            }
        }
        return within;
    }

    private static Encoder encodeExtents(List<Extent> extents) {
        return new Encoder(64).list(extents, (e, out) -> out.u64(e.offset()).u64(e.length()));
    }
}

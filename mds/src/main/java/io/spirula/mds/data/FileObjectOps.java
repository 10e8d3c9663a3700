package io.spirula.mds.data;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.invariant.Invariant;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.FileSizeAndTruncation;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.types.Errno;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.SnapRealms;
import io.spirula.mds.store.AsyncForEach;
import io.spirula.mds.store.RadosIo;
import io.spirula.mds.store.RadosOpFactory;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.stream.LongStream;

/**
 * Removes, truncates and probes the RADOS objects of a file. Callbacks run in a later task, unless there is nothing to
 * do. Ceph: Filer.
 *
 * @param failed gets the errno of each call that an OSD refuses, before the operation ends
 */
record FileObjectOps(RadosIo pools, SnapRealms realms, ObjIntConsumer<Inode> failed) {
    private static final int MAX_OBJECTS_IN_FLIGHT = 8;

    /** The file size and mtime that a probe of the file's RADOS objects has found. */
    static final class ProbedSizeAndMtime {
        long bytes;
        Instant mtime = Instant.EPOCH;
    }

    void remove(Inode inode, Runnable then) {
        Invariant.check(inode.isUnreachable(), "only a file without a name or a user loses all its objects", inode);

        remove(inode, Math.max(1, inode.attributes().layout().objectCount(inode.extentBytes())), then);
    }

    /** Removes a file's RADOS objects with the indexes 0 to {@code count} - 1. */
    void remove(Inode inode, long count, Runnable then) {
        SnapContext kept = realms.contextOf(inode);
        BiConsumer<Long, Runnable> delete = (object, done) -> pools.write(
                locate(inode, object), List.of(RadosOpFactory.DELETE), kept, answer -> finish(inode, answer, done));
        each(0, count, delete, then);
    }

    /**
     * Removes a file's data beyond the size of its pending truncation. The first object stays, because it has the
     * backtrace.
     */
    void truncate(Inode inode, Runnable then) {
        Invariant.check(inode.truncateFrom() > 0, "only a pending truncation cuts objects", inode);

        FileLayout layout = inode.attributes().layout();
        FileSizeAndTruncation size = inode.attributes().size();
        BiConsumer<Long, Runnable> trim = (object, done) -> {
            long keep = layout.objectBytes(object, size.truncateSize());
            ObjectOp op =
                    keep == 0 && object > 0 ? RadosOpFactory.DELETE : RadosOpFactory.truncate(keep, size.truncateSeq());
            write(inode, object, List.of(op), done);
        };
        each(layout.firstObjectAt(size.truncateSize()), layout.objectCount(inode.truncateFrom()), trim, then);
    }

    void probe(Inode inode, ProbedSizeAndMtime probe, Runnable then) {
        FileLayout layout = inode.attributes().layout();
        BiConsumer<Long, Runnable> stat =
                (object, done) -> pools.read(locate(inode, object), RadosOpFactory.STAT, answer -> {
                    if (answer.result() >= 0) {
                        Decoder in = new Decoder(answer.output());
                        long end = layout.fileEnd(object, in.u64());
                        probe.bytes = Math.max(probe.bytes, end);
                        probe.mtime = end == 0 ? probe.mtime : Collections.max(List.of(probe.mtime, in.time()));
                    }
                    finish(inode, answer, done);
                });
        long first = layout.firstObjectAt(inode.attributes().size().bytes());
        each(first, layout.objectCount(inode.extentBytes()), stat, then);
    }

    /**
     * Writes a file's inline data to its first RADOS object. The write carries the file's current truncate_seq.
     * Otherwise a client's next write would make the OSD apply the last truncation again, and cut off this data.
     */
    void writeInlineData(Inode inode, Runnable then) {
        Bytes data = inode.attributes().inline().data();
        FileSizeAndTruncation size = inode.attributes().size();
        long kept = size.truncateSize() < 0
                ? size.truncateSize()
                : inode.attributes().layout().objectBytes(0, size.truncateSize());
        if (data.isEmpty()) {
            then.run();
        } else {
            write(inode, 0, List.of(RadosOpFactory.writeAfterTruncation(data, kept, size.truncateSeq())), then);
        }
    }

    /** Writes a file's backtrace and layout as xattrs of its first object. */
    void writeBacktrace(Inode inode, long version, Runnable then) {
        ObjectOp path = RadosOpFactory.setXattr(
                Backtrace.ATTRIBUTE, Backtrace.of(inode, version).encode());
        ObjectOp layout = RadosOpFactory.setXattr(
                Backtrace.LAYOUT_ATTRIBUTE,
                FileLayout.CODEC.toBytes(inode.attributes().layout()));
        write(inode, 0, List.of(path, layout), then);
    }

    /** Checks whether the backtrace on a file's first object matches the file's current path. */
    void checkBacktrace(Inode inode, Consumer<Boolean> then) {
        pools.read(locate(inode, 0), RadosOpFactory.xattr(Backtrace.ATTRIBUTE), answer -> {
            Backtrace stored = Backtrace.decode(inode.ino, answer.output());
            then.accept(stored != null
                    && stored.links().equals(Backtrace.of(inode, 0).links()));
        });
    }

    private static void each(long first, long end, BiConsumer<Long, Runnable> step, Runnable then) {
        AsyncForEach.run(MAX_OBJECTS_IN_FLIGHT, LongStream.range(first, end).iterator(), step, then);
    }

    private void write(Inode inode, long object, List<ObjectOp> ops, Runnable done) {
        pools.write(locate(inode, object), ops, realms.contextOf(inode), answer -> finish(inode, answer, done));
    }

    private void finish(Inode inode, RadosIo.OsdReply answer, Runnable done) {
        if (answer.hasFailed() && answer.result() != -Errno.ENXIO) { // A pool that is gone has no objects.
            failed.accept(inode, -answer.result());
        }
        done.run();
    }

    private static RadosIo.ObjectLocation locate(Inode inode, long object) {
        return locate(inode.ino, inode.attributes().layout(), object);
    }

    static RadosIo.ObjectLocation locate(long ino, FileLayout layout, long object) {
        return new RadosIo.ObjectLocation(layout.pool(), layout.namespace(), FileLayout.objectName(ino, object));
    }
}

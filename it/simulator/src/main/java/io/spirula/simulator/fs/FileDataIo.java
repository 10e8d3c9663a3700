package io.spirula.simulator.fs;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.FileSizeAndTruncation;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.monclient.MonClient;
import io.spirula.common.msgr.Features;
import io.spirula.common.msgr.Messenger;
import io.spirula.common.pg.ListSnapsResponse;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.librados.objecter.Objecter;
import io.spirula.librados.objecter.Operation;
import io.spirula.librados.objecter.OperationTarget;
import io.spirula.librados.objecter.OsdMapSource;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.SimulationFailure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;

/**
 * Reads and writes the RADOS objects of files for a simulated CephFS client. It uses the client's own messenger, so
 * that an eviction fences these calls.
 */
final class FileDataIo implements OsdMapSource {
    private static final Duration TIMEOUT = Duration.ofDays(1);
    private static final Duration POLL = Duration.ofMillis(50);

    final Objecter objecter;

    private final SimHost host;
    private final MonClient monitors;
    private final SimCluster cluster;
    private int epochBarrier = 1;
    private boolean isStarted;

    FileDataIo(SimCluster cluster, SimHost host, RandomGenerator random, Messenger messenger, MonClient monitors) {
        this.cluster = cluster;
        this.host = host;
        this.monitors = monitors;
        objecter = new Objecter(host, random, messenger, this, Features.PACIFIC);
    }

    /** Makes later calls wait for an OSD map. */
    void raiseEpochBarrier(int epoch) {
        epochBarrier = Math.max(epochBarrier, epoch);
    }

    /** Makes later calls wait for the present OSD map, so that they follow the last writes of all evicted clients. */
    void requireNewestMap() {
        raiseEpochBarrier(cluster.osdMap().epoch());
    }

    void write(
            long ino,
            FileLayout layout,
            FileSizeAndTruncation size,
            SnapContext snaps,
            long offset,
            int value,
            Runnable then) {
        long object = offset / FileContents.OBJECT_BYTES;
        var op = new ObjectOp(
                OsdOpCode.WRITE,
                extent(layout, size, object, offset % FileContents.OBJECT_BYTES, 1),
                Bytes.wrap(new byte[] {(byte) value}));
        submit(target(ino, layout, object), op, snaps, InodeStat.HEAD, output -> then.run());
    }

    /** Reads a file of a known size, in a snapshot or in {@link InodeStat#HEAD}. */
    void read(long ino, FileLayout layout, FileSizeAndTruncation size, long snapshot, Consumer<FileContents> then) {
        Map<Long, Integer> bytes = new TreeMap<>();
        int[] left = {FileContents.OBJECTS};
        for (long object = 0; object < FileContents.OBJECTS; object++) {
            long start = object * FileContents.OBJECT_BYTES;
            var op = new ObjectOp(OsdOpCode.READ, extent(layout, size, object, 0, FileContents.CELLS), Bytes.EMPTY);
            submit(target(ino, layout, object), op, SnapContext.EMPTY, snapshot, data -> {
                for (int i = 0; i < data.size() && start + i < size.bytes(); i++) {
                    if (data.get(i) != 0) {
                        bytes.put(start + i, data.get(i) & 0xff);
                    }
                }
                if (--left[0] == 0) {
                    then.accept(new FileContents(size.bytes(), bytes));
                }
            });
        }
    }

    /** Returns the snapshots for which the OSDs keep a clone of an object of a file. */
    void listSnapshots(long ino, FileLayout layout, long object, Consumer<List<Long>> then) {
        var op = new ObjectOp(OsdOpCode.LIST_SNAPS);
        submit(target(ino, layout, object), op, SnapContext.EMPTY, ObjectId.SNAPDIR, output -> {
            List<ListSnapsResponse.Clone> clones = output.isEmpty()
                    ? List.of()
                    : ListSnapsResponse.CODEC.fromBytes(output).clones();
            then.accept(clones.stream().flatMap(clone -> clone.snaps().stream()).toList());
        });
    }

    private static ObjectOpArgs.Extent extent(
            FileLayout layout, FileSizeAndTruncation size, long object, long offset, long length) {
        long kept = size.truncateSize() < 0 ? -1 : layout.objectBytes(object, size.truncateSize());
        return new ObjectOpArgs.Extent(offset, length, kept, size.truncateSeq());
    }

    private static OperationTarget target(long ino, FileLayout layout, long object) {
        return new OperationTarget.OfObject(
                layout.pool(), layout.namespace(), Bytes.EMPTY, Bytes.of(FileLayout.objectName(ino, object)));
    }

    /** Sends an operation. {@code then} gets its output, which is empty if the object does not exist. */
    private void submit(OperationTarget target, ObjectOp op, SnapContext snaps, long snapshot, Consumer<Bytes> then) {
        if (!isStarted) {
            isStarted = true;
            objecter.start();
        }
        OsdMap map = objecter.map();
        if (map == null || map.epoch() < epochBarrier) {
            host.schedule(POLL, () -> submit(target, op, snaps, snapshot, then));
            return;
        }
        var listener = Operation.Listener.of(
                reply -> host.execute(() -> {
                    if (reply.result() >= 0) {
                        then.accept(reply.ops().getLast().output());
                    } else if (reply.result() == -Errno.ENOENT && op.op() != OsdOpCode.WRITE) {
                        then.accept(Bytes.EMPTY);
                    } else {
                        fail(op, -reply.result());
                    }
                }),
                (errno, reason) -> host.execute(() -> fail(op, errno)));
        int flags = op.op() == OsdOpCode.WRITE ? OsdOp.FLAG_WRITE : OsdOp.FLAG_READ;
        objecter.submit(new Operation(target, List.of(op), flags, snaps, snapshot, host.now(), TIMEOUT, listener));
    }

    private void fail(ObjectOp op, int errno) {
        if (errno != Errno.ESHUTDOWN) {
            throw new SimulationFailure(host.name() + " fails to " + op.op() + " an object: " + Errno.nameOf(errno));
        }
        host.crash(); // The client is blocklisted.
    }

    @Override
    public void request(int epoch, boolean lasting) {
        monitors.subscribe("osdmap", epoch);
    }

    @Override
    public void got(int epoch) {
        monitors.got("osdmap", epoch);
    }

    @Override
    public void newestEpoch(LongConsumer answer) {
        host.execute(() -> answer.accept(cluster.osdMap().epoch()));
    }
}

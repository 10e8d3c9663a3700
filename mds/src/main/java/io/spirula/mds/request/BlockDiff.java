package io.spirula.mds.request;

import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.pg.ListSnapsResponse;
import io.spirula.common.types.Errno;
import io.spirula.mds.data.ChangedFileRanges;
import io.spirula.mds.state.ClientWorkQueue;
import io.spirula.mds.state.ErrnoException;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeAttributes;
import io.spirula.mds.state.RetryException;
import io.spirula.mds.store.RadosIo;
import io.spirula.mds.store.RadosOpFactory;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * One page of the byte ranges in which a file differs between the snapshots of the request's two paths. Copying these
 * ranges from the second version onto the first, and setting the size, yields the second version. Ceph:
 * MDCache::file_blockdiff.
 */
final class BlockDiff {
    private static final int PAGE_OBJECTS = 16;

    /**
     * The number of changed ranges at which a blockdiff reply is full, so that no further RADOS object is examined for
     * it.
     */
    private static final int PAGE_RANGES = 4096;

    private static final int RANGE_BYTES = 100;

    /** The cost in bytes that the tenant scheduler charges for one OSD read. */
    private static final int READ_COST_BYTES = 4096;

    private final MdsRequest request;
    private final long ino;
    private final FileLayout layout;
    private final ChangedFileRanges ranges;
    private long nextObject;
    private boolean hasMore;
    private boolean failed;

    private BlockDiff(MdsRequest request, long ino, InodeAttributes wanted, List<Long> snapshots) {
        this.request = request;
        this.ino = ino;
        layout = wanted.layout();
        ranges = new ChangedFileRanges(layout, wanted.size().bytes(), snapshots);
    }

    static RequestResult run(MdsRequest request, RadosIo pools, ClientWorkQueue scheduler) {
        if (request.blockDiff != null) {
            return request.blockDiff.result();
        }
        var args = (RequestArgs.BlockDiff) request.message.args();
        ResolvedPath first = request.target();
        ResolvedPath second = request.source();
        Inode file = first.existing();
        ErrnoException.unless(
                file == second.existing() && file.attributes().isFile() && args.firstObject() >= 0, Errno.EINVAL);
        ErrnoException.unless(first.snapshot() != InodeStat.HEAD && second.snapshot() != InodeStat.HEAD, Errno.EINVAL);
        InodeAttributes known = file.atOrNow(first.snapshot());
        InodeAttributes wanted = file.atOrNow(second.snapshot());
        var diff = new BlockDiff(request, file.ino, wanted, List.of(first.snapshot(), second.snapshot()));
        diff.nextObject = args.firstObject();
        if (first.snapshot() == second.snapshot()
                || known.inline().isInline() && known.inline().equals(wanted.inline())) {
            return diff.result();
        }
        if (known.inline().isInline()
                || wanted.inline().isInline()
                || !known.layout().equals(wanted.layout())) {
            diff.ranges.add(0, wanted.size().bytes());
            return diff.result();
        }
        // As in Ceph, everything behind the objects of the first version counts as changed, also the holes.
        long knownBytes = Math.ceilDiv(known.size().bytes(), diff.layout.periodBytes()) * diff.layout.periodBytes();
        long objects =
                diff.layout.objectCount(Math.min(knownBytes, wanted.size().bytes()));
        if (diff.nextObject >= objects) {
            diff.ranges.add(knownBytes, wanted.size().bytes());
            return diff.result();
        }
        diff.hasMore = true;
        request.blockDiff = diff;
        long end = Math.min(objects, diff.nextObject + Math.clamp(args.maxObjects(), 1, PAGE_OBJECTS));
        diff.scan(pools, end, scheduler.debtor());
        throw new RetryException();
    }

    /**
     * Collects the changed ranges for one blockdiff reply by listing the clones of the file's RADOS objects, up to the
     * object index {@code end}. Then retries the request, which sends the reply.
     */
    private void scan(RadosIo pools, long end, LongConsumer cost) {
        if (failed || nextObject == end || ranges.ends().size() >= PAGE_RANGES) {
            request.run();
            return;
        }
        long bytes = READ_COST_BYTES + (long) RANGE_BYTES * ranges.ends().size();
        request.session.account.charge(bytes);
        var place =
                new RadosIo.ObjectLocation(layout.pool(), layout.namespace(), FileLayout.objectName(ino, nextObject));
        pools.read(place, RadosOpFactory.LIST_SNAPS, answer -> {
            request.session.account.charge(-bytes);
            cost.accept(READ_COST_BYTES + (long) answer.output().size());
            failed = answer.hasFailed();
            if (answer.result() >= 0) {
                ranges.add(nextObject, ListSnapsResponse.CODEC.fromBytes(answer.output()));
            }
            nextObject++;
            scan(pools, end, cost);
        });
    }

    private RequestResult result() {
        ErrnoException.unless(!failed, Errno.EIO);
        Encoder reply = new Encoder().struct(1, 1, out -> {
            out.u32(hasMore ? 1 : 0).u64(nextObject).u32(ranges.ends().size());
            ranges.ends().forEach((from, to) -> out.u64(from).u64(to - from));
        });
        return RequestResult.EMPTY.withExtra(reply.toBytes());
    }
}

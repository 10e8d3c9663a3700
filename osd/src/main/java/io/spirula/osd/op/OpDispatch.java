package io.spirula.osd.op;

import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.types.Errno;

/** Maps each operation code to the class that executes it. */
final class OpDispatch {
    private OpDispatch() {}

    static int execute(OpExecution x, ObjectOp op) {
        OsdOpCode code = op.op();
        if (code == null) {
            return -Errno.EOPNOTSUPP;
        }
        return switch (code) {
            case READ, SYNC_READ -> DataReadOps.read(x, op);
            case SPARSE_READ -> DataReadOps.sparseRead(x, op);
            case MAPEXT -> DataReadOps.mapExtents(x, op);
            case STAT -> DataReadOps.stat(x);
            case CMPEXT -> DataReadOps.compareExtent(x, op);
            case CHECKSUM -> ChecksumOps.checksum(x, op);
            case ASSERT_VER -> AssertionOps.assertVersion(x, op);
            case CMPXATTR -> AssertionOps.compareAttribute(x, op);
            case OMAP_CMP -> AssertionOps.compareOmap(x, op);
            case COPY_GET -> CopyOps.get(x, op);
            case COPY_FROM, COPY_FROM2 -> CopyOps.from(x, op);
            case WRITE -> DataWriteOps.write(x, op);
            case APPEND -> DataWriteOps.append(x, op);
            case WRITEFULL -> DataWriteOps.writeFull(x, op);
            case WRITESAME -> DataWriteOps.writeSame(x, op);
            case ZERO -> DataWriteOps.zero(x, op);
            case TRUNCATE, TRIMTRUNC -> DataWriteOps.truncate(x, op);
            case STARTSYNC -> 0; // obsolete: Ceph ignores this operation, too
            case CREATE -> DataWriteOps.create(x, op);
            case DELETE -> DataWriteOps.delete(x);
            case SETALLOCHINT -> DataWriteOps.setAllocationHint(x, op);
            case GETXATTR -> ObjectXattrOps.get(x, op);
            case GETXATTRS -> ObjectXattrOps.getAll(x);
            case SETXATTR -> ObjectXattrOps.set(x, op);
            case RMXATTR -> ObjectXattrOps.remove(x, op);
            case OMAPGETKEYS -> OmapReadOps.keys(x, op);
            case OMAPGETVALS -> OmapReadOps.values(x, op);
            case OMAPGETVALSBYKEYS -> OmapReadOps.valuesByKeys(x, op);
            case OMAPGETHEADER -> OmapReadOps.header(x);
            case CALL -> ClassCallOps.call(x, op);
            case WATCH -> WatchNotifyOps.watch(x, op);
            case NOTIFY -> WatchNotifyOps.notify(x, op);
            case NOTIFY_ACK -> WatchNotifyOps.acknowledge(x, op);
            case LIST_WATCHERS -> WatchNotifyOps.list(x);
            case LIST_SNAPS -> ObjectSnapOps.list(x);
            case ROLLBACK -> ObjectSnapOps.rollBack(x, op);
            case ISDIRTY -> TieringOps.isDirty(x);
            case UNDIRTY -> TieringOps.markClean(x);
            case CACHE_PIN, CACHE_UNPIN, CACHE_FLUSH, CACHE_TRY_FLUSH, CACHE_EVICT -> -Errno.EINVAL; // no cache tier
            case SET_REDIRECT -> TieringOps.setRedirect(x, op);
            case SET_CHUNK -> TieringOps.setChunk(x, op);
            case TIER_PROMOTE, TIER_FLUSH -> TieringOps.ofPlainObject(x, 0);
            case TIER_EVICT -> TieringOps.ofPlainObject(x, -Errno.EINVAL);
            case UNSET_MANIFEST -> TieringOps.ofPlainObject(x, -Errno.EOPNOTSUPP);
            default -> x.environment.supportsOmap() ? executeWithOmap(x, op, code) : -Errno.EOPNOTSUPP;
        };
    }

    /** Executes the operations that only pools with omaps support. */
    private static int executeWithOmap(OpExecution x, ObjectOp op, OsdOpCode code) {
        return switch (code) {
            case OMAPSETVALS -> OmapWriteOps.set(x, op);
            case OMAPSETHEADER -> OmapWriteOps.setHeader(x, op);
            case OMAPRMKEYS -> OmapWriteOps.removeKeys(x, op);
            case OMAPRMKEYRANGE -> OmapWriteOps.removeRange(x, op);
            case OMAPCLEAR -> OmapWriteOps.clear(x);
            case TMAPGET -> TmapOps.get(x);
            case TMAPPUT -> TmapOps.put(x, op);
            case TMAPUP -> TmapOps.update(x, op);
            case TMAP2OMAP -> TmapOps.toOmap(x, op);
            default -> -Errno.EOPNOTSUPP;
        };
    }
}

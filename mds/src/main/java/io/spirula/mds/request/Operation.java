package io.spirula.mds.request;

import static io.spirula.mds.request.Right.*;
import static io.spirula.mds.request.Right.READ_ALL_VERSIONS;
import static io.spirula.mds.request.Right.READ_SOURCE;
import static io.spirula.mds.request.Right.SEARCH_TARGET;
import static java.util.Objects.requireNonNull;

import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.types.Errno;
import io.spirula.mds.state.FsError;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The handler of a type of request, with all that it reads and writes. Handlers check no permissions, and nothing else
 * calls them.
 *
 * @param handler returns null if the request ends by itself
 */
record Operation(Function<Request, @Nullable Result> handler, List<Right> rights) {
    private static final Map<MdsOp, Operation> ALL =
            Stream.of(MdsOp.values()).collect(Collectors.toMap(op -> op, Operation::declare));

    private static Operation declare(MdsOp op) {
        return switch (op) {
            case LOOKUP -> of(Lookups::lookup, READ_TARGET);
            case GETATTR, LOOKUPSNAP -> of(Lookups::getattr, READ_TARGET);
            case LOOKUPINO, LOOKUPHASH -> of(Lookups::byNumber, FIND_INODE);
            case LOOKUPPARENT, LOOKUPNAME -> of(Lookups::byNumber, FIND_INODE, FIND_PARENT);
            case READDIR -> of(Lookups::readdir, READ_TARGET, SEARCH_TARGET);
            case OPEN -> of(Opens::open, OPEN_TARGET);
            case CREATE -> of(Creations::create, OPEN_OR_CREATE);
            case MKNOD -> of(Creations::mknod, CREATE_INODE);
            case MKDIR -> of(Creations::mkdir, CREATE_INODE);
            case SYMLINK -> of(Creations::symlink, CREATE_INODE);
            case LINK -> of(Links::link, CHANGE_NAME, LINK_SOURCE);
            case UNLINK, RMDIR -> of(Links::unlink, CHANGE_NAME);
            case RENAME -> of(Links::rename, REMOVE_SOURCE, CHANGE_NAME);
            case SETATTR -> of(Setattr::run, WRITE_TARGET, OWN_TARGET);
            case SETXATTR, RMXATTR -> of(Xattrs::change, WRITE_TARGET, SET_XATTR);
            case GETVXATTR -> of(VirtualXattrs::get, READ_TARGET);
            case SETLAYOUT, SETDIRLAYOUT -> of(Layouts::setLegacy, SET_POLICY);
            case GETFILELOCK -> of(Locks::get, READ_TARGET);
            case SETFILELOCK -> of(Locks::set, READ_TARGET, LOCK_TARGET);
            case LSSNAP -> of(SnapshotOps::list, READ_TARGET);
            case READDIR_SNAPDIFF -> of(SnapshotDiff::list, READ_TARGET, SEARCH_TARGET, READ_ALL_VERSIONS);
            case FILE_BLOCKDIFF -> of(BlockDiff::run, READ_TARGET, READ_SOURCE);
            case MKSNAP -> of(SnapshotOps::make, SNAPSHOT);
            case RMSNAP -> of(SnapshotOps::remove, SNAPSHOT);
            case RENAMESNAP -> of(SnapshotOps::rename, SNAPSHOT);
        };
    }

    private static Operation of(Function<Request, @Nullable Result> handler, Right first, Right... more) {
        return new Operation(
                handler, Stream.concat(Stream.of(first), Stream.of(more)).toList());
    }

    /** Authorizes a request and runs its handler. Both happen anew after each wait. */
    static @Nullable Result run(Request request) {
        Operation operation = FsError.ifNull(ALL.get(request.op), Errno.EOPNOTSUPP);
        for (Right right : operation.rights) {
            FsError.unless(right.isHeldBy(request), Errno.EACCES);
        }
        FsError.unless(request.isReplay() || !request.fs.isFull() || isAllowedWhileFull(request), Errno.ENOSPC);
        return operation.handler.apply(request);
    }

    /**
     * Returns whether a request may run while the metadata pool is full. The space that is left must last for
     * deletions. Moving a subvolume to the trash may need a directory and attributes, which the right {@code f}
     * permits.
     */
    private static boolean isAllowedWhileFull(Request request) {
        return switch (requireNonNull(request.op)) {
            case CREATE -> Creations.opensExisting(request);
            case MKNOD, SYMLINK, LINK, MKSNAP -> request.createdBefore != null;
            case MKDIR, SETXATTR, SETLAYOUT, SETDIRLAYOUT -> Right.mayIgnoreFull(request);
            default -> true;
        };
    }
}

package io.spirula.mds.request;

import static io.spirula.mds.request.RequiredAccess.*;
import static io.spirula.mds.request.RequiredAccess.READ_ALL_VERSIONS;
import static io.spirula.mds.request.RequiredAccess.READ_SOURCE;
import static io.spirula.mds.request.RequiredAccess.SEARCH_TARGET;
import static java.util.Objects.requireNonNull;

import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.types.Errno;
import io.spirula.mds.state.ClientWorkQueue;
import io.spirula.mds.state.ErrnoException;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.store.RankStorage;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The table of the MDS operations, with the permissions that each requires. The permissions are checked here; the
 * operations check none, and nothing else calls them.
 */
final class RequestHandler {
    /** An operation, whose {@code handler} returns null if it sends the reply later by itself. */
    private record Operation(Function<MdsRequest, @Nullable RequestResult> handler, List<RequiredAccess> rights) {}

    private final RankStorage storage;
    private final RankClusterAccess cluster;
    private final ClientWorkQueue scheduler;
    private final LayoutOps layouts;
    private final VirtualXattrs virtualXattrs;
    private final XattrOps xattrs;
    private final CreateOps creates;
    private final SetattrOps setattr;
    private final SnapshotOps snapshots;
    private final Map<MdsOp, Operation> operations;

    RequestHandler(RankStorage storage, RankClusterAccess cluster, ClientWorkQueue scheduler) {
        this.storage = storage;
        this.cluster = cluster;
        this.scheduler = scheduler;
        layouts = new LayoutOps(cluster);
        virtualXattrs = new VirtualXattrs(layouts, cluster.logLimit());
        xattrs = new XattrOps(virtualXattrs);
        creates = new CreateOps(cluster, layouts);
        setattr = new SetattrOps(cluster);
        snapshots = new SnapshotOps(cluster);
        operations = Stream.of(MdsOp.values()).collect(Collectors.toMap(op -> op, this::declare));
    }

    private Operation declare(MdsOp op) {
        return switch (op) {
            case LOOKUP -> of(LookupOps::lookup, READ_TARGET);
            case GETATTR, LOOKUPSNAP -> of(LookupOps::getattr, READ_TARGET);
            case LOOKUPINO, LOOKUPHASH -> of(LookupOps::byNumber, FIND_INODE);
            case LOOKUPPARENT, LOOKUPNAME -> of(LookupOps::byNumber, FIND_INODE, FIND_PARENT);
            case READDIR -> of(LookupOps::readdir, READ_TARGET, SEARCH_TARGET);
            case OPEN -> of(OpenOps::open, OPEN_TARGET);
            case CREATE -> of(creates::create, OPEN_OR_CREATE);
            case MKNOD -> of(creates::mknod, CREATE_INODE);
            case MKDIR -> of(creates::mkdir, CREATE_INODE);
            case SYMLINK -> of(creates::symlink, CREATE_INODE);
            case LINK -> of(LinkOps::link, CHANGE_NAME, LINK_SOURCE);
            case UNLINK, RMDIR -> of(LinkOps::unlink, CHANGE_NAME);
            case RENAME -> of(LinkOps::rename, REMOVE_SOURCE, CHANGE_NAME);
            case SETATTR -> of(setattr::run, WRITE_TARGET, OWN_TARGET);
            case SETXATTR, RMXATTR -> of(xattrs::change, WRITE_TARGET, SET_XATTR);
            case GETVXATTR -> of(virtualXattrs::get, READ_TARGET);
            case SETLAYOUT, SETDIRLAYOUT -> of(layouts::setLegacy, SET_POLICY);
            case GETFILELOCK -> of(FileLockOps::get, READ_TARGET);
            case SETFILELOCK -> of(FileLockOps::set, READ_TARGET, LOCK_TARGET);
            case LSSNAP -> of(snapshots::list, READ_TARGET);
            case READDIR_SNAPDIFF -> of(SnapshotDiff::list, READ_TARGET, SEARCH_TARGET, READ_ALL_VERSIONS);
            case FILE_BLOCKDIFF ->
                of(request -> BlockDiff.run(request, storage.pools(), scheduler), READ_TARGET, READ_SOURCE);
            case MKSNAP -> of(snapshots::make, SNAPSHOT);
            case RMSNAP -> of(snapshots::remove, SNAPSHOT);
            case RENAMESNAP -> of(snapshots::rename, SNAPSHOT);
        };
    }

    private static Operation of(
            Function<MdsRequest, @Nullable RequestResult> handler, RequiredAccess first, RequiredAccess... more) {
        return new Operation(
                handler, Stream.concat(Stream.of(first), Stream.of(more)).toList());
    }

    /** Authorizes a request and runs its handler. Both happen again on each retry. */
    @Nullable
    RequestResult run(MdsRequest request) {
        Operation operation = ErrnoException.ifNull(operations.get(request.op), Errno.EOPNOTSUPP);
        for (RequiredAccess right : operation.rights) {
            ErrnoException.unless(right.isHeldBy(request), Errno.EACCES);
        }
        ErrnoException.unless(
                request.isReplay() || !cluster.isFull(storage.metadataPoolId()) || isAllowedWhileFull(request),
                Errno.ENOSPC);
        request.isEntitledToRecall = true; // The request is permitted, whichever further inodes it needs.
        return operation.handler.apply(request);
    }

    /**
     * Returns whether a request may run while the metadata pool is full. Requests that add metadata are refused, to
     * save the remaining space for deletions. A client with the MDS cap flag {@code f} may still create directories and
     * set xattrs, which it may need to move a subvolume to the trash.
     */
    private static boolean isAllowedWhileFull(MdsRequest request) {
        return switch (requireNonNull(request.op)) {
            case CREATE -> CreateOps.opensExisting(request);
            case MKNOD, SYMLINK, LINK, MKSNAP -> request.createdBefore != null;
            case MKDIR, SETXATTR, SETLAYOUT, SETDIRLAYOUT -> RequiredAccess.mayIgnoreFull(request);
            default -> true;
        };
    }
}

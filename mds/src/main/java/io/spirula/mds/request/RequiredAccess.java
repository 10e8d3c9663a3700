package io.spirula.mds.request;

import static io.spirula.common.auth.caps.MdsCaps.READ;
import static io.spirula.common.auth.caps.MdsCaps.WRITE;

import io.spirula.common.auth.caps.MdsCaps;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.CallerCredentials;
import io.spirula.common.message.cephfs.FileLock;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.ModeAndOwner;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.mds.state.Cap;
import io.spirula.mds.state.ClientPermissions;
import io.spirula.mds.state.Inode;
import java.util.List;

/**
 * A permission that a {@link RequestHandler} requires. It is checked before the handler runs, in the same task and on
 * the same resolved paths.
 */
enum RequiredAccess {
    /** Reads the inode at the end of the path, or learns that there is none. */
    READ_TARGET,
    /** Searches the target directory: the client gets caps on its entries, as a lookup of each would give it. */
    SEARCH_TARGET,
    /** Reads the inode at the end of the second path. */
    READ_SOURCE,
    /** Reads the target in a second snapshot, so the client needs read access at the target's current path. */
    READ_ALL_VERSIONS,
    /** Reads an inode that is named by its number. */
    FIND_INODE,
    /** Reads the parent directory of an inode that is named by its number. */
    FIND_PARENT,
    /** Reads the target, and writes it if the flags say so. */
    OPEN_TARGET,
    /** Opens the target if it exists, and else creates it. */
    OPEN_OR_CREATE,
    /** Takes a file lock on the target. An exclusive fcntl lock needs write access, as in POSIX. */
    LOCK_TARGET,
    WRITE_TARGET,
    /** Changes the owner, group or mode of the request's target, if the arguments say so. */
    OWN_TARGET,
    /**
     * Sets or removes an xattr of the target. The namespaces ceph, system and trusted, and security.capability, need
     * more than write access.
     */
    SET_XATTR,
    /** Changes the layout of the target. */
    SET_POLICY,
    /** Creates, renames or removes a snapshot of the request's base inode. */
    SNAPSHOT,
    /** Creates an inode under the last name of the path. */
    CREATE_INODE,
    /** Adds, replaces or removes the last name of the path. */
    CHANGE_NAME,
    /** Removes the last name of the second path. */
    REMOVE_SOURCE,
    /** Creates a hard link to the inode of the second path. */
    LINK_SOURCE;

    private static final int STICKY = 0x200;
    private static final int SET_IDS = ModeAndOwner.SET_UID | ModeAndOwner.SET_GID;

    /**
     * Returns whether the client has this access. Resolves paths, and so may throw as {@link ResolvedPath#resolve}
     * does.
     */
    boolean isHeldBy(MdsRequest request) {
        return switch (this) {
            case SEARCH_TARGET -> maySearch(request, request.target().existing());
            case READ_TARGET -> mayRead(request, request.target(), request.message.path());
            case READ_SOURCE -> mayRead(request, request.source(), request.message.path2());
            case READ_ALL_VERSIONS -> may(request, subject(request.target()), READ);
            case FIND_INODE -> mayReach(request, request.base());
            case FIND_PARENT -> {
                Inode parent = request.base().parent();
                yield parent == null || may(request, parent, 0);
            }
            case OPEN_TARGET -> mayOpen(request);
            case OPEN_OR_CREATE -> CreateOps.opensExisting(request) ? mayOpen(request) : mayCreate(request);
            case LOCK_TARGET -> mayLock(request);
            case WRITE_TARGET -> may(request, subject(request.target()), WRITE);
            case OWN_TARGET -> mayOwn(request, request.target().existing());
            case SET_XATTR -> maySetXattr(request, request.target().existing());
            case SET_POLICY -> may(request, subject(request.target()), WRITE | MdsCaps.SET_VXATTR);
            case SNAPSHOT ->
                mayReach(request, request.base()) && may(request, request.base(), WRITE | MdsCaps.SNAPSHOT);
            case CREATE_INODE -> mayCreate(request);
            case CHANGE_NAME -> mayChangeName(request, request.target());
            case REMOVE_SOURCE -> mayChangeName(request, request.source());
            case LINK_SOURCE -> may(request, subject(request.source()), WRITE);
        };
    }

    /**
     * Returns whether a client may look up a name in a directory while resolving a path. If its MDS auth caps do not
     * cover the directory, the name must be on the way to a path that they do cover.
     */
    static boolean mayPass(MdsRequest request, Inode directory, Bytes name) {
        ClientPermissions access = request.session.access();
        if (!access.mayRead(directory)) {
            return access.leadsToGrant(directory, name);
        }
        return maySearch(request, directory);
    }

    static boolean mayIgnoreFull(MdsRequest request) {
        return may(request, subject(request.target()), WRITE | MdsCaps.FULL);
    }

    private static boolean maySearch(MdsRequest request, Inode directory) {
        return request.session.access().ignoresUsers()
                || !directory.attributes().isDirectory()
                || may(request, directory, MdsCaps.EXECUTE);
    }

    /**
     * Returns whether a client may access an inode by its number, without a path lookup. It may if it already has a cap
     * on the inode, or if it has search permission on the inode's ancestors.
     */
    static boolean maySkipTo(MdsRequest request, Inode inode) {
        ClientPermissions access = request.session.access();
        return access.ignoresUsers()
                || request.session.caps().containsKey(inode.ino)
                || Inode.nearest(inode.parent(), at -> access.mayRead(at) && !may(request, at, MdsCaps.EXECUTE))
                        == null;
    }

    private static boolean mayReach(MdsRequest request, Inode inode) {
        return may(request, inode, 0) && maySkipTo(request, inode);
    }

    private static boolean may(MdsRequest request, Inode inode, int access) {
        return request.session
                .access()
                .allows(inode, request.caller, access, inode.attributes().owner());
    }

    /** Returns the inode at a resolved path, or its parent directory if the name does not exist. */
    private static Inode subject(ResolvedPath target) {
        return target.inode() != null ? target.existing() : target.directory();
    }

    /**
     * Returns whether the client may read a request's target. In a snapshot, read access to the start of the path
     * suffices, because the inode may have been renamed since.
     */
    private static boolean mayRead(MdsRequest request, ResolvedPath target, FilePath path) {
        ClientPermissions access = request.session.access();
        return may(request, subject(target), READ)
                || target.inode() == null && access.leadsToGrant(target.directory(), target.name())
                || target.snapshot() != InodeStat.HEAD
                        && access.ignoresUsers()
                        && may(request, request.inode(path.ino()), READ);
    }

    private static boolean mayOpen(MdsRequest request) {
        var args = (RequestArgs.Open) request.message.args();
        ResolvedPath target = request.target();
        boolean writes = (args.writes() || args.has(RequestArgs.Open.TRUNCATE)) && target.snapshot() == InodeStat.HEAD;
        if (request.createdIno() != 0) {
            // The mode does not bind a file's creator. The path does, because any client can repeat a transaction id.
            Inode created = request.inode(request.createdIno());
            return request.session
                    .access()
                    .actsAs(created, request.caller, created.attributes().owner(), 0);
        }
        return mayRead(request, target, request.message.path())
                && (!writes || target.inode() == null || may(request, target.existing(), WRITE));
    }

    private static boolean mayLock(MdsRequest request) {
        var args = (RequestArgs.FileLockArgs) request.message.args();
        Inode inode = request.target().existing();
        if (request.target().snapshot() != InodeStat.HEAD && !may(request, inode, READ)) {
            return false; // The locks are those of the current inode.
        }
        Cap cap = request.session.capOn(inode.ino);
        return args.rule() != RequestArgs.FileLockArgs.FCNTL
                || args.lock().type() != FileLock.EXCLUSIVE
                || cap != null && cap.isWritable()
                || may(request, inode, WRITE);
    }

    private static boolean mayChangeName(MdsRequest request, ResolvedPath target) {
        Inode directory = target.nearest();
        boolean isProtected =
                target.inode() != null && (directory.attributes().owner().mode() & STICKY) != 0;
        return may(request, directory, WRITE)
                && (!isProtected
                        || owns(request, directory, directory.attributes().owner())
                        || owns(
                                request,
                                directory,
                                target.existing().attributes().owner()));
    }

    private static boolean owns(MdsRequest request, Inode place, ModeAndOwner owner) {
        return request.session.access().actsAs(place, request.caller, owner, MdsCaps.CHOWN);
    }

    private static boolean mayCreate(MdsRequest request) {
        Inode directory = request.target().nearest();
        RequestArgs args = request.message.args();
        boolean setsLayout = args instanceof RequestArgs.Open open && LayoutOps.differs(directory, open.layout());
        if (!may(request, directory, setsLayout ? WRITE | MdsCaps.SET_VXATTR : WRITE)) {
            return false;
        }
        int mode = args instanceof RequestArgs.Open open
                ? open.mode()
                : args instanceof RequestArgs.MknodMkdir make && request.op == MdsOp.MKNOD ? make.mode() : 0;
        return request.session.access().ignoresUsers()
                || mayLend(request, directory, CreateOps.owner(request, directory, mode), mode)
                        && (isRoot(request, directory)
                                || XattrOps.initialPairs(request).keySet().stream()
                                        .noneMatch(RequiredAccess::isRootsXattr));
    }

    private static boolean mayOwn(MdsRequest request, Inode inode) {
        ModeAndOwner old = inode.attributes().owner();
        ModeAndOwner wanted = SetattrOps.owner(inode.attributes(), (RequestArgs.Setattr) request.message.args());
        int chown = wanted.uid() != old.uid() ? MdsCaps.CHOWN : 0;
        int chgrp = wanted.gid() != old.gid() ? MdsCaps.CHGRP : 0;
        int gained = wanted.mode() & ~old.mode();
        boolean chmod = gained != 0 || (old.mode() & ~wanted.mode() & ~SET_IDS) != 0; // Any writer may clear those two.
        int lent = (inode.attributes().isFile() ? gained : 0)
                | (chown != 0 ? ModeAndOwner.SET_UID : 0)
                | (chgrp != 0 ? ModeAndOwner.SET_GID : 0);
        return request.session.access().allows(inode, request.caller, WRITE | chown | chgrp, wanted)
                && (!chmod || owns(request, inode, old))
                && mayLend(request, inode, wanted, lent);
    }

    /**
     * Returns whether a client may set the setuid and setgid bits of {@code mode}. Its MDS auth caps must allow it to
     * act as the user or group that these bits would confer.
     */
    private static boolean mayLend(MdsRequest request, Inode place, ModeAndOwner owner, int mode) {
        ClientPermissions access = request.session.access();
        CallerCredentials caller = request.caller;
        var user = new CallerCredentials(owner.uid(), caller.gid(), caller.groups());
        var group = new CallerCredentials(caller.uid(), owner.gid(), List.of());
        return ((mode & ModeAndOwner.SET_UID) == 0 || access.actsAs(place, user, owner, MdsCaps.CHOWN))
                && ((mode & ModeAndOwner.SET_GID) == 0 || access.actsAs(place, group, owner, MdsCaps.CHGRP));
    }

    private static boolean maySetXattr(MdsRequest request, Inode inode) {
        Bytes name = request.message.path2().path();
        if (XattrOps.isVirtual(name)) {
            return may(request, inode, WRITE | MdsCaps.SET_VXATTR);
        }
        if (name.startsWith(Bytes.of("system."))) {
            return owns(request, inode, inode.attributes().owner());
        }
        // The kernel removes the capabilities of a program on behalf of any user who writes to it.
        return !isRootsXattr(name)
                || isRoot(request, inode)
                || request.op == MdsOp.RMXATTR && name.startsWith(Bytes.of("security."));
    }

    private static boolean isRootsXattr(Bytes name) {
        return name.startsWith(Bytes.of("trusted.")) || name.equals(Bytes.of("security.capability"));
    }

    private static boolean isRoot(MdsRequest request, Inode place) {
        return request.session.access().actsAs(place, CallerCredentials.ROOT, new ModeAndOwner(0, 0, 0), 0);
    }
}

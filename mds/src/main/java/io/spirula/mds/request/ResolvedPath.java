package io.spirula.mds.request;

import static io.spirula.common.message.cephfs.InodeStat.HEAD;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.EscapedUtf8;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.types.Errno;
import io.spirula.mds.state.ClientPermissions;
import io.spirula.mds.state.ErrnoException;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.RetryException;
import io.spirula.mds.state.WrongRankException;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The inode, and the directory entry, at which the path of a request ends.
 *
 * @param parent the directory with the last name; null if the path has no name, or ends with that of a snapshot
 * @param inode null if the last name does not exist
 * @param snapshot the snapshot that the path leads into, or {@link InodeStat#HEAD}
 */
record ResolvedPath(
        @Nullable Inode parent, Bytes name, @Nullable Inode inode, long snapshot) {
    static final int MAX_NAME_BYTES = 255;
    static final int MAX_PATH_BYTES = 4096;

    /** The operations on the last dentry of a path. The rank of the parent directory carries them out. */
    private static final Set<MdsOp> ON_NAMES = EnumSet.of(
            MdsOp.LOOKUP,
            MdsOp.CREATE,
            MdsOp.MKNOD,
            MdsOp.MKDIR,
            MdsOp.SYMLINK,
            MdsOp.LINK,
            MdsOp.UNLINK,
            MdsOp.RMDIR,
            MdsOp.RENAME);

    static ResolvedPath of(Inode inode) {
        return new ResolvedPath(null, Bytes.EMPTY, inode, HEAD);
    }

    /**
     * Follows a path. A directory that the path merely passes does not bind the request to this rank.
     *
     * @throws RetryException if an inode or a directory has to be read first
     * @throws WrongRankException if the path leads into a subtree that this rank does not serve now
     * @throws ErrnoException if the path is invalid, or the client may not follow it
     */
    static ResolvedPath resolve(MdsRequest request, FilePath path) {
        ErrnoException.unless(path.path().size() <= MAX_PATH_BYTES, Errno.ENAMETOOLONG);
        boolean fromRoot = path.ino() == 0 || path.ino() == FilePath.ROOT_INO;
        Inode earlier = request.home;
        ResolvedPath at = of(fromRoot ? request.entry(FilePath.ROOT_INO) : request.inodeOrReplica(path.ino()));
        if (at.existing().isUnreachable()) {
            request.use(at.existing()); // Its capabilities may be on their way to this rank.
            throw new ErrnoException(Errno.ESTALE);
        }
        ErrnoException.unless(RequiredAccess.maySkipTo(request, at.existing()), Errno.EACCES);
        boolean inSnapshots = false;
        boolean passesAll = false; // A check takes time for each level above.
        for (Bytes name : path.components()) {
            Inode directory = at.existing();
            ClientPermissions access = request.session.access();
            passesAll = passesAll || access.ignoresUsers() && (at.snapshot != HEAD || access.mayRead(directory));
            ErrnoException.unless(passesAll || RequiredAccess.mayPass(request, directory, name), Errno.EACCES);
            ErrnoException.unless(directory.attributes().isDirectory(), Errno.ENOTDIR);
            ErrnoException.unless(name.size() <= MAX_NAME_BYTES, Errno.ENAMETOOLONG);
            long step = directory.isReplica() && at.snapshot == HEAD
                    ? request.tree.subtrees().step(new Inode.ParentDentry(directory.ino, name))
                    : 0;
            request.home = at.snapshot == HEAD ? earlier : request.home;
            if (step != 0) {
                at = new ResolvedPath(directory, name, request.inodeOrReplica(step), HEAD);
                continue;
            }
            request.use(directory);
            if (name.isEmpty()) {
                ErrnoException.unless(at.snapshot == HEAD, Errno.EINVAL);
            } else if (inSnapshots) {
                long id = SnapshotOps.find(request, directory, name).id();
                at = new ResolvedPath(null, name, directory, id);
                // The inodes of a snapshot may have moved to a subtree that the client may not read.
                request.isEntitledToRecall |= request.op != null && !request.op.isWrite();
            } else {
                long ino = request.find(directory, name, at.snapshot);
                if (ino == 0 && request.hasLostNames(directory, at.snapshot)) { // The name may be among the lost ones.
                    throw new ErrnoException(request.op != null && request.op.isWrite() ? Errno.EROFS : Errno.EIO);
                }
                Inode inode = ino == 0
                        ? null
                        : at.snapshot == HEAD ? request.entry(ino) : request.entry(ino, directory, at.snapshot);
                if (inode != null && at.snapshot == HEAD && inode.disowns(directory, name)) {
                    directory.directory().reportDamage(request.tree.damage());
                    throw new ErrnoException(Errno.EIO);
                }
                at = new ResolvedPath(directory, name, inode, at.snapshot);
            }
            inSnapshots = name.isEmpty();
        }
        if (at.snapshot != HEAD) {
            request.awaitSnapshotSize(at.inode);
            return at;
        }
        at = at.usedBy(request, earlier);
        if (at.inode != null) {
            request.readLinkDirectories(at.inode);
        }
        return at;
    }

    /**
     * Checks that this rank is authoritative for the inode at the end of this path, and records that the request must
     * run on this rank. For an operation on the dentry of a subtree's root, such as a lookup, authority over the parent
     * directory suffices.
     */
    private ResolvedPath usedBy(MdsRequest request, @Nullable Inode earlier) {
        if (parent != null && ON_NAMES.contains(request.op)) {
            request.use(parent);
            if (inode != null && !request.tree.subtrees().isRoot(inode.ino)) {
                request.use(inode);
            }
        } else if (inode != null) {
            request.home = inode.attributes().isDirectory() ? earlier : request.home;
            request.use(inode);
            return parent != null && parent.isReplica() && !request.message.wantsDentry() ? of(inode) : this;
        }
        return this;
    }

    /**
     * Returns the inode.
     *
     * @throws ErrnoException with ENOENT if there is none
     */
    Inode existing() {
        return ErrnoException.ifNull(inode, Errno.ENOENT);
    }

    /**
     * Returns the inode for a change.
     *
     * @throws ErrnoException with ENOENT if there is none, or with EROFS if it is in a snapshot
     */
    Inode changeable() {
        ErrnoException.unless(snapshot == HEAD, Errno.EROFS);
        return existing();
    }

    /**
     * Returns the directory of the last name.
     *
     * @throws ErrnoException with EINVAL if the path has no name
     */
    Inode directory() {
        return ErrnoException.ifNull(parent, Errno.EINVAL);
    }

    Inode nearest() {
        return parent != null ? parent : existing();
    }

    Inode.ParentDentry link() {
        return new Inode.ParentDentry(directory().ino, name);
    }

    String path() {
        String base = nearest().path();
        String last =
                parent == null && !name.isEmpty() ? ".snap/" + EscapedUtf8.decode(name) : EscapedUtf8.decode(name);
        return last.isEmpty() ? base : (base.equals("/") ? "" : base) + "/" + last;
    }

    ResolvedPath with(@Nullable Inode other) {
        return new ResolvedPath(parent, name, other, snapshot);
    }
}

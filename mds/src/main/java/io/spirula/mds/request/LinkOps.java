package io.spirula.mds.request;

import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.types.Errno;
import io.spirula.mds.state.Directory;
import io.spirula.mds.state.ErrnoException;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.SubtreeMap;

/** Handles link, unlink, rmdir and rename. */
final class LinkOps {
    /** The maximum number of hard links of an inode. The inode's record lists all of them. */
    private static final int MAX_LINKS = 32_000;

    private LinkOps() {}

    static RequestResult link(MdsRequest request) {
        ResolvedPath target = request.target();
        ResolvedPath source = request.source();
        Inode inode = source.changeable();
        ErrnoException.unless(!CreateOps.isDots(target.name()), Errno.ENOTEMPTY);
        ErrnoException.unless(target.inode() == null, Errno.EEXIST);
        ErrnoException.unless(!inode.attributes().isDirectory(), Errno.EPERM);
        ErrnoException.unless(!inode.isDeleted(), Errno.ENOENT);
        ErrnoException.unless(inode.links().size() < MAX_LINKS, Errno.EMLINK);
        ErrnoException.unless(inode.subvolume() == target.directory().subvolume(), Errno.EXDEV);
        requireOneSubtree(request, inode, target.directory());
        request.awaitThaw(target.directory());
        CreateOps.lockNewName(request, target);
        request.acquire(inode, CapBits.LINK_SHARED, 0);
        request.announce(target, source);
        request.tree.namespace().link(target.directory(), target.name(), inode, request.time(), request.session);
        return RequestResult.of(RequestResult.ReplyTiming.REPLAYABLE, target.with(inode));
    }

    static RequestResult unlink(MdsRequest request) {
        ResolvedPath target = request.target();
        ErrnoException.unless(!CreateOps.isDots(target.name()), Errno.ENOTEMPTY);
        boolean isDirectory = target.changeable().attributes().isDirectory();
        ErrnoException.unless(target.parent() != null, Errno.EINVAL);
        ErrnoException.unless(isDirectory == (request.op == MdsOp.RMDIR), isDirectory ? Errno.EISDIR : Errno.ENOTDIR);
        prepareRemoval(request, target);
        request.lockName(target);
        request.announce(target, null);
        remove(request, target);
        shrink(request, target);
        return RequestResult.of(RequestResult.ReplyTiming.REPLAYABLE, target.with(null));
    }

    static RequestResult rename(MdsRequest request) {
        ResolvedPath source = request.source();
        ResolvedPath target = request.target();
        ErrnoException.unless(!CreateOps.isDots(source.name()) && !CreateOps.isDots(target.name()), Errno.EBUSY);
        Inode inode = source.changeable();
        Inode from = source.directory();
        Inode to = target.directory();
        Inode replaced = target.inode();
        if (replaced == inode) {
            correctNames(request, inode);
            return RequestResult.EMPTY;
        }
        ErrnoException.unless(!to.isIn(inode), Errno.EINVAL);
        if (inode.attributes().isDirectory() && !from.isIn(to)) {
            ErrnoException.unless(CreateOps.fitsBelow(request, to, inode.branchBytes()), Errno.ENAMETOOLONG);
        }

        ErrnoException.unless(from.subvolume() == to.subvolume(), Errno.EXDEV);
        ErrnoException.unless(inode.links().contains(source.link()), Errno.EIO);
        if (from != to) {
            requireOneSubtree(request, from, to);
            request.awaitThaw(to);
        }
        if (replaced != null) {
            boolean isDirectory = replaced.attributes().isDirectory();
            ErrnoException.unless(
                    replaced.attributes().files() + replaced.attributes().subdirectories() == 0, Errno.ENOTEMPTY);
            ErrnoException.unless(
                    isDirectory == inode.attributes().isDirectory(), isDirectory ? Errno.EISDIR : Errno.ENOTDIR);
            prepareRemoval(request, target);
        }
        request.recallBelow(inode);
        request.acquire(inode, CapBits.LINK_SHARED, 0); // Other clients must see the new ctime.
        request.lockName(source);
        CreateOps.lockNewName(request, target);
        request.announce(target, source);
        if (replaced != null) {
            remove(request, target);
            correctNames(request, replaced);
        }
        boolean wasRealm = request.tree.realms().isRealm(inode);
        request.tree.namespace().rename(from, source.name(), to, target.name(), inode, request.time(), request.session);
        shrink(request, source);
        request.settleLater(inode);
        if (from != to) {
            request.coherence.caps().refresh(request.session, from);
        }
        if (request.tree.realms().of(from) != request.tree.realms().of(to)
                || wasRealm != request.tree.realms().isRealm(inode)) {
            request.coherence.realms().announceSplit(inode);
        }
        // Whether the move of a directory makes a cycle depends on other clients' moves, whose order a replay loses.
        // A name in the path of a client's key decides whether the replays of that client are permitted.
        boolean replayable = !inode.attributes().isDirectory()
                || from == to && !request.server.isInGrants(source) && !request.server.isInGrants(target);
        if (!replayable) {
            request.tree.namespace().changeInheritance();
        }
        // libcephfs forgets the other names with the last reply, so it must not look them up again before that one.
        boolean early = replayable && (replaced == null || replaced.isDeleted());
        return RequestResult.of(
                early ? RequestResult.ReplyTiming.REPLAYABLE : RequestResult.ReplyTiming.FINAL, target.with(inode));
    }

    /**
     * Leaves a link or a move between two subtrees to rank 0, even if this rank has both. Each of them can return
     * without the other, so neither may take over inodes or snap realms of the other.
     */
    private static void requireOneSubtree(MdsRequest request, Inode from, Inode to) {
        SubtreeMap subtrees = request.tree.subtrees();
        if (subtrees.self != 0 && subtrees.of(from) != subtrees.of(to)) {
            request.requireRankZero();
        }
    }

    /**
     * Invalidates the cached dentries of a hard-linked file after a rename has replaced one of its names. Otherwise
     * libcephfs would treat the file's other names as missing, too.
     */
    private static void correctNames(MdsRequest request, Inode replaced) {
        replaced.links().forEach(request.coherence.leases()::invalidate);
        replaced.links().stream()
                .mapToLong(Inode.ParentDentry::directory)
                .distinct()
                .forEach(directory -> request.coherence.caps().correct(request.session, directory));
    }

    private static void prepareRemoval(MdsRequest request, ResolvedPath target) {
        Inode inode = request.use(target.existing());
        ErrnoException.unless(inode.links().contains(target.link()), Errno.EIO);
        if (inode.attributes().isDirectory()) {
            boolean empty = inode.attributes().files() + inode.attributes().subdirectories() == 0;
            ErrnoException.unless(
                    empty && request.tree.snapshots().of(inode.ino).isEmpty(), Errno.ENOTEMPTY);
            ErrnoException.unless(!inode.directory().isDamaged(), Errno.EROFS); // The counts may be wrong.
        }
        if (inode.links().size() > 1) {
            request.use(request.entry(inode.links().get(1).directory()));
        }
        request.acquire(inode, CapBits.LINK_SHARED, 0);
    }

    private static void shrink(MdsRequest request, ResolvedPath removed) {
        request.tree.namespace().fragmenter().shrink(removed.directory().directory(), Directory.keyOf(removed.name()));
    }

    private static void remove(MdsRequest request, ResolvedPath target) {
        Inode inode = target.existing();
        request.tree.namespace().unlink(target.directory(), target.name(), inode, request.time(), request.session);
        request.coherence.caps().announceLinks(inode, request.session);
        if (!inode.isDeleted()) { // Clients may have the file in the realm of the removed name.
            request.coherence.realms().announceSplit(inode);
        } else if (!inode.caps().isEmpty() && request.tree.realms().rootOf(target.directory()) != null) {
            request.coherence.realms().announceDeletion(inode);
        }
        request.settleLater(inode);
    }
}

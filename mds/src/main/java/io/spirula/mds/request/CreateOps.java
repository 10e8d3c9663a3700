package io.spirula.mds.request;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.cephfs.CallerCredentials;
import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.FileTimes;
import io.spirula.common.message.cephfs.InlineData;
import io.spirula.common.message.cephfs.ModeAndOwner;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.Errno;
import io.spirula.mds.caps.ClientWriteRanges;
import io.spirula.mds.state.Directory;
import io.spirula.mds.state.DirectoryFragmenter;
import io.spirula.mds.state.ErrnoException;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeAttributes;
import io.spirula.mds.state.RankClusterAccess;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Handles create, mknod, mkdir and symlink. */
final class CreateOps {
    private static final int PERMISSIONS = 0xfff;
    private static final int ALL_MAY_ACCESS = 0x1ff;
    private static final int MAX_SYMLINK_BYTES = 4096;

    /** The types that mknod creates: files, named pipes, devices and sockets. */
    private static final Set<Integer> NODE_TYPES = Set.of(ModeAndOwner.FILE, 0x1000, 0x2000, 0x6000, 0xc000);

    private final RankClusterAccess cluster;
    private final LayoutOps layouts;

    CreateOps(RankClusterAccess cluster, LayoutOps layouts) {
        this.cluster = cluster;
        this.layouts = layouts;
    }

    static boolean opensExisting(MdsRequest request) {
        var args = (RequestArgs.Open) request.message.args();
        return request.createdBefore != null
                || request.target().inode() != null && !args.has(RequestArgs.Open.EXCLUSIVE);
    }

    RequestResult create(MdsRequest request) {
        var args = (RequestArgs.Open) request.message.args();
        ResolvedPath target = request.target();
        if (opensExisting(request)) {
            return OpenOps.open(request);
        }
        InodeAttributes file = prepare(request, target, ModeAndOwner.FILE | args.mode() & PERMISSIONS);
        file.setLayout(layouts.forNewFile(target.directory(), args.layout()));
        // Files from mknod are never inline, because the manager writes the objects of a clone's files directly.
        if (cluster.mdsMap().inlineData()) {
            file.setInline(new InlineData(1, Bytes.EMPTY));
        }
        Inode inode = add(request, target, file);
        int offered = OpenOps.want(request, inode, args);
        if (args.writes()) {
            inode.setRanges(List.of(ClientWriteRanges.initial(request.session, file.layout())));
        }
        return created(target, inode)
                .offering(offered)
                .withExtra(new Encoder(8).u64(inode.ino).toBytes());
    }

    RequestResult mknod(MdsRequest request) {
        var args = (RequestArgs.MknodMkdir) request.message.args();
        int type = (args.mode() & ModeAndOwner.TYPE) == 0 ? ModeAndOwner.FILE : args.mode() & ModeAndOwner.TYPE;
        ErrnoException.unless(NODE_TYPES.contains(type), Errno.EINVAL);
        ResolvedPath target = request.target();
        InodeAttributes node = prepare(request, target, type | args.mode() & PERMISSIONS);
        node.setRdev(args.rdev());
        node.setLayout(LayoutOps.inherited(target.directory()));
        return created(target, add(request, target, node));
    }

    RequestResult mkdir(MdsRequest request) {
        ResolvedPath target = request.target();
        ErrnoException.unless(fitsBelow(request, target.directory(), 0), Errno.ENAMETOOLONG);
        int mode = ModeAndOwner.DIRECTORY | ((RequestArgs.MknodMkdir) request.message.args()).mode() & PERMISSIONS;
        return created(target, add(request, target, prepare(request, target, mode)))
                .offering(CapBits.FILE_EXCL);
    }

    RequestResult symlink(MdsRequest request) {
        Bytes text = request.message.path2().path();
        ErrnoException.unless(text.size() <= MAX_SYMLINK_BYTES, Errno.ENAMETOOLONG);
        ResolvedPath target = request.target();
        InodeAttributes link = prepare(request, target, ModeAndOwner.SYMLINK | ALL_MAY_ACCESS);
        link.setSymlink(text);
        link.setSize(link.size().withBytes(text.size()));
        link.setLayout(LayoutOps.inherited(target.directory()));
        return created(target, add(request, target, link));
    }

    /**
     * Returns whether a directory tree may be created in or moved into {@code directory}. The inode records along its
     * heaviest path ({@code branchBytes}), plus those of its new ancestors, must stay within
     * {@link Inode#MAX_PATH_WEIGHT_BYTES}. An administrator is exempt, so that any tree can be moved to the trash.
     */
    static boolean fitsBelow(MdsRequest request, @Nullable Inode directory, long branchBytes) {
        long bytes = branchBytes;
        for (Inode at = directory; at != null; at = at.parent()) {
            bytes += at.levelBytes();
        }
        return bytes <= Inode.MAX_PATH_WEIGHT_BYTES || request.session.access().allowsAll();
    }

    static boolean isDots(Bytes name) {
        return name.size() <= 2 && (name.equals(Bytes.of(".")) || name.equals(Bytes.of("..")));
    }

    /** Fails with EINVAL if a dentry name is {@code .} or {@code ..}, or contains a NUL byte. */
    static void checkName(Bytes name) {
        boolean dots = isDots(name);
        for (int i = 0; i < name.size(); i++) {
            ErrnoException.unless(name.get(i) != 0 && !dots, Errno.EINVAL);
        }
    }

    /**
     * Checks that a new dentry's name is valid and that its directory is not full, and revokes the other clients'
     * caching of the name.
     */
    static void lockNewName(MdsRequest request, ResolvedPath target) {
        Bytes name = target.name();
        checkName(name);
        InodeAttributes directory = target.directory().attributes();
        boolean hasRoom = directory.files() + directory.subdirectories() < request.settings.directoryEntries();
        boolean replaces = target.inode() != null;
        ErrnoException.unless(replaces || hasRoom, Errno.ENOSPC);
        request.lockName(target);
        DirectoryFragmenter fragmenter = request.tree.namespace().fragmenter();
        ErrnoException.unless(
                fragmenter.makeRoom(target.directory().directory(), Directory.keyOf(name), replaces, request),
                Errno.ENOSPC);
    }

    private static InodeAttributes prepare(MdsRequest request, ResolvedPath target, int mode) {
        ErrnoException.unless(target.inode() == null && !isDots(target.name()), Errno.EEXIST);
        lockNewName(request, target);
        for (Inode at = target.directory(); at != null && !request.isReplay(); at = at.parent()) {
            long most = at.attributes().quota().maxFiles();
            ErrnoException.unless(
                    most == 0
                            || at.attributes().tree().files()
                                            + at.attributes().tree().directories()
                                    < most,
                    Errno.EDQUOT);
        }
        ModeAndOwner owner = owner(request, target.directory(), mode);
        InodeAttributes attributes = new InodeAttributes(owner, FileTimes.at(request.time()));
        attributes.setXattrs(XattrOps.initial(request));
        return attributes;
    }

    /**
     * Returns the mode and owner of a new inode: the caller's uid and gid, except that a setgid directory passes on its
     * group, and its setgid bit to subdirectories.
     */
    static ModeAndOwner owner(MdsRequest request, Inode directory, int mode) {
        ModeAndOwner parent = directory.attributes().owner();
        CallerCredentials caller = request.message.caller();
        boolean inheritsGroup = (parent.mode() & ModeAndOwner.SET_GID) != 0;
        int inherited =
                inheritsGroup && (mode & ModeAndOwner.TYPE) == ModeAndOwner.DIRECTORY ? ModeAndOwner.SET_GID : 0;
        return new ModeAndOwner(mode | inherited, caller.uid(), inheritsGroup ? parent.gid() : caller.gid());
    }

    private static Inode add(MdsRequest request, ResolvedPath target, InodeAttributes attributes) {
        long ino = request.isReplay()
                ? replayedNumber(request)
                : request.tree.numbers().allocate(request.session, request);
        request.announce(target, null);
        Inode inode = request.tree.namespace().create(ino, attributes, request.session);
        request.tree.namespace().link(target.directory(), target.name(), inode, request.time(), request.session);
        request.settleLater(inode);
        return inode;
    }

    private static long replayedNumber(MdsRequest request) {
        long ino = request.message.ino();
        ErrnoException.unless(
                request.tree.numbers().isFromEarlierDaemon(ino) && request.session.hasReserved(ino), Errno.EINVAL);
        try {
            request.tree.cache().get(ino, request);
        } catch (ErrnoException e) {
            ErrnoException.unless(e.errno() == Errno.ESTALE, Errno.EIO);
            return ino;
        }
        throw new ErrnoException(Errno.EINVAL);
    }

    private static RequestResult created(ResolvedPath target, Inode inode) {
        return RequestResult.of(RequestResult.ReplyTiming.REPLAYABLE, target.with(inode))
                .asCreation();
    }
}

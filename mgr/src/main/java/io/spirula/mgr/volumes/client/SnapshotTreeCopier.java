package io.spirula.mgr.volumes.client;

import static java.util.Objects.requireNonNull;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.env.Futures;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.ClientRequest;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.InlineData;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.LeaseStat;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.ModeAndOwner;
import io.spirula.common.message.cephfs.Quota;
import io.spirula.common.message.cephfs.ReaddirPage;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.message.cephfs.SnapRealm;
import io.spirula.common.types.Errno;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.mgr.client.ClientRuntime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Copies a directory tree from a snapshot into an empty directory, in short steps. Inodes are created one readdir page
 * at a time, and data is copied object by object, so a file keeps its striping and its holes. Directories keep their
 * quotas, pins and striping, but all files get the pool and the namespace of the target directory.
 */
final class SnapshotTreeCopier {
    private static final int PIECE_BYTES = 2 << 20;
    private static final int PIECES_IN_FLIGHT_MAX = 8;
    /**
     * The maximum number of directories on the stack {@link #levels}, which bounds the memory of a copy. Only an
     * extreme tree reaches it: 64 nested directories, each with a full readdir page of subdirectories.
     */
    private static final int LEVELS_MAX = 16_384;

    /** The maximum number of entries in {@link #linked}, which take about 100 bytes each. */
    private static final int LINKED_MAX = 250_000;

    private static final String DISTRIBUTED_PIN = "ceph.dir.pin.distributed";

    /** The maximum length of a source directory's path. Ceph's MDS has no such limit. */
    private static final int PATH_BYTES_MAX = 4096;

    /** The getattr arguments that request all attributes and the inline data. */
    private static final RequestArgs WHOLE = new RequestArgs.Getattr(CapBits.ANY_SHARED | CapBits.FILE_READ);

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int OWNER_AND_TIMES = RequestArgs.Setattr.MODE
            | RequestArgs.Setattr.UID
            | RequestArgs.Setattr.GID
            | RequestArgs.Setattr.MTIME
            | RequestArgs.Setattr.ATIME;

    /** A directory whose entries are being copied. */
    private record DirectoryFrame(
            FilePath path,
            RequestArgs attributes,
            Quota quota,
            int pin,
            long target,
            ReaddirCursor pages,
            long entries) {
        DirectoryFrame(FilePath path, InodeStat source, long target) {
            this(
                    path,
                    SnapshotTreeCopier.attributes(OWNER_AND_TIMES, source),
                    source.quota(),
                    source.pin(),
                    target,
                    new ReaddirCursor(MdsOp.READDIR, path),
                    source.files() + source.subdirectories());
        }
    }

    /**
     * A file whose data is being copied.
     *
     * @param context the snap context for the writes, which keeps the new objects out of snapshots that were taken
     *     earlier
     */
    private record FileCopy(InodeStat source, InodeStat target, SnapContext context) {}

    /**
     * The stack of directories that are not completely copied yet. The last one is processed first, so a directory
     * finishes before its parent.
     */
    private final ArrayDeque<DirectoryFrame> levels = new ArrayDeque<>();

    /** The copy of an inode with hard links, and the number of the source's names that have not been seen yet. */
    private record LinkedCopy(long target, int namesLeft) {}

    /** The copies that are going to get further names, by the inode numbers of their sources. */
    private final Map<Long, LinkedCopy> linked = new HashMap<>();

    private final List<FileCopy> files = new ArrayList<>();
    private DataCopyPosition position = DataCopyPosition.START;
    private long quotaLeftBytes;

    /**
     * The position at which the copying of file data continues: an index into {@link #files}, the number of an object
     * of that file, and an offset in the object.
     */
    private record DataCopyPosition(int file, long object, long offset) {
        static final DataCopyPosition START = new DataCopyPosition(0, 0, 0);
    }

    /**
     * Prepares to copy the snapshot directory {@code path} into the empty directory with the inode number
     * {@code target}.
     *
     * @param quotaLeftBytes the maximum total size of the copied files. The copier checks it, because in CephFS clients
     *     enforce quotas.
     */
    SnapshotTreeCopier(FilePath path, InodeStat source, long target, long quotaLeftBytes) {
        this.quotaLeftBytes = quotaLeftBytes;
        levels.add(new DirectoryFrame(path, source, target));
    }

    boolean isDone() {
        return levels.isEmpty();
    }

    /**
     * Returns whether the next step copies file data rather than creating inodes. A failed data step can be retried;
     * any other failed step cannot.
     */
    boolean isAtData() {
        return position.file < files.size();
    }

    void step(MdsClient client, Supplier<Rados> rados) {
        if (isAtData()) {
            copyPieces(client.runtime(), rados);
            return;
        }
        DirectoryFrame level = levels.getLast();
        if (levels.size() > LEVELS_MAX) {
            throw new CommandException(Errno.E2BIG, "the tree is too deep and too wide");
        } else if (level.path.path().size() > PATH_BYTES_MAX) {
            throw new CommandException(Errno.ENAMETOOLONG, "a path in the snapshot is too long");
        } else if (level.pages.hasNext()) {
            copyEntries(client, level, completed(client, level.path, nextPage(client, level)));
        } else {
            requireIntact(client, level::path, level.pages.count() == level.entries);
            finishDirectory(client, level);
            levels.removeLast();
        }
    }

    /** Reads the next page of a directory, and names the directory if its listing ends with EIO. */
    private static List<ReaddirPage.Entry> nextPage(MdsClient client, DirectoryFrame level) {
        try {
            return level.pages.next(client);
        } catch (CommandException e) {
            requireIntact(client, level::path, e.errno() != Errno.EIO);
            throw e;
        }
    }

    /** Sets a directory's attributes. This comes after its entries, because the source may have exceeded its quota. */
    private static void finishDirectory(MdsClient client, DirectoryFrame level) {
        client.call(setattr(client, level.attributes, level.target));
        if (level.quota.isSet()) {
            String quota = "max_bytes=" + level.quota.maxBytes() + " max_files=" + level.quota.maxFiles();
            client.call(client.setxattr(level.target, "ceph.quota", Bytes.of(quota)));
        }
        if (level.pin >= 0) {
            pin(client, level.target, "ceph.dir.pin", level.pin);
        }
        if (client.isServedBySpirula() && isDistributed(client, level.path)) { // Early releases lack getvxattr.
            pin(client, level.target, DISTRIBUTED_PIN, 1);
        }
    }

    private static boolean isDistributed(MdsClient client, FilePath directory) {
        ClientReply reply = client.call(client.request(
                MdsOp.GETVXATTR, RequestArgs.NONE, directory, FilePath.of(0, DISTRIBUTED_PIN), Bytes.EMPTY));
        return new Decoder(reply.extra())
                .struct(1, (in, version) -> in.string())
                .equals("1");
    }

    /** Sets a pin, unless the MDS refuses it because a pin above the clone decides already. */
    private static void pin(MdsClient client, long directory, String name, int value) {
        CephFsDirectory.unless(
                Errno.EOPNOTSUPP,
                () -> client.call(client.setxattr(directory, name, Bytes.of(Integer.toString(value)))));
    }

    /**
     * Returns the entries of a snapshot's readdir page with up-to-date inodes. Ceph's MDS may list an inode before a
     * writing client has flushed its state for the snapshot; the entry then lacks the shared caps. Such inodes, and
     * those whose inline data was omitted, are fetched again with getattr.
     */
    private static List<ReaddirPage.Entry> completed(
            MdsClient client, FilePath directory, List<ReaddirPage.Entry> page) {
        List<ReaddirPage.Entry> entries = new ArrayList<>();
        List<Bytes> doubtful = new ArrayList<>();
        for (ReaddirPage.Entry entry : page) {
            InodeStat inode = entry.inode();
            if ((inode.cap().caps() & CapBits.ANY_SHARED) == CapBits.ANY_SHARED
                    && !inode.inline().equals(InlineData.OMITTED)) {
                entries.add(entry);
            } else {
                doubtful.add(entry.name());
            }
        }
        List<ClientReply> replies =
                client.callAll(doubtful, name -> client.request(MdsOp.GETATTR, WHOLE, below(directory, name)));
        for (int i = 0; i < replies.size(); i++) {
            entries.add(new ReaddirPage.Entry(doubtful.get(i), LeaseStat.NONE, CephFsDirectory.target(replies.get(i))));
        }
        return entries;
    }

    /**
     * Fetches the attributes of an inode in a snapshot with getattr. Unlike a readdir reply, the result includes the
     * changes that writing clients had not flushed yet.
     */
    static InodeStat stat(MdsClient client, FilePath path) {
        InodeStat inode = CephFsDirectory.target(client.call(client.request(MdsOp.GETATTR, WHOLE, path)));
        requireVersion(client, () -> path, inode);
        return inode;
    }

    /**
     * Fails the copy with EIO if the MDS has lost the attributes that an inode had in the snapshot. This can happen
     * after a metadata repair; the snapshot then wrongly shows the inode's current size and owner.
     */
    private static void requireVersion(MdsClient client, Supplier<FilePath> path, InodeStat inode) {
        requireIntact(client, path, !inode.snapTime().equals(Instant.EPOCH));
    }

    /**
     * Fails the copy with EIO if {@code isIntact} is false, which means that the snapshot is damaged. Does nothing with
     * upstream Ceph's MDS: its entry counts and times in snapshots may be inexact, so the callers' checks prove
     * nothing.
     */
    private static void requireIntact(MdsClient client, Supplier<FilePath> path, boolean isIntact) {
        if (!isIntact && client.isServedBySpirula()) {
            throw new CommandException(
                    Errno.EIO,
                    "the snapshot is damaged at "
                            + CommandInvocation.shown(path.get().path().utf8()));
        }
    }

    /** Copies a page of entries. The further names of an inode become hard links to its first copy. */
    private void copyEntries(MdsClient client, DirectoryFrame level, List<ReaddirPage.Entry> entries) {
        entries.forEach(e -> requireVersion(client, () -> below(level.path, e.name()), e.inode()));
        List<ReaddirPage.Entry> first = new ArrayList<>();
        List<ReaddirPage.Entry> further = new ArrayList<>();
        Set<Long> seen = new HashSet<>();
        for (ReaddirPage.Entry entry : entries) {
            long ino = entry.inode().ino();
            boolean isCopied = linked.containsKey(ino) || entry.inode().links() > 1 && !seen.add(ino);
            (isCopied ? further : first).add(entry);
        }
        copyInodes(client, level, first);
        client.callAll(further, e -> {
            LinkedCopy copy = requireNonNull(linked.get(e.inode().ino()));
            linked.put(e.inode().ino(), new LinkedCopy(copy.target, copy.namesLeft - 1));
            FilePath name = new FilePath(level.target, e.name());
            return client.request(MdsOp.LINK, RequestArgs.NONE, name, FilePath.of(copy.target), Bytes.EMPTY);
        });
        further.forEach(e -> linked.computeIfPresent(e.inode().ino(), (_, copy) -> copy.namesLeft > 0 ? copy : null));
        if (linked.size() > LINKED_MAX) {
            throw new CommandException(Errno.E2BIG, "more than " + LINKED_MAX + " files have hard links");
        }
    }

    private void copyInodes(MdsClient client, DirectoryFrame level, List<ReaddirPage.Entry> entries) {
        client.callAll(entries, e -> creation(client, level.target, e));
        // A safe reply does not describe the new inode.
        List<ClientReply> created = client.callAll(
                entries,
                e -> client.request(MdsOp.LOOKUP, CephFsDirectory.EVERYTHING, new FilePath(level.target, e.name())));
        files.clear();
        position = DataCopyPosition.START;
        List<ClientRequest> layouts = new ArrayList<>();
        List<ClientRequest> sizes = new ArrayList<>();
        List<ClientRequest> owners = new ArrayList<>();
        for (int i = 0; i < entries.size(); i++) {
            InodeStat source = entries.get(i).inode();
            InodeStat target = CephFsDirectory.target(created.get(i));
            if (source.isDirectory()) {
                levels.add(new DirectoryFrame(below(level.path, entries.get(i).name()), source, target.ino()));
                if (source.layout().pool() >= 0) {
                    layouts.add(client.setxattr(target.ino(), "ceph.dir.layout", striping(source.layout())));
                }
                continue;
            }
            if (source.links() > 1) {
                linked.put(source.ino(), new LinkedCopy(target.ino(), source.links() - 1));
            }
            Bytes striping = striping(source.layout());
            if (source.owner().type() == ModeAndOwner.FILE && !striping.equals(striping(target.layout()))) {
                layouts.add(client.setxattr(target.ino(), "ceph.file.layout", striping));
            }
            owners.add(setattr(client, attributes(OWNER_AND_TIMES, source), target.ino()));
            if (source.owner().type() == ModeAndOwner.FILE && source.size().bytes() > 0) {
                if (target.inline().isInline()) {
                    throw new CommandException(
                            Errno.EOPNOTSUPP, "Ceph's metadata server keeps the data of new files inline");
                }
                if (source.size().bytes() > quotaLeftBytes) {
                    throw new CommandException(
                            Errno.EDQUOT, "the snapshot does not fit into the quota of the subvolume group");
                }
                quotaLeftBytes -= source.size().bytes();
                sizes.add(setattr(client, attributes(RequestArgs.Setattr.LENGTH, source), target.ino()));
                files.add(new FileCopy(source, target, context(created.get(i))));
            }
        }
        // The sizes precede the data, so that the removal of an unfinished copy finds all objects.
        List.of(layouts, sizes, owners).forEach(requests -> client.callAll(requests, request -> request));
    }

    static FilePath below(FilePath directory, Bytes name) {
        return new FilePath(directory.ino(), Bytes.concat(List.of(directory.path(), Bytes.of("/"), name)));
    }

    /**
     * Returns the MDS request that creates a copy of an entry's inode in {@code directory}, with the same extended
     * attributes.
     */
    static ClientRequest creation(MdsClient client, long directory, ReaddirPage.Entry entry) {
        InodeStat source = entry.inode();
        FilePath path = new FilePath(directory, entry.name());
        return source.owner().type() == ModeAndOwner.SYMLINK
                ? client.request(
                        MdsOp.SYMLINK, RequestArgs.NONE, path, new FilePath(0, source.symlink()), source.xattrs())
                : client.request(
                        source.isDirectory() ? MdsOp.MKDIR : MdsOp.MKNOD,
                        new RequestArgs.MknodMkdir(source.owner().mode(), source.rdev()),
                        path,
                        FilePath.NONE,
                        source.xattrs());
    }

    private static RequestArgs attributes(int mask, InodeStat source) {
        return new RequestArgs.Setattr(
                mask,
                source.owner(),
                source.times().mtime(),
                source.times().atime(),
                source.times().btime(),
                source.size().bytes(),
                0);
    }

    private static ClientRequest setattr(MdsClient client, RequestArgs args, long target) {
        return client.request(MdsOp.SETATTR, args, FilePath.of(target));
    }

    static Bytes striping(FileLayout layout) {
        return Bytes.of("stripe_unit=" + layout.stripeUnit() + " stripe_count=" + layout.stripeCount() + " object_size="
                + layout.objectSize());
    }

    private static SnapContext context(ClientReply reply) {
        List<SnapRealm> realms = SnapRealm.TRACE.fromBytes(reply.snapTrace());
        return new SnapContext(realms.stream().mapToLong(SnapRealm::seq).max().orElse(0), List.of());
    }

    private void copyPieces(ClientRuntime runtime, Supplier<Rados> rados) {
        try {
            List<CompletableFuture<Void>> pieces = new ArrayList<>();
            DataCopyPosition at = position;
            while (at.file < files.size() && pieces.size() < PIECES_IN_FLIGHT_MAX) {
                FileCopy file = files.get(at.file);
                FileLayout layout = file.source.layout();
                long size = file.source.size().bytes();
                long left = layout.objectBytes(at.object, size) - at.offset;
                pieces.add(copy(rados.get(), file, at, (int) Math.min(left, PIECE_BYTES)));
                if (file.source.inline().isInline()
                        || (left <= PIECE_BYTES && at.object + 1 >= layout.objectCount(size))) {
                    at = new DataCopyPosition(at.file + 1, 0, 0);
                } else if (left <= PIECE_BYTES) {
                    at = new DataCopyPosition(at.file, at.object + 1, 0);
                } else {
                    at = new DataCopyPosition(at.file, at.object, at.offset + PIECE_BYTES);
                }
            }
            runtime.await(Futures.all(pieces));
            position = at;
        } catch (RadosException e) {
            throw new CommandException(e.errno(), "cannot copy data: " + e.getMessage());
        }
    }

    private static CompletableFuture<Void> copy(Rados rados, FileCopy file, DataCopyPosition at, int length) {
        InodeStat source = file.source;
        CompletableFuture<Bytes> read = source.inline().isInline()
                ? CompletableFuture.completedFuture(source.inline().data())
                : pool(rados, source)
                        .atSnapshot(source.snap())
                        .async()
                        .read(Bytes.of(FileLayout.objectName(source.ino(), at.object)), at.offset, length)
                        .exceptionally(SnapshotTreeCopier::hole);
        AsyncIoCtx target =
                pool(rados, file.target).withSnapContext(file.context).async();
        return read.thenCompose(data -> data.isEmpty()
                ? CompletableFuture.allOf()
                : target.write(Bytes.of(FileLayout.objectName(file.target.ino(), at.object)), at.offset, data));
    }

    private static Bytes hole(Throwable error) {
        RadosException cause = RadosException.of(error);
        if (!cause.is(Errno.ENOENT)) {
            throw cause;
        }
        return Bytes.EMPTY;
    }

    private static IoCtx pool(Rados rados, InodeStat file) {
        return rados.ioCtx(file.layout().pool())
                .withNamespace(file.layout().namespace())
                .withTimeout(TIMEOUT);
    }
}

package io.spirula.mds.request;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.LeaseStat;
import io.spirula.common.message.cephfs.ReaddirPage;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.Errno;
import io.spirula.mds.state.Directory;
import io.spirula.mds.state.DirectoryFragment;
import io.spirula.mds.state.ErrnoException;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeAttributes;
import io.spirula.mds.state.RetryException;
import io.spirula.mds.state.SnapshotTable.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/**
 * Lists the entries of a directory that differ between two snapshots. An entry has the id of the older snapshot if it
 * was removed, and else that of the newer one; a name whose inode was replaced has both entries. Subdirectories are
 * always listed. Source: Server::build_snap_diff.
 *
 * <p>A client continues after the last name that it got, so only the last page may be empty. A request therefore
 * compares names until it finds a difference, in steps between which other requests run.
 *
 * <p>A diff reads the inodes of all entries, and needs the permission to read the directory where it is now.
 */
record SnapshotDiff(MdsRequest request, Inode directory, long older, long newer) {
    private static final int STEP_NAMES = 1024;

    /** A dentry key with its inode numbers in the older and the newer snapshot; 0 where the name does not exist. */
    private record ComparedDentry(Bytes key, long before, long after) {}

    private record ChangedInode(Inode inode, long snapshot) {}

    static RequestResult list(MdsRequest request) {
        var args = (RequestArgs.SnapshotDiff) request.message.args();
        ResolvedPath target = request.target();
        Inode directory = target.existing();
        ErrnoException.unless(directory.attributes().isDirectory(), Errno.ENOTDIR);
        long own = target.snapshot();
        ErrnoException.unless(
                own != InodeStat.HEAD && args.other() != InodeStat.HEAD && own != args.other(), Errno.EINVAL);
        // The histories also answer for the snapshots of unrelated directories, which the client must not read here.
        Snapshot other = ErrnoException.ifNull(request.tree.snapshots().get(args.other()), Errno.ENOENT);
        Inode base = request.inodeOrReplica(request.message.path().ino());
        ErrnoException.unless(contains(request, other, base) || contains(request, other, directory), Errno.ENOENT);
        var diff = new SnapshotDiff(request, directory, Math.min(own, other.id()), Math.max(own, other.id()));
        // The client knows the directory in its own snapshot, and needs it in the other one for the entries of that.
        return RequestResult.read(directory, other.id()).withExtra(ReaddirPage.CODEC.toBytes(diff.page(args.page())));
    }

    private static boolean contains(MdsRequest request, Snapshot snapshot, Inode inode) {
        return request.tree.realms().containing(inode).contains(snapshot.id());
    }

    private ReaddirPage page(RequestArgs.Readdir args) {
        Bytes last = request.message.path2().path();
        ErrnoException.unless(last.size() <= ResolvedPath.MAX_NAME_BYTES, Errno.ENAMETOOLONG);
        Bytes start = last.isEmpty() ? Directory.keyOf(args.offsetHash(), last) : Directory.keyOf(last);
        Bytes compared = request.comparedKey == null ? start : request.comparedKey;
        DirectoryFragment fragment = directory.directory().fragmentOf(compared);
        NavigableMap<Bytes, Directory.Entry> all = request.entries(fragment);
        // A missing entry would pass for an unchanged one.
        ErrnoException.unless(
                !request.hasLostNames(directory, older) && !request.hasLostNames(directory, newer), Errno.EIO);
        List<ReaddirPage.Entry> entries = new ArrayList<>();
        int most = args.maxEntries() > 0 ? args.maxEntries() : Integer.MAX_VALUE;
        long budget = LookupOps.pageBudget(args);
        for (ComparedDentry name : readNames(all, compared)) {
            List<ChangedInode> differences = differences(name);
            Bytes text = Directory.nameOf(name.key);
            for (ChangedInode each : differences) {
                budget -= LookupOps.entryBytes(text, each.inode.atOrNow(each.snapshot));
            }
            if (!entries.isEmpty() && (budget < 0 || entries.size() + differences.size() > most)) {
                break;
            }
            for (ChangedInode each : differences) {
                InodeStat stat = request.server.replies.entry(request.session, directory, each.inode, each.snapshot);
                entries.add(new ReaddirPage.Entry(text, LeaseStat.NONE, stat));
            }
            compared = name.key;
        }
        DirectoryFragment next = fragment.next();
        boolean endsFragment = all.higherKey(compared) == null;
        boolean ends = endsFragment && next == null;
        if (entries.isEmpty() && !ends) {
            request.comparedKey = endsFragment && next != null ? next.startKey() : compared;
            request.reads = 0;
            request.server.scheduleLater(request);
            throw new RetryException();
        }
        int flags = ReaddirPage.HASH_ORDER | (ends ? ReaddirPage.END : 0);
        return new ReaddirPage(request.server.replies.dirStat(directory), flags, entries);
    }

    /**
     * Returns the next batch of dentries to compare between the two snapshots.
     *
     * @throws io.spirula.mds.state.RetryException if their inodes have to be read first
     */
    private List<ComparedDentry> readNames(NavigableMap<Bytes, Directory.Entry> all, Bytes after) {
        List<ComparedDentry> names = new ArrayList<>();
        List<LookupOps.DentryRef> inodes = new ArrayList<>();
        long budget = LookupOps.readBudget(request);
        for (Map.Entry<Bytes, Directory.Entry> entry : all.tailMap(after, false).entrySet()) {
            if (names.size() == STEP_NAMES || budget <= 0) {
                break;
            }
            var name = new ComparedDentry(
                    entry.getKey(), entry.getValue().at(older), entry.getValue().at(newer));
            names.add(name);
            for (long ino : new long[] {name.before, name.after == name.before ? 0 : name.after}) {
                if (ino != 0) {
                    inodes.add(new LookupOps.DentryRef(name.key, ino));
                    budget -= request.tree.cache().expectedBytes(ino);
                }
            }
        }
        LookupOps.awaitInodes(request, inodes);
        return names;
    }

    private List<ChangedInode> differences(ComparedDentry name) {
        Inode before = find(name.before);
        Inode after = name.after == name.before ? before : find(name.after);
        List<ChangedInode> differences = new ArrayList<>(2);
        if (before != null && before != after) {
            differences.add(new ChangedInode(before, older));
        }
        if (after != null && (before != after || after.attributes().isDirectory() || isModified(after))) {
            differences.add(new ChangedInode(after, newer));
        }
        return differences;
    }

    /**
     * Returns whether a file's mtime or size differs between the two snapshots. Ceph compares only the mtime, which a
     * program may have set back.
     */
    private boolean isModified(Inode file) {
        InodeAttributes before = file.atOrNow(older);
        InodeAttributes after = file.atOrNow(newer);
        return !before.times().mtime().equals(after.times().mtime())
                || before.size().bytes() != after.size().bytes();
    }

    private @Nullable Inode find(long ino) {
        try {
            Inode inode = ino == 0 ? null : request.inode(ino);
            request.awaitSnapshotSize(inode);
            return inode;
        } catch (ErrnoException e) {
            // A directory keeps its entries for a snapshot until they are pruned, but not their inodes.
            ErrnoException.unless(e.errno() == Errno.ESTALE, e.errno());
            return null;
        }
    }
}

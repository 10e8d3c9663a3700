package io.spirula.mds.state;

import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.SnapRealm;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which snapshots contain an inode, and describes that to clients as snap realms. Ceph: SnapRealm.
 *
 * <p>A snapshot contains the inodes that had a name below its directory when it was taken. Later renames, links and
 * removals do not change that: {@link #keepSnapshots} stores in the inode what its new place would not tell. So a
 * client's older knowledge of a realm stays right until the next snapshot is taken or removed.
 *
 * <p>A file with a further name in a directory that is not cached counts as part of all snapshots of
 * {@linkplain Inode#isCrossed crossed} directories since its names last changed, and an inode that a repair has
 * restored as part of all earlier snapshots. That can cost space, but never data.
 *
 * <p>Once a repair has placed directories or moved names, such a file counts as part of the later snapshots of any
 * directory. Requests on the file read its directories first, unless another rank has them. A directory that is moved
 * out of a restored one is part of all earlier snapshots, too, but its {@code .snap} shows only those of its present
 * ancestors. A listing has no caps on the roots of realms, so a {@code stat} of such an entry takes a request.
 */
public record SnapRealms(SnapshotTable snapshots, InodeCache cache) {
    /** The number of directories with names of one file that are examined for snapshots. */
    public static final int MAX_LINK_DIRECTORIES = 64;

    /** The distance of a realm's sequence number below the root's. It is less once the realm has moved. */
    private static final int BELOW_ROOT = 4;

    private static final int MOVED_BELOW_ROOT = 2;

    /**
     * Returns whether an inode is the root of a snap realm. A directory with a quota is one, because clients find the
     * quotas above an inode by its realms.
     */
    public boolean isRealm(Inode inode) {
        InodeAttributes now = inode.attributes();
        if (now.isDirectory()) {
            return inode.isRoot()
                    || inode.inherited.hasMoved()
                    || now.quota().isSet()
                    || !snapshots.of(inode.ino).isEmpty();
        }
        return now.isFile()
                && (inode.inherited.hasMoved()
                        || inode.links().size() != 1 && !snapshots.all().isEmpty());
    }

    /** Returns whether a file's snap realm may have changed without a change of the directories above the file. */
    public boolean isIndependentFile(Inode inode) {
        return inode.attributes().isFile()
                && (inode.inherited.hasMoved() || inode.links().size() != 1 && snapshots.seq() > 1);
    }

    /** Returns the root of an inode's snap realm. Returns null for the realm of the root directory. */
    public @Nullable Inode rootOf(@Nullable Inode inode) {
        Inode realm = Inode.nearest(inode, this::isRealm);
        return realm == null || realm.isRoot() ? null : realm;
    }

    /** Returns the inode number of the snap realm that an inode belongs to. */
    public long of(@Nullable Inode inode) {
        Inode realm = rootOf(inode);
        return realm == null ? FilePath.ROOT_INO : realm.ino;
    }

    /** Returns whether the snap trace of an inode has the realm of a directory. */
    public boolean isInTrace(Inode directory, Inode inode) {
        Inode realm = inode.parent() == directory ? null : rootOf(directory);
        return realm == null || inode.isIn(realm);
    }

    /** Returns whether a directory has taken a snapshot with it from an earlier place. */
    public static boolean hasPriorSnapshot(Inode directory, long id) {
        return directory.inherited.hasPrior(id);
    }

    /** Returns the ids of the snapshots that contain an inode. For a directory they may include older ones. */
    public NavigableSet<Long> containing(Inode inode) {
        NavigableSet<Long> ids = inheritedBy(inode);
        snapshots.of(inode.ino).forEach(own -> ids.add(own.id()));
        return ids;
    }

    /**
     * Returns the ids of the snapshots that a directory's {@code .snap} may show. Of those that are only assumed to
     * contain a restored directory, it shows the ones of its present ancestors: the others may be other tenants'.
     */
    public NavigableSet<Long> shownIn(Inode directory) {
        long assumedBefore = 0;
        Set<Long> ofAncestors = new HashSet<>();
        for (Inode at = directory; at != null; at = at.parent()) {
            assumedBefore = Math.max(assumedBefore, at.inherited.isRestored() ? at.inherited.since() : 0);
            snapshots.of(at.ino).forEach(own -> ofAncestors.add(own.id()));
        }
        NavigableSet<Long> ids = containing(directory);
        ids.headSet(assumedBefore).retainAll(ofAncestors);
        return ids;
    }

    /** Returns the snap context for a change of a file's objects. */
    public SnapContext contextOf(Inode file) {
        return new SnapContext(snapshots.seq(), List.copyOf(containing(file).descendingSet()));
    }

    /** Returns the distinct directories with names of a file, but at most one more than the examined number. */
    public static List<Long> linkDirectories(Inode file) {
        return file.links().stream()
                .map(Inode.ParentDentry::directory)
                .distinct()
                .limit(MAX_LINK_DIRECTORIES + 1)
                .toList();
    }

    private NavigableSet<Long> inheritedBy(Inode inode) {
        NavigableSet<Long> ids = new TreeSet<>();
        addPrior(inode, 0, ids);
        long since = inode.inherited.since();
        if (!snapshots.anyIn(since, snapshots.seq())) {
            return ids;
        }
        List<Long> directories = linkDirectories(inode);
        if (directories.isEmpty()) {
            return ids;
        }
        addFrom(inode.parent(), since, ids);
        boolean isComplete = directories.size() <= MAX_LINK_DIRECTORIES;
        for (int i = 1; isComplete && i < directories.size(); i++) {
            Inode directory = cache.cached(directories.get(i));
            isComplete = directory != null;
            if (isComplete) {
                addFrom(directory, since, ids);
            }
        }
        if (!isComplete) { // Any other snapshot has either all names of a file or none.
            snapshots.idsWithOuterLinksFrom(since).forEach(ids::add);
        }
        return ids;
    }

    /** Adds the snapshots of a directory from the id {@code first} on; all of them if its place is unknown. */
    private void addFrom(@Nullable Inode directory, long first, NavigableSet<Long> ids) {
        long since = first;
        for (Inode at = directory; at != null; at = at.parent()) {
            for (SnapshotTable.Snapshot own : snapshots.of(at.ino)) {
                if (own.id() >= since) {
                    ids.add(own.id());
                }
            }
            addPrior(at, since, ids);
            since = Math.max(since, at.inherited.since());
            if (at.links().isEmpty()) {
                return;
            }
        }
        ids.addAll(snapshots.idsFrom(since));
    }

    private void addPrior(Inode inode, long first, NavigableSet<Long> ids) {
        if (inode.inherited.isRestored()) {
            snapshots.idsFrom(first).stream().filter(inode.inherited::hasPrior).forEach(ids::add);
            return;
        }
        for (long id : inode.inherited.prior()) {
            if (id < first) {
                return;
            }
            if (snapshots.get(id) != null) {
                ids.add(id);
            }
        }
    }

    /** Runs a change of an inode's names, and leaves the inode in the same snapshots. The inode must be dirty. */
    void keepSnapshots(Inode inode, Runnable change) {
        if (!snapshots.anyIn(inode.inherited.since(), snapshots.seq())) {
            change.run();
            return;
        }
        NavigableSet<Long> before = inheritedBy(inode);
        boolean hadOneName = inode.links().size() == 1;
        boolean hidesSome = inode.attributes().isDirectory() && !shownIn(inode).containsAll(before);
        change.run();
        // The snapshots of a file with several names may be estimates, whose equality proves nothing.
        boolean isExact = hadOneName && inode.links().size() <= 1 || before.isEmpty();
        if (!isExact || !before.equals(inheritedBy(inode))) {
            // A list would make the directory's .snap show the snapshots that are only assumed to contain it.
            inode.inherited = hidesSome
                    ? InheritedSnapshots.restored(snapshots.seq() + 1)
                    : new InheritedSnapshots(snapshots.seq() + 1, List.copyOf(before.descendingSet()), true);
            cache.changed(inode);
        }
    }

    /**
     * Returns the snap realm of an inode, followed by that realm's ancestors. A null inode stands for the root.
     *
     * <p>Clients take a description only if its sequence number is higher than the one that they know. So the numbers
     * rise with each change of the snapshots, and again if a realm moves afterwards. All are below the root's. A snap
     * context has the highest number of a realm and its ancestors, and the kernel keeps a context whose number equals
     * the realm's own. So no realm may get a number that it could have inherited, not even from a former ancestor.
     * Source: build_snap_context in Linux's fs/ceph/snap.c.
     *
     * @param isRepetition whether to raise all numbers by one, so that a kernel builds the snap contexts even if it has
     *     had other ancestors for the realms
     */
    public List<SnapRealm> trace(@Nullable Inode inode, boolean isRepetition) {
        List<Inode> roots = new ArrayList<>();
        for (Inode at = rootOf(inode); at != null; at = rootOf(at.parent())) {
            roots.add(at);
        }
        long seq = snapshots.seq() + (isRepetition ? 1 : 0);
        List<SnapRealm> realms = new ArrayList<>();
        realms.add(new SnapRealm(FilePath.ROOT_INO, 1, 0, 1, seq, ownIds(FilePath.ROOT_INO), List.of()));
        for (Inode root : roots.reversed()) {
            realms.add(describe(root, realms.getLast().ino(), Math.max(1, seq - belowRoot(root))));
        }
        return realms.reversed();
    }

    private int belowRoot(Inode realm) {
        return realm.inherited.since() > snapshots.seq() ? MOVED_BELOW_ROOT : BELOW_ROOT;
    }

    private SnapRealm describe(Inode root, long parent, long seq) {
        long since = root.inherited.since();
        NavigableSet<Long> prior = new TreeSet<>();
        if (root.attributes().isDirectory()) {
            addPrior(root, 0, prior);
        } else { // The parent realm is that of one name only.
            since = snapshots.seq() + 1;
            prior = inheritedBy(root);
        }
        return new SnapRealm(root.ino, 1, parent, since, seq, ownIds(root.ino), List.copyOf(prior.descendingSet()));
    }

    private List<Long> ownIds(long directory) {
        return snapshots.of(directory).reversed().stream()
                .map(SnapshotTable.Snapshot::id)
                .toList();
    }
}

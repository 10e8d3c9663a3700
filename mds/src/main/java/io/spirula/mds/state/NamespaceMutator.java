package io.spirula.mds.state;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.invariant.Invariant;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.FileSizeAndTruncation;
import io.spirula.common.message.cephfs.FileTimes;
import io.spirula.common.message.cephfs.ModeAndOwner;
import io.spirula.common.message.cephfs.RecursiveStats;
import io.spirula.mds.store.InodeNumberTables;
import io.spirula.mds.store.Journal;
import io.spirula.mds.store.OmapTable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Carries out all changes of inodes and directories. It preserves the old values for snapshots, keeps the recursive
 * statistics exact, and puts the changes into the journal. Callers have checked a change, and loaded all that it needs.
 *
 * <p>A parameter {@code by} is the session that would replay a change if it were lost, or null.
 */
public final class NamespaceMutator {
    private static final int PRUNE_BATCH = 4096;
    private static final int RECORD_BYTES = 256;

    private static final int ROOT_MODE = ModeAndOwner.DIRECTORY | 0x1ed;

    private final Journal journal;
    private final InodeCache cache;
    private final SnapshotTable snapshots;
    private final SnapRealms realms;
    private final SubtreeMap subtrees;
    private final ClientWorkQueue scheduler;
    private final DirectoryFragmenter fragmenter;
    private final Map<Long, StatisticsRecount> recounts = new HashMap<>();
    private final Set<Inode> changedQuotas = new LinkedHashSet<>();
    private long inheritanceChangedIn;
    private long changeCount;

    public NamespaceMutator(
            Journal journal,
            InodeCache cache,
            SnapshotTable snapshots,
            SubtreeMap subtrees,
            ClientWorkQueue scheduler,
            MdsSettings settings) {
        this.scheduler = scheduler;
        this.subtrees = subtrees;
        this.journal = journal;
        this.cache = cache;
        this.snapshots = snapshots;
        realms = new SnapRealms(snapshots, cache);
        fragmenter = new DirectoryFragmenter(journal, cache.directories(), this, scheduler, settings);
    }

    public DirectoryFragmenter fragmenter() {
        return fragmenter;
    }

    /** Returns the recounts that a scrub has begun, by directory. The scrub adds and removes them. */
    public Map<Long, StatisticsRecount> recounts() {
        return recounts;
    }

    /** Creates an empty root directory. */
    public Inode createRoot(FileLayout layout, Instant now) {
        var root = new InodeAttributes(new ModeAndOwner(ROOT_MODE, 0, 0), FileTimes.at(now));
        root.setLayout(layout);
        return create(FilePath.ROOT_INO, root, null);
    }

    /** Creates an inode, which has to be linked unless it is the root. */
    public Inode create(long ino, InodeAttributes attributes, @Nullable MdsSession by) {
        Inode inode = new Inode(ino, attributes, OldInodeOrDentryVersions.begin(snapshots));
        if (attributes.isDirectory()) {
            attributes.replaceTree(
                    new RecursiveStats(0, 0, 1, 0, attributes.times().ctime()));
        } else if (!snapshots.all().isEmpty()) {
            inode.inherited = new InheritedSnapshots(snapshots.seq() + 1, List.of(), false);
        }
        inode.writableSince = snapshots.seq() + 1;
        cache.create(inode);
        cache.changed(inode);
        change(inode, by);
        return inode;
    }

    /** Changes the attributes of an inode. */
    public void update(Inode inode, @Nullable MdsSession by, Consumer<InodeAttributes> mutation) {
        change(inode, by);
        InodeAttributes now = inode.attributes();
        RecursiveStats before = now.share();
        now.update(mutation);
        long grown = Math.max(0, cache.changed(inode));
        journal.expect(grown);
        scheduler.spend(grown);
        if (now.isFile() && now.size().bytes() > 0) {
            inode.markHasObjects();
        }
        if (now.isDirectory() && now.times().ctime().isAfter(now.tree().ctime())) {
            now.replaceTree(
                    now.tree().plus(new RecursiveStats(0, 0, 0, 0, now.times().ctime())));
        }
        weighBranch(inode);
        RecursiveStats added = now.share().minus(before);
        recountShare(inode, added);
        count(inode.parent(), added);
    }

    /**
     * Journals that a client is about to write a file, if a snapshot of the file has been taken since the last time.
     */
    public void beginWrites(Inode file) {
        if (snapshots.anyIn(file.writableSince, snapshots.seq())
                && realms.containing(file).ceiling(file.writableSince) != null) {
            change(file, null);
            file.writableSince = snapshots.seq() + 1;
        }
    }

    /**
     * Applies the result of a size recovery to a file, and to its versions in the snapshots that were taken after the
     * failed client's last write. Those snapshots have the data that the client has not reported.
     */
    public void recover(Inode file, Consumer<InodeAttributes> correction) {
        FileSizeAndTruncation flushed = file.attributes().size();
        update(file, null, correction);
        setHistory(file, file.history.corrected(file.writableSince, old -> {
            if (old.size().equals(flushed)) {
                correction.accept(old);
            }
        }));
    }

    /**
     * Updates the parent directory's record of its heaviest path with this directory's {@link Inode#branchBytes}, which
     * limits the depth of trees. {@link #count} carries the value further up and journals it.
     */
    public static void weighBranch(Inode inode) {
        if (inode.attributes().isDirectory() && inode.parent() != null) {
            inode.parent().belowBytes = Math.max(inode.parent().belowBytes, inode.branchBytes());
        }
    }

    /**
     * Journals an inode for a change that clients can see and that does not affect recursive statistics. Call it before
     * the change.
     */
    public void change(Inode inode, @Nullable MdsSession by) {
        if (by != null) {
            by.observe(inode);
        }
        changeCount++;
        inode.changedIn = journal.openBatch();
        inode.changedBy = by;
        save(inode);
    }

    /** Returns the number of client-visible inode changes so far. */
    public long changeCount() {
        return changeCount;
    }

    /**
     * Marks an inode dirty in the open journal batch, and preserves its old version for snapshots. Call it directly for
     * changes that clients cannot see.
     */
    public void save(Inode inode) {
        Invariant.check(!inode.isReplica(), "a rank does not change a copy", inode);
        inode.isDirty = true;
        if (inode.history.first() <= snapshots.seq()) {
            OldInodeOrDentryVersions history =
                    inode.history.preserving(realms, inode, inode::encodeVersion, inode.attributes()::encodeBulk);
            // A flush adds a version to each directory above its file, and cannot be refused.
            boolean grows = history.versions().size() > inode.history.versions().size();
            setHistory(inode, grows && inode.isOverweight() ? history.withLastMerged() : history);
        }
        if (inode.savedIn() != journal.openBatch()) {
            inode.savedIn = journal.openBatch();
            journal.expect(inode.extraBytes());
            // A key does not pay for the snapshots and attributes with which others enlarge a common ancestor.
            scheduler.spend(RECORD_BYTES
                    + (inode.attributes().isDirectory() && InodeMemoryCharge.isShared(inode) ? 0 : inode.extraBytes()));
            journal.saveLater(inode);
        }
    }

    private void setHistory(Inode inode, OldInodeOrDentryVersions history) {
        inode.history = history;
        inode.historyBytes = history.sizeBytes();
        cache.changed(inode);
    }

    /**
     * Returns whether an inode's xattrs or inline data may be changed. A change keeps the old values in the inode's
     * record for snapshots, so the record must not be too large already. If it is, first drops the versions that only
     * removed snapshots needed.
     */
    public boolean hasRoom(Inode inode) {
        if (inode.historyBytes() > Inode.MAX_HISTORY_BYTES || inode.isOverweight()) {
            save(inode);
        }
        return inode.historyBytes() <= Inode.MAX_HISTORY_BYTES && !(inode.isInSnapshots() && inode.isOverweight());
    }

    /**
     * Records that the open journal batch changes something that inodes inherit from a directory above them: a layout,
     * a policy vxattr such as a pin, or the path.
     */
    public void changeInheritance() {
        inheritanceChangedIn = journal.openBatch();
    }

    /**
     * Returns the journal batch that last changed something that inodes inherit from their ancestors: a layout, a
     * policy vxattr or the path. If a failover lost that batch, a replayed request could have a different result.
     */
    public long inheritanceChangedIn() {
        return inheritanceChangedIn;
    }

    /** Adds a delta to the recursive statistics (rstat) of a directory and its ancestors. */
    public void count(@Nullable Inode directory, RecursiveStats added) {
        for (Inode at = directory; at != null; at = at.parent()) {
            if (!at.isReplica()) {
                save(at);
            }
            at.attributes().replaceTree(at.attributes().tree().plus(added));
            recountShare(at, added);
            weighBranch(at);
            if (at.attributes().quota().isSet()) {
                changedQuotas.add(at);
            }
        }
    }

    /** Reports a change of an inode's share of the recursive statistics to the recount of its parent, if any. */
    private void recountShare(Inode inode, RecursiveStats added) {
        if (!recounts.isEmpty() && !inode.links().isEmpty()) {
            Inode.ParentDentry link = inode.links().getFirst();
            StatisticsRecount recount = recounts.get(link.directory());
            if (recount != null && recount.covers(link.name())) {
                recount.addTree(added);
            }
        }
    }

    private void recountName(Inode directory, Bytes name, Inode inode, int added) {
        StatisticsRecount recount = recounts.isEmpty() ? null : recounts.get(directory.ino);
        if (recount != null && recount.covers(name)) {
            recount.addName(inode, added);
        }
    }

    private void assignLinks(Inode inode, List<Inode.ParentDentry> links) {
        RecursiveStats share = inode.attributes().share();
        recountShare(inode, RecursiveStats.ZERO.minus(share));
        inode.links = List.copyOf(links);
        recountShare(inode, share);
    }

    /** Links an inode into a directory under a name that does not exist yet. */
    public void link(Inode directory, Bytes name, Inode inode, Instant time, @Nullable MdsSession by) {
        addEntry(directory, name, inode, time, by);
        change(inode, by);
        List<Inode.ParentDentry> links = new ArrayList<>(inode.links());
        links.add(new Inode.ParentDentry(directory.ino, name));
        if (links.size() == 1) {
            assignLinks(inode, links);
            move(inode, directory);
        } else {
            setLinks(inode, links, false);
            markCrossed(requireNonNull(inode.parent()), directory);
            update(inode, by, now -> {
                now.setLinkCount(links.size());
                now.changed(time);
            });
        }
    }

    /** Removes a name of an inode. The directory of the inode's second link, if it has one, must be cached. */
    public void unlink(Inode directory, Bytes name, Inode inode, Instant time, MdsSession by) {
        removeEntry(directory, name, inode, time, by);
        List<Inode.ParentDentry> links = new ArrayList<>(inode.links());
        int index = links.indexOf(new Inode.ParentDentry(directory.ino, name));
        links.remove(index);
        update(inode, by, now -> {
            now.setLinkCount(links.size());
            now.changed(time);
        });
        if (links.isEmpty()) {
            inode.formerPath = Inode.shortened(inode.path());
            cache.changed(inode);
            ExportedSubtree subtree = subtrees.self == 0 ? null : subtrees.of(directory);
            inode.deletedIn = subtree == null ? 0 : subtree.id;
        }
        setLinks(inode, links, index == 0);
    }

    /**
     * Replaces the names in an inode's record during a recovery, and deletes the inode if there are none. Changes no
     * directory and no statistics: a scrub has to rebuild the directories concerned. The inode stays in the snapshots
     * that contain it.
     *
     * @param links the new names. If the inode is cached, so must be the directory of the first one
     */
    public void replaceLinks(Inode inode, List<Inode.ParentDentry> links) {
        change(inode, null);
        if (links.isEmpty()) {
            inode.formerPath = Inode.shortened(inode.path());
        } else {
            markUnknownCrossing();
        }
        if (links.size() != inode.links().size()) {
            inode.attributes().update(now -> now.setLinkCount(links.size()));
        }
        realms.keepSnapshots(inode, () -> {
            assignLinks(inode, links);
            if (cache.cached(inode.ino) == inode) {
                Inode parent =
                        links.isEmpty() ? null : cache.cached(links.getFirst().directory());
                InodeCache.setParent(inode, parent);
            }
        });
        inode.setNeedsBacktrace(inode.attributes().isFile() && !links.isEmpty());
    }

    /**
     * Removes one of an inode's several names, which its directory neither has nor counts. The directory of the inode's
     * next primary link must be cached.
     */
    public void dropLostLink(Inode inode, Inode.ParentDentry lost) {
        List<Inode.ParentDentry> links = new ArrayList<>(inode.links());
        links.remove(lost);
        update(inode, null, now -> now.setLinkCount(links.size()));
        setLinksWithout(inode, lost, links);
    }

    /** Replaces a name of an inode, which its directory neither has nor counts, by a name that does not exist yet. */
    public void replaceLostLink(Inode inode, Inode.ParentDentry lost, Inode to, Bytes name, Instant time) {
        addEntry(to, name, inode, time, null);
        markUnknownCrossing();
        change(inode, null);
        List<Inode.ParentDentry> links = new ArrayList<>(inode.links());
        links.set(links.indexOf(lost), new Inode.ParentDentry(to.ino, name));
        setLinksWithout(inode, lost, links);
    }

    private void setLinksWithout(Inode inode, Inode.ParentDentry lost, List<Inode.ParentDentry> links) {
        boolean wasPrimary = inode.links().getFirst().equals(lost);
        if (wasPrimary) {
            count(inode.parent(), inode.attributes().share()); // The move takes the share away again.
        }
        setLinks(inode, links, wasPrimary);
    }

    /** Moves a dentry of an inode to a name that does not exist yet. */
    public void rename(Inode from, Bytes oldName, Inode to, Bytes newName, Inode inode, Instant time, MdsSession by) {
        Invariant.check(from == to || !to.isIn(inode), "a directory does not move below itself", inode);
        removeEntry(from, oldName, inode, time, by);
        addEntry(to, newName, inode, time, by);
        update(inode, by, now -> now.changed(time));
        List<Inode.ParentDentry> links = new ArrayList<>(inode.links());
        int index = links.indexOf(new Inode.ParentDentry(from.ino, oldName));
        links.set(index, new Inode.ParentDentry(to.ino, newName));
        setLinks(inode, links, index == 0);
        if (from != to && (links.size() > 1 || inode.isCrossed || inode.inherited.hasMoved())) {
            markCrossed(from, to);
        }
    }

    /** Marks each directory as {@linkplain Inode#isCrossed crossed} whose tree has only one of two directories. */
    private void markCrossed(Inode one, Inode other) {
        Set<Inode> aboveOne = new HashSet<>();
        for (Inode at = one; at != null; at = at.parent()) {
            aboveOne.add(at);
        }
        Inode common = Inode.nearest(other, aboveOne::contains);
        for (Inode start : List.of(one, other)) {
            for (Inode at = start; at != null && at != common; at = at.parent()) {
                markCrossed(at);
            }
        }
    }

    private void markCrossed(Inode directory) {
        if (!directory.isCrossed) {
            save(directory);
            directory.isCrossed = true;
        }
    }

    /** Records that a repair has placed a name without knowing which borders the inode's hard links now cross. */
    private void markUnknownCrossing() {
        Inode root = cache.cached(FilePath.ROOT_INO);
        if (root != null && !root.isReplica()) {
            markCrossed(root);
        }
    }

    /** Replaces the names of an inode that has had a name. The inode stays in the snapshots that contain it. */
    private void setLinks(Inode inode, List<Inode.ParentDentry> links, boolean hasNewPrimaryLink) {
        realms.keepSnapshots(inode, () -> {
            assignLinks(inode, links);
            if (hasNewPrimaryLink) {
                move(
                        inode,
                        links.isEmpty()
                                ? null
                                : requireNonNull(cache.cached(links.getFirst().directory())));
            }
        });
    }

    private void move(Inode inode, @Nullable Inode parent) {
        if (inode.parent() != parent) {
            count(inode.parent(), RecursiveStats.ZERO.minus(inode.attributes().share()));
            InodeCache.setParent(inode, parent);
            weighBranch(inode);
            count(parent, inode.attributes().share());
        }
        inode.setNeedsBacktrace(inode.attributes().isFile() && parent != null);
    }

    private void addEntry(Inode directory, Bytes name, Inode inode, Instant time, @Nullable MdsSession by) {
        Bytes key = Directory.keyOf(name);
        Invariant.check(inodeAt(directory, key) == 0, "a new name is free", directory);
        setEntry(directory.directory(), key, inode.ino);
        recountName(directory, name, inode, 1);
        update(directory, by, now -> countEntry(now, inode, 1, time));
    }

    private void removeEntry(Inode directory, Bytes name, Inode inode, Instant time, MdsSession by) {
        Bytes key = Directory.keyOf(name);
        Invariant.check(inodeAt(directory, key) == inode.ino, "a removed name belongs to its inode", inode);
        setEntry(directory.directory(), key, 0);
        recountName(directory, name, inode, -1);
        update(directory, by, now -> countEntry(now, inode, -1, time));
        if (directory.attributes().subdirectories() == 0) {
            directory.belowBytes = 0;
        }
    }

    /**
     * Returns the inode number in a directory's dentry, or 0 if there is no such dentry. Called before the dentry is
     * changed, so it also asserts that the directory is not damaged.
     */
    private static long inodeAt(Inode inode, Bytes key) {
        Invariant.check(!inode.directory().isDamaged(), "only a repair changes a damaged directory", inode);
        return DirectoryCache.loaded(inode.directory(), key).ino();
    }

    /**
     * Drops the old versions of a fragment's dentries that no existing snapshot needs any more, if the whole fragment
     * is in memory. Each call handles a limited number of dentries.
     */
    void prune(DirectoryFragment fragment) {
        if (fragment.isComplete && fragment.prunedAt != snapshots.seq()) {
            List<Bytes> unneeded = requireNonNull(fragment.cached).entrySet().stream()
                    .filter(entry -> !entry.getValue().history().versions().isEmpty()
                            && !entry.getValue().history().isNeeded(snapshots))
                    .limit(PRUNE_BATCH)
                    .map(Map.Entry::getKey)
                    .toList();
            for (Bytes key : unneeded) {
                Directory.Entry old = DirectoryCache.loaded(fragment.directory, key);
                putEntry(
                        fragment.directory,
                        key,
                        old,
                        new Directory.Entry(
                                old.ino(),
                                new OldInodeOrDentryVersions(old.history().first(), List.of())));
            }

            fragment.prunedAt = unneeded.size() < PRUNE_BATCH ? snapshots.seq() : 0;
        }
    }

    private static void countEntry(InodeAttributes directory, Inode inode, int added, Instant time) {
        if (inode.attributes().isDirectory()) {
            directory.addSubdirectories(added);
        } else {
            directory.addFiles(added);
        }
        directory.modified(time);
    }

    /**
     * Points a dentry to an inode, or to none for 0, without updating the directory's statistics. The current task must
     * have asked the {@link DirectoryCache} for the dentry.
     */
    public void setEntry(Directory directory, Bytes key, long ino) {
        Directory.Entry old = DirectoryCache.loaded(directory, key);
        OldInodeOrDentryVersions history = old.isAbsent()
                ? OldInodeOrDentryVersions.begin(snapshots)
                : old.history()
                        .preserving(
                                realms,
                                directory.inode,
                                () -> old.ino() == 0 ? Bytes.EMPTY : OmapTable.key(old.ino()),
                                () -> Bytes.EMPTY);
        putEntry(directory, key, old, new Directory.Entry(ino, history));
    }

    /**
     * Adds a lost dentry again, as {@link #setEntry} does. The snapshots that were taken since the inode's last change
     * get the dentry, too, because the inode has had the same names in them.
     */
    public void restoreEntry(Directory directory, Bytes key, Inode inode) {
        Directory.Entry old = DirectoryCache.loaded(directory, key);
        if (old.isAbsent()) {
            var history = new OldInodeOrDentryVersions(inode.history.first(), List.of());
            putEntry(directory, key, old, new Directory.Entry(inode.ino, history));
        } else {
            setEntry(directory, key, inode.ino);
        }
    }

    /**
     * Removes a dentry that its inode contradicts, as {@link #setEntry} does. The snapshots that were taken since the
     * inode's last change lose the dentry, too, because the inode has had the same names in them.
     *
     * @param inode null if it is unreadable
     */
    public void removeOutdatedEntry(Directory directory, Bytes key, @Nullable Inode inode) {
        long since = DirectoryCache.loaded(directory, key).history().first();
        setEntry(directory, key, 0);
        if (inode != null && !inode.inherited.isRestored()) {
            Directory.Entry kept = DirectoryCache.loaded(directory, key);
            putEntry(directory, key, kept, new Directory.Entry(0, kept.history().cut(since, inode.history.first())));
        }
    }

    /** Adds a dentry with its history as {@link #setEntry} does, unless the directory has one with the key. */
    public void putEntryIfAbsent(Directory directory, Bytes key, Directory.Entry entry) {
        Directory.Entry old = DirectoryCache.loaded(directory, key);
        if (old.isAbsent() && !entry.isAbsent()) {
            putEntry(directory, key, old, entry);
        }
    }

    private void putEntry(Directory directory, Bytes key, Directory.Entry old, Directory.Entry entry) {
        DirectoryFragment fragment = directory.fragmentOf(key);
        if (!old.isAbsent()) {
            fragment.count(key, old, -1);
        }
        if (entry.isAbsent()) {
            journal.remove(fragment.table(), key);
        } else {
            fragment.count(key, entry, 1);
            journal.put(fragment.table(), key, entry.encode());
        }
        fragment.changeCount++;
        cache.directories().put(fragment, key, entry);
        if (directory.inode != null) {
            save(directory.inode);
        }
    }

    /** Journals a directory whose list of fragments has changed. */
    void saveResized(Inode directory) {
        save(directory);
        cache.changed(directory);
    }

    /**
     * Records that the listing of a snapshot or the head has left out a name, because its inode is unreadable. The page
     * waits until that is durable, so that the listing also fails at its end if another server answers then.
     */
    public void omit(Inode directory, long snapshot, Bytes name) {
        if (!Objects.equals(name, directory.directory().omittedName(snapshot))) {
            directory.directory().omit(snapshot, name, snapshots);
            directory.changedIn = journal.openBatch();
            directory.changedBy = null;
            saveResized(directory);
        }
    }

    /** Gives a restored directory inode the fragments that a repair has rebuilt. */
    public void adopt(Inode inode, Directory rebuilt) {
        cache.directories().forget(inode.directory());
        inode.setDirectory(rebuilt);
        saveResized(inode);
    }

    /**
     * Makes a restored inode part of all existing snapshots, because the record of those that contain it is lost. Its
     * present attributes stand for the lost versions. A directory counts as crossed.
     */
    public void addToAllSnapshots(Inode restored) {
        if (restored.attributes().isDirectory()) {
            markCrossed(restored);
            markUnknownCrossing();
        }
        if (!snapshots.all().isEmpty()) {
            save(restored);
            restored.restoredAt = snapshots.seq() + 1;
            restored.inherited = InheritedSnapshots.restored(snapshots.seq() + 1);
            setHistory(restored, new OldInodeOrDentryVersions(1, List.of()));
            if (restored.attributes().isDirectory()) {
                restored.directory().markRebuilt(0); // Its counts say nothing about the names in those snapshots.
            }
        }
    }

    /** Removes a deleted inode whose data is gone, or retains it for as long as snapshots contain it. */
    public void purge(Inode inode) {
        boolean wasRetained = inode.isPurged();
        save(inode);
        inode.markPurged();
        if (inode.isGone()) {
            inode.save(journal); // The table must not yield the inode again while the batch is open.
            cache.remove(inode);
            if (inode.attributes().isDirectory()) {
                inode.directory().fragments.forEach(fragment -> journal.drop(fragment.table()));
            }
            if (wasRetained) {
                journal.remove(InodeNumberTables.retainedOf(inode.ino), OmapTable.key(inode.ino));
            }
        } else if (!wasRetained) {
            InodeNumberTables.retain(journal, inode.ino);
        }
    }

    /** Returns the directories with quotas whose usage has changed since the last call. */
    public List<Inode> takeChangedQuotas() {
        List<Inode> changed = List.copyOf(changedQuotas);
        changedQuotas.clear();
        return changed;
    }
}

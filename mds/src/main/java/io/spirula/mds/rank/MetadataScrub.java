package io.spirula.mds.rank;

import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.RecursiveStats;
import io.spirula.common.types.Errno;
import io.spirula.mds.caps.CapIssuer;
import io.spirula.mds.caps.CoherenceServices;
import io.spirula.mds.state.DamageTable;
import io.spirula.mds.state.Directory;
import io.spirula.mds.state.DirectoryFragment;
import io.spirula.mds.state.FileTree;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeAttributes;
import io.spirula.mds.state.MemoryLimits;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.state.RetryException;
import io.spirula.mds.state.StatisticsRecount;
import io.spirula.mds.store.AsyncForEach;
import io.spirula.mds.store.RankStorage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Walks a directory tree to find damaged metadata and wrong statistics, and repairs it on request. Each inode's record
 * lists its names, so a directory's entries are restored from the inode tables. {@link LostInodeRecovery} restores lost
 * inodes. Ceph: ScrubStack.
 *
 * <p>The walk is depth first, and takes a batch of dentries at a time. So its memory depends only on the depth.
 *
 * <p>The scrub sums the statistics of a directory's children in the order of the listing. A change of a child that it
 * has passed corrects the sum, so the result is exact while clients work.
 */
final class MetadataScrub {
    /** The scrub option that scans the data pools for lost files even if no damage is found. */
    static final String SCAN_DATA = "scan data";

    private static final int MAX_INODES_IN_FLIGHT = 256;
    private static final long BATCH_BYTES = 2 << 20;
    private static final int MAX_ROUNDS = 16;

    /** A directory on the path of the walk. Its inode is pinned. */
    private static final class OpenDirectory {
        final Inode inode;
        final StatisticsRecount recount = new StatisticsRecount();

        /** The subdirectories of the last batch that have yet to be walked. */
        final Deque<Long> subdirectories = new ArrayDeque<>(0);

        /** The inodes that were read for the next batch, which are pinned, and the numbers of the unreadable ones. */
        final List<Inode> pinned = new ArrayList<>();

        final Set<Long> unreadable = new HashSet<>();

        /** The last fragment that was compared with its object. */
        @Nullable
        DirectoryFragment compared;

        OpenDirectory(Inode inode) {
            this.inode = inode;
        }
    }

    /** The damaged directories that have been found. They stay in the cache, and so read-only, until their repair. */
    final SortedMap<Long, Inode> damaged = new TreeMap<>();

    final LostInodeRecovery salvage;

    private final FileTree tree;
    private final RankStorage storage;
    private final RankClusterAccess cluster;
    private final Reactor reactor;
    private final CapIssuer caps;
    private final UnnamedInodeScan unnamed;
    private final UnfinishedRepairFlag mark;

    /** Whether this repair completes an earlier one, whose damage may be anywhere in the tree. */
    private final boolean resumes;

    private final boolean repairs;
    private final boolean scansData;
    private final Deque<OpenDirectory> path = new ArrayDeque<>();
    private boolean recursive;
    private boolean isRootLost;
    private boolean hasScannedInodes;
    private int rounds;
    private int errno;
    private long checked;
    private long repaired;
    private long outdatedBacktraces;
    private long wrongStatistics;

    MetadataScrub(
            FileTree tree,
            RankStorage storage,
            RankClusterAccess cluster,
            Reactor reactor,
            MemoryLimits limits,
            CoherenceServices coherence,
            UnfinishedRepairFlag mark,
            List<String> options) {
        this.tree = tree;
        this.storage = storage;
        this.cluster = cluster;
        this.reactor = reactor;
        caps = coherence.caps();
        this.mark = mark;
        repairs = options.contains("repair");
        resumes = repairs && mark.isSet();
        recursive = resumes || options.contains("recursive");
        scansData = resumes || options.contains(SCAN_DATA);
        salvage = new LostInodeRecovery(tree, storage, cluster, reactor, limits, caps, this, mark);
        unnamed = new UnnamedInodeScan(tree, storage, cluster.log(), reactor, coherence, this, salvage);
    }

    /** Describes how far the scrub has come, for an operator. */
    String progress() {
        String repair = "; repair round " + rounds + ": " + salvage.listedObjects() + " data objects listed, "
                + salvage.restored + " inodes restored";
        String names = unnamed.examined == 0 ? "" : "; " + unnamed.examined + " names of stored inodes looked up";
        return checked + " inodes checked" + (rounds == 0 ? "" : repair) + names;
    }

    /** Scrubs the directory at a path. {@code then} gets a summary, or null if there is no such directory. */
    void start(List<Bytes> names, long from, Consumer<@Nullable Json> then) {
        withDirectory(from, (inode, retry) -> {
            if (names.isEmpty() && (inode != null || from == FilePath.ROOT_INO)) {
                walk(resumes ? FilePath.ROOT_INO : from, then);
            } else if (inode == null) {
                then.accept(null);
            } else {
                long ino = tree.cache().directories().find(inode, names.getFirst(), InodeStat.HEAD, retry);
                start(names.subList(1, names.size()), ino, then);
            }
        });
    }

    /**
     * Checks the directory tree below the inode {@code from}. If damage is found and the scrub is to repair it, runs a
     * round of repairs and checks the tree again.
     */
    private void walk(long from, Consumer<@Nullable Json> then) {
        checked = 0;
        isRootLost = false;
        open(from, () -> {
            boolean hasWork = !damaged.isEmpty() || isRootLost || scansData && rounds == 0 || salvage.hasNextPass();
            // The recovery of a journal, during which the rank is not active, names its inodes by itself.
            boolean scansInodes = recursive && from == FilePath.ROOT_INO && caps.isActive() && !hasScannedInodes;
            if (repairs && hasWork) {
                repair(from, then);
            } else if (repairs && scansInodes) {
                findUnnamedInodes(then);
            } else {
                finish(0, then);
            }
        });
    }

    private void repair(long from, Consumer<@Nullable Json> then) {
        if (rounds++ == MAX_ROUNDS * salvage.passes) {
            finish(0, then);
            return;
        }
        salvage.round(scansData, errno -> {
            if (errno == 0) {
                // Only a scan of all inodes, after a walk of the whole tree, finds the one that has lost a conflict.
                recursive |= salvage.hadConflict;
                hasScannedInodes &= !salvage.hadConflict;
                walk(salvage.hadConflict ? FilePath.ROOT_INO : from, then);
            } else {
                cluster.log().error("scrub cannot read the pools: " + Errno.textOf(errno));
                finish(errno, then);
            }
        });
    }

    /** Gives names to the inodes that the walk has missed, and walks the tree again if there were any. */
    private void findUnnamedInodes(Consumer<@Nullable Json> then) {
        hasScannedInodes = true;
        unnamed.run(() -> {
            if (unnamed.lacksDirectories || !damaged.isEmpty()) {
                repair(FilePath.ROOT_INO, then);
            } else if (unnamed.relinked > 0) {
                walk(FilePath.ROOT_INO, then);
            } else {
                finish(0, then);
            }
        });
    }

    /** Returns the error with which the data pools have made the scrub give up, or 0. */
    int errno() {
        return errno;
    }

    private void finish(int errno, Consumer<@Nullable Json> then) {
        this.errno = errno;
        damaged.values().forEach(Inode::unpin);
        mark.report();
        if (repairs) {
            tree.damage().clearSnapshots(_ -> true); // The next request reports what the repair has not restored.
        }
        if (salvage.restored > 0) {
            cluster.log().warn("scrub has restored " + salvage.restored + " lost inodes, which belong to root now");
        }
        Runnable reply = () -> storage.journal()
                .sync(() -> then.accept(Json.object()
                        .put("return_code", -errno)
                        .put("inodes_checked", checked)
                        .put("directories_repaired", repaired)
                        .put("inodes_restored", salvage.restored)
                        .put("inodes_relinked", unnamed.relinked)
                        .put("data_passes", salvage.listedObjects() == 0 ? 0 : salvage.passes)
                        .put("names_removed", salvage.dropped)
                        .put("backtraces_outdated", outdatedBacktraces)
                        .put("statistics_wrong", wrongStatistics)
                        .put("damage_left", tree.damage().all().size())));
        if (repairs && outdatedBacktraces > 0) {
            caps.purgeQueue().flush(reply);
        } else {
            reply.run();
        }
    }

    /**
     * Reads a directory's inode, and runs a step with it, or with null if no directory has the number. The step also
     * gets the task that repeats all this, and may throw {@link RetryException} after it has passed that task to a
     * read.
     */
    void withDirectory(long ino, BiConsumer<@Nullable Inode, Runnable> step) {
        tree.cache().find(ino, inode -> {
            boolean exists = inode != null && inode.attributes().isDirectory() && !inode.isDeleted();
            try {
                step.accept(exists ? inode : null, () -> withDirectory(ino, step));
            } catch (RetryException e) {
                // The read repeats the step.
            }
        });
    }

    /** Adds a directory to the path of the walk, and continues the walk. Runs {@code then} when the path is empty. */
    private void open(long ino, Runnable then) {
        withDirectory(ino, (inode, retry) -> {
            // A rename may have moved a directory of the path below the current one.
            if (inode != null && !tree.namespace().recounts().containsKey(ino)) {
                inode.pin();
                path.add(new OpenDirectory(inode));
                tree.namespace().recounts().put(ino, path.getLast().recount);
            } else if (inode == null && ino == FilePath.ROOT_INO) {
                isRootLost = true;
                tree.damage().report(ino, DamageTable.Kind.INODE, "the root cannot be read");
            }
            reactor.execute(() -> next(then));
        });
    }

    private void next(Runnable then) {
        OpenDirectory at = path.peekLast();
        Runnable again = () -> next(then);
        if (at == null) {
            then.run();
        } else if (repairs && storage.journal().isBehind()) {
            storage.journal().whenAdvanced(again);
        } else if (!at.subdirectories.isEmpty()) {
            open(at.subdirectories.removeFirst(), then);
        } else {
            Bytes position = at.recount.position();
            if (position == null || at.inode.isDeleted()) {
                close(at);
                reactor.execute(again);
                return;
            }
            try {
                checkBatch(at, position, again);
            } catch (RetryException e) {
                // The read continues the walk.
            }
        }
    }

    /**
     * Takes one step towards checking the dentries after a key, and then runs {@code again}. A step compares their
     * fragment with its object, or reads their inodes, or checks and counts them all in one task.
     */
    private void checkBatch(OpenDirectory at, Bytes after, Runnable again) {
        DirectoryFragment fragment = at.inode.directory().fragmentOf(after);
        NavigableMap<Bytes, Directory.Entry> entries =
                tree.cache().directories().entries(fragment, again);
        if (at.compared != fragment) {
            at.compared = fragment;
            compareWithObject(at.inode, fragment, new TreeMap<>(entries), again);
            return;
        }
        NavigableMap<Bytes, Long> batch = batchOf(entries.tailMap(after, false));
        List<Long> unread = batch.values().stream()
                .filter(ino -> tree.cache().cached(ino) == null && !at.unreadable.contains(ino))
                .toList();
        if (!unread.isEmpty()) {
            tree.cache().visit(MAX_INODES_IN_FLIGHT, unread, ino -> ino, (ino, inode) -> keep(at, ino, inode), again);
            return;
        }
        DirectoryFragment next = fragment.next();
        boolean endsFragment = batch.isEmpty() || entries.higherKey(batch.lastKey()) == null;
        at.recount.advance(!endsFragment ? batch.lastKey() : next == null ? null : next.startKey());
        List<Inode> files = new ArrayList<>();
        batch.forEach(
                (key, ino) -> check(at, Directory.nameOf(key), tree.cache().cached(ino), files));
        release(at);
        AsyncForEach.run(files.size(), files.iterator(), this::checkBacktrace, () -> reactor.execute(again));
    }

    /** Returns the inode numbers of the first names that exist, by their keys. */
    private NavigableMap<Bytes, Long> batchOf(Map<Bytes, Directory.Entry> entries) {
        NavigableMap<Bytes, Long> batch = new TreeMap<>();
        long budget = BATCH_BYTES;
        for (Map.Entry<Bytes, Directory.Entry> entry : entries.entrySet()) {
            long ino = entry.getValue().ino();
            if (batch.size() == MAX_INODES_IN_FLIGHT || budget <= 0) {
                break;
            } else if (ino != 0) {
                batch.put(entry.getKey(), ino);
                budget -= tree.cache().expectedBytes(ino);
            }
        }
        return batch;
    }

    private static void keep(OpenDirectory at, long ino, @Nullable Inode inode) {
        if (inode == null) {
            at.unreadable.add(ino);
        } else {
            inode.pin();
            at.pinned.add(inode);
        }
    }

    private static void release(OpenDirectory at) {
        at.pinned.forEach(Inode::unpin);
        at.pinned.clear();
        at.unreadable.clear();
    }

    /** Compares a fragment's cached entries with the stored ones, unless a client changes them meanwhile. */
    private void compareWithObject(
            Inode inode, DirectoryFragment fragment, Map<Bytes, Directory.Entry> entries, Runnable then) {
        long changes = fragment.changeCount();
        storage.tables().readAll(fragment.table(), records -> {
            if (fragment.changeCount() == changes && !fragment.isStoredAs(entries, records)) {
                markDamaged(inode, "is read-only until a scrub repairs it");
            }
            then.run();
        });
    }

    private void check(OpenDirectory at, Bytes name, @Nullable Inode child, List<Inode> files) {
        checked++;
        var link = new Inode.ParentDentry(at.inode.ino, name);
        if (child == null || !child.links().contains(link)) {
            markDamaged(at.inode, "has no inode for " + name);
            return;
        }
        at.recount.count(link, child);
        if (!child.attributes().isDirectory()) {
            tree.damage().clear(child.ino);
            if (child.attributes().isFile()) {
                files.add(child);
            }
        } else if (recursive) {
            at.subdirectories.add(child.ino);
        }
    }

    private void checkBacktrace(Inode file, Runnable done) {
        caps.purgeQueue().checkBacktrace(file, repairs, isGood -> {
            outdatedBacktraces += isGood ? 0 : 1;
            reactor.execute(done);
        });
    }

    /** Ends the walk of a directory. Its subdirectories have been walked, so their statistics are repaired already. */
    private void close(OpenDirectory at) {
        path.removeLast();
        tree.namespace().recounts().remove(at.inode.ino);
        release(at);
        at.inode.unpin();
        if (at.inode.directory().isDamaged()) {
            markDamaged(at.inode, "is read-only until a scrub repairs it");
        } else if (!at.inode.isDeleted()) {
            checkStatistics(at.inode, at.recount);
        }
    }

    private void checkStatistics(Inode inode, StatisticsRecount recount) {
        InodeAttributes stored = inode.attributes();
        RecursiveStats recounted = recount.treeOf(inode, tree.snapshots());
        if (recounted.equals(stored.tree())
                && recount.files() == stored.files()
                && recount.subdirectories() == stored.subdirectories()) {
            tree.damage().clear(inode.ino);
            return;
        }
        wrongStatistics++;
        String detail = inode.path() + " has the statistics "
                + describe(stored.files(), stored.subdirectories(), stored.tree()) + " instead of "
                + describe(recount.files(), recount.subdirectories(), recounted);
        if (repairs) {
            setStatistics(inode, recount.files(), recount);
            tree.damage().clear(inode.ino);
            cluster.logLimit()
                    .log("scrub", cluster.log()::info, () -> "scrub repairs: " + CommandInvocation.shown(detail));
        } else {
            tree.damage().report(inode.ino, DamageTable.Kind.DIRECTORY, detail);
        }
    }

    private static String describe(long files, long subdirectories, RecursiveStats stats) {
        return "files=" + files + " subdirs=" + subdirectories + " rbytes=" + stats.bytes() + " rfiles=" + stats.files()
                + " rsubdirs=" + stats.directories() + " rsnaps=" + stats.snapshots();
    }

    /** Replaces the statistics of a directory, and corrects those of its ancestors by the difference. */
    private void setStatistics(Inode inode, long files, StatisticsRecount recount) {
        RecursiveStats recounted = recount.treeOf(inode, tree.snapshots());
        tree.namespace().update(inode, null, now -> {
            now.addSubdirectories(recount.subdirectories() - now.subdirectories());
            now.addFiles(files - now.files());
            now.setTree(recounted);
        });
        caps.invalidate(inode);
    }

    void markDamaged(Inode inode, String why) {
        if (!inode.isDeleted() && damaged.put(inode.ino, inode) == null) {
            inode.pin();
            inode.directory().setDamaged(true);
            tree.damage().report(inode.ino, DamageTable.Kind.DIRECTORY, inode.path() + " " + why);
        }
    }

    /** Ends the repair of a damaged directory whose dentries have been rebuilt. */
    void repaired(Inode inode, StatisticsRecount children) {
        damaged.remove(inode.ino);
        inode.unpin();
        tree.damage().clear(inode.ino);
        reopen(inode, children);
        cluster.log().info("scrub has repaired the directory " + CommandInvocation.shown(inode.path()));
        repaired++;
    }

    /**
     * Gives a rebuilt directory its statistics, and makes it writable. The dentries of lost inodes that are yet to be
     * restored count as empty files meanwhile.
     */
    void reopen(Inode inode, StatisticsRecount children) {
        setStatistics(inode, inode.directory().nameCount() - children.subdirectories(), children);
        inode.directory().markRebuilt(tree.snapshots().seq());
    }
}

package io.spirula.mds.rank;

import io.spirula.common.command.CommandInvocation;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.monclient.ClusterLog;
import io.spirula.mds.caps.CoherenceServices;
import io.spirula.mds.state.FileTree;
import io.spirula.mds.state.Inode;
import io.spirula.mds.store.AsyncForEach;
import io.spirula.mds.store.RankStorage;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the inodes whose records have a name that their directory lacks, although the directory is intact. A walk of
 * the tree misses them. Such an inode may have been deleted or replaced, so it does not get that name back: it keeps
 * its other names, or else moves to {@code /lost+found}. Clients keep working meanwhile.
 */
final class UnnamedInodeScan {
    private static final int MAX_INODES_IN_FLIGHT = 16;
    private static final int MAX_LOGGED = 100;

    private final FileTree tree;
    private final RankStorage storage;
    private final ClusterLog log;
    private final Reactor reactor;
    private final CoherenceServices coherence;
    private final MetadataScrub scrub;
    private final LostInodeRecovery salvage;

    /** The number of names that have been looked up in their directories. */
    long examined;

    /** The number of names that were dropped or replaced. */
    long relinked;

    /** Whether an inode names a directory that cannot be read, which only a round of repairs can restore. */
    boolean lacksDirectories;

    UnnamedInodeScan(
            FileTree tree,
            RankStorage storage,
            ClusterLog log,
            Reactor reactor,
            CoherenceServices coherence,
            MetadataScrub scrub,
            LostInodeRecovery salvage) {
        this.tree = tree;
        this.storage = storage;
        this.log = log;
        this.reactor = reactor;
        this.coherence = coherence;
        this.scrub = scrub;
        this.salvage = salvage;
    }

    /** Checks all inodes, and then runs a task. A repair of the whole tree must have corrected the statistics. */
    void run(Runnable then) {
        lacksDirectories = false;
        BiConsumer<Inode, Runnable> check = (stored, done) -> AsyncForEach.run(
                1, stored.links().iterator(), (link, next) -> check(stored.ino, link, later(next)), later(done));
        var tables = new InodeTableScan(tree, storage, Set.of());
        tables.listTables(() -> tables.visit(
                (inodes, done) -> AsyncForEach.run(MAX_INODES_IN_FLIGHT, inodes.iterator(), check, done), then));
    }

    /** Checks a name in a stored record. The record may be out of date, so the cached inode decides. */
    private void check(long ino, Inode.ParentDentry link, Runnable done) {
        examined++;
        scrub.withDirectory(link.directory(), (directory, retry) -> {
            if (hasEntry(directory, link, ino, retry)) {
                done.run();
                return;
            }
            tree.cache().find(ino, inode -> {
                if (inode == null) {
                    lacksDirectories |= directory == null;
                    done.run();
                } else {
                    inode.pin();
                    confirm(inode, link, () -> {
                        inode.unpin();
                        done.run();
                    });
                }
            });
        });
    }

    private boolean hasEntry(@Nullable Inode directory, Inode.ParentDentry link, long ino, Runnable retry) {
        return directory != null
                && tree.cache().directories().find(directory, link.name(), InodeStat.HEAD, retry) == ino;
    }

    private void confirm(Inode inode, Inode.ParentDentry link, Runnable done) {
        scrub.withDirectory(link.directory(), (directory, retry) -> {
            if (!inode.links().contains(link) || hasEntry(directory, link, inode.ino, retry)) {
                done.run();
            } else if (directory != null && directory.directory().isDamaged()) {
                scrub.markDamaged(directory, "is read-only until a scrub repairs it");
                done.run();
            } else if (storage.journal().isBehind()) {
                storage.journal().whenAdvanced(retry);
            } else if (inode.links().size() > 1) {
                drop(inode, link, done);
            } else {
                moveToLostAndFound(inode, link, done);
            }
        });
    }

    private void drop(Inode inode, Inode.ParentDentry link, Runnable done) {
        Inode.ParentDentry other = inode.links().get(inode.links().getFirst().equals(link) ? 1 : 0);
        var before = inode.links();
        tree.cache().find(other.directory(), directory -> {
            if (!inode.links().equals(before)) {
                confirm(inode, link, done);
                return;
            }
            if (directory == null) {
                lacksDirectories = true;
            } else {
                tree.namespace().dropLostLink(inode, link);
                coherence.caps().invalidateLinkCount(inode);
                announce(inode, link, "keeps its other names");
            }
            done.run();
        });
    }

    private void moveToLostAndFound(Inode inode, Inode.ParentDentry link, Runnable done) {
        salvage.withLostAndFound((found, retry) -> {
            if (found != null && !found.directory().isDamaged() && inode.links().contains(link)) {
                Bytes name = salvage.freeName(found, Bytes.of(Long.toHexString(inode.ino)), inode.ino, retry);
                tree.namespace()
                        .replaceLostLink(
                                inode, link, found, name, reactor.clock().now());
                coherence.caps().invalidate(found);
                announce(inode, link, "is in /lost+found now");
            }
            done.run();
        });
    }

    private void announce(Inode inode, Inode.ParentDentry link, String outcome) {
        coherence.realms().announceSplit(inode);
        coherence.caps().purgeQueue().examine(inode);
        if (relinked++ < MAX_LOGGED) {
            log.warn("scrub has found the inode " + inode + ", whose name "
                    + CommandInvocation.shown(link.name().utf8()) + " is not in the directory 0x"
                    + Long.toHexString(link.directory()) + ": it " + outcome);
        }
    }

    private Runnable later(Runnable task) {
        return () -> reactor.execute(task);
    }
}

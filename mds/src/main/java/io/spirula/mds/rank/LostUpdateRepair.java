package io.spirula.mds.rank;

import io.spirula.common.command.CommandInvocation;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.types.Errno;
import io.spirula.mds.data.PurgedFileScan;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeCache;
import io.spirula.mds.state.NamespaceMutator;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.state.RetryException;
import io.spirula.mds.store.AsyncForEach;
import io.spirula.mds.store.InodeNumberTables;
import io.spirula.mds.store.OmapTable;
import io.spirula.mds.store.RankStorage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes the directory tree consistent after some journal batches were lost, before the rank serves clients.
 *
 * <ol>
 *   <li>The keys of the purge queue and of the retained inodes are written again.
 *   <li>Files whose objects were purged are deleted again, and those that were purged in part are renamed.
 *   <li>A scrub rebuilds each directory that disagrees with an inode, and restores the files that only the data pools
 *       have.
 *   <li>The inodes that no path leads to move to {@code /lost+found}, and the scrub runs again.
 *   <li>If two inodes have claimed the same name, one of them is renamed, and the scrub runs again.
 * </ol>
 */
final class LostUpdateRepair {
    private static final int MAX_INODES_IN_FLIGHT = 64;
    private static final int MAX_KEPT_NAME_BYTES = 200;
    private static final List<String> REPAIR = List.of("recursive", "repair");

    private final InodeCache cache;
    private final NamespaceMutator namespace;
    private final RankStorage storage;
    private final RankClusterAccess cluster;
    private final Reactor reactor;
    private final Function<List<String>, MetadataScrub> newScrub;

    /** The directories that the next scrub rebuilds. */
    private final SortedSet<Long> directories = new TreeSet<>();

    /** The inodes with a name that their directory lacks, or gives to another inode. */
    private final SortedSet<Long> unnamed = new TreeSet<>();

    /** The inodes with a name in a deleted directory, because the loss of a batch has undone their move out of it. */
    private final SortedSet<Long> stranded = new TreeSet<>();

    private final Set<Long> deletedDirectories = new HashSet<>();

    /** The parent of each directory whose ancestors cannot be loaded. */
    private final SortedMap<Long, Long> detached = new TreeMap<>();

    LostUpdateRepair(
            InodeCache cache,
            NamespaceMutator namespace,
            RankStorage storage,
            RankClusterAccess cluster,
            Reactor reactor,
            Function<List<String>, MetadataScrub> newScrub) {
        this.cache = cache;
        this.namespace = namespace;
        this.storage = storage;
        this.cluster = cluster;
        this.reactor = reactor;
        this.newScrub = newScrub;
    }

    /** Runs the repair, which may be repeated. {@code then} gets 0, or an errno if the data pools cannot be read. */
    void run(IntConsumer then) {
        var files = new PurgedFileScan(storage.pools(), cluster, reactor);
        BiConsumer<Inode, Runnable> check =
                (inode, done) -> requeue(inode, () -> checkLinks(inode, () -> files.check(inode, done)));
        visitInodes(
                check,
                () -> files.finish(errno -> {
                    if (errno != 0) {
                        then.accept(errno);
                        return;
                    }
                    List<String> options = List.of("recursive", "repair", MetadataScrub.SCAN_DATA);
                    Runnable scrub = () -> scrub(options, () -> nameAll(then), then);
                    change(files.purged(), this::delete, () -> change(files.partlyPurged(), this::markPartial, scrub));
                }));
    }

    private void visitInodes(BiConsumer<Inode, Runnable> visitor, Runnable then) {
        BiConsumer<Long, Runnable> visitTable =
                (id, done) -> storage.tables().readAll(new OmapTable(OmapTable.Kind.INODES, id), records -> {
                    List<Inode> inodes = new ArrayList<>();
                    records.forEach((key, record) -> decode(key, record, inodes::add));
                    AsyncForEach.run(MAX_INODES_IN_FLIGHT, inodes.iterator(), visitor, done);
                });
        storage.journal()
                .flush(() -> storage.tables()
                        .ids(OmapTable.Kind.INODES, ids -> AsyncForEach.run(1, ids.iterator(), visitTable, then)));
    }

    private static void decode(Bytes key, Bytes record, Consumer<Inode> intact) {
        try {
            intact.accept(Inode.decode(OmapTable.number(key), record));
        } catch (MalformedInput e) {
            // The scrub restores the inode.
        }
    }

    /** Adds an inode to the purge queue or to the retained inodes again, because a lost batch may have had its key. */
    private void requeue(Inode inode, Runnable then) {
        if (storage.journal().isBehind()) {
            storage.journal().whenAdvanced(() -> requeue(inode, then));
            return;
        }
        if (inode.belongsInPurgeQueue()) {
            storage.journal().put(InodeNumberTables.purgeQueueOf(inode.ino), OmapTable.key(inode.ino), Bytes.EMPTY);
        } else if (inode.isPurged()) {
            InodeNumberTables.retain(storage.journal(), inode.ino);
        }
        then.run();
    }

    private void checkLinks(Inode inode, Runnable then) {
        BiConsumer<Inode.ParentDentry, Runnable> check = (link, done) -> readDentry(inode, link, ino -> {
            if (ino != inode.ino) {
                directories.add(link.directory());
                unnamed.add(inode.ino);
            }
            done.run();
        });
        AsyncForEach.run(1, inode.links().iterator(), check, then);
    }

    /**
     * Reads the inode number that a directory has for a name of an inode. That is 0 if the name is lost, or if the
     * directory is lost or deleted.
     */
    private void readDentry(Inode inode, Inode.ParentDentry link, Consumer<Long> then) {
        Runnable retry = () -> readDentry(inode, link, then);
        cache.find(link.directory(), parent -> {
            if (parent == null && inode.attributes().isDirectory()) {
                detached.put(inode.ino, link.directory());
            } else if (parent != null && parent.isDeleted()) {
                deletedDirectories.add(parent.ino);
                stranded.add(inode.ino);
            }
            try {
                long ino = parent == null || parent.isDeleted()
                        ? 0
                        : cache.directories().find(parent, link.name(), InodeStat.HEAD, retry);
                reactor.execute(() -> then.accept(ino));
            } catch (RetryException e) {
                // The read repeats the lookup.
            }
        });
    }

    /** Passes each inode to an action that changes it. Also finds those whose directories are lost. */
    private void change(Collection<Long> numbers, Consumer<Inode> action, Runnable then) {
        BiConsumer<Long, Runnable> step = (ino, done) -> withInode(ino, inode -> {
            if (inode != null && !inode.isDeleted()) {
                inode.links().forEach(link -> directories.add(link.directory()));
                action.accept(inode);
            }
            storage.journal().sync(done);
        });
        AsyncForEach.run(
                MAX_INODES_IN_FLIGHT,
                numbers.iterator(),
                step,
                () -> storage.journal().sync(then));
    }

    private void withInode(long ino, Consumer<@Nullable Inode> then) {
        Bytes key = OmapTable.key(ino);
        Consumer<Map<Bytes, Bytes>> find = records -> cache.find(ino, cached -> {
            List<Inode> stored = new ArrayList<>();
            decode(key, records.getOrDefault(key, Bytes.EMPTY), stored::add);
            then.accept(cached != null || stored.isEmpty() ? cached : stored.getFirst());
        });
        storage.tables().read(Inode.tableOf(ino), List.of(key), find);
    }

    private void delete(Inode file) {
        report(file, "is removed, because none of its objects exists: it was deleted, or had no data yet");
        namespace.replaceLinks(file, List.of());
    }

    private void markPartial(Inode file) {
        rename(file, ".incomplete.", "has lost its first object, and perhaps others: its deletion may have begun");
    }

    private void rename(Inode inode, String infix, String why) {
        Bytes suffix = Bytes.of(infix + Long.toHexString(inode.ino));
        report(inode, "gets the suffix " + suffix.utf8() + ", because it " + why);
        List<Inode.ParentDentry> links = new ArrayList<>();
        for (Inode.ParentDentry link : inode.links()) {
            Bytes name = link.name();
            Bytes renamed = Bytes.concat(List.of(name.slice(0, Math.min(name.size(), MAX_KEPT_NAME_BYTES)), suffix));
            var next = new Inode.ParentDentry(link.directory(), renamed);
            links.add(name.utf8().endsWith(suffix.utf8()) || links.contains(next) ? link : next);
        }
        namespace.replaceLinks(inode, links);
    }

    private void report(Inode inode, String what) {
        String name = inode.parent() != null
                ? inode.path()
                : inode.links().getFirst().name().utf8();
        cluster.log().warn("recovery: " + CommandInvocation.shown(name) + " (" + inode + ") " + what);
    }

    private void scrub(List<String> options, Runnable then, IntConsumer failed) {
        var scrub = newScrub.apply(options);
        BiConsumer<Long, Runnable> mark = (ino, done) -> scrub.withDirectory(ino, (directory, _) -> {
            if (directory != null) {
                scrub.markDamaged(directory, "disagrees with an inode");
            }
            reactor.execute(done);
        });
        Runnable start = () -> scrub.start(List.of(), FilePath.ROOT_INO, summary -> {
            directories.clear();
            if (scrub.errno() == 0) {
                then.run();
            } else {
                failed.accept(scrub.errno());
            }
        });
        AsyncForEach.run(1, List.copyOf(directories).iterator(), mark, start);
    }

    /**
     * Moves or renames the inodes that still lack a dentry. An inode can have lost its dentry only in a directory that
     * was rebuilt, but need not have been among the unnamed ones before.
     */
    private void nameAll(IntConsumer then) {
        if (unnamed.isEmpty()) {
            then.accept(0);
            return;
        }
        unnamed.clear();
        stranded.clear();
        detached.clear();
        visitInodes((inode, done) -> checkLinks(inode, () -> reactor.execute(done)), () -> {
            strandCycles();
            if (!stranded.isEmpty()) {
                moveStranded(then);
            } else if (!unnamed.isEmpty()) {
                Consumer<Inode> rename = inode -> rename(inode, ".conflict.", "claims the name of another inode");
                change(unnamed, rename, () -> scrub(REPAIR, () -> then.accept(0), then));
            } else {
                then.accept(0);
            }
        });
    }

    /**
     * Adds one directory of each cycle to the stranded inodes. Directories can be each other's ancestors if a
     * checkpoint has written only some of their tables.
     */
    private void strandCycles() {
        Set<Long> seen = new HashSet<>();
        for (long start : detached.keySet()) {
            Set<Long> path = new HashSet<>();
            Long at = start;
            for (; at != null && seen.add(at); at = detached.get(at)) {
                path.add(at);
            }
            if (at != null && path.contains(at)) {
                stranded.add(at);
            }
        }
    }

    private void moveStranded(IntConsumer then) {
        newScrub.apply(REPAIR).salvage.withLostAndFound((target, _) -> {
            if (target == null) {
                then.accept(Errno.EIO);
                return;
            }
            target.pin();
            directories.add(target.ino);
            change(stranded, inode -> move(inode, target), () -> {
                target.unpin();
                cache.forgetFailures();
                scrub(REPAIR, () -> nameAll(then), then);
            });
        });
    }

    private void move(Inode inode, Inode target) {
        var found = new Inode.ParentDentry(target.ino, Bytes.of(Long.toHexString(inode.ino)));
        report(inode, "moves to " + target.path() + ", because its directory is deleted or lies below it");
        boolean isDirectory = inode.attributes().isDirectory();
        List<Inode.ParentDentry> links = inode.links().stream()
                .map(link -> isDirectory || deletedDirectories.contains(link.directory()) ? found : link)
                .distinct()
                .toList();
        namespace.replaceLinks(inode, links);
    }
}

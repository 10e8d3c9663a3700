package io.spirula.mds.rank;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Reactor;
import io.spirula.mds.state.Directory;
import io.spirula.mds.state.DirectoryCache;
import io.spirula.mds.state.DirectoryFragment;
import io.spirula.mds.state.FileTree;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.RetryException;
import io.spirula.mds.state.StatisticsRecount;
import io.spirula.mds.store.AsyncForEach;
import io.spirula.mds.store.OmapTable;
import io.spirula.mds.store.RankStorage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds the dentries of damaged directories from the inodes, whose records list their names. It works on a few
 * fragments or inode tables at a time, so its memory does not depend on the size of a directory.
 *
 * <p>The first pass moves the dentries that a lost split has left in the wrong object. The second one writes each
 * fragment again, without the dentries that no inode confirms. The third one adds the missing dentries. Clients cannot
 * change the directories meanwhile, even after a failover, because the inode of a directory records that it is damaged.
 */
final class DirectoryRebuild {
    private static final int MAX_DIRECTORIES_IN_FLIGHT = 4;
    private static final int MAX_DENTRIES_IN_FLIGHT = 16;

    /** An asynchronous step for one fragment. */
    interface FragmentVisitor {
        /**
         * Handles the names of a fragment, and then runs {@code done}.
         *
         * @param inodes the inode numbers of the names that exist now, by their dentry keys
         */
        void visit(Directory directory, Map<Bytes, Long> inodes, Runnable done);
    }

    private record Link(Inode inode, Inode.ParentDentry dentry) {}

    private final FileTree tree;
    private final RankStorage storage;
    private final Reactor reactor;
    private final DirectoryCache cache;
    private final InodeTableScan tableScan;
    private final BiPredicate<Long, Inode.ParentDentry> isAwaited;
    private final Map<Long, Directory> directories = new HashMap<>();
    private final Map<Long, StatisticsRecount> children = new HashMap<>();

    /** Whether an inode has not got its dentry, because another inode has the name. */
    boolean hasConflict;

    /**
     * Prepares a rebuild.
     *
     * @param isAwaited tells whether a lost inode may yet be restored under a dentry. These dentries are kept, so that
     *     the names survive a failover
     */
    DirectoryRebuild(
            FileTree tree,
            RankStorage storage,
            Reactor reactor,
            InodeTableScan tableScan,
            BiPredicate<Long, Inode.ParentDentry> isAwaited) {
        this.tree = tree;
        this.storage = storage;
        this.reactor = reactor;
        this.tableScan = tableScan;
        this.isAwaited = isAwaited;
        cache = tree.cache().directories();
    }

    /** Reads each fragment of some damaged directories, and then runs a task. */
    void visit(List<Directory> damaged, FragmentVisitor visitor, Runnable then) {
        visit(damaged, fragment -> {}, visitor, then);
    }

    private void visit(
            List<Directory> damaged, Consumer<DirectoryFragment> loaded, FragmentVisitor visitor, Runnable then) {
        AsyncForEach.run(
                MAX_DIRECTORIES_IN_FLIGHT,
                damaged.iterator(),
                (directory, done) -> visit(directory, directory.first(), loaded, visitor, done),
                then);
    }

    private void visit(
            Directory directory,
            @Nullable DirectoryFragment fragment,
            Consumer<DirectoryFragment> loaded,
            FragmentVisitor visitor,
            Runnable then) {
        if (fragment == null) {
            then.run();
            return;
        }
        attempt(retry -> {
            Map<Bytes, Long> inodes = new LinkedHashMap<>();
            cache.entries(fragment, retry).forEach((key, entry) -> {
                if (entry.ino() != 0) {
                    inodes.put(key, entry.ino());
                }
            });
            loaded.accept(fragment);
            visitor.visit(directory, inodes, later(() -> visit(directory, fragment.next(), loaded, visitor, then)));
        });
    }

    /** Rebuilds some damaged directories, and then runs a task. Their statistics stay as they are. */
    void run(List<Directory> damaged, Runnable then) {
        for (Directory directory : damaged) {
            directories.put(directory.ino, directory);
            children.put(directory.ino, new StatisticsRecount());
        }
        AsyncForEach.run(
                MAX_DIRECTORIES_IN_FLIGHT,
                damaged.stream().filter(Directory::isFragmented).iterator(),
                (directory, done) -> moveMisplaced(directory, directory.first(), done),
                () -> rewrite(damaged, then));
    }

    /** Copies the dentries of a fragment's object, and of the following ones, that belong in other fragments. */
    private void moveMisplaced(Directory directory, @Nullable DirectoryFragment fragment, Runnable then) {
        if (fragment == null) {
            then.run();
            return;
        }
        storage.tables()
                .readAll(
                        fragment.table(),
                        records -> AsyncForEach.run(
                                MAX_DENTRIES_IN_FLIGHT,
                                fragment.misplacedIn(records).entrySet().iterator(),
                                (misplaced, next) ->
                                        move(directory, misplaced.getKey(), misplaced.getValue(), later(next)),
                                () -> moveMisplaced(directory, fragment.next(), then)));
    }

    /**
     * Adds a misplaced dentry, unless its fragment has a newer one. Only the dentry knows which older snapshots have
     * the name. If its inode has lost the name since, then at an unknown time, so only its old versions are kept.
     */
    private void move(Directory directory, Bytes key, Directory.Entry misplaced, Runnable done) {
        withInode(
                misplaced.ino(),
                inode -> attempt(retry -> {
                    cache.entry(directory, key, retry);
                    var entry = isConfirmed(directory, key, misplaced.ino(), inode)
                            ? misplaced
                            : new Directory.Entry(0, misplaced.history());
                    tree.namespace().putEntryIfAbsent(directory, key, entry);
                    done.run();
                }));
    }

    private void rewrite(List<Directory> damaged, Runnable then) {
        visit(
                damaged,
                tree.namespace().fragmenter()::rewrite,
                (directory, inodes, done) -> AsyncForEach.run(
                        MAX_DENTRIES_IN_FLIGHT,
                        inodes.entrySet().iterator(),
                        (entry, next) -> confirm(directory, entry.getKey(), entry.getValue(), later(next)),
                        done),
                () -> tableScan.visit(this::addDentries, then));
    }

    /** Returns the statistics of the existing inodes that a rebuilt directory names. */
    StatisticsRecount childrenOf(long directory) {
        return requireNonNull(children.get(directory));
    }

    /** Removes a dentry unless its inode has the name, or is going to be restored with it. */
    private void confirm(Directory directory, Bytes key, long ino, Runnable done) {
        withInode(
                ino,
                inode -> attempt(retry -> {
                    if (!isConfirmed(directory, key, ino, inode)) {
                        cache.entry(directory, key, retry);
                        tree.namespace().removeOutdatedEntry(directory, key, inode);
                        tree.damage().clear(ino);
                    }
                    done.run();
                }));
    }

    private boolean isConfirmed(Directory directory, Bytes key, long ino, @Nullable Inode inode) {
        var link = new Inode.ParentDentry(directory.ino, Directory.nameOf(key));
        return inode != null ? inode.links().contains(link) : tableScan.isMissing(ino) && isAwaited.test(ino, link);
    }

    /** Passes an inode to a step, or null if it is unreadable. The cache cannot load one whose directory is lost. */
    private void withInode(long ino, Consumer<@Nullable Inode> step) {
        Inode cached = tree.cache().cached(ino);
        if (cached != null || tableScan.isMissing(ino)) {
            step.accept(cached);
        } else {
            Bytes number = OmapTable.key(ino);
            storage.tables()
                    .read(
                            Inode.tableOf(ino),
                            List.of(number),
                            records -> step.accept(decode(ino, records.getOrDefault(number, Bytes.EMPTY))));
        }
    }

    private static @Nullable Inode decode(long ino, Bytes record) {
        try {
            return Inode.decode(ino, record);
        } catch (MalformedInput e) {
            return null;
        }
    }

    private void addDentries(List<Inode> inodes, Runnable then) {
        List<Link> links = new ArrayList<>();
        for (Inode inode : inodes) {
            inode.links().stream()
                    .filter(link -> directories.containsKey(link.directory()))
                    .forEach(link -> links.add(new Link(inode, link)));
        }
        AsyncForEach.run(MAX_DENTRIES_IN_FLIGHT, links.iterator(), (link, done) -> add(link, later(done)), then);
    }

    /** Adds the dentry of a link, unless another existing inode has the name. */
    private void add(Link link, Runnable done) {
        Directory directory = requireNonNull(directories.get(link.dentry.directory()));
        Bytes key = Directory.keyOf(link.dentry.name());
        long ino = link.inode.ino;
        attempt(retry -> {
            long named = cache.entry(directory, key, retry).ino();
            boolean isFree = named == 0 || tableScan.isMissing(named);
            if (isFree) {
                tree.namespace().fragmenter().makeRoom(directory, key, false, retry);
                tree.namespace().restoreEntry(directory, key, link.inode);
            }
            hasConflict |= !isFree && named != ino;
            Inode newest = Objects.requireNonNullElse(tree.cache().cached(ino), link.inode);
            if ((isFree || named == ino) && newest.links().contains(link.dentry)) {
                childrenOf(directory.ino).count(link.dentry, newest);
            }
            done.run();
        });
    }

    /** Runs a step once the journal has room. The step gets the task that repeats it after a {@link RetryException}. */
    private void attempt(Consumer<Runnable> step) {
        Runnable retry = () -> attempt(step);
        if (storage.journal().isBehind()) {
            storage.journal().whenAdvanced(retry);
            return;
        }
        try {
            step.accept(retry);
        } catch (RetryException e) {
            // The read repeats the step.
        }
    }

    private Runnable later(Runnable task) {
        return () -> reactor.execute(task);
    }
}

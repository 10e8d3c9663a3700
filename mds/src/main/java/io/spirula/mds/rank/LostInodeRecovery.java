package io.spirula.mds.rank;

import static java.util.Objects.requireNonNull;

import io.spirula.common.command.CommandInvocation;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.FileSizeAndTruncation;
import io.spirula.common.message.cephfs.FileTimes;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.ModeAndOwner;
import io.spirula.mds.caps.CapIssuer;
import io.spirula.mds.data.DataScan;
import io.spirula.mds.data.InodeNumberWindow;
import io.spirula.mds.state.Directory;
import io.spirula.mds.state.FileTree;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeAttributes;
import io.spirula.mds.state.MemoryLimits;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.state.RetryException;
import io.spirula.mds.store.AsyncForEach;
import io.spirula.mds.store.OmapTable;
import io.spirula.mds.store.RadosIo;
import io.spirula.mds.store.RankStorage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Repairs the damaged directories that a scrub has found, and restores all lost inodes of the file system.
 *
 * <p>A lost inode is a directory if it has children, and a file if it has objects. It gets the name of a surviving
 * dentry, or else the name in a backtrace, or else its number as a name in {@code /lost+found}.
 *
 * <p>If more files are lost than the heap has room for, they are restored in several passes, each for one range of
 * inode numbers. A pass takes one or more rounds.
 */
final class LostInodeRecovery {
    private static final Bytes LOST_AND_FOUND = Bytes.of("lost+found");
    private static final int MAX_INODES_IN_FLIGHT = 256;
    private static final int FILE_MODE = ModeAndOwner.FILE | 0x180;
    private static final int DIRECTORY_MODE = ModeAndOwner.DIRECTORY | 0x1c0;
    private static final int MAX_LOGGED = 100;

    private final FileTree tree;
    private final RankStorage storage;
    private final RankClusterAccess cluster;
    private final Reactor reactor;
    private final CapIssuer caps;
    private final MetadataScrub scrub;
    private final UnfinishedRepairFlag mark;
    private final DataScan data;
    private final InodeNumberWindow window;

    /** The dentries that still refer to lost inodes, by inode number. */
    private final Map<Long, Inode.ParentDentry> names = new TreeMap<>();

    /** The fragments that have survived of the directories whose own inodes are lost, by directory inode number. */
    private final Map<Long, Directory> orphaned = new TreeMap<>();

    private final Set<Long> directories = new TreeSet<>();
    private final NavigableSet<Long> pending = new TreeSet<>();

    /** The lost inodes that go to lost+found, because the directories of their former names cannot be restored. */
    private final Set<Long> homeless = new HashSet<>();

    private InodeTableScan tableScan;
    private DirectoryRebuild rebuild;
    private boolean scanned;
    int passes = 1;
    long restored;
    long dropped;

    /** Whether two inodes have claimed one name in the last round, which has left one of them without a dentry. */
    boolean hadConflict;

    LostInodeRecovery(
            FileTree tree,
            RankStorage storage,
            RankClusterAccess cluster,
            Reactor reactor,
            MemoryLimits limits,
            CapIssuer caps,
            MetadataScrub scrub,
            UnfinishedRepairFlag mark) {
        this.mark = mark;
        this.tree = tree;
        this.storage = storage;
        this.cluster = cluster;
        this.reactor = reactor;
        this.caps = caps;
        this.scrub = scrub;
        data = new DataScan(storage.pools(), cluster, reactor);
        window = new InodeNumberWindow(limits.lostFilesPerPass());
        tableScan = new InodeTableScan(tree, storage, Set.of());
        rebuild = new DirectoryRebuild(tree, storage, reactor, tableScan, this::isAwaited);
    }

    /**
     * Runs one round of repairs: rebuilds the directories that are known to be damaged, and restores lost inodes. That
     * may reveal more damaged directories, which need another round.
     *
     * @param scansData whether to list the data pools even if no inode is known to be lost
     * @param then gets 0, or an errno if a pool cannot be read
     */
    void round(boolean scansData, IntConsumer then) {
        List<Inode> damaged = List.copyOf(scrub.damaged.values());
        tableScan = new InodeTableScan(tree, storage, Set.copyOf(scrub.damaged.keySet()));
        rebuild = new DirectoryRebuild(tree, storage, reactor, tableScan, this::isAwaited);
        IntConsumer repair = errno -> {
            if (errno == 0) {
                repair(damaged, () -> then.accept(0));
            } else {
                then.accept(errno);
            }
        };
        tableScan.take(() -> findLostDirectories(errno -> {
            if (errno != 0) {
                then.accept(errno);
                return;
            }
            directories.addAll(tableScan.linkCounts.keySet());
            boolean lacksInodes = damaged.stream()
                    .anyMatch(inode -> tableScan.linkCounts.getOrDefault(inode.ino, 0L)
                            < inode.attributes().files() + inode.attributes().subdirectories());
            List<Directory> all = Stream.concat(damaged.stream().map(Inode::directory), orphaned.values().stream())
                    .toList();
            rebuild.visit(all, this::takeNames, () -> {
                orphaned.keySet().stream().filter(names::containsKey).forEach(directories::add);
                scan(scansData || lacksInodes || hasNextPass(), repair);
            });
        }));
    }

    private void repair(List<Inode> damaged, Runnable then) {
        mark.set(true);
        plan();
        List<Directory> all = new ArrayList<>();
        damaged.forEach(inode -> all.add(inode.directory()));
        directories.forEach(ino -> all.add(orphaned.computeIfAbsent(ino, _ -> Directory.ofLostInode(ino, List.of()))));
        rebuild.run(all, () -> {
            hadConflict = rebuild.hasConflict;
            if (tableScan.isMissing(FilePath.ROOT_INO)) {
                finish(tree.namespace()
                        .createRoot(cluster.defaultLayout(), reactor.clock().now()));
            }
            damaged.forEach(inode -> scrub.repaired(inode, rebuild.childrenOf(inode.ino)));
            sweep(() -> {
                if (pending.isEmpty() && window.advance()) {
                    passes++;
                    scanned = false;
                    homeless.clear();
                }
                mark.set(!pending.isEmpty() || hasNextPass());
                then.run();
            });
        });
    }

    /** Returns whether the last round has ended a pass that has left lost files to the next one. */
    boolean hasNextPass() {
        return passes > 1 && !scanned;
    }

    private boolean isAwaited(long ino, Inode.ParentDentry link) {
        return pending.contains(ino) ? link.equals(names.get(ino)) : window.defers(ino);
    }

    /** Returns whether a lost inode is left to a later pass. The known directories never are. */
    private boolean isDeferred(long ino) {
        return window.defers(ino) && mayBeFile(ino);
    }

    private boolean mayBeFile(long ino) {
        return !directories.contains(ino) && !orphaned.containsKey(ino);
    }

    private void takeNames(Directory directory, Map<Bytes, Long> inodes, Runnable done) {
        if (!inodes.isEmpty()) {
            directories.add(directory.ino);
        }
        inodes.forEach((key, ino) -> {
            if (tableScan.isMissing(ino) && !isDeferred(ino)) {
                names.putIfAbsent(ino, new Inode.ParentDentry(directory.ino, Directory.nameOf(key)));
                window.fit(names.keySet(), Long::longValue, this::mayBeFile);
            }
        });
        done.run();
    }

    /**
     * Finds the fragments of the directories that have lost their inodes, and removes the objects of damaged
     * directories that are none of their fragments. {@code then} gets 0 or an errno.
     */
    private void findLostDirectories(IntConsumer then) {
        orphaned.values().forEach(tree.cache().directories()::forget);
        orphaned.clear();
        Map<Long, List<Integer>> hashes = new TreeMap<>();
        BiConsumer<List<RadosIo.ObjectLocation>, Runnable> page = (objects, next) -> {
            for (RadosIo.ObjectLocation object : objects) {
                OmapTable table = object.namespace().isEmpty() ? OmapTable.ofFragment(object.name()) : null;
                if (table != null && tableScan.isMissing(table.id())) {
                    hashes.computeIfAbsent(table.id(), _ -> new ArrayList<>()).add(table.firstHash());
                } else if (table != null && isStray(table)) {
                    storage.journal().drop(table);
                }
            }
            next.run();
        };
        storage.pools().list(storage.metadataPoolId(), page, result -> {
            hashes.forEach((ino, firstHashes) -> orphaned.put(ino, Directory.ofLostInode(ino, firstHashes)));
            then.accept(-result);
        });
    }

    /** Returns whether a fragment is left over from a lost split or removal. It would outlive its directory. */
    private boolean isStray(OmapTable table) {
        Inode inode = scrub.damaged.get(table.id());
        Bytes start = Directory.keyOf(table.firstHash(), Bytes.EMPTY);
        return inode != null && !inode.directory().fragmentOf(start).table().equals(table);
    }

    private void scan(boolean always, IntConsumer then) {
        boolean anyLost = !names.isEmpty() || directories.stream().anyMatch(tableScan::isMissing);
        if (scanned || !always && !anyLost) {
            then.accept(0);
        } else {
            scanned = true;
            data.findFiles(tableScan::isMissing, window, then);
        }
    }

    private Inode.@Nullable ParentDentry nameOf(long ino) {
        return homeless.contains(ino) ? null : names.containsKey(ino) ? names.get(ino) : data.nameOf(ino);
    }

    /**
     * Selects the lost inodes to restore, together with their lost ancestors. Gives up the dentries of lost inodes that
     * have left neither objects nor children.
     */
    private void plan() {
        names.keySet().removeIf(this::isDeferred);
        data.files().keySet().removeIf(window::defers);
        // A client's first access to a pool leaves an empty object without a backtrace.
        Stream<Long> files = data.files().entrySet().stream()
                .filter(file -> file.getValue().bytes() > 0 || nameOf(file.getKey()) != null)
                .map(Map.Entry::getKey);
        pending.clear();
        directories.add(FilePath.ROOT_INO);
        Stream.concat(List.copyOf(directories).stream(), files).forEach(this::addWithAncestors);
        names.forEach((ino, name) -> {
            if (!pending.contains(ino) && dropped++ < MAX_LOGGED) {
                cluster.log()
                        .warn("scrub has removed the name "
                                + CommandInvocation.shown(name.name().utf8()) + " from the directory 0x"
                                + Long.toHexString(name.directory()) + ", because nothing is left of its inode");
            }
        });
        names.keySet().retainAll(pending);
        directories.retainAll(pending);
    }

    private void addWithAncestors(long lost) {
        for (long ino = lost; tableScan.isMissing(ino) && pending.add(ino); ) {
            Inode.ParentDentry name = nameOf(ino);
            if (name == null) {
                return;
            }
            ino = name.directory();
            directories.add(ino);
        }
    }

    /** Restores the inodes whose directories exist, and repeats that until no further inode can be restored. */
    private void sweep(Runnable then) {
        int before = pending.size();
        List<Long> ready = pending.stream()
                .filter(ino -> {
                    Inode.ParentDentry name = nameOf(ino);
                    return name == null || !pending.contains(name.directory());
                })
                .toList();
        AsyncForEach.run(
                MAX_INODES_IN_FLIGHT,
                ready.iterator(),
                (ino, done) -> restore(ino, () -> reactor.execute(done)),
                () -> {
                    boolean goesOn = pending.size() < before || scrub.damaged.isEmpty() && giveUpNames();
                    reactor.execute(goesOn ? () -> sweep(then) : then);
                });
    }

    /**
     * Unblocks the restoration of lost inodes whose parents cannot be restored, by sending some of them to lost+found.
     * Sends only one directory if there is any, because that may break a cycle of outdated backtraces; otherwise sends
     * all remaining files. Returns whether it sent any.
     */
    private boolean giveUpNames() {
        List<Long> named =
                pending.stream().filter(ino -> !homeless.contains(ino)).toList();
        return homeless.addAll(named.stream()
                .filter(directories::contains)
                .findFirst()
                .map(List::of)
                .orElse(named));
    }

    private void restore(long ino, Runnable done) {
        if (storage.journal().isBehind()) {
            storage.journal().whenAdvanced(() -> restore(ino, done));
            return;
        }
        Inode.ParentDentry link = nameOf(ino);
        Bytes name = link == null ? Bytes.of(Long.toHexString(ino)) : link.name();
        BiConsumer<@Nullable Inode, Runnable> into = (parent, retry) -> {
            if (parent != null && isReady(parent, name, ino, retry)) {
                Inode inode = add(parent, freeName(parent, name, ino, retry), ino, attributesOf(ino));
                finish(inode);
                tree.namespace().addToAllSnapshots(inode);
            }
            done.run();
        };
        tree.cache().find(ino, present -> {
            if (present != null) {
                pending.remove(ino); // It has been stored again during the scan of the tables.
                names.remove(ino);
                done.run();
            } else if (link == null) {
                withLostAndFound(into);
            } else {
                scrub.withDirectory(link.directory(), into);
            }
        });
    }

    /**
     * Returns whether a directory is intact, so that a lost inode can be restored into it. Otherwise marks the
     * directory as damaged, for the next round of repairs.
     */
    private boolean isReady(Inode parent, Bytes name, long ino, Runnable retry) {
        boolean isNamed = find(parent, name, retry) == ino;
        if (parent.directory().isDamaged() || isNamed && !names.containsKey(ino)) {
            scrub.markDamaged(parent, "has no inode for " + name);
        }
        return !parent.directory().isDamaged();
    }

    private long find(Inode directory, Bytes name, Runnable retry) {
        return tree.cache().directories().find(directory, name, InodeStat.HEAD, retry);
    }

    /**
     * Returns the name under which a lost inode is restored, and makes room for it. If the wanted name is taken by now,
     * the inode number is appended to it.
     *
     * @throws RetryException if dentries have to be read first
     */
    Bytes freeName(Inode parent, Bytes wanted, long ino, Runnable retry) {
        Bytes name = wanted;
        long taken = find(parent, name, retry);
        for (int i = 1; taken != 0 && (i > 1 || taken != ino); i++) {
            Bytes suffix = Bytes.of("." + Long.toHexString(ino) + (i > 1 ? "." + i : ""));
            name = Bytes.concat(List.of(wanted.slice(0, Math.min(wanted.size(), 200)), suffix));
            taken = find(parent, name, retry);
        }
        tree.namespace().fragmenter().makeRoom(parent.directory(), Directory.keyOf(name), false, retry);
        if (parent.directory().isDamaged()) { // One of the reads has revealed that.
            reactor.execute(retry);
            throw new RetryException();
        }
        return name;
    }

    /** Runs a step as {@link MetadataScrub#withDirectory} does, with {@code /lost+found} if it can be used. */
    void withLostAndFound(BiConsumer<@Nullable Inode, Runnable> step) {
        scrub.withDirectory(FilePath.ROOT_INO, (root, retry) -> {
            long ino = root == null ? 0 : find(root, LOST_AND_FOUND, retry);
            if (root == null || root.directory().isDamaged()) {
                step.accept(root, retry);
            } else if (ino != 0) {
                scrub.withDirectory(ino, (found, again) -> {
                    if (found == null) {
                        scrub.withDirectory(FilePath.ROOT_INO, step);
                    } else {
                        step.accept(found, again);
                    }
                });
            } else {
                Bytes name = freeName(root, LOST_AND_FOUND, 0, retry);
                step.accept(add(root, name, tree.numbers().allocate(retry), newDirectory()), retry);
            }
        });
    }

    private InodeAttributes newDirectory() {
        return new InodeAttributes(
                new ModeAndOwner(DIRECTORY_MODE, 0, 0),
                FileTimes.at(reactor.clock().now()));
    }

    private InodeAttributes attributesOf(long ino) {
        if (directories.contains(ino)) {
            return newDirectory();
        }
        DataScan.ScannedFile file = requireNonNull(data.files().get(ino));
        var attributes = new InodeAttributes(new ModeAndOwner(FILE_MODE, 0, 0), FileTimes.at(file.mtime()));
        attributes.setLayout(file.layout());
        // The OSDs cut off a write whose sequence number is below that of the object's last truncation. That number is
        // lost, so this one is made of the time.
        int truncateSeq = Math.clamp(reactor.clock().now().getEpochSecond() - (1L << 30), 1 << 20, Integer.MAX_VALUE);
        attributes.setSize(new FileSizeAndTruncation(file.bytes(), file.bytes(), truncateSeq));
        return attributes;
    }

    /** Creates a restored inode, and links it under a name that {@link #freeName} has returned in the same task. */
    private Inode add(Inode parent, Bytes name, long ino, InodeAttributes attributes) {
        if (find(parent, name, () -> {}) == ino) {
            tree.namespace().setEntry(parent.directory(), Directory.keyOf(name), 0);
            tree.namespace().update(parent, null, now -> now.addFiles(-1));
        }
        Inode inode = tree.namespace().create(ino, attributes, null);
        tree.namespace().link(parent, name, inode, reactor.clock().now(), null);
        if (attributes.isFile()) {
            inode.markHasObjects();
        }
        caps.invalidate(parent);
        caps.purgeQueue().examine(inode);
        return inode;
    }

    private void finish(Inode inode) {
        pending.remove(inode.ino);
        names.remove(inode.ino);
        data.files().remove(inode.ino);
        directories.remove(inode.ino);
        tableScan.mark(inode);
        tree.damage().clear(inode.ino);
        if (inode.attributes().isDirectory()) {
            tree.namespace().adopt(inode, requireNonNull(orphaned.remove(inode.ino)));
            scrub.reopen(inode, rebuild.childrenOf(inode.ino));
            tree.cache().forgetFailures();
        }
        restored++;
    }

    long listedObjects() {
        return data.listedObjects();
    }
}

package io.spirula.mds.state;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Reactor;
import io.spirula.common.store.CacheCounters;
import io.spirula.common.store.LruMap;
import io.spirula.common.types.Errno;
import io.spirula.mds.store.AsyncForEach;
import io.spirula.mds.store.Journal;
import io.spirula.mds.store.OmapTable;
import io.spirula.mds.store.OmapTableReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The inodes and directories in memory. The ancestors of a cached inode are cached, too. Only cached inodes change, so
 * a record that is being read cannot become outdated. Reads that one task starts are batched by inode table. Ceph:
 * MDCache.
 */
public final class InodeCache {
    private static final int MANY_READS = 8192;

    private final Reactor reactor;
    private final Journal journal;
    private final OmapTableReader tables;
    private final MetadataFetcher reads;
    private final CephxKeyUsageTable accounts;
    private final DamageTable damage;
    private final SubtreeMap subtrees;
    private final DirectoryCache directories;

    /** The cached inodes by number, in LRU order. */
    private final LruMap<Long, Inode> inodes = LruMap.trimmedByOwner(new CacheCounters());

    private final Map<Long, List<Runnable>> loading = new HashMap<>();
    private final Map<OmapTable, List<Bytes>> unread = new LinkedHashMap<>();

    /** The errors of the inodes that could not be read since the last trimming. */
    private final Map<Long, Integer> failed = new HashMap<>();

    /**
     * The inodes that reads since the last cache trim have found to be another rank's, each with the exception that
     * names the rank.
     */
    private final Map<Long, WrongRankException> elsewhere = new HashMap<>();

    /** Maps each inode that has been read to the parent directory that must be loaded before it enters the cache. */
    private final Map<Long, Long> awaitedParents = new HashMap<>();

    /**
     * The inodes that were created while a read of the same number was in flight. The result of such a read is
     * discarded.
     */
    private final Set<Long> createdDuringRead = new HashSet<>();

    /**
     * The number of subtree migrations so far. An inode record whose read began before the last migration may be
     * outdated.
     */
    private long generation;

    private final Deque<Runnable> ready = new ArrayDeque<>();

    private long extraBytes;
    private boolean waking;

    /** The cache size after the last trim, or {@code Long.MAX_VALUE} while a trim is scheduled. */
    private long trimmedTo;

    InodeCache(
            Reactor reactor,
            OmapTableReader tables,
            MetadataFetcher reads,
            CephxKeyUsageTable accounts,
            DamageTable damage,
            SubtreeMap subtrees,
            MdsSettings settings) {
        directories = new DirectoryCache(reactor, reads, damage, settings);
        this.subtrees = subtrees;
        this.reactor = reactor;
        this.journal = tables.journal();
        this.reads = reads;
        this.accounts = accounts;
        this.tables = tables;
        this.damage = damage;
    }

    public @Nullable Inode cached(long ino) {
        return inodes.touch(ino);
    }

    /**
     * Returns a cached inode, which may be a replica of another rank's.
     *
     * @throws RetryException if the inode has to be read first; {@code retry} runs afterwards
     * @throws WrongRankException if the inode is another rank's
     * @throws ErrnoException with ESTALE if the inode does not exist, or with EIO if it is damaged
     */
    public Inode get(long ino, Runnable retry) {
        Inode inode = inodes.get(ino);
        if (inode != null) {
            return inode;
        }
        checkAuthority(ino);
        Integer errno = failed.get(ino);
        if (errno != null) {
            throw new ErrnoException(errno);
        }
        load(ino).add(retry);
        throw new RetryException();
    }

    /**
     * Checks that an inode which is not cached may be this rank's.
     *
     * @throws WrongRankException if it is known to be another rank's
     */
    public void checkAuthority(long ino) {
        WrongRankException redirect = subtrees.servesNothing() ? WrongRankException.rankZero() : elsewhere.get(ino);
        if (redirect != null) {
            throw redirect;
        }
    }

    /**
     * Reads an inode unless it is cached, and calls {@code then} with it; or with null if it does not exist, is damaged
     * or is another rank's.
     */
    public void find(long ino, Consumer<@Nullable Inode> then) {
        findWithReplicas(ino, inode -> then.accept(inode == null || inode.isReplica() ? null : inode));
    }

    /**
     * Loads the inode of each item as {@link #find} does, with up to {@code width} reads in flight, and passes the item
     * and its inode to {@code action}. Runs {@code then} after the last item.
     */
    public <T> void visit(
            int width,
            Collection<T> items,
            ToLongFunction<T> ino,
            BiConsumer<T, @Nullable Inode> action,
            Runnable then) {
        BiConsumer<T, Runnable> step = (item, done) -> find(ino.applyAsLong(item), inode -> {
            action.accept(item, inode);
            reactor.execute(done);
        });
        AsyncForEach.run(width, items.iterator(), step, then);
    }

    private void findWithReplicas(long ino, Consumer<@Nullable Inode> then) {
        if (isKnown(ino)) {
            then.accept(inodes.touch(ino));
        } else {
            load(ino).add(() -> findWithReplicas(ino, then));
        }
    }

    /** Starts to read an inode that will be needed. Returns whether it has been read already. */
    public boolean prefetch(long ino) {
        boolean known = isKnown(ino);
        if (!known) {
            load(ino);
        }
        return known;
    }

    /** Returns an inode's {@link Inode#extraBytes}, or an upper bound if the inode has yet to be read. */
    public long expectedBytes(long ino) {
        Inode inode = inodes.touch(ino);
        return inode == null ? reads.bound(ino) : inode.extraBytes();
    }

    /** Returns whether so many inode reads are in flight that readdir requests should load only small pages. */
    public boolean isReadingMany() {
        return loading.size() > MANY_READS;
    }

    private boolean isKnown(long ino) {
        return inodes.containsKey(ino)
                || failed.containsKey(ino)
                || elsewhere.containsKey(ino)
                || subtrees.servesNothing();
    }

    private List<Runnable> load(long ino) {
        return loading.computeIfAbsent(ino, number -> {
            readLater(ino);
            reads.expect(ino);
            return new ArrayList<>();
        });
    }

    private void readLater(long ino) {
        if (unread.isEmpty()) {
            reactor.execute(this::read);
        }
        unread.computeIfAbsent(Inode.tableOf(ino), table -> new ArrayList<>()).add(OmapTable.key(ino));
    }

    private void read() {
        long begun = generation;
        unread.forEach((table, keys) -> reads.inodes(table, keys, (ino, record) -> take(ino, record, begun)));
        unread.clear();
    }

    private void take(long ino, @Nullable Bytes record, long begun) {
        boolean isOutdated = createdDuringRead.remove(ino) || begun != generation;
        if (inodes.containsKey(ino)) {
            loaded(ino, 0);
            return;
        }
        if (isOutdated) {
            readLater(ino);
            return;
        }
        if (record == null) {
            boolean removedHere = tables.isInJournal(Inode.tableOf(ino), OmapTable.key(ino));
            refuse(ino, removedHere ? null : subtrees.redirectForMissing(ino), Errno.ESTALE);
            return;
        }
        Inode inode;
        try {
            inode = Inode.decode(ino, record);
        } catch (MalformedInput e) {
            damage.report(ino, DamageTable.Kind.INODE, e.getMessage());
            loaded(ino, Errno.EIO);
            return;
        }
        if (inode.links().isEmpty()) {
            admit(inode, null);
        } else {
            awaitParent(inode, begun);
        }
    }

    private void awaitParent(Inode inode, long begun) {
        long directory = inode.links().getFirst().directory();
        for (Long above = directory; above != null; above = awaitedParents.get(above)) {
            if (above == inode.ino) {
                refuse(inode.ino, subtrees.redirectForOrphan(), Errno.EIO);
                return;
            }
        }
        awaitedParents.put(inode.ino, directory);
        findWithReplicas(directory, parent -> {
            awaitedParents.remove(inode.ino);
            if (begun != generation) {
                readLater(inode.ino);
            } else if (parent != null) {
                admit(inode, parent);
            } else {
                refuse(inode.ino, elsewhere.getOrDefault(directory, subtrees.redirectForOrphan()), Errno.EIO);
            }
        });
    }

    private void admit(Inode inode, @Nullable Inode parent) {
        WrongRankException redirect = subtrees.redirectFor(inode, parent);
        if (redirect == null) {
            inode.isReplica = subtrees.keepsReplicaOf(inode.ino);
            setParent(inode, parent);
            add(inode);
        } else {
            elsewhere.put(inode.ino, redirect);
        }
        loaded(inode.ino, 0);
    }

    /**
     * Ends the read of an inode without caching it. Records why: {@code redirect} if another rank is authoritative for
     * the inode, and otherwise {@code errno}.
     */
    private void refuse(long ino, @Nullable WrongRankException redirect, int errno) {
        if (redirect != null) {
            elsewhere.put(ino, redirect);
        }
        loaded(ino, redirect == null ? errno : 0);
    }

    private void loaded(long ino, int errno) {
        if (errno != 0) {
            failed.put(ino, errno);
        }
        ready.addAll(requireNonNull(loading.remove(ino)));
        // An inode completes its children. A recursion would overflow the stack in a deep tree.
        if (!waking) {
            waking = true;
            while (!ready.isEmpty()) {
                ready.removeFirst().run();
            }
            waking = false;
        }
    }

    public MetadataFetcher reads() {
        return reads;
    }

    public DirectoryCache directories() {
        return directories;
    }

    /**
     * Adds a newly created inode to the cache. If a read of the same inode number is in flight, because a client asked
     * for it early, the result of that read is discarded.
     */
    void create(Inode inode) {
        if (loading.containsKey(inode.ino)) {
            createdDuringRead.add(inode.ino);
        }
        if (inode.directory != null) {
            directories.fill(inode.directory.first(), new TreeMap<>());
        }
        add(inode);
    }

    private void add(Inode inode) {
        failed.remove(inode.ino);
        inodes.put(inode.ino, inode);
        weigh(inode);
    }

    /** Updates the cache's memory accounting for an inode that has changed. Returns the bytes by which it has grown. */
    long changed(Inode inode) {
        reads.cover(inode);
        return weigh(inode);
    }

    private long weigh(Inode inode) {
        long grown = inode.extraBytes() - inode.countedBytes;
        inode.countedBytes += grown;
        extraBytes += grown;
        InodeMemoryCharge.grow(inode, grown);
        long capacity = Math.max(capacity(), accounts.workingBytes() / MdsSettings.ITEM_BYTES);
        if (size() > capacity && size() - capacity / 16 > trimmedTo) { // The next tick may be too late.
            trimmedTo = Long.MAX_VALUE;
            reactor.execute(() -> trim(capacity * 9 / 10));
        }
        return grown;
    }

    /** Returns the cache size that fits into the heap, in the unit of {@link #size}. */
    public long capacity() {
        return accounts.cacheBytes() / MdsSettings.ITEM_BYTES;
    }

    /** Clears the cached read errors, so that those inodes are read again after an ancestor has been restored. */
    public void forgetFailures() {
        failed.clear();
    }

    void remove(Inode inode) {
        inodes.remove(inode.ino);
        failed.put(inode.ino, Errno.ESTALE);
        forget(inode);
    }

    /** Returns the cached inodes, including replicas, that pass a test. */
    public List<Inode> select(Predicate<Inode> test) {
        return inodes.values().stream().filter(test).toList();
    }

    /**
     * Handles a subtree migration: drops the given exported inodes and obsolete replicas, and invalidates the reads in
     * flight.
     */
    public void migrated(List<Inode> dropped) {
        generation++;
        failed.clear();
        elsewhere.clear();
        for (Inode inode : dropped) {
            if (inode.savedIn() == journal.openBatch()) {
                inode.save(journal); // The table must yield the inode while the batch is open.
            }
            inodes.remove(inode.ino);
            forget(inode);
            inode.isReplica = true;
            inode.wakeWaiters(reactor);
        }
    }

    static void setParent(Inode inode, @Nullable Inode parent) {
        InodeMemoryCharge.move(inode, parent);
        if (inode.parent != null) {
            inode.parent.unpin();
        }
        inode.parent = parent;
        if (parent != null) {
            parent.pin();
        }
    }

    private void forget(Inode inode) {
        setParent(inode, null);
        extraBytes -= inode.countedBytes;
        if (inode.directory != null) {
            directories.forget(inode.directory);
        }
    }

    /** Returns the memory of the inodes and entries, in units of an ordinary inode. */
    public long size() {
        return inodes.size() + (extraBytes + directories.sizeBytes()) / MdsSettings.ITEM_BYTES;
    }

    public CacheCounters counters() {
        return inodes.counters();
    }

    public int inodeCount() {
        return inodes.size();
    }

    /**
     * Drops unused inodes, the least recently used first, until the size is at most {@code target}. Dentries get half
     * of that size at most.
     */
    public void trim(long target) {
        failed.clear();
        elsewhere.clear();
        directories.trim(target * MdsSettings.ITEM_BYTES / 2);
        List<Inode> passed = new ArrayList<>();
        for (Iterator<Inode> all = inodes.values().iterator(); size() > target && all.hasNext(); ) {
            Inode inode = all.next();
            if (isUnused(inode)) {
                all.remove();
                forget(inode);
            } else if (inode.isPinned() && inode.charges == null) {
                passed.add(inode);
            }
        }
        for (Inode directory : passed) { // Their children may have gone by now.
            for (Inode at = directory; at != null && size() > target && isUnused(at) && inodes.touch(at.ino) == at; ) {
                inodes.remove(at.ino);
                Inode parent = at.parent();
                forget(at);
                at = parent;
            }
        }
        trimmedTo = size();
    }

    private boolean isUnused(Inode inode) {
        return !inode.isInUse() && !inode.isRoot() && journal.isDurable(inode.savedIn()) && !subtrees.isMoving(inode);
    }
}

package io.spirula.mds.state;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.invariant.Invariant;
import io.spirula.mds.store.KeyFingerprints;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The dentries in memory. A fragment is read as a whole for a listing, or if its directory is small enough to stay in
 * the cache. Otherwise a request reads only the dentry that it needs. Any fragment may be evicted between two tasks, so
 * no client can keep dentries in memory.
 *
 * <p>Only the whole fragment shows whether a missing dentry is lost, so the first miss reads it. Its eviction leaves
 * the fingerprints of its keys. With these, unused names need no read at all, and a later loss is noticed, too.
 *
 * <p>Dentries take at most an eighth of the heap, and a directory is small enough below a twelfth. The fingerprints
 * have four bytes each, and take up to a 32nd. A read of one dentry also reads a key that every fragment has, and so
 * notices a lost object. A name that has a fingerprint but no dentry has the whole fragment read and compared again.
 */
public final class DirectoryCache {
    private final Reactor reactor;
    private final MetadataFetcher reads;
    private final DamageTable damage;
    private final long capacityBytes;
    private final long smallDirectoryBytes;
    private final long maxFingerprints;

    /** The fragments that have dentries in memory, in LRU order. */
    private final SequencedSet<DirectoryFragment> fragments = new LinkedHashSet<>();

    private long sizeBytes;
    private long entryCount;
    private long fingerprintCount;
    private boolean isTrimScheduled;

    DirectoryCache(Reactor reactor, MetadataFetcher reads, DamageTable damage, MdsSettings settings) {
        this.reactor = reactor;
        this.reads = reads;
        this.damage = damage;
        capacityBytes = settings.limits().dentryCacheBytes();
        smallDirectoryBytes = Math.min(capacityBytes * 2, settings.cacheItems() * MdsSettings.ITEM_BYTES) / 3;
        maxFingerprints = settings.limits().fingerprintBytes() / KeyFingerprints.BYTES_PER_KEY;
    }

    /**
     * Returns the dentry with a key, which has no inode if the name is unused. The caller may change the dentry in the
     * same task.
     *
     * @throws RetryException if the dentry has to be read first; {@code retry} runs afterwards
     */
    public Directory.Entry entry(Directory directory, Bytes key, Runnable retry) {
        DirectoryFragment fragment = directory.fragmentOf(key);
        Directory.Entry entry = cached(fragment, key);
        if (entry == null && fragment.waiters == null && fragment.keys != null && !fragment.keys.mayContain(key)) {
            entry = Directory.Entry.ABSENT;
            put(fragment, key, entry);
        }
        if (entry != null) {
            fragments.addLast(fragment);
            return entry;
        }
        if (isLarge(directory) && fragment.waiters == null && !fragment.isInDoubt) {
            readEntry(fragment, key, retry);
        } else {
            readWhole(fragment, retry);
        }
        throw new RetryException();
    }

    private boolean isLarge(Directory directory) {
        return directory.isFragmented() && directory.sizeBytes > smallDirectoryBytes;
    }

    /**
     * Returns the inode of a name in a snapshot or at the head, or 0.
     *
     * @throws RetryException if the dentry has to be read first; {@code retry} runs afterwards
     */
    public long find(Inode directory, Bytes name, long snapshot, Runnable retry) {
        return directory.attributes().isDirectory()
                ? entry(directory.directory(), Directory.keyOf(name), retry).at(snapshot)
                : 0;
    }

    /**
     * Returns a read-only view of all dentries of a fragment by their keys. The view is valid in the current task.
     *
     * @throws RetryException if they have to be read first; {@code retry} runs afterwards
     */
    public NavigableMap<Bytes, Directory.Entry> entries(DirectoryFragment fragment, Runnable retry) {
        if (!fragment.isComplete) {
            readWhole(fragment, retry);
            throw new RetryException();
        }
        fragments.addLast(fragment);
        return Collections.unmodifiableNavigableMap(requireNonNull(fragment.cached));
    }

    /**
     * Returns whether a snapshot of a directory that was rebuilt since has fewer names than its statistics say.
     *
     * @throws RetryException if dentries have to be read first; {@code retry} runs afterwards
     */
    public boolean lostNamesInRepair(Inode inode, long snapshot, Runnable retry) {
        Directory directory = inode.directory();
        InodeAttributes then = directory.wasRebuiltAfter(snapshot) ? inode.at(snapshot) : null;
        if (then == null) {
            return false;
        }
        Directory.NameCount count = directory.countOf(snapshot);
        for (Bytes from = count.uncounted; from != null; from = count.uncounted) {
            DirectoryFragment fragment = directory.fragmentOf(from);
            count.names += entries(fragment, retry).tailMap(from, true).values().stream()
                    .filter(entry -> entry.at(snapshot) != 0)
                    .count();
            DirectoryFragment next = fragment.next();
            count.uncounted = next == null ? null : next.startKey();
        }
        return count.names < then.files() + then.subdirectories();
    }

    private static Directory.@Nullable Entry cached(DirectoryFragment fragment, Bytes key) {
        Directory.Entry entry = fragment.cached == null ? null : fragment.cached.get(key);
        return entry == null && fragment.isComplete ? Directory.Entry.ABSENT : entry;
    }

    /** Returns a dentry that the current task has already asked for. */
    static Directory.Entry loaded(Directory directory, Bytes key) {
        Directory.Entry entry = cached(directory.fragmentOf(key), key);
        Invariant.check(entry != null, "a dentry is read before it is changed", directory);
        return requireNonNull(entry);
    }

    private void readEntry(DirectoryFragment fragment, Bytes key, Runnable then) {
        Consumer<Map<Bytes, Bytes>> take = records -> {
            Bytes record = records.get(key);
            Directory.Entry entry = record == null ? Directory.Entry.ABSENT : Directory.decodeEntry(key, record);
            if (entry == null || lacksMarker(fragment, records)) {
                fragment.directory.setDamaged(true);
            }
            if (cached(fragment, key) != null) {
                return;
            }
            if (record == null && mayHaveLost(fragment, key)) {
                fragment.isInDoubt = true;
            } else {
                put(fragment, key, entry == null ? Directory.Entry.ABSENT : entry);
            }
        };
        reads.dentries(fragment.table(), List.of(DirectoryFragment.MARKER, key), completion(fragment, take, then));
    }

    /** Returns whether a key that the fragment's object lacks may be a sign of damage that is not known yet. */
    private static boolean mayHaveLost(DirectoryFragment fragment, Bytes key) {
        return !fragment.directory.isDamaged()
                && (fragment.keys == null ? !fragment.wasChecked : fragment.keys.mayContain(key));
    }

    private void readWhole(DirectoryFragment fragment, Runnable then) {
        if (fragment.waiters != null) {
            fragment.waiters.add(then);
            return;
        }
        List<Runnable> waiters = new ArrayList<>(List.of(then));
        fragment.waiters = waiters;
        reads.fragment(fragment, completion(fragment, records -> takeWhole(fragment, records), () -> {
            fragment.waiters = null;
            waiters.forEach(Runnable::run);
        }));
    }

    /**
     * Returns the callback for a read that begins now. The dentries in memory are newer than the result. The result is
     * discarded if such dentries have changed and were evicted meanwhile; the waiting tasks then read again.
     */
    private Consumer<Map<Bytes, Bytes>> completion(
            DirectoryFragment fragment, Consumer<Map<Bytes, Bytes>> take, Runnable then) {
        long begun = fragment.changeCount;
        Inode inode = fragment.directory.inode;
        if (inode != null) {
            inode.pin();
        }
        return records -> {
            if (!fragment.isComplete && fragment.changeCountAtEviction <= begun) {
                take.accept(records);
                if (fragment.directory.isDamaged()) {
                    fragment.directory.reportDamage(damage);
                }
                if (fragment.cached != null) {
                    fragments.addLast(fragment);
                }
                trim(Math.max(capacityBytes, fragment.cachedBytes));
            }
            if (inode != null) {
                inode.unpin();
            }
            then.run();
        };
    }

    private static boolean lacksMarker(DirectoryFragment fragment, Map<Bytes, Bytes> records) {
        return fragment.directory.isFragmented() && !records.containsKey(DirectoryFragment.MARKER);
    }

    /** Caches all dentries of a fragment. Marks the directory as damaged unless they match the inode's counts. */
    private void takeWhole(DirectoryFragment fragment, Map<Bytes, Bytes> records) {
        Directory directory = fragment.directory;
        NavigableMap<Bytes, Directory.Entry> entries = new TreeMap<>();
        boolean isDamaged = lacksMarker(fragment, records);
        for (Map.Entry<Bytes, Bytes> record : records.entrySet()) {
            Directory.Entry entry = Directory.decodeEntry(record.getKey(), record.getValue());
            if (entry != null && directory.fragmentOf(record.getKey()) == fragment) {
                entries.put(record.getKey(), entry);
            } else if (!record.getKey().equals(DirectoryFragment.MARKER)) {
                isDamaged = true;
            }
        }
        if (fragment.cached != null) {
            entries.putAll(fragment.cached);
            entries.values().removeIf(Directory.Entry::isAbsent);
        }
        fill(fragment, entries);
        // The number of names does not show the loss of dentries that are in snapshots alone.
        isDamaged |= fragment.sizeBytes != fragment.cachedBytes;
        isDamaged |= fragment.keySum
                != entries.keySet().stream().mapToInt(KeyFingerprints::of).sum();
        fragment.resize(fragment.cachedBytes);
        if (isDamaged || entries.values().stream().filter(e -> e.ino() != 0).count() != fragment.nameCount) {
            directory.setDamaged(true);
        }
    }

    /** Replaces the cached dentries of a fragment with a complete map of them. */
    void fill(DirectoryFragment fragment, NavigableMap<Bytes, Directory.Entry> entries) {
        release(fragment);
        dropFingerprints(fragment);
        fragment.isInDoubt = false;
        fragment.cached = entries;
        fragment.isComplete = true;
        fragments.addLast(fragment);
        entryCount += entries.size();
        entries.forEach((key, entry) -> grow(fragment, Directory.sizeOf(key, entry)));
    }

    /** Caches one dentry, which may be {@link Directory.Entry#ABSENT}. */
    void put(DirectoryFragment fragment, Bytes key, Directory.Entry entry) {
        if (fragment.cached == null) {
            fragment.cached = new TreeMap<>();
        }
        boolean keeps = !entry.isAbsent() || !fragment.isComplete;
        Directory.Entry old = keeps ? fragment.cached.put(key, entry) : fragment.cached.remove(key);
        entryCount += (keeps ? 1 : 0) - (old == null ? 0 : 1);
        grow(fragment, (keeps ? Directory.sizeOf(key, entry) : 0) - (old == null ? 0 : Directory.sizeOf(key, old)));
        if (fragment.keys != null && old != null && old.isAbsent() != entry.isAbsent()) {
            if (entry.isAbsent()) {
                fragment.keys.remove(key);
                fingerprintCount--;
            } else if (fingerprintCount < maxFingerprints) {
                fragment.keys.add(key);
                fingerprintCount++;
            } else {
                dropFingerprints(fragment);
            }
        }
    }

    private void dropFingerprints(DirectoryFragment fragment) {
        fingerprintCount -= fragment.keys == null ? 0 : fragment.keys.size();
        fragment.keys = null;
    }

    private void grow(DirectoryFragment fragment, long bytes) {
        fragment.cachedBytes += bytes;
        sizeBytes += bytes;
        if (sizeBytes > capacityBytes * 9 / 8 && !isTrimScheduled) { // The next tick may be too late.
            isTrimScheduled = true;
            reactor.execute(() -> {
                isTrimScheduled = false;
                trim(capacityBytes);
            });
        }
    }

    /** Evicts fragments, the least recently used first, until the dentries take at most {@code targetBytes}. */
    void trim(long targetBytes) {
        while (sizeBytes > targetBytes) {
            evict(fragments.getFirst());
        }
    }

    private void evict(DirectoryFragment fragment) {
        if (fragment.isComplete && isLarge(fragment.directory)) {
            Set<Bytes> keys = requireNonNull(fragment.cached).keySet();
            fragment.wasChecked = true;
            if (fingerprintCount + keys.size() <= maxFingerprints) {
                fragment.keys = new KeyFingerprints(keys);
                fingerprintCount += keys.size();
            }
        }
        fragment.changeCountAtEviction = fragment.changeCount;
        release(fragment);
    }

    private void release(DirectoryFragment fragment) {
        if (fragment.cached != null) {
            fragments.remove(fragment);
            entryCount -= fragment.cached.size();
            sizeBytes -= fragment.cachedBytes;
        }
        fragment.cached = null;
        fragment.cachedBytes = 0;
        fragment.isComplete = false;
        fragment.prunedAt = 0;
    }

    /** Evicts a fragment that is not used any more, and discards the results of its reads in flight. */
    void forget(DirectoryFragment fragment) {
        fragment.changeCountAtEviction = ++fragment.changeCount;
        release(fragment);
        dropFingerprints(fragment);
    }

    /** Evicts all fragments of a directory that is not used any more. */
    public void forget(Directory directory) {
        directory.fragments.forEach(this::forget);
    }

    /** Returns the estimated memory of the cached dentries. */
    public long sizeBytes() {
        return sizeBytes;
    }

    public long entryCount() {
        return entryCount;
    }

    /** Returns the number of fragments that have dentries in memory. */
    public long fragmentCount() {
        return fragments.size();
    }
}

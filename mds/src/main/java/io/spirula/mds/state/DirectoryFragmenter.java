package io.spirula.mds.state;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.mds.store.Journal;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Splits full directory fragments and removes empty ones, so that no object of the metadata pool grows with a
 * directory. Each change is part of one journal batch, together with the inode that lists the fragments.
 */
public final class DirectoryFragmenter {
    /** The limit for the fragments of a directory. Each change of the directory writes their list to the journal. */
    private static final int MAX_FRAGMENTS = 16_384;

    private final Journal journal;
    private final DirectoryCache cache;
    private final NamespaceMutator namespace;
    private final ClientWorkQueue scheduler;
    private final long splitNames;
    private final long splitBytes;

    DirectoryFragmenter(
            Journal journal,
            DirectoryCache cache,
            NamespaceMutator namespace,
            ClientWorkQueue scheduler,
            MdsSettings settings) {
        this.journal = journal;
        this.cache = cache;
        this.namespace = namespace;
        this.scheduler = scheduler;
        splitNames = settings.fragmentEntries();
        splitBytes = settings.limits().fragmentBytes();
    }

    /**
     * Splits the fragment that is to get a dentry, if the fragment is full. Returns false if it stays full, because its
     * names have the same hash or the directory has too many fragments.
     *
     * @param replaces whether the name exists. It can be replaced a few more times, which adds versions for snapshots
     * @throws RetryException if the fragment has to be read first; {@code retry} runs afterwards
     */
    public boolean makeRoom(Directory directory, Bytes key, boolean replaces, Runnable retry) {
        DirectoryFragment fragment = directory.fragmentOf(key);
        while (isFull(fragment)) {
            NavigableMap<Bytes, Directory.Entry> entries = cache.entries(fragment, retry);
            namespace.prune(fragment);
            int hash =
                    isFull(fragment) && directory.fragments.size() < MAX_FRAGMENTS ? middle(fragment, entries, key) : 0;
            if (hash == 0) {
                break;
            }
            split(fragment, hash);
            fragment = directory.fragmentOf(key);
        }
        return fragment.sizeBytes < (replaces ? splitBytes * 9 / 8 : splitBytes);
    }

    private boolean isFull(DirectoryFragment fragment) {
        return fragment.sizeBytes >= splitBytes
                || fragment.nameCount >= splitNames && fragment.directory.fragments.size() < MAX_FRAGMENTS;
    }

    /**
     * Returns the hash that divides a fragment's dentries and a new key into two halves, neither of them empty. Returns
     * 0 if all have the same hash.
     */
    private static int middle(DirectoryFragment fragment, Map<Bytes, Directory.Entry> entries, Bytes added) {
        NavigableMap<Integer, Long> bytesByHash = new TreeMap<>(Map.of(Directory.hashOf(added), 0L));
        entries.forEach(
                (key, entry) -> bytesByHash.merge(Directory.hashOf(key), Directory.sizeOf(key, entry), Long::sum));
        long below = bytesByHash.pollFirstEntry().getValue();
        int middle = 0;
        for (Map.Entry<Integer, Long> hash : bytesByHash.entrySet()) {
            middle = hash.getKey();
            if (below >= fragment.sizeBytes / 2) {
                break;
            }
            below += hash.getValue();
        }
        return middle;
    }

    /** Moves the dentries from a hash upwards to a new fragment. */
    private void split(DirectoryFragment lower, int hash) {
        Directory directory = lower.directory;
        var upper = new DirectoryFragment(directory, hash);
        NavigableMap<Bytes, Directory.Entry> kept = requireNonNull(lower.cached);
        NavigableMap<Bytes, Directory.Entry> moved = new TreeMap<>(kept.tailMap(upper.startKey(), true));
        if (!directory.isFragmented()) {
            journal.put(lower.table(), DirectoryFragment.MARKER, Bytes.EMPTY);
        }
        directory.fragments.add(directory.indexOf(lower.firstHash) + 1, upper);
        moved.forEach((key, entry) -> {
            journal.remove(lower.table(), key);
            lower.count(key, entry, -1);
            cache.put(lower, key, Directory.Entry.ABSENT);
        });
        lower.changeCount++;
        cache.fill(upper, moved);
        rewrite(upper);
        scheduler.spend(upper.sizeBytes);
    }

    /**
     * Replaces the object of a fragment with the dentries in memory, and counts them again. That discards damaged
     * records. The current task must have asked for all dentries of the fragment.
     */
    public void rewrite(DirectoryFragment fragment) {
        journal.drop(fragment.table());
        if (fragment.directory.isFragmented()) {
            journal.put(fragment.table(), DirectoryFragment.MARKER, Bytes.EMPTY);
        }
        fragment.nameCount = 0;
        fragment.keySum = 0;
        fragment.resize(0);
        requireNonNull(fragment.cached).forEach((key, entry) -> {
            journal.put(fragment.table(), key, entry.encode());
            fragment.count(key, entry, 1);
        });
        fragment.changeCount++;
        saveList(fragment.directory);
    }

    /**
     * Drops the unneeded old dentries of the fragment that has lost a name, and removes the fragment if it is empty
     * then. The preceding fragment takes its range. Call this after the last change of a request, because the preceding
     * fragment may not be in memory.
     */
    public void shrink(Directory directory, Bytes key) {
        DirectoryFragment fragment = directory.fragmentOf(key);
        namespace.prune(fragment);
        if (fragment.sizeBytes == 0 && fragment.firstHash != 0) {
            directory.fragments.remove(directory.indexOf(fragment.firstHash));
            journal.drop(fragment.table());
            cache.forget(fragment);
            if (!directory.isFragmented()) {
                DirectoryFragment first = directory.first();
                journal.remove(first.table(), DirectoryFragment.MARKER);
                first.changeCount++;
            }
            saveList(directory);
        }
    }

    private void saveList(Directory directory) {
        if (directory.inode != null) {
            namespace.saveResized(directory.inode);
        }
    }
}

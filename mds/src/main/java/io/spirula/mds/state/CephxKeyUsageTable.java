package io.spirula.mds.state;

import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/** The {@link CephxKeyResourceUsage}s of all cephx keys, and the pool of memory that they share. */
public final class CephxKeyUsageTable {
    final long poolBytes;

    /** The bytes of the inodes that caps pin in the cache. Each inode counts once, however many cephx keys pin it. */
    long pinnedBytes;

    /** The bytes other than inodes that all cephx keys are charged for, such as sessions and queued messages. */
    long otherBytes;

    private final Map<String, CephxKeyResourceUsage> byKey = new TreeMap<>();

    public CephxKeyUsageTable(MemoryLimits limits) {
        poolBytes = limits.poolBytes();
    }

    public CephxKeyResourceUsage of(String key) {
        return byKey.computeIfAbsent(key, name -> new CephxKeyResourceUsage(this, name));
    }

    public Collection<CephxKeyResourceUsage> all() {
        return byKey.values();
    }

    long usedBytes() {
        return pinnedBytes + otherBytes;
    }

    /** Returns the bytes of the shared memory budget that are left for the inode cache. */
    long cacheBytes() {
        return Math.max(poolBytes / 4, poolBytes - otherBytes);
    }

    /**
     * Returns the bytes that the inode cache needs at least: those of the inodes that caps pin, plus an allowance for
     * the inodes that waiting requests have read.
     */
    long workingBytes() {
        return pinnedBytes + Math.max(poolBytes / 3, 24 << 20);
    }

    /** Refunds the messages that clients have acknowledged, and drops the accounts of idle cephx keys. */
    public void tick() {
        byKey.values().forEach(CephxKeyResourceUsage::tick);
        byKey.values().removeIf(CephxKeyResourceUsage::isIdle);
    }
}

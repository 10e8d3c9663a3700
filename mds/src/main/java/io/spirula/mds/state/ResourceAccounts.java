package io.spirula.mds.state;

import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/** The {@link ResourceAccount}s of all cephx keys, and the pool of memory that they share. */
public final class ResourceAccounts {
    final long poolBytes;

    /** The size of the inodes that capabilities keep in the cache. Each counts once, however many keys hold it. */
    long pinnedBytes;

    /** The size of everything else that the accounts count. */
    long otherBytes;

    private final Map<String, ResourceAccount> byKey = new TreeMap<>();

    public ResourceAccounts(MemoryLimits limits) {
        poolBytes = limits.poolBytes();
    }

    public ResourceAccount of(String key) {
        return byKey.computeIfAbsent(key, name -> new ResourceAccount(this, name));
    }

    public Collection<ResourceAccount> all() {
        return byKey.values();
    }

    long usedBytes() {
        return pinnedBytes + otherBytes;
    }

    /** Returns the part of the pool that is left for the cache. */
    long cacheBytes() {
        return Math.max(poolBytes / 4, poolBytes - otherBytes);
    }

    /** Returns the size that the cache needs for the pinned inodes and for those that waiting requests have read. */
    long workingBytes() {
        return pinnedBytes + Math.max(poolBytes / 3, 24 << 20);
    }

    /** Notices delivered messages, and forgets the keys that use nothing. */
    public void tick() {
        byKey.values().forEach(ResourceAccount::tick);
        byKey.values().removeIf(ResourceAccount::isIdle);
    }
}

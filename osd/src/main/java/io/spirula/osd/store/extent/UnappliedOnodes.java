package io.spirula.osd.store.extent;

import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.CollectionHashRange;
import io.spirula.osd.store.extent.OnodeCatalog.OnodeKey;
import io.spirula.osd.store.journal.JournalCommitter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The onodes of submitted transactions that have not been applied to the database yet. Reads look here first.
 *
 * <p>Omap entries are not kept here, so a read of a changed omap waits until the change is applied. Client reads seldom
 * have to wait, because the OSD starts them only after earlier writes to the object are durable.
 */
public final class UnappliedOnodes {
    /**
     * The onodes and omaps that one transaction changes.
     *
     * @param objects the onodes; null for removed objects
     * @param omaps the numbers of the objects whose omap changes, and of the pages that change
     */
    record TransactionOnodeChanges(Map<OnodeKey, @Nullable Onode> objects, Set<Long> omaps) {}

    /**
     * The newest unapplied version of a value.
     *
     * @param number the number of the transaction that has stored the value
     */
    private record LatestVersion<T>(long number, @Nullable T value) {}

    // The maps are linked, so that a pass over one takes no longer after it has once been large.
    private final Map<OnodeKey, LatestVersion<Onode>> objects = new LinkedHashMap<>();
    private final Map<Long, Long> omaps = new LinkedHashMap<>();

    private long newest;

    /**
     * Adds the changes of a submitted transaction.
     *
     * @param number the transaction's number in the {@link JournalCommitter}
     */
    void add(TransactionOnodeChanges changes, long number) {
        newest = number;
        for (Map.Entry<OnodeKey, @Nullable Onode> record : changes.objects.entrySet()) {
            objects.put(record.getKey(), new LatestVersion<>(number, record.getValue()));
        }
        for (Long object : changes.omaps) {
            omaps.put(object, number);
        }
    }

    /**
     * Drops the changes of the transactions up to this sequence number, once they have been applied to the database.
     */
    void removeUpTo(long number) {
        objects.values().removeIf(latest -> latest.number <= number);
        omaps.values().removeIf(latest -> latest <= number);
    }

    /** Returns the number of the last transaction that was added, or 0 if there was none. */
    long newest() {
        return newest;
    }

    boolean has(OnodeKey ref) {
        return objects.containsKey(ref);
    }

    /** Returns the latest onode of an object that {@linkplain #has has changed}, or null if the object was removed. */
    @Nullable
    Onode object(OnodeKey ref) {
        LatestVersion<Onode> latest = objects.get(ref);
        return latest == null ? null : latest.value;
    }

    /**
     * Returns the sequence number of the last unapplied transaction that changes an object's omap, or 0 if there is
     * none.
     */
    long omapChange(long object) {
        return omaps.getOrDefault(object, 0L);
    }

    /**
     * Returns how many objects from {@code first} (inclusive) to {@code end} (exclusive) have been removed, but may
     * still appear in a database listing because the removal is not applied yet.
     */
    int gone(int shard, ObjectId first, ObjectId end) {
        int count = 0;
        for (Map.Entry<OnodeKey, LatestVersion<Onode>> e : objects.entrySet()) {
            count += e.getValue().value == null && isBetween(e.getKey(), shard, first, end) ? 1 : 0;
        }
        return count;
    }

    /**
     * Corrects the database's listing of the objects from {@code first} (inclusive) to {@code end} (exclusive) by the
     * unapplied creations and removals.
     */
    void amend(int shard, ObjectId first, ObjectId end, RemovedCollectionRanges removed, NavigableSet<ObjectId> list) {
        objects.forEach((ref, latest) -> {
            if (!isBetween(ref, shard, first, end)) {
                return;
            }
            if (latest.value == null || removed.contain(ref, latest.value.number)) {
                list.remove(ref.object());
            } else {
                list.add(ref.object());
            }
        });
    }

    private static boolean isBetween(OnodeKey ref, int shard, ObjectId first, ObjectId end) {
        return ref.shard() == shard
                && first.compareTo(ref.object()) <= 0
                && ref.object().compareTo(end) < 0;
    }

    /**
     * Returns whether an object of a removed collection has an onode that is not yet applied to the database.
     *
     * @param range the removed collection's hash range
     * @param limit the first {@linkplain Onode#serial serial number} assigned after the removal
     */
    boolean hasBelow(CollectionHashRange range, long limit) {
        return objects.entrySet().stream()
                .anyMatch(e -> e.getValue().value != null
                        && RemovedCollectionRanges.has(range, e.getKey())
                        && Onode.serial(e.getValue().value.number) < limit);
    }
}

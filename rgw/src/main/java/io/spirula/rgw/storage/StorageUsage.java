package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.TableSection;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * The number and the sizes of the objects in a bucket or in all buckets of a user.
 *
 * @param objects the number of objects, or of versions in a bucket that has versions
 * @param bytes the sum of their sizes
 * @param rounded the sum of their sizes, each rounded up to a multiple of 4 KiB
 * @param parts the same sum for the parts of unfinished uploads
 * @param placeholders the number of unfinished uploads and delete markers
 */
public record StorageUsage(long objects, long bytes, long rounded, long parts, long placeholders) {
    /** The names of the table counters that hold a bucket's usage. */
    public static final Set<String> COUNTERS = Set.of(
            BucketIndex.OBJECTS, BucketIndex.BYTES, BucketIndex.ROUNDED, BucketIndex.PARTS, BucketIndex.PLACEHOLDERS);

    public static final StorageUsage NONE = new StorageUsage(0, 0, 0, 0, 0);

    /** Returns the usage of a bucket from the counters of its table. */
    public static StorageUsage of(Map<String, Long> counters) {
        return new StorageUsage(
                counters.getOrDefault(BucketIndex.OBJECTS, 0L),
                counters.getOrDefault(BucketIndex.BYTES, 0L),
                counters.getOrDefault(BucketIndex.ROUNDED, 0L),
                counters.getOrDefault(BucketIndex.PARTS, 0L),
                counters.getOrDefault(BucketIndex.PLACEHOLDERS, 0L));
    }

    /** Returns the counters of a bucket's table that has this usage, by their names. */
    public Map<String, Long> toCounters() {
        return Map.of(
                BucketIndex.OBJECTS, objects,
                BucketIndex.BYTES, bytes,
                BucketIndex.ROUNDED, rounded,
                BucketIndex.PARTS, parts,
                BucketIndex.PLACEHOLDERS, placeholders);
    }

    /** Returns the usage of one object. */
    public static StorageUsage ofObject(long size) {
        return new StorageUsage(1, size, Quota.rounded(size), 0, 0);
    }

    public StorageUsage plus(StorageUsage other) {
        return new StorageUsage(
                objects + other.objects,
                bytes + other.bytes,
                rounded + other.rounded,
                parts + other.parts,
                placeholders + other.placeholders);
    }

    /** A running total of usages. Thread-safe. */
    public static final class Sum {
        private StorageUsage total = NONE;

        public synchronized void add(StorageUsage usage) {
            total = total.plus(usage);
        }

        public synchronized StorageUsage total() {
            return total;
        }
    }

    /** Returns the part of this usage that quotas limit. */
    Quota.UsageAmount amount() {
        return new Quota.UsageAmount(objects + placeholders, rounded + parts);
    }

    /**
     * Returns, for each section of a bucket index that counts, the amounts that an entry's value adds to the counters.
     */
    public static Map<TableSection, Function<Bytes, Map<String, Long>>> amountsOfEntries() {
        Function<Bytes, Map<String, Long>> ofVersion = value -> {
            RowCompareAndSet change = new RowCompareAndSet(Bytes.EMPTY);
            BucketIndexEntry.count(change, ObjectVersion.CODEC.fromBytes(value), 1);
            return change.counters();
        };
        return Map.of(
                TableSection.CURRENT,
                ofVersion,
                TableSection.VERSION,
                ofVersion,
                TableSection.UPLOAD,
                value -> Map.of(BucketIndex.PLACEHOLDERS, 1L),
                TableSection.PART,
                value -> Map.of(
                        BucketIndex.PARTS,
                        Quota.rounded(UploadedPart.CODEC.fromBytes(value).size())));
    }
}

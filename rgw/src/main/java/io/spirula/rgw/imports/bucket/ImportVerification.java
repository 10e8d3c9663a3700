package io.spirula.rgw.imports.bucket;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.s3.S3ClientException;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.s3.lock.ObjectLock;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.ObjectListing;
import io.spirula.rgw.storage.ObjectVersion;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Compares the listing of an imported bucket with that of its source, in constant memory and whatever their orders.
 * Each version belongs to a slot with a sum of hashes: the source's versions are added, and the imported ones
 * subtracted. Only for the versions of slots that do not come to zero, the source is asked again.
 */
final class ImportVerification {
    private static final int SLOTS = 1 << 18;
    private static final int PAGE = 1000;

    private final ImportContext context;
    private final ImportReport report;
    private final BucketObjects objects;
    private final long[] sums = new long[SLOTS];
    private final int[] counts = new int[SLOTS];
    /** The keys, one bit each, with a version that the source may return without listing it. */
    private final BitSet surplus = new BitSet();

    ImportVerification(ImportContext context, ImportReport report, BucketObjects objects) {
        this.context = context;
        this.report = report;
        this.objects = objects;
    }

    /** Notes a version of the source that the bucket must have. Any thread may call this. */
    void expect(SourceVersion version) {
        add(version, 1);
    }

    private synchronized void add(SourceVersion version, int sign) {
        // Not all listings have the ETag, which the copy has been checked against.
        String facts = String.join(
                "\n",
                version.key(),
                version.targetId(),
                version.deleteMarker() + " " + version.size() + " "
                        + version.modified().toEpochMilli());
        int slot = slot(version);
        sums[slot] += sign
                * ByteBuffer.wrap(ChecksumAlgorithm.MD5.of(Bytes.of(facts)).toArray())
                        .getLong();
        counts[slot] += sign;
    }

    /** Spreads the versions of a key, so that one deletion does not cause a request for each of the others. */
    private static int slot(SourceVersion version) {
        Bytes hash = ChecksumAlgorithm.MD5.of(Bytes.of(version.key() + "\n" + version.targetId()));
        return Math.floorMod(ByteBuffer.wrap(hash.toArray()).getInt(), SLOTS);
    }

    private static int slotOfKey(SourceVersion version) {
        return Math.floorMod(version.key().hashCode(), SLOTS);
    }

    /** Reports the versions that are missing here, and reports or removes those that the source no longer has. */
    void run(String sourceBucket, boolean isVersioned) {
        eachImported(isVersioned, version -> add(version, -1));
        if (Arrays.stream(sums).allMatch(sum -> sum == 0)) {
            return;
        }
        eachImported(isVersioned, version -> {
            if (sums[slot(version)] != 0 && isGone(sourceBucket, version)) {
                add(version, 1);
                remove(version);
            }
        });
        // A slot with a surplus has versions that the source returns but does not list.
        if (Arrays.stream(counts).anyMatch(count -> count < 0)) {
            eachImported(isVersioned, version -> {
                if (counts[slot(version)] < 0) {
                    surplus.set(slotOfKey(version));
                }
            });
        }
        long differing = IntStream.range(0, SLOTS)
                .filter(slot -> sums[slot] != 0 && counts[slot] >= 0)
                .count();
        if (differing > 0) {
            report.error("verification", "at least " + differing + " versions were deleted or replaced here meanwhile");
        }
    }

    /** Returns whether {@link #run} may have found this version here although it was not expected. */
    boolean mayBeUnlisted(SourceVersion version) {
        return surplus.get(slotOfKey(version));
    }

    /** Like {@link #mayBeUnlisted}, but false for the other versions of the key. */
    boolean isUnlisted(SourceVersion version) {
        return counts[slot(version)] < 0;
    }

    /** Reports the objects of earlier runs that the source has changed and no longer lists, as MinIO does. */
    void checkUnlisted(String sourceBucket, boolean isVersioned) {
        if (!surplus.isEmpty()) {
            eachImported(isVersioned, version -> {
                if (version.isLatest() && mayBeUnlisted(version) && !isCurrent(sourceBucket, version)) {
                    report.error(version, "the source has replaced or deleted it, but does not list that change");
                }
            });
        }
    }

    private boolean isCurrent(String sourceBucket, SourceVersion version) {
        try {
            VersionCopy.peek(context.source(), sourceBucket, version.withoutId());
            return !version.deleteMarker();
        } catch (S3ClientException e) {
            e.throwIfTemporary();
            return version.deleteMarker();
        }
    }

    private void eachImported(boolean isVersioned, Consumer<SourceVersion> visitor) {
        ObjectListing.Query next =
                ObjectListing.Query.first(Bytes.of(context.options().prefix()), PAGE);
        while (next != null) {
            ObjectListing.Query query = next;
            ObjectListing page = context.await(() -> objects.listVersions(query));
            for (ObjectListing.Entry entry : page.entries()) {
                report.requireRunning();
                ObjectVersion stored = entry.version();
                if (stored.isImported()) {
                    String id = stored.isNull() && !isVersioned ? "" : stored.id();
                    visitor.accept(new SourceVersion(
                            entry.key().utf8(),
                            id,
                            stored.deleteMarker(),
                            entry.latest(),
                            stored.modified(),
                            stored.size(),
                            stored.etag()));
                }
            }
            next = page.truncated() ? query.nextPage(page.last(), page.lastVersion()) : null;
        }
    }

    /** Only the source's own word counts: neither a 404 of a proxy, nor the absence from a listing. */
    private boolean isGone(String sourceBucket, SourceVersion version) {
        if (version.hasReplacedId()) {
            return false;
        }
        try {
            VersionCopy.peek(context.source(), sourceBucket, version);
            return false;
        } catch (S3ClientException e) {
            e.throwIfTemporary();
            return e.is(404, "NoSuch(Key|Version)");
        }
    }

    private void remove(SourceVersion version) {
        if (!context.options().removeDeleted()) {
            String problem = "the source no longer has it; --remove-deleted deletes it here";
            if (context.options().tagCheck() == S3Import.TagCheck.NONE) { // The run is only for what is new.
                report.warning(version, problem);
            } else {
                report.error(version, problem + ", and --only-new keeps it");
            }
            return;
        }
        try {
            context.await(() -> objects.deleteVersion(
                    Bytes.of(version.key()), version.targetId(), BucketObjects.RequiredVersionPosition.ANY, stored -> {
                        S3Error.PRECONDITION_FAILED.throwIf(
                                stored != null
                                        && !(version.isCopiedAs(stored)
                                                && TagsAndLocks.of(stored).areImportedIn(stored)),
                                "A client has changed it here.");
                        ObjectLock.checkDelete(stored, context.ids().clock().now(), false);
                    }));
            report.count(ImportReport.Outcome.REMOVED);
        } catch (S3Exception e) {
            report.error(version, "the source no longer has it, but it stays: " + e.getMessage());
        }
    }
}

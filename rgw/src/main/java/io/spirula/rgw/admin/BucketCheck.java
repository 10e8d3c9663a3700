package io.spirula.rgw.admin;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.format.Formatter;
import io.spirula.common.format.TimeFormats;
import io.spirula.rgw.repair.BucketIndexRepair;
import io.spirula.rgw.repair.BucketIndexRepair.RebuildResult;
import io.spirula.rgw.repair.JournalScrub;
import io.spirula.rgw.repair.RepairProgress;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.DoubtfulObject;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.StorageUsage;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair.DamagedRange;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Implements {@code bucket check}: compares a bucket's counters with its objects, and lists the damaged ranges of its
 * index and its doubtful objects. The parameter fix first rebuilds these ranges, looks for the objects of lost entries,
 * and corrects the counters.
 */
public final class BucketCheck {
    private static final long DEFAULT_MAX_ENTRIES = 1000;

    private final BucketRegistry buckets;
    private final ObjectStorage storage;
    private final Bucket bucket;
    private final AdminParameters parameters;
    private final RepairProgress progress;
    private final BucketIndexRepair repair;
    private final JournalScrub journal;
    private final List<DoubtfulObject> listed = new ArrayList<>();
    private RebuildResult rebuilt = RebuildResult.NONE;
    private boolean hasLostEntries;
    private boolean hasNewJournal;
    private long doubtful;

    /** Prepares a check that passes its progress to {@code lines}. */
    public BucketCheck(
            GatewayMetadata metadata,
            ObjectStorage storage,
            IdGenerator ids,
            Bucket bucket,
            AdminParameters parameters,
            Consumer<String> lines) {
        this.buckets = metadata.buckets();
        this.storage = storage;
        this.bucket = bucket;
        this.parameters = parameters;
        progress = new RepairProgress(ids.clock(), lines);
        repair = new BucketIndexRepair(metadata.multisite(), storage, ids, bucket, progress);
        journal = new JournalScrub(metadata, storage, ids);
    }

    /** Runs the check and writes its report. Returns false if the index is still damaged. */
    public CompletableFuture<Boolean> run(Formatter out) {
        String decision = parameters.text("doubtful");
        boolean fixes = parameters.isOn("fix");
        AdminError.INVALID.throwUnless(
                List.of("", "restore", "delete").contains(decision), "--doubtful is restore or delete");
        AdminError.INVALID.throwIf(
                !fixes && (!decision.isEmpty() || parameters.isOn("check-objects")),
                "--doubtful and --check-objects need --fix");
        long max = parameters.number("max-entries", DEFAULT_MAX_ENTRIES);
        CompletableFuture<List<DamagedRange>> damage =
                fixes ? fix(decision).thenApply(x -> List.of()) : repair.findDamage();
        return damage.thenCompose(ranges -> {
            if (ranges.isEmpty()) {
                return (fixes ? CompletableFuture.allOf() : findLostEntries())
                        .thenCompose(x -> listDoubtful(max))
                        .thenCompose(x -> report(out))
                        .thenApply(x -> fixes || !hasLostEntries);
            }
            out.object("", () -> ranges("damaged_ranges", ranges, out));
            return CompletableFuture.completedFuture(false);
        });
    }

    private CompletableFuture<Void> fix(String decision) {
        return repair.rebuild(parameters.isOn("yes-i-really-mean-it"))
                .exceptionallyCompose(error -> CompletableFuture.failedFuture(
                        Futures.cause(error) instanceof StoreException.Damaged damage
                                ? AdminError.INVALID.exception(damage.getMessage()
                                        + ": repair its PG and try again, or give up the unpacked objects in it with"
                                        + " --yes-i-really-mean-it")
                                : error))
                .thenAccept(result -> rebuilt = result)
                // A lost shard takes counts of other shards with it, so the counters tell nothing after a rebuild.
                .thenCompose(x -> rebuilt.ranges().isEmpty() ? findLostEntries() : readReport())
                .thenCompose(x -> hasLostEntries || parameters.isOn("check-objects")
                        ? repair.compareWithData()
                        : CompletableFuture.allOf())
                .thenCompose(x -> repair.recount())
                .thenCompose(x -> decision.isEmpty()
                        ? CompletableFuture.allOf()
                        : repair.eachDoubtful(
                                wantedKey(), decision.equals("restore") ? repair::restore : repair::delete));
    }

    private CompletableFuture<Void> findLostEntries() {
        return readReport()
                .thenCompose(x -> hasLostEntries
                        ? CompletableFuture.allOf()
                        : repair.findLostEntries().thenAccept(found -> hasLostEntries = found))
                .thenCompose(x -> hasLostEntries
                        ? CompletableFuture.allOf()
                        : journal.now(bucket).thenAccept(outcome -> {
                            hasLostEntries = outcome == JournalScrub.Outcome.DIFFERS;
                            hasNewJournal = outcome == JournalScrub.Outcome.REWRITTEN;
                        }));
    }

    private CompletableFuture<Void> readReport() {
        return repair.hasReportOfLostEntries().thenAccept(found -> hasLostEntries = found);
    }

    private Bytes wantedKey() {
        return Bytes.of(parameters.text("object"));
    }

    private CompletableFuture<Void> listDoubtful(long max) {
        return repair.eachDoubtful(wantedKey(), doubt -> {
            if (doubtful++ < max) { // The blobs of many multipart objects would take too much memory.
                listed.add(new DoubtfulObject(
                        doubt.key().compact(), doubt.name(), doubt.reason(), doubt.versionId(), List.of(), null));
            }
            return CompletableFuture.allOf();
        });
    }

    private CompletableFuture<Void> report(Formatter out) {
        StorageUsage.Sum sum = new StorageUsage.Sum();
        return new BucketObjectWalker(storage.objects(bucket))
                .each(entry -> {
                    if (!entry.version().deleteMarker()) {
                        sum.add(StorageUsage.ofObject(entry.version().size()));
                    }
                    progress.advance("versions listed", 1);
                    return CompletableFuture.completedFuture(null);
                })
                .thenCompose(x -> buckets.usage(bucket))
                .thenAccept(usage -> {
                    BucketInfoDocument document = new BucketInfoDocument(out);
                    out.openObject("").openArray("invalid_multipart_entries").close();
                    out.openObject("check_result").openObject("existing_header");
                    document.usage(new StorageUsage(usage.objects(), usage.bytes(), usage.rounded(), 0, 0));
                    out.close().openObject("calculated_header");
                    document.usage(sum.total());
                    out.close().close();
                    findings(out);
                    out.close();
                });
    }

    /** Writes the members that Ceph's report lacks, each only if it has something to say. */
    private void findings(Formatter out) {
        if (!rebuilt.ranges().isEmpty()) {
            ranges("rebuilt_ranges", rebuilt.ranges(), out);
            out.put("restored_versions", rebuilt.versions());
            Instant journaled = rebuilt.journaledUntil();
            if (journaled != null) {
                out.put("changes_undone_since", TimeFormats.utc(journaled));
            }
            out.put(
                    "warning",
                    "In these ranges, unfinished multipart uploads are lost. Changes since "
                            + (journaled == null
                                    ? "the journal's loss or the upgrade from release 0.2"
                                    : "the time above")
                            + " may be undone, and so may those of a gateway that had died within two minutes before the loss."
                            + " Objects of up to 16 KiB that were not packed yet are lost, and their keys are not known.");
        }
        if (hasLostEntries) {
            out.put(
                    "lost_entries",
                    "The index has lost entries. --fix lists their objects as doubtful. Those of up to"
                            + " 16 KiB that were not packed yet are lost, and their keys are not known.");
        }
        if (progress.skippedBlobs() > 0) {
            out.put("unreadable_data_objects", progress.skippedBlobs());
        }
        if (hasNewJournal) {
            out.put("journal", "It was damaged, and has been written again from the index.");
        }
        if (doubtful > 0) {
            out.put("num_doubtful_objects", doubtful).openArray("doubtful_objects");
            listed.forEach(doubt -> out.openObject("object")
                    .put("name", doubt.key().utf8())
                    .put("instance", doubt.versionId())
                    .put("reason", doubt.reason().name().toLowerCase(Locale.ROOT))
                    .put("blob", doubt.name().contains("_") ? doubt.name() : "")
                    .close());
            out.close();
        }
    }

    private static void ranges(String name, List<DamagedRange> ranges, Formatter out) {
        out.openArray(name);
        for (DamagedRange range : ranges) {
            Bytes to = range.to();
            out.openObject("range")
                    .put("from", range.from().utf8())
                    .put("before", to == null ? "" : to.utf8())
                    .put("shard", range.kind().name().toLowerCase(Locale.ROOT))
                    .close();
        }
        out.close();
    }
}

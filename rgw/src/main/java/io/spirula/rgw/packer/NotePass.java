package io.spirula.rgw.packer;

import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.pack.PackIntake;
import io.spirula.rgw.pack.PackNote;
import io.spirula.rgw.pack.PackTask;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.IntactShardScan;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.SparseScanTable;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Works through the {@link PackNote}s of one bucket: queues the changed packs, and packs the forgotten versions. */
final class NotePass {
    private static final int PAGE = 1000;

    private final BucketPacks bucket;
    private final boolean evenIfNotDue;

    /** Younger versions are left to the gateways that have written them. */
    private final Instant newest;

    /**
     * The last attempt to pack. After a failure, the pass only adds to this gateway's backlog, which limits uploads.
     */
    private CompletableFuture<Void> packed = CompletableFuture.allOf();

    NotePass(BucketPacks bucket, boolean evenIfNotDue) {
        this.bucket = bucket;
        this.evenIfNotDue = evenIfNotDue;
        newest = evenIfNotDue
                ? Instant.MAX
                : bucket.now()
                        .minus(bucket.settings().delay())
                        .minus(bucket.settings().lease());
    }

    CompletableFuture<Void> run() {
        GatewayStore store = bucket.storage().store();
        String name = Bucket.tableOf(bucket.bucketId());
        return new IntactShardScan(store, name, evenIfNotDue ? bucket.index() : SparseScanTable.unlessFull(store, name))
                .eachPage(TableSection.PACK_NOTE, PAGE, this::runPage)
                .thenCompose(unused -> packed);
    }

    private CompletableFuture<?> runPage(List<Table.Entry> page) {
        Set<BlobAddress> changed = new LinkedHashSet<>();
        List<RowCompareAndSet> removals = new ArrayList<>();
        List<PackNote.Unpacked> forgotten = new ArrayList<>();
        for (Table.Entry entry : page) {
            PackNote note = PackNote.of(entry);
            if (note instanceof PackNote.Changed change) {
                changed.add(change.pack());
                removals.add(new RowCompareAndSet(entry.row()).remove(note.cell(), entry.value()));
            } else if (note instanceof PackNote.Unpacked version
                    && !version.since().isAfter(newest)) {
                forgotten.add(version);
            }
        }
        return AsyncLoop.each(changed, BucketPacks.PARALLEL_COMMITS, pack -> bucket.queue(PackTask.changed(pack)))
                .thenCompose(unused -> AsyncLoop.each(removals, BucketPacks.PARALLEL_COMMITS, bucket.index()::commit))
                .thenCompose(unused -> pack(forgotten));
    }

    private CompletableFuture<?> pack(List<PackNote.Unpacked> versions) {
        PackIntake backlog = bucket.storage().packAdmission().intake();
        packed = packed.thenCompose(unused -> new PackMover(bucket).pack(versions));
        return packed.exceptionally(error -> {
            for (PackNote.Unpacked version : versions) {
                if (backlog.hasRoom(version.storageClass())) {
                    backlog.add(bucket.bucketId(), version);
                }
            }
            return null;
        });
    }
}

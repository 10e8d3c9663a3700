package io.spirula.rgw.replication.send;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.replication.CopyRecord;
import io.spirula.rgw.replication.ReplicationMark;
import io.spirula.rgw.replication.VersionOutline;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.Table;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Compares a bucket with its target, and marks the keys that the target lacks. It never writes to the target. */
final class BucketComparison {
    private static final int BATCH = 500;
    private static final int PARALLEL = 32;

    private final BucketLink link;
    private final boolean isFirst;
    private final PairedListing listing;

    /**
     * @param isFirst whether lost copies of noncurrent versions count. Later comparisons leave them alone, because the
     *     target's lifecycle rules may have removed them.
     * @param after the key after which to start; empty for all
     */
    BucketComparison(BucketLink link, boolean isFirst, Bytes after) {
        this.link = link;
        this.isFirst = isFirst;
        listing = new PairedListing(link, Bytes.of(link.configuration().commonPrefix()), after);
    }

    /** Compares some keys. Returns the last one, or nothing at the end of the bucket. */
    CompletableFuture<Optional<Bytes>> step() {
        List<RowCompareAndSet> changes = new ArrayList<>();
        List<Bytes> keys = new ArrayList<>();
        return AsyncLoop.whileTrue(() -> listing.next(false).thenApply(next -> {
                    next.ifPresent(pair -> {
                        keys.add(pair.key());
                        compare(pair).ifPresent(changes::add);
                    });
                    return next.isPresent() && keys.size() < BATCH;
                }))
                .thenCompose(x -> AsyncLoop.each(changes, PARALLEL, this::commit))
                .thenApply(x -> keys.size() < BATCH ? Optional.empty() : Optional.of(keys.getLast()));
    }

    private CompletableFuture<Boolean> commit(RowCompareAndSet change) {
        Table table = link.log().table();
        return table.commit(change)
                .thenCompose(held -> held ? completedFuture(true) : table.commit(check(change.row(), 0)));
    }

    private Optional<RowCompareAndSet> compare(PairedListing.Pair pair) {
        List<SourceVersion> selected = pair.selected();
        TargetBucket remote = link.remote();
        Set<String> listed = pair.listed().stream().map(VersionOutline::id).collect(Collectors.toSet());
        List<SourceVersion> lacking = new ArrayList<>();
        for (SourceVersion version : selected) {
            CopyRecord copy = pair.copies().get(version.order());
            boolean mustExist = isFirst || version.equals(selected.getLast());
            if (copy == null
                    || !copy.settings().equals(version.settings())
                    || mustExist && (remote.isVersioned() ? !listed.contains(copy.id()) : listed.isEmpty())) {
                lacking.add(version);
            }
        }
        if (lacking.isEmpty()) {
            return Optional.empty();
        }
        long bytes =
                lacking.stream().mapToLong(version -> version.outline().size()).sum();
        return Optional.of(isImportOf(pair, selected) ? adopt(pair, selected) : check(pair.key(), bytes));
    }

    /** Returns whether the versions were imported from the target, which still has them and no others. */
    private static boolean isImportOf(PairedListing.Pair pair, List<SourceVersion> selected) {
        List<VersionOutline> own =
                pair.versions().stream().map(SourceVersion::outline).toList();
        return pair.copies().isEmpty()
                && selected.size() <= BATCH / 2
                && own.size() == pair.listed().size()
                && selected.stream().allMatch(SourceVersion::isWanted)
                && IntStream.range(0, own.size())
                        .allMatch(i -> own.get(i).isSameAs(pair.listed().get(i)));
    }

    /** Records imported versions as their own copies, which takes no request for each. */
    private RowCompareAndSet adopt(PairedListing.Pair pair, List<SourceVersion> selected) {
        RowCompareAndSet change = new RowCompareAndSet(pair.key());
        for (SourceVersion version : selected) {
            VersionOutline copy = pair.listed().get(pair.versions().indexOf(version));
            var record = new CopyRecord(
                    link.destination(), 0, copy.isNull(), copy.id(), copy.etag(), "", CopyRecord.Settings.NONE);
            change.replace(CopyRecord.cell(version.order()), null, CopyRecord.CODEC.toBytes(record));
            if (!version.settings().equals(CopyRecord.Settings.NONE)) {
                link.log()
                        .newMark(pair.key(), version.order(), ReplicationMark.Kind.EDITED, version.outline())
                        .addTo(change);
            }
        }
        return change;
    }

    private RowCompareAndSet check(Bytes key, long bytes) {
        var missing = new VersionOutline("", false, bytes, "", Instant.EPOCH);
        return link.log().newMark(key, "", ReplicationMark.Kind.CHECK, missing).addTo(new RowCompareAndSet(key));
    }
}

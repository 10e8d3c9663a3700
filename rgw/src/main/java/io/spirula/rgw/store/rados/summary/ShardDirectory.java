package io.spirula.rgw.store.rados.summary;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardOmapStore.PageRequest;
import io.spirula.rgw.store.rados.omap.ShardState.ShardRef;
import io.spirula.rgw.store.rados.omap.ShardWrite;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Looks up shards in a table's summary. Each call is one operation on the first shard.
 *
 * @param first the object of the table's first shard
 */
public record ShardDirectory(ShardOmapStore objects, Bytes first) {
    /** The sparse section whose new entries are announced, so that the summary never misses one. */
    public static final TableSection ANNOUNCED = TableSection.UPLOAD;

    /**
     * The result of a lookup. The shards may have been split or merged since.
     *
     * @param records the records from the last one that begins before the row
     * @param legacy the shards that gateways of release 0.1 have listed
     * @param isShort whether a further page of that list may get closer to the row
     * @param total the number of records in the summary
     */
    public record Listing(List<ShardSummary> records, List<ShardRef> legacy, boolean isShort, long total) {}

    /**
     * The place at which the scan of a sparse section continues.
     *
     * @param row null if the section has no further entries
     * @param shard the next shard that is known to have entries; null if there is none
     */
    public record SparseHint(
            SummarySnapshot summary,
            @Nullable Bytes row,
            @Nullable ShardRef shard) {}

    public CompletableFuture<SummarySnapshot> read(PageRequest... more) {
        List<PageRequest> requests = new ArrayList<>(SummarySnapshot.REQUESTS);
        requests.addAll(List.of(more));
        return objects.list(first, requests).thenApply(SummarySnapshot::new);
    }

    /**
     * Returns up to {@code max} shards around a row.
     *
     * @param known the last known shard before the row
     */
    public CompletableFuture<Listing> lookUp(ShardRef known, Bytes row, int max) {
        return read(
                        SummaryKeys.after(SummaryKeys.RECORDS, SummaryKeys.beforeBound(row), max),
                        SummaryKeys.after(OmapKeys.SHARDS, known.row(), max))
                .thenApply(found -> {
                    List<ShardRef> legacy = found.page(1).pairs().stream()
                            .map(pair -> new ShardRef(
                                    SummaryKeys.suffix(pair.getKey(), OmapKeys.SHARDS)
                                            .compact(),
                                    pair.getValue().compact()))
                            .toList();
                    return new Listing(
                            found.page(0).pairs().stream()
                                    .map(pair -> ShardSummary.decode(pair.getValue()))
                                    .toList(),
                            legacy,
                            found.page(1).more() && legacy.getLast().row().compareTo(row) < 0,
                            found.shards());
                });
    }

    /** Returns the first row from {@code from} on at which a sparse section may have entries. */
    public CompletableFuture<SparseHint> nextWith(TableSection section, Bytes from) {
        return read(
                        SummaryKeys.after(SummaryKeys.hints(section.code()), SummaryKeys.bound(from), 1),
                        SummaryKeys.after(SummaryKeys.ANNOUNCEMENTS, SummaryKeys.beforeBound(from), 1))
                .thenApply(found -> {
                    Optional<ShardRef> shard = found.page(0).pairs().stream()
                            .map(pair -> ShardSummary.decodeShard(new Decoder(pair.getValue())))
                            .findFirst();
                    Stream<Bytes> announced = section == ANNOUNCED
                            ? found.page(1).pairs().stream().map(pair -> SummaryKeys.announcedRow(pair.getKey()))
                            : Stream.empty();
                    Optional<Bytes> row = Stream.concat(shard.stream().map(ShardRef::row), announced)
                            .min(Comparator.naturalOrder())
                            .map(least -> least.compareTo(from) < 0 ? from : least);
                    return new SparseHint(found, row.orElse(null), shard.orElse(null));
                });
    }

    /**
     * Stores a registration or an announcement. Does nothing if the first shard is lost or unreadable: nobody can use
     * the summary then, and the other shards must go on serving.
     */
    CompletableFuture<Void> note(Bytes key, Instant time) {
        Bytes value = new Encoder(Long.BYTES).u64(time.toEpochMilli()).toBytes();
        return objects.write(first, new ShardWrite().expect(key, Bytes.EMPTY).put(key, value))
                .thenAccept(isNew -> {})
                .exceptionallyCompose(FutureFailures.ignoring(StoreException.TableOrBlobNotFound.class))
                .exceptionallyCompose(FutureFailures.ignoring(StoreException.Damaged.class));
    }
}

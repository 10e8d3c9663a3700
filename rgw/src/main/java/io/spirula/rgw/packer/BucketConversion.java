package io.spirula.rgw.packer;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.pack.ConversionProgress;
import io.spirula.rgw.pack.PackNote;
import io.spirula.rgw.pack.SmallVersionFormat;
import io.spirula.rgw.storage.BucketIndexEntry;
import io.spirula.rgw.store.Table;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Packs the small versions of a bucket that have no {@link PackNote}, because they were written in the format of
 * release 0.1. Reads the whole index once, one page at a time, and stores its position.
 *
 * @param evenIfNotDue whether to ignore the lease of another gateway
 */
record BucketConversion(BucketPacks bucket, boolean evenIfNotDue) {
    private static final int PAGE = 1000;

    /** The point at which the conversion goes on, and the time from which another gateway may do that. */
    private record Position(Instant leasedUntil, Bytes row, Bytes column) {
        static Position parse(String text) {
            String[] words = text.split(" ", -1);
            return new Position(Instant.parse(words[0]), Bytes.ofHex(words[1]), Bytes.ofHex(words[2]));
        }

        String text() {
            return leasedUntil + " " + row.hex() + " " + column.hex();
        }
    }

    /**
     * The first call only takes a lease, during which the other gateways learn of the format and begin to write notes.
     */
    CompletableFuture<Void> run() {
        return progress().read().thenCompose(stored -> {
            if (ConversionProgress.DONE.equals(stored)) {
                return CompletableFuture.allOf();
            }
            Position at = stored == null ? leased(Bytes.EMPTY, Bytes.EMPTY) : Position.parse(stored);
            if (!bucket.isLeased(at.leasedUntil)) {
                return AsyncLoop.follow(at, from -> convertPage(from).thenCompose(next -> save(from, next)));
            }
            if (evenIfNotDue) {
                return AsyncLoop.follow(at, this::convertPage);
            }
            return stored == null ? progress().save(null, at.text()).thenAccept(held -> {}) : CompletableFuture.allOf();
        });
    }

    /** Returns the next position, unless another gateway has advanced first and so continues. */
    private CompletableFuture<Optional<Position>> save(Position from, Optional<Position> next) {
        return progress()
                .save(from.text(), next.map(Position::text).orElse(ConversionProgress.DONE))
                .thenApply(held -> next.filter(unused -> held || evenIfNotDue));
    }

    private CompletableFuture<Optional<Position>> convertPage(Position at) {
        return bucket.index().scanVersions(at.row, at.column, PAGE).thenCompose(page -> {
            List<PackNote.Unpacked> versions = new ArrayList<>();
            for (Table.Entry entry : page.entries()) {
                SmallVersionFormat.SmallVersion version = BucketIndexEntry.SMALL_VERSIONS.decode(entry.value());
                if (version != null && version.slot() == null) {
                    versions.add(PackNote.Unpacked.of(
                            entry.row(), version, entry.value().size(), 0, bucket.now()));
                }
            }
            return new PackMover(bucket)
                    .pack(versions)
                    .thenApply(
                            unused -> Optional.ofNullable(page.next()).map(next -> leased(next.row(), next.column())));
        });
    }

    private Position leased(Bytes row, Bytes column) {
        return new Position(bucket.now().plus(bucket.settings().lease()), row, column);
    }

    private ConversionProgress progress() {
        return new ConversionProgress(bucket.index());
    }
}

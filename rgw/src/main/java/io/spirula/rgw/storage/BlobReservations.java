package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.backtrace.BlobOwner;
import io.spirula.rgw.store.BlobTable;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.stream.BackgroundTasks;
import io.spirula.rgw.stream.DeferredFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Hands out the ids of uploaded blobs from ranges that are stored first, so that the data of an upload that never
 * commits is found without a listing of its pool. One commit reserves the ids of many uploads. The reservation is
 * removed when all of them have ended; otherwise {@link AbandonedData} examines its ids a day later. Each reactor has
 * its own instance.
 */
public final class BlobReservations {
    private static final int IDS = 256;

    /** The time for which a reservation hands out ids. */
    private static final Duration OPEN = Duration.ofHours(1);

    private static final int MAX_OPEN = 10_000;
    private static final int NAME_DIGITS = 24;
    private static final CellAddress CELL = new CellAddress(TableSection.RESERVATION);

    /**
     * A stored reservation.
     *
     * @param due the time from which none of its uploads can commit
     */
    public record Reservation(String name, String bucketId, String place, int ids, Instant due) {
        public static Reservation of(Table.Entry entry) {
            return new Decoder(entry.value())
                    .struct(
                            1,
                            (in, version) ->
                                    new Reservation(entry.row().utf8(), in.string(), in.string(), in.i32(), in.time()));
        }

        public String id(int number) {
            return BlobOwner.idPrefix(bucketId) + name + HexFormat.of().toHexDigits(number);
        }

        RowCompareAndSet insertion() {
            return new RowCompareAndSet(Bytes.of(name))
                    .put(
                            CELL,
                            new Encoder()
                                    .struct(
                                            1,
                                            1,
                                            out -> out.string(bucketId)
                                                    .string(place)
                                                    .u32(ids)
                                                    .time(due))
                                    .toBytes());
        }

        RowCompareAndSet removal() {
            return new RowCompareAndSet(Bytes.of(name)).remove(CELL);
        }
    }

    /**
     * The id of one upload's blob.
     *
     * @param deadline the time from which the upload must not commit
     * @param settle must run once if the blob is known to be committed or removed
     */
    record ReservedId(String id, Instant deadline, Runnable settle) {}

    private final class OpenRange {
        final Reservation reservation;
        final CompletableFuture<?> stored;
        int used;
        int settled;
        boolean isClosed;

        OpenRange(Reservation reservation) {
            this.reservation = reservation;
            stored = table.commit(reservation.insertion());
        }

        void settle() {
            settled++;
            removeIfDone();
        }

        void close() {
            isClosed = true;
            removeIfDone();
        }

        private void removeIfDone() {
            if (isClosed && settled == used) {
                background.start("remove a reservation of blob ids", () -> table.commit(reservation.removal()));
            }
        }
    }

    private final BlobTable table;
    private final IdGenerator ids;
    private final BackgroundTasks background;
    private final Consumer<String> onReservation;

    /** The ranges that have ids left, by bucket and placement target, oldest first. */
    private final SequencedMap<List<String>, OpenRange> open = new LinkedHashMap<>();

    /** @param onReservation gets the id of each bucket for which a range is reserved */
    BlobReservations(GatewayStore store, IdGenerator ids, BackgroundTasks background, Consumer<String> onReservation) {
        this.table = new BlobTable(store);
        this.ids = ids;
        this.background = background;
        this.onReservation = onReservation;
    }

    /** Returns a new id once its reservation is durable. */
    synchronized CompletableFuture<ReservedId> reserve(String bucketId, String place) {
        Instant now = ids.steadyNow();
        while (!open.isEmpty()
                && (open.size() > MAX_OPEN
                        || open.firstEntry()
                                .getValue()
                                .reservation
                                .due
                                .isBefore(now.plus(GarbageEntry.LONGEST_UPLOAD)))) {
            open.pollFirstEntry().getValue().close();
        }
        List<String> key = List.of(bucketId, place);
        OpenRange range = open.get(key);
        if (range == null || range.stored.isCompletedExceptionally()) {
            range = new OpenRange(reservation(bucketId, place, IDS));
            open.putLast(key, range);
            onReservation.accept(bucketId);
        }
        ReservedId id = new ReservedId(
                range.reservation.id(range.used++), now.plus(GarbageEntry.LONGEST_UPLOAD), range::settle);
        if (range.used == IDS) {
            open.remove(key);
            range.close();
        }
        return range.stored.thenApply(x -> id);
    }

    /** Stores a reservation without ids, which makes garbage collection look for the journal of a deleted bucket. */
    CompletableFuture<Boolean> note(String bucketId) {
        return table.commit(reservation(bucketId, "STANDARD", 0).insertion());
    }

    private Reservation reservation(String bucketId, String place, int count) {
        return new Reservation(
                ids.unique().substring(0, NAME_DIGITS),
                bucketId,
                place,
                count,
                ids.steadyNow().plus(OPEN).plus(GarbageEntry.LONGEST_UPLOAD));
    }

    /** Returns whether the upload of a blob may still be running, as far as the reservations tell. */
    public CompletableFuture<Boolean> isReserved(String blobId) {
        String rest = blobId.substring(blobId.indexOf('_') + 1);
        return table.find(Bytes.of(rest.substring(0, Math.min(NAME_DIGITS, rest.length()))), CELL)
                .thenApply(value -> !value.isEmpty());
    }

    /**
     * Passes the stored reservations of all gateways to a visitor. Continues after a failure, and then fails at the
     * end.
     */
    public CompletableFuture<Void> each(Function<Reservation, CompletableFuture<?>> visitor) {
        DeferredFailure failure = new DeferredFailure();
        return failure.after(AsyncLoop.follow(
                ScanPosition.start(TableSection.RESERVATION),
                from -> table.scan(from, 1000)
                        .thenCompose(page -> AsyncLoop.each(
                                        page.entries(),
                                        entry -> failure.run(() -> visitor.apply(Reservation.of(entry))))
                                .thenApply(x -> Optional.ofNullable(from.after(page))))));
    }

    CompletableFuture<Boolean> remove(Reservation reservation) {
        return table.commit(reservation.removal());
    }
}

package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.backtrace.BlobOwner;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.store.BlobTable;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.stream.BackgroundTasks;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Hands out the ids of blobs and packs from ranges that are stored first, so that the data of a write that never
 * commits is found without a listing of its pool. One commit reserves the ids of many uploads. The reservation is
 * removed when all of them have ended; otherwise {@link AbandonedData} examines its ids a day later, and once more for
 * the writes of a paused gateway. Each reactor has its own instance.
 */
public final class BlobReservations {
    private static final int IDS = 256;
    private static final int PACK_IDS = 16;

    /** The time for which a reservation hands out ids. */
    private static final Duration OPEN = Duration.ofHours(1);

    private static final int MAX_OPEN = 10_000;
    private static final int NAME_DIGITS = 24;
    private static final CellAddress CELL = new CellAddress(TableSection.RESERVATION);

    /**
     * A stored reservation.
     *
     * @param due the time from which none of its uploads can commit
     * @param isExamined whether garbage collection has examined it once, and has put off {@code due}
     */
    public record Reservation(
            String name, String bucketId, String place, boolean isOfPacks, int ids, Instant due, boolean isExamined) {
        public static Reservation of(Table.Entry entry) {
            return new Decoder(entry.value())
                    .struct(
                            1,
                            (in, version) -> new Reservation(
                                    entry.row().utf8(),
                                    in.string(),
                                    in.string(),
                                    in.bool(),
                                    in.i32(),
                                    in.time(),
                                    in.bool()));
        }

        public String id(int number) {
            return isOfPacks
                    ? PackSlot.newPackId(bucketId, Integer.toHexString(number) + name)
                    : BlobOwner.idPrefix(bucketId) + name + HexFormat.of().toHexDigits(number);
        }

        List<String> allIds() {
            return IntStream.range(0, ids).mapToObj(this::id).toList();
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
                                                    .bool(isOfPacks)
                                                    .u32(ids)
                                                    .time(due)
                                                    .bool(isExamined))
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
    public record ReservedId(String id, Instant deadline, Runnable settle) {}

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

    /** The ranges that have ids left, by bucket, placement target and kind, oldest first. */
    private final SequencedMap<List<Object>, OpenRange> open = new LinkedHashMap<>();

    /** @param onReservation gets the id of each bucket for which a range is reserved */
    BlobReservations(GatewayStore store, IdGenerator ids, BackgroundTasks background, Consumer<String> onReservation) {
        this.table = new BlobTable(store);
        this.ids = ids;
        this.background = background;
        this.onReservation = onReservation;
    }

    /** Returns a new id once its reservation is durable. */
    CompletableFuture<ReservedId> reserve(String bucketId, String place) {
        return reserve(bucketId, place, false);
    }

    public CompletableFuture<ReservedId> reservePack(String bucketId, String place) {
        return reserve(bucketId, place, true);
    }

    private synchronized CompletableFuture<ReservedId> reserve(String bucketId, String place, boolean isPack) {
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
        List<Object> key = List.of(bucketId, place, isPack);
        OpenRange range = open.get(key);
        if (range == null || range.stored.isCompletedExceptionally()) {
            range = new OpenRange(reservation(bucketId, place, isPack, isPack ? PACK_IDS : IDS));
            open.putLast(key, range);
            onReservation.accept(bucketId);
        }
        ReservedId id = new ReservedId(
                range.reservation.id(range.used++), now.plus(GarbageEntry.LONGEST_UPLOAD), range::settle);
        if (range.used == range.reservation.ids) {
            open.remove(key);
            range.close();
        }
        return range.stored.thenApply(x -> id);
    }

    /** Stores a reservation without ids, which makes garbage collection look for the journal of a deleted bucket. */
    CompletableFuture<Boolean> note(String bucketId) {
        return table.commit(reservation(bucketId, "STANDARD", false, 0).insertion());
    }

    private Reservation reservation(String bucketId, String place, boolean isOfPacks, int count) {
        return new Reservation(
                ids.unique().substring(0, NAME_DIGITS),
                bucketId,
                place,
                isOfPacks,
                count,
                ids.steadyNow().plus(OPEN).plus(GarbageEntry.LONGEST_UPLOAD),
                false);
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
        return table.each(
                ScanPosition.start(TableSection.RESERVATION),
                entry -> true,
                entry -> visitor.apply(Reservation.of(entry)));
    }

    /** Records that a due reservation has been examined. The second time, that removes it. */
    CompletableFuture<Boolean> markExamined(Reservation old) {
        return table.commit(
                old.isExamined
                        ? old.removal()
                        : new Reservation(
                                        old.name,
                                        old.bucketId,
                                        old.place,
                                        old.isOfPacks,
                                        old.ids,
                                        old.due.plus(GarbageEntry.FENCE),
                                        true)
                                .insertion());
    }
}

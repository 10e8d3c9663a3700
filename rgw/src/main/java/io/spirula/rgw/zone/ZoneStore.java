package io.spirula.rgw.zone;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.Cell;
import io.spirula.rgw.store.RowChange;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The documents about the realm that a zone keeps for itself. They are in one row, and are never cached. */
public record ZoneStore(Table table) {
    /** The current {@link Period}. */
    public static final String PERIOD = "period";

    /** The period with the changes that have not been committed. */
    public static final String DRAFT = "draft";

    /** The {@link RealmMembership.Self} of this zone. */
    public static final String SELF = "self";

    /** The {@link SyncStatus}. */
    public static final String STATUS = "status";

    /** Followed by the id of a zone: its last {@link SyncBacklog} for this zone. */
    public static final String BACKLOG = "backlog/";

    /** The id of the last period in which this zone had all of the master zone's metadata. */
    public static final String COPIED = "copied";

    /** Followed by the id of a zone that has been removed from the period: its name. */
    public static final String REMOVED = "removed/";

    /** The row with all documents. */
    public static final Bytes ROW = Bytes.of("zone");

    /** Returns a document as it is stored, or null if there is none. */
    public CompletableFuture<@Nullable Bytes> read(String name) {
        return table.read(ROW, List.of(cell(name))).thenApply(cells -> cells.get(cell(name)));
    }

    /** Returns a document, or null if there is none. */
    public <T> CompletableFuture<@Nullable T> find(String name, Class<T> type) {
        return read(name).thenApply(stored -> stored == null ? null : ZoneJson.read(stored, type));
    }

    public CompletableFuture<Boolean> put(String name, Object document) {
        return table.commit(new RowChange(ROW).put(cell(name), ZoneJson.write(document)));
    }

    public CompletableFuture<Boolean> remove(String name) {
        return table.commit(new RowChange(ROW).remove(cell(name)));
    }

    /** Replaces a document. Returns false if it is not {@code before} any more. */
    public CompletableFuture<Boolean> replace(String name, @Nullable Bytes before, Object document) {
        return table.commit(new RowChange(ROW).replace(cell(name), before, ZoneJson.write(document)));
    }

    public CompletableFuture<RealmMembership> membership() {
        return table.read(ROW, List.of(cell(PERIOD), cell(SELF))).thenApply(cells -> {
            Bytes self = cells.get(cell(SELF));
            return new RealmMembership(
                    period(cells.get(cell(PERIOD))),
                    self == null ? RealmMembership.Self.DEFAULT : ZoneJson.read(self, RealmMembership.Self.class));
        });
    }

    /** Returns the period with the changes that have not been committed. */
    public CompletableFuture<Period> draft() {
        return read(DRAFT)
                .thenCompose(draft -> draft == null ? read(PERIOD) : completedFuture(draft))
                .thenApply(ZoneStore::period);
    }

    /** Changes the current period, and returns the new one. The function may be called more than once. */
    public CompletableFuture<Period> change(UnaryOperator<Period> edit) {
        return read(PERIOD).thenCompose(stored -> {
            Period before = period(stored);
            Period after = edit.apply(before);
            RowChange change = new RowChange(ROW);
            before.zones().stream()
                    .filter(zone -> !before.realmId().isEmpty() && after.zone(zone.id()) == null)
                    .forEach(zone -> change.put(cell(REMOVED + zone.id()), ZoneJson.write(zone.name())));
            return after.equals(before)
                    ? completedFuture(before)
                    : table.commit(change.replace(cell(PERIOD), stored, ZoneJson.write(after))
                                    .put(cell(past(after.id(), 0)), ZoneJson.write(after))
                                    .put(cell(past(after.id(), after.epoch())), ZoneJson.write(after)))
                            .thenCompose(held -> held ? completedFuture(after) : change(edit));
        });
    }

    /**
     * Returns the name of the document with a period that this zone has had.
     *
     * @param epoch 0 for the last one
     */
    public static String past(String period, long epoch) {
        return PERIOD + "/" + period + "/" + epoch;
    }

    /** Makes this cluster one without a realm again. */
    public CompletableFuture<Boolean> leave() {
        RowChange change = new RowChange(ROW);
        List.of(PERIOD, DRAFT, SELF, STATUS, COPIED).forEach(name -> change.remove(cell(name)));
        return table.commit(change);
    }

    private static Period period(@Nullable Bytes stored) {
        Period period = stored == null ? Period.DEFAULT : ZoneJson.read(stored, Period.class);
        if (period.groups() == null) {
            throw new StoreException(
                    "this realm was made by a build without zone groups, and only that build can serve it");
        }
        return period;
    }

    /** Returns the cell of a document. */
    public static Cell cell(String name) {
        return new Cell(TableSection.SETTING, Bytes.of(name));
    }
}

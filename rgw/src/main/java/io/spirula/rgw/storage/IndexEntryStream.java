package io.spirula.rgw.storage;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.rgw.journal.EntryStream;
import io.spirula.rgw.journal.JournalEntry;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The versions in a range of a bucket index as journal entries. Versions that change meanwhile may be missing. */
final class IndexEntryStream implements EntryStream {
    private static final int PAGE = 256;

    /** The number of versions with bodies that are in memory at a time. */
    private static final int BODIES = 16;

    private final Table index;
    private final IdGenerator ids;
    private final StoreRepair.RowRange range;
    private final boolean marksUnpacked;
    private final boolean isNewer;
    private final Instant start;
    private final Deque<Listed> listed = new ArrayDeque<>();
    private @Nullable ScanPosition next;

    /** The null version of the present key, which sorts after its other versions. */
    private @Nullable Listed nullVersion;

    private VersionName last = new VersionName(Bytes.EMPTY, "");

    private record Listed(VersionName name, ObjectVersion version) {
        boolean needsState() {
            return version.isUnpacked() || version.content().place() == ObjectVersion.DataLayout.PARTS;
        }
    }

    /**
     * @param marksUnpacked whether to mark and leave out the unpacked versions that have no mark, as those of older
     *     releases, so that they get packed
     * @param isNewer whether the entries must win over those of another journal. Otherwise they get the times of their
     *     versions, because a later one would make the mark of a paused commit look stale.
     */
    IndexEntryStream(Table index, IdGenerator ids, StoreRepair.RowRange range, boolean marksUnpacked, boolean isNewer) {
        this.isNewer = isNewer;
        this.index = index;
        this.ids = ids;
        this.range = range;
        this.marksUnpacked = marksUnpacked;
        start = ids.steadyNow();
        next = new ScanPosition(TableSection.VERSION, range.from(), Bytes.EMPTY);
    }

    @Override
    public CompletableFuture<List<JournalEntry>> next() {
        return AsyncLoop.retry(number -> {
            ScanPosition from = next;
            if (!listed.isEmpty() || from == null) {
                return take().thenApply(page ->
                        AttemptOutcome.doneIf(!page.isEmpty() || listed.isEmpty() && from == null, page));
            }
            return index.scanVersions(from.row(), from.column(), PAGE).thenApply(page -> {
                page.entries().stream()
                        .filter(entry -> !range.endsBefore(entry.row()))
                        .forEach(this::list);
                ScanPosition after = page.next();
                next = after == null || range.endsBefore(after.row()) ? null : after;
                if (next == null) {
                    endKey();
                }
                return AttemptOutcome.again();
            });
        });
    }

    private void list(Table.Entry entry) {
        ObjectVersion version = ObjectVersion.CODEC.fromBytes(entry.value());
        if (!entry.row().equals(last.key())) {
            endKey();
            last = new VersionName(entry.row(), "");
        }
        Listed found = new Listed(new VersionName(entry.row(), version.name()), version);
        if (version.isNull()) {
            nullVersion = found;
        } else if (version.name().compareTo(last.name())
                > 0) { // Each page repeats the current version of its first key.
            last = found.name;
            listed.add(found);
        }
    }

    private void endKey() {
        Stream.ofNullable(nullVersion).forEach(listed::add);
        nullVersion = null;
    }

    private CompletableFuture<List<JournalEntry>> take() {
        List<JournalEntry> page = new ArrayList<>();
        List<VersionName> withBodies = new ArrayList<>();
        while (!listed.isEmpty() && withBodies.size() < BODIES) {
            Listed found = listed.remove();
            if (found.needsState()) {
                withBodies.add(found.name);
            } else {
                page.add(toEntry(new VersionState(found.name, found.version, Map.of())));
            }
        }
        return VersionState.read(index, withBodies)
                .thenCompose(states -> AsyncLoop.each(states, BODIES, state -> add(state, page)))
                .thenApply(x -> page.stream().sorted(JournalEntry.ORDER).toList());
    }

    private CompletableFuture<Boolean> add(VersionState state, List<JournalEntry> page) {
        VersionName name = state.name();
        return marksUnpacked && state.isUnpacked() && state.mark() == null
                ? index.commit(name.mark(
                        new RowCompareAndSet(name.key())
                                .expect(name.markCell(), null)
                                .evenIfSealed()
                                .oneOfMany(),
                        ids))
                : completedFuture(state.version() != null && page.add(toEntry(state)));
    }

    private JournalEntry toEntry(VersionState state) {
        Instant modified = requireNonNull(state.version()).modified();
        return state.toEntry(isNewer || modified.isAfter(start) ? start : modified);
    }
}

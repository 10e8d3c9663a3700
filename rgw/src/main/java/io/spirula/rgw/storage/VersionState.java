package io.spirula.rgw.storage;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.journal.JournalEntry;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.Table;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cells of a bucket index that concern one version, as they were at one moment.
 *
 * @param version null if the index lacks it
 */
public record VersionState(VersionName name, @Nullable ObjectVersion version, Map<CellAddress, Bytes> cells) {
    /** The sort key and the id under which a version's cells are expected. */
    private record Guess(VersionName name, String order, String id) {}

    /** Reads the states of versions, in their order. */
    public static CompletableFuture<List<VersionState>> read(Table index, Collection<VersionName> names) {
        Map<VersionName, VersionState> found = new HashMap<>();
        return AsyncLoop.follow(
                        names.stream()
                                .map(name -> new Guess(name, name.name(), name.name()))
                                .toList(),
                        guesses -> index.readRows(cellsOf(guesses)).thenApply(rows -> {
                            List<Guess> wrong = new ArrayList<>();
                            guesses.forEach(
                                    guess -> examine(guess, requireNonNull(rows.get(guess.name.key())), found, wrong));
                            return Optional.of(wrong).filter(left -> !left.isEmpty());
                        }))
                .thenApply(x -> names.stream()
                        .map(name -> requireNonNull(found.get(name)))
                        .toList());
    }

    private static Map<Bytes, Set<CellAddress>> cellsOf(List<Guess> guesses) {
        Map<Bytes, Set<CellAddress>> rows = new LinkedHashMap<>();
        for (Guess guess : guesses) {
            Set<CellAddress> cells = rows.computeIfAbsent(guess.name.key(), key -> new LinkedHashSet<>());
            cells.addAll(List.of(BucketIndexEntry.CELL, BucketIndexEntry.body(guess.id), guess.name.markCell()));
            if (!guess.order.equals("null")) {
                cells.add(BucketIndexEntry.older(guess.order));
            }
        }
        return rows;
    }

    private static void examine(
            Guess guess, Map<CellAddress, Bytes> cells, Map<VersionName, VersionState> found, List<Guess> wrong) {
        BucketIndexEntry row = BucketIndexEntry.of(cells.get(BucketIndexEntry.CELL));
        boolean isCurrent = row != null && row.current().name().equals(guess.name.name());
        String order = row != null
                        && !isCurrent
                        && guess.name.name().equals("null")
                        && !row.olderNull().isEmpty()
                ? row.olderNull()
                : guess.order;
        Bytes older = cells.get(BucketIndexEntry.older(order));
        ObjectVersion version =
                row != null && isCurrent ? row.current() : older == null ? null : ObjectVersion.CODEC.fromBytes(older);
        String id = version == null ? guess.id : version.id();
        if (order.equals(guess.order) && id.equals(guess.id)) {
            found.put(guess.name, new VersionState(guess.name, version, cells));
        } else {
            wrong.add(new Guess(guess.name, order, id));
        }
    }

    /** Returns the version's mark, or null if it has none. */
    public @Nullable Bytes mark() {
        return cells.get(name.markCell());
    }

    /** Returns the version with its inline data or its list of parts, or null if the index lacks it. */
    public @Nullable RecordedVersion recorded() {
        return version == null
                ? null
                : new RecordedVersion(version, cells.getOrDefault(BucketIndexEntry.body(version.id()), Bytes.EMPTY));
    }

    public boolean isUnpacked() {
        return version != null && version.isUnpacked();
    }

    /** Returns the size of the version's cells in bytes. */
    int bytes() {
        return version == null
                ? 0
                : Stream.of(
                                BucketIndexEntry.CELL,
                                BucketIndexEntry.older(version.order()),
                                BucketIndexEntry.body(version.id()))
                        .mapToInt(cell -> cells.getOrDefault(cell, Bytes.EMPTY).size())
                        .sum();
    }

    /** Returns whether the version exists and has its body in a slot. */
    public boolean isIn(PackSlot slot) {
        return version != null && slot.isSameAs(version.content().slot());
    }

    /** Returns the change that removes the version's mark, unless it has a newer one. */
    RowCompareAndSet unmarking() {
        return new RowCompareAndSet(name.key()).remove(name.markCell(), mark()).oneOfMany();
    }

    /** Returns whether the journal has another state of a marked version that is newer, even if the clocks differ. */
    boolean isOlderThan(JournalEntry journaled) {
        return VersionName.timeOf(requireNonNull(mark())).plusSeconds(1).isBefore(journaled.time())
                && !toEntry(Instant.EPOCH).value().equals(journaled.value());
    }

    /** Returns the journal's form of this state. */
    JournalEntry toEntry(Instant time) {
        RecordedVersion recorded = recorded();
        return new JournalEntry(
                name.key(),
                name.name(),
                time,
                recorded == null,
                recorded == null ? Bytes.EMPTY : RecordedVersion.CODEC.toBytes(recorded));
    }

    /**
     * Returns the change that gives the version other metadata or another body, unless it has changed since it was
     * read.
     */
    public VersionChange edit(RecordedVersion next) {
        ObjectVersion before = requireNonNull(version);
        CellAddress older = BucketIndexEntry.older(before.order());
        CellAddress cell = cells.containsKey(older) ? older : BucketIndexEntry.CELL;
        Bytes stored = requireNonNull(cells.get(cell));
        Decoder afterVersion = new Decoder(stored);
        afterVersion.structBytes();
        RowCompareAndSet row = new RowCompareAndSet(name.key())
                .replace(
                        cell,
                        stored,
                        Bytes.concat(List.of(ObjectVersion.CODEC.toBytes(next.version()), afterVersion.rest())))
                .expect(name.markCell(), mark());
        Bytes body = cells.get(BucketIndexEntry.body(before.id()));
        if (body != null) {
            row.removeOfSize(BucketIndexEntry.body(before.id()), body.size());
        }
        next.addBody(row);
        return VersionChange.edit(before, next.version(), row);
    }
}

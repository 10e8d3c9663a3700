package io.spirula.rgw.storage;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.journal.JournalEntry;
import io.spirula.rgw.journal.JournalReader;
import io.spirula.rgw.journal.JournalStatus;
import io.spirula.rgw.store.StoreRepair;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Compares a range of a bucket's index with its journal, while gateways serve. */
public final class JournalComparison {
    /** The number of versions that seem to differ, and are then read again together. */
    private static final int SUSPECTS = 256;

    /**
     * A version that the index and the journal have in different states, although no mark explains that.
     *
     * @param journaled null if the journal has no entry for it
     */
    public record Difference(VersionState indexed, @Nullable JournalEntry journaled) {}

    private final BucketJournal journal;
    private final Function<Difference, CompletableFuture<?>> visitor;

    /** The journal's entries of the versions that seem to differ. */
    private final SequencedMap<VersionName, Optional<JournalEntry>> suspects = new LinkedHashMap<>();

    private boolean hasFound;

    private JournalComparison(BucketJournal journal, Function<Difference, CompletableFuture<?>> visitor) {
        this.journal = journal;
        this.visitor = visitor;
    }

    /** Passes the differences to a visitor, one after the other. Returns whether there were any. */
    public static CompletableFuture<Boolean> run(
            BucketJournal journal, StoreRepair.RowRange range, Function<Difference, CompletableFuture<?>> visitor) {
        JournalComparison comparison = new JournalComparison(journal, visitor);
        return journal.read(range)
                .thenCompose(reader -> comparison.compare(reader, range))
                .thenApply(x -> comparison.hasFound);
    }

    private CompletableFuture<Void> compare(JournalReader reader, StoreRepair.RowRange range) {
        boolean isComplete = reader.status().filter(JournalStatus::isComplete).isPresent();
        return reader.filter(entry -> !JournaledGarbage.isGarbage(entry))
                .join(
                        new IndexEntryStream(journal.index(), journal.ids(), range, false, false),
                        (journaled, indexed) -> {
                            if (journaled == null
                                    ? !isComplete
                                    : journaled.value().equals(indexed == null ? Bytes.EMPTY : indexed.value())) {
                                return null;
                            }
                            JournalEntry either = requireNonNull(journaled != null ? journaled : indexed);
                            suspects.put(
                                    new VersionName(either.key().compact(), either.name()),
                                    Optional.ofNullable(journaled));
                            return either;
                        })
                .eachPage(page -> suspects.size() < SUSPECTS ? CompletableFuture.allOf() : verify())
                .thenCompose(x -> verify());
    }

    /** Reads the index, and then the journal again. A version that has changed meanwhile has a mark or a new entry. */
    private CompletableFuture<Void> verify() {
        Map<VersionName, Optional<JournalEntry>> before = new LinkedHashMap<>(suspects);
        suspects.clear();
        return VersionState.read(journal.index(), before.keySet()).thenCompose(states -> {
            List<VersionState> differing = states.stream()
                    .filter(state -> differs(state, requireNonNull(before.get(state.name()))))
                    .toList();
            if (differing.isEmpty()) {
                return CompletableFuture.allOf();
            }
            Map<VersionName, JournalEntry> after = new HashMap<>();
            return journal.read(StoreRepair.RowRange.of(
                            differing.getFirst().name().key(),
                            differing.getLast().name().key()))
                    .thenCompose(reader -> reader.filter(
                                    entry -> before.containsKey(new VersionName(entry.key(), entry.name())))
                            .eachPage(page -> CompletableFuture.allOf()
                                    .thenRun(() -> page.forEach(
                                            entry -> after.put(new VersionName(entry.key(), entry.name()), entry)))))
                    .thenCompose(x -> AsyncLoop.each(differing, state -> {
                        JournalEntry journaled = after.get(state.name());
                        boolean isStable = Optional.ofNullable(journaled).equals(before.get(state.name()));
                        hasFound |= isStable;
                        return isStable ? visitor.apply(new Difference(state, journaled)) : CompletableFuture.allOf();
                    }));
        });
    }

    private static boolean differs(VersionState state, Optional<JournalEntry> journaled) {
        if (state.mark() != null) {
            return journaled.filter(state::isOlderThan).isPresent();
        }
        // An unpacked version of an older release waits for its mark.
        return !(journaled.isEmpty() && state.isUnpacked())
                && !state.toEntry(Instant.EPOCH)
                        .value()
                        .equals(journaled.map(JournalEntry::value).orElse(Bytes.EMPTY));
    }
}

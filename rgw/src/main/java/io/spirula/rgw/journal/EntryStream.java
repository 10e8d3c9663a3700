package io.spirula.rgw.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Journal entries in their {@linkplain JournalEntry#ORDER order}, a page at a time. */
public interface EntryStream {
    EntryStream EMPTY = () -> completedFuture(List.of());

    /** Chooses the result for a key and a name that at least one of two streams has. */
    interface Join {
        @Nullable
        JournalEntry apply(@Nullable JournalEntry left, @Nullable JournalEntry right);
    }

    /** Returns the next page. Only the end is empty. */
    CompletableFuture<List<JournalEntry>> next();

    /** Passes all pages to a visitor, one after the other. */
    default CompletableFuture<Void> eachPage(Function<List<JournalEntry>, CompletableFuture<?>> visitor) {
        return AsyncLoop.<JournalEntry>pages(last -> next(), visitor);
    }

    default EntryStream filter(Predicate<JournalEntry> wanted) {
        return () -> AsyncLoop.retry(number -> next().thenApply(page -> {
            List<JournalEntry> kept = page.stream().filter(wanted).toList();
            return AttemptOutcome.doneIf(page.isEmpty() || !kept.isEmpty(), kept);
        }));
    }

    /** Returns the entries of this stream and a newer one, whose entries hide those with the same key and name. */
    default EntryStream under(EntryStream newer) {
        return join(newer, (old, next) -> next != null ? next : old);
    }

    default EntryStream join(EntryStream right, Join join) {
        return new JoinedStream(this, right, join);
    }
}

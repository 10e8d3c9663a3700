package io.spirula.rgw.journal;

import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The merge join of two streams. It holds one page of each. */
final class JoinedStream implements EntryStream {
    private static final class Side {
        final EntryStream source;
        final Deque<JournalEntry> page = new ArrayDeque<>();
        boolean hasEnded;

        Side(EntryStream source) {
            this.source = source;
        }

        boolean isReady() {
            return hasEnded || !page.isEmpty();
        }

        CompletableFuture<Void> fill() {
            return isReady()
                    ? CompletableFuture.allOf()
                    : source.next().thenAccept(next -> hasEnded = !page.addAll(next));
        }
    }

    private final Side left;
    private final Side right;
    private final Join join;

    JoinedStream(EntryStream left, EntryStream right, Join join) {
        this.left = new Side(left);
        this.right = new Side(right);
        this.join = join;
    }

    @Override
    public CompletableFuture<List<JournalEntry>> next() {
        return AsyncLoop.retry(number -> left.fill()
                .thenCompose(x -> right.fill())
                .thenApply(x -> {
                    List<JournalEntry> joined = joinPages();
                    return AttemptOutcome.doneIf(!joined.isEmpty() || left.hasEnded && right.hasEnded, joined);
                }));
    }

    private List<JournalEntry> joinPages() {
        List<JournalEntry> joined = new ArrayList<>();
        while (left.isReady() && right.isReady() && !(left.hasEnded && right.hasEnded)) {
            int order = left.hasEnded
                    ? 1
                    : right.hasEnded ? -1 : JournalEntry.ORDER.compare(left.page.element(), right.page.element());
            JournalEntry result =
                    join.apply(order <= 0 ? left.page.remove() : null, order >= 0 ? right.page.remove() : null);
            if (result != null) {
                joined.add(result);
            }
        }
        return joined;
    }
}

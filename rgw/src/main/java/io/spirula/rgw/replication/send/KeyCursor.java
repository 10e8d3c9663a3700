package io.spirula.rgw.replication.send;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads a listing that is ordered by keys, one key at a time. */
final class KeyCursor<T> {
    /**
     * A page of a listing.
     *
     * @param next reads the following page; null after the last one
     */
    record Page<T>(List<T> entries, @Nullable Supplier<CompletableFuture<Page<T>>> next) {}

    private final Function<T, Bytes> keyOf;
    private final Deque<T> buffer = new ArrayDeque<>();
    private @Nullable Supplier<CompletableFuture<Page<T>>> next;

    KeyCursor(Function<T, Bytes> keyOf, Supplier<CompletableFuture<Page<T>>> first) {
        this.keyOf = keyOf;
        this.next = first;
    }

    /** Returns the next key, or nothing at the end. */
    CompletableFuture<Optional<Bytes>> peek() {
        return AsyncLoop.whileTrue(this::fill)
                .thenApply(x -> Optional.ofNullable(buffer.peek()).map(keyOf));
    }

    private CompletableFuture<Boolean> fill() {
        if (!buffer.isEmpty() || next == null) {
            return completedFuture(false);
        }
        return next.get().thenApply(page -> {
            buffer.addAll(page.entries);
            next = page.next;
            return true;
        });
    }

    /** Skips the entries of earlier keys, and returns the first {@code max} of this key. */
    CompletableFuture<List<T>> take(Bytes key, int max) {
        List<T> taken = new ArrayList<>();
        return AsyncLoop.whileTrue(() -> {
                    while (!buffer.isEmpty() && keyOf.apply(buffer.getFirst()).compareTo(key) <= 0) {
                        T entry = buffer.remove();
                        if (keyOf.apply(entry).equals(key) && taken.size() < max) {
                            taken.add(entry);
                        }
                    }
                    return fill();
                })
                .thenApply(x -> taken);
    }
}

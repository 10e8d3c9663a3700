package io.spirula.rgw.admin;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.MultipartUploads;
import io.spirula.rgw.storage.ObjectListing;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Iterates over or purges all object versions and multipart uploads of a bucket. */
record BucketObjectWalker(BucketObjects objects) {
    private static final ObjectListing.Query FIRST = ObjectListing.Query.first(Bytes.EMPTY, 1000);

    /** Passes all versions and delete markers to {@code visitor}, one after the other. Returns their number. */
    CompletableFuture<Long> each(Function<ObjectListing.Entry, CompletableFuture<?>> visitor) {
        record Cursor(ObjectListing.Query range, long visited) {}
        return AsyncLoop.iterate(
                new Cursor(FIRST, 0),
                at -> objects.listVersions(at.range).thenCompose(page -> {
                    long visited = at.visited + page.entries().size();
                    LoopStep<Cursor, Long> step = page.truncated()
                            ? LoopStep.next(new Cursor(at.range.nextPage(page.last(), page.lastVersion()), visited))
                            : LoopStep.last(visited);
                    return AsyncLoop.each(page.entries(), visitor).thenApply(x -> step);
                }));
    }

    /** Removes all versions and aborts all uploads. */
    CompletableFuture<Void> purge() {
        MultipartUploads uploads = objects.uploads();
        return AsyncLoop.whileTrue(
                        () -> objects.listVersions(FIRST).thenCompose(page -> all(page.entries(), this::delete)))
                .thenCompose(x -> AsyncLoop.whileTrue(() -> uploads.list(FIRST)
                        .thenCompose(page -> all(page.uploads(), e -> uploads.abort(e.key(), e.upload())))));
    }

    private CompletableFuture<?> delete(ObjectListing.Entry entry) {
        return objects.delete(entry.key(), entry.version().id(), entry.version().owner(), version -> {});
    }

    /** Runs an action on each element sequentially. Returns whether the list was not empty. */
    private static <T> CompletableFuture<Boolean> all(List<T> elements, Function<T, CompletableFuture<?>> action) {
        return AsyncLoop.each(elements, action).thenApply(x -> !elements.isEmpty());
    }
}

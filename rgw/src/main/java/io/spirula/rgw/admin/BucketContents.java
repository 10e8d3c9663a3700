package io.spirula.rgw.admin;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.gateway.BucketObjects;
import io.spirula.rgw.gateway.MultipartUploads;
import io.spirula.rgw.gateway.ObjectListing;
import io.spirula.rgw.stream.Loop;
import io.spirula.rgw.stream.Step;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Iterates over or purges all object versions and multipart uploads of a bucket. */
record BucketContents(BucketObjects objects) {
    private static final ObjectListing.Range FIRST = ObjectListing.Range.first(Bytes.EMPTY, 1000);

    /** Passes all versions and delete markers to {@code visitor}, one after the other. Returns their number. */
    CompletableFuture<Long> each(Function<ObjectListing.Entry, CompletableFuture<?>> visitor) {
        record Cursor(ObjectListing.Range range, long visited) {}
        return Loop.iterate(
                new Cursor(FIRST, 0),
                at -> objects.listVersions(at.range).thenCompose(page -> {
                    long visited = at.visited + page.entries().size();
                    Step<Cursor, Long> step = page.truncated()
                            ? Step.next(new Cursor(at.range.behind(page.last(), page.lastVersion()), visited))
                            : Step.last(visited);
                    return Loop.each(page.entries(), visitor).thenApply(x -> step);
                }));
    }

    /** Removes all versions and aborts all uploads. */
    CompletableFuture<Void> purge() {
        MultipartUploads uploads = objects.uploads();
        return Loop.whileTrue(() -> objects.listVersions(FIRST).thenCompose(page -> all(page.entries(), this::delete)))
                .thenCompose(x -> Loop.whileTrue(() -> uploads.list(FIRST)
                        .thenCompose(page -> all(page.uploads(), e -> uploads.abort(e.key(), e.upload())))));
    }

    private CompletableFuture<?> delete(ObjectListing.Entry entry) {
        return objects.delete(entry.key(), entry.version().id(), entry.version().owner(), version -> {});
    }

    /** Runs an action on each element sequentially. Returns whether the list was not empty. */
    private static <T> CompletableFuture<Boolean> all(List<T> elements, Function<T, CompletableFuture<?>> action) {
        return Loop.each(elements, action).thenApply(x -> !elements.isEmpty());
    }
}

package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Stores named text documents, grouped by a kind such as "role". The gateway has one such store for IAM entities,
 * notification topics and global settings, and one per bucket for internal state such as lifecycle progress.
 */
public record NamedDocumentStore(Table table) {
    /** The replacement of one document. A null text stands for a document that does not exist. */
    public record Edit(
            String name, @Nullable String before, @Nullable String after) {}

    /** Returns a document, or null if it does not exist. */
    public CompletableFuture<@Nullable String> find(String kind, String name) {
        return table.find(row(kind), cell(name), Bytes::utf8);
    }

    /** Returns the named documents in the order of the names, and skips missing documents. */
    public CompletableFuture<List<String>> findAll(String kind, List<String> names) {
        return table.readAll(
                row(kind), names.stream().map(NamedDocumentStore::cell).toList(), Bytes::utf8);
    }

    /**
     * Replaces a document.
     *
     * @param before the document as it was read; null to create one
     * @param after the new document; null to remove it
     * @return false if the document has changed since
     */
    public CompletableFuture<Boolean> replace(
            String kind, String name, @Nullable String before, @Nullable String after) {
        return replace(kind, List.of(new Edit(name, before, after)));
    }

    /**
     * Replaces several documents of one kind atomically.
     *
     * @return false if one of them has changed since; then none is replaced
     */
    public CompletableFuture<Boolean> replace(String kind, List<Edit> edits) {
        RowCompareAndSet change = new RowCompareAndSet(row(kind));
        for (Edit edit : edits) {
            CellAddress cell = cell(edit.name);
            change.expect(cell, edit.before == null ? null : Bytes.of(edit.before));
            change.set(cell, edit.after == null ? null : Bytes.of(edit.after));
        }
        return table.commit(change);
    }

    /** Returns up to {@code max} documents of one kind with names above {@code after}, in order. */
    public CompletableFuture<SequencedMap<String, String>> list(String kind, String after, int max) {
        Bytes from = after.isEmpty() ? Bytes.EMPTY : Bytes.of(after + "\0");
        return table.scanUpTo(TableSection.SETTING, row(kind), from, row(kind), max)
                .thenApply(page -> {
                    SequencedMap<String, String> found = new LinkedHashMap<>();
                    page.entries()
                            .forEach(e -> found.put(e.column().utf8(), e.value().utf8()));
                    return found;
                });
    }

    /** Passes the documents with names above {@code after} to a visitor page by page, as long as it returns true. */
    public CompletableFuture<Void> eachPage(
            String kind,
            String after,
            int max,
            Function<SequencedMap<String, String>, CompletableFuture<Boolean>> visitor) {
        return AsyncLoop.follow(
                after,
                last -> list(kind, last, max)
                        .thenCompose(page -> page.isEmpty()
                                ? CompletableFuture.completedFuture(Optional.empty())
                                : visitor.apply(page)
                                        .thenApply(goesOn -> Optional.ofNullable(
                                                goesOn ? page.lastEntry().getKey() : null))));
    }

    private static Bytes row(String kind) {
        return Bytes.of("setting." + kind);
    }

    private static CellAddress cell(String name) {
        return new CellAddress(TableSection.SETTING, Bytes.of(name));
    }
}

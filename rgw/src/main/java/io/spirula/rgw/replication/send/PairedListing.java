package io.spirula.rgw.replication.send;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.replication.CopyRecord;
import io.spirula.rgw.replication.VersionOutline;
import io.spirula.rgw.storage.ObjectListing;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Lists a bucket, its records and its copy at the target side by side, one key at a time. */
final class PairedListing {
    private static final int PAGE = 1000;

    private record Keyed(Bytes key, SourceVersion version) {}

    /**
     * A key on both sides. The three parts are read at different times, so a difference has to be confirmed.
     *
     * @param versions the versions here, oldest first
     * @param copies the records of complete copies, by the sort keys of their versions
     * @param listed the versions at the target, oldest first
     */
    record Pair(Bytes key, List<SourceVersion> versions, Map<String, CopyRecord> copies, List<VersionOutline> listed) {
        /** Returns the versions that the rules select, without delete markers that the target has merged. */
        List<SourceVersion> selected() {
            return versions.stream()
                    .filter(version -> {
                        CopyRecord copy = copies.get(version.order());
                        return version.rule() != null && (copy == null || !copy.isMerged());
                    })
                    .toList();
        }
    }

    private final BucketLink link;
    private final Bytes prefix;
    private final String destination;
    private final KeyCursor<Keyed> versions;
    private final KeyCursor<Table.Entry> records;
    private final KeyCursor<TargetBucket.Listed> listed;

    /** @param after the key after which to start; empty for all */
    PairedListing(BucketLink link, Bytes prefix, Bytes after) {
        this.link = link;
        this.prefix = prefix;
        destination = link.destination();
        Bytes first = after.isEmpty() ? prefix : after;
        versions = new KeyCursor<>(
                Keyed::key, () -> versions(new ObjectListing.Query(prefix, Bytes.EMPTY, after, null, PAGE)));
        records = new KeyCursor<>(
                Table.Entry::row, () -> records(new ScanPosition(TableSection.COPY, first, Bytes.EMPTY)));
        listed = new KeyCursor<>(
                TargetBucket.Listed::key, () -> listed(link.remote().after(after)));
    }

    private CompletableFuture<KeyCursor.Page<Keyed>> versions(ObjectListing.Query query) {
        return link.objects()
                .listVersions(query)
                .thenApply(page -> new KeyCursor.Page<>(
                        page.entries().stream()
                                .map(entry -> new Keyed(
                                        entry.key().compact(),
                                        SourceVersion.of(link.configuration(), entry.key(), entry.version())))
                                .toList(),
                        page.truncated() ? () -> versions(query.nextPage(page.last(), page.lastVersion())) : null));
    }

    private CompletableFuture<KeyCursor.Page<Table.Entry>> records(ScanPosition from) {
        return from.scan(link.log().table(), PAGE).thenApply(page -> {
            ScanPosition next = from.after(page);
            return new KeyCursor.Page<>(page.entries(), next == null ? null : () -> records(next));
        });
    }

    private CompletableFuture<KeyCursor.Page<TargetBucket.Listed>> listed(String markers) {
        return link.remote().list(prefix, markers, PAGE).thenApply(page -> {
            String next = page.next();
            return new KeyCursor.Page<>(page.entries(), next == null ? null : () -> listed(next));
        });
    }

    /**
     * Returns the next key, or nothing at the end.
     *
     * @param withForeign whether to return keys that only the target has, too
     */
    CompletableFuture<Optional<Pair>> next(boolean withForeign) {
        return versions.peek()
                .thenCompose(own -> (withForeign ? listed.peek() : completedFuture(own))
                        .thenCompose(other -> Stream.concat(own.stream(), other.stream())
                                .min(Comparator.naturalOrder())
                                .map(key -> pair(key).thenApply(Optional::of))
                                .orElse(completedFuture(Optional.empty()))));
    }

    private CompletableFuture<Pair> pair(Bytes key) {
        int max = KeyReplication.LONGEST_HISTORY;
        return versions.take(key, max)
                .thenCompose(own -> records.take(key, max)
                        .thenCompose(cells -> listed.take(key, max).thenApply(other -> {
                            Map<String, CopyRecord> copies = new HashMap<>();
                            cells.forEach(
                                    cell -> copies.put(cell.column().utf8(), CopyRecord.CODEC.fromBytes(cell.value())));
                            copies.values()
                                    .removeIf(copy -> !copy.isComplete()
                                            || !copy.destination().equals(destination));
                            return new Pair(
                                    key,
                                    own.reversed().stream()
                                            .map(Keyed::version)
                                            .distinct()
                                            .toList(),
                                    copies,
                                    other.reversed().stream()
                                            .map(TargetBucket.Listed::version)
                                            .distinct()
                                            .toList());
                        })));
    }
}

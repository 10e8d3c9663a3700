package io.spirula.rgw.sync;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.sync.replica.BucketReplica;
import io.spirula.rgw.sync.replica.ReplicatedVersionState;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Compares a bucket in this zone with the same one in another zone, page by page. For a page that is the same in both,
 * only its digest is sent.
 */
record CrossZoneBucketComparison(
        BucketReplica replica, ZoneRpc.BucketName bucket, ZoneRpcClient link, List<String> prefixes) {
    /** The scan position at which the comparison of a bucket starts. */
    static final ScanPosition START = ScanPosition.start(TableSection.CURRENT);

    private static final int PARALLEL = 16;

    /** The maximum size of the encoded version states in one request. */
    private static final int MAX_BYTES = 1 << 20;

    /**
     * The result of comparing one page of a bucket between two zones.
     *
     * @param versions the number of versions that were compared
     * @param same whether both zones have the same page
     * @param lacking the version states that one zone has and the other lacks
     * @param next the position of the next page; null at the end
     */
    record PageResult(
            long versions,
            boolean same,
            List<ReplicatedVersionState> lacking,
            @Nullable ScanPosition next) {}

    /**
     * Creates the comparison of a bucket with its replica in the peer zone {@code zone}.
     *
     * @param prefixes the prefixes of the object keys to compare
     */
    CrossZoneBucketComparison(RealmView zones, Bucket bucket, String zone, List<String> prefixes) {
        this(zones.replica(bucket), ZoneRpc.BucketName.of(bucket), zones.link(zone), prefixes);
    }

    /** Compares one page of the local bucket with the peer zone, and finds the version states that the peer lacks. */
    CompletableFuture<PageResult> lackingThere(ScanPosition from) {
        return replica.items(from).thenCompose(page -> {
            List<ReplicatedVersionState> items = wanted(page.entries());
            return link.call(ZoneRpc.COMPARE, new ZoneRpc.BucketPageRequest(bucket, from, digest(page), List.of()))
                    .thenCompose(first -> lackingThere(from, first.same() ? List.of() : items)
                            .thenApply(lacking ->
                                    new PageResult(versions(items), first.same(), lacking, next(from, page.next()))));
        });
    }

    /** Asks the peer zone which of these version states it lacks, and returns them. */
    CompletableFuture<List<ReplicatedVersionState>> lackingThere(
            ScanPosition from, List<ReplicatedVersionState> items) {
        List<ReplicatedVersionState> lacking = new ArrayList<>();
        return AsyncLoop.each(
                        batches(items),
                        batch -> link.call(ZoneRpc.COMPARE, probe(from, batch))
                                .thenAccept(verdict -> verdict.lacking().forEach(i -> lacking.add(batch.get(i)))))
                .thenApply(x -> lacking);
    }

    private ZoneRpc.BucketPageRequest probe(ScanPosition from, List<ReplicatedVersionState> items) {
        return new ZoneRpc.BucketPageRequest(
                bucket,
                from,
                Bytes.EMPTY,
                items.stream().map(ReplicatedVersionState::shared).toList());
    }

    /** Fetches one page of the bucket from the peer zone, and finds the version states that this zone lacks. */
    CompletableFuture<PageResult> lackingHere(ScanPosition from) {
        return link.call(ZoneRpc.ITEMS, probe(from, List.of())).thenCompose(page -> {
            List<ReplicatedVersionState> items = wanted(page.items().stream()
                    .map(ReplicatedVersionState.CODEC::fromBytes)
                    .toList());
            return answerCompare(replica, probe(from, items)).thenApply(verdict -> {
                List<ReplicatedVersionState> lacking =
                        verdict.lacking().stream().map(items::get).toList();
                return new PageResult(versions(items), false, lacking, next(from, page.next()));
            });
        });
    }

    /**
     * Answers a peer zone's comparison request: whether the page's digest matches, and which of the listed version
     * states this zone lacks.
     */
    static CompletableFuture<ZoneRpc.CompareResponse> answerCompare(
            BucketReplica replica, ZoneRpc.BucketPageRequest probe) {
        return replica.items(probe.from()).thenCompose(page -> {
            Set<Bytes> known =
                    page.entries().stream().map(ReplicatedVersionState::shared).collect(Collectors.toSet());
            SortedSet<Integer> lacking = new TreeSet<>();
            List<Integer> unknown = IntStream.range(0, probe.items().size())
                    .filter(i -> !known.contains(probe.items().get(i)))
                    .boxed()
                    .toList();
            return AsyncLoop.each(unknown, PARALLEL, i -> {
                        ReplicatedVersionState item = ReplicatedVersionState.CODEC.fromBytes(
                                probe.items().get(i));
                        return replica.find(item.key(), item.id())
                                .thenApply(local -> item.isNewsTo(local) && lacking.add(i));
                    })
                    .thenApply(x ->
                            new ZoneRpc.CompareResponse(digest(page).equals(probe.digest()), List.copyOf(lacking)));
        });
    }

    private List<ReplicatedVersionState> wanted(List<ReplicatedVersionState> items) {
        return items.stream()
                .filter(item -> RealmView.includes(prefixes, item.key()))
                .toList();
    }

    private static long versions(List<ReplicatedVersionState> items) {
        return items.stream().filter(item -> item.version() != null).count();
    }

    private static List<List<ReplicatedVersionState>> batches(List<ReplicatedVersionState> items) {
        List<List<ReplicatedVersionState>> batches = new ArrayList<>();
        int bytes = MAX_BYTES;
        for (ReplicatedVersionState item : items) {
            if (bytes >= MAX_BYTES) {
                batches.add(new ArrayList<>());
                bytes = 0;
            }
            batches.getLast().add(item);
            bytes += item.shared().size();
        }
        return batches;
    }

    private static Bytes digest(BucketReplica.IndexSectionPage<ReplicatedVersionState> page) {
        return ChecksumAlgorithm.SHA256.of(new Encoder()
                .list(page.entries(), (item, out) -> out.bytes(item.shared()))
                .bool(page.next() != null)
                .toBytes());
    }

    private static @Nullable ScanPosition next(ScanPosition from, @Nullable ScanPosition inSection) {
        if (inSection != null || from.section() == TableSection.REMOVED) {
            return inSection;
        }
        return ScanPosition.start(from.section() == TableSection.CURRENT ? TableSection.VERSION : TableSection.REMOVED);
    }
}

package io.spirula.rgw.sync;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.gateway.Bucket;
import io.spirula.rgw.replica.BucketReplica;
import io.spirula.rgw.replica.VersionState;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.stream.Loop;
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
record BucketComparison(BucketReplica replica, ZoneRpc.BucketName bucket, ZoneLink link, List<String> prefixes) {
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
    record Step(
            long versions,
            boolean same,
            List<VersionState> lacking,
            @Nullable ScanPosition next) {}

    /** @param prefixes the prefixes of the object keys to compare */
    BucketComparison(RealmView zones, Bucket bucket, String zone, List<String> prefixes) {
        this(zones.replica(bucket), ZoneRpc.BucketName.of(bucket), zones.link(zone), prefixes);
    }

    /** Compares one page of the local bucket with the peer zone, and finds the version states that the peer lacks. */
    CompletableFuture<Step> lackingThere(ScanPosition from) {
        return replica.items(from).thenCompose(page -> {
            List<VersionState> items = wanted(page.entries());
            return link.call(ZoneRpc.COMPARE, new ZoneRpc.Probe(bucket, from, digest(page), List.of()))
                    .thenCompose(first -> lackingThere(from, first.same() ? List.of() : items)
                            .thenApply(lacking ->
                                    new Step(versions(items), first.same(), lacking, next(from, page.next()))));
        });
    }

    /** Asks the peer zone which of these version states it lacks, and returns them. */
    CompletableFuture<List<VersionState>> lackingThere(ScanPosition from, List<VersionState> items) {
        List<VersionState> lacking = new ArrayList<>();
        return Loop.each(
                        batches(items),
                        batch -> link.call(ZoneRpc.COMPARE, probe(from, batch))
                                .thenAccept(verdict -> verdict.lacking().forEach(i -> lacking.add(batch.get(i)))))
                .thenApply(x -> lacking);
    }

    private ZoneRpc.Probe probe(ScanPosition from, List<VersionState> items) {
        return new ZoneRpc.Probe(
                bucket,
                from,
                Bytes.EMPTY,
                items.stream().map(VersionState::shared).toList());
    }

    /** Fetches one page of the bucket from the peer zone, and finds the version states that this zone lacks. */
    CompletableFuture<Step> lackingHere(ScanPosition from) {
        return link.call(ZoneRpc.ITEMS, probe(from, List.of())).thenCompose(page -> {
            List<VersionState> items = wanted(
                    page.items().stream().map(VersionState.CODEC::fromBytes).toList());
            return judge(replica, probe(from, items)).thenApply(verdict -> {
                List<VersionState> lacking =
                        verdict.lacking().stream().map(items::get).toList();
                return new Step(versions(items), false, lacking, next(from, page.next()));
            });
        });
    }

    /**
     * Answers a peer zone's comparison request: whether the page's digest matches, and which of the listed version
     * states this zone lacks.
     */
    static CompletableFuture<ZoneRpc.Verdict> judge(BucketReplica replica, ZoneRpc.Probe probe) {
        return replica.items(probe.from()).thenCompose(page -> {
            Set<Bytes> known = page.entries().stream().map(VersionState::shared).collect(Collectors.toSet());
            SortedSet<Integer> lacking = new TreeSet<>();
            List<Integer> unknown = IntStream.range(0, probe.items().size())
                    .filter(i -> !known.contains(probe.items().get(i)))
                    .boxed()
                    .toList();
            return Loop.each(unknown, PARALLEL, i -> {
                        VersionState item =
                                VersionState.CODEC.fromBytes(probe.items().get(i));
                        return replica.find(item.key(), item.id())
                                .thenApply(local -> item.isNewsTo(local) && lacking.add(i));
                    })
                    .thenApply(x -> new ZoneRpc.Verdict(digest(page).equals(probe.digest()), List.copyOf(lacking)));
        });
    }

    private List<VersionState> wanted(List<VersionState> items) {
        return items.stream()
                .filter(item -> RealmView.includes(prefixes, item.key()))
                .toList();
    }

    private static long versions(List<VersionState> items) {
        return items.stream().filter(item -> item.version() != null).count();
    }

    private static List<List<VersionState>> batches(List<VersionState> items) {
        List<List<VersionState>> batches = new ArrayList<>();
        int bytes = MAX_BYTES;
        for (VersionState item : items) {
            if (bytes >= MAX_BYTES) {
                batches.add(new ArrayList<>());
                bytes = 0;
            }
            batches.getLast().add(item);
            bytes += item.shared().size();
        }
        return batches;
    }

    private static Bytes digest(BucketReplica.Page<VersionState> page) {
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

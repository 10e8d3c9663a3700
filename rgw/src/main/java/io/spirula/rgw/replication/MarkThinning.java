package io.spirula.rgw.replication;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Removes the marks of one key that say nothing new. A key that is overwritten every second collects more marks during
 * a long outage of the target than an attempt can hold in memory, although only its last state has to be sent.
 */
public final class MarkThinning {
    /**
     * The number of vanished versions whose marks stay at each end of the key's history. The newest ones decide what is
     * deleted, and one of the oldest ones may have been in flight when the outage began.
     */
    static final int KEPT = 100;

    private final ReplicationLog log;
    private final Bytes key;

    /** The marks of the version that is being read, one of each kind. */
    private final Map<ReplicationMark.Kind, ReplicationMark> ofVersion = new EnumMap<>(ReplicationMark.Kind.class);

    /** The marks of the oldest vanished versions so far. */
    private final Deque<List<ReplicationMark>> oldest = new ArrayDeque<>();

    private final List<ReplicationMark> repeated = new ArrayList<>();
    private final List<ReplicationMark> vanished = new ArrayList<>();
    private String order = "";
    private long vanishedVersions;
    private boolean hasSeenNull;

    private MarkThinning(ReplicationLog log, Bytes key) {
        this.log = log;
        this.key = key;
    }

    /** Thins out the marks of a key. No attempt to send the key may run at the same time. */
    public static CompletableFuture<Void> run(ReplicationLog log, Bytes key) {
        MarkThinning thinning = new MarkThinning(log, key);
        return log.eachPageOf(key, page -> {
            page.forEach(thinning::visit);
            return thinning.remove().thenApply(x -> true);
        });
    }

    private void visit(ReplicationMark mark) {
        if (!mark.order().equals(order)) {
            endVersion();
            order = mark.order();
        }
        if (ofVersion.putIfAbsent(mark.kind(), mark) != null) {
            repeated.add(mark);
        }
    }

    private void endVersion() {
        List<ReplicationMark> marks = List.copyOf(ofVersion.values());
        // Only the newest of a key's null versions exists, wherever it is in the history.
        boolean hasVanished = ofVersion.containsKey(ReplicationMark.Kind.WRITTEN)
                && (ofVersion.containsKey(ReplicationMark.Kind.REMOVED)
                        || marks.getFirst().version().isNull());
        boolean isNull = hasVanished && marks.getFirst().version().isNull();
        ofVersion.clear();
        boolean isNewestNull = isNull && !hasSeenNull;
        hasSeenNull |= isNull;
        if (hasVanished && !isNewestNull && ++vanishedVersions > KEPT) {
            oldest.add(marks);
            if (oldest.size() > KEPT) {
                vanished.addAll(oldest.remove());
            }
        }
    }

    /** Removes the marks that have been found, except those of versions whose copies may have to be deleted. */
    private CompletableFuture<Void> remove() {
        if (repeated.isEmpty() && vanished.isEmpty()) {
            return CompletableFuture.allOf();
        }
        List<CellAddress> records = vanished.stream()
                .map(mark -> CopyRecord.cell(mark.order()))
                .distinct()
                .toList();
        CompletableFuture<Map<CellAddress, Bytes>> read =
                records.isEmpty() ? completedFuture(Map.of()) : log.table().read(key, records);
        return read.thenCompose(copies -> {
            RowCompareAndSet change = new RowCompareAndSet(key);
            vanished.removeIf(mark -> copies.containsKey(CopyRecord.cell(mark.order())));
            Stream.concat(repeated.stream(), vanished.stream()).forEach(mark -> change.remove(mark.cell()));
            repeated.clear();
            vanished.clear();
            return change.values().isEmpty()
                    ? CompletableFuture.allOf()
                    : log.table().commit(change).thenAccept(held -> {});
        });
    }
}

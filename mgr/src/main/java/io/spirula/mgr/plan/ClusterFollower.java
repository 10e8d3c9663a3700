package io.spirula.mgr.plan;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.mon.KvData;
import io.spirula.librados.AsyncRados;
import io.spirula.librados.ClusterAccess;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A server's view of its cluster. The records arrive by subscription, and the OSD map as its changes, so a refresh of
 * an idle cluster costs the same for any number of hosts.
 */
public final class ClusterFollower {
    private final AsyncRados rados;
    private volatile @Nullable SortedMap<String, String> records;
    private volatile @Nullable ClusterState last;

    /** @param changed runs on the client's reactor when records have changed */
    public ClusterFollower(AsyncRados rados, Runnable changed) {
        this.rados = rados;
        ClusterAccess.watchConfigKeys(rados, ClusterState.RECORDS, news -> {
            if (apply(news)) {
                changed.run();
            }
        });
    }

    private boolean apply(KvData news) {
        SortedMap<String, String> before = records;
        var changes = KvData.decode(news.data());
        if (news.incremental() && changes.isEmpty()) {
            return false;
        }
        SortedMap<String, String> after =
                news.incremental() && before != null ? new TreeMap<>(before) : new TreeMap<>();
        changes.forEach((key, value) -> after.compute(
                key.substring(ClusterState.RECORDS.length()),
                (_, _) -> value.map(Bytes::utf8).orElse(null)));
        records = after;
        return true;
    }

    /** Returns the present state, or nothing before the first records. Fails unless the monitors have a quorum. */
    public CompletableFuture<Optional<ClusterState>> refresh() {
        return ClusterState.ask(rados, ClusterCommand.of("quorum_status")).thenCompose(status -> {
            // The map is read last, so that it has every OSD that a record or a monitor's name refers to.
            SortedMap<String, String> known = records;
            return ClusterAccess.latestOsdMap(rados)
                    .thenApply(map -> Optional.ofNullable(known).map(all -> keep(ClusterState.of(map, status, all))));
        });
    }

    /** Returns the previous object for an unchanged state, because that has parsed its records already. */
    private ClusterState keep(ClusterState fresh) {
        ClusterState previous = last;
        ClusterState state = previous != null && previous.isSameAs(fresh) ? previous : fresh;
        last = state;
        return state;
    }
}

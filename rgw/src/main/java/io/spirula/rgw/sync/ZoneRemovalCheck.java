package io.spirula.rgw.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.zone.Period;
import io.spirula.rgw.zone.SyncBacklog;
import io.spirula.rgw.zone.SyncStatus;
import io.spirula.rgw.zone.ZoneConfigStore;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Refuses to remove a zone of this zone's group while it has objects to send, because a removed zone sends nothing. A
 * zone that does not answer counts as lost, and can be removed.
 */
record ZoneRemovalCheck(RealmView zones, Duration replyTimeout) {
    /** The seconds that a zone gets for its last changes. Its log and its reports lag behind what has arrived. */
    private static final int PATIENCE_SECONDS = 60;

    /** Fails with a {@link SyncException} if a draft removes a zone that still has unsent objects after a wait. */
    CompletableFuture<Void> require(Period draft) {
        return AsyncLoop.repeatAfter(
                SyncException.class::isInstance,
                PATIENCE_SECONDS,
                number -> zones.after(Duration.ofSeconds(1)),
                () -> check(draft));
    }

    private CompletableFuture<Void> check(Period draft) {
        String self = zones.membership().self().id();
        if (draft.zone(self) == null && !zones.neighbours().isEmpty()) {
            return isOwnSyncComplete(draft)
                    .thenCompose(isComplete ->
                            requireSent(self, isComplete, bucket -> SyncRpcServer.contents(zones.replica(bucket))));
        }
        return AsyncLoop.each(
                zones.neighbours().stream().filter(id -> draft.zone(id) == null).toList(),
                zone -> answers(zone).thenCompose(answers -> answers ? requireSentBy(zone) : completedFuture(null)));
    }

    private CompletableFuture<Boolean> isOwnSyncComplete(Period draft) {
        return zones.store()
                .find(ZoneConfigStore.STATUS, SyncStatus.class)
                .thenApply(status -> status != null
                        && status.peers().stream()
                                .anyMatch(peer -> draft.zone(peer.zone()) != null
                                        && zones.neighbours().contains(peer.zone())
                                        && hasEndedFullSync(peer.backlog())));
    }

    private CompletableFuture<Boolean> answers(String zone) {
        CompletableFuture<Boolean> answered =
                zones.link(zone).call(ZoneRpc.PING, "").handle((nothing, error) -> error == null);
        return answered.isDone()
                ? answered
                : answered.applyToEither(zones.after(replyTimeout).thenApply(x -> false), result -> result);
    }

    private CompletableFuture<Void> requireSentBy(String zone) {
        return zones.store()
                .find(ZoneConfigStore.BACKLOG + zone, SyncBacklog.class)
                .thenCompose(backlog -> requireSent(
                        zone,
                        hasEndedFullSync(backlog),
                        bucket -> zones.link(zone).call(ZoneRpc.CONTENTS, ZoneRpc.BucketName.of(bucket))));
    }

    private static boolean hasEndedFullSync(@Nullable SyncBacklog backlog) {
        return backlog != null && backlog.countedMs() > 0 && backlog.uncompared() == 0;
    }

    /** Until the full sync has ended, the sync log lacks objects that are not sent yet. */
    private CompletableFuture<Void> requireSent(
            String zone,
            boolean isLogComplete,
            Function<Bucket, CompletableFuture<ZoneRpc.BucketEmptinessResponse>> contents) {
        return zones.buckets()
                .each(bucket -> contents.apply(bucket).thenAccept(found -> {
                    if (found.pending() || found.objects() && !isLogComplete) {
                        throw new SyncException("zone " + zones.nameOf(zone) + " may have objects of bucket "
                                + bucket.qualifiedName()
                                + " that it has not sent; stop its clients and wait until 'sync"
                                + " status' has caught up, or give the objects up with --yes-i-really-mean-it");
                    }
                }));
    }
}

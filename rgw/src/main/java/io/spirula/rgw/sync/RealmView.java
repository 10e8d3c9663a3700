package io.spirula.rgw.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.rotation.KeyZone;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.stream.BackgroundTasks;
import io.spirula.rgw.sync.replica.BucketReplica;
import io.spirula.rgw.sync.replica.ReplicationTargets;
import io.spirula.rgw.sync.replica.SyncLogEntry;
import io.spirula.rgw.zone.Period;
import io.spirula.rgw.zone.RealmMembership;
import io.spirula.rgw.zone.SyncPolicy;
import io.spirula.rgw.zone.ZoneConfigStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/** This zone's view of its realm: the other zones, the links to them, and which objects flow where. */
final class RealmView implements ReplicationTargets {
    private final GatewayMetadata metadata;
    private final ObjectStorage storage;
    private final IdGenerator ids;
    private final BackgroundTasks backgroundTasks;
    private final Reactor reactor;
    private final ZoneTransport transport;
    private final ZoneConfigStore store;
    private final BiConsumer<Bucket, SyncLogEntry> marked;
    private final Map<String, ZoneRpcClient> links = new ConcurrentHashMap<>();
    private volatile RealmMembership membership = RealmMembership.NONE;
    private volatile List<String> peers = List.of();
    private volatile List<String> neighbours = List.of();

    /**
     * Creates this zone's view of its realm, which reaches the other zones through {@code transport}.
     *
     * @param marked is called with each new sync log entry once it is durable
     */
    RealmView(
            GatewayMetadata metadata,
            ObjectStorage storage,
            IdGenerator ids,
            BackgroundTasks backgroundTasks,
            Reactor reactor,
            ZoneTransport transport,
            BiConsumer<Bucket, SyncLogEntry> marked) {
        this.metadata = metadata;
        this.storage = storage;
        this.ids = ids;
        this.backgroundTasks = backgroundTasks;
        this.reactor = reactor;
        this.transport = transport;
        this.marked = marked;
        this.store = new ZoneConfigStore(metadata.uncachedRoot());
    }

    GatewayMetadata metadata() {
        return metadata;
    }

    ObjectStorage storage() {
        return storage;
    }

    IdGenerator ids() {
        return ids;
    }

    BackgroundTasks backgroundTasks() {
        return backgroundTasks;
    }

    BucketRegistry buckets() {
        return metadata.buckets();
    }

    Reactor reactor() {
        return reactor;
    }

    ZoneTransport transport() {
        return transport;
    }

    ZoneConfigStore store() {
        return store;
    }

    RealmMembership membership() {
        return membership;
    }

    /** Returns the ids of the other zones. */
    List<String> peers() {
        return peers;
    }

    /** Returns the ids of the other zones of this zone's zone group. */
    List<String> neighbours() {
        return neighbours;
    }

    String nameOf(String zone) {
        return membership.period().nameOf(zone);
    }

    long nowMs() {
        return ids.clock().now().toEpochMilli();
    }

    long nanoTime() {
        return reactor.clock().nanoTime();
    }

    /** Returns a future that completes after a time. */
    CompletableFuture<Boolean> after(Duration delay) {
        return AsyncLoop.pause(reactor, delay);
    }

    BackgroundTasks background() {
        return backgroundTasks();
    }

    /** Reloads the current period and this zone's identity from the store. */
    CompletableFuture<RealmMembership> refresh() {
        return store.membership().thenApply(read -> {
            membership = read;
            peers = read.peers().stream().map(Period.Zone::id).toList();
            neighbours = read.neighbours().stream().map(Period.Zone::id).toList();
            return read;
        });
    }

    /**
     * Adopts another zone's period if it descends from the local period. Ignores a period whose master is a zone that
     * was removed from the realm. Following such a master would bring back its outdated users and replicate its
     * deletions.
     */
    CompletableFuture<RealmMembership> adopt(Period other) {
        return other.follows(membership.period())
                ? hasRemoved(other.master())
                        .thenCompose(removed -> store.change(own -> !removed && other.follows(own) ? other : own))
                        .thenCompose(x -> refresh())
                : completedFuture(membership);
    }

    private CompletableFuture<Boolean> hasRemoved(String zone) {
        return membership.period().zone(zone) != null
                ? completedFuture(false)
                : store.read(ZoneConfigStore.REMOVED + zone).thenApply(name -> name != null);
    }

    ZoneRpcClient link(String zone) {
        return links.computeIfAbsent(
                zone,
                id -> new ZoneRpcClient(this, () -> {
                    Period.Zone member = membership.period().zone(id);
                    return member == null ? new Period.Zone(id, id, List.of()) : member;
                }));
    }

    ZoneRpcClient master() {
        return link(membership.period().master());
    }

    /** Merges this zone's key ring and the master zone's. */
    CompletableFuture<KeyZone.RingState> exchangeKeys() {
        return new PeerKeyZone(this, membership.period().master()).exchangeWith(metadata.keyRing());
    }

    BucketReplica replica(Bucket bucket) {
        return new BucketReplica(metadata, storage, ids, bucket, this);
    }

    /** Returns the prefixes of a bucket's keys that this zone sends to another one. */
    List<String> prefixes(Bucket bucket, String to) {
        return prefixes(bucket, membership.self().id(), to);
    }

    List<String> prefixes(Bucket bucket, String from, String to) {
        return membership
                .period()
                .pipes(ZoneRpc.BucketName.of(bucket).toString(), bucket.documents(), from, to)
                .stream()
                .map(SyncPolicy.Pipe::prefix)
                .distinct()
                .toList();
    }

    static boolean includes(List<String> prefixes, Bytes key) {
        return prefixes.stream().anyMatch(prefix -> key.startsWith(Bytes.of(prefix)));
    }

    /**
     * Returns the ids of the zones to which a change of a key must be replicated. A change from zone {@code origin} is
     * forwarded only to zones that the origin does not reach itself.
     */
    @Override
    public List<String> zones(Bucket bucket, Bytes key, String origin) {
        return peers.stream()
                .filter(zone -> !zone.equals(origin) && includes(prefixes(bucket, zone), key))
                .filter(zone -> origin.isEmpty() || !includes(prefixes(bucket, origin, zone), key))
                .toList();
    }

    @Override
    public void marked(Bucket bucket, SyncLogEntry mark) {
        marked.accept(bucket, mark);
    }

    /**
     * Returns a small copy of a bucket for queues. The copy keeps only the configuration that decides where the bucket
     * is replicated, which {@link #prefixes} reads.
     */
    static Bucket brief(Bucket bucket) {
        return bucket.withOnly(Period.BUCKET_GROUP, Period.BUCKET_REALM, SyncPolicy.DOCUMENT, SyncPolicy.DISABLED);
    }
}

package io.spirula.rgw.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Futures;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteAccumulator;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.policy.OperationMask;
import io.spirula.rgw.replication.ReplicationConfiguration;
import io.spirula.rgw.rotation.KeyZone;
import io.spirula.rgw.scrub.StoredDataReader;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.sync.replica.BucketReplica;
import io.spirula.rgw.sync.replica.ReplicatedVersionState;
import io.spirula.rgw.sync.replica.VersionTransfer;
import io.spirula.rgw.zone.RealmMembership;
import io.spirula.rgw.zone.SyncBacklog;
import io.spirula.rgw.zone.ZoneConfigStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Authenticates and handles the multisite RPCs from other zones. */
final class SyncRpcServer {
    static final String REPLAY = "this call is a replay of an earlier one";

    /** The words by which callers recognize an older release. */
    static final String UNKNOWN_CALL = "this gateway does not know the call";

    /** The maximum clock skew of a request. */
    private static final Duration MAX_SKEW = Duration.ofMinutes(5);

    /** The maximum total size of the request bodies in flight, in bytes. */
    private static final long MAX_MEMORY = 2L * ZoneTransport.MAX_BYTES;

    private static final int PARALLEL = 128;

    private static final String MISDIRECTED =
            "this endpoint leads to another zone; correct it with 'radosgw-admin zone modify --endpoints'";

    /**
     * The calling zone's id and the id of its current period.
     *
     * @param period the id of the sender's period
     * @param envelope the header of its call
     */
    private record CallingZone(String zone, String period, RpcEnvelope envelope) {}

    private final RealmView zones;
    private final MetadataSync metadata;
    private final Map<String, BiFunction<CallingZone, Decoder, CompletableFuture<Bytes>>> handlers = new HashMap<>();
    private final ReplayCache accepted = new ReplayCache(MAX_SKEW);
    private long memory;

    SyncRpcServer(RealmView zones, MetadataSync metadata) {
        this.zones = zones;
        this.metadata = metadata;
        serve(ZoneRpc.HELLO, this::greet);
        serve(ZoneRpc.PING, (sender, nothing) -> completedFuture(""));
        // Only these two calls would do harm in a replay to another gateway. The others read, or are idempotent.
        AcceptedCallStore calls = new AcceptedCallStore(zones.store());
        serve(
                ZoneRpc.PERIOD,
                (sender, draft) -> calls.accept(sender.envelope)
                        .thenCompose(x -> zones.refresh())
                        .thenCompose(x -> new PeriodAdmin(zones).commitAsMaster(draft)));
        serve(
                ZoneRpc.COMMIT,
                (sender, change) -> (change.values().isEmpty() ? completedFuture(true) : calls.accept(sender.envelope))
                        .thenCompose(x -> asMaster(sender))
                        .thenCompose(x -> metadata.commitForwarded(change)));
        serve(ZoneRpc.GENERATION, (sender, nothing) -> asMaster(sender).thenCompose(x -> metadata.generation()));
        serve(ZoneRpc.METADATA, (sender, range) -> asMaster(sender).thenCompose(x -> metadata.page(range)));
        KeyZone own = new KeyZone.Local(
                "", zones.metadata(), zones.storage(), zones.ids().clock());
        // A zone that has just been removed must not get the keys of the rotation that follows.
        serve(
                ZoneRpc.KEYS,
                (sender, offer) ->
                        zones.refresh().thenCompose(x -> asPeer(sender)).thenCompose(x -> own.exchange(offer)));
        serve(ZoneRpc.KEY_USES, (sender, from) -> asPeer(sender).thenCompose(x -> own.scan(from)));
        serve(ZoneRpc.OFFER, (sender, parcels) -> asPeer(sender).thenCompose(x -> receive(sender, parcels)));
        serve(
                ZoneRpc.COMPARE,
                (sender, probe) -> replica(sender, probe)
                        .thenCompose(replica -> CrossZoneBucketComparison.answerCompare(replica, probe)));
        serve(
                ZoneRpc.ITEMS,
                (sender, probe) -> replica(sender, probe)
                        .thenCompose(replica -> replica.items(probe.from()))
                        .thenApply(page -> new ZoneRpc.BucketPageResponse(
                                page.entries().stream()
                                        .map(ReplicatedVersionState::shared)
                                        .toList(),
                                page.next())));
        serve(
                ZoneRpc.CHECKSUMS,
                (sender, wanted) -> asPeer(sender)
                        .thenCompose(x -> require(wanted.bucket()))
                        .thenCompose(bucket -> CrossZoneDataComparison.read(
                                new StoredDataReader(zones.storage(), bucket), wanted.ranges()))
                        .thenApply(ZoneRpc.ChecksumsResponse::new));
        serve(
                ZoneRpc.CONTENTS,
                (sender, name) -> asPeer(sender)
                        .thenCompose(x -> find(name))
                        .thenCompose(bucket -> bucket == null
                                ? completedFuture(new ZoneRpc.BucketEmptinessResponse(false, false))
                                : contents(zones.replica(bucket))));
    }

    private <Q, A> void serve(ZoneRpc<Q, A> call, BiFunction<CallingZone, Q, CompletableFuture<A>> handler) {
        handlers.put(
                call.name(),
                (sender, in) -> handler.apply(sender, in.get(call.request()))
                        .thenApply(answer -> new Encoder()
                                .bool(true)
                                .put(call.response(), answer)
                                .toBytes()));
    }

    CompletableFuture<Response> handle(Request request) {
        String header = request.headers().get("authorization", "");
        RpcEnvelope envelope = RpcEnvelope.parse(header);
        if (envelope == null || envelope.length() > ZoneTransport.MAX_BYTES) {
            return completedFuture(text(400, "this path is for the gateways of other zones"));
        }
        return zones.metadata()
                .users()
                .findByKey(envelope.accessKey())
                .thenCompose(user -> {
                    User.AccessKey key = user == null ? null : systemKey(user, envelope.accessKey());
                    if (key == null || !envelope.isSigned(header, key.secretKey())) {
                        return completedFuture(
                                text(
                                        403,
                                        "no system user there has this key; see 'radosgw-admin user info' there. A zone gets another key with 'zone modify --access-key --secret'"));
                    }
                    long nowMs = zones.nowMs();
                    if (Math.abs(envelope.timeMs() - nowMs) > MAX_SKEW.toMillis()) {
                        return completedFuture(sealed(
                                ZoneRpcClient.SKEWED, envelope, key.secretKey(), Bytes.of(Long.toString(nowMs))));
                    }
                    if (!accepted.add(envelope, nowMs)) {
                        return completedFuture(text(403, REPLAY));
                    }
                    return memory + envelope.length() > MAX_MEMORY
                            ? completedFuture(text(503, "too many requests of other zones are in progress"))
                            : answer(request, envelope, key.secretKey());
                })
                .exceptionally(error ->
                        text(Futures.cause(error) instanceof MalformedInput ? 400 : 503, SyncException.reason(error)));
    }

    /**
     * Returns a user's key if it has the full rights of a system user, and otherwise null, as for the key of a subuser.
     */
    private static User.@Nullable AccessKey systemKey(User user, String accessKey) {
        User.AccessKey key = user.key(accessKey);
        boolean isUnlimited = !user.suspended()
                && user.settings().containsKey(UserSettingNames.SYSTEM)
                && OperationMask.of(user.settings().get(UserSettingNames.OPERATIONS))
                        .equals(OperationMask.ALL);
        return isUnlimited && key != null && key.active() && key.subuser().isEmpty() ? key : null;
    }

    private Response sealed(int status, RpcEnvelope envelope, String secret, Bytes answer) {
        return Response.of(
                status,
                "application/octet-stream",
                envelope.sealResponse(secret, zones.ids().unique(), answer));
    }

    private static Response text(int status, String text) {
        return Response.of(status, "text/plain; charset=utf-8", Bytes.of(text));
    }

    private CompletableFuture<Response> answer(Request request, RpcEnvelope envelope, String secret) {
        memory += envelope.length();
        return ByteAccumulator.all(request.body(), size -> {
                    if (size > envelope.length()) {
                        throw new MalformedInput("the request is longer than its header says");
                    }
                })
                .thenApply(body -> new Decoder(envelope.openRequest(secret, body)))
                .thenCompose(in -> isReceiver(in.string())
                        .thenCompose(isMeant -> isMeant
                                ? execute(envelope, in).thenApply(answer -> sealed(200, envelope, secret, answer))
                                : completedFuture(text(421, MISDIRECTED))))
                .whenComplete((response, error) -> memory -= envelope.length());
    }

    /**
     * Returns whether a call is meant for this zone. An endpoint may lead to another one, for example after a failover
     * in the DNS, and that zone must not confirm changes in its place.
     *
     * @param zone the id of a zone; empty if any zone may answer
     */
    private CompletableFuture<Boolean> isReceiver(String zone) {
        return zone.isEmpty() || zone.equals(zones.membership().self().id())
                ? completedFuture(true)
                : zones.refresh()
                        .thenApply(membership -> zone.equals(membership.self().id()));
    }

    private CompletableFuture<Bytes> execute(RpcEnvelope envelope, Decoder in) {
        return completedFuture(in)
                .thenCompose(x -> dispatch(envelope, in))
                .exceptionally(error -> new Encoder()
                        .bool(false)
                        .string(SyncException.reason(error))
                        .toBytes());
    }

    private CompletableFuture<Bytes> dispatch(RpcEnvelope envelope, Decoder in) {
        String name = in.string();
        BiFunction<CallingZone, Decoder, CompletableFuture<Bytes>> handler = handlers.get(name);
        if (handler == null) {
            throw new SyncException(UNKNOWN_CALL + " '" + name + "': upgrade it");
        }
        CallingZone sender = new CallingZone(in.string(), in.string(), envelope);
        // A ping changes nothing, and its sender does not wait for as long as the check may take.
        return name.equals(ZoneRpc.PING.name())
                ? handler.apply(sender, in)
                : admit(sender, name).thenCompose(x -> handler.apply(sender, in));
    }

    /** Fails if the sender runs release 0.1. A zone outside the period has no endpoint at which to find that out. */
    private CompletableFuture<Void> admit(CallingZone sender, String call) {
        return membershipWith(sender)
                .thenCompose(x -> zones.peers().contains(sender.zone)
                        ? zones.link(sender.zone).admit(call)
                        : CompletableFuture.allOf());
    }

    /** Returns the period, and reads it again if it lacks the sender. */
    private CompletableFuture<RealmMembership> membershipWith(CallingZone sender) {
        return zones.peers().contains(sender.zone) ? completedFuture(zones.membership()) : zones.refresh();
    }

    /** Fails unless the sender is in this zone's period. */
    private CompletableFuture<RealmMembership> asPeer(CallingZone sender) {
        return membershipWith(sender).thenApply(membership -> {
            if (!zones.peers().contains(sender.zone)) {
                throw new SyncException(
                        "the calling zone is not in the period; a removed zone joins again with 'realm pull'"
                                + " and 'zone create', or goes on alone after 'realm delete'");
            }
            return membership;
        });
    }

    private CompletableFuture<Void> asMaster(CallingZone sender) {
        return asPeer(sender).thenCompose(this::unlessRestoredMaster).thenAccept(membership -> {
            if (!membership.isMaster() || !membership.period().id().equals(sender.period)) {
                throw new SyncException("it is not the master of the calling zone's period");
            }
        });
    }

    /** Makes a master that comes from a backup look absent, so that a promotion copies nothing from it either. */
    private CompletableFuture<RealmMembership> unlessRestoredMaster(RealmMembership membership) {
        return zones.store().isRestoredMaster(membership).thenApply(isRestored -> {
            if (isRestored) {
                throw new SyncException(
                        "its users and buckets are from a backup: run 'radosgw-admin zone promote' in another zone");
            }
            return membership;
        });
    }

    private CompletableFuture<ZoneRpc.HelloResponse> greet(CallingZone sender, ZoneRpc.HelloRequest hello) {
        return zones.refresh()
                .thenCompose(x -> zones.adopt(hello.period()))
                .thenCompose(this::unlessRestoredMaster)
                .thenCompose(membership -> keepBacklog(sender.zone, hello.backlog())
                        .thenApply(x -> new ZoneRpc.HelloResponse(membership.period(), zones.nowMs())));
    }

    /**
     * Stores the sync backlog that a peer zone has reported. Never fails, because a zone with a full disk must stay
     * reachable; the older stored backlog remains valid.
     */
    private CompletableFuture<Void> keepBacklog(String zone, @Nullable SyncBacklog backlog) {
        if (backlog == null || !zones.peers().contains(zone)) {
            return CompletableFuture.allOf();
        }
        return zones.background()
                .run(
                        "store the backlog of zone " + zones.nameOf(zone),
                        () -> zones.store().put(ZoneConfigStore.BACKLOG + zone, backlog));
    }

    private CompletableFuture<@Nullable Bucket> find(ZoneRpc.BucketName name) {
        return zones.buckets()
                .find(name.tenant(), name.name())
                .thenApply(bucket -> bucket != null && bucket.id().equals(name.id()) ? brief(bucket) : null);
    }

    /** Keeps the bucket's replication rules, too, because the changes from other zones need marks for the target. */
    private static Bucket brief(Bucket bucket) {
        String name = ReplicationConfiguration.DOCUMENT;
        return RealmView.brief(bucket).withDocument(name, bucket.document(name));
    }

    /** Returns a bucket. Fetches its metadata from the master zone if it is not known here yet. */
    private CompletableFuture<Bucket> require(ZoneRpc.BucketName name) {
        return find(name)
                .thenCompose(known -> known != null
                        ? CompletableFuture.<@Nullable Bucket>completedFuture(known)
                        : metadata.refresh(name).thenCompose(x -> find(name)))
                .thenApply(bucket -> {
                    if (bucket == null) {
                        throw new SyncException("the master zone does not have the bucket " + name);
                    }
                    return bucket;
                });
    }

    private CompletableFuture<BucketReplica> replica(CallingZone sender, ZoneRpc.BucketPageRequest probe) {
        return asPeer(sender).thenCompose(x -> require(probe.bucket())).thenApply(zones::replica);
    }

    static CompletableFuture<ZoneRpc.BucketEmptinessResponse> contents(BucketReplica replica) {
        return replica.has(TableSection.CURRENT)
                .thenCompose(objects ->
                        replica.hasMarks().thenApply(pending -> new ZoneRpc.BucketEmptinessResponse(objects, pending)));
    }

    /**
     * Applies the object versions that a peer zone has sent, and returns a result for each. One failure does not affect
     * the others.
     */
    private CompletableFuture<List<ZoneRpc.OfferedVersionResult>> receive(
            CallingZone sender, List<ZoneRpc.OfferedVersion> parcels) {
        Map<ZoneRpc.BucketName, CompletableFuture<Bucket>> buckets = new HashMap<>();
        ZoneRpc.OfferedVersionResult[] receipts = new ZoneRpc.OfferedVersionResult[parcels.size()];
        // Versions of one key are applied in sequence, because only one of several concurrent commits of a row
        // succeeds.
        Map<Bytes, List<Integer>> byKey = new LinkedHashMap<>();
        for (int i = 0; i < parcels.size(); i++) {
            byKey.computeIfAbsent(parcels.get(i).shipment().item().key(), key -> new ArrayList<>())
                    .add(i);
        }
        Function<Integer, CompletableFuture<?>> store = i -> {
            ZoneRpc.OfferedVersion parcel = parcels.get(i);
            return buckets.computeIfAbsent(parcel.bucket(), this::require)
                    .thenCompose(bucket -> merge(bucket, parcel.shipment(), sender))
                    .handle((next, error) -> receipts[i] = error == null
                            ? new ZoneRpc.OfferedVersionResult(next, "")
                            : new ZoneRpc.OfferedVersionResult(0, SyncException.reason(error)));
        };
        return AsyncLoop.each(byKey.values(), PARALLEL, ofKey -> AsyncLoop.each(ofKey, store))
                .thenApply(x -> List.of(receipts));
    }

    /**
     * Applies an object version that a peer zone has sent to a bucket. If an interrupted bucket deletion has sealed the
     * bucket index, finishes that deletion and fails. The sending zone then moves its objects to a new bucket (see
     * {@link OrphanBucketRescue}).
     */
    private CompletableFuture<Long> merge(Bucket bucket, VersionTransfer shipment, CallingZone sender) {
        return zones.replica(bucket)
                .merge(shipment, sender.zone)
                .exceptionallyCompose(FutureFailures.on(
                        StoreException.TableSealed.class,
                        () -> zones.buckets()
                                .removeSealed(bucket)
                                .thenCompose(x -> failedFuture(new SyncException("the bucket has been deleted")))));
    }
}

package io.spirula.rgw.sync;

import static java.util.concurrent.CompletableFuture.failedFuture;

import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.keyring.KeyPurpose;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.zone.Period;
import io.spirula.rgw.zone.RealmMembership;
import io.spirula.rgw.zone.ZoneConfigStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Commits and pulls periods for {@code radosgw-admin}. Rejections are {@link SyncException}s. */
public final class PeriodAdmin {
    private static final String HAS_BUCKETS = "this cluster has buckets, and only one without buckets can join a realm";

    private static final String WAS_REMOVED = "this zone was removed from the realm, and would bring back the objects"
            + " that were deleted meanwhile; join with an empty cluster, or give --yes-i-really-mean-it";

    /** The time for which a promotion or a removal waits for replies from zones that may be down. */
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);

    /** The timeout for copying the old master's metadata during a promotion to master zone. */
    private static final Duration LONGEST_COPY = Duration.ofMinutes(5);

    private final RealmView zones;
    private final ZoneConfigStore store;

    PeriodAdmin(RealmView zones) {
        this.zones = zones;
        this.store = zones.store();
    }

    /**
     * Commits the staging period (the draft) as the current period. The master zone performs the commit, unless the
     * draft makes this zone the master. The draft is discarded if the period has changed since it was created.
     *
     * @param force whether this zone may become the master although it has not had all of the present master's
     *     metadata, and whether zone groups with buckets, and zones with unsent objects, may be removed
     */
    public CompletableFuture<Period> commit(boolean force) {
        return commit(List.of(), force);
    }

    /**
     * Commits the staging period like {@link #commit(boolean)}, but reaches the master zone at {@code endpoints} unless
     * the list is empty.
     */
    public CompletableFuture<Period> commit(List<String> endpoints, boolean force) {
        return zones.refresh()
                .thenCompose(membership -> store.draft().thenCompose(draft -> {
                    Period current = membership.period();
                    if (!draft.hasVersionOf(current)) {
                        return store.remove(ZoneConfigStore.DRAFT).thenCompose(x -> failedFuture(outdated()));
                    }
                    String self = membership.self().id();
                    String master = draft.master();
                    if (draft.realmId().isEmpty() || draft.zone(master) == null) {
                        throw new SyncException(
                                draft.realmId().isEmpty()
                                        ? "there is no realm: create or pull one"
                                        : "the zone group has no master zone: name one with 'zone modify --master'");
                    }
                    requireZones(draft);
                    if (!master.equals(self) && !master.equals(current.master())) {
                        throw new SyncException("only zone " + draft.nameOf(master)
                                + " can make itself the master: commit the period there");
                    }
                    ZoneRpcClient link = endpoints.isEmpty() ? zones.master() : linkTo(endpoints);
                    CompletableFuture<Period> committed = (force
                                    ? CompletableFuture.allOf()
                                    : requireHomes(current, draft).thenCompose(x -> requireSent(draft)))
                            .thenCompose(x -> master.equals(self)
                                    ? commitHere(membership, draft, force)
                                    : link.call(ZoneRpc.PERIOD, draft).thenCompose(this::adopt));
                    return committed.thenCompose(
                            period -> store.remove(ZoneConfigStore.DRAFT).thenApply(x -> period));
                }));
    }

    /**
     * Prepares this zone's promotion to master. Fetches the latest period from all reachable zones, and the latest
     * metadata from the old master if it is reachable. Any metadata that this zone lacks at the promotion is lost to
     * the realm.
     */
    public CompletableFuture<Void> preparePromotion() {
        Map<String, Period> answers = new TreeMap<>();
        return zones.refresh()
                .thenCompose(membership -> {
                    ZoneRpc.HelloRequest hello = new ZoneRpc.HelloRequest(membership.period(), null);
                    CompletableFuture<Void> asked = CompletableFuture.allOf(zones.peers().stream()
                            .map(zone -> zones.link(zone)
                                    .call(ZoneRpc.HELLO, hello)
                                    .handle((greeting, error) ->
                                            error == null ? answers.put(zone, greeting.period()) : null))
                            .toArray(CompletableFuture<?>[]::new));
                    return CompletableFuture.anyOf(asked, asked.isDone() ? asked : zones.after(REPLY_TIMEOUT));
                })
                .thenCompose(x -> AsyncLoop.each(List.copyOf(answers.values()), zones::adopt))
                .thenCompose(x -> {
                    String master = zones.membership().period().master();
                    return answers.containsKey(master) && zones.peers().contains(master)
                            ? copyMetadata()
                            : CompletableFuture.allOf();
                });
    }

    /**
     * Copies the master zone's metadata until it is complete. Fails after {@link #LONGEST_COPY}, because the number of
     * pages and of retries is unbounded.
     */
    private CompletableFuture<Void> copyMetadata() {
        MetadataSync metadata = new MetadataSync(zones);
        CompletableFuture<Void> copied = new CompletableFuture<>();
        String late = "the copy has not ended within " + LONGEST_COPY.toMinutes() + " minutes; run the command again";
        Reactor.Timer deadline =
                zones.reactor().schedule(LONGEST_COPY, () -> copied.completeExceptionally(new SyncException(late)));
        Futures.forward(
                AsyncLoop.whileTrue(() -> metadata.copy().thenApply(complete -> !complete && !copied.isDone())),
                copied);
        return copied.whenComplete((x, error) -> deadline.cancel());
    }

    private ZoneRpcClient linkTo(List<String> endpoints) {
        return new ZoneRpcClient(zones, () -> new Period.Zone("", String.join(",", endpoints), endpoints));
    }

    private static void requireZones(Period draft) {
        for (Period.ZoneGroup group : draft.groups()) {
            if (group.zones().isEmpty()) {
                throw new SyncException("zonegroup " + group.name() + " should have a master zone");
            }
        }
    }

    private CompletableFuture<Void> requireSent(Period draft) {
        return hasBuckets()
                .thenCompose(has ->
                        has ? new ZoneRemovalCheck(zones, REPLY_TIMEOUT).require(draft) : CompletableFuture.allOf());
    }

    /** Fails if a draft deletes a zone group that has buckets. */
    private CompletableFuture<Void> requireHomes(Period current, Period draft) {
        List<Period.ZoneGroup> deleted = current.groups().stream()
                .filter(group -> draft.group(group.id()).id().isEmpty())
                .toList();
        if (deleted.isEmpty()) {
            return CompletableFuture.allOf();
        }
        return zones.buckets().each(bucket -> {
            Period.ZoneGroup home = current.home(bucket.documents());
            if (deleted.contains(home)) {
                throw new SyncException(
                        "zonegroup " + home.name() + " has the objects of bucket " + bucket.qualifiedName()
                                + "; delete its buckets first, or give them up with --yes-i-really-mean-it");
            }
            return CompletableFuture.allOf();
        });
    }

    private CompletableFuture<Period> commitHere(RealmMembership membership, Period draft, boolean force) {
        return store.find(ZoneConfigStore.COPIED, String.class).thenCompose(copied -> {
            if (!membership.isMaster() && copied == null) {
                // The others would lose their users, and the key without which their encrypted objects cannot be read.
                throw new SyncException(
                        "this zone has never had all users and buckets, so it cannot become the master; to join as an ordinary zone, give --master=false to 'zone modify' or 'zonegroup modify'");
            }
            if (!membership.isMaster() && !membership.period().id().equals(copied) && !force) {
                throw new SyncException(
                        "this zone has not caught up with the present master, whose changes of users and buckets would be lost; --yes-i-really-mean-it makes it the master anyway");
            }
            // All zones must get the key for SSE-S3 before they use it, or a new master could make another one.
            return advance(draft)
                    .thenCompose(period -> store.put(ZoneConfigStore.COPIED, period.id())
                            .thenCompose(x -> zones.metadata().keyRing().primary(KeyPurpose.SSE))
                            .thenApply(x -> period));
        });
    }

    /**
     * Prepares a cluster that has pulled a realm to join it as a zone. Fails if buckets were created since the pull.
     * Removes the cluster's own keys for tokens and SSE-S3, because the master's keys will replace them.
     *
     * @param force whether a removed zone may join again with its buckets
     */
    public CompletableFuture<Void> prepareJoin(boolean force) {
        return zones.refresh().thenCompose(membership -> {
            boolean isRemoved = membership.isInRealm()
                    && membership.period().zone(membership.self().id()) == null;
            if (isRemoved && !force) {
                return hasBuckets()
                        .thenCompose(
                                has -> has ? failedFuture(new SyncException(WAS_REMOVED)) : CompletableFuture.allOf());
            }
            if (membership.isInRealm() || membership.period().master().isEmpty()) {
                return CompletableFuture.allOf();
            }
            return hasBuckets()
                    .thenCompose(has -> has
                            ? failedFuture(new SyncException(HAS_BUCKETS))
                            : zones.metadata().keyRing().reset());
        });
    }

    private CompletableFuture<Boolean> hasBuckets() {
        return zones.buckets().list("", "", 1).thenApply(buckets -> !buckets.isEmpty());
    }

    /** Commits, as the master zone, a staging period that another zone has sent. */
    CompletableFuture<Period> commitAsMaster(Period draft) {
        RealmMembership membership = zones.membership();
        String self = membership.self().id();
        if (!membership.isInRealm()
                || !membership.isMaster()
                || !draft.master().equals(self)
                || draft.zone(self) == null) {
            throw new SyncException("it is not the master zone; run 'radosgw-admin period pull'");
        }
        return advance(draft);
    }

    private CompletableFuture<Period> advance(Period draft) {
        String id = newId();
        return store.change(current -> {
                    if (!draft.hasVersionOf(current)) {
                        throw outdated();
                    }
                    return current.next(draft, id);
                })
                .thenCompose(period -> zones.refresh().thenApply(x -> period));
    }

    private CompletableFuture<Period> adopt(Period period) {
        return zones.adopt(period).thenApply(x -> period);
    }

    private static SyncException outdated() {
        return new SyncException(
                "the period has changed since these changes were begun: run 'radosgw-admin period pull', and make them again");
    }

    /** Returns an id for a realm, a zone group, a zone or a period, in the form that Ceph gives them. */
    public String newId() {
        return zones.ids().unique().replaceFirst("(.{8})(.{4})(.{4})(.{4})", "$1-$2-$3-$4-");
    }

    /**
     * Fetches the period from a gateway of another zone, and discards the draft.
     *
     * @param key the system user's key that authenticates the call
     * @param force whether to accept a period that does not descend from this zone's, and to give up own users
     */
    public CompletableFuture<Period> pull(String endpoint, RealmMembership.ZoneIdentity key, boolean force) {
        return pull(List.of(endpoint), "", key, force);
    }

    /**
     * Pulls the period from another zone if its realm has the name or id {@code realm}. An empty string matches any
     * realm.
     */
    public CompletableFuture<Period> pull(
            List<String> endpoints, String realm, RealmMembership.ZoneIdentity key, boolean force) {
        return linkTo(endpoints)
                .call(ZoneRpc.HELLO, new ZoneRpc.HelloRequest(Period.DEFAULT, null), key)
                .thenCompose(greeting -> hasBuckets()
                        .thenCompose(has ->
                                (has || force ? CompletableFuture.allOf() : requireNoOwnUsers(key)).thenApply(x -> has))
                        .thenCompose(has -> store.change(own -> choose(own, greeting.period(), realm, has, force))))
                .thenCompose(period -> store.remove(ZoneConfigStore.DRAFT)
                        .thenCompose(x -> zones.refresh())
                        .thenApply(x -> period));
    }

    /**
     * Fails if a cluster that is about to join a realm has users, because the master's users will replace them. The
     * gateway's first user and the system user with the zone's key are exempt.
     */
    private CompletableFuture<Void> requireNoOwnUsers(RealmMembership.ZoneIdentity key) {
        if (!zones.membership().period().realmId().isEmpty()) {
            return CompletableFuture.allOf();
        }
        return zones.metadata().users().list("", 3).thenAccept(users -> {
            for (User user : users) {
                if (!user.id().equals(User.FIRST) && user.key(key.accessKey()) == null) {
                    throw new SyncException("this cluster has users, such as " + user.id()
                            + ", which those of the master zone would replace; --yes-i-really-mean-it gives them up");
                }
            }
        });
    }

    private static Period choose(Period own, Period other, String realm, boolean hasBuckets, boolean force) {
        if (other.realmId().isEmpty() || other.master().isEmpty()) {
            throw new SyncException("the other cluster has no committed period");
        }
        if (!List.of("", other.realmId(), other.realmName(), own.realmName()).contains(realm)) {
            throw new SyncException("the other cluster's realm is " + other.realmName() + ", not " + realm);
        }
        if (own.realmId().isEmpty() ? hasBuckets : !own.realmId().equals(other.realmId())) {
            throw new SyncException(
                    own.realmId().isEmpty()
                            ? HAS_BUCKETS
                            : "this cluster belongs to another realm, " + own.realmName() + " with the id "
                                    + own.realmId()
                                    + "; a cluster that joins creates no realm, and 'realm delete' takes it out of this one");
        }
        // A master that the other zones have removed can only come back by discarding its period.
        if (own.follows(other) && other.zone(own.master()) != null) {
            return own;
        }
        if (!own.realmId().isEmpty() && !other.follows(own) && !other.hasVersionOf(own) && !force) {
            throw new SyncException(
                    "that period does not follow this zone's. With --yes-i-really-mean-it this zone takes it, and loses the changes of users and of the settings of buckets that only it has");
        }
        return other;
    }
}

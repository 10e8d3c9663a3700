package io.spirula.simulator.zones;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.http.message.Headers;
import io.spirula.common.stream.ByteAccumulator;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.sync.MultisiteAgent;
import io.spirula.rgw.sync.ZoneTransport;
import io.spirula.rgw.zone.Period;
import io.spirula.rgw.zone.RealmMembership;
import io.spirula.rgw.zone.SyncStatus;
import io.spirula.rgw.zone.ZoneConfigStore;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.Simulation;
import io.spirula.simulator.SimulationFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A simulated multisite realm: its zones, the links between them, and the administrator's steps that set it up. */
final class SimRealm {
    static final User SYSTEM = new User("sync", "Sync")
            .withKey(new User.AccessKey("sync-key", "secret", "", true))
            .withSetting(UserSettingNames.SYSTEM, "true");

    private static final Duration TIMEOUT = Duration.ofMinutes(20);

    final Simulation simulation;
    final List<SimZone> zones = new ArrayList<>();

    /** A host that never crashes. */
    final SimHost operator;

    /** The links by the names of their ends. */
    final SortedMap<String, SimZoneLink> links = new TreeMap<>();

    /** Starts zones with the names a, b and so on. They do not know each other yet. */
    SimRealm(Simulation simulation, int zoneCount, int gatewayCount, boolean onClusters) {
        this.simulation = simulation;
        operator = new SimHost(simulation, "operator of the realm");
        for (int i = 0; i < zoneCount; i++) {
            zones.add(new SimZone(this, Character.toString('a' + i), gatewayCount, onClusters));
        }
        zones.forEach(SimZone::start);
        zones.forEach(from -> zones.stream()
                .filter(to -> to != from)
                .forEach(to -> links.put(from.name + to.name, new SimZoneLink(simulation, operator))));
    }

    SimZoneLink link(SimZone from, SimZone to) {
        return requireNonNull(links.get(from.name + to.name));
    }

    private Stream<SimZone.GatewayHost> gateways() {
        return zones.stream().flatMap(zone -> zone.gateways.stream());
    }

    <T> T await(CompletableFuture<T> future) {
        return simulation.await(future, TIMEOUT);
    }

    /** Runs until a condition holds, which is polled every 100 ms. */
    void until(String what, BooleanSupplier condition) {
        long end = simulation.nowNanos() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (simulation.nowNanos() > end) {
                throw new SimulationFailure("timed out waiting until " + what + ": "
                        + gateways()
                                .map(g -> g.host + " " + (g.site == null ? "down" : g.site.status()))
                                .toList());
            }
            simulation.runFor(Duration.ofMillis(100));
        }
    }

    /** Makes the first zone the master of a new realm, and lets the others join it. */
    void found() {
        SimZone master = zones.getFirst();
        await(master.gateway().users().replace(null, SYSTEM));
        Period first = Period.first("realm", "realm", "first");
        await(master.site().store().put(ZoneConfigStore.PERIOD, first));
        for (SimZone zone : zones) {
            RealmMembership.ZoneIdentity self = new RealmMembership.ZoneIdentity(zone.name, "sync-key", "secret");
            if (zone != master) {
                await(zone.site().periods().pull(master.gateways.getFirst().endpoint(), self, false));
            }
            await(zone.site().store().put(ZoneConfigStore.SELF, self));
            Period.Zone member = new Period.Zone(
                    zone.name,
                    zone.name,
                    zone.gateways.stream().map(SimZone.GatewayHost::endpoint).toList());
            await(commitPeriod(zone.site(), period -> {
                Period.ZoneGroup group = period.group(zone.group);
                return period.with(
                        (group.id().isEmpty() ? Period.ZoneGroup.named(zone.group, zone.group) : group).with(member));
            }));
        }
        Predicate<MultisiteAgent> knowsAll = site -> site.membership().peers().size() == zones.size() - 1;
        until("all gateways know all zones", () -> gateways().allMatch(g -> knowsAll.test(requireNonNull(g.site))));
    }

    /** Changes the master zone group and commits the period. */
    static CompletableFuture<Period> commit(MultisiteAgent site, UnaryOperator<Period.ZoneGroup> edit) {
        return commitPeriod(site, period -> period.with(edit.apply(period.masterGroup())));
    }

    static CompletableFuture<Period> commitPeriod(MultisiteAgent site, UnaryOperator<Period> edit) {
        return site.store()
                .membership()
                .thenCompose(now -> site.store().put(ZoneConfigStore.DRAFT, edit.apply(now.period())))
                .thenCompose(x -> site.periods().commit(false));
    }

    /**
     * Runs the simulation until each zone's sync status shows an empty backlog. Only a status that was computed after
     * this call counts.
     */
    void untilCaughtUp() {
        Map<SimZone, Long> since = new HashMap<>();
        zones.forEach(zone -> since.put(zone, zone.gateways.getFirst().now().toEpochMilli()));
        until(
                "all zones have caught up",
                () -> zones.stream().allMatch(zone -> isCaughtUp(zone, since.getOrDefault(zone, 0L))));
    }

    private boolean isCaughtUp(SimZone zone, long sinceMs) {
        SyncStatus status = zone.site().status();
        long nowMs = zone.gateways.getFirst().now().toEpochMilli();
        return status != null
                && status.problems().isEmpty()
                && status.metadataMs() > sinceMs
                && status.metadataMs() <= nowMs
                && status.peers().size() == zones.size() - 1
                && status.peers().stream()
                        .allMatch(peer -> peer.problem().isEmpty()
                                && peer.periodProblem().isEmpty()
                                && peer.backlog().countedMs() > sinceMs
                                && peer.backlog().countedMs() <= nowMs
                                && peer.backlog().changes() == 0
                                && peer.backlog().uncompared() == 0);
    }

    /** Returns the transport of a gateway's current process. */
    ZoneTransport transport(SimZone.GatewayHost from) {
        long process = from.host.incarnation();
        return (endpoint, authorization, body, timeout) -> {
            SimZone.GatewayHost to = gateways()
                    .filter(gateway -> gateway.endpoint().equals(endpoint))
                    .findFirst()
                    .orElseThrow();
            CompletableFuture<ZoneTransport.Reply> reply = new CompletableFuture<>();
            SimZoneLink forth = link(from.zone(), to.zone());
            if (body.size() > forth.maxBodyBytes) {
                from.host.execute(() -> reply.complete(new ZoneTransport.Reply(413, Bytes.of("too large"))));
                return reply;
            }
            from.host.schedule(timeout, () -> {
                if (!reply.isDone()) {
                    reply.completeExceptionally(new IOException("no answer in time"));
                }
            });
            Consumer<ZoneTransport.Reply> respond =
                    answer -> link(to.zone(), from.zone()).send(answer.body(), back -> {
                        if (from.host.incarnation() == process) {
                            from.host.execute(() -> reply.complete(new ZoneTransport.Reply(answer.status(), back)));
                        }
                    });
            forth.send(body, arrived -> {
                if (forth.isRefused()) {
                    respond.accept(new ZoneTransport.Reply(503, Bytes.of("try again later")));
                } else {
                    inBackground(
                            "a call of another zone",
                            serve(to, authorization, arrived).thenAccept(respond));
                }
            });
            return reply;
        };
    }

    /** Observes background work that may fail because of injected faults. Any other failure fails the run. */
    void inBackground(String what, CompletableFuture<?> work) {
        simulation.whenDone(work, (x, error) -> {
            Throwable cause = error == null ? null : Futures.cause(error);
            if (cause != null && !(cause instanceof StoreException || cause instanceof S3Exception)) {
                throw new SimulationFailure(what + " fails with " + cause, cause);
            }
        });
    }

    private static CompletableFuture<ZoneTransport.Reply> serve(
            SimZone.GatewayHost gateway, String authorization, Bytes body) {
        MultisiteAgent site = gateway.site;
        if (site == null) {
            return completedFuture(new ZoneTransport.Reply(502, Bytes.of("the gateway is down")));
        }
        Headers headers = new Headers().set("authorization", authorization);
        Request request = new Request("POST", ZoneTransport.PATH, "", headers, ByteSource.of(body), "192.0.2.7", false);
        return site.handle(request)
                .thenCompose(response -> ByteAccumulator.all(response.body(), size -> {})
                        .thenApply(all -> new ZoneTransport.Reply(response.status(), all)));
    }
}

package io.spirula.simulator.zones;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.journal.PoolJournal;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.message.VersionReplacedException;
import io.spirula.rgw.packer.PackMaintenance;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.MultipartUploads;
import io.spirula.rgw.storage.ObjectListing;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.zone.Period;
import io.spirula.rgw.zone.RealmMembership;
import io.spirula.rgw.zone.SyncStatus;
import io.spirula.simulator.SimOsd;
import io.spirula.simulator.Simulation;
import io.spirula.simulator.SimulationFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * One random schedule for a realm. The first zone has objects before the others join. Then clients use all zones while
 * faults are injected. After they are healed, the run waits until the zones' status says that they have caught up, and
 * checks:
 *
 * <ul>
 *   <li>All zones have the same users, buckets, versions and bytes, and {@code sync verify} agrees.
 *   <li>No acknowledged version is lost, no version under a legal hold is deleted, and no deleted one comes back.
 *   <li>A write wins over all that its zone has seen, whatever the clocks say.
 *   <li>No blob is left that no version uses.
 *   <li>Full comparisons between two zones have had nothing to repair, unless the run has destroyed a log.
 * </ul>
 */
final class MultisiteSimulationRun {
    private final SimRealm realm;
    private final Simulation simulation;
    private final RandomGenerator random;
    private final MultisiteWorkload clients;
    private final SortedMap<String, Integer> counts = new TreeMap<>();
    private boolean isOver;

    private MultisiteSimulationRun(long seed, int zones, boolean onClusters) {
        simulation = new Simulation(seed);
        random = simulation.newRandom();
        realm = new SimRealm(simulation, zones, random.nextInt(1, 3), onClusters);
        clients = new MultisiteWorkload(simulation.newRandom());
    }

    /**
     * Runs the multisite simulation for one seed, and returns the counts of requests, faults and events by name.
     *
     * @throws SimulationFailure if a check fails
     */
    static SortedMap<String, Integer> of(long seed, int zones, boolean onClusters) {
        try {
            return new MultisiteSimulationRun(seed, zones, onClusters).run();
        } catch (StoreException | S3Exception e) {
            throw new SimulationFailure("a call of the healthy realm fails: " + e, e);
        }
    }

    private SortedMap<String, Integer> run() {
        GatewayStorageLayer first = realm.zones.getFirst().gateway();
        realm.await(MultisiteWorkload.createBuckets(first));
        for (int i = random.nextInt(60); i > 0; i--) {
            realm.await(request(first));
        }
        realm.found();
        realm.zones.forEach(
                zone -> zone.pageEntries = random.nextBoolean() ? Integer.MAX_VALUE : random.nextInt(5, 20));
        act();
        for (int i = random.nextInt(3, 14); i > 0; i--) {
            injectFault();
            simulation.runFor(Duration.ofMillis(random.nextInt(8_000)));
        }
        heal();
        check();
        checkLastWrites();
        checkLogs();
        if (realm.zones.getFirst().cluster != null) {
            counts.put(
                    "added shards",
                    realm.zones.stream().mapToInt(SimZone::addedShards).sum());
        }
        counts.put("events", (int) simulation.executedEvents());
        return counts;
    }

    private void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private CompletableFuture<Boolean> request(GatewayStorageLayer gateway) {
        return clients.act(gateway).handle((x, error) -> {
            Throwable cause = error == null ? null : Futures.cause(error);
            count(cause == null ? "requests" : "refused requests");
            if (cause != null
                    && !(cause instanceof StoreException
                            || cause instanceof S3Exception
                            || cause instanceof VersionReplacedException)) {
                simulation.fail(new SimulationFailure("a request fails with " + cause, cause));
            }
            return true;
        });
    }

    private void act() {
        realm.operator.schedule(
                Duration.ofMillis(random.nextInt(4) == 0 ? random.nextInt(600) : random.nextInt(8)), () -> {
                    if (!isOver) {
                        SimZone.GatewayHost host = any(any(realm.zones).gateways);
                        GatewayStorageLayer layer = host.site == null ? null : host.layer();
                        if (layer != null && random.nextInt(50) == 0) {
                            realm.inBackground(
                                    "a garbage collection",
                                    layer.storage().garbageCollector().collectKnown());
                        } else if (layer != null && layer.storage().backlog().isPresent() && random.nextInt(20) == 0) {
                            realm.inBackground(
                                    "packing",
                                    new PackMaintenance(layer.buckets(), layer.storage(), layer.ids()).runAllNow());
                        } else if (layer != null && random.nextBoolean()) {
                            realm.inBackground("a request", request(layer));
                        }
                        act();
                    }
                });
    }

    /** Runs the task that heals a fault after a random delay, unless all faults have been healed by then. */
    private void later(Runnable end) {
        realm.operator.schedule(Duration.ofMillis(random.nextInt(random.nextInt(3) == 0 ? 40_000 : 6_000)), () -> {
            if (!isOver) {
                end.run();
            }
        });
    }

    private void injectFault() {
        SimZone zone = any(realm.zones);
        SimZone.GatewayHost gateway = any(zone.gateways);
        SimZoneLink link = any(List.copyOf(realm.links.values()));
        String fault = any(List.of(
                "cut one way",
                "flapping",
                "slow link",
                "lossy link",
                "errors",
                "gone for days",
                "crash",
                "crash",
                "wrong clock",
                "full disk",
                "flaky store",
                "promotion",
                "lost log"));
        count(fault);
        switch (fault) {
            case "cut one way" -> link.isCut = true;
            case "flapping" -> flap(link, random.nextInt(4, 40));
            case "slow link" -> {
                link.bytesPerSecond = random.nextInt(20_000, 200_000);
                link.delay = Duration.ofMillis(random.nextInt(3_000));
            }
            case "lossy link" -> link.isLossy = true;
            case "errors" -> link.refusedPercent = random.nextInt(1, 101);
            case "gone for days" -> {
                realm.links.values().forEach(each -> each.isCut = true);
                simulation.runFor(Duration.ofSeconds(random.nextInt(5, 30)));
                Duration days = Duration.ofDays(random.nextInt(1, 60));
                realm.zones.forEach(each -> each.clockAhead = each.clockAhead.plus(days));
                realm.links.values().forEach(each -> later(each::heal));
            }
            case "crash" -> crash(gateway);
            case "wrong clock" -> zone.clockAhead = zone.clockAhead.plusSeconds(random.nextInt(-7200, 7200));
            case "full disk" -> {
                zone.isFull = true;
                later(() -> zone.isFull = false);
            }
            case "flaky store" -> makeStoreFlaky(zone);
            case "promotion" ->
                Optional.ofNullable(gateway.site)
                        .ifPresent(site -> realm.inBackground(
                                "a promotion", SimRealm.commit(site, group -> group.withMaster(zone.name))));
            default ->
                Optional.ofNullable(gateway.site)
                        .ifPresent(_ -> realm.inBackground("the loss of a log", loseLog(gateway.layer())));
        }
        later(link::heal);
    }

    private void flap(SimZoneLink link, int times) {
        link.isCut = times % 2 == 1 && !isOver;
        if (times > 0) {
            realm.operator.schedule(Duration.ofMillis(random.nextInt(700)), () -> flap(link, times - 1));
        }
    }

    private void crash(SimZone.GatewayHost gateway) {
        gateway.crash();
        later(() -> {
            if (!gateway.host.isUp()) {
                gateway.start();
            }
        });
    }

    private void makeStoreFlaky(SimZone zone) {
        zone.isFlaky = true;
        later(() -> zone.isFlaky = false);
        if (zone.cluster != null) {
            SimOsd osd = any(zone.cluster.osds());
            osd.crash();
            zone.cluster.later(Duration.ofMillis(random.nextInt(5_000)), osd::restart);
        }
    }

    /**
     * Removes the pending entries of a bucket's replication log, so that only a full comparison of the zones can
     * replicate those writes.
     */
    private static CompletableFuture<Void> loseLog(GatewayStorageLayer gateway) {
        return gateway.buckets().find("", MultisiteWorkload.VERSIONED).thenCompose(bucket -> {
            if (bucket == null) {
                return CompletableFuture.allOf();
            }
            Table table = gateway.store().table(bucket.table());
            return ScanPosition.start(TableSection.PENDING)
                    .scan(table, 1000)
                    .thenCompose(page -> AsyncLoop.each(
                            page.entries(),
                            entry -> table.commit(new RowCompareAndSet(entry.row())
                                    .remove(new CellAddress(TableSection.PENDING, entry.column())))));
        });
    }

    private void heal() {
        isOver = true;
        realm.links.values().forEach(SimZoneLink::heal);
        for (SimZone zone : realm.zones) {
            zone.isFull = false;
            zone.isFlaky = false;
            zone.gateways.stream().filter(gateway -> !gateway.host.isUp()).forEach(SimZone.GatewayHost::start);
        }
        realm.until("all gateways run", () -> realm.zones.stream().allMatch(SimZone::isServing));
        // Requests in progress end, and so do messages that were held up.
        simulation.runFor(Duration.ofSeconds(45));
        realm.until("all zones have one period", this::agree);
        if (counts.containsKey("lost log")) {
            realm.zones.forEach(zone -> zone.clockAhead = zone.clockAhead.plusDays(1));
            simulation.runFor(Duration.ofSeconds(30));
        }
        realm.untilCaughtUp();
        realm.until(
                "no deleted bucket waits for its rescue",
                () -> realm.zones.stream()
                        .allMatch(zone ->
                                realm.await(zone.gateway().buckets().orphans()).isEmpty()));
        realm.untilCaughtUp();
    }

    /**
     * Returns whether all zones have the same multisite period as the first zone. If two zones both became master,
     * their periods have diverged. This method then forces the diverged zone to pull the first zone's period.
     */
    private boolean agree() {
        SimZone.GatewayHost winner = realm.zones.getFirst().gateways.getFirst();
        Period period = winner.zone().site().membership().period();
        boolean same = true;
        for (SimZone zone : realm.zones) {
            RealmMembership membership = zone.site().membership();
            same &= membership.period().equals(period);
            if (!membership.period().equals(period)
                    && !membership.period().follows(period)
                    && !period.follows(membership.period())) {
                count("diverged periods");
                realm.await(zone.site().periods().pull(winner.endpoint(), membership.self(), true));
            }
        }
        return same;
    }

    private void check() {
        SimZone first = realm.zones.getFirst();
        realm.zones.forEach(this::collectGarbage);
        ZoneContents expected = ZoneContents.read(realm, first, clients);
        for (SimZone zone : realm.zones) {
            ZoneContents contents = zone == first ? expected : ZoneContents.read(realm, zone, clients);
            String difference = contents.difference(expected);
            require(difference.isEmpty(), "zones " + zone.name + " and a differ: " + difference);
            List<String> unused = new ArrayList<>(zone.blobs.keySet());
            unused.removeIf(PoolJournal::isPart);
            unused.removeAll(contents.blobs());
            require(unused.isEmpty(), "zone " + zone.name + " has blobs that no version uses: " + unused);
        }
        for (String id : clients.acknowledged) {
            require(
                    expected.ids().contains(id) || clients.doomed.contains(id),
                    "the acknowledged version " + id + " is lost");
        }
        clients.held.forEach(id ->
                require(expected.ids().contains(id), "the version " + id + " is lost in spite of its legal hold"));
        clients.deleted.forEach(id -> require(
                !expected.ids().contains(id) || clients.perhapsHeld.contains(id),
                "the deleted version " + id + " is back"));
        realm.await(first.gateway().buckets().each(bucket -> {
            if (bucket.document("rescued-from") != null) {
                count("rescued buckets");
            }
            return first.site()
                    .audit()
                    .verify(bucket, realm.zones.getLast().name)
                    .thenAccept(report -> require(report.differences() == 0, "sync verify finds " + report));
        }));
    }

    /**
     * Checks that the sync logs replicated every change, so that the periodic full comparisons of buckets had nothing
     * to repair. Such repairs would hide bugs in the logs. The check applies only to realms of two zones. With three, a
     * comparison may legitimately find a change that is still waiting in the third zone's log.
     */
    private void checkLogs() {
        long repaired = realm.zones.stream()
                .flatMap(zone -> requireNonNull(zone.site().status()).peers().stream())
                .mapToLong(SyncStatus.PeerZoneSyncStatus::repaired)
                .sum();
        require(
                repaired == 0 || realm.zones.size() > 2 || counts.containsKey("lost log"),
                "the logs have missed " + repaired + " versions");
    }

    private void collectGarbage(SimZone zone) {
        ObjectListing.Query all = new ObjectListing.Query(Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY, null, 1000);
        realm.await(zone.gateway().buckets().each(bucket -> {
            MultipartUploads uploads = zone.gateway().storage().objects(bucket).uploads();
            return uploads.list(all)
                    .thenCompose(page ->
                            AsyncLoop.each(page.uploads(), entry -> uploads.abort(entry.key(), entry.upload())));
        }));
        realm.await(zone.gateway().storage().garbageCollector().collect(true));
        realm.await(new PackMaintenance(
                        zone.gateway().buckets(),
                        zone.gateway().storage(),
                        zone.gateway().ids())
                .runAllNow());
    }

    private void checkLastWrites() {
        Map<Bytes, ObjectVersion> written = new LinkedHashMap<>();
        for (Bytes key : clients.keys()) {
            written.put(
                    key,
                    realm.await(clients.put(any(realm.zones).objects(MultisiteWorkload.PLAIN), key, clients.data(10))));
        }
        realm.untilCaughtUp();
        for (SimZone zone : realm.zones) {
            written.forEach((key, version) -> require(
                    version.equals(
                            realm.await(zone.objects(MultisiteWorkload.PLAIN).find(key, null))),
                    "the last write of " + key.utf8() + " is lost in zone " + zone.name));
        }
    }

    private static void require(boolean condition, String failure) {
        if (!condition) {
            throw new SimulationFailure(failure);
        }
    }
}

package io.spirula.simulator.zones;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.s3.S3ClientException;
import io.spirula.common.s3.S3Transport.Reply;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.replication.ReplicationConfiguration;
import io.spirula.rgw.replication.send.ReplicaVerifier;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.store.MemoryStore;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.xml.XmlElement;
import io.spirula.simulator.SeedRunner;
import io.spirula.simulator.Simulation;
import io.spirula.simulator.SimulationFailure;
import io.spirula.simulator.zones.ReplicationPlan.Rules;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One random schedule for the replication of a bucket to another S3 server. Clients change the bucket while faults are
 * injected. After the faults are healed, the run waits until the status says that the target is current, and lets
 * {@link ReplicaChecker} compare both sides. Then it damages the target, or restores or empties the source.
 */
public final class BucketReplicationRun {
    /** The time after which the gateways repeat the first comparison. */
    private static final Duration SECOND_COMPARISON = Duration.ofMinutes(11);

    private final Simulation simulation;
    private final RandomGenerator random;
    private final ReplicationPlan plan;
    private final SimRealm realm;
    private final ReplicatedWorkload clients;
    private final Map<String, KeyLedger> ledgers;
    private final SimTarget target;
    private final ReplicationSource source;
    private final SortedSet<String> faults = new TreeSet<>();

    /** Whether clients also write to the second zone, whose versions may sort below those that have been sent. */
    private final boolean writesEverywhere;

    private Rules rules;
    private String bucketTable = "";

    /** An older copy of the source's store. */
    private @Nullable MemoryStore backup;

    private boolean hasRacedWithRules;
    private boolean isPaused;
    private boolean isOver;

    private BucketReplicationRun(long seed, int zones, boolean onCluster) {
        simulation = new Simulation(seed);
        random = simulation.newRandom();
        plan = ReplicationPlan.draw(random);
        realm = new SimRealm(simulation, zones, random.nextInt(1, 4), onCluster);
        SimZone first = realm.zones.getFirst();
        first.isLocal = zones == 1 && !onCluster && first.gateways.size() == 1 && random.nextBoolean();
        clients = new ReplicatedWorkload(simulation, plan);
        ledgers = clients.ledgers;
        target = new SimTarget(realm, plan, ledgers);
        source = new ReplicationSource(realm, target);
        writesEverywhere = zones > 1 && random.nextBoolean();
        rules = plan.rules().disabled();
    }

    /** Runs {@code simulate replication [--zones 1|2] [--store memory|cluster]}. Returns 1 if a seed has failed. */
    public static int run(List<String> words) {
        SeedRunner seeds = SeedRunner.parse(words, "--quiet");
        boolean quiet = seeds.options().remove("--quiet") != null;
        int zones = seeds.take("--zones", 1);
        String store = requireNonNullElse(seeds.options().remove("--store"), "memory");
        seeds.refuseOthers();
        if (zones < 1 || zones > 2 || !store.matches("memory|cluster")) {
            throw new IllegalArgumentException("the options are --zones 1|2 and --store memory|cluster");
        }
        SeedRunner.Result result = seeds.run(
                seed -> {
                    String summary = of(seed, zones, store.equals("cluster"));
                    return quiet ? "" : summary;
                },
                seed -> "replay: it/simulator/simulate replication --zones " + zones + " --store " + store + " --seed "
                        + seed);
        System.out.println(result.explored() + " runs, failed: " + result.failed());
        return result.exitCode();
    }

    /**
     * Runs one seed, and returns its summary.
     *
     * @throws SimulationFailure if a check fails
     */
    static String of(long seed, int zones, boolean onCluster) {
        try {
            return new BucketReplicationRun(seed, zones, onCluster).run();
        } catch (StoreException | S3Exception | S3ClientException e) {
            throw new SimulationFailure("a call of a healthy server fails: " + e, e);
        }
    }

    private String run() {
        prepare();
        act();
        for (int i = random.nextInt(3, 12); i > 0; i--) {
            injectFault();
            simulation.runFor(Duration.ofMillis(random.nextInt(10_000)));
        }
        heal();
        checkBesideBlockedKeys();
        List<ReplicaChecker> keys = check();
        if (backup != null) {
            checkRestore(keys, backup);
        } else if (random.nextInt(4) == 0 && realm.zones.size() == 1 && source.master.cluster == null) {
            checkEmptySource(keys);
        } else {
            checkVerificationOfDamage(keys);
            checkRemovalOfRules();
        }
        return simulation.summary(clients.requests + " requests, " + faults);
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private void note(String event) {
        ledgers.values().forEach(ledger -> ledger.note("== " + event));
    }

    /** Creates the objects that exist before the rules do. */
    private void prepare() {
        source.install(plan);
        bucketTable = source.master.bucket(ReplicationSource.BUCKET).table();
        if (plan.imports()) {
            fillTarget();
        }
        for (int i = random.nextBoolean() ? 0 : random.nextInt(20); i > 0; i--) {
            clients.act(source.client(), source.master.gateways.getFirst().host);
            simulation.runUntil(clients::isIdle, Duration.ofMinutes(1));
        }
        for (KeyLedger ledger : ledgers.values()) {
            ledger.existing.addAll(realm.await(source.client().versions(ledger.key, false)));
            ledger.mayKeepRemoved = plan.imports() && ledger.hasRemovals;
        }
        if (realm.zones.size() > 1) {
            realm.found();
            realm.untilCaughtUp();
        }
        simulation.runFor(Duration.ofSeconds(1));
        // An imported version counts as a new one if the target's clock has given it a time in the future.
        Instant now = realm.operator.now();
        ledgers.values()
                .forEach(ledger ->
                        ledger.existing.removeIf(version -> version.modified().isAfter(now)));
        clients.beforeRemoval = ledger -> ledger.mayKeepRemoved |= !replicatesRemovals(ledger);
        setRules(plan.rules());
        source.master.pageEntries = random.nextBoolean() ? Integer.MAX_VALUE : random.nextInt(3, 20);
    }

    private void fillTarget() {
        for (KeyLedger ledger : ledgers.values()) {
            int count = ledger.key.equals(ReplicatedWorkload.SECRET_KEY) ? 0 : random.nextInt(4);
            for (int i = 0; i < (plan.versioning() == Versioning.OFF ? Math.min(1, count) : count); i++) {
                boolean isMarker = i > 0 && random.nextInt(3) == 0;
                String label = isMarker ? "marker" : "imported";
                ledger.writes.add(new KeyLedger.Write(label, false));
                realm.await(
                        isMarker
                                ? target.client().send("DELETE", ledger.key)
                                : target.client()
                                        .send(
                                                "PUT",
                                                ledger.key,
                                                Bytes.of("old " + random.nextInt(2)),
                                                Map.of(BucketClient.LABEL, label, "content-type", "text/plain")));
                simulation.runFor(Duration.ofMillis(random.nextInt(1, 3000)));
            }
            source.importKey(ledger.key, plan.versioning() == Versioning.OFF);
        }
        simulation.runFor(Duration.ofSeconds(5));
    }

    private boolean replicatesRemovals(KeyLedger ledger) {
        return rules.covers(ledger.key) && (clients.versioning == Versioning.OFF ? rules.markers() : rules.deletions());
    }

    private void setRules(Rules next) {
        note(next.toString());
        target.mayGetMarkers |= next.markers();
        target.mayGetDeletions |= next.deletions();
        change(next, client -> client.put("?replication", next.toXml(SimTarget.NAME, SimTarget.BUCKET)));
    }

    /** Changes the rules. Requests that are in flight meanwhile may meet the old or the new ones. */
    private void change(Rules next, Function<BucketClient, CompletableFuture<Reply>> request) {
        boolean isFirst = clients.requests == 0 || faults.isEmpty();
        hasRacedWithRules |= !clients.isIdle() || realm.zones.size() > 1 && !isFirst;
        isPaused = true;
        source.insist(request);
        isPaused = false;
        Rules before = rules;
        rules = next;
        for (KeyLedger ledger : ledgers.values()) {
            ledger.mayKeepRemoved |= !isFirst && ledger.hasRemovals && !replicatesRemovals(ledger);
            ledger.maySelectLate |=
                    !isFirst && (before.needsTag() || !before.markers() || next.needsTag() || !next.markers());
        }
    }

    private void act() {
        int most = random.nextInt(3) == 0 ? 3_000 : 150;
        realm.operator.schedule(Duration.ofMillis(random.nextInt(most)), () -> {
            SimZone.GatewayHost gateway = any((writesEverywhere ? any(realm.zones) : source.master).gateways);
            if (isOver) {
                return;
            } else if (gateway.site != null && !gateway.host.isStalled() && !isPaused) {
                clients.act(source.client(gateway), gateway.host);
            }
            act();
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

    private void during(Consumer<Boolean> fault) {
        fault.accept(true);
        later(() -> fault.accept(false));
    }

    private void injectFault() {
        List<String> kinds = new ArrayList<>(List.of(
                "lossy",
                "lossy",
                "lossy",
                "lossy",
                "crash",
                "crash",
                "pause",
                "cut",
                "down",
                "full",
                "refusal",
                "refused key",
                "flaky store",
                "resync"));
        if (random.nextInt(3) == 0) {
            kinds.add("wipe");
        }
        if (plan.changesRules()) {
            kinds.addAll(List.of("other rules", "other rules", "disabled rules", "no rules"));
        }
        if (plan.isTargetVersioned() && !plan.hasLocks()) {
            kinds.add("versioning");
        }
        if (realm.zones.size() == 1 && source.master.cluster == null) {
            kinds.add("backup");
        }
        String kind = any(kinds);
        SimZone zone = any(realm.zones);
        SimZone.GatewayHost gateway = any(zone.gateways);
        faults.add(kind);
        note(kind + (kind.matches("crash|pause") ? " of " + gateway.host : ""));
        switch (kind) {
            case "lossy" -> target.isLossy = true;
            case "crash" -> afterRequest(gateway, () -> crash(gateway));
            case "pause" -> afterRequest(gateway, () -> gateway.host.stall(Duration.ofMillis(random.nextInt(45_000))));
            case "cut" -> during(isOn -> target.isCut = isOn);
            case "down" -> during(isOn -> target.isDown = isOn);
            case "full" -> during(isOn -> target.isFull = isOn);
            case "refusal" -> during(isOn -> target.refusesAll = isOn);
            case "refused key" -> target.refusedKey = any(ReplicatedWorkload.KEYS);
            case "flaky store" -> during(isOn -> zone.isFlaky = isOn);
            case "resync" ->
                Optional.ofNullable(gateway.site)
                        .ifPresent(_ -> realm.inBackground("a resync", source.resync(gateway.layer())));
            case "wipe" -> wipe();
            case "other rules" -> setRules(Rules.draw(random, false));
            case "disabled rules" -> setRules(rules.disabled());
            case "no rules" -> change(rules.disabled(), client -> client.send("DELETE", "?replication"));
            case "versioning" -> switchVersioning();
            default -> backUp();
        }
    }

    private void backUp() {
        backup = source.master.memory.copy();
        Instant now = realm.operator.now();
        ledgers.values().forEach(ledger -> ledger.backupTime = now);
        Table index = backup.table(bucketTable);
        List<Table.Entry> marks = realm.await(
                        ScanPosition.start(TableSection.PENDING).scan(index, 1000))
                .entries();
        ledgers.values()
                .forEach(ledger -> ledger.hasRemovalsInBackup = ledger.hasRemovals
                        && marks.stream().anyMatch(mark -> mark.row().utf8().equals(ledger.key)));
    }

    /** Runs a fault when a gateway next writes to the target, or after a while if it does not. */
    private void afterRequest(SimZone.GatewayHost gateway, Runnable fault) {
        int writes = target.writes;
        simulation.runUntil(() -> target.writes > writes, Duration.ofSeconds(3));
        simulation.runFor(Duration.ofMillis(random.nextInt(40)));
        note(gateway.host + " stops");
        fault.run();
    }

    private void crash(SimZone.GatewayHost gateway) {
        gateway.crash();
        later(() -> {
            if (!gateway.host.isUp()) {
                gateway.start();
            }
        });
    }

    /** Replaces the target by an empty one, which takes longer than any request. */
    private void wipe() {
        isPaused = true;
        long endNanos = simulation.nowNanos() + Duration.ofSeconds(35).toNanos();
        simulation.runUntil(() -> (target.isDown = true) && simulation.nowNanos() > endNanos, Duration.ofSeconds(35));
        target.wipe();
        note("the target is empty");
        target.isDown = false;
        isPaused = false;
    }

    private void switchVersioning() {
        Versioning next = clients.versioning == Versioning.ENABLED ? Versioning.SUSPENDED : Versioning.ENABLED;
        // The target has kept the replaced objects of a bucket without versions.
        boolean wasOff = clients.versioning == Versioning.OFF;
        isPaused = true;
        source.insist(client -> client.setVersioning(next));
        if (realm.zones.size() > 1) {
            simulation.runFor(Duration.ofSeconds(10));
        }
        isPaused = false;
        clients.versioning = next;
        ledgers.values().forEach(ledger -> ledger.mayKeepRemoved |= wasOff && ledger.hasRemovals);
        note(next.toString());
    }

    private void heal() {
        if (!rules.isEnabled()) {
            setRules(Rules.draw(random, false));
        }
        isOver = true;
        for (SimZone zone : realm.zones) {
            zone.isFlaky = false;
            zone.gateways.stream().filter(gateway -> !gateway.host.isUp()).forEach(SimZone.GatewayHost::start);
        }
        realm.until(
                "all gateways are idle",
                () -> clients.isIdle()
                        && realm.zones.stream()
                                .flatMap(zone -> zone.gateways.stream())
                                .allMatch(gateway -> gateway.site != null && !gateway.host.isStalled()));
        if (realm.zones.size() > 1) {
            realm.untilCaughtUp();
            if (random.nextBoolean()) {
                failOver();
            }
        }
        note("all faults end");
        target.heal();
        simulation.runFor(Duration.ofSeconds(10));
        if (faults.contains("wipe")) {
            realm.await(source.resync(source.master.gateway()));
        }
        for (KeyLedger ledger : ledgers.values()) {
            ledger.maySelectLate |= rules.needsTag() && ledger.hasTagEdits || writesEverywhere;
            ledger.mayLackNewest |= writesEverywhere;
            ledger.hasLostRecords = faults.contains("no rules") || faults.contains("failover");
        }
    }

    /** Makes the second zone the sender. The deletions that the first one has not sent are lost. */
    private void failOver() {
        faults.add("failover");
        note("failover");
        SimZone next = realm.zones.getLast();
        realm.await(SimRealm.commit(next.site(), group -> group.withMaster(next.name)));
        source.master = next;
        ledgers.values().forEach(ledger -> ledger.mayKeepRemoved |= ledger.hasRemovals);
    }

    /** Checks that the keys which the target cannot take hold up no other. */
    private void checkBesideBlockedKeys() {
        Set<String> blocked = new TreeSet<>(List.of(target.refusedKey));
        if (!plan.protectsSecrets()) {
            blocked.add(ReplicatedWorkload.SECRET_KEY);
        }
        blocked.remove("");
        source.awaitStatus(blocked, ledgers);
        if (hasRacedWithRules) { // A write that began under the old rules has left no mark.
            note("time passes");
            realm.zones.forEach(zone -> zone.clockAhead = zone.clockAhead.plus(SECOND_COMPARISON));
            target.host.setClockSkew(
                    Duration.between(realm.operator.now(), target.host.now()).plus(SECOND_COMPARISON));
            simulation.runFor(Duration.ofMinutes(1));
            source.awaitStatus(blocked, ledgers);
        }
        look(ReplicatedWorkload.SECRET_KEY).checkEncryption();
        if (!blocked.isEmpty()) {
            ledgers.keySet().stream()
                    .filter(key -> !blocked.contains(key))
                    .forEach(key -> look(key).check());
            note("the target takes all keys");
            target.refusedKey = "";
            target.allowsPlaintext = !plan.protectsSecrets();
            source.storeTarget();
            source.awaitStatus(Set.of(), ledgers);
        }
    }

    private ReplicaChecker look(String key) {
        return new ReplicaChecker(
                plan,
                rules,
                clients.versioning,
                requireNonNull(ledgers.get(key)),
                realm.await(ObservedVersion.readAll(source.client(), key)),
                realm.await(ObservedVersion.readAll(target.client(), key)));
    }

    private List<ReplicaChecker> check() {
        List<ReplicaChecker> keys = ledgers.keySet().stream().map(this::look).toList();
        keys.forEach(ReplicaChecker::check);
        if (plan.protectsSecrets()) {
            keys.forEach(ReplicaChecker::checkEncryption);
        }
        List<ReplicaVerifier.Finding> findings = source.verify(any(List.of(ReplicaVerifier.Depth.values())));
        keys.forEach(key -> key.checkFindings(findings));
        if (!faults.contains("no rules")) { // Without rules, a deletion leaves no mark.
            source.checkRecords(ledgers, rules);
        }
        // An upload whose id has not reached a record stays empty. Lost records leave any upload behind.
        for (XmlElement upload : XmlElement.parse(
                        realm.await(target.client().send("GET", "?uploads")).body(), "ListMultipartUploadsResult")
                .all("Upload")) {
            requireNonNull(ledgers.get(upload.required("Key")))
                    .require(
                            faults.contains("no rules")
                                    || faults.contains("failover")
                                    || !target.usedUploads.contains(upload.required("UploadId")),
                            () -> "has an abandoned upload with data: " + KeyLedger.brief(upload.required("UploadId")));
        }
        return keys;
    }

    private void checkRestore(List<ReplicaChecker> before, MemoryStore older) {
        note("the source is restored");
        source.restartOn(older);
        if (source.master.bucket(ReplicationSource.BUCKET).document(ReplicationConfiguration.DOCUMENT) == null) {
            setRules(rules);
        }
        if (random.nextBoolean()) {
            realm.await(source.resync(source.master.gateway()));
        }
        simulation.runFor(Duration.ofSeconds(90));
        Duration skew = Duration.between(source.client().clock().now(), target.host.now());
        before.forEach(key -> look(key.ledger().key).checkNothingLost(key.target(), skew));
    }

    private void checkEmptySource(List<ReplicaChecker> before) {
        note("the source is emptied");
        source.restartOn(new MemoryStore());
        source.install(plan);
        setRules(rules);
        source.awaitStatus(Set.of(), ledgers);
        for (ReplicaChecker key : before) {
            key.ledger()
                    .require(
                            look(key.ledger().key).target().equals(key.target()),
                            () -> "is changed by an empty source");
        }
    }

    /** Deletes, replaces or tags a copy behind the source's back, which the verification must notice. */
    private void checkVerificationOfDamage(List<ReplicaChecker> keys) {
        ReplicaChecker key = any(keys);
        if (key.target().isEmpty() || key.target().size() != key.required().size()) {
            return;
        }
        ObservedVersion copy = any(key.target());
        String name = key.ledger().key;
        String version = name + "?versionId=" + copy.listed().id();
        int kind = copy.listed().isMarker() ? 0 : random.nextInt(plan.isTargetVersioned() ? 2 : 3);
        Reply damage = realm.await(
                switch (kind) {
                    case 0 -> target.client().send("DELETE", version);
                    case 1 ->
                        target.client()
                                .put(
                                        version + "&tagging",
                                        "<Tagging><TagSet><Tag><Key>damage</Key><Value>yes</Value></Tag></TagSet></Tagging>");
                    default -> target.client().put(name, "damage");
                });
        List<ReplicaVerifier.Finding> findings =
                source.verify(kind == 1 ? ReplicaVerifier.Depth.METADATA : ReplicaVerifier.Depth.LISTING);
        key.ledger()
                .require(
                        damage.status() == 403 // The copy is locked.
                                || findings.stream()
                                        .anyMatch(finding -> finding.key().equals(name)
                                                && finding.kind() != ReplicaVerifier.Kind.EXTRA),
                        () -> "has damage of kind " + kind + " that the verification misses: " + findings);
    }

    private void checkRemovalOfRules() {
        source.insist(client -> client.send("DELETE", "?replication"));
        realm.until("the records are gone", () -> {
            simulation.runFor(Duration.ofSeconds(3));
            return source.rows(TableSection.COPY).isEmpty()
                    && source.master.bucket(ReplicationSource.BUCKET).document(ReplicationConfiguration.SINCE) == null;
        });
    }
}

package io.spirula.simulator.buckets;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.journal.PoolJournal;
import io.spirula.rgw.packer.PackSettings;
import io.spirula.rgw.repair.BucketIndexRepair;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.DoubtfulObject;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.rados.RadosStoreSettings;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.simulator.SeedRunner;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.Simulation;
import io.spirula.simulator.SimulationFailure;
import io.spirula.simulator.buckets.KeyHistory.Version;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One seed of {@code simulate buckets}: two or three gateways serve two buckets for some days, while shards of their
 * indexes split, are lost or become old. An operator repairs them. {@link KeyHistory} checks the replies and the
 * rebuilds. At the end, all versions must have their data, and the pools must have nothing else.
 */
public final class BucketStorageRun {
    private static final Duration PATIENCE = Duration.ofDays(3);
    private static final String OWNER = "owner";

    private final Simulation simulation;
    private final RandomGenerator random;
    private final MemoryPools pools = new MemoryPools();
    private final GatewayProcess.Site site;
    private final BucketWorkload work;
    private final List<Bucket> buckets = new ArrayList<>();
    private final List<GatewayProcess> gateways = new ArrayList<>();

    /** A process without faults. */
    private final GatewayProcess checker;

    /** Copies of the shards from an earlier time. */
    private final Map<Bytes, MemoryPools.Shard> backup = new TreeMap<>();

    private int callsPerFault;
    private int processes;
    private int requestsLeft;

    private BucketStorageRun(long seed) {
        simulation = new Simulation(seed);
        random = simulation.newRandom();
        site = new GatewayProcess.Site(
                pools,
                new SimHost(simulation, "pools"),
                random,
                RadosStoreSettings.DEFAULT.withShardBytes(3072L << random.nextInt(4)),
                new PackSettings(
                        4096 << random.nextInt(4),
                        Duration.ofMillis(random.nextInt(5_000)),
                        1 << 20,
                        Duration.ofHours(1),
                        Duration.ofSeconds(random.nextInt(5, 60))),
                Duration.ofSeconds(1L << 2 * random.nextInt(6)),
                new TreeMap<>());
        work = new BucketWorkload(site);
        checker = await("the start", new GatewayProcess(site, "checker").open());
    }

    /** Runs the program with the options of {@link SeedRunner}. Returns the exit code: 1 if a seed failed. */
    public static int run(List<String> words) {
        SeedRunner seeds = SeedRunner.parse(words, "--quiet");
        boolean quiet = seeds.options().remove("--quiet") != null;
        seeds.refuseOthers();
        Map<String, Long> totals = new ConcurrentSkipListMap<>();
        SeedRunner.Result result = seeds.run(
                seed -> {
                    BucketStorageRun run = new BucketStorageRun(seed);
                    String summary = run.simulate();
                    run.site.counts().forEach((name, times) -> totals.merge(name, (long) times, Long::sum));
                    return quiet ? "" : summary;
                },
                seed -> "replay: it/simulator/simulate buckets --seed " + seed);
        System.out.println(result.explored() + " runs, " + totals + ", failed: " + result.failed());
        return result.exitCode();
    }

    /** Runs one seed, and returns its summary. Throws {@link SimulationFailure} if a check fails. */
    public static String of(long seed) {
        return new BucketStorageRun(seed).simulate();
    }

    private <T> T await(String what, CompletableFuture<T> future) {
        try {
            return simulation.await(future, PATIENCE);
        } catch (RuntimeException e) {
            throw e instanceof SimulationFailure ? e : new SimulationFailure(what + " fails: " + e, e);
        }
    }

    private String simulate() {
        await("the start", checker.layer().users().replace(null, new User(OWNER, OWNER)));
        for (String name : List.of("one", "two")) {
            Versioning versioning = List.of(Versioning.OFF, Versioning.OFF, Versioning.ENABLED, Versioning.SUSPENDED)
                    .get(random.nextInt(4));
            Bucket draft = new Bucket("", name, "", OWNER, Instant.EPOCH, versioning, false, Bytes.EMPTY, Map.of());
            buckets.add(Objects.requireNonNull(
                    await("the start", checker.layer().buckets().create(draft))));
            IntStream.range(0, random.nextInt(1, 6))
                    .forEach(i -> work.histories.add(new KeyHistory(simulation, buckets.getLast(), "key" + i)));
        }
        callsPerFault = 25 << random.nextInt(5);
        IntStream.range(0, random.nextInt(2, 4)).forEach(_ -> startGateway());
        boolean losesShards = random.nextInt(4) > 0;
        for (int rounds = random.nextInt(2, 5); rounds > 0; rounds--) {
            sendRequests(random.nextInt(15, 50));
            int leftAtBackup = random.nextInt(requestsLeft);
            simulation.runUntil(() -> requestsLeft <= leftAtBackup, PATIENCE);
            if (losesShards && random.nextBoolean()) {
                for (int i = random.nextInt(12); i > 0; i--) {
                    anyGateway().ifPresent(work::act);
                    simulation.runFor(site.upTo(Duration.ofMillis(200)));
                }
                maintainAll();
                damageAndRepair(buckets.get(random.nextInt(buckets.size())));
            }
            backup.clear();
            pools.shards.forEach(
                    (name, shard) -> backup.put(name, new MemoryPools.Shard(new TreeMap<>(shard.omap()), 0)));
            simulation.runUntil(() -> requestsLeft == 0, PATIENCE);
            Duration pause = random.nextInt(3) == 0 ? Duration.ofHours(14) : site.upTo(Duration.ofMinutes(4));
            for (int i = 0; i < 3; i++) {
                simulation.runFor(pause);
                anyGateway().ifPresent(work::maintain);
            }
        }
        callsPerFault = 0;
        gateways.forEach(gateway -> gateway.callsPerFault = 0);
        simulation.runFor(GatewayProcess.LONGEST_STALL.multipliedBy(3));
        new FinalCheck(site, work, checker, buckets).run();
        return simulation.summary(site.counts().toString());
    }

    private void startGateway() {
        GatewayProcess process = new GatewayProcess(site, "rgw." + processes++);
        simulation.expect("the start of a gateway", process.open(), _ -> {
            process.callsPerFault = callsPerFault;
            process.mayStallForADay = random.nextInt(3) == 0;
            gateways.add(process);
            if (random.nextBoolean()) {
                work.startSlowUpload(process);
            }
        });
        simulation.whenDone(process.crashed, (_, _) -> {
            gateways.remove(process);
            site.poolHost().schedule(site.upTo(Duration.ofSeconds(10)), this::startGateway);
        });
    }

    private Optional<GatewayProcess> anyGateway() {
        List<GatewayProcess> running =
                gateways.stream().filter(gateway -> !gateway.host.isStalled()).toList();
        return running.isEmpty() ? Optional.empty() : Optional.of(running.get(random.nextInt(running.size())));
    }

    /** Sends requests one after the other, without waiting for replies. */
    private void sendRequests(int count) {
        requestsLeft = count;
        if (count > 0) {
            site.poolHost().schedule(site.upTo(Duration.ofSeconds(anyGateway().isPresent() ? 3 : 100)), () -> {
                work.noteJournaled();
                anyGateway().ifPresent(work::act);
                anyGateway().filter(_ -> random.nextInt(6) == 0).ifPresent(work::maintain);
                sendRequests(count - 1);
            });
        }
    }

    /** Starts periodic work on each gateway. The work may be in progress at the next step. */
    private void maintainAll() {
        List.copyOf(gateways).stream()
                .filter(gateway -> !gateway.host.isStalled())
                .forEach(work::maintain);
        simulation.runFor(site.upTo(Duration.ofSeconds(2)));
    }

    private void damageAndRepair(Bucket bucket) {
        List<Bytes> shards = pools.shardsOf(bucket.table());
        Bytes chosen = shards.get(random.nextInt(shards.size()));
        MemoryPools.Shard old = backup.get(chosen);
        List<KeyHistory> histories = work.histories.stream()
                .filter(history -> history.bucket.equals(bucket))
                .toList();
        site.counts().merge("shards at a damage", shards.size(), Integer::sum);
        work.nextEpoch();
        if (old != null
                && random.nextInt(3) == 0
                && old.state()
                        .equals(Objects.requireNonNull(pools.shards.get(chosen)).state())) {
            site.count("old shards");
            Set<Bytes> marked = old
                    .omap()
                    .subMap(
                            OmapKeys.before(TableSection.PACK_NOTE.code(), Bytes.EMPTY, Bytes.EMPTY),
                            OmapKeys.endOf(TableSection.PACK_NOTE))
                    .keySet()
                    .stream()
                    .map(OmapKeys::row)
                    .collect(Collectors.toSet());
            pools.put(chosen, old.omap());
            work.forcedCollections.removeIf(CompletableFuture::isDone);
            histories.forEach(KeyHistory::damage);
            maintainAll();
            // The comparison leaves the uploads of the last minute alone.
            simulation.runFor(site.upTo(Duration.ofSeconds(20)).plusMinutes(1));
            repair(bucket, repair -> repair.rebuild(false).thenCompose(_ -> repair.compareWithData()));
            if (!work.forcedCollections.isEmpty()) {
                histories.forEach(KeyHistory::forgetRecords);
            }
            histories.forEach(history -> checkComparison(history, marked.contains(history.key)));
        } else {
            site.count("lost shards");
            boolean lacksJournal = pools.pieces.keySet().stream()
                    .noneMatch(name -> PoolJournal.isPart(name) && name.contains(bucket.id()));
            histories.forEach(history -> history.lacksJournal = lacksJournal);
            shards.stream()
                    .filter(name -> name.equals(chosen) || random.nextInt(3) == 0)
                    .forEach(pools.shards::remove);
            simulation.runFor(site.upTo(Duration.ofSeconds(20)).plusSeconds(1));
            List<StoreRepair.DamagedRange> ranges =
                    await("the search for damage", checker.repair(bucket).findDamage());
            List<KeyHistory> lost = histories.stream()
                    .filter(history -> ranges.stream().anyMatch(range -> range.contains(history.key)))
                    .toList();
            lost.forEach(KeyHistory::damage);
            repair(bucket, repair -> repair.rebuild(false));
            lost.forEach(this::checkRebuild);
        }
        work.nextEpoch();
    }

    /** Runs the operator's command until it succeeds. Its first process may crash, stall and lose replies. */
    private void repair(Bucket bucket, Function<BucketIndexRepair, CompletableFuture<?>> command) {
        for (int attempt = 0; ; attempt++) {
            GatewayProcess tool = await("the start of a tool", new GatewayProcess(site, "admin").open());
            tool.callsPerFault = attempt == 0 ? 2 * callsPerFault : 0;
            CompletableFuture<Void> done = command.apply(tool.repair(bucket))
                    .thenCompose(_ -> tool.repair(bucket).recount());
            work.run(done);
            simulation.runUntil(() -> done.isDone() || tool.crashed.isDone(), PATIENCE);
            tool.crash();
            if (done.isDone() && (attempt == 3 || !done.isCompletedExceptionally()) || attempt > 3) {
                await("the repair of bucket " + bucket.name(), done);
                return;
            }
            site.count("interrupted repairs");
            simulation.runFor(GatewayProcess.LATEST);
        }
    }

    private List<DoubtfulObject> doubts(KeyHistory history) {
        List<DoubtfulObject> doubts = new ArrayList<>();
        await(
                "the list of doubts",
                checker.repair(history.bucket)
                        .eachDoubtful(history.key, doubt -> CompletableFuture.completedFuture(doubts.add(doubt))));
        doubts.forEach(
                doubt -> history.note("doubtful: " + doubt.reason() + " " + doubt.name() + " " + writerOf(doubt)));
        return doubts;
    }

    private static String writerOf(DoubtfulObject doubt) {
        return doubt.recorded() == null ? "" : doubt.recorded().version().owner();
    }

    private List<ObjectVersion> versions(KeyHistory history) {
        return await("a listing", FinalCheck.versions(checker, history));
    }

    private void checkRebuild(KeyHistory history) {
        List<DoubtfulObject> doubts = doubts(history);
        List<ObjectVersion> stored = versions(history);
        List<Version> found = stored.stream().map(Version::of).toList();
        var restorable = history.restorable(
                doubts.stream().map(BucketStorageRun::writerOf).collect(Collectors.toSet()));
        if (found.stream()
                                .map(Version::name)
                                .filter(restorable::containsKey)
                                .distinct()
                                .count()
                        < found.size()
                || !restorable.entrySet().stream()
                        .allMatch(states -> states.getValue().contains(KeyHistory.find(found, states.getKey())))) {
            throw history.failure("the rebuild leaves " + found + " instead of " + restorable);
        }
        history.restart(stored, restorable, doubts);
        doubts.forEach(doubt ->
                await("the deletion of a doubt", checker.repair(history.bucket).delete(doubt)));
    }

    /**
     * An older shard may differ in any way, but the comparison must report each key whose versions are not the right
     * ones.
     */
    private void checkComparison(KeyHistory history, boolean hadJustChanged) {
        List<DoubtfulObject> doubts = doubts(history);
        List<Version> found = versions(history).stream().map(Version::of).toList();
        var restorable = history.restorable(Set.of());
        restorable.forEach((name, states) -> {
            Optional<String> writer = KeyHistory.find(found, name).map(Version::writer);
            if (doubts.isEmpty()
                    && !hadJustChanged
                    && !history.isChanging()
                    && states.stream()
                            .noneMatch(state -> state.map(Version::writer).equals(writer))) {
                throw history.failure("the comparison does not report " + found + " instead of " + restorable);
            }
        });
        BucketIndexRepair repair = checker.repair(history.bucket);
        BucketObjects objects = checker.layer().storage().objects(history.bucket);
        doubts.stream()
                .filter(doubt -> doubt.reason() == DoubtfulObject.Reason.DELETION_UNDONE)
                .forEach(doubt -> await("a deletion", objects.delete(history.key, doubt.versionId(), OWNER, _ -> {})));
        for (DoubtfulObject doubt : doubts) {
            // An upload that has lost a race has recorded another id, and an operator does not restore it twice.
            boolean isDuplicate = versions(history).stream()
                    .anyMatch(version -> version.owner().equals(writerOf(doubt))
                            && !version.id().equals(doubt.versionId()));
            await(
                    "the end of a doubt",
                    (isDuplicate ? CompletableFuture.completedFuture(false) : repair.restore(doubt))
                            .thenCompose(_ -> repair.delete(doubt)));
        }
        List<ObjectVersion> stored = versions(history);
        await("the journal", checker.layer().storage().drainBacklog());
        stored.forEach(version -> restorable
                .computeIfAbsent(Version.of(version).name(), _ -> new LinkedHashSet<>())
                .add(Optional.empty()));
        history.restart(stored, restorable, doubts);
    }
}

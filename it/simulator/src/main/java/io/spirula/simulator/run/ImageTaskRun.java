package io.spirula.simulator.run;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.ObjectCursor;
import io.spirula.librados.Rados;
import io.spirula.librados.Watch;
import io.spirula.simulator.MonCommandJson;
import io.spirula.simulator.SeedRunner;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.SimMonitor;
import io.spirula.simulator.Simulation;
import io.spirula.simulator.SimulationFailure;
import io.spirula.simulator.nemesis.FaultContext;
import io.spirula.simulator.nemesis.Nemesis;
import io.spirula.simulator.nemesis.NemesisCatalog;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * One simulated run of the manager's work on rbd images. Faults interrupt its removals, and managers replace each
 * other. An image that has its name or is open must stay whole, and every accepted task must remove all of its image
 * and nothing else. A schedule must take mirror snapshots again after the faults.
 */
public final class ImageTaskRun {
    static final String POOL = "images";

    private static final int REMOVALS = 5;
    private static final Duration TIMEOUT = Duration.ofMinutes(15);
    private static final List<Nemesis> FAULTS = NemesisCatalog.ALL.stream()
            .filter(n -> !n.kind().damages() && n.kind() != Nemesis.ReplicaImpact.REPLACES_DISKS)
            .toList();

    private final Simulation simulation;
    private final RandomGenerator random;
    private final SimCluster cluster;
    private final Rados rados;
    private final ImageTaskClient client;
    private final FaultContext context;
    private final List<String> notes = new ArrayList<>();
    private final List<ModeledImage> images = new ArrayList<>();

    private ImageTaskRun(long seed) {
        simulation = new Simulation(seed);
        random = simulation.newRandom();
        var options = new TreeMap<>(Map.of("osd pool default pg num", "2"));
        cluster = new SimCluster(simulation, random.nextBoolean() ? 3 : 1, 3, 3, options);
        CompletableFuture<Rados> operator = cluster.connect(cluster.operator());
        rados = await(operator);
        client = new ImageTaskClient(cluster, simulation.newRandom());
        context = new FaultContext(cluster, operator, List.of(client), true, this::note);
    }

    /**
     * Runs the simulation for one seed, and returns its summary.
     *
     * @throws SimulationFailure if a check fails
     */
    public static String of(long seed) {
        ImageTaskRun run = new ImageTaskRun(seed);
        try {
            run.run();
            return run.simulation.summary(REMOVALS + " removals");
        } catch (RuntimeException e) {
            throw new SimulationFailure(e.getMessage() + "\n  " + String.join("\n  ", run.notes), e);
        } finally {
            run.cluster.monitors().forEach(SimMonitor::crash); // ends the threads of the managers' jobs
        }
    }

    /** Runs {@code [--seed N] [--runs K] [--jobs J] [--keep-going]}, and returns the exit code. */
    public static int run(List<String> words) {
        SeedRunner.Result result = SeedRunner.parse(words)
                .run(ImageTaskRun::of, seed -> "replay: it/simulator/simulate images --seed " + seed);
        System.out.println(result.explored() + " runs, failed: " + result.failed());
        return result.exitCode();
    }

    private void run() {
        await(rados.async().createPool(POOL));
        command("osd pool application enable", "pool", POOL, "app", "rbd");
        AsyncIoCtx io = await(rados.async().ioCtx(POOL)).async();
        for (int i = 0; i <= REMOVALS; i++) {
            images.add(new ModeledImage("disk" + i, "1".repeat(i + 1), random)); // Each ID is a prefix of the next.
            await(images.getLast().create(io));
        }
        ModeledImage kept = images.getLast();
        scheduleMirrorSnapshots(io, kept);
        ModeledImage open = images.get(random.nextInt(REMOVALS));
        Watch watch = await(io.watch(Bytes.of(open.header()), notification -> {}, Duration.ofDays(1)));
        client.start();
        for (ModeledImage image : images.subList(0, REMOVALS)) {
            removeDuringAFault(io, image);
        }
        context.healAll();
        await("the commands are answered", () -> client.isIdle() && context.isIdle() && cluster.isClean());
        if (!objects(io).containsAll(open.objects())) {
            throw new SimulationFailure("a task has removed objects of " + open + " while it was open");
        }
        await(watch.closeAsync());
        long snapshot = newestSnapshot(io, kept);
        await("the tasks have removed their images", () -> objects(io).equals(Set.copyOf(kept.objects())));
        await("the schedule has taken another snapshot", () -> newestSnapshot(io, kept) > snapshot);
        await("the trash is empty", () -> keys(io, "rbd_trash").isEmpty());
        // A task may have been stored after its manager had given up. The next manager ends it.
        cluster.monitors().forEach(SimMonitor::crash);
        cluster.monitors().forEach(SimMonitor::restart);
        await("no task is stored", () -> keys(io, "rbd_task").isEmpty());
        if (!keys(io, "rbd_directory").equals(Set.of("id_" + kept.id, "name_" + kept.name))) {
            throw new SimulationFailure("the directory of images has " + keys(io, "rbd_directory"));
        }
    }

    private void removeDuringAFault(AsyncIoCtx io, ModeledImage image) {
        note(image + " is to be removed");
        client.remove(image);
        simulation.runFor(Duration.ofMillis(random.nextInt(20 << random.nextInt(5))));
        SimMonitor leader = cluster.leader();
        Duration span = Duration.ofMillis(random.nextInt(random.nextBoolean() ? 2000 : 40_000));
        switch (random.nextInt(4)) {
            case 0 -> {
                note(leader.host() + " crashes for " + span);
                leader.crash();
                cluster.later(span, leader::restart);
            }
            case 1 -> { // Its manager continues for a while beside the next one, or its requests time out.
                List<SimHost> others = random.nextBoolean()
                        ? cluster.osds().stream().map(osd -> osd.host()).toList()
                        : cluster.monitors().stream()
                                .filter(other -> other != leader)
                                .map(SimMonitor::host)
                                .toList();
                note(leader.host() + " is cut off from " + others + " for " + span);
                cluster.network().isolate(leader.host(), others);
                cluster.later(span, () -> cluster.network().rejoin(leader.host(), others));
            }
            default -> FAULTS.get(random.nextInt(FAULTS.size())).fault().inject(context, simulation.newRandom());
        }
        simulation.runFor(Duration.ofMillis(random.nextInt(3000)));
        Set<String> present = objects(io);
        Set<String> names = keys(io, "rbd_directory"); // A name that exists now has existed during the listing.
        for (ModeledImage named : images) {
            List<String> needed = named.objects().stream()
                    .filter(object -> !object.startsWith("rbd_id."))
                    .toList();
            if (names.contains("name_" + named.name) && !present.containsAll(needed)) {
                throw new SimulationFailure("a task has removed objects of " + named + " before its name");
            }
        }
    }

    /** Enables the mirroring of an image to a peer that never answers, with a snapshot each minute. */
    private void scheduleMirrorSnapshots(AsyncIoCtx io, ModeledImage image) {
        Encoder peer = new Encoder().struct(2, 1, out -> {
            out.string("peer").string("site").string("client.mirror").u64(-1);
            out.u8(2).string("remote").time(Instant.EPOCH); // in both directions
        });
        Encoder enabled = new Encoder()
                .string(image.id)
                .struct(2, 1, out -> out.string("global").u8(1).u8(1));
        long id = await(io.createSelfManagedSnapshot());
        Encoder first = new Encoder().string("first").u64(id).struct(1, 1, out -> {
            out.u32(3).u8(0).bool(true).u32(0); // a complete mirror snapshot of a primary image, which no peer needs
            out.string("").u64(-2).u64(0).u32(0);
        });
        await(ModeledImage.call(io, "rbd_mirroring", "mirror_uuid_set", new Encoder().string("local")));
        await(ModeledImage.call(io, "rbd_mirroring", "mirror_mode_set", new Encoder().u32(1)));
        await(ModeledImage.call(io, "rbd_mirroring", "mirror_peer_add", peer));
        await(ModeledImage.call(io, "rbd_mirroring", "mirror_image_set", enabled));
        await(ModeledImage.call(io, image.header(), "snapshot_add", first));
        command("rbd mirror snapshot schedule add", "level_spec", POOL + "/" + image.name, "interval", "1m");
    }

    private long newestSnapshot(AsyncIoCtx io, ModeledImage image) {
        return new Decoder(await(io.exec(Bytes.of(image.header()), "rbd", "get_snapcontext", Bytes.EMPTY))).u64();
    }

    /** Returns the names of the headers, ID objects and data objects in the pool. */
    private Set<String> objects(AsyncIoCtx io) {
        Set<String> names = new TreeSet<>();
        for (ObjectCursor at = ObjectCursor.START; !at.isEnd(); ) {
            AsyncIoCtx.Listing page = await(io.list(at, 1000));
            page.objects().forEach(object -> names.add(object.name().utf8()));
            at = page.next();
        }
        names.removeIf(name -> !name.matches("rbd_(header|id|data)\\..*"));
        return names;
    }

    private Set<String> keys(AsyncIoCtx io, String object) {
        return await(io.omap(Bytes.of(object), Bytes.EMPTY, 1000)).entries().keySet().stream()
                .map(Bytes::utf8)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private void command(String prefix, Object... arguments) {
        await(rados.async().monCommand(MonCommandJson.json(prefix, arguments))).orThrow();
    }

    private void note(String what) {
        notes.add(Duration.ofNanos(simulation.nowNanos()) + " " + what);
    }

    private <T> T await(CompletableFuture<T> future) {
        return simulation.await(future, TIMEOUT);
    }

    /** Waits for a condition, whose test may step the simulation. */
    private void await(String what, BooleanSupplier condition) {
        long deadline = simulation.nowNanos() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (simulation.nowNanos() > deadline) {
                throw new SimulationFailure("not reached within " + TIMEOUT + ": " + what + "; " + cluster.state());
            }
            simulation.runFor(Duration.ofSeconds(2));
        }
    }
}

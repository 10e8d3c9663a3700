package io.spirula.simulator;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.types.Errno;
import io.spirula.librados.CallSeries;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosBuilder;
import io.spirula.librados.RadosException;
import io.spirula.librados.striper.StripeLayout;
import io.spirula.librados.striper.StripedChannel;
import io.spirula.librados.striper.StripedObject;
import io.spirula.librados.striper.Striper;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Simulates downloads of a striped object, while another client changes or removes the object, its snapshots and at
 * last its pool, and while OSDs crash. A download fails with a cause, or returns contents that its source has had.
 */
public final class SimulateStriper {
    private static final String POOL = "striped";
    private static final String HEAD = "";
    private static final int UNIT = 64 << 10;
    private static final int CHANGES = 40;
    private static final Duration TIMEOUT = Duration.ofMinutes(30);

    private final Simulation simulation;
    private final RandomGenerator random;
    private final SimCluster cluster;
    private final StripeLayout layout;
    private final List<SimHost> clients = new ArrayList<>();

    /** The successive contents of the object, which are empty while it does not exist. */
    private final List<Bytes> history = new ArrayList<>(List.of(Bytes.EMPTY));

    /** The contents that the change in progress will leave. */
    private Bytes pending = Bytes.EMPTY;

    /** The contents of the snapshots whose removal has not begun. */
    private final TreeMap<String, Bytes> snapshots = new TreeMap<>();

    private boolean isEnding;
    private int downloads;

    private SimulateStriper(long seed) {
        simulation = new Simulation(seed);
        random = simulation.newRandom();
        cluster = new SimCluster(
                simulation, 3, new TreeMap<>(Map.of("osd pool default pg num", "4", "mon allow pool delete", "true")));
        layout = new StripeLayout(UNIT, random.nextInt(1, 3), UNIT * random.nextInt(1, 3));
    }

    /**
     * Runs the simulation for one seed, and returns its summary.
     *
     * @throws SimulationFailure if a check fails
     */
    public static String of(long seed) {
        SimulateStriper run = new SimulateStriper(seed);
        try {
            run.run();
            return run.simulation.summary(run.downloads + " downloads");
        } catch (RuntimeException e) {
            throw new SimulationFailure(String.valueOf(Futures.cause(e).getMessage()), e);
        } finally {
            run.clients.forEach(SimHost::crash); // This ends their threads.
        }
    }

    /** Runs {@code [--seed N] [--runs K] [--jobs J] [--keep-going]}, and returns the exit code. */
    public static int run(List<String> words) {
        SeedRunner.Result result = SeedRunner.parse(words)
                .run(SimulateStriper::of, seed -> "replay: it/simulator/simulate striper --seed " + seed);
        System.out.println(result.explored() + " runs, failed: " + result.failed());
        return result.exitCode();
    }

    private void run() {
        simulation.await(start(rados -> rados.createPool(POOL)), TIMEOUT);
        List<CompletableFuture<Void>> jobs = List.of(start(this::read), start(this::read), start(this::write));
        jobs.reversed().forEach(job -> simulation.await(job, TIMEOUT));
    }

    private CompletableFuture<Void> start(Consumer<Rados> job) {
        SimHost host = new SimHost(simulation, "client" + clients.size());
        clients.add(host);
        SimClientRuntime runtime = new SimClientRuntime(host, cluster.network(), simulation.newRandom());
        RadosBuilder builder = cluster.clientWithoutTimeouts(host).environment(runtime.environment());
        Rados rados = simulation.await(builder.connectAsync(), TIMEOUT);
        return CompletableFuture.runAsync(() -> job.accept(rados), runtime);
    }

    private StripedObject object(IoCtx io) {
        return Striper.of(io).withLayout(layout).object("o");
    }

    private void pause(IoCtx io) {
        CallSeries.awaitEvent(io, new CompletableFuture<>(), Duration.ofMillis(random.nextInt(1, 300)));
    }

    private void write(Rados rados) {
        IoCtx io = rados.ioCtx(POOL);
        for (int i = 0; i < CHANGES; i++) {
            pause(io);
            try {
                change(io, "snapshot" + i);
                history.add(pending);
            } catch (RadosException e) {
                if (!e.is(Errno.EBUSY)
                        && !(e.is(Errno.ENOENT) && history.getLast().isEmpty())) {
                    throw e;
                }
                pending = history.getLast();
            }
        }
        isEnding = true;
        rados.deletePool(POOL);
    }

    private void change(IoCtx io, String newSnapshot) {
        byte[] data = new byte[random.nextInt(1, 5 * UNIT)];
        switch (random.nextInt(10)) {
            case 0, 1, 2 -> {
                random.nextBytes(data);
                pending = Bytes.wrap(data);
                try {
                    object(io).upload(new ByteArrayInputStream(data));
                } catch (IOException e) {
                    throw RadosException.of(Objects.requireNonNullElse(e.getCause(), e));
                }
            }
            case 3 -> { // An extension leaves real holes.
                pending = Bytes.wrap(Arrays.copyOf(pending.toArray(), data.length));
                object(io).truncate(data.length);
            }
            case 4 -> {
                pending = Bytes.EMPTY;
                object(io).remove();
            }
            case 5, 6 -> {
                io.createSnapshot(newSnapshot);
                snapshots.put(newSnapshot, pending);
            }
            case 7, 8 -> {
                if (!snapshots.isEmpty()) {
                    io.removeSnapshot(snapshots.pollFirstEntry().getKey());
                }
            }
            default -> {
                SimOsd osd = cluster.osds().get(random.nextInt(cluster.osds().size()));
                cluster.later(Duration.ZERO, osd::crash);
                cluster.later(Duration.ofMillis(random.nextInt(1, 3000)), osd::restart);
            }
        }
    }

    private void read(Rados rados) {
        IoCtx io = rados.ioCtx(POOL);
        while (!isEnding) {
            int choice = random.nextInt(3 * snapshots.size() + 1);
            String source = choice == 0 ? HEAD : List.copyOf(snapshots.keySet()).get(choice % snapshots.size());
            try {
                check(io, source);
                downloads++;
            } catch (IOException | RadosException e) {
                if (!isEnding && !snapshots.getOrDefault(source, Bytes.EMPTY).isEmpty()) {
                    throw new SimulationFailure("a download of " + source + " fails without a cause: " + e, e);
                }
            }
            pause(io);
        }
    }

    private void check(IoCtx io, String source) throws IOException {
        int first = history.size() - 1;
        Bytes frozen = snapshots.get(source);
        Bytes read;
        try (StripedChannel channel =
                object(source.equals(HEAD) ? io : io.atSnapshot(source)).newChannel()) {
            pause(io);
            read = Bytes.wrap(Channels.newInputStream(channel).readAllBytes());
        }
        if (frozen != null ? !read.equals(frozen) : !read.equals(pending) && history.lastIndexOf(read) < first) {
            throw new SimulationFailure("a striped download of o@" + source + " returns other bytes than were stored");
        }
    }
}

package io.spirula.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.types.Errno;
import io.spirula.it.support.Tier;
import io.spirula.librados.CallSeries;
import io.spirula.librados.ClusterAccess;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.rbd.Feature;
import io.spirula.rbd.Image;
import io.spirula.rbd.ImageOptions;
import io.spirula.rbd.Rbd;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntUnaryOperator;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Two clients of the rbd library compete for the lock of a clone, while they and the OSDs fail. Each has two threads,
 * and each thread owns one byte of every object. {@code -Dspirula.runs=N} sets the number of seeds.
 */
@Tag(Tier.CI)
class CompetingImageClientsTest {
    private static final int OBJECTS = 40;
    private static final int OBJECT_BYTES = 4096;
    private static final int SIZE = OBJECTS * OBJECT_BYTES;
    private static final int THREADS = 4;
    private static final byte INHERITED = 1;
    private static final Duration LONGEST = Duration.ofMinutes(30);

    private static final class World {
        final Simulation simulation;
        final SimCluster cluster;
        final RandomGenerator random;
        final List<SimHost> hosts = new ArrayList<>();

        /** The bounds of each byte's value, which only grows: its last acknowledged write, and its last one. */
        final byte[] acknowledged = new byte[SIZE];

        final byte[] sent = new byte[SIZE];
        final Map<String, Bytes> snapshots = new TreeMap<>();

        ImageOptions options = ImageOptions.DEFAULT.withObjectSize(OBJECT_BYTES);

        World(long seed) {
            simulation = new Simulation(seed);
            cluster = new SimCluster(simulation, 3, new TreeMap<>());
            random = simulation.newRandom();
        }

        final class Client {
            final SimHost host = new SimHost(simulation, "client" + hosts.size());
            final SimClientRuntime runtime = new SimClientRuntime(host, cluster.network(), simulation.newRandom());
            final Rados rados = simulation.await(
                    cluster.client(host).environment(runtime.environment()).connectAsync(), LONGEST);

            Client() {
                hosts.add(host);
            }

            CompletableFuture<Void> start(Runnable job) {
                return CompletableFuture.runAsync(job, runtime);
            }

            Rbd rbd() {
                return Rbd.of(rados.ioCtx("rbd"));
            }

            CompletableFuture<Void> write(int thread) {
                Image image =
                        simulation.await(CompletableFuture.supplyAsync(() -> rbd().open("disk"), runtime), LONGEST);
                return CompletableFuture.allOf(
                        start(() -> work(rbd(), image, thread)), start(() -> work(rbd(), image, thread + 1)));
            }
        }

        void create(Client client) {
            client.rados.createPool("rbd");
            Arrays.fill(acknowledged, 0, SIZE / 2, INHERITED);
            Arrays.fill(sent, 0, SIZE / 2, INHERITED);
            client.rbd().create("base", SIZE, options, base -> {
                base.write(0, Bytes.copyOf(sent));
                base.createSnapshot("s");
            });
            client.rbd().clone(client.rbd().openSnapshot("base", "s"), "disk", options);
        }

        void work(Rbd rbd, Image image, int thread) {
            for (int step = 0; step < 40; step++) {
                int at = random.nextInt(OBJECTS) * OBJECT_BYTES + thread;
                image.write(at, Bytes.wrap(new byte[] {++sent[at]}));
                acknowledged[at] = sent[at];
                if (random.nextInt(20) == 0
                        && (thread == 0 || options.features().contains(Feature.EXCLUSIVE_LOCK))) {
                    String name = thread + "-" + step;
                    byte[] least = acknowledged.clone();
                    image.createSnapshot(name);
                    byte[] most = sent.clone();
                    Bytes data = rbd.openSnapshot("disk", name).read(0, SIZE);
                    checkBetween(least, data, most);
                    snapshots.put(name, data);
                } else if (random.nextInt(75) == 0 && thread < THREADS / 2) {
                    image.flatten(_ -> {});
                }
            }
        }

        /** Checks the data as a backup would get it, which misses the objects that an object map lacks. */
        void check(Rbd rbd) {
            try (Image image = rbd.open("disk")) {
                image.createSnapshot("last");
                assertThat(image.info().isObjectMapInvalid()).isFalse();
                checkBetween(acknowledged, export(image), sent);
            }
            snapshots.forEach((name, data) -> assertThat(
                            export(rbd.openSnapshot("disk", name)).equals(data))
                    .as("snapshot %s is unchanged", name)
                    .isTrue());
        }

        long run(Fault fault) {
            Client first = new Client();
            Client second = new Client();
            simulation.await(first.start(() -> create(first)), LONGEST);
            CompletableFuture<Void> ofFirst = first.write(0);
            CompletableFuture<Void> ofSecond = second.write(THREADS / 2);
            int writes = random.nextInt(60);
            simulation.runUntil(() -> ofFirst.isDone() || begunWrites() > writes, LONGEST);
            inject(fault, first.host);
            simulation.await(ofSecond, LONGEST);
            if (fault == Fault.NONE || fault == Fault.OSD_CRASH) {
                simulation.await(ofFirst, LONGEST);
            } else if (fault != Fault.CLIENT_CRASH) {
                // The client has been fenced if it had the lock, and else continues.
                simulation.await(
                        ofFirst.exceptionallyCompose(
                                e -> RadosException.of(e).is(Errno.ESHUTDOWN) ? CompletableFuture.allOf() : ofFirst),
                        LONGEST);
            }
            simulation.await(second.start(() -> check(second.rbd())), LONGEST);
            hosts.stream().filter(SimHost::isUp).forEach(SimHost::crash);
            return simulation.traceHash();
        }

        int begunWrites() {
            return IntStream.range(0, OBJECTS)
                            .map(object -> sent[object * OBJECT_BYTES] + sent[object * OBJECT_BYTES + 1])
                            .sum()
                    - OBJECTS;
        }

        void inject(Fault fault, SimHost client) {
            Duration span = Duration.ofSeconds(random.nextInt(3, 70));
            switch (fault) {
                case NONE -> {}
                case OSD_CRASH -> {
                    SimOsd osd = cluster.osds().get(random.nextInt(3));
                    osd.crash();
                    cluster.later(span, osd::restart);
                }
                case CLIENT_CRASH -> client.crash();
                case CLIENT_STALL -> client.stall(span);
                case PARTITION -> {
                    cluster.network().isolate(client, cluster.network().hosts());
                    cluster.later(span, cluster.network()::heal);
                }
            }
        }
    }

    private enum Fault {
        NONE,
        OSD_CRASH,
        CLIENT_CRASH,
        CLIENT_STALL,
        PARTITION
    }

    private static Bytes export(Image image) {
        byte[] data = new byte[SIZE];
        image.diff(null, extent -> image.read(extent.offset(), extent.length()).copyTo(data, (int) extent.offset()));
        return Bytes.wrap(data);
    }

    private static void checkBetween(byte[] least, Bytes data, byte[] most) {
        assertThat(IntStream.range(0, SIZE)
                        .filter(at -> data.get(at) < least[at] || data.get(at) > most[at])
                        .findFirst())
                .as("the first wrong byte")
                .isEmpty();
    }

    static LongStream seeds() {
        return LongStream.iterate(Long.getLong("spirula.seed", 0), seed -> seed + 1)
                .limit(Long.getLong("spirula.runs", 15));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noAcknowledgedWriteIsLostAndNoSnapshotChanges(long seed) {
        new World(seed).run(Fault.values()[Math.floorMod(seed, Fault.values().length)]);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void withoutTheLockNoSnapshotChangesEither(long seed) {
        World world = new World(seed);
        world.options = world.options.withFeatures(Feature.LAYERING);
        world.run(Fault.NONE);
    }

    @Test
    void theSameSeedIsTheSameRun() {
        assertThat(new World(1).run(Fault.CLIENT_STALL)).isEqualTo(new World(1).run(Fault.CLIENT_STALL));
    }

    @Test
    void anIdleOwnerThatLosesItsWatchRenewsItAndIsNotFenced() {
        World world = new World(1);
        Simulation simulation = world.simulation;
        World.Client idle = world.new Client();
        simulation.await(
                idle.start(() -> {
                    world.create(idle);
                    idle.rbd().open("disk").write(0, Bytes.of("x"));
                }),
                LONGEST);
        world.cluster.network().isolate(idle.host, world.cluster.network().hosts());
        simulation.runFor(Duration.ofMinutes(1));
        world.cluster.network().heal();
        simulation.runFor(Duration.ofMinutes(2));
        World.Client other = world.new Client();
        assertThatThrownBy(() -> simulation.await(other.start(() -> other.rbd().remove("disk")), LONGEST))
                .hasMessageContaining("has it open");
        simulation.await(idle.start(() -> idle.rbd().list()), LONGEST);
    }

    @Test
    void aWriteThatHasTimedOutCannotChangeALaterSnapshot() {
        World world = new World(1);
        World.Client client = world.new Client();
        CompletableFuture<Void> done = client.start(() -> {
            world.create(client);
            IoCtx io = client.rados.ioCtx("rbd").withTimeout(Duration.ofSeconds(2));
            Image image = Rbd.of(io).open("disk");
            image.write(0, Bytes.zeros(SIZE));
            OsdMap map = ClusterAccess.osdMap(client.rados);
            ToIntFunction<String> primary =
                    name -> map.pgToUpActing(map.objectToPg(io.poolId(), Bytes.EMPTY, Bytes.EMPTY, Bytes.of(name)))
                            .actingPrimary();
            String id = image.info().id();
            IntUnaryOperator ofData = object -> primary.applyAsInt("rbd_data.%s.%016x".formatted(id, object));
            List<Integer> ofMetadata =
                    List.of(primary.applyAsInt("rbd_header." + id), primary.applyAsInt("rbd_object_map." + id));
            int object = IntStream.range(0, OBJECTS)
                    .filter(o -> !ofMetadata.contains(ofData.applyAsInt(o)))
                    .findFirst()
                    .orElseThrow();
            world.cluster
                    .network()
                    .cut(
                            client.host,
                            world.cluster.osds().get(ofData.applyAsInt(object)).host());

            assertThatThrownBy(() -> image.write((long) object * OBJECT_BYTES, Bytes.of("late")))
                    .isInstanceOf(RadosException.TimedOut.class);
            assertThatThrownBy(() -> image.createSnapshot("early")).hasMessageContainingAll("ETIMEDOUT", "rbd_data.");
            world.cluster.network().heal();
            CallSeries.awaitEvent(io, new CompletableFuture<>(), Duration.ofMinutes(1));
            image.createSnapshot("later");
            image.close();
        });
        world.simulation.await(done, LONGEST);
    }
}

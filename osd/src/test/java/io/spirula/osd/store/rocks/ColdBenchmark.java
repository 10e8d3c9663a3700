package io.spirula.osd.store.rocks;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.extent.ExtentStore;
import io.spirula.osd.store.extent.StoreOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Random;

/**
 * Measures how long the read of a cached object takes while 64 other reads wait for the disk, and while 64 writes do.
 * The store is removed from the page cache first. Run: {@code ColdBenchmark DIRECTORY [seconds] [waiting]}. With
 * {@code waiting}, the reactor waits for the disk itself, for comparison.
 */
final class ColdBenchmark {
    private static final int OBJECTS = 100_000;
    private static final int COLD = 64;
    private static final long LATE_NANOS = 5_000_000;
    private static final StoreOptions OPTIONS = new StoreOptions(64 << 20, 16 << 20, 512 << 20, 2000, Long.MAX_VALUE);
    private static final CollectionId PG = ObjectStoreContract.PG;
    private static final CollectionId OTHER = ObjectStoreContract.OTHER;
    private static final Bytes NAME = Bytes.of("_");
    private static final ObjectId CACHED = object(OBJECTS);

    private final TestReactor reactor = new TestReactor();
    private final Random random = new Random(1);
    private final ExtentStore store;
    private final boolean waits;
    private int inFlight;
    private long colds;

    private ColdBenchmark(Path directory, boolean waits) {
        this.waits = waits;
        store = RocksExtentStoreFactory.open(directory, OPTIONS, reactor, e -> {
            throw e;
        });
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path directory = Path.of(arguments[0], "store");
        int seconds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 10;
        boolean waits = arguments.length > 2;
        if (!Files.exists(directory)) {
            RocksExtentStoreFactory.create(directory);
            ColdBenchmark first = new ColdBenchmark(directory, waits);
            first.fill();
            first.store.close();
        }
        for (boolean writes : new boolean[] {false, true}) {
            ColdBenchmark one = new ColdBenchmark(directory, waits);
            dropFromPageCache(directory.resolve("db"));
            one.run(seconds, writes);
            one.store.close();
        }
    }

    private static void dropFromPageCache(Path directory) throws IOException, InterruptedException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.{sst,blob}")) {
            for (Path file : files) {
                new ProcessBuilder("dd", "if=" + file, "iflag=nocache", "count=0", "status=none")
                        .inheritIO()
                        .start()
                        .waitFor();
            }
        }
    }

    private static ObjectId object(int number) {
        return ObjectStoreContract.object("object" + number, number * 0x9e3779b9);
    }

    private void fill() {
        store.submit(
                new Transaction()
                        .add(new Transaction.CreateCollection(PG))
                        .add(new Transaction.CreateCollection(OTHER)),
                () -> {});
        for (int i = 0; i <= OBJECTS; i++) {
            inFlight++;
            store.submit(
                    new Transaction()
                            .add(PG, new ObjectChange.Write(object(i), 0, ObjectStoreContract.pattern(i, 4096)))
                            .add(PG, attributes(i)),
                    () -> inFlight--);
            reactor.runUntil(() -> inFlight < 256);
        }
        reactor.runUntil(() -> inFlight == 0);
    }

    private static ObjectChange attributes(int number) {
        return new ObjectChange.SetAttributes(
                object(number), ObjectStoreContract.pairs(NAME, ObjectStoreContract.pattern(number, 400)));
    }

    private void run(int seconds, boolean writes) {
        long[] nanos = new long[10_000_000];
        int count = 0;
        readCached();
        long blocked = 0;
        long paused = pausedNanos();
        long cpu = cpuNanos();
        long end = System.nanoTime() + seconds * 1_000_000_000L;
        while (System.nanoTime() < end && count < nanos.length) {
            long queued = queuedNanos();
            long used = cpuNanos();
            long now = System.nanoTime();
            while (inFlight < COLD) {
                cold(random.nextInt(OBJECTS), writes);
            }
            reactor.runReady(); // tasks that the read has to wait for, like the cold reads above
            readCached();
            long took = System.nanoTime() - now;
            nanos[count++] = Math.max(0, took - (queuedNanos() - queued));
            blocked += Math.max(0, nanos[count - 1] - (cpuNanos() - used));
        }
        cpu = cpuNanos() - cpu;
        blocked = Math.max(0, blocked - (pausedNanos() - paused));
        reactor.runUntil(() -> inFlight == 0);
        Arrays.sort(nanos, 0, count);
        // A read that arrives at a random moment is late if the reactor is in a turn that lasts longer than the limit.
        long late = Arrays.stream(nanos, 0, count)
                .map(n -> Math.max(0, n - LATE_NANOS))
                .sum();
        long all = Arrays.stream(nanos, 0, count).sum();
        System.out.printf(
                Locale.ROOT,
                "%d cached reads beside %d cold %s%s: p50 %.3f ms, p99 %.3f ms, longest %.3f ms; %.3f%% of the time a read would take more than 5 ms; %.1f us of the reactor each;"
                        + " it waits for the disk %.2f%% of the time%n",
                count,
                colds,
                writes ? "writes" : "reads",
                waits ? " by the reactor" : "",
                nanos[count / 2] / 1e6,
                nanos[count / 100 * 99] / 1e6,
                nanos[count - 1] / 1e6,
                100.0 * late / all,
                cpu / 1e3 / colds,
                100.0 * blocked / all);
    }

    /**
     * Returns the time in nanoseconds that this thread has waited for a processor, which is not a cost of the store.
     */
    private static long queuedNanos() {
        try {
            return Long.parseLong(
                    Files.readString(Path.of("/proc/thread-self/schedstat")).split(" ")[1]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    /** Returns the time in nanoseconds that the garbage collector has stopped all threads. */
    private static long pausedNanos() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(collector -> collector.getCollectionTime() * 1_000_000)
                .sum();
    }

    private void readCached() {
        boolean[] isThere = {false};
        store.lookUp(() -> store.attribute(PG, CACHED, NAME), value -> isThere[0] = true);
        reactor.runUntil(() -> isThere[0]);
    }

    private void cold(int number, boolean writes) {
        inFlight++;
        colds++;
        if (writes) {
            if (waits) {
                store.size(PG, object(number));
            }
            store.submit(new Transaction().add(PG, attributes(number)), () -> inFlight--);
        } else if (waits) {
            store.attribute(PG, object(number), NAME);
            read(number);
        } else {
            store.lookUp(() -> store.attribute(PG, object(number), NAME), value -> read(number));
        }
    }

    private void read(int number) {
        store.read(PG, object(number), 0, 0, new ObjectStore.ReadCallback() {
            @Override
            public void done(Bytes data) {
                inFlight--;
            }

            @Override
            public void failed(StoreException why) {
                throw why;
            }
        });
    }
}

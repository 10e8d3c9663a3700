package io.spirula.tools.packaging;

import io.spirula.common.encoding.Bytes;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.librados.WriteOperation;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/**
 * The workload that trains the OSD's AOT cache with what {@code rados bench} does not cover: large objects, small reads
 * and writes within them as librbd sends them, reads of data that is not cached, large omaps, and the crc mode.
 *
 * <p>Each load has a fixed number of operations, so that a busy machine trains as much as an idle one. The JVM
 * optimizes a method after 5,000 to 15,000 calls, and the OSD that records is the primary for a third of the requests.
 */
final class RadosTrainingLoad {
    private static final int REPLICATED_OPERATIONS = TrainingLength.of(24_000);
    private static final int CODED_OPERATIONS = TrainingLength.of(2000);
    private static final int DEPTH = 16;
    private static final int OBJECTS = TrainingLength.of(32);
    private static final int BLOCK = 4096;
    private static final int OBJECT_BYTES = 4 << 20;
    private static final Bytes WHOLE = Bytes.zeros(OBJECT_BYTES);

    private final SplittableRandom random = new SplittableRandom(1);
    private final AsyncIoCtx pool;

    private RadosTrainingLoad(IoCtx pool) {
        this.pool = pool.async();
    }

    /**
     * Runs the RADOS workload that trains the OSD's AOT cache.
     *
     * @param args the cluster's configuration file, a replicated pool, and optionally an erasure-coded pool with
     *     overwrites
     */
    public static void main(String[] args) {
        try (Rados plain = Rados.builder()
                .conf(Path.of(args[0]))
                .option("ms_client_mode", "crc")
                .connect()) {
            RadosTrainingLoad load = new RadosTrainingLoad(plain.ioCtx(args[1]));
            load.image(REPLICATED_OPERATIONS / 4);
        }
        try (Rados rados = Rados.builder().conf(Path.of(args[0])).connect()) {
            if (args.length == 2) { // A server has had the other kinds of load through S3.
                new RadosTrainingLoad(rados.ioCtx(args[1])).image(REPLICATED_OPERATIONS);
                return;
            }
            omaps(rados.ioCtx(args[1]));
            RadosTrainingLoad replicated = new RadosTrainingLoad(rados.ioCtx(args[1]));
            replicated.image(REPLICATED_OPERATIONS);
            new RadosTrainingLoad(rados.ioCtx(args[2])).image(CODED_OPERATIONS);
            replicated.coldReads(rados);
        }
    }

    /** Uses the objects as a disk image: with a deep queue, with reads and writes mixed, and one request at a time. */
    private void image(int operations) {
        fill();
        readWhole(4 * OBJECTS);
        run(DEPTH, operations, this::overwrite);
        run(DEPTH, operations, i -> i % 3 == 0 ? read() : overwrite(i));
        run(1, operations / 12, i -> i % 3 == 0 ? read() : overwrite(i));
    }

    private void readWhole(int count) {
        run(DEPTH / 2, count, i -> pool.read(name(i), 0, OBJECT_BYTES));
    }

    private void fill() {
        run(DEPTH / 2, OBJECTS, i -> pool.writeFull(name(i), WHOLE));
    }

    /** Overwrites a block. librbd puts an allocation hint first, unless its object map says that the object exists. */
    private CompletableFuture<?> overwrite(int operation) {
        WriteOperation write = new WriteOperation();
        if (operation % 2 == 0) {
            write.allocationHint(OBJECT_BYTES, OBJECT_BYTES);
        }
        return pool.operate(name(random.nextInt(OBJECTS)), write.write(anyOffset(), Bytes.zeros(BLOCK)));
    }

    private CompletableFuture<?> read() {
        return pool.read(name(random.nextInt(OBJECTS)), anyOffset(), BLOCK);
    }

    private long anyOffset() {
        return (long) random.nextInt(OBJECT_BYTES / BLOCK) * BLOCK;
    }

    /** Reads uncached blocks. Only osd.0 records the cache, so the other OSDs get primary affinity 0. */
    private void coldReads(Rados rados) {
        for (int osd = 1; osd <= 2; osd++) {
            rados.monCommand("{\"prefix\": \"osd primary-affinity\", \"id\": " + osd + ", \"weight\": 0.0}")
                    .orThrow();
        }
        for (int round = 0; round < TrainingLength.of(3); round++) {
            fill(); // Large writes bypass the page cache, and go to new blocks.
            run(DEPTH, TrainingLength.of(2000), this::overwrite);
            for (int part = 0; part < TrainingLength.of(10); part++) {
                rados.osdCommand(0, "{\"prefix\": \"cache drop\"}", Bytes.EMPTY).orThrow();
                run(DEPTH / 2, 1000, _ -> read());
            }
        }
    }

    private static void omaps(IoCtx pool) {
        run(1, 4 * OBJECTS, i -> {
            Map<Bytes, Bytes> batch = new TreeMap<>();
            for (int key = i * 1000; key < (i + 1) * 1000; key++) {
                batch.put(Bytes.of(Integer.toString(key)), name(key));
            }
            return pool.async().setOmap(name(i), batch);
        });
        for (int i = 0; i < OBJECTS; i++) {
            pool.omapEntries(name(i)).forEach(pair -> {});
        }
    }

    private static Bytes name(int operation) {
        return Bytes.of("large-" + operation % OBJECTS);
    }

    /** Runs {@code operation} with the indexes below {@code count}, and keeps {@code depth} of them in flight. */
    private static void run(int depth, int count, IntFunction<CompletableFuture<?>> operation) {
        ArrayDeque<CompletableFuture<?>> running = new ArrayDeque<>();
        for (int i = 0; i < count; i++) {
            running.add(operation.apply(i));
            if (running.size() == depth) {
                running.remove().join();
            }
        }
        running.forEach(CompletableFuture::join);
    }
}

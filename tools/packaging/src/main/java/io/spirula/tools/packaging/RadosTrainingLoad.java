package io.spirula.tools.packaging;

import io.spirula.common.encoding.Bytes;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.librados.WriteOperation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;

/**
 * The workload that trains the OSD's AOT cache with what {@code rados bench} does not cover: large objects, small reads
 * and writes within them as librbd sends them, reads of data that is not cached, and large omaps.
 */
final class RadosTrainingLoad {
    private static final Duration EACH_LOAD = Duration.ofMillis(1200);
    private static final int DEPTH = 8;
    private static final int OBJECTS = 16;
    private static final int BLOCK = 4096;
    private static final int OBJECT_BYTES = 4 << 20;
    private static final int BLOCKS = 509;

    private RadosTrainingLoad() {}

    /**
     * Runs the RADOS workload that trains the OSD's AOT cache.
     *
     * @param args the cluster's configuration file, a replicated pool, and an erasure-coded pool with overwrites
     */
    public static void main(String[] args) {
        try (Rados rados = Rados.builder().conf(Path.of(args[0])).connect()) {
            omaps(rados.ioCtx(args[1]));
            objects(rados.ioCtx(args[1]).async());
            objects(rados.ioCtx(args[2]).async());
            coldReads(rados, rados.ioCtx(args[1]).async());
        }
    }

    private static void objects(AsyncIoCtx pool) {
        Bytes whole = Bytes.zeros(OBJECT_BYTES);
        repeat(DEPTH, i -> pool.writeFull(name(i), whole));
        repeat(DEPTH, i -> pool.read(name(i), 0, whole.size()));
        repeat(DEPTH, i -> pool.read(name(i), offset(i), BLOCK));
        repeat(DEPTH, i -> overwrite(pool, i));
        repeat(DEPTH, i -> i % 4 == 0 ? pool.read(name(i / 4), offset(i), BLOCK) : overwrite(pool, i));
    }

    private static CompletableFuture<?> overwrite(AsyncIoCtx pool, int operation) {
        WriteOperation write = new WriteOperation();
        if (operation % 3 != 0) {
            write.allocationHint(OBJECT_BYTES, OBJECT_BYTES);
        }
        return pool.operate(name(operation), write.write(offset(operation), Bytes.zeros(BLOCK)));
    }

    /**
     * Trains the OSD's AOT cache with reads of uncached blocks. Only osd.0 records the cache, so the other OSDs get
     * primary affinity 0. The load has a fixed number of reads instead of a fixed duration, because the JVM profiles a
     * method only after thousands of calls.
     */
    private static void coldReads(Rados rados, AsyncIoCtx pool) {
        for (int osd = 1; osd <= 2; osd++) {
            rados.monCommand("{\"prefix\": \"osd primary-affinity\", \"id\": " + osd + ", \"weight\": 0.0}")
                    .orThrow();
        }
        for (int round = 0; round < 4; round++) {
            // Large writes bypass the page cache, and go to new blocks.
            run(DEPTH, i -> i < OBJECTS, i -> pool.writeFull(name(i), Bytes.zeros(OBJECT_BYTES)));
            run(DEPTH, i -> i < 512, i -> overwrite(pool, i));
            for (int part = 0; part < 8; part++) {
                int first = part * 1000;
                rados.osdCommand(0, "{\"prefix\": \"cache drop\"}", Bytes.EMPTY).orThrow();
                run(DEPTH, i -> i < 1000, i -> pool.read(name(first + i), offset(first + i), BLOCK));
            }
        }
    }

    private static void omaps(IoCtx pool) {
        repeat(1, i -> {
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

    private static long offset(int operation) {
        return (long) (operation % BLOCKS) * 2 * BLOCK;
    }

    /**
     * Runs {@code operation} with the indexes 0, 1, 2 and so on, keeping {@code depth} operations in flight. Stops once
     * {@link #EACH_LOAD} has passed and there has been one operation for each object.
     */
    private static void repeat(int depth, IntFunction<CompletableFuture<?>> operation) {
        long start = System.nanoTime();
        run(depth, i -> i < OBJECTS || System.nanoTime() - start < EACH_LOAD.toNanos(), operation);
    }

    private static void run(int depth, IntPredicate isDue, IntFunction<CompletableFuture<?>> operation) {
        ArrayDeque<CompletableFuture<?>> running = new ArrayDeque<>();
        for (int i = 0; isDue.test(i); i++) {
            running.add(operation.apply(i));
            if (running.size() == depth) {
                running.remove().join();
            }
        }
        running.forEach(CompletableFuture::join);
    }
}

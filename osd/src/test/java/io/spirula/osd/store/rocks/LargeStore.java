package io.spirula.osd.store.rocks;

import static io.spirula.osd.store.rocks.ObjectStoreContract.PG;
import static io.spirula.osd.store.rocks.ObjectStoreContract.object;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.extent.ExtentStore;
import io.spirula.osd.store.extent.StoreDevices;
import io.spirula.osd.store.extent.StoreOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Random;

/**
 * Generates a store of any size that has records but no data, and measures what grows with a store. The data device
 * discards its writes. Each object has 4 MiB and a clone. For 4 TiB, the database takes 11 GB:
 *
 * <pre>
 * java -cp CLASSPATH io.spirula.osd.store.rocks.LargeStore DIRECTORY GIB
 * </pre>
 */
final class LargeStore {
    private static final int OBJECT = 4 << 20;

    private final Path directory;
    private final TestReactor reactor = new TestReactor();
    private int outstanding;

    LargeStore(Path directory) {
        this.directory = directory;
    }

    public static void main(String[] args) {
        LargeStore large = new LargeStore(Path.of(args[0]));
        int objects = Integer.parseInt(args[1]) * 256;
        if (!RocksExtentStoreFactory.exists(large.directory)) {
            large.generate(objects);
        }
        System.out.println(large.start());
        System.out.println("bytes read for a look-up: " + large.bytesPerLookUp(objects, 1 << 20, 2000));
    }

    private static ObjectId numbered(int number) {
        return object("rbd_data.1234567890ab." + HexFormat.of().toHexDigits((long) number), number * 0x9e37_79b9);
    }

    /** A data device of 64 TiB that keeps nothing. */
    private static final class NoData implements BlockFile {
        @Override
        public void write(long position, ByteBuffer source) {}

        @Override
        public void read(long position, ByteBuffer target) {}

        @Override
        public void sync() {}

        @Override
        public void close() {}
    }

    private ExtentStore open(StoreOptions options) {
        RealStoreDevices real = RealStoreDevices.open(directory, options, RocksDatabase.OpenMode.WRITE);
        StoreDevices devices = (StoreDevices) Proxy.newProxyInstance(
                StoreDevices.class.getClassLoader(),
                new Class<?>[] {StoreDevices.class},
                (_, method, _) -> switch (method.getName()) {
                    case "data" -> new NoData();
                    case "blocks" -> (64L << 40) / BlockFile.BLOCK;
                    case "measure" -> new StoreDevices.SpaceUsage(64L << 40, null, 0, Long.MAX_VALUE / 2);
                    default -> method.invoke(real);
                });
        return ExtentStore.open(devices, new StoreThreads(), options, reactor, e -> {
            throw e;
        });
    }

    void generate(int objects) {
        RocksExtentStoreFactory.create(directory);
        Bytes data =
                PooledBuffer.wrap(BlockFile.buffer(OBJECT), Bytes.zeros(OBJECT).sums(), () -> {});
        PooledBuffer.retain(data);
        try (ExtentStore store = open(StoreOptions.DEFAULT)) {
            store.submit(new Transaction().add(new Transaction.CreateCollection(PG)), () -> {});
            for (int i = 0; i < objects; i++) {
                outstanding++;
                store.submit(
                        new Transaction()
                                .add(PG, new ObjectChange.Write(numbered(i), 0, data))
                                .add(PG, new ObjectChange.SetAttributes(numbered(i), Bytes.of("_"), Bytes.zeros(300)))
                                .add(
                                        PG,
                                        new ObjectChange.Clone(
                                                numbered(i), numbered(i).withSnap(1))),
                        () -> outstanding--);
                reactor.runUntil(() -> outstanding < 32);
            }
            reactor.runUntil(() -> outstanding == 0);
        }
        open(StoreOptions.DEFAULT).close(); // empties the journal
    }

    /** The cost of a start with an empty journal, and the data that the store has. */
    record Start(long heapBytes, long readBytes, long millis, long dataBytes) {}

    Start start() {
        long heap = usedHeap();
        long read = readBytes("/proc/self/io");
        long began = System.nanoTime();
        try (ExtentStore store = open(StoreOptions.DEFAULT)) {
            long millis = (System.nanoTime() - began) / 1_000_000;
            long bytes = readBytes("/proc/self/io") - read;
            return new Start(usedHeap() - heap, bytes, millis, store.usage().dataBytes());
        }
    }

    /** Returns the bytes that RocksDB reads from its files for a random object's record, with a cache of this size. */
    long bytesPerLookUp(int objects, long cacheBytes, int count) {
        Random random = new Random(1);
        try (ExtentStore store = open(new StoreOptions(96 << 20, cacheBytes, 128 << 20, 1, Long.MAX_VALUE))) {
            long before = 0;
            for (int i = -count; i < count; i++) {
                before = i == 0 ? readBytes("/proc/thread-self/io") : before;
                if (store.size(PG, numbered(random.nextInt(objects))) != OBJECT) {
                    throw new AssertionError("an object is missing");
                }
            }
            return (readBytes("/proc/thread-self/io") - before) / count;
        }
    }

    private static long usedHeap() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    /** Returns the bytes that system calls have read so far, from the disk or from its cache. */
    private static long readBytes(String counters) {
        try {
            return Long.parseLong(
                    Files.readAllLines(Path.of(counters)).getFirst().substring("rchar: ".length()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package io.spirula.rgw.store.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.it.support.Tier;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills a process while it writes, and checks that the store has everything that was acknowledged. */
@Tag(Tier.CI)
class FileStoreKillTest {
    private static final CellAddress OBJECT = new CellAddress(TableSection.CURRENT);
    private static final int WRITERS = 8;

    /** The process that is killed. Each writer prints the number of its object when the object is durable. */
    static final class Writer {
        public static void main(String[] args) throws IOException {
            NettyReactor reactor = NettyReactor.start("killed");
            FileStore store = FileStore.open(Path.of(args[0]), reactor, true);
            int first = Integer.parseInt(args[1]);
            store.createTable("table").join();
            for (int i = 0; i < WRITERS; i++) {
                write(store, first + i);
            }
            System.in.read(); // Returns if the test ends without killing this process.
        }

        private static void write(FileStore store, int number) {
            Bytes id = Bytes.of(Integer.toString(number));
            store.blobs("STANDARD")
                    .write(id.utf8(), 0, data(number))
                    .thenCompose(_ -> store.table("table")
                            .commit(new RowCompareAndSet(id).put(OBJECT, id).add("objects", 1)))
                    .thenAccept(_ -> {
                        System.out.println(number);
                        write(store, number + WRITERS);
                    })
                    .exceptionally(error -> {
                        System.err.println("cannot write object " + number + ": " + error);
                        System.exit(1);
                        return null;
                    });
        }
    }

    private static Bytes data(int number) {
        byte[] data = new byte[100_000 + number];
        new Random(number).nextBytes(data);
        return Bytes.wrap(data);
    }

    @Test
    void acknowledgedObjectsOutliveTheProcess(@TempDir Path directory) throws Exception {
        NettyReactor reactor = NettyReactor.start("kill-test");
        List<Integer> acknowledged = new ArrayList<>();
        for (int round = 1; round <= 3; round++) {
            acknowledged.addAll(killWriter(directory, round * 10_000, 20 * round));
            try (FileStore store = FileStore.open(directory, reactor, true)) {
                check(store, acknowledged);
            }
        }
        reactor.close();
    }

    /** Starts a process that writes objects, and kills it. Returns the first {@code count} objects that it wrote. */
    private static List<Integer> killWriter(Path directory, int first, int count) throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Writer.class.getName(),
                        directory.toString(),
                        Integer.toString(first))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader out = process.inputReader()) {
            List<Integer> numbers = out.lines()
                    .filter(line -> line.matches("\\d+")) // the others are of the log
                    .limit(count)
                    .map(Integer::valueOf)
                    .toList();
            assertThat(numbers).hasSize(count);
            assertThat(process.isAlive()).isTrue();
            return numbers;
        } finally {
            process.destroyForcibly();
            assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    private static void check(FileStore store, List<Integer> acknowledged) throws Exception {
        Table table = store.table("table");
        Table.Page page = table.scan(TableSection.CURRENT, Bytes.EMPTY, Bytes.EMPTY, 10_000)
                .get(30, TimeUnit.SECONDS);
        List<Integer> stored = page.entries().stream()
                .map(entry -> Integer.valueOf(entry.row().utf8()))
                .toList();
        assertThat(stored).containsAll(acknowledged);
        assertThat(table.counters().get(30, TimeUnit.SECONDS)).isEqualTo(Map.of("objects", (long) stored.size()));
        for (int number : stored) {
            assertThat(store.blobs("STANDARD")
                            .read(Integer.toString(number), 0, 0, BlobStore.PIECE_BYTES)
                            .get(30, TimeUnit.SECONDS))
                    .isEqualTo(data(number));
        }
    }
}

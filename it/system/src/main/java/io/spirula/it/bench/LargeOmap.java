package io.spirula.it.bench;

import io.spirula.common.encoding.Bytes;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The Java client of {@code it/bench/rbd-against-ceph}. It executes each line of its input, which is "write", "write4",
 * "list" or "remove", on the omap of one object, and then prints an empty line.
 */
public final class LargeOmap {
    private static final int BATCH = 1000;
    private static final Bytes OBJECT = Bytes.of("index");

    private LargeOmap() {}

    /** @param args the cluster's configuration file, its keyring, a pool, and the number of batches of 1000 keys */
    public static void main(String[] args) throws IOException {
        List<Map<Bytes, Bytes>> batches = batches(Integer.parseInt(args[3]));
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (Rados rados =
                Rados.builder().conf(Path.of(args[0])).keyring(Path.of(args[1])).connect()) {
            IoCtx pool = rados.ioCtx(args[2]);
            System.out.println();
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                switch (line) {
                    case "write" -> batches.forEach(batch -> pool.setOmap(OBJECT, batch));
                    case "write4" -> writeFourAtATime(pool, batches);
                    case "list" -> {
                        long keys = pool.omapEntries(OBJECT).count();
                        if (keys != (long) batches.size() * BATCH) {
                            throw new IllegalStateException("the omap has " + keys + " keys");
                        }
                    }
                    default -> pool.remove(OBJECT);
                }
                System.out.println();
            }
        }
    }

    private static void writeFourAtATime(IoCtx pool, List<Map<Bytes, Bytes>> batches) {
        ArrayDeque<CompletableFuture<?>> running = new ArrayDeque<>();
        for (Map<Bytes, Bytes> batch : batches) {
            running.add(pool.async().setOmap(OBJECT, batch));
            if (running.size() == 4) {
                running.remove().join();
            }
        }
        running.forEach(CompletableFuture::join);
    }

    private static List<Map<Bytes, Bytes>> batches(int count) {
        Bytes value = Bytes.of("value".repeat(4));
        List<Map<Bytes, Bytes>> batches = new ArrayList<>();
        for (int batch = 0; batch < count; batch++) {
            String prefix = String.format(Locale.ROOT, "key-%06d-", batch);
            Map<Bytes, Bytes> pairs = new TreeMap<>();
            for (int key = 0; key < BATCH; key++) {
                pairs.put(Bytes.of(prefix + (BATCH + key)), value);
            }
            batches.add(pairs);
        }
        return batches;
    }
}

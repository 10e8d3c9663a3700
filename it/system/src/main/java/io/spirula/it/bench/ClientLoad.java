package io.spirula.it.bench;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.librados.striper.StripedObject;
import io.spirula.librados.striper.Striper;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/**
 * The Java side of {@code it/bench/client-against-librados}. Arguments: a ceph.conf, a pool and a file to upload. Each
 * input line has a workload with its seconds or blocks, and is answered with the number of operations and their
 * seconds.
 */
public final class ClientLoad {
    private static final int DEPTH = 16;
    private static final int SMALL_BYTES = 4096;

    private final IoCtx io;
    private final Path file;
    private final StripedObject stream;
    private final byte[] block = new byte[4 << 20];
    private final List<Bytes> objects =
            IntStream.range(0, 64).mapToObj(i -> Bytes.of("java." + i)).toList();

    private ClientLoad(IoCtx io, Path file) {
        this.file = file;
        this.io = io;
        stream = Striper.of(io).object("stream");
        ThreadLocalRandom.current().nextBytes(block);
        objects.forEach(object -> io.writeFull(object, Bytes.wrap(block)));
    }

    public static void main(String[] args) throws IOException {
        try (Rados rados = Rados.builder().conf(Path.of(args[0])).connect()) {
            ClientLoad load = new ClientLoad(rados.ioCtx(args[1]), Path.of(args[2]));
            for (String line = IO.readln(); line != null; line = IO.readln()) {
                String[] words = line.split(" ");
                long start = System.nanoTime();
                long operations = load.run(words[0], Integer.parseInt(words[1]));
                double seconds = (System.nanoTime() - start) / 1e9;
                if (words[0].matches("download|put")) {
                    load.stream.remove();
                }
                System.out.println(operations + " " + seconds);
            }
        }
    }

    private long run(String workload, int amount) throws IOException {
        AsyncIoCtx async = io.async();
        return switch (workload) {
            case "write" -> repeat(amount, (object, at) -> async.write(object, at, Bytes.wrap(block, at, SMALL_BYTES)));
            case "read" -> repeat(amount, (object, at) -> async.read(object, at, SMALL_BYTES));
            case "upload" -> upload(amount) / block.length;
            case "put" -> stream.upload(file) / block.length;
            case "download" -> stream.download(OutputStream.nullOutputStream()) / block.length;
            default -> throw new IllegalArgumentException(workload);
        };
    }

    private long upload(int blocks) throws IOException {
        return stream.uploadFrom(out -> {
            for (int i = 0; i < blocks; i++) {
                out.write(block);
            }
        });
    }

    /** Starts all requests from this thread, as fio does. Continuations on the client's thread would cost less. */
    private long repeat(int seconds, BiFunction<Bytes, Integer, CompletableFuture<?>> request) {
        Semaphore free = new Semaphore(DEPTH);
        CompletableFuture<Long> result = new CompletableFuture<>();
        ThreadLocalRandom random = ThreadLocalRandom.current();
        long count = 0;
        for (long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds); System.nanoTime() < end; count++) {
            free.acquireUninterruptibly();
            Bytes object = objects.get(random.nextInt(objects.size()));
            Futures.whenDone(request.apply(object, random.nextInt(block.length) & -SMALL_BYTES), (_, error) -> {
                if (error != null) {
                    result.completeExceptionally(error);
                }
                free.release();
            });
        }
        free.acquireUninterruptibly(DEPTH);
        result.complete(count);
        return result.join();
    }
}

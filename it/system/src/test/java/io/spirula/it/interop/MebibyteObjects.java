package io.spirula.it.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.librados.IoCtx;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/** Reads and writes objects of one mebibyte, which fill a disk quickly. Their contents follow from their numbers. */
public record MebibyteObjects(IoCtx io) {
    public CompletableFuture<Void> write(int number) {
        return CompletableFuture.runAsync(() -> io.writeFull(name(number), contents(number)));
    }

    public CompletableFuture<byte[]> read(int number) {
        return CompletableFuture.supplyAsync(() -> io.read(name(number)));
    }

    public void verify(List<Integer> numbers) {
        for (int number : numbers) {
            assertThat(io.read(name(number))).as(name(number)).isEqualTo(contents(number));
        }
    }

    private static String name(int number) {
        return "object" + number;
    }

    public static byte[] contents(int number) {
        byte[] bytes = new byte[1 << 20];
        new Random(number).nextBytes(bytes);
        return bytes;
    }
}

package io.spirula.rgw.store.file;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * A counter that changes whenever the calling thread reads from a disk instead of the page cache. Without Linux's I/O
 * accounting it changes at each call, so that every read counts as one from a disk.
 */
final class ThreadDiskReads implements LongSupplier {
    private static final String FIELD = "read_bytes: ";

    private final AtomicLong calls = new AtomicLong();

    @Override
    public long getAsLong() {
        try (InputStream in = new FileInputStream("/proc/thread-self/io")) {
            String text = new String(in.readNBytes(512), StandardCharsets.US_ASCII);
            int at = text.indexOf(FIELD);
            return at < 0
                    ? calls.decrementAndGet()
                    : Long.parseLong(text, at + FIELD.length(), text.indexOf('\n', at), 10);
        } catch (IOException e) {
            return calls.decrementAndGet();
        }
    }
}

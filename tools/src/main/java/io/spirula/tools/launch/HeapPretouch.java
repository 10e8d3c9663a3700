package io.spirula.tools.launch;

import io.spirula.osd.store.disk.LinuxMemory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Faults in the pages of the whole heap once half of it is in use. Otherwise the garbage collector touches new pages
 * first, while all threads wait. A huge page can take several milliseconds: in a virtual machine, or if Linux has to
 * compact memory for it. The JVM's option AlwaysPreTouch would make idle OSDs large and their start slow.
 */
final class HeapPretouch {
    private static final Logger LOG = LoggerFactory.getLogger(HeapPretouch.class);

    private static final long STEP_BYTES = 2 << 20;
    private static final Duration STEP_PAUSE = Duration.ofMillis(20);
    private static final Duration CHECK_PAUSE = Duration.ofMillis(500);

    private HeapPretouch() {}

    /** Starts the thread that watches the heap for the life of the process. */
    static void start() {
        Thread.ofPlatform().name("heap-pretouch").daemon().start(HeapPretouch::watch);
    }

    private static void watch() {
        Runtime runtime = Runtime.getRuntime();
        try {
            for (long touched = 0; ; Thread.sleep(CHECK_PAUSE)) {
                long heapBytes = runtime.totalMemory();
                if (heapBytes > touched && runtime.freeMemory() < heapBytes / 2) {
                    touch(heapBytes);
                    touched = heapBytes;
                }
            }
        } catch (IOException | InterruptedException e) {
            LOG.debug("the heap's pages are left to their first use: {}", e.toString());
        }
    }

    /** Touches the mapping that has most of the heap. The JVM does not tell its address, but no other is that large. */
    private static void touch(long heapBytes) throws IOException, InterruptedException {
        for (String line : Files.readAllLines(Path.of("/proc/self/maps"))) {
            String[] fields = line.split("[- ]+", 3);
            long start = Long.parseUnsignedLong(fields[0], 16);
            long bytes = Long.parseUnsignedLong(fields[1], 16) - start;
            if (fields[2].strip().equals("rw-p 00000000 00:00 0") && bytes > heapBytes * 3 / 4 && bytes <= heapBytes) {
                for (long done = 0; done < bytes; done += STEP_BYTES) {
                    long length = Math.min(STEP_BYTES, bytes - done);
                    if (!LinuxMemory.populate(start + done, length)) {
                        return;
                    }
                    Thread.sleep(STEP_PAUSE);
                }
            }
        }
    }
}

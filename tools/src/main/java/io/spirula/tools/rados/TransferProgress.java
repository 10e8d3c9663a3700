package io.spirula.tools.rados;

import io.spirula.common.format.NumberFormats;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Shows the progress of a long transfer on a terminal. Prints nothing if there is no terminal. */
final class TransferProgress implements AutoCloseable {
    private static final long SHOW_AFTER_NANOS = 500_000_000;
    private static final long EVERY_NANOS = 200_000_000;
    private static final int WIDTH = 30;

    private final PrintStream out;
    private final String what;
    private final long total;
    private final boolean visible = isTerminal();
    private final long started = System.nanoTime();
    private long shown;

    /**
     * Starts to show the progress of a transfer.
     *
     * @param total the size in bytes; negative if unknown
     */
    TransferProgress(PrintStream out, String what, long total) {
        this.out = out;
        this.what = what;
        this.total = total;
    }

    private static boolean isTerminal() {
        try {
            Path target = Files.readSymbolicLink(Path.of("/proc/self/fd/2"));
            return target.startsWith("/dev/pts") || target.startsWith("/dev/tty");
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    void at(long bytes) {
        long now = System.nanoTime();
        if (!visible || now - started < SHOW_AFTER_NANOS || now - shown < EVERY_NANOS) {
            return;
        }
        shown = now;
        String rate = NumberFormats.bytes((long) (bytes / ((now - started) / 1e9))) + "/s";
        if (total > 0) {
            int filled = (int) Math.min(WIDTH, bytes * WIDTH / total);
            out.printf(
                    "\r%s [%s%s] %3d%% %s of %s, %s   ",
                    what,
                    "#".repeat(filled),
                    " ".repeat(WIDTH - filled),
                    Math.min(100, bytes * 100 / total),
                    NumberFormats.bytes(bytes),
                    NumberFormats.bytes(total),
                    rate);
        } else {
            out.printf("\r%s %s, %s   ", what, NumberFormats.bytes(bytes), rate);
        }
        out.flush();
    }

    @Override
    public void close() {
        if (shown != 0) {
            out.print("\r" + " ".repeat(78) + "\r");
            out.flush();
        }
    }
}

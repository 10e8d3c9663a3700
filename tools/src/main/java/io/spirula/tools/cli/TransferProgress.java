package io.spirula.tools.cli;

import io.spirula.common.daemon.SecretOutput;
import io.spirula.common.format.NumberFormats;
import java.io.PrintStream;

/** Shows the progress of a long transfer on a terminal. Prints nothing if there is no terminal. */
public final class TransferProgress implements AutoCloseable {
    private static final long SHOW_AFTER_NANOS = 500_000_000;
    private static final long EVERY_NANOS = 200_000_000;
    private static final int WIDTH = 30;

    private final PrintStream out;
    private final String what;
    private final long total;
    private final boolean visible = SecretOutput.isTerminal(2);
    private final long started = System.nanoTime();
    private long shown;

    /**
     * Starts to show the progress of a transfer.
     *
     * @param total the size in bytes; negative if unknown
     */
    public TransferProgress(PrintStream out, String what, long total) {
        this.out = out;
        this.what = what;
        this.total = total;
    }

    /** Shows how many bytes have been transferred. */
    public void at(long bytes) {
        if (isDue()) {
            String rate = NumberFormats.bytes((long) (bytes / ((shown - started) / 1e9))) + "/s";
            String amount = NumberFormats.bytes(bytes);
            show((total > 0 ? bar((double) bytes / total) + " " + amount + " of " + NumberFormats.bytes(total) : amount)
                    + ", " + rate);
        }
    }

    /** Shows the completed fraction, from 0 to 1, of work that is not measured in bytes. */
    public void atFraction(double done) {
        if (isDue()) {
            show(bar(done));
        }
    }

    private boolean isDue() {
        long now = System.nanoTime();
        if (!visible || now - started < SHOW_AFTER_NANOS || now - shown < EVERY_NANOS) {
            return false;
        }
        shown = now;
        return true;
    }

    private static String bar(double done) {
        int filled = (int) Math.min(WIDTH, done * WIDTH);
        return "[%s%s] %3d%%"
                .formatted("#".repeat(filled), " ".repeat(WIDTH - filled), (int) Math.min(100, done * 100));
    }

    private void show(String state) {
        out.print("\r" + what + " " + state + "   ");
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

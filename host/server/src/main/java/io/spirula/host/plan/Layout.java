package io.spirula.host.plan;

import io.spirula.common.config.ConfigException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The redundancy of S3 data. Index and metadata get as many copies as survive the same losses.
 *
 * @param k the number of data shards; 1 for whole copies
 * @param m the number of coding shards, or of further copies
 */
public record Layout(int k, int m) {
    private static final Pattern COPIES = Pattern.compile("copies=([123])");
    private static final Pattern CODE = Pattern.compile("([2-9]|1[0-6])\\+2");

    /** Returns the default for a new cluster. With fewer than three disks, the copies are added when disks are. */
    public static Layout forDisks(int disks) {
        return new Layout(disks < 4 ? 1 : disks < 6 ? 2 : 4, 2);
    }

    /**
     * Parses the result of {@link #toString}.
     *
     * @throws ConfigException if the text is no layout
     */
    public static Layout parse(String text) {
        Matcher copies = COPIES.matcher(text);
        if (copies.matches()) {
            return new Layout(1, Integer.parseInt(copies.group(1)) - 1);
        }
        Matcher code = CODE.matcher(text);
        if (code.matches()) {
            return new Layout(Integer.parseInt(code.group(1)), 2);
        }
        throw new ConfigException("'" + text + "' is no layout: give copies=1 to copies=3, or a code from 2+2 to 16+2");
    }

    public boolean isErasure() {
        return k > 1;
    }

    /** Returns the number of copies in replicated pools, once there are enough disks. */
    public int copies() {
        return m + 1;
    }

    @Override
    public String toString() {
        return isErasure() ? k + "+" + m : "copies=" + copies();
    }
}

package io.spirula.mgr.plan;

import io.spirula.common.config.ConfigException;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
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
    private static final Pattern CODE = Pattern.compile("([2-9]|1[0-6])\\+([2-8])");

    /** Three whole copies. With fewer than three disks, they are added when disks are. */
    public static final Layout THREE_COPIES = new Layout(1, 2);

    /** The word with which an operator leaves the choice to the manager. */
    public static final String AUTO = "auto";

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
            return new Layout(Integer.parseInt(code.group(1)), Integer.parseInt(code.group(2)));
        }
        throw new ConfigException(
                "'" + text + "' is no layout: give auto, copies=1 to copies=3, or a code from 2+2 to 16+8");
    }

    /** Returns the layout that a pool has. */
    public static Layout of(OsdMap map, PgPool pool) {
        int k = pool.isErasure() ? map.dataShards(pool) : 1;
        return new Layout(k, pool.size() - k);
    }

    /** Returns the number of copies or shards of an object. */
    public int size() {
        return k + m;
    }

    public boolean isErasure() {
        return k > 1;
    }

    /**
     * Returns the number of copies in replicated pools, once there are enough disks. Only the S3 index and metadata get
     * more.
     */
    public int copies() {
        return Math.min(3, m + 1);
    }

    @Override
    public String toString() {
        return isErasure() ? k + "+" + m : "copies=" + size();
    }
}

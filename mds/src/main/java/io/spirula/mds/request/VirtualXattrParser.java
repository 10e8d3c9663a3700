package io.spirula.mds.request;

import io.spirula.common.types.Errno;
import io.spirula.mds.state.ErrnoException;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the values of virtual attributes. Each method throws {@link ErrnoException} with EINVAL for a text that Ceph
 * 20 refuses. Source: mds/Server.cc, common/strtol.cc.
 */
final class VirtualXattrParser {
    private static final Pattern SIZE = Pattern.compile("([+-]?\\d+)(?:([KMGTPE])i?B?|BB?)?");
    private static final Pattern PAIR = Pattern.compile("([a-zA-Z_]\\w*)=([a-z0-9:-_.-]+)");

    private VirtualXattrParser() {}

    /** Parses a decimal number, which may have a sign but no blanks. */
    static long integer(String text, long least, long most) {
        ErrnoException.unless(text.matches("[+-]?\\d+"), Errno.EINVAL);
        try {
            long number = Long.parseLong(text);
            ErrnoException.unless(least <= number && number <= most, Errno.EINVAL);
            return number;
        } catch (NumberFormatException e) {
            throw new ErrnoException(Errno.EINVAL);
        }
    }

    /** Parses a number of bytes. {@code G}, {@code GB}, {@code Gi} and {@code GiB} all mean 2^30. */
    static long bytes(String text) {
        Matcher size = SIZE.matcher(text);
        ErrnoException.unless(size.matches(), Errno.EINVAL);
        int shift = size.group(2) == null ? 0 : 10 * (1 + "KMGTPE".indexOf(size.group(2)));
        return integer(size.group(1), 0, Long.MAX_VALUE >> shift) << shift;
    }

    static double decimal(String text) {
        ErrnoException.unless(text.matches("[+-]?(\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d+)?"), Errno.EINVAL);
        return Double.parseDouble(text);
    }

    /** Parses {@code true}, {@code false} or a number. */
    static boolean bool(String text) {
        return text.equalsIgnoreCase("true")
                || !text.equalsIgnoreCase("false")
                        && integer(text.stripLeading(), Integer.MIN_VALUE, Integer.MAX_VALUE) != 0;
    }

    /** Parses pairs such as {@code a=1 b=2}, and sorts them. The first value of a key counts. */
    static Map<String, String> pairs(String text) {
        Map<String, String> pairs = new TreeMap<>();
        for (String word : text.split(" ", -1)) {
            Matcher pair = PAIR.matcher(word);
            ErrnoException.unless(pair.matches(), Errno.EINVAL);
            pairs.putIfAbsent(pair.group(1), pair.group(2));
        }
        return pairs;
    }
}

package io.spirula.osd.cls.numops;

import io.spirula.common.format.NumberFormats;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses numbers as C's strtod does, and formats them as printf does with {@code %.10g}. */
final class NumberStringFormat {
    private static final int DIGITS = 10;

    private static final Pattern NUMBER = Pattern.compile("""
            [ \\t\\n\\x0B\\f\\r]*+(?<sign>[+-]?)(?:\
            (?<decimal>(?:\\d++\\.?+\\d*+|\\.\\d++)(?:e[+-]?\\d++)?)|\
            (?<hex>0x(?:[0-9a-f]++\\.?+[0-9a-f]*+|\\.[0-9a-f]++))(?<power>p[+-]?\\d++)?|\
            (?<infinity>inf(?:inity)?)|(?<nan>nan))""", Pattern.CASE_INSENSITIVE);

    private NumberStringFormat() {}

    /** Returns the number, 0 for an empty text, or null if the text is not a number. */
    static @Nullable Double parse(String text) {
        if (text.isEmpty()) {
            return 0.0;
        }
        Matcher m = NUMBER.matcher(text);
        if (!m.matches()) {
            return null;
        }
        double size;
        if (m.group("decimal") != null) {
            size = Double.parseDouble(m.group("decimal"));
        } else if (m.group("hex") != null) {
            size = Double.parseDouble(m.group("hex") + (m.group("power") == null ? "p0" : m.group("power")));
        } else {
            size = m.group("infinity") != null ? Double.POSITIVE_INFINITY : Double.NaN;
        }
        return m.group("sign").equals("-") ? -size : size;
    }

    static String print(double value) {
        return Double.isNaN(value) ? "nan" : NumberFormats.general(value, DIGITS);
    }
}

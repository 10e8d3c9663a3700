package io.spirula.common.config;

import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.Errno;
import io.spirula.common.types.Uuid;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Locale;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The types of options: how values are written, checked and normalized. The rules and error messages follow Ceph's
 * common/options.cc, common/strtol.cc and common/ceph_time.cc.
 */
public enum OptionType {
    STR,
    BOOL,
    INT,
    UINT,
    FLOAT,
    SIZE,
    SECS,
    MILLISECS,
    ADDR,
    ADDRVEC,
    UUID,
    /** The log level of a subsystem: {@code 1/5}, or one number for both parts. Descriptions show it as a string. */
    LEVELS;

    private static final Pattern LEVEL = Pattern.compile("^\\s*([+-]?\\d{1,9})(?:/\\s*([+-]?\\d{1,9}))?");
    private static final String SI = "KMGTPE";

    /** Returns Ceph's name of this type of options. */
    public String label() {
        return this == LEVELS ? "str" : name().toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the normalized form of an option's value.
     *
     * @throws InvalidOptionValue if it is invalid
     */
    public String normalized(String text) {
        return switch (this) {
            case STR -> text;
            case BOOL -> bool(text);
            case INT -> si(text).toString();
            case UINT -> positive("strict_sistrtoll", si(text)).toString();
            case FLOAT -> real(text);
            case SIZE -> positive("strict_iecstrtoll", iec(text)).toString();
            case SECS -> span(text);
            case MILLISECS -> milliseconds(text);
            case ADDR -> address(text);
            case ADDRVEC -> addresses(text);
            case UUID -> uuid(text);
            case LEVELS -> levels(text);
        };
    }

    boolean isNumber() {
        return switch (this) {
            case BOOL, INT, UINT, FLOAT, SIZE, SECS, MILLISECS -> true;
            case STR, ADDR, ADDRVEC, UUID, LEVELS -> false;
        };
    }

    private static String bool(String text) {
        String word = text.toLowerCase(Locale.ROOT);
        return word.equals("true") || word.equals("false")
                ? word
                : Boolean.toString(whole(text).signum() != 0);
    }

    private static String milliseconds(String text) {
        if (!text.matches("[+-]?\\d{1,19}")) {
            throw new InvalidOptionValue("bad lexical cast: source type value could not be interpreted as target");
        }
        return new BigInteger(text).mod(BigInteger.ONE.shiftLeft(64)).toString();
    }

    private static String uuid(String text) {
        try {
            return Uuid.parse(text).toString();
        } catch (IllegalArgumentException e) {
            throw new InvalidOptionValue("");
        }
    }

    private static String levels(String text) {
        Matcher m = LEVEL.matcher(text);
        if (!m.find()) {
            throw new InvalidOptionValue("value must take the form N or N/M, where N and M are integers");
        }
        long log = Long.parseLong(m.group(1));
        long gather = m.group(2) == null ? log : Long.parseLong(m.group(2));
        if (log < 0 || log > 99 || gather < 0 || gather > 99) {
            throw new InvalidOptionValue(Errno.ERANGE, "value must be in range [0, 99]");
        }
        return log + "/" + gather;
    }

    private static BigInteger whole(String text) {
        String digits = text.stripLeading();
        if (!digits.matches("[+-]?\\d+")) {
            throw new InvalidOptionValue("Expected option value to be integer, got '" + text + "'");
        }
        BigInteger value = new BigInteger(digits);
        if (value.bitLength() > 63) {
            throw new InvalidOptionValue("The option value '" + text + "' seems to be invalid");
        }
        return value;
    }

    private static BigInteger positive(String parser, BigInteger value) {
        if (value.signum() < 0) {
            throw new InvalidOptionValue(parser + ": value should not be negative");
        }
        return value;
    }

    private static BigInteger inRange(String parser, BigInteger value) {
        if (value.bitLength() > 63) {
            throw new InvalidOptionValue(
                    parser + ": value seems to be too " + (value.signum() < 0 ? "small" : "large"));
        }
        return value;
    }

    private static BigInteger si(String text) {
        if (text.isEmpty()) {
            throw new InvalidOptionValue("strict_sistrtoll: value not specified");
        }
        int end = unitStart(text);
        String unit = text.substring(end);
        if (unit.isEmpty() || unit.equals("B")) {
            return whole(text); // Ceph first takes a lone B for a unit, and then for a part of the number.
        }
        int power = unit.length() == 1 ? SI.indexOf(unit) : -1;
        if (power < 0) {
            throw new InvalidOptionValue("strict_si_cast: unit prefix not recognized");
        }
        return inRange("strict_sistrtoll", whole(text.substring(0, end)).multiply(BigInteger.TEN.pow(3 * (power + 1))));
    }

    private static BigInteger iec(String text) {
        if (text.isEmpty()) {
            throw new InvalidOptionValue("strict_iecstrtoll: value not specified");
        }
        int end = unitStart(text);
        String unit = text.substring(end);
        if (unit.equals("Bi")) {
            throw new InvalidOptionValue("strict_iecstrtoll: illegal prefix \"Bi\"");
        }
        if (unit.length() > 2) {
            throw new InvalidOptionValue("strict_iecstrtoll: illegal prefix (length > 2)");
        }
        int power = unit.isEmpty() || unit.startsWith("B") ? 0 : SI.indexOf(unit.charAt(0)) + 1;
        if (power == 0 && !unit.isEmpty() && !unit.startsWith("B")) {
            throw new InvalidOptionValue("strict_iecstrtoll: unit prefix not recognized");
        }
        return inRange("strict_iecstrtoll", whole(text.substring(0, end)).shiftLeft(10 * power));
    }

    private static int unitStart(String text) {
        return skip(text, 0, c -> "+-0123456789".indexOf(c) >= 0);
    }

    private static String real(String text) {
        String bare = text.stripLeading();
        Matcher m = Pattern.compile("[+-]?(?:0[xX][\\da-fA-F]+|(?:\\d+\\.?\\d*|\\.\\d+)(?:[eE][+-]?\\d+)?|nan|inf)")
                .matcher(bare);
        if (!m.lookingAt()) {
            throw new InvalidOptionValue("strict_strtod: expected double, got: '" + text + "'");
        }
        if (m.end() < bare.length()) {
            throw new InvalidOptionValue("strict_strtod: garbage at end of string. got: '" + text + "'");
        }
        if (bare.endsWith("nan") || bare.endsWith("inf")) {
            return bare;
        }
        boolean hex = bare.toLowerCase(Locale.ROOT).contains("0x");
        double value = hex ? Double.parseDouble(bare + "p0") : Double.parseDouble(bare);
        if (Double.isInfinite(value)) {
            throw new InvalidOptionValue("strict_strtod: floating point overflow parsing '" + text + "'");
        }
        return fixed(value);
    }

    /** Formats a number as C's printf does with {@code %f}. */
    static String fixed(double value) {
        return String.format(Locale.ROOT, "%.6f", new BigDecimal(value));
    }

    private static String span(String text) {
        long total = 0;
        int at = 0;
        while (true) {
            at = skip(text, at, Character::isWhitespace);
            if (at == text.length()) {
                return Long.toString(total);
            }
            int from = at;
            at = skip(text, from, Character::isDigit);
            if (at == from) {
                throw new InvalidOptionValue("expected digit");
            }
            long number = whole(text.substring(from, at)).longValue();
            int unitFrom = skip(text, at, Character::isWhitespace);
            at = skip(text, unitFrom, Character::isLetter);
            String unit = text.substring(unitFrom, at);
            if (unit.isEmpty() && at < text.length() && !Character.isDigit(text.charAt(at))) {
                throw new InvalidOptionValue("unexpected trailing '" + text.substring(at) + "'");
            }
            total += number * seconds(unit);
        }
    }

    private static int skip(String text, int from, IntPredicate skipped) {
        int at = from;
        while (at < text.length() && skipped.test(text.charAt(at))) {
            at++;
        }
        return at;
    }

    private static long seconds(String unit) {
        return switch (unit) {
            case "", "s", "sec", "second", "seconds" -> 1;
            case "m", "min", "minute", "minutes" -> 60;
            case "h", "hr", "hour", "hours" -> 3_600;
            case "d", "day", "days" -> 86_400;
            case "w", "wk", "week", "weeks" -> 604_800;
            case "mo", "month", "months" -> 2_592_000;
            case "y", "yr", "year", "years" -> 31_536_000;
            default -> throw new InvalidOptionValue("unrecogized unit '" + unit + "'");
        };
    }

    private static String addresses(String text) {
        String bare = text.startsWith("[") && text.endsWith("]") ? text.substring(1, text.length() - 1) : text;
        for (String one : bare.split(",", -1)) {
            address(one);
        }
        return text.startsWith("[") ? text : address(text);
    }

    private static String address(String text) {
        if (text.equals("-") || text.equals("-1")) {
            return "-";
        }
        String bare = text.replaceFirst("^(v2|any):", "");
        Matcher m = Pattern.compile("(\\d{1,3}(?:\\.\\d{1,3}){3}|\\[[0-9a-fA-F:.]+])(?::(\\d{1,5}))?(?:/(\\d{1,10}))?")
                .matcher(bare);
        if (!m.matches()) {
            throw new InvalidOptionValue("");
        }
        int port = m.group(2) == null ? 0 : Integer.parseInt(m.group(2));
        long nonce = m.group(3) == null ? 0 : Long.parseLong(m.group(3));
        return EntityAddr.msgr2(m.group(1).replaceAll("[\\[\\]]", ""), port, (int) nonce)
                .toString();
    }
}

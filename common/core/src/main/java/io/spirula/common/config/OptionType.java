package io.spirula.common.config;

import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.Errno;
import io.spirula.common.types.Uuid;
import io.spirula.common.value.Booleans;
import io.spirula.common.value.CephAddress;
import io.spirula.common.value.Durations;
import io.spirula.common.value.Networks;
import io.spirula.common.value.Numbers;
import io.spirula.common.value.Sizes;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The types of options: how values are written, checked and normalized. Source: common/options.cc. */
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
    /** A list of networks, which is kept as it is written. Descriptions show it as a string. */
    NETWORKS,
    /** The log level of a subsystem: {@code 1/5}, or one number for both parts. Descriptions show it as a string. */
    LEVELS;

    private static final Pattern LEVEL = Pattern.compile("^\\s*([+-]?\\d{1,9})(?:/\\s*([+-]?\\d{1,9}))?");

    /** Returns Ceph's name of this type of options. */
    public String label() {
        return this == LEVELS || this == NETWORKS ? "str" : name().toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the normalized form of an option's value.
     *
     * @throws InvalidValueException if it is not of this type
     */
    String normalized(String text) {
        return switch (this) {
            case STR -> text;
            case NETWORKS -> {
                Networks.list(text);
                yield text;
            }
            case BOOL -> Boolean.toString(Booleans.parseOrInteger(text));
            case INT -> Long.toString(Numbers.count(text));
            case UINT -> Long.toString(Numbers.unsignedCount(text));
            case FLOAT -> text.strip().matches("[+-]?(nan|inf)") ? text.strip() : fixed(Numbers.real(text));
            case SIZE -> Long.toString(Sizes.bytes(text));
            case SECS -> text.isBlank() ? "0" : Long.toString(Durations.wholeSeconds(text));
            case MILLISECS -> Long.toString(Durations.whole(text, Duration.ofMillis(1)));
            case ADDR -> address(text);
            case ADDRVEC -> addresses(text);
            case UUID -> uuid(text);
            case LEVELS -> levels(text);
        };
    }

    boolean isNumber() {
        return switch (this) {
            case BOOL, INT, UINT, FLOAT, SIZE, SECS, MILLISECS -> true;
            case STR, ADDR, ADDRVEC, UUID, NETWORKS, LEVELS -> false;
        };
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

    /** Formats a number as C's printf does with {@code %f}. */
    static String fixed(double value) {
        return String.format(Locale.ROOT, "%.6f", new BigDecimal(value));
    }

    private static String addresses(String text) {
        if (!text.startsWith("[") || !text.endsWith("]")) {
            return address(text);
        }
        for (String one : text.substring(1, text.length() - 1).split(",", -1)) {
            address(one);
        }
        return text;
    }

    private static String address(String text) {
        if (text.equals("-") || text.equals("-1")) {
            return "-";
        }
        EntityAddr address = CephAddress.parse(text).literal();
        return (address.kind() == EntityAddr.Kind.ANY ? address.withKind(EntityAddr.Kind.MSGR2) : address).toString();
    }
}

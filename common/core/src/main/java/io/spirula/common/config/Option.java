package io.spirula.common.config;

import java.math.BigDecimal;
import java.util.List;

/**
 * The description of an option in the table of options.
 *
 * @param level the intended users: basic, advanced or dev
 * @param defaultValue the default in the notation of configuration files
 * @param daemonDefault the default for daemons if it differs, else empty
 * @param min the lowest permitted value, or empty
 * @param max the highest permitted value, or empty
 * @param permitted the permitted values of a string; empty for any value
 * @param services the types of processes that use the option; empty for all
 * @param flags Ceph's flags: runtime, startup, no_mon_update, create, cluster_create
 * @param description a description of one line; empty if Spirula does not use the option
 */
public record Option(
        String name,
        OptionType type,
        String level,
        String defaultValue,
        String daemonDefault,
        String min,
        String max,
        List<String> permitted,
        List<String> services,
        List<String> flags,
        List<String> seeAlso,
        String description,
        Effect effect) {

    /** What an option does in Spirula. Ceph's flags say what it does in upstream programs. */
    public enum Effect {
        /** A running daemon follows changes, if {@link #canUpdateAtRuntime} permits them. */
        LIVE,
        /** A daemon reads the option at its start, also from the monitors. */
        AT_START,
        /** A program reads the option before it reaches the monitors, or must not let them decide. */
        LOCAL,
        /** The option tunes or debugs something that Spirula lacks or does in another way. */
        TUNING,
        /** Upstream clients honor the option themselves. */
        CLIENT,
        /** The option promises something about security, durability or where data goes: see {@link OptionCheck}. */
        PROMISE
    }

    /** Returns whether Spirula ignores a value from the monitors. */
    public boolean isLocal() {
        return effect == Effect.LOCAL || isKeptByNobody();
    }

    /** Returns whether a value from the monitors applies only from a daemon's next start on. */
    public boolean needsRestart() {
        return !isLocal()
                && (effect == Effect.AT_START
                        || effect == Effect.LIVE && !canUpdateAtRuntime() && !name.startsWith("mgr/"));
    }

    /** Returns whether a value is a number that is not finite, for an option that Spirula reads. Ceph accepts those. */
    boolean cannotUse(String value) {
        return type == OptionType.FLOAT && !description.isEmpty() && (value.endsWith("nan") || value.endsWith("inf"));
    }

    /** Returns the normalized form of a value. Throws InvalidValue if it does not fit the type or the bounds. */
    public String normalized(String text) {
        String value = type.normalized(text);
        if (!permitted.isEmpty() && !permitted.contains(value)) {
            throw new InvalidValue(
                    "'" + value + "' is not one of the permitted values: " + String.join(", ", permitted));
        }
        if (name.startsWith("ms_") && name.endsWith("_mode") && !value.matches("\\s*((crc|secure)([,;\\s]+|$)){1,2}")) {
            throw new InvalidValue("'" + value + "' is not a list of the modes crc and secure");
        }
        if (value.equals("nan") || value.endsWith("inf") || min.isEmpty() && max.isEmpty()) {
            return value;
        }
        BigDecimal number = number(value);
        if (!min.isEmpty() && number.compareTo(new BigDecimal(min)) < 0) {
            throw new InvalidValue("Value '" + value + "' is below minimum " + normalizedBound(min));
        }
        if (!max.isEmpty() && number.compareTo(new BigDecimal(max)) > 0) {
            throw new InvalidValue("Value '" + value + "' exceeds maximum " + normalizedBound(max));
        }
        return value;
    }

    /**
     * Returns a value of a file or a command line. Converts numbers with units to plain ones, because the units'
     * meaning depends on the option: {@code 4K} is 4000 for a count and 4096 for a size. Other values remain as
     * written. Throws InvalidValue if a number is required and the value is none.
     */
    String unambiguous(String text) {
        if (!type.isNumber() && type != OptionType.LEVELS) {
            return text;
        }
        String value = normalized(text);
        return type == OptionType.FLOAT || type == OptionType.LEVELS ? text.strip() : value;
    }

    /** Returns a value as a number for comparisons with the bounds. Milliseconds are stored as unsigned numbers. */
    private BigDecimal number(String value) {
        return type == OptionType.MILLISECS ? BigDecimal.valueOf(Long.parseUnsignedLong(value)) : new BigDecimal(value);
    }

    /** Returns an option's lowest or highest value as Ceph prints it. */
    public String normalizedBound(String text) {
        return type == OptionType.FLOAT ? OptionType.fixed(Double.parseDouble(text)) : text;
    }

    /** Returns whether a change takes effect without a restart, according to Ceph's documentation. */
    public boolean canUpdateAtRuntime() {
        boolean promised =
                flags.contains("runtime") || type == OptionType.LEVELS || type.isNumber() && !name.startsWith("mgr/");
        return promised && flags.stream().noneMatch(List.of("startup", "create", "cluster_create")::contains);
    }

    /**
     * Returns whether the monitors must not store the option, because processes need it before they can connect to
     * them.
     */
    public boolean isKeptByNobody() {
        return flags.contains("no_mon_update");
    }

    /** Returns the option's normalized default for daemons or for clients. */
    public String defaultFor(boolean daemon) {
        String text = daemon && !daemonDefault.isEmpty() ? daemonDefault : defaultValue;
        try {
            return type.normalized(text);
        } catch (InvalidValue e) {
            return text;
        }
    }
}

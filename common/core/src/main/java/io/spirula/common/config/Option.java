package io.spirula.common.config;

import io.spirula.common.value.InvalidValueException;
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
        OptionUnit unit,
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
        SupportLevel effect) {
    /** The effect of an option in Spirula. Ceph's flags describe its effect in upstream programs. */
    public enum SupportLevel {
        /** A running daemon applies changes of the option, if {@link #canUpdateAtRuntime} permits them. */
        LIVE,
        /** A daemon reads the option once at startup, from local sources or from the monitors. */
        AT_START,
        /**
         * The option is read only from local sources, because it is needed before the monitors are reachable or must
         * not be under their control.
         */
        LOCAL,
        /**
         * The option has no effect: it tunes or debugs a part of upstream Ceph that Spirula lacks or implements
         * differently.
         */
        TUNING,
        /** The option applies to upstream Ceph's clients, not to Spirula's daemons. */
        CLIENT,
        /**
         * The option requests a guarantee about security, durability or data placement. {@link OptionSupportCheck}
         * rejects the values that Spirula cannot honor.
         */
        PROMISE
    }

    /** Returns whether this option is read only from local sources, so that a value from the monitors is ignored. */
    public boolean isLocal() {
        return effect == SupportLevel.LOCAL || isNoMonUpdate();
    }

    /** Returns whether a daemon must restart to apply a new value of this option from the monitors. */
    public boolean needsRestart() {
        return !isLocal()
                && (effect == SupportLevel.AT_START
                        || effect == SupportLevel.LIVE && !canUpdateAtRuntime() && !name.startsWith("mgr/"));
    }

    /**
     * Returns whether Spirula must reject a value that upstream Ceph accepts: NaN or infinity for a floating-point
     * option that Spirula reads.
     */
    boolean cannotUse(String value) {
        return type == OptionType.FLOAT && !description.isEmpty() && (value.endsWith("nan") || value.endsWith("inf"));
    }

    /**
     * Returns the normalized form of a value.
     *
     * @throws InvalidOptionValue if it does not fit the type or the bounds
     */
    public String normalized(String text) {
        String value = typed(text);
        if (!permitted.isEmpty() && !permitted.contains(value)) {
            throw new InvalidOptionValue(
                    "'" + value + "' is not one of the permitted values: " + String.join(", ", permitted));
        }
        if (name.startsWith("ms_") && name.endsWith("_mode") && !value.matches("\\s*((crc|secure)([,;\\s]+|$)){1,2}")) {
            throw new InvalidOptionValue("'" + value + "' is not a list of the modes crc and secure");
        }
        if (value.endsWith("nan") || value.endsWith("inf") || min.isEmpty() && max.isEmpty()) {
            return value;
        }
        BigDecimal number = new BigDecimal(value);
        if (!min.isEmpty() && number.compareTo(new BigDecimal(min)) < 0) {
            throw new InvalidOptionValue("Value '" + value + "' is below minimum " + normalizedBound(min));
        }
        if (!max.isEmpty() && number.compareTo(new BigDecimal(max)) > 0) {
            throw new InvalidOptionValue("Value '" + value + "' exceeds maximum " + normalizedBound(max));
        }
        return value;
    }

    /**
     * Canonicalizes an option's value from a file or a command line. Converts numbers with units to plain ones, because
     * the units' meaning depends on the option: {@code 4K} is 4000 for a count and 4096 for a size. Other values remain
     * as written.
     *
     * @throws InvalidOptionValue if a number is required and the value is not one
     */
    String unambiguous(String text) {
        if (!type.isNumber() && type != OptionType.LEVELS) {
            return text;
        }
        String value = normalized(text);
        return type == OptionType.FLOAT || type == OptionType.LEVELS
                ? unit.number(text, type).strip()
                : value;
    }

    /** Normalizes a value like {@link #normalized}, but checks only its type and unit. */
    String typed(String text) {
        try {

            return type.normalized(unit.number(text, type));
        } catch (InvalidValueException e) {
            throw new InvalidOptionValue(e);
        }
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
    public boolean isNoMonUpdate() {
        return flags.contains("no_mon_update");
    }

    /** Returns the option's normalized default for daemons or for clients. */
    public String defaultFor(boolean daemon) {
        String text = daemon && !daemonDefault.isEmpty() ? daemonDefault : defaultValue;
        try {
            return typed(text);
        } catch (InvalidOptionValue e) {
            return text;
        }
    }
}

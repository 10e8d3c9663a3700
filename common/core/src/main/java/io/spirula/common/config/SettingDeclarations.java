package io.spirula.common.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Declares and collects the configuration options of one area, such as the OSD. Every program runs these declarations
 * when it starts. To keep the start fast, they use no reflection, lambdas or regular expressions.
 */
final class SettingDeclarations {
    final String title;
    final List<Option> options = new ArrayList<>();

    private final Option.SupportLevel usualEffect;

    SettingDeclarations(String title, Option.SupportLevel usualEffect) {
        this.title = title;
        this.usualEffect = usualEffect;
    }

    Builder<Boolean> bool(String name, boolean value) {
        return new Builder<>(name, OptionType.BOOL, Boolean.class, value, Boolean.toString(value));
    }

    Builder<Long> integer(String name, OptionType type, long value) {
        return new Builder<>(name, type, Long.class, value, Long.toString(value));
    }

    Builder<Double> real(String name, double value) {
        return new Builder<>(name, OptionType.FLOAT, Double.class, value, written(value));
    }

    Builder<Duration> seconds(String name, OptionType type, double value) {
        return new Builder<>(name, type, Duration.class, Setting.seconds(value), written(value))
                .unit(OptionUnit.SECONDS);
    }

    Builder<String> text(String name, String value) {
        return new Builder<>(name, OptionType.STR, String.class, value, value);
    }

    Builder<String> networks(String name, String value) {
        return new Builder<>(name, OptionType.NETWORKS, String.class, value, value);
    }

    Builder<String> levels(String name, String value) {
        return new Builder<>(name, OptionType.LEVELS, String.class, value, value);
    }

    /**
     * Declares an address or UUID option without a default. Its value is an empty string, which is displayed in Ceph's
     * notation for an unset value.
     */
    Builder<String> unset(String name, OptionType type) {
        String none = type == OptionType.UUID ? "00000000-0000-0000-0000-000000000000" : "";
        return new Builder<>(name, type, String.class, "", type == OptionType.ADDR ? "-" : none);
    }

    private static String written(double value) {
        return value == Math.rint(value) ? Long.toString((long) value) : Double.toString(value);
    }

    /** Builds the declaration of one option. {@link Option} explains the properties. */
    final class Builder<T> {
        private final String name;
        private final OptionType type;
        private final Class<T> javaType;
        private final String written;
        private T defaultValue;
        private OptionUnit unit = OptionUnit.NONE;
        private String daemonDefault = "";
        private String level = "advanced";
        private Option.SupportLevel effect = usualEffect;
        private String min = "";
        private String max = "";
        private List<String> permitted = List.of();
        private List<String> services = List.of();
        private List<String> flags = List.of();
        private List<String> seeAlso = List.of();

        private Builder(String name, OptionType type, Class<T> javaType, T defaultValue, String written) {
            this.name = name;
            this.type = type;
            this.javaType = javaType;
            this.defaultValue = defaultValue;
            this.written = written;
        }

        /**
         * Sets the option's default for daemons. Use it only for options that Spirula's clients do not read. The
         * default that the option was declared with then only describes upstream Ceph's clients.
         */
        Builder<T> forDaemons(T value) {
            defaultValue = value;
            daemonDefault = String.valueOf(value);
            return this;
        }

        Builder<T> effect(Option.SupportLevel value) {
            effect = value;
            return this;
        }

        Builder<T> unit(OptionUnit value) {
            unit = value;
            return this;
        }

        Builder<T> level(String value) {
            level = value;
            return this;
        }

        Builder<T> min(String value) {
            min = value;
            return this;
        }

        Builder<T> max(String value) {
            max = value;
            return this;
        }

        Builder<T> oneOf(String... values) {
            permitted = List.of(values);
            return this;
        }

        Builder<T> services(String... values) {
            services = List.of(values);
            return this;
        }

        Builder<T> flags(String... values) {
            flags = List.of(values);
            return this;
        }

        Builder<T> seeAlso(String... values) {
            seeAlso = List.of(values);
            return this;
        }

        /** Sets the one-line description, and registers and returns the finished option. */
        Setting<T> about(String description) {
            Option option = new Option(
                    name,
                    type,
                    unit,
                    level,
                    written,
                    daemonDefault,
                    min,
                    max,
                    permitted,
                    services,
                    flags,
                    seeAlso,
                    description,
                    effect);
            options.add(option);
            return new Setting<>(option, javaType, defaultValue);
        }
    }
}

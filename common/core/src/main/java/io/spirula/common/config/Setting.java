package io.spirula.common.config;

import java.time.Duration;

/**
 * A configuration option that Spirula reads, with the Java type of its values. All are constants of classes such as
 * {@link OsdConf}, and {@link Config#get} returns their values.
 */
public final class Setting<T> {
    private final Option option;
    private final Class<T> type;
    private final T defaultValue;

    Setting(Option option, Class<T> type, T defaultValue) {
        this.option = option;
        this.type = type;
        this.defaultValue = defaultValue;
    }

    public String name() {
        return option.name();
    }

    public Option option() {
        return option;
    }

    /** Returns the option's default value, with metavariables such as {@code $name} unexpanded. */
    public T defaultValue() {
        return defaultValue;
    }

    T parse(String text) {
        Object value = text;
        if (type == Boolean.class) {
            value = ConfigValueParser.bool(name(), text);
        } else if (type == Long.class) {
            value = ConfigValueParser.size(name(), text);
        } else if (type == Double.class) {
            value = ConfigValueParser.real(name(), text);
        } else if (type == Duration.class) {
            value = option.type() == OptionType.FLOAT
                    ? seconds(ConfigValueParser.real(name(), text))
                    : ConfigValueParser.span(name(), text);
        }
        return type.cast(value);
    }

    static Duration seconds(double seconds) {
        return Duration.ofNanos(Math.round(seconds * 1e9));
    }

    @Override
    public String toString() {
        return name();
    }
}

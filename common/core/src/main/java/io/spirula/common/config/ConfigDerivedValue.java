package io.spirula.common.config;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds an object that is derived from configuration options, and rebuilds it whenever they change. Call {@link #get}
 * each time the object is needed. It is usually a record with a method {@code static of(Config)}.
 * {@linkplain #whenChanged Listeners} are called when the new object is not equal to the previous one, for example to
 * restart a timer.
 *
 * <p>Any thread may call {@link #get}. The object is created, and listeners are called, on the thread that changes the
 * configuration: the reactor of its owner.
 */
public final class ConfigDerivedValue<T> implements Supplier<T> {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigDerivedValue.class);

    private final Config config;
    private final Function<Config, T> make;
    private final List<Consumer<T>> listeners = new CopyOnWriteArrayList<>();
    private volatile T value;

    private ConfigDerivedValue(Config config, Function<Config, T> make) {
        this.config = config;
        this.make = make;
        value = make.apply(config);
    }

    /**
     * Creates an object from the current options. If {@code make} fails after a later change, the previous object
     * remains.
     *
     * @throws ConfigException if {@code make} rejects the current options
     */
    public static <T> ConfigDerivedValue<T> of(Config config, Function<Config, T> make) {
        ConfigDerivedValue<T> live = new ConfigDerivedValue<>(config, make);
        config.observe(live::changed);
        return live;
    }

    @Override
    public T get() {
        return value;
    }

    public void whenChanged(Consumer<T> listener) {
        listeners.add(listener);
    }

    private void changed() {
        T now;
        try {
            now = make.apply(config);
        } catch (ConfigException e) {
            LOG.warn("keeping the previous options: {}", e.getMessage());
            return;
        }
        if (!now.equals(value)) {
            value = now;
            listeners.forEach(listener -> listener.accept(now));
        }
    }
}

package io.spirula.osd.hook;

import io.spirula.common.maps.pool.PgPool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link ObjectHook} plugins that are installed on this OSD, by name. They may veto and observe client writes. */
public final class ObjectHookRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(ObjectHookRegistry.class);

    /**
     * The name of the pool application whose metadata configures a pool's {@link ObjectHook} plugins and its event log
     * (change feed).
     */
    private static final String APPLICATION = "spirula";

    /**
     * The separators in a pool's list of {@link ObjectHook} names. The dot is included because upstream's {@code ceph}
     * CLI refuses commas and spaces in a metadata value.
     */
    private static final Pattern SEPARATORS = Pattern.compile("[., ]+");

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** A registry without any {@link ObjectHook} plugins. */
    public static final ObjectHookRegistry NONE = of(List.of());

    private final Map<String, ObjectHook> hooks;

    /**
     * The names of the missing {@link ObjectHook} plugins that have been logged already. A plugin is missing if a pool
     * enables it but this OSD has not installed it.
     */
    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    private ObjectHookRegistry(Map<String, ObjectHook> hooks) {
        this.hooks = hooks;
    }

    /**
     * Returns the hooks that {@link ServiceLoader} finds on the class path.
     *
     * @throws java.util.ServiceConfigurationError if one cannot be loaded
     */
    public static ObjectHookRegistry installed() {
        return of(ServiceLoader.load(ObjectHook.class));
    }

    /**
     * Creates a registry of the given hooks.
     *
     * @throws IllegalStateException if two hooks have the same name, or if a name has a dot, comma or space
     */
    public static ObjectHookRegistry of(Iterable<ObjectHook> hooks) {
        Map<String, ObjectHook> byName = new HashMap<>();
        for (ObjectHook hook : hooks) {
            if (SEPARATORS.matcher(hook.name()).find()) {
                throw new IllegalStateException("a hook's name must have no dot, comma or space: " + hook.name());
            }
            if (byName.put(hook.name(), hook) != null) {
                throw new IllegalStateException("two hooks have the name " + hook.name());
            }
        }
        return new ObjectHookRegistry(Map.copyOf(byName));
    }

    /**
     * Reads from a pool's application metadata which {@link ObjectHook} plugins it enables, and how many writes its
     * event log retains. An invalid number is logged, and the default is used.
     */
    public PoolHookSettings of(@Nullable PgPool pool) {
        Map<String, String> settings = pool == null ? null : pool.applications().get(APPLICATION);
        if (settings == null) {
            return PoolHookSettings.NONE;
        }
        List<ObjectHook> named = new ArrayList<>();
        boolean complete = true;
        for (String name : SEPARATORS.split(settings.getOrDefault("hooks", ""))) {
            ObjectHook hook = hooks.get(name);
            if (hook != null) {
                named.add(hook);
            } else if (!name.isEmpty()) {
                complete = false;
                if (reported.add(name)) {
                    LOG.warn(
                            "a pool refuses all writes, because it names the hook {}; this OSD has {}",
                            name,
                            hooks.keySet());
                }
            }
        }
        long millis = number(settings, "hook_timeout_ms", TIMEOUT.toMillis());
        return new PoolHookSettings(
                List.copyOf(named), complete, Duration.ofMillis(millis), number(settings, "events", 0));
    }

    private static long number(Map<String, String> settings, String name, long fallback) {
        String text = settings.get(name);
        if (text == null) {
            return fallback;
        }
        try {
            return Math.max(0, Long.parseLong(text));
        } catch (NumberFormatException e) {
            LOG.warn("a pool's setting {} is not a number: {}", name, text);
            return fallback;
        }
    }
}

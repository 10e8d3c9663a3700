package io.spirula.mon.pool;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.orMissing;
import static io.spirula.common.command.CommandPreconditions.refuseIf;
import static io.spirula.common.command.CommandPreconditions.requireSure;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.lookup.PoolLookup;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.types.Errno;
import io.spirula.mon.osdmap.OsdmapService;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The commands that set the applications of pools and their metadata. Replies follow Ceph's mon/OSDMonitor.cc. */
public record PoolApplicationCommands(OsdmapService osdmap) {
    /**
     * The keys of the pool application {@code spirula} whose values must be numbers. {@code events} is how many recent
     * writes each PG keeps in a log that clients can follow. {@code hook_timeout_ms} limits how long OSD plugins may
     * inspect a write. The values are checked here, because a typo would turn that log off.
     */
    private static final Set<String> NUMERIC_KEYS = Set.of("events", "hook_timeout_ms");

    public void register(CommandCatalog commands) {
        commands.on("osd pool application enable", this::enableApplication);
        commands.on("osd pool application disable", this::disableApplication);
        commands.on("osd pool application set", c -> changeApplicationKey(c, true));
        commands.on("osd pool application rm", c -> changeApplicationKey(c, false));
        commands.on("osd pool application get", this::getApplications);
    }

    private CommandHandlerResult enableApplication(CommandInvocation call) {
        String name = call.string("pool");
        PgPool pool = PoolLookup.named(osdmap.pendingMap(), name).pool();
        String app = call.string("app");
        invalidIf(app.isEmpty(), "application name must be provided");
        if (pool.applications().containsKey(app)) {
            return CommandHandlerResult.text("enabled application '" + app + "' on pool '" + name + "'");
        }
        refuseIf(
                !pool.applications().isEmpty() && !call.flag("yes_i_really_mean_it"),
                Errno.EPERM,
                "Are you SURE? Pool '" + name
                        + "' already has an enabled application; pass --yes-i-really-mean-it to proceed anyway");
        put(name, app, Collections.emptyNavigableMap());
        return CommandHandlerResult.committed("enabled application '" + app + "' on pool '" + name + "'");
    }

    private CommandHandlerResult disableApplication(CommandInvocation call) {
        String name = call.string("pool");
        PgPool pool = PoolLookup.named(osdmap.pendingMap(), name).pool();
        String app = call.string("app");
        requireSure(
                call,
                "Are you SURE? Disabling an application within a pool might result in loss of application"
                        + " functionality; pass --yes-i-really-mean-it to proceed anyway");
        if (!pool.applications().containsKey(app)) {
            return CommandHandlerResult.text("application '" + app + "' is not enabled on pool '" + name + "'");
        }
        put(name, app, null);
        return CommandHandlerResult.committed("disable application '" + app + "' on pool '" + name + "'");
    }

    private NavigableMap<String, String> application(PgPool pool, String name, String app) {
        return orMissing(
                pool.applications().get(app), "application '" + app + "' is not enabled on pool '" + name + "'");
    }

    private CommandHandlerResult changeApplicationKey(CommandInvocation call, boolean set) {
        String name = call.string("pool");
        PgPool pool = PoolLookup.named(osdmap.pendingMap(), name).pool();
        String app = call.string("app");
        String key = call.string("key");
        String value = set ? call.string("value") : "";
        TreeMap<String, String> keys = new TreeMap<>(application(pool, name, app));
        if (!set && !keys.containsKey(key)) {
            return CommandHandlerResult.text(
                    "application '" + app + "' on pool '" + name + "' does not have key '" + key + "'");
        }
        if (set && app.equals("spirula") && NUMERIC_KEYS.contains(key) && !value.matches("[0-9]{1,18}")) {
            return CommandHandlerResult.refused(Errno.EINVAL, "key '" + key + "' needs a number, not '" + value + "'");
        }
        keys.compute(key, (_, _) -> set ? value : null);
        put(name, app, Collections.unmodifiableNavigableMap(keys));
        return CommandHandlerResult.committed(
                set
                        ? "set application '" + app + "' key '" + key + "' to '" + value + "' on pool '" + name + "'"
                        : "removed application '" + app + "' key '" + key + "' on pool '" + name + "'");
    }

    private CommandHandlerResult getApplications(CommandInvocation call) {
        OsdMap map = osdmap.map();
        String app = call.string("app");
        String key = call.string("key");
        if (!call.has("pool")) {
            Json all = Json.object();
            map.pools().forEach((id, pool) -> all.put(String.valueOf(map.poolName(id)), applications(pool)));
            return Json.answer(call, all);
        }
        String name = call.string("pool");
        PgPool pool = PoolLookup.named(osdmap.pendingMap(), name).pool();
        if (!call.has("app")) {
            return Json.answer(call, applications(pool));
        }
        NavigableMap<String, String> keys =
                orMissing(pool.applications().get(app), "pool '" + name + "' has no application '" + app + "'");
        if (!call.has("key")) {
            return Json.answer(call, CommandOutputFormats.object(keys));
        }
        String missing = "application '" + app + "' on pool '" + name + "' does not have key '" + key + "'";
        return CommandHandlerResult.output(orMissing(keys.get(key), missing) + "\n");
    }

    private static Json applications(PgPool pool) {
        Json apps = Json.object();
        pool.applications().forEach((app, keys) -> apps.put(app, CommandOutputFormats.object(keys)));
        return apps;
    }

    /** Replaces the keys of a pool's application, or removes the application if {@code keys} is null. */
    private void put(String name, String app, @Nullable NavigableMap<String, String> keys) {
        PoolLookup.PoolWithId named = PoolLookup.named(osdmap.pendingMap(), name);
        TreeMap<String, NavigableMap<String, String>> apps =
                new TreeMap<>(named.pool().applications());
        apps.compute(app, (_, _) -> keys);
        osdmap.changePool(named.id(), named.pool().toBuilder().applications(apps));
    }
}

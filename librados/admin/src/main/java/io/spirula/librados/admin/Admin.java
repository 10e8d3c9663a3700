package io.spirula.librados.admin;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.types.Errno;
import io.spirula.librados.CallSeries;
import io.spirula.librados.ClusterAccess;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Typed commands to a cluster's monitors, each of which mirrors a command of {@code ceph}. Immutable, and safe for use
 * by several threads. Methods wait for the monitors. Each may throw a {@link RadosException}, for example with EACCES
 * if the client's capabilities do not allow the command.
 *
 * <p>Methods that change something can be repeated after a failure, and succeed if the change has been made.
 */
public final class Admin {
    private final Rados rados;

    private Admin(Rados rados) {
        this.rados = rados;
    }

    /**
     * {@return the commands of a client}
     *
     * @param rados the client, which its owner closes
     */
    public static Admin of(Rados rados) {
        Objects.requireNonNull(rados, "rados");
        return new Admin(rados);
    }

    private Bytes run(String prefix, Map<String, ?> arguments) {
        return rados.monCommand(JsonValue.command(prefix, arguments)).orThrow().output();
    }

    private JsonValue query(String prefix, Map<String, ?> arguments) {
        return JsonValue.parse(run(prefix, arguments));
    }

    /** Runs a command that changes a pool, and waits until this client knows the change. */
    private void changePool(String prefix, Map<String, ?> arguments) {
        run(prefix, arguments);
        rados.waitForLatestOsdMap();
    }

    /** {@return the state of the daemons and placement groups} Ceph: {@code ceph status}. */
    public Status status() {
        return Status.decode(query("status", Map.of()));
    }

    /** {@return the health checks that have failed} Ceph: {@code ceph health detail}. */
    public Health health() {
        return Health.decode(query("health", Map.of("detail", "detail")));
    }

    /** {@return the space of the cluster and of its pools} Ceph: {@code ceph df}. */
    public Usage usage() {
        return Usage.decode(query("df", Map.of()));
    }

    /** {@return all pools, in the order of their ids} Ceph: {@code ceph osd pool ls detail}. */
    public List<Pool> pools() {
        OsdMap map = ClusterAccess.latestOsdMap(rados);
        List<Pool> pools = new ArrayList<>();
        map.pools().forEach((id, pool) -> pools.add(Pool.of(id, Objects.requireNonNull(map.poolName(id)), pool)));
        return List.copyOf(pools);
    }

    /**
     * {@return the settings of a pool}
     *
     * @param name the pool's name
     * @throws RadosException with ENOENT if the pool does not exist
     */
    public Pool pool(String name) {
        Objects.requireNonNull(name, "name");
        return pools().stream()
                .filter(pool -> pool.name().equals(name))
                .findFirst()
                .orElseThrow(() -> RadosException.of(Errno.ENOENT, "pool '" + name + "'"));
    }

    /**
     * Creates a replicated pool with the cluster's default settings, unless it exists. {@link Rados#deletePool} deletes
     * it. Ceph: {@code ceph osd pool create} and {@code ceph osd pool application enable}.
     *
     * @param name the pool's name
     * @param application what uses the pool: {@code rbd}, {@code rgw}, {@code cephfs}, or any other name
     * @throws RadosException with EINVAL if the pool exists and is erasure-coded, with EPERM if it has another
     *     application, or with ERANGE if the OSDs would get too many PGs
     */
    public void createPool(String name, String application) {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(application, "application");
        CallSeries.runInSteps(() -> {
            run("osd pool create", Map.of("pool", name, "pool_type", "replicated"));
            changePool("osd pool application enable", Map.of("pool", name, "app", application));
        });
    }

    /**
     * Creates an erasure-coded pool, unless it exists. Ceph: {@code ceph osd pool create NAME erasure PROFILE}.
     *
     * @param name the pool's name
     * @param application what uses the pool
     * @param profile the name of an existing erasure code profile, such as {@code default}
     * @throws RadosException as {@link #createPool} does, or if the profile does not exist
     */
    public void createErasureCodedPool(String name, String application, String profile) {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(application, "application");
        Objects.requireNonNull(profile, "profile");
        CallSeries.runInSteps(() -> {
            run("osd pool create", Map.of("pool", name, "pool_type", "erasure", "erasure_code_profile", profile));
            changePool("osd pool application enable", Map.of("pool", name, "app", application));
        });
    }

    /**
     * Changes a setting of a pool. Ceph: {@code ceph osd pool set}.
     *
     * @param pool the pool's name
     * @param option the setting, such as {@code size}, {@code pg_num} or {@code compression_mode}
     * @param value its new value
     * @throws RadosException with ENOENT if the pool does not exist, or with EINVAL if the setting is refused
     */
    public void setPoolOption(String pool, String option, String value) {
        CallSeries.runInSteps(() -> changePool("osd pool set", Map.of("pool", pool, "var", option, "val", value)));
    }

    /**
     * Sets both limits of a pool, one after the other. Ceph: {@code ceph osd pool set-quota}.
     *
     * @param pool the pool's name
     * @param quota the limits, or {@link Quota#NONE}
     * @throws RadosException with ENOENT if the pool does not exist
     * @throws IllegalArgumentException if a limit is negative
     */
    public void setQuota(String pool, Quota quota) {
        CallSeries.runInSteps(() -> {
            if (quota.bytes() < 0 || quota.objects() < 0) {
                throw new IllegalArgumentException("a limit is negative: " + quota);
            }
            run("osd pool set-quota", Map.of("pool", pool, "field", "max_bytes", "val", Long.toString(quota.bytes())));
            changePool(
                    "osd pool set-quota",
                    Map.of("pool", pool, "field", "max_objects", "val", Long.toString(quota.objects())));
        });
    }

    /** {@return all users, including the daemons} Ceph: {@code ceph auth ls}. */
    public List<User> users() {
        return query("auth ls", Map.of()).list("auth_dump").stream()
                .map(User::decode)
                .toList();
    }

    /**
     * {@return a user with its key} Ceph: {@code ceph auth get}.
     *
     * @param name the full name, such as {@code client.backup}
     * @throws RadosException with ENOENT if the user does not exist
     */
    public User user(String name) {
        List<JsonValue> found = query("auth get", Map.of("entity", name)).elements();
        if (found.size() != 1) {
            throw JsonValue.unexpected("has " + found.size() + " users instead of one");
        }
        return User.decode(found.getFirst());
    }

    /**
     * Creates a user with a new key, unless it exists with these capabilities. Ceph: {@code ceph auth get-or-create}.
     *
     * @param name the full name, such as {@code client.backup}
     * @param caps the capabilities by type of daemon: {@code mon}, {@code osd}, {@code mgr} or {@code mds}
     * @return the user with its key
     * @throws RadosException with EINVAL if a capability is malformed, or if the user exists with another one
     */
    public User createUser(String name, Map<String, String> caps) {
        return CallSeries.inSteps(() -> {
            run("auth get-or-create", Map.of("entity", name, "caps", words(caps)));
            return user(name);
        });
    }

    /**
     * Replaces all capabilities of a user. Its connected clients may keep the old ones until their tickets expire.
     * Ceph: {@code ceph auth caps}.
     *
     * @param name the full name
     * @param caps the capabilities by type of daemon
     * @throws RadosException with ENOENT if the user does not exist, or with EINVAL if a capability is malformed
     */
    public void setCaps(String name, Map<String, String> caps) {
        run("auth caps", Map.of("entity", name, "caps", words(caps)));
    }

    /**
     * Removes a user, unless it does not exist. Its connected clients may work until their tickets expire. Ceph:
     * {@code ceph auth rm}.
     *
     * @param name the full name
     */
    public void removeUser(String name) {
        run("auth rm", Map.of("entity", name));
    }

    private static List<String> words(Map<String, String> caps) {
        List<String> words = new ArrayList<>();
        new TreeMap<>(caps).forEach((daemon, grant) -> words.addAll(List.of(daemon, grant)));
        return words;
    }
}

package io.spirula.librados;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.config.ProcessMetavariables;
import io.spirula.common.types.EntityName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Configures a client's cluster and user, from a ceph.conf or option by option, and connects the client. Options that
 * are set on the builder override the file.
 */
public final class RadosBuilder {
    private EntityName name = EntityName.client("admin");
    private CephConf conf = CephConf.EMPTY;
    private String cluster = "ceph";
    private final Map<String, String> options = new LinkedHashMap<>();
    private @Nullable RadosEnvironment environment;
    private @Nullable Executor callbacks;

    RadosBuilder() {}

    /**
     * Loads a ceph.conf.
     *
     * @throws io.spirula.common.config.ConfigException if the file is missing or malformed
     */
    public RadosBuilder conf(Path file) {
        conf = CephConf.load(file);
        cluster = CephConf.clusterOf(file);
        return this;
    }

    /** Sets the name of the user to connect as. The default is {@code client.admin}. */
    public RadosBuilder name(String entity) {
        name = EntityName.parse(entity);
        return this;
    }

    /** Sets the monitors' addresses, as in ceph.conf: {@code v2:10.0.0.1:3300}. */
    public RadosBuilder monHost(String addresses) {
        return option("mon_host", addresses);
    }

    /** Sets the user's secret key, in Base64 as in a keyring file. */
    public RadosBuilder key(String base64) {
        return option("key", base64);
    }

    public RadosBuilder keyring(Path file) {
        return option("keyring", file.toString());
    }

    /** Sets the timeout of each operation on objects. */
    public RadosBuilder operationTimeout(Duration timeout) {
        return option("rados_osd_op_timeout", timeout.toMillis() + "ms");
    }

    public RadosBuilder connectTimeout(Duration timeout) {
        return option("client_mount_timeout", timeout.toMillis() + "ms");
    }

    /** Sets any option of Ceph's configuration. */
    public RadosBuilder option(String option, String value) {
        options.put(option, value);
        return this;
    }

    /**
     * Sets the executor that completes futures instead of the client's reactor. Dependent actions may block on this
     * executor.
     */
    public RadosBuilder executor(Executor executor) {
        callbacks = executor;
        return this;
    }

    /**
     * Sets the reactor and network that the client shares with its application. The client then has no thread of its
     * own. On that reactor only asynchronous calls work: connect with {@link #connectAsync}.
     */
    public RadosBuilder environment(RadosEnvironment shared) {
        environment = shared;
        return this;
    }

    /**
     * Connects to the cluster, and blocks until the client has an OSD map.
     *
     * @throws RadosException with ETIMEDOUT if the monitors do not answer, or with EACCES if the key is wrong
     */
    public Rados connect() {
        return Rados.connect(config(), environment, callbacks);
    }

    /**
     * Connects in the background. The future fails as {@link #connect} does, and completes on the client's reactor
     * unless there is an {@link #executor}. On a shared reactor, {@code mon_host} must contain IP addresses, because a
     * DNS lookup would block.
     *
     * @throws io.spirula.common.config.ConfigException if the configuration is invalid
     */
    public CompletableFuture<Rados> connectAsync() {
        return Rados.connectAsync(config(), environment, callbacks);
    }

    private Config config() {
        return new Config(name, cluster, conf, Map.of(), ProcessMetavariables.of(System.getenv())).with(options);
    }
}

package io.spirula.tools.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.spirula.common.command.CommandSpec;
import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.json.Jackson;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Errno;
import io.spirula.host.setup.ClusterCommandClient;
import io.spirula.librados.ClientBootstrap;
import io.spirula.librados.CommandResult;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.mgr.daemon.MgrDaemon;
import io.spirula.mgr.plan.ClusterCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Sends commands through librados to a cluster. Connects at the first command, and again after an error. */
final class RadosCommandClient implements ClusterCommandClient, AutoCloseable {

    /** The commands that the manager handles, and not the monitors. */
    private static final Set<String> MANAGER = MgrDaemon.specs()
            .filter(CommandSpec::isForManager)
            .map(CommandSpec::prefix)
            .collect(Collectors.toSet());

    private final Supplier<Rados> connector;
    private @Nullable Rados rados;

    RadosCommandClient(Supplier<Rados> connector) {
        this.connector = connector;
    }

    RadosCommandClient(Path conf) {
        this(() -> connect(conf));
    }

    @Override
    public JsonNode run(String prefix, Map<String, Object> arguments) {
        String json = new ClusterCommand(prefix, arguments, Bytes.EMPTY).json();
        CommandResult result;
        try {

            result = MANAGER.contains(prefix)
                    ? connected().mgrCommand(json, Bytes.EMPTY)
                    : connected().monCommand(json);
        } catch (RadosException e) {
            close();
            throw new DeployException(
                    e instanceof RadosException.TimedOut ? Errno.ETIMEDOUT : 0,
                    "no monitor answers '" + prefix + "': " + e.getMessage());
        }
        if (result.code() != 0) {
            throw new DeployException(
                    -result.code(), (prefix.startsWith("orch ") ? "" : "'" + prefix + "' failed: ") + result.status());
        }
        String text = result.output().utf8();
        JsonNode tree = Jackson.treeOrMissing(text);
        return tree.isMissingNode() && !text.isBlank() ? TextNode.valueOf(text) : tree;
    }

    Rados connected() {
        if (rados == null) {
            try {
                rados = connector.get();
            } catch (ConfigException e) { // The host's server may be about to write the file or the key.
                throw new DeployException(String.valueOf(e.getMessage()));
            }
        }
        return rados;
    }

    private static Rados connect(Path conf) {
        if (!Files.exists(conf)) {
            throw new DeployException("there is no " + conf + " on this host: give --conf with a disk of the server, or"
                    + " run 'spirula bootstrap' to create a cluster");
        }
        return ClientBootstrap.connect(Config.of(EntityName.client("admin"), CephConf.load(conf))
                .with(Map.of("client_mount_timeout", "15", "rados_mon_op_timeout", "30")));
    }

    @Override
    public void close() {
        if (rados != null) {
            rados.close();
            rados = null;
        }
    }
}

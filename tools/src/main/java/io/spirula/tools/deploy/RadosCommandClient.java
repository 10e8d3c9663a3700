package io.spirula.tools.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.spirula.common.command.CommandSpec;
import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.json.Jackson;
import io.spirula.common.types.EntityName;
import io.spirula.host.plan.ClusterCommand;
import io.spirula.host.setup.ClusterCommandClient;
import io.spirula.librados.ClientBootstrap;
import io.spirula.librados.CommandResult;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.mgr.daemon.MgrDaemon;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands through librados to the cluster that a ceph.conf names. Connects at the first command, and again after
 * an error.
 */
final class RadosCommandClient implements ClusterCommandClient, AutoCloseable {

    /** The commands that the manager handles, and not the monitors. */
    private static final Set<String> MANAGER = MgrDaemon.specs()
            .filter(CommandSpec::isForManager)
            .map(CommandSpec::prefix)
            .collect(Collectors.toSet());

    private final Path conf;
    private @Nullable Rados rados;

    RadosCommandClient(Path conf) {
        this.conf = conf;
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
            String message = "no monitor answers '" + prefix + "': " + e.getMessage();
            throw e instanceof RadosException.TimedOut
                    ? new DeployException.NoQuorum(message)
                    : new DeployException(message);
        }
        if (result.code() != 0) {
            throw new DeployException("'" + prefix + "' failed: " + result.status());
        }
        String text = result.output().utf8();
        JsonNode tree = Jackson.treeOrMissing(text);
        return tree.isMissingNode() && !text.isBlank() ? TextNode.valueOf(text) : tree;
    }

    private Rados connected() {
        if (rados == null) {
            if (!Files.exists(conf)) {
                throw new DeployException("there is no " + conf + " on this host: run 'spirula bootstrap' to create a"
                        + " cluster, or this command on a host that has a monitor."
                        + " For 'spirula server', give --conf DISK");
            }
            rados = ClientBootstrap.connect(Config.of(EntityName.client("admin"), CephConf.load(conf))
                    .with(Map.of("client_mount_timeout", "15", "rados_mon_op_timeout", "30")));
        }
        return rados;
    }

    @Override
    public void close() {
        if (rados != null) {
            rados.close();
            rados = null;
        }
    }
}

package io.spirula.tools.deploy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.json.Jackson;
import io.spirula.common.types.EntityName;
import io.spirula.host.setup.ClusterCommandClient;
import io.spirula.librados.ClientBootstrap;
import io.spirula.librados.CommandResult;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands through librados to the cluster that a ceph.conf names. Connects at the first command, and again after
 * an error.
 */
final class RadosCommandClient implements ClusterCommandClient, AutoCloseable {
    private static final ObjectMapper JSON = Jackson.mapper();

    /** The commands that the manager handles, and not the monitors. */
    private static final Set<String> MANAGER = Set.of(
            "crash archive",
            "crash ls-new",
            "device ls",
            "osd destroy",
            "osd df",
            "osd purge",
            "osd ok-to-stop",
            "osd ok-to-replace",
            "osd safe-to-destroy",
            "pg dump",
            "rgw gateway ls",
            "rgw gateway rm",
            "service dump",
            "service status",
            "what-if");

    private final Path conf;
    private @Nullable Rados rados;

    RadosCommandClient(Path conf) {
        this.conf = conf;
    }

    @Override
    public JsonNode run(String prefix, Map<String, Object> arguments) {
        Map<String, Object> command = new LinkedHashMap<>(arguments);
        command.put("prefix", prefix);
        command.putIfAbsent("format", "json");
        CommandResult result;
        try {
            String json = JSON.writeValueAsString(command);
            result = MANAGER.contains(prefix)
                    ? connected().mgrCommand(json, Bytes.EMPTY)
                    : connected().monCommand(json);
        } catch (RadosException e) {
            close();
            String message = "no monitor answers '" + prefix + "': " + e.getMessage();
            throw e instanceof RadosException.TimedOut
                    ? new DeployException.NoQuorum(message)
                    : new DeployException(message);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(e);
        }
        if (result.code() != 0) {
            throw new DeployException("'" + prefix + "' failed: " + result.status());
        }
        String text = new String(result.output().toReadOnlyArray(), StandardCharsets.UTF_8);
        try {
            return JSON.readTree(text);
        } catch (JsonProcessingException e) {
            return TextNode.valueOf(text);
        }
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

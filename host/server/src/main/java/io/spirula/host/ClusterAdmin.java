package io.spirula.host;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.config.ConfigException;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Uuid;
import io.spirula.host.setup.ClusterCommandClient;
import io.spirula.host.setup.NewOsd;
import io.spirula.librados.CommandResult;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosBuilder;
import io.spirula.librados.RadosException;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An encrypted session with the monitors. Its methods wait for the answer, and throw {@link RadosException}. */
final class ClusterAdmin implements ClusterCommandClient, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterAdmin.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private volatile Rados rados;

    ClusterAdmin(Rados rados) {
        this.rados = rados;
    }

    Rados rados() {
        return rados;
    }

    /** Continues through a client with another key. Commands of the former one that are under way fail. */
    void switchTo(Rados next) {
        Rados former = rados;
        rados = next;
        former.close();
    }

    static RadosBuilder client(EntityName name, String key, String monHost) {
        return secure(Rados.builder().isolated().name(name.toString()).key(key).monHost(monHost));
    }

    /** Requires cephx and encryption, with which the monitors prove that they know the client's key. */
    static RadosBuilder secure(RadosBuilder client) {
        return client.option("auth_client_required", "cephx")
                .option("ms_mon_client_mode", "secure")
                .option("rados_mon_op_timeout", Long.toString(TIMEOUT.toSeconds()))
                .connectTimeout(TIMEOUT);
    }

    ClusterState state() {
        return Futures.await(ClusterState.read(rados.async()));
    }

    void run(ClusterCommand command) {
        command.send(rados).orThrow();
    }

    @Override
    public JsonNode run(String prefix, Map<String, Object> arguments) {
        return ask(new ClusterCommand(prefix, arguments, Bytes.EMPTY));
    }

    JsonNode ask(ClusterCommand command) {
        return command.ask(rados);
    }

    /** Runs a command that an operator would want to find in the log. */
    void change(ClusterCommand command) {
        LOG.info("ceph {}", command);
        run(command);
    }

    /** Sends commands at the same time, so that the monitors can commit them together. */
    void runTogether(List<ClusterCommand> commands) {
        commands.stream()
                .map(command -> rados.async().monCommand(command.json(), command.input()))
                .toList()
                .forEach(answer -> Futures.await(answer).orThrow());
    }

    /**
     * Asks the manager to give an OSD's place to a prepared disk. Returns the id that the disk takes, or
     * {@link NewOsd#ANY_ID} if it becomes a further OSD, which is filled first.
     *
     * @throws ConfigException if the manager refuses
     */
    int replace(int osd, Uuid successor, boolean isDryRun) throws InterruptedException {
        ClusterCommand order = ClusterCommand.of("orch osd replace", "id", osd, "uuid", successor, "dry_run", isDryRun);
        CommandResult answer = order.send(rados);
        // The PGs need a moment to peer and report after an OSD has stopped or started.
        for (long polls = TIMEOUT.toSeconds(); answer.code() != 0 && polls > 0; polls--) {
            Thread.sleep(Duration.ofSeconds(1));
            answer = order.send(rados);
        }
        if (answer.code() != 0) {
            throw new ConfigException(answer.status());
        }
        return Integer.parseInt(answer.output().utf8().strip());
    }

    /** Returns an entity's key in Base64. */
    String key(EntityName name) {
        return ask(ClusterCommand.of("auth get-key", "entity", name.toString()))
                .path("key")
                .asText();
    }

    /** Returns an entity's key in Base64, and creates the entity with these caps unless it exists. */
    String key(EntityName name, Map<String, String> caps) {
        try {
            return key(name);
        } catch (RadosException.NotFound e) {
            return getOrCreateKey(name, caps);
        }
    }

    @Override
    public void close() {
        rados.close();
    }
}

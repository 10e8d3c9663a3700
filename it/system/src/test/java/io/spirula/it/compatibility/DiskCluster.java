package io.spirula.it.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.admin.ReportedCephVersion;
import io.spirula.common.admin.http.BlockingReactorCall;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.json.Jackson;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.host.setup.NewCluster;
import io.spirula.it.interop.Await;
import io.spirula.it.interop.OurCeph;
import io.spirula.librados.CommandResult;
import io.spirula.librados.Rados;
import io.spirula.mgr.daemon.MgrDaemon;
import io.spirula.testing.rados.RadosCluster;
import io.spirula.tools.ceph.TypedCommand;
import io.spirula.tools.cli.ProgramVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.Assertions;

/** A monitor with its manager, three OSDs and a metadata server in this process, with real stores in a directory. */
final class DiskCluster implements AutoCloseable {
    static final int OSDS = 3;

    final Path directory;
    private final RadosCluster cluster;
    private final Rados rados;
    private final Function<List<String>, TypedCommand> commands;

    /** Starts the daemons, with short waits for the read leases and the clients that a crash has left. */
    DiskCluster(Path directory) throws IOException {
        this.directory = directory;
        System.setProperty(ReportedCephVersion.SPIRULA_VERSION_PROPERTY, ProgramVersion.number()); // as launchers do
        cluster = RadosCluster.builder(MgrDaemon::factory)
                .directory(directory)
                .osds(OSDS)
                .mds(1)
                .poolPlacementGroups(1)
                .option("keyring", directory.resolve("keyring").toString())
                .option("bluestore block size", "256M")
                .option("osd max scrubs", "20")
                .option("osd pool default read lease ratio", "0.2")
                .option("mds reconnect timeout", "1")
                .option("paxos propose interval", "0.05")
                .option("mon data avail crit", "0")
                .option("ms mon client mode", "crc")
                .boot();
        Files.writeString(conf(), cluster.blueprint().conf());
        rados = cluster.client()
                .option("rados_osd_op_timeout", "120")
                .option("rados_mon_op_timeout", "120")
                .connect();
        commands = TypedCommand.fitting(rados.monCommand("{\"prefix\":\"get_command_descriptions\"}")
                .orThrow()
                .output()
                .toArray());
    }

    Path conf() {
        return directory.resolve("ceph.conf");
    }

    Config clientConfig() {
        return cluster.blueprint().config(NewCluster.ADMIN);
    }

    Rados rados() {
        return rados;
    }

    /** Sends a command of {@code ceph} to the monitor or the manager. It must succeed. Returns its JSON output. */
    String ceph(String line) {
        return ceph(line, "");
    }

    String ceph(String line, String input) {
        cluster.rethrowFailure();
        TypedCommand command = commands.apply(TypedCommand.words(line));
        String json = "{\"format\":\"json\"," + command.json().substring(1);
        CommandResult result = command.forManager()
                ? rados().mgrCommand(json, Bytes.of(input))
                : rados().monCommand(json, Bytes.of(input));
        return result.orThrow().output().utf8();
    }

    /** Runs the whole program {@code ceph}, which takes longer but has options and {@code tell}. */
    String program(String line) {
        return OurCeph.run(conf(), TypedCommand.words(line).toArray(String[]::new))
                .ok()
                .out();
    }

    JsonNode json(String line) {
        return parse(ceph(line));
    }

    /** Repeats a command until its answer meets a condition. */
    void awaitAnswer(String line, Predicate<JsonNode> condition) {
        Await.that("the expected answer to " + line, () -> ceph(line), text -> condition.test(parse(text)));
    }

    private static JsonNode parse(String text) {
        try {
            return Jackson.mapper().readTree(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a task while the daemons' reactors do nothing. */
    <T> T whilePaused(Callable<T> task) throws Exception {
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        try {
            for (NettyReactor reactor : cluster.reactors()) {
                BlockingReactorCall.<Boolean>await(
                        reactor,
                        paused -> {
                            paused.accept(true);
                            resumed.join();
                        },
                        Duration.ofMinutes(2));
            }
            return task.call();
        } finally {
            resumed.complete(true);
        }
    }

    /** Stops the daemons, and fails if one of them has failed. */
    @Override
    public void close() {
        System.clearProperty(ReportedCephVersion.SPIRULA_VERSION_PROPERTY);
        Assertions.assertAll(cluster::rethrowFailure, rados::close, cluster::close);
    }
}

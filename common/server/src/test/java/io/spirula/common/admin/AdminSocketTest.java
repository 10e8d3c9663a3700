package io.spirula.common.admin;

import static io.spirula.common.config.MonConf.MON_ALLOW_POOL_DELETE;
import static io.spirula.common.config.MonConf.MON_WARN_ON_POOL_NO_APP;
import static io.spirula.common.config.ScrubConf.OSD_MAX_SCRUBS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spirula.common.command.CommandTable;
import io.spirula.common.command.Json;
import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.metrics.PerfCounters;
import io.spirula.common.metrics.PerfRegistry;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.common.types.EntityName;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdminSocketTest {
    private final Path path = Path.of("/tmp/spirula-" + ProcessHandle.current().pid() + ".asok");
    private final NettyReactor reactor = NettyReactor.start("admin");
    private final Config config =
            Config.of(EntityName.parse("osd.7"), CephConf.parse("[osd]\nosd_max_scrubs = 2\n", "x"));
    private final List<String> logged = new ArrayList<>();
    private AdminSocketService service;

    @BeforeEach
    void open() {
        CommandTable commands = new CommandTable();
        PerfRegistry counters = new PerfRegistry();
        PerfCounters group = new PerfCounters("osd");
        group.counter("op", PerfCounters.Description.shown("Client operations", "ops", 10))
                .add(3);
        group.latency("op_latency", PerfCounters.Description.of("Latency")).add(1_500_000_000);
        counters.add(group);
        new AdminCommands(config, counters, new ThrottleLedger(NettyReactor.SYSTEM_CLOCK)).register(commands);
        config.set("admin_socket", path.toString());
        service = AdminSocketService.open(config, commands, reactor, new DaemonLogControl() {
            @Override
            public void reopen() {
                logged.add("reopened");
            }

            @Override
            public void level(String option, int level) {
                logged.add(option + " " + level);
            }
        });
    }

    @AfterEach
    void close() {
        service.close();
        reactor.close();
        assertThat(path).doesNotExist();
    }

    private String ask(byte[] command) throws IOException {
        try (SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
            socket.write(ByteBuffer.wrap(command));
            DataInputStream in = new DataInputStream(Channels.newInputStream(socket));
            byte[] reply = new byte[in.readInt()];
            in.readFully(reply);
            assertThat(in.read()).isNegative();
            return new String(reply, StandardCharsets.UTF_8);
        }
    }

    private String ask(String command) throws IOException {
        return ask((command + "\0").getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void aCommandIsAnsweredByItsLengthAndTheOutput() throws IOException {
        assertThat(ask("{\"prefix\":\"version\",\"format\":\"json\"}"))
                .isEqualTo("{\"version\":\"16.2.15\",\"release\":\"pacific\",\"release_type\":\"stable\"}");
        assertThat(ask("{\"prefix\":\"config get\",\"var\":\"osd_max_scrubs\",\"format\":\"json\"}"))
                .isEqualTo("{\"osd_max_scrubs\":\"2\"}");
        assertThat(ask("version")).contains("16.2.15");
        assertThat(ask("{\"prefix\":\"get_command_descriptions\"}")).contains("\"config\"", "\"perf\"");
    }

    @Test
    void theOldestFormIsANumberInFourBytes() throws IOException {
        assertThat(ask(new byte[] {0, 0, 0, 0})).isEqualTo("2");
        assertThat(ask(new byte[] {0, 0, 0, 1})).contains("op_latency");
    }

    @Test
    void oldNamesOfTheCountersStillWork() throws IOException {
        assertThat(ask("perfcounters_dump")).isEqualTo(ask("perf dump")).contains("op_latency");
        assertThat(ask("perfcounters_schema")).isEqualTo(ask("perf schema"));
    }

    @Test
    void memoryIsShownInCephsPoolsAndAddsUp() throws IOException {
        JsonNode memory = new ObjectMapper()
                .readTree(ask("{\"prefix\":\"dump_mempools\",\"format\":\"json\"}"))
                .path("mempool");
        long bytes = 0;
        for (JsonNode pool : memory.path("by_pool")) {
            bytes += pool.path("bytes").asLong(-1);
        }
        assertThat(memory.path("by_pool").has("bluestore_cache_onode")).isTrue();
        assertThat(memory.path("total").path("bytes").asLong()).isEqualTo(bytes).isPositive();
    }

    @Test
    void anErrorStandsInFrontOfTheOutput() throws IOException {
        assertThat(ask("{\"prefix\":\"config set\",\"var\":\"nope\",\"val\":[\"3\"]}"))
                .isEqualTo("""
                        ERROR: (2) No such file or directory
                        error setting 'nope' to '3': (2) No such file or directory
                        """);
        assertThat(ask("{\"prefix\":\"config set\",\"var\":\"osd_max_scrubs\",\"val\":[\"x\"]}"))
                .startsWith("ERROR: (22) Invalid argument\n");
        assertThat(ask("{\"prefix\":")).startsWith("ERROR: (22)");
        assertThat(config.get(OSD_MAX_SCRUBS)).isEqualTo(2);
    }

    @Test
    void configSetAppliesImmediatelyAndShowsItsSource() throws IOException {
        assertThat(ask("{\"prefix\":\"config set\",\"var\":\"osd_max_scrubs\",\"val\":[\"5\"],\"format\":\"json\"}"))
                .isEqualTo("{\"success\":\"osd_max_scrubs = '5' \"}");
        assertThat(config.get(OSD_MAX_SCRUBS)).isEqualTo(5);
        assertThat(ask("{\"prefix\":\"config diff get\",\"var\":\"osd_max_scrubs\",\"format\":\"json\"}"))
                .isEqualTo("{\"diff\":{\"osd_max_scrubs\":{\"default\":1,\"file\":2,\"override\":5,\"final\":5}}}");
        ask("{\"prefix\":\"config unset\",\"var\":\"osd_max_scrubs\"}");
        assertThat(config.get(OSD_MAX_SCRUBS)).isEqualTo(2);
        ask("{\"prefix\":\"injectargs\",\"injected_args\":[\"--osd-max-scrubs 4 --debug_osd=20\"]}");
        assertThat(config.get(OSD_MAX_SCRUBS)).isEqualTo(4);
        assertThat(logged).containsExactly("debug_osd 20");
        assertThat(ask("{\"prefix\":\"injectargs\",\"injected_args\":[\"--osd_max_scrubs=9 --nope=1\"]}"))
                .startsWith("ERROR: (22)");
        assertThat(config.get(OSD_MAX_SCRUBS)).isEqualTo(4);
    }

    @Test
    void injectedSwitchesNeedNoValue() throws IOException {
        String inject = "{\"prefix\":\"injectargs\",\"injected_args\":[\"";
        ask(inject + "--no-mon-warn-on-pool-no-app --mon-allow-pool-delete\"]}");
        assertThat(config.get(MON_WARN_ON_POOL_NO_APP)).isFalse();
        assertThat(config.get(MON_ALLOW_POOL_DELETE)).isTrue();
        ask(inject + "--mon-allow-pool-delete false\"]}");
        assertThat(config.get(MON_ALLOW_POOL_DELETE)).isFalse();
    }

    @Test
    void countersAreNamedAndTypedAsCephs() throws IOException {
        assertThat(ask("{\"prefix\":\"perf dump\",\"format\":\"json\"}"))
                .isEqualTo("{\"osd\":{\"op\":3,\"op_latency\":"
                        + "{\"avgcount\":1,\"sum\":1.500000000,\"avgtime\":1.500000000}}}");
        assertThat(ask("{\"prefix\":\"perf schema\",\"format\":\"json\"}"))
                .contains("\"op\":{\"type\":10,\"metric_type\":\"counter\",\"value_type\":\"integer\"")
                .contains("\"op_latency\":{\"type\":5,\"metric_type\":\"gauge\",\"value_type\":\"real-integer-pair\"");
        ask("{\"prefix\":\"perf reset\",\"var\":\"all\"}");
        assertThat(ask("{\"prefix\":\"perf dump\",\"logger\":\"osd\",\"counter\":\"op\",\"format\":\"json\"}"))
                .isEqualTo("{\"osd\":{\"op\":0}}");
    }

    @Test
    void theSocketOfADaemonThatDidNotEndWellIsReplaced() throws IOException {
        service.close();
        Files.writeString(path, "left behind");
        open();
        assertThat(ask("git_version")).contains("618f4408");
    }

    @ParameterizedTest
    @CsvSource({
        "osd_op_log_threshold, has no effect",
        "osd_client_message_cap, needs a restart",
        "cephx_require_signatures, does not support"
    })
    void aChangeThatDoesNothingSaysSo(String option, String text) throws Exception {
        assertThat(ask("{\"prefix\":\"config set\",\"var\":\"" + option + "\",\"val\":[\"1\"]}"))
                .contains(text);
    }

    @Test
    void aSecondDaemonLeavesTheSocketToTheFirstOne() throws IOException {
        AdminSocketService.open(config, new CommandTable(), reactor, DaemonLogControl.NONE)
                .close();
        assertThat(ask("version")).contains("16.2.15");
    }

    @Test
    void theSocketOfADaemonThatCrashedIsReplaced() throws IOException {
        service.close();
        try (ServerSocketChannel crashed = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            crashed.bind(UnixDomainSocketAddress.of(path));
        }
        service = AdminSocketService.open(config, new CommandTable(), reactor, DaemonLogControl.NONE);
        assertThat(ask("{\"prefix\":\"get_command_descriptions\"}")).contains("reopen");
    }

    @Test
    @SuppressWarnings("try") // The resource only has to be closed.
    void aLongCommandIsAwaitedAndDelaysNoOtherOne() throws Exception {
        CompletableFuture<Runnable> finish = new CompletableFuture<>();
        CommandTable commands = new CommandTable();
        commands.add("quick", "", "", "r", c -> Json.answer(c, Json.object().put("was", "quick")));
        commands.addAsync(
                "long",
                "",
                "",
                "r",
                (c, done) -> finish.complete(
                        () -> done.accept(Json.answer(c, Json.object().put("was", "long")))));
        service.close();
        try (var running = new AdminSocket(path, commands, reactor)) {
            FutureTask<String> answer = new FutureTask<>(() -> ask("long"));
            Thread.startVirtualThread(answer);
            Runnable end = finish.get();
            assertThat(ask("quick")).contains("quick");
            reactor.execute(end);
            assertThat(answer.get()).contains("long");
        }
    }
}

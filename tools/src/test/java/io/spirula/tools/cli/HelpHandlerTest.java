package io.spirula.tools.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import io.spirula.tools.ToolSupport;
import io.spirula.tools.ceph.CephCommand;
import io.spirula.tools.deploy.Spirula;
import io.spirula.tools.erasure.ErasureCodeTool;
import io.spirula.tools.monstore.MonstoreTool;
import io.spirula.tools.objectstore.ObjectstoreTool;
import io.spirula.tools.rados.RadosCommand;
import io.spirula.tools.rgwadmin.RadosgwAdmin;
import io.spirula.tools.vstart.Vstart;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.reflect.Constructor;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Tests the help, the suggestions and the completions of the programs with subcommands, without a cluster. */
class HelpHandlerTest {
    private static final Map<String, String> ENVIRONMENT = Map.of("CEPH_CONF", "/dev/null", "CEPH_ARGS", "-m [invalid");

    @TempDir
    Path directory;

    private String run(String program, String... args) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(text, true, UTF_8);
        InputStream in = InputStream.nullInputStream();
        switch (program) {
            case "ceph" -> CephCommand.run(args, ENVIRONMENT, in, out, out);
            case "rados" -> RadosCommand.run(args, ENVIRONMENT, in, out, out);
            case "radosgw-admin" -> RadosgwAdmin.run(List.of(args), ENVIRONMENT, out, out);
            case "ceph-objectstore-tool" -> ObjectstoreTool.run(List.of(args), in, out, out);
            case "ceph-monstore-tool" -> MonstoreTool.run(List.of(args), ENVIRONMENT, out, out);
            case "ceph-erasure-code-tool" -> ErasureCodeTool.run(List.of(args), ENVIRONMENT, out, out);
            default -> Vstart.run(args, ENVIRONMENT, directory, out, out);
        }
        return text.toString(UTF_8);
    }

    static Stream<HelpHandler> programs() {
        return Stream.of(
                RadosCommand.HELP,
                new HelpHandler("ceph-objectstore-tool", ObjectstoreTool.class),
                new HelpHandler("ceph-monstore-tool", MonstoreTool.class),
                new HelpHandler("ceph-erasure-code-tool", ErasureCodeTool.class));
    }

    @ParameterizedTest
    @MethodSource("programs")
    @Tag(Tier.Nightly.LAUNCHERS)
    void everySubcommandHasAShortHelpWithAnExampleThatParses(HelpHandler help) {
        assertThat(help.table().subcommands()).isNotEmpty().allSatisfy(command -> {
            assertThat(run(help.program(), (command.name() + " --help").split(" ")))
                    .contains(command.summary(), command.example())
                    .hasSizeLessThan(2000);
            assertThat(run(help.program(), ("-h " + command.example()).split(" ")))
                    .containsOnlyOnce("usage: ")
                    .contains(command.example());
            String[] example = Stream.of(command.example().split(" "))
                    .map(word -> word.replace("/tmp", directory.toString()))
                    .toArray(String[]::new);
            assertThat(run(help.program(), example))
                    .doesNotContainPattern(
                            "(?i)unrecogni[sz]ed|invalid flag|no command|not specified|must provide|usage");
        });
    }

    /** These programs dispatch with a switch, whose cases only the source shows. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "rados.RadosCommand",
                "objectstore.ObjectstoreTool",
                "objectstore.SingleObjectActions",
                "monstore.MonstoreTool",
                "erasure.ErasureCodeTool"
            })
    void theTableLacksNoSubcommand(String name) throws Exception {
        String source = Files.readString(Path.of("src/main/java/io/spirula/tools", name.replace('.', '/') + ".java"));
        HelpTable table = new HelpHandler("", Class.forName("io.spirula.tools." + name)).table();
        assertThat(Pattern.compile("case \"([a-z][a-z0-9-]*)\"")
                        .matcher(source)
                        .results()
                        .map(match -> match.group(1)))
                .isNotEmpty()
                .isSubsetOf(table.subcommands().stream()
                        .map(c -> c.name().split(" ")[0])
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(classes = {Vstart.class, Spirula.class})
    void everyPicocliSubcommandHasAnExampleThatParses(Class<?> program) throws ReflectiveOperationException {
        // Parsing runs no subcommand, so the program needs none of its collaborators.
        Constructor<?> constructor = program.getDeclaredConstructors()[0];
        constructor.setAccessible(true);
        CommandLine parser =
                PicocliProgram.parser(constructor.newInstance(new Object[constructor.getParameterCount()]));
        parser.getSubcommands().forEach((name, command) -> {
            if (!name.equals("help")) {
                String example = command.getCommandSpec().usageMessage().footer()[0];
                assertThat(example).startsWith(parser.getCommandName() + " " + name);
                assertThat(command.getUsageMessage()).contains("Example:", example);
                assertThat(parser.parseArgs(
                                        Stream.of(example.split(" ")).skip(1).toArray(String[]::new))
                                .unmatched())
                        .isEmpty();
            }
        });
    }

    @ParameterizedTest
    @CsvSource({
        "ceph, help stauts, status",
        "rados, pt a b, put",
        "rados, lspool -h, lspools",
        "radosgw-admin, usr create, user create",
        "radosgw-admin, bukcet, bucket",
        "ceph-objectstore-tool, --op lsit, list",
        "ceph-objectstore-tool, o get-byte, get-bytes",
        "ceph-monstore-tool, dir rebiuld, rebuild",
        "ceph-erasure-code-tool, encdoe, encode"
    })
    void aTypoGetsTheNearestCommandInOneLine(String program, String line, String nearest) {
        assertThat(run(program, line.split(" "))).hasLineCount(1).contains("did you mean '" + nearest + "'?");
    }

    @ParameterizedTest
    @CsvSource({
        "ceph, osd pool cr, create",
        "ceph, osd pool set data min_s, min_size",
        "ceph, osd pool create data --bu, --bulk",
        "ceph, osd pool create data --autoscale-mode o, off on",
        "ceph, --format=js, json json-pretty",
        "ceph, '-c ', ''",
        "rados, -p data pu, purge put",
        "rados, put --s, --striper",
        "rados, 'bench 10 ', rand seq write",
        "rados, '-p ', ''",
        "radosgw-admin, --uid=anna user s, stats suspend",
        "radosgw-admin, -c x.conf user rm --pu, --purge-data --purge-keys",
        "radosgw-admin, quota set --quota-scope=, bucket user",
        "ceph-objectstore-tool, --data-path d --op li, list list-pgs",
        "ceph-objectstore-tool, --data-path d o li, list-attrs list-omap",
        "ceph-monstore-tool, dir re, rebuild restore",
        "vstart, sta, start status",
        "vstart, 'start --auth ', cephx none"
    })
    void theLastWordIsCompleted(String program, String line, String candidates) {
        assertThat(run(program, "--complete=" + line.replace(' ', '\n'))).isEqualToNormalizingWhitespace(candidates);
    }

    @Test
    @Timeout(60)
    void aSilentMonitorDelaysNoLongerThanTheTimeout() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            List<String> args = List.of("--auth-client-required=none", "-m", "v2:127.0.0.1:" + silent.getLocalPort());
            BestEffortClusterClient cluster = new BestEffortClusterClient(
                    () -> ToolSupport.clientOptions(args, ENVIRONMENT).config(), Duration.ofMillis(300));
            assertThat(cluster.ask((rados, _) -> rados.pools())).isEmpty();
        }
    }
}

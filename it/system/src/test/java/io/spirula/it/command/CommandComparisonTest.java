package io.spirula.it.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.spirula.common.encoding.Bytes;
import io.spirula.crush.CrushCompiler;
import io.spirula.crush.CrushMap;
import io.spirula.it.interop.UpstreamCeph;
import io.spirula.it.interop.UpstreamCluster;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.librados.Rados;
import io.spirula.testing.InProcessCluster;
import io.spirula.tools.ceph.TypedCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the answers to all commands in the tables of {@code commands/} with those of upstream Ceph, which are
 * recorded. {@code -Dspirula.record=osd} (the name of a table, or all) runs the tables on an upstream cluster and
 * writes {@code NAME.answers.json} instead of comparing.
 */
@SystemTest
@Tag(Tier.CI)
class CommandComparisonTest {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final String RECORD = System.getProperty("spirula.record", "");
    private static final Path RESOURCES = Path.of("src/test/resources/commands");
    private static final String DESCRIPTIONS = "descriptions.json";
    private static final int OSDS = 3;
    /** A version of the CRUSH map that is higher than the one after the start of either cluster. */
    private static final String CRUSH_VERSION = "20";

    /** The commands that upstream Ceph does not have. */
    private static final List<String> OURS = List.of(
            "orch host rm <hostname> <force> <offline> <dry_run>",
            "orch host drain <hostname> <force> <zap_osd_devices> <dry_run>",
            "orch host set-addr <hostname> <addr> <force> <dry_run>",
            "orch host maintenance enter <hostname> <force> <yes_i_really_mean_it> <dry_run>",
            "orch host maintenance exit <hostname> <force> <offline> <dry_run>",
            "orch osd rm <osd_id> <replace> <force> <zap> <no_destroy> <dry_run>",
            "orch daemon <action> <name> <force>",
            "orch describe",
            "orch host run <hostname> <what> <frontends> <dry_run>",
            "orch device add <hostname> <paths> <db> <replaces> <raw> <dmcrypt> <activate> <check_only>",
            "orch osd replace <id> <uuid> <dry_run>",
            "orch upgrade resume <force> <wait>",
            "pg explain <pgid>",
            "osd ok-to-replace <ids>",
            "mon backup",
            "what-if <command>",
            "rgw gateway ls",
            "rgw gateway rm <name>",
            "health webhook set",
            "health webhook rm",
            "health webhook status",
            "health webhook test");

    private static final String[][] OPTIONS = {
        {"osd pool default size", "3"},
        {"osd pool default min size", "2"},
        {"osd pool default pg num", "8"},
        {"osd pool default pg autoscale mode", "off"},
        {"osd crush chooseleaf type", "0"},
        {"osd crush update on start", "false"},
        {"osd crush location hook", ""},
        {"crush location", "root=default host=host-a"},
        {"mon allow pool size one", "true"},
        {"mon osd down out interval", "100000"},
        {"mgr stats period", "1"},
        {"mon max pg per osd", "100000"},
    };

    @Test
    void commandsAreDescribedAsUpstreamDescribesThem() throws IOException {
        if (!RECORD.isEmpty()) {
            Assumptions.abort("recording");
        }
        Map<String, JsonNode> upstream = new LinkedHashMap<>();
        for (JsonNode command : MAPPER.readTree(CommandTable.resource(DESCRIPTIONS))) {
            upstream.merge(signature(command), command, (a, b) -> a);
        }
        List<String> wrong = new ArrayList<>();
        try (InProcessCluster cluster = InProcessCluster.builder().osds(1).start();
                Rados rados = cluster.connect()) {
            for (JsonNode command : MAPPER.readTree(describe(rados))) {
                // Ceph 20 has added the argument key_type to several commands.
                if (signature(command).endsWith(" <key_type>")) {
                    ((ArrayNode) command.path("sig")).remove(command.path("sig").size() - 1);
                }
                if (Ceph20Commands.PREFIXES.contains(signature(command).split(" <", 2)[0])) {
                    continue;
                }
                JsonNode known = upstream.get(signature(command));
                if (known == null) {
                    // The manager that was recorded did not have the module dashboard.
                    if (!OURS.contains(signature(command))
                            && !signature(command).startsWith("dashboard ")) {
                        wrong.add("upstream has no " + signature(command));
                    }
                } else if (!known.equals(command)) {
                    wrong.add(command + "\n  for upstream's " + known);
                }
            }
        }
        assertThat(wrong).isEmpty();
    }

    /** Returns the words of a command and the names of its arguments. Some commands have the same words. */
    private static String signature(JsonNode command) {
        StringBuilder text = new StringBuilder();
        for (JsonNode part : command.path("sig")) {
            text.append(
                            part.isTextual()
                                    ? part.asText()
                                    : "<" + part.path("name").asText() + ">")
                    .append(' ');
        }
        return text.toString().strip();
    }

    private static byte[] describe(Rados rados) {
        return rados.monCommand("{\"prefix\":\"get_command_descriptions\"}")
                .orThrow()
                .output()
                .toArray();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "osd", "pools", "crush", "rules", "pg", "cluster", "config", "auth", "mgr", "sure", "daemons", "tools",
                "fs"
            })
    void commandsAreAnsweredAsUpstreamAnswersThem(String name) throws IOException {
        if (!RECORD.isEmpty()) {
            record(name);
            return;
        }
        List<CommandAnswer> ours;
        byte[] descriptions = CommandTable.resource(DESCRIPTIONS).getBytes(StandardCharsets.UTF_8);
        InProcessCluster.Builder builder = InProcessCluster.builder().osds(OSDS);
        for (String[] option : OPTIONS) {
            builder.option(option[0], option[1]);
        }
        try (InProcessCluster cluster = builder.start();
                Rados rados = cluster.connect()) {
            prepare(rados);
            ours = new CommandTableRunner(rados, TypedCommand.fitting(descriptions), true).run(CommandTable.read(name));
        }
        List<CommandAnswer> upstream = CommandAnswer.recorded(name);
        assertThat(ours).as("record again: the table has changed").hasSameSizeAs(upstream);
        AnswerComparison comparison = new AnswerComparison();
        StringBuilder all = new StringBuilder();
        int differing = 0;
        for (int i = 0; i < upstream.size(); i++) {
            assertThat(ours.get(i).toString())
                    .as("record again: the table has changed")
                    .isEqualTo(upstream.get(i).toString());
            List<String> differences = comparison.differences(upstream.get(i), ours.get(i));
            if (!differences.isEmpty()) {
                differing++;
                all.append(name).append(".table:").append(upstream.get(i)).append('\n');
                differences.forEach(d -> all.append("  ").append(d).append('\n'));
            }
        }
        System.out.printf("%s: %d answers, %d differ%n", name, upstream.size(), differing);
        assertThat(all.toString()).isEmpty();
    }

    private static void record(String name) throws IOException {
        if (!RECORD.equals("all") && !List.of(RECORD.split(",")).contains(name)) {
            Assumptions.abort("not to be recorded");
        }
        UpstreamCeph.require();
        StringBuilder options = new StringBuilder();
        for (String[] option : OPTIONS) {
            options.append(option[0]).append(" = ").append(option[1]).append('\n');
        }
        try (UpstreamCluster cluster = UpstreamCluster.startWithAllModules(OSDS, options.toString());
                Rados rados = Rados.builder()
                        .conf(cluster.conf())
                        .option("rados_mon_op_timeout", "20s")
                        .connect()) {
            prepare(rados);
            byte[] descriptions = describe(rados);
            List<CommandAnswer> answers = new CommandTableRunner(rados, TypedCommand.fitting(descriptions), false)
                    .run(CommandTable.read(name));
            Files.write(
                    RESOURCES.resolve(DESCRIPTIONS),
                    MAPPER.writerWithDefaultPrettyPrinter().writeValueAsBytes(MAPPER.readTree(descriptions)));
            Files.write(RESOURCES.resolve(name + ".answers.json"), CommandAnswer.print(answers));
        }
    }

    /**
     * Brings an upstream cluster and one of Spirula to the same state: the same keys and CRUSH map, the same id for the
     * next pool, and no automatic changes.
     */
    private static void prepare(Rados rados) {
        for (String command : new String[] {
            "{\"prefix\":\"balancer off\"}", "{\"prefix\":\"progress off\"}", "{\"prefix\":\"device monitoring off\"}",
        }) {
            rados.mgrCommand(command, Bytes.EMPTY);
        }
        for (String command : new String[] {
            "{\"prefix\":\"auth get-or-create\",\"entity\":\"mgr.x\","
                    + "\"caps\":[\"mon\",\"allow profile mgr\",\"osd\",\"allow *\"]}",
            "{\"prefix\":\"auth caps\",\"entity\":\"client.admin\",\"caps\":[\"mds\",\"allow *\",\"mgr\",\"allow *\","
                    + "\"mon\",\"allow *\",\"osd\",\"allow *\"]}",
        }) {
            rados.monCommand(command).orThrow();
        }
        CrushMap map = CrushCompiler.compile(CommandTable.resource("crush.txt"), "crush.txt");
        String version = "";
        while (!version.equals(CRUSH_VERSION)) {
            version = rados.monCommand("{\"prefix\":\"osd setcrushmap\"}", Bytes.wrap(map.encode()))
                    .orThrow()
                    .status();
        }
        String first = "device_health_metrics";
        rados.monCommand("{\"prefix\":\"osd pool create\",\"pool\":\"" + first + "\",\"pg_num\":1}")
                .orThrow();
        rados.monCommand("{\"prefix\":\"osd pool rm\",\"pool\":\"" + first + "\",\"pool2\":\"" + first
                        + "\",\"yes_i_really_really_mean_it\":true}")
                .orThrow();
    }
}

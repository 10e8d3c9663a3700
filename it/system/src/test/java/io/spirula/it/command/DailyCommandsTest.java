package io.spirula.it.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spirula.common.encoding.Bytes;
import io.spirula.librados.Rados;
import io.spirula.testing.InProcessCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks that the commands of daily use have the JSON keys that programs written for Ceph 20 read. */
class DailyCommandsTest {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    /** The keys that Spirula lacks. docs/COMPATIBILITY.md names them, too. */
    private static final Set<String> LACKING =
            Set.of("bal_rank_mask", "max_xattr_size", "qdb_cluster", "qdb_leader", "time_added");

    private static InProcessCluster cluster;
    private static Rados rados;

    @BeforeAll
    static void start() throws IOException {
        cluster = InProcessCluster.builder().osds(2).poolSize(2).start();
        rados = cluster.connect();
        for (String pool : List.of("data", "metadata")) {
            rados.createPool(pool);
        }
        run("{\"prefix\":\"fs new\",\"fs_name\":\"files\",\"metadata\":\"metadata\",\"data\":\"data\"}");
        rados.ioCtx("data").writeFull(Bytes.of("object"), Bytes.of("data"));
    }

    @AfterAll
    static void stop() {
        rados.close();
        cluster.close();
    }

    private static JsonNode run(String command) throws IOException {
        String withFormat = command.replaceFirst("\\{", "{\"format\":\"json\",");
        return MAPPER.readTree(rados.monCommand(withFormat).orThrow().output().utf8());
    }

    /** Returns the objects at a path such as {@code .pools[].read_balance}. */
    private static List<JsonNode> at(JsonNode root, String path) {
        List<JsonNode> nodes = List.of(root);
        for (String step : path.replace("[]", ".[]").split("\\.", -1)) {
            nodes = nodes.stream()
                    .flatMap(node -> step.isEmpty()
                            ? Stream.of(node)
                            : step.equals("[]") ? node.valueStream() : Stream.ofNullable(node.get(step)))
                    .toList();
        }
        return nodes;
    }

    @Test
    void theAnswersHaveTheKeysOfCeph20() throws IOException {
        Set<String> missing = new TreeSet<>();
        JsonNode answer = MAPPER.nullNode();
        for (String line : CommandTable.resource("daily-keys.txt").lines().toList()) {
            if (line.startsWith("{")) {
                answer = run(line);
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                List<String> keys = new ArrayList<>(List.of(line.split(" ", -1)));
                String path = keys.removeFirst();
                List<JsonNode> objects = at(answer, path);
                keys.removeIf(key -> objects.isEmpty() || objects.stream().anyMatch(object -> object.has(key)));
                missing.addAll(keys);
            }
        }
        assertThat(missing).isEqualTo(LACKING);
    }

    @Test
    void theReadBalanceAllowsForOsdsThatMustNotBePrimaries() throws IOException {
        run("{\"prefix\":\"osd primary-affinity\",\"id\":1,\"weight\":0.0}");

        JsonNode score = run("{\"prefix\":\"osd dump\"}").at("/pools/0/read_balance");

        assertThat(score.path("raw_score_acting").asDouble()).isEqualTo(2);
        assertThat(score.path("optimal_score").asDouble()).isEqualTo(2);
        assertThat(score.path("score_acting").asDouble()).isEqualTo(1);
    }

    @Test
    void theServicesThatSpirulaLacksAreRefusedByName() {
        assertThat(rados.mgrCommand("{\"prefix\":\"smb\",\"words\":[\"cluster\",\"ls\"]}", Bytes.EMPTY)
                        .status())
                .isEqualTo("Spirula has no SMB service");
    }
}

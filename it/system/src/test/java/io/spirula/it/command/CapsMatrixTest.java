package io.spirula.it.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spirula.common.types.Errno;
import io.spirula.it.interop.UpstreamCeph;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tries many operations with many different capabilities through upstream librados. The results must be equal to those
 * of upstream Ceph, which are recorded in caps-matrix.jsonl.
 */
@SystemTest
@Tag(Tier.CI)
class CapsMatrixTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @BeforeAll
    static void upstream() {
        UpstreamCeph.require();
    }

    @Test
    void everyKeyMayDoWhatItMayDoOnUpstream() throws IOException {
        Map<String, JsonNode> expected = new TreeMap<>();
        try (InputStream in = CapsMatrixTest.class.getResourceAsStream("/interop/caps-matrix.jsonl")) {
            rows(new String(in.readAllBytes(), StandardCharsets.UTF_8), expected);
        }
        Map<String, JsonNode> actual = new TreeMap<>();
        try (VstartCluster cluster = VstartCluster.start("--auth", "cephx", "--osds", "1")) {
            rows(
                    cluster.shell()
                            .run(
                                    "/usr/bin/python3",
                                    "src/test/resources/interop/caps_matrix.py",
                                    cluster.conf().toString())
                            .ok()
                            .out(),
                    actual);
        }
        assertThat(differences(expected, actual)).isEmpty();
        assertThat(actual).hasSizeGreaterThan(100);
    }

    private static void rows(String lines, Map<String, JsonNode> rows) throws IOException {
        for (String line : lines.split("\n")) {
            JsonNode row = JSON.readTree(line);
            rows.put(row.get("service").asText() + " " + row.get("caps"), row.get("answers"));
        }
    }

    private static List<String> differences(Map<String, JsonNode> expected, Map<String, JsonNode> actual) {
        List<String> differences = new ArrayList<>();
        Set<String> keys = new TreeSet<>(expected.keySet());
        keys.addAll(actual.keySet());
        for (String key : keys) {
            JsonNode upstream = expected.getOrDefault(key, JSON.createObjectNode());
            JsonNode ours = actual.getOrDefault(key, JSON.createObjectNode());
            Set<String> operations = new TreeSet<>();
            upstream.fieldNames().forEachRemaining(operations::add);
            ours.fieldNames().forEachRemaining(operations::add);
            for (String operation : operations) {
                String wanted = upstream.path(operation).asText();
                String got = ours.path(operation).asText();
                if (operation.startsWith("snapshot id") && key.matches("osd .* network (?!127.0.0.0/8).*")) {
                    wanted = Integer.toString(-Errno.EPERM); // A grant for another network permits nothing.
                }
                if (!wanted.equals(got)) {
                    differences.add(key + ": " + operation + ": upstream " + wanted + ", ours " + got);
                }
            }
        }
        return differences;
    }
}

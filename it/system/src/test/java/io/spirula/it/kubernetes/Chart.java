package io.spirula.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.spirula.it.interop.Shell;
import io.spirula.it.tier.InstalledPrograms;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Renders the Helm chart. Values are given as for {@code --set}, with spaces between them. */
final class Chart {
    static final Path DIRECTORY = Path.of("../../tools/packaging/helm/spirula");

    private static final YAMLMapper YAML = new YAMLMapper();

    private final String helm = InstalledPrograms.fromConda("helm").toString();
    private final String release;
    private final List<String> options;

    /** Creates a renderer with further options of {@code helm template}. */
    Chart(String release, String... options) {
        this.release = release;
        this.options = List.of(options);
    }

    static JsonNode parse(String yaml) {
        try {
            return YAML.readTree(yaml);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Shell.Result lint() {
        return new Shell(Map.of()).run(helm, "lint", "--strict", DIRECTORY.toString());
    }

    Shell.Result template(String values) {
        List<String> command = new ArrayList<>(List.of(helm, "template", release, DIRECTORY.toString()));
        command.addAll(options);
        values.strip()
                .lines()
                .flatMap(line -> List.of(line.split(" +")).stream())
                .forEach(value -> {
                    boolean isJson = value.matches("[^=]*=(\\[.*|\\{\".*|\\{})");
                    command.addAll(List.of(isJson ? "--set-json" : "--set", value));
                });
        return new Shell(Map.of()).run(command);
    }

    /** Returns the objects by names such as {@code Service/spirula}. */
    Map<String, ObjectNode> render(String values) {
        Map<String, ObjectNode> objects = new TreeMap<>();
        for (String document : template(values).ok().out().split("(?m)^---$", -1)) {
            if (parse(document) instanceof ObjectNode object) {
                String name = object.get("kind").asText() + "/"
                        + object.at("/metadata/name").asText();
                assertThat(objects.put(name, object)).as("a second %s", name).isNull();
            }
        }
        return objects;
    }

    /** Returns the one line with which the chart refuses some values, without the lines that Helm always adds. */
    String refusal(String values) {
        Shell.Result result = template(values);
        assertThat(result.code()).as("the exit code for %s", values).isOne();
        List<String> lines = result.err()
                .lines()
                .filter(line -> !line.matches("|Use --debug .*|Error: values don't meet .*|spirula:"))
                .toList();
        assertThat(lines).hasSize(1).noneMatch(line -> line.contains("executing \""), "is a bug of a template");
        return lines.getFirst();
    }
}

package io.spirula.it.metrics;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A dashboard of Grafana, whose variables have their first possible values. */
final class GrafanaDashboard {
    private static final Pattern LABEL_VALUES = Pattern.compile("label_values\\((?:(.*),\\s*)?(\\w+)\\)");

    /** A query of a panel. */
    record Query(String panel, String text) {}

    private final Map<String, String> variables =
            new TreeMap<>(Comparator.comparingInt(String::length).reversed().thenComparing(Comparator.naturalOrder()));
    private final List<Query> queries = new ArrayList<>();

    GrafanaDashboard(Path file, Prometheus prometheus) throws IOException {
        JsonNode board = new ObjectMapper().readTree(file.toFile());
        variables.put("__rate_interval", "1m");
        variables.put("topk", "15");
        for (JsonNode variable : board.path("templating").path("list")) {
            if (variable.path("type").asText().equals("query")) {
                variables.put(variable.path("name").asText(), value(variable, prometheus));
            }
        }
        find(board, "");
    }

    private String value(JsonNode variable, Prometheus prometheus) {
        Matcher query = LABEL_VALUES.matcher(filled(variable.path("query").asText()));
        if (!query.matches()) {
            throw new AssertionError("unknown kind of variable: " + variable);
        }
        String path = "label/" + query.group(2) + "/values";
        JsonNode values =
                query.group(1) == null ? prometheus.get(path) : prometheus.get(path, "match[]", query.group(1));
        String regex = variable.path("regex").asText();
        for (JsonNode value : values) {
            Matcher part = Pattern.compile(regex.isEmpty() ? "(.*)" : regex).matcher(value.asText());
            if (part.matches()) {
                return part.group(1);
            }
        }
        return "";
    }

    private String filled(String text) {
        String filled = text;
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            filled = filled.replace("$" + variable.getKey(), variable.getValue());
        }
        return filled;
    }

    private void find(JsonNode node, String outerTitle) {
        String title = node.path("title").asText(outerTitle);
        String query = node.path("expr").asText();
        if (!query.isEmpty()) {
            queries.add(new Query(title, filled(query)));
        }
        node.forEach(child -> find(child, title));
    }

    List<Query> queries() {
        return queries;
    }
}

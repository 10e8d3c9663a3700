package io.spirula.it.command;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Compares an upstream cluster's answer to a command with Spirula's. Ignores what differs between any two runs of a
 * cluster: {@code volatile.txt} lists JSON keys with such values, and patterns for text.
 */
final class AnswerComparison {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    /**
     * The keys whose values are not compared: paths such as {@code osds[].up_from}, or single keys that apply
     * everywhere.
     */
    private final TreeSet<String> volatileKeys = new TreeSet<>();

    /** The arrays of which only the structure of the elements is compared, if both have any. */
    private final TreeSet<String> volatileArrays = new TreeSet<>();

    /** The arrays without a defined order, each with the key that identifies its elements. */
    private final Map<String, String> unordered = new TreeMap<>();

    /** The commands whose lines have no defined order. */
    private final List<String> unorderedLines = new ArrayList<>();

    /** The keys of objects and the texts in arrays that may be missing. */
    private final List<String> ignored = new ArrayList<>();

    private final List<Pattern> volatileText = new ArrayList<>();
    /** The accepted differences, written {@code COMMAND TAB PATH}. For plain output, the path is {@code text}. */
    private final List<String[]> accepted = new ArrayList<>();

    /**
     * Matches the remark that Spirula's {@code config set} prints if a change does not take effect immediately, and the
     * one that names the PGs at risk after a refused removal of an OSD. Upstream Ceph prints neither.
     */
    private static final Pattern REMARK = Pattern.compile("^(\\S+ has no effect on Spirula's programs"
            + "|\\S+ takes effect when a daemon restarts|Spirula's programs read \\S+ only from .*)$"
            + "| The answer of 'ceph osd ok-to-replace': .*");

    AnswerComparison() {
        for (String line : lines("volatile.txt")) {
            String[] parts = line.split("\\s+", 2);
            switch (parts[0]) {
                case "key" -> volatileKeys.add(parts[1]);
                case "array" -> volatileArrays.add(parts[1]);
                case "unordered" -> {
                    String[] names = parts[1].split("\\s+");
                    unordered.put(names[0], names[1]);
                }
                case "ignore" -> ignored.add(parts[1]);
                case "lines" -> unorderedLines.add(parts[1]);
                case "text" -> volatileText.add(Pattern.compile(parts[1], Pattern.MULTILINE));
                default -> throw new AssertionError("volatile.txt: " + line);
            }
        }
        for (String line : lines("accepted.txt")) {
            accepted.add(line.split(" \\|\\s*", 3));
        }
    }

    private static List<String> lines(String resource) {
        return CommandTable.resource(resource)
                .lines()
                .filter(l -> !l.isBlank() && !l.startsWith("#"))
                .toList();
    }

    /** Returns a line for each difference between two answers. */
    List<String> differences(CommandAnswer upstream, CommandAnswer ours) {
        List<String> found = new ArrayList<>();
        boolean anyOrder = unorderedLines.stream().anyMatch(upstream.command()::matches);
        if (upstream.result() != ours.result()) {
            found.add("result: " + ours.result() + " for upstream's " + upstream.result());
        }
        text("status", upstream.status(), REMARK.matcher(ours.status()).replaceAll(""), found);
        if (!isJson(upstream.output())) {
            text("text", ordered(upstream.output(), anyOrder), ordered(ours.output(), anyOrder), found);
        } else {
            json(upstream.output(), ours.output(), found);
        }
        found.removeIf(difference -> isAccepted(upstream.command(), difference));
        return found;
    }

    private boolean isAccepted(String command, String difference) {
        return accepted.stream()
                .anyMatch(a -> command.matches(a[0]) && (a[1].equals("*") || difference.startsWith(a[1])));
    }

    private static boolean isJson(String output) {
        if (!output.stripLeading().startsWith("{") && !output.startsWith("[")) {
            return false;
        }
        try {
            MAPPER.readTree(output);
            return true;
        } catch (JsonProcessingException e) {
            return false; // The text may be a keyring, which also begins with a bracket.
        }
    }

    private void text(String what, String upstream, String ours, List<String> found) {
        String a = masked(upstream);
        String b = masked(ours);
        if (!a.equals(b)) {
            found.add(what + ":\n  Ceph:  " + a.replace("\n", "\n         ") + "\n  ours:  "
                    + b.replace("\n", "\n         "));
        }
    }

    private String ordered(String text, boolean anyOrder) {
        return anyOrder ? masked(text).lines().sorted().collect(Collectors.joining("\n")) : text;
    }

    private String masked(String text) {
        String masked = text;
        for (Pattern p : volatileText) {
            // A pattern that ends with a line end removes the whole match.
            masked = p.matcher(masked).replaceAll(p.pattern().endsWith("\\n") ? "" : "~");
        }
        return masked.replaceAll(" +", " ").replaceAll("(?m) $", "");
    }

    private void json(String upstream, String ours, List<String> found) {
        try {
            json("", MAPPER.readTree(upstream), MAPPER.readTree(ours), found);
        } catch (JsonProcessingException e) {
            found.add("json: " + e.getOriginalMessage() + ": " + ours);
        }
    }

    private void json(String path, JsonNode upstream, JsonNode ours, List<String> found) {
        if (upstream.getNodeType() != ours.getNodeType()
                || upstream.isIntegralNumber() != ours.isIntegralNumber() && !isVolatile(path)) {
            found.add(path + ": " + ours + " for upstream's " + upstream);
        } else if (upstream.isObject()) {
            objects(path, upstream, ours, found);
        } else if (upstream.isArray()) {
            arrays(path, upstream, ours, found);
        } else if (!isVolatile(path) && !same(upstream, ours)) {
            found.add(path + ": " + ours + " for upstream's " + upstream);
        }
    }

    private boolean same(JsonNode upstream, JsonNode ours) {
        return upstream.isTextual() ? masked(upstream.asText()).equals(masked(ours.asText())) : upstream.equals(ours);
    }

    private void objects(String path, JsonNode upstream, JsonNode ours, List<String> found) {
        List<String> names = names(upstream);
        List<String> own = names(ours);
        if (isVolatile(path)) {
            return;
        }
        if (!names.equals(own)) {
            List<String> lacking = new ArrayList<>(names);
            lacking.removeAll(own);
            List<String> extra = new ArrayList<>(own);
            extra.removeAll(names);
            found.add(path + ": "
                    + (lacking.isEmpty() && extra.isEmpty()
                            ? "another order of keys: " + own
                            : "lacks " + lacking + ", has besides " + extra));
        }
        for (String name : names) {
            if (ours.has(name)) {
                json(path.isEmpty() ? name : path + "." + name, upstream.get(name), ours.get(name), found);
            }
        }
    }

    private List<String> names(JsonNode object) {
        List<String> names = new ArrayList<>();
        for (Iterator<String> i = object.fieldNames(); i.hasNext(); ) {
            names.add(i.next());
        }
        names.removeIf(this::isIgnored);
        return names;
    }

    private void arrays(String path, JsonNode upstream, JsonNode ours, List<String> found) {
        if (volatileArrays.contains(path) || volatileArrays.contains(lastKey(path))) {
            if (!upstream.isEmpty() && !ours.isEmpty()) {
                json(path + "[]", upstream.get(0), ours.get(0), found);
            }
            return;
        }
        List<JsonNode> mine = elements(path, ours);
        List<JsonNode> theirs = elements(path, upstream);
        if (theirs.size() != mine.size()) {
            found.add(path + ": " + mine.size() + " elements for upstream's " + theirs.size() + ": " + ours + " for "
                    + upstream);
            return;
        }
        for (int i = 0; i < theirs.size(); i++) {
            json(path + "[]", theirs.get(i), mine.get(i), found);
        }
    }

    private List<JsonNode> elements(String path, JsonNode array) {
        List<JsonNode> elements = new ArrayList<>();
        array.forEach(elements::add);
        elements.removeIf(e -> e.isTextual() && isIgnored(e.asText()));
        String key = unordered.get(lastKey(path));
        if (key != null) {
            elements.sort(Comparator.comparing(e -> e.path(key).asText()));
        }
        return elements;
    }

    private boolean isIgnored(String name) {
        return ignored.stream().anyMatch(name::matches);
    }

    private boolean isVolatile(String path) {
        return volatileKeys.contains(path) || volatileKeys.contains(lastKey(path));
    }

    private static String lastKey(String path) {
        return path.substring(path.lastIndexOf('.') + 1);
    }
}

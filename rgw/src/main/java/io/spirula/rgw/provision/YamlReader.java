package io.spirula.rgw.provision;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Builds {@link YamlNode}s from the events of SnakeYAML's parser, which constructs no objects. The size and the depth
 * of a document are limited as they are with all aliases expanded.
 */
final class YamlReader {
    private static final int DEPTH_MAX = 32;

    /** The limit for the characters of all scalars together, to which each node adds {@link #NODE_WEIGHT}. */
    private static final long WEIGHT_MAX = 8 << 20;

    private static final int NODE_WEIGHT = 16;

    /** A value with its weight, and with the levels of collections in it. */
    private record Measured(YamlNode.Value value, long weight, int height) {}

    private final String source;
    private final Iterator<Event> events;
    private final Map<Anchor, Measured> anchors = new HashMap<>();
    private int line = 1;

    private YamlReader(String source, String text) {
        this.source = source;
        this.events =
                new Parse(LoadSettings.builder().build()).parseString(text).iterator();
    }

    /** Parses one document. Fails with a {@link io.spirula.common.config.ConfigException} that names the line. */
    static YamlNode read(String source, String text) {
        YamlReader reader = new YamlReader(source, text);
        try {
            return new YamlNode("the file", new Origin(source, 1), reader.document());
        } catch (MarkedYamlEngineException e) { // Its message quotes the line, which may have a secret.
            int line = e.getProblemMark().map(mark -> mark.getLine() + 1).orElse(reader.line);
            String begun = e.getContextMark()
                    .filter(mark -> mark.getLine() + 1 < line)
                    .map(mark -> ", in what begins in line " + (mark.getLine() + 1))
                    .orElse("");
            throw new Origin(source, line).mistake("invalid YAML: " + withoutQuotation(e.getProblem()) + begun);
        } catch (ReaderException e) {
            long breaks = text.codePoints()
                    .limit(e.getPosition())
                    .filter(c -> c == '\n')
                    .count();
            throw new Origin(source, (int) breaks + 1).mistake("invalid YAML: a control character");
        } catch (YamlEngineException | IllegalArgumentException e) {
            throw reader.here().mistake("invalid YAML");
        }
    }

    /** Cuts off the end of a parser's problem that repeats a piece of the text. */
    private static String withoutQuotation(String problem) {
        return problem.contains("(TAB)")
                ? "a tab cannot indent"
                : problem.replaceFirst("(?s)(, but|(?<=found character)|(?<=escape character)|(?<=tag handle)).*", "");
    }

    private Origin here() {
        return new Origin(source, line);
    }

    private Event next() {
        Event event = events.next();
        line = event.getStartMark().map(mark -> mark.getLine() + 1).orElse(line);
        return event;
    }

    private YamlNode.Value document() {
        next(); // the start of the stream
        if (next().getEventId() == Event.ID.StreamEnd) {
            return new YamlNode.Empty();
        }
        YamlNode.Value root = value(next(), "the file", 0).value;
        next(); // the end of the document
        if (next().getEventId() != Event.ID.StreamEnd) {
            throw here().mistake("the file has a second document");
        }
        return root;
    }

    private Measured value(Event event, String name, int depth) {
        if (event instanceof AliasEvent alias) {
            Measured known = anchors.get(alias.getAlias());
            if (known == null) {
                throw here().mistake("an alias has no anchor before it; a text that begins with * needs quotes");
            }
            requireDepth(depth + known.height);
            return known;
        }
        Optional<String> tag =
                event instanceof ScalarEvent text ? text.getTag() : ((CollectionStartEvent) event).getTag();
        if (tag.isPresent()) {
            throw here().mistake("YAML's tags are not supported; a text that begins with ! needs quotes");
        }
        Measured read = event instanceof ScalarEvent text
                ? scalar(text)
                : collection(event.getEventId() == Event.ID.MappingStart, name, depth + 1);
        ((NodeEvent) event).getAnchor().ifPresent(anchor -> anchors.put(anchor, read));
        return read;
    }

    private static Measured scalar(ScalarEvent event) {
        String text = event.getValue();
        boolean isNull = event.isPlain() && text.matches("|~|null");
        return new Measured(isNull ? new YamlNode.Empty() : new YamlNode.Scalar(text), NODE_WEIGHT + text.length(), 0);
    }

    private Measured collection(boolean isMapping, String name, int depth) {
        requireDepth(depth);
        List<YamlNode> items = new ArrayList<>();
        SequencedMap<String, YamlNode> members = new LinkedHashMap<>();
        long weight = NODE_WEIGHT;
        int height = 0;
        for (Event event = next(); event instanceof NodeEvent; event = next()) {
            Origin origin = here();
            String key = isMapping ? key(event) : name;
            Measured child = value(isMapping ? next() : event, key, depth);
            YamlNode node = new YamlNode(key, origin, child.value);
            YamlNode earlier = isMapping ? members.put(key, node) : null;
            if (earlier != null) {
                throw origin.mistake(
                        "this key repeats that of line " + earlier.origin().line());
            }
            items.add(node);
            weight += child.weight + key.length();
            height = Math.max(height, child.height);
            if (weight > WEIGHT_MAX) {
                throw origin.mistake("the file is too large with its aliases expanded");
            }
        }
        return new Measured(
                isMapping ? new YamlNode.Mapping(members) : new YamlNode.Sequence(items), weight, height + 1);
    }

    private String key(Event event) {
        if (!(event instanceof ScalarEvent key) || key.getTag().isPresent()) {
            throw here().mistake("a key must be a plain text");
        }
        if (key.isPlain() && key.getValue().equals("<<")) {
            throw here().mistake("YAML 1.2 has no merge key <<; an alias can stand for a whole value");
        }
        return key.getValue();
    }

    private void requireDepth(int depth) {
        if (depth > DEPTH_MAX) {
            throw here().mistake("the file is nested more than " + DEPTH_MAX + " levels deep");
        }
    }
}

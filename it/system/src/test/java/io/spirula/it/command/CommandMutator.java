package io.spirula.it.command;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Generates damaged variants of commands that only read: parts are removed, repeated or exchanged, bytes are changed,
 * and values are replaced. They are only sent to Spirula's daemons.
 */
final class CommandMutator {
    /** Ignores text after the first value, as Ceph does. */
    private static final ObjectMapper JSON = new ObjectMapper();

    private static final List<String> VALID = List.of(
            "{\"prefix\":\"osd dump\",\"format\":\"json\",\"epoch\":1}",
            "{\"prefix\":\"osd tree\",\"states\":[\"up\",\"in\"],\"format\":\"plain\"}",
            "{\"prefix\":\"config-key get\",\"key\":\"a/b\"}",
            "{\"prefix\":\"pg map\",\"pgid\":\"1.0\"}",
            "{\"prefix\":\"osd pool get\",\"pool\":\"data\",\"var\":\"size\"}",
            "{\"prefix\":\"health\",\"detail\":\"detail\"}");
    private static final int LONGEST = 1 << 20;
    private static final int MOST_REPETITIONS_LOG2 = 17;

    private final RandomGenerator random;

    CommandMutator(RandomGenerator random) {
        this.random = random;
    }

    String next() {
        String text = VALID.get(random.nextInt(VALID.size()));
        for (int i = random.nextInt(3); i >= 0; i--) {
            text = damage(text);
        }
        return text.length() > LONGEST ? text.substring(0, LONGEST) : text;
    }

    private String damage(String text) {
        int from = random.nextInt(text.length() + 1);
        int to = Math.min(text.length(), from + random.nextInt(12));
        String before = text.substring(0, from);
        String piece = text.substring(from, to);
        String after = text.substring(to);
        return switch (random.nextInt(6)) {
            case 0 -> before;
            case 1 -> before + after;
            case 2 -> before + piece.repeat(repetitions(piece.length())) + after;
            case 3 -> before + character() + after;
            case 4 -> before + VALID.get(random.nextInt(VALID.size())) + after;
            default -> withOtherValue(text);
        };
    }

    private int repetitions(int length) {
        return Math.min(1 << random.nextInt(MOST_REPETITIONS_LOG2), LONGEST / (length + 1));
    }

    /** Returns any character, or half a surrogate pair, which stands for a byte that is not valid UTF-8. */
    private char character() {
        return (char) (random.nextBoolean() ? random.nextInt(0x80) : 0xdc80 + random.nextInt(0x80));
    }

    /** Replaces a random value in the JSON of a command. */
    private String withOtherValue(String text) {
        int colon = text.indexOf(':', random.nextInt(text.length() + 1));
        if (colon < 0) {
            return text;
        }
        int end = text.indexOf(',', colon);
        return text.substring(0, colon + 1) + value() + (end < 0 ? "}" : text.substring(end));
    }

    private String value() {
        int times = repetitions(2);
        return switch (random.nextInt(5)) {
            case 0 -> Long.toString(random.nextLong());
            case 1 -> Double.toString(random.nextGaussian());
            case 2 -> random.nextBoolean() ? "null" : "true";
            case 3 -> "[".repeat(times) + "]".repeat(times);
            default -> "{\"a\":".repeat(times) + "1" + "}".repeat(times);
        };
    }

    /**
     * Returns whether a strict parser accepts the start of a text as an object with a text as its prefix. What follows
     * the object may be anything, even bytes that are not UTF-8.
     */
    static boolean isCommand(String text) {
        try (JsonParser parser = JSON.createParser(text)) {
            JsonNode command = JSON.readTree(parser);
            return command != null
                    && command.path("prefix").isTextual()
                    && text.chars()
                            .limit(parser.currentLocation().getCharOffset())
                            .noneMatch(c -> Character.isSurrogate((char) c));
        } catch (IOException e) {
            return false;
        }
    }
}

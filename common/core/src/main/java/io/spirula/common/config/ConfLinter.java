package io.spirula.common.config;

import io.spirula.common.config.ConfParser.OptionOrSectionLine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the lines of a ceph.conf file that parse but are probably wrong: misspelled sections or options, invalid
 * values, duplicates.
 *
 * @param isStrict whether to also report options without effect, and unknown options that resemble no known one
 */
record ConfLinter(String source, boolean isStrict) {
    private static final List<String> TYPES = List.of("global", "client", "mon", "osd", "mgr", "mds");
    private static final Pattern VALID_SECTION = Pattern.compile("global|(client|mon|osd|mgr|mds)(\\.\\S+)?");
    private static final Pattern WITH_ID = Pattern.compile("([a-z]+)[. _:-]*(.*)");

    /**
     * The options that Spirula reads although Ceph 16's table of options lacks them. They are not reported as unknown.
     */
    static final Set<String> UNLISTED = Set.of("vstart_daemons");

    private static final int TYPOS_MAX = 2;
    private static final int NAME_LENGTH_MAX = 100;
    private static final int MESSAGES_MAX = 100;

    /**
     * Returns the warnings for all section headings, and for the options in the sections that {@code matters} accepts.
     */
    List<String> of(List<OptionOrSectionLine> lines, Predicate<String> matters) {
        Map<List<String>, OptionOrSectionLine> last = new HashMap<>();
        lines.forEach(line -> last.put(List.of(line.section(), line.key()), line));
        List<String> messages = new ArrayList<>();
        for (OptionOrSectionLine line : lines) {
            OptionOrSectionLine later = last.getOrDefault(List.of(line.section(), line.key()), line);
            String message = null;
            if (line.key().isEmpty()) {
                message = heading(line.section());
            } else if (matters.test(line.section())) {
                message = later.value().equals(line.value())
                        ? option(line.key(), line.value())
                        : line.key() + " is set again in line " + later.number() + ", which applies: remove one";
            }
            if (message != null) {
                messages.add(source + ":" + line.number() + ": " + message);
            }
            if (messages.size() == MESSAGES_MAX) {
                break;
            }
        }
        return messages;
    }

    private static @Nullable String heading(String name) {
        if (VALID_SECTION.matcher(name).matches()) {
            return null;
        }
        Matcher parts = WITH_ID.matcher(name.strip().toLowerCase(Locale.ROOT));
        String type = parts.matches() ? nearest(parts.group(1), TYPES.stream()) : null;
        String advice = type == null
                ? "write [global], a type such as [osd], or a name such as [osd.0]"
                : "did you mean [" + type + (parts.group(2).isEmpty() ? "" : "." + parts.group(2)) + "]?";
        return "ignoring the section [" + name + "]; " + advice;
    }

    private @Nullable String option(String key, String value) {
        Option option = OptionTable.find(key);
        if (option == null) {
            return UNLISTED.contains(key) ? null : unknown(key);
        }
        if (key.equals("mon_memory_target")) {
            return key + " has no effect: set the size of the heap with -Xmx in SPIRULA_JAVA_OPTS";
        }
        try {
            if (option.type().isNumber() || !value.isEmpty() && !value.contains("$") && hasRule(option)) {
                option.normalized(value);
            }
            return isStrict && option.effect() == Option.SupportLevel.TUNING ? OptionSupportCheck.remark(key) : null;
        } catch (InvalidOptionValue e) {
            return key + " = " + value + " is invalid (" + e.getMessage() + "): write " + expected(option);
        }
    }

    /**
     * Returns whether the values of a non-numeric option can be validated: it is a UUID, a log level or an enumeration.
     */
    private static boolean hasRule(Option option) {
        return option.type() == OptionType.UUID
                || option.type() == OptionType.LEVELS
                || !option.permitted().isEmpty();
    }

    private @Nullable String unknown(String key) {
        String meant =
                nearest(CephConf.normalize(key), OptionTable.all().stream().map(Option::name));
        if (meant != null) {
            return "ignoring the unknown option " + key + "; did you mean " + meant + "?";
        }
        return isStrict ? "ignoring the unknown option " + key + "; remove the line" : null;
    }

    /** Returns the error message for an unknown option, with the name that resembles it most. */
    static String unknownOption(String key) {
        String start = key.substring(0, Math.min(key.length(), NAME_LENGTH_MAX));
        String meant = OptionTable.all().stream()
                .map(option -> Map.entry(option.name(), typos(start, option.name())))
                .min(Map.Entry.comparingByValue())
                .orElseThrow()
                .getKey();
        return "unknown option " + start + "; did you mean " + meant + "?";
    }

    static String expected(Option option) {
        String kind = switch (option.type()) {
            case BOOL -> "true or false";
            case INT, UINT, MILLISECS -> "a whole number";
            case FLOAT -> "a number, with a point before its fraction";
            case SIZE -> "a number of bytes, such as 4096 or 4G";
            case SECS -> "a time, such as 30 or 5m";
            case LEVELS -> "a level, such as 5 or 1/5";
            case UUID -> "the 36 characters that 'ceph fsid' or uuidgen prints";
            case STR, ADDR, ADDRVEC -> "one of these";
        };
        return kind
                + (option.min().isEmpty() ? "" : ", at least " + option.min())
                + (option.max().isEmpty() ? "" : ", at most " + option.max());
    }

    /** Returns the name with the smallest edit distance to {@code word}, or null if none is close enough for a typo. */
    private static @Nullable String nearest(String word, Stream<String> names) {
        int most = word.length() <= 4 ? 1 : TYPOS_MAX;
        String best = null;
        for (String name : names.filter(one -> Math.abs(one.length() - word.length()) <= TYPOS_MAX)
                .toList()) {
            int typos = typos(word, name);
            if (typos <= most) {
                best = name;
                most = typos - 1;
            }
        }
        return best;
    }

    /**
     * Returns the edit distance of two words: the number of insertions, deletions, substitutions and swaps of adjacent
     * letters.
     */
    private static int typos(String a, String b) {
        int[][] cost = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                if (i == 0 || j == 0) {
                    cost[i][j] = i + j;
                    continue;
                }
                int replaced = cost[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                cost[i][j] = Math.min(replaced, Math.min(cost[i - 1][j], cost[i][j - 1]) + 1);
                if (i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1)) {
                    cost[i][j] = Math.min(cost[i][j], cost[i - 2][j - 2] + 1);
                }
            }
        }
        return cost[a.length()][b.length()];
    }
}

package io.spirula.common.config;

import io.spirula.common.config.ConfParser.OptionOrSectionLine;
import io.spirula.common.value.EditDistance;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the lines of a ceph.conf file that parse but are probably wrong: misspelled sections or options, invalid
 * values, duplicates. A program refuses to start with those that would cost it a value, or its safety.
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

    /** The parts of the names of options about security or durability. */
    private static final Pattern SAFETY = Pattern.compile("auth|cephx|crypt|key$|keyring|keyfile|ssl|oidc|jwt|trust"
            + "|allow|^ms_|_addr|network|frontends|rgw_(console|cors|enable|admin|provision)|ops_log|quota_max|^set"
            + "|class_load|backup|erase|trash|_data$|block_.*path|pool_default|crush_(location|chooseleaf)|down_out"
            + "|full_ratio|scrub_(auto|m.._interval|interval)|commit|early_reply|corrupt");

    /** The options that stop no start, because some releases of Ceph have them with values or names that we lack. */
    private static final Pattern OF_OTHER_RELEASES =
            Pattern.compile("osd_objectstore|osd_mclock_scheduler_.*|bluestore_qfsck_on_mount");

    private static final int TYPOS_MAX = 2;
    private static final int NAME_LENGTH_MAX = 100;
    private static final int MESSAGES_MAX = 100;

    /**
     * Returns the warnings for all section headings, and for the options in the sections that {@code matters} accepts.
     */
    List<String> warnings(List<OptionOrSectionLine> lines, Predicate<String> matters) {
        Map<List<String>, OptionOrSectionLine> last = new HashMap<>();
        lines.forEach(line -> last.put(List.of(line.section(), line.key()), line));
        return messages(lines, line -> {
            OptionOrSectionLine later = last.getOrDefault(List.of(line.section(), line.key()), line);
            if (line.key().isEmpty()) {
                String advice = heading(line.section());
                return advice == null ? null : "ignoring the section [" + line.section() + "]; " + advice;
            }
            if (!matters.test(line.section()) || refusal(line, section -> true, option -> true) != null) {
                return null;
            }
            return later.value().equals(line.value())
                    ? option(line.key(), line.value())
                    : line.key() + " is set again in line " + later.number() + ", which applies: remove one";
        });
    }

    /** Returns the errors that stop a program which reads the options {@code reads} in the sections {@code matters}. */
    List<String> refusals(List<OptionOrSectionLine> lines, Predicate<String> matters, Predicate<Option> reads) {
        return messages(lines, line -> line.key().isEmpty() ? null : refusal(line, matters, reads));
    }

    /** Returns the file, the line and the message for each line that has a message. */
    List<String> messages(List<OptionOrSectionLine> lines, Function<OptionOrSectionLine, @Nullable String> message) {
        return lines.stream()
                .flatMap(line ->
                        Stream.ofNullable(message.apply(line)).map(text -> source + ":" + line.number() + ": " + text))
                .limit(MESSAGES_MAX)
                .toList();
    }

    private static @Nullable String refusal(
            OptionOrSectionLine line, Predicate<String> matters, Predicate<Option> reads) {
        String advice = heading(line.section());
        if (advice == null && !matters.test(line.section())
                || OF_OTHER_RELEASES.matcher(line.key()).matches()) {
            return null;
        }
        Option known = OptionTable.find(line.key());
        Option meant = known != null ? known : OptionTable.find(resembled(line.key()));
        if (meant == null || !reads.test(meant)) {
            return null;
        }
        if (advice != null) {
            return isAboutSafety(meant) || advice.endsWith("[global]?")
                    ? meant.name() + " is in the unknown section [" + line.section() + "]; " + advice
                    : null;
        }
        if (known == null) {
            return isAboutSafety(meant)
                    ? "unknown option " + line.key() + "; did you mean " + meant.name() + "?"
                    : null;
        }
        return takesEffect(known) ? invalid(known, line.value()) : null;
    }

    /** Returns whether a value that is dropped would be missed. Later releases of Ceph widen the other options. */
    private static boolean takesEffect(Option option) {
        return option.effect() != Option.SupportLevel.TUNING && option.effect() != Option.SupportLevel.CLIENT;
    }

    static boolean isAboutSafety(Option option) {
        return option.effect() == Option.SupportLevel.PROMISE
                || takesEffect(option) && SAFETY.matcher(option.name()).find();
    }

    /** Returns what to write in place of a section's name, or null if it is valid. */
    private static @Nullable String heading(String name) {
        if (VALID_SECTION.matcher(name).matches()) {
            return null;
        }
        Matcher parts = WITH_ID.matcher(name.strip().toLowerCase(Locale.ROOT));
        String type = parts.matches() ? nearest(parts.group(1), TYPES.stream()) : null;
        return type == null
                ? "write [global], a type such as [osd], or a name such as [osd.0]"
                : "did you mean [" + type + (parts.group(2).isEmpty() ? "" : "." + parts.group(2)) + "]?";
    }

    private @Nullable String option(String key, String value) {
        Option option = OptionTable.find(key);
        if (option == null) {
            return UNLISTED.contains(key) ? null : unknown(key);
        }
        if (key.equals("mon_memory_target")) {
            return key + " has no effect: set the size of the heap with -Xmx in SPIRULA_JAVA_OPTS";
        }
        boolean isIdle = isStrict && option.effect() == Option.SupportLevel.TUNING;
        return isIdle ? OptionSupportCheck.remark(key) : invalid(option, value);
    }

    /** Returns why a value does not fit its option, or null. Addresses may be names, and texts may have variables. */
    static @Nullable String invalid(Option option, String value) {
        boolean isAddress = option.type() == OptionType.ADDR || option.type() == OptionType.ADDRVEC;
        try {
            if (option.type().isNumber() || !value.isEmpty() && !value.contains("$") && !isAddress) {
                option.normalized(value);
            }
            return null;
        } catch (InvalidOptionValue e) {
            // The parsers of values say themselves what to write.
            String advice = e.getCause() == null ? ": write " + expected(option) : "";
            return option.name() + " = " + value + " is invalid (" + e.getMessage() + ")" + advice;
        }
    }

    private @Nullable String unknown(String key) {
        String meant = resembled(key);
        if (!meant.isEmpty()) {
            return "ignoring the unknown option " + key + "; did you mean " + meant + "?";
        }
        return isStrict ? "ignoring the unknown option " + key + "; remove the line" : null;
    }

    /** Returns the option that differs from an unknown key only by case, separators or a typo; else an empty text. */
    private static String resembled(String key) {
        String words = key.replaceAll("(?<=[a-z])(?=[A-Z])|\\.", "_").replaceFirst("^-+", "");
        return Objects.requireNonNullElse(
                nearest(CephConf.normalize(words), OptionTable.all().stream().map(Option::name)), "");
    }

    /** Returns the error message for an unknown option, with the name that resembles it most. */
    static String unknownOption(String key) {
        String start = key.substring(0, Math.min(key.length(), NAME_LENGTH_MAX));
        String meant = OptionTable.all().stream()
                .map(option -> Map.entry(option.name(), EditDistance.of(start, option.name())))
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
            case STR, ADDR, ADDRVEC, NETWORKS -> "one of these";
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
            int typos = EditDistance.of(word, name);
            if (typos <= most) {
                best = name;
                most = typos - 1;
            }
        }
        return best;
    }
}

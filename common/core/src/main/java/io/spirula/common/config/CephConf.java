package io.spirula.common.config;

import io.spirula.common.env.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a ceph.conf file: sections of {@code key = value} lines. The words of a key are separated by spaces
 * or underscores. {@code #} and {@code ;} begin a comment, a backslash at the end of a line continues it on the next
 * one, and values may be quoted. If a key occurs more than once, the last value applies.
 */
public final class CephConf {
    public static final CephConf EMPTY = new CephConf("(none)", List.of());

    private static final String SUFFIX = ".conf";
    private static final Pattern SPACES = Pattern.compile("\\s+");
    private static final Pattern SEPARATORS = Pattern.compile("[\\s_-]+");

    private final String source;
    private final Map<String, Map<String, String>> sections = new LinkedHashMap<>();
    private final List<ConfParser.OptionOrSectionLine> lines;

    private CephConf(String source, List<ConfParser.OptionOrSectionLine> lines) {
        this.lines = lines;
        this.source = source;
        for (ConfParser.OptionOrSectionLine line : lines) {
            var section = sections.computeIfAbsent(line.section(), name -> new LinkedHashMap<>());
            if (!line.key().isEmpty()) {
                section.remove(line.key());
                section.put(line.key(), line.value());
            }
        }
    }

    /**
     * Reads a configuration file.
     *
     * @throws ConfigException if it cannot be read or is invalid; the message names the line
     */
    public static CephConf load(Path file) {
        try {
            return parse(TextFile.read(file), file.toString());
        } catch (IOException e) {
            throw new ConfigException(
                    Files.notExists(file) ? "no configuration file " + file : String.valueOf(e.getMessage()), e);
        }
    }

    public static CephConf parse(String text, String source) {
        return new CephConf(source, new ConfParser(text, source + ":", false).parse());
    }

    /**
     * Returns a warning for each line of the file that has no effect on any process, with its line number and a
     * suggested fix.
     */
    public List<String> mistakes() {
        return new ConfLinter(source, true).warnings(lines, section -> true);
    }

    /** Returns an error message for each line of the file that prevents a daemon from starting. */
    public List<String> refusals() {
        ConfLinter linter = new ConfLinter(source, true);
        return Stream.concat(
                        linter.refusals(lines, section -> true, option -> true).stream(),
                        linter.messages(lines, line -> OptionSupportCheck.refusal(line.key(), line.value())).stream())
                .toList();
    }

    /**
     * Returns warnings about probable mistakes in all section headings, and in the options of some sections. An unknown
     * option is reported only if it resembles a known one, because it may belong to another program.
     */
    public List<String> mistakesIn(Predicate<String> sections) {
        return new ConfLinter(source, false).warnings(lines, sections);
    }

    /**
     * Refuses an invalid value, and a misspelled section or option that concerns security or durability.
     *
     * @param sections the sections that the program reads
     * @param options the options that it reads
     * @throws ConfigException for the first such line
     */
    public void requireUnderstood(Predicate<String> sections, Predicate<Option> options) {
        refuseFirst(new ConfLinter(source, false).refusals(lines, sections, options));
    }

    /**
     * Refuses the gateway's options about security or durability in sections that it does not read, unless it has a
     * value of its own. Other programs read those of Vault and of proxies, and each gateway has its own plain ports.
     */
    public void requireNoneMissedBy(Config gateway, Predicate<String> sections) {
        refuseFirst(new ConfLinter(source, false).messages(lines, line -> {
            Option option = line.key().startsWith("rgw_") ? OptionTable.find(line.key()) : null;
            boolean isMissed = option != null
                    && sections.test(line.section())
                    && gateway.find(option) == null
                    && ConfLinter.isAboutSafety(option)
                    && !line.key().matches("rgw_crypt_vault_.*|rgw_trusted_proxies")
                    && (!line.key().equals("rgw_frontends") || line.value().contains("ssl_"));
            return isMissed
                    ? line.key() + " in [" + line.section() + "] would have no effect, because the gateway is "
                            + gateway.name() + ": move it to [global] or [" + gateway.name() + "]"
                    : null;
        }));
    }

    private static void refuseFirst(List<String> messages) {
        if (!messages.isEmpty()) {
            throw new ConfigException(messages.getFirst());
        }
    }

    /**
     * Derives the cluster's name from a configuration file's name: {@code backup} for {@code backup.conf}, and
     * {@code ceph} for names without that suffix. Ceph: md_config_t::parse_config_files.
     */
    public static String clusterOf(Path file) {
        Path last = file.getFileName();
        String name = last == null ? "" : last.toString();
        return name.endsWith(SUFFIX) && name.length() > SUFFIX.length()
                ? name.substring(0, name.length() - SUFFIX.length())
                : "ceph";
    }

    /**
     * Joins the words of a key by underscores. Does not change dashes and upper case, so that keys with them match no
     * option. Ceph: ConfFile::normalize_key_name.
     */
    static String keyName(CharSequence key) {
        return SPACES.matcher(ConfParser.trimmed(key)).replaceAll("_");
    }

    /** Returns the normalized name of an option: lower case with underscores. */
    public static String normalize(String key) {
        return SEPARATORS.matcher(key.strip().toLowerCase(Locale.ROOT)).replaceAll("_");
    }

    /**
     * Returns the value of a key in one section, with variables such as {@code $name} unexpanded. Returns null if the
     * section has no such key.
     */
    public @Nullable String raw(String section, String key) {
        Map<String, String> values = sections.get(section);
        return values == null ? null : values.get(normalize(key));
    }

    public List<String> sectionNames() {
        return List.copyOf(sections.keySet());
    }

    public Map<String, String> section(String name) {
        return Collections.unmodifiableMap(sections.getOrDefault(name, Map.of()));
    }

    /** Returns the path of the configuration file, for error messages. */
    public String source() {
        return source;
    }

    /** Returns a copy in which an option has this value for all entities. */
    public CephConf with(String option, String value) {
        List<ConfParser.OptionOrSectionLine> changed = new ArrayList<>(lines);
        changed.removeIf(line -> line.key().equals(option));
        changed.add(new ConfParser.OptionOrSectionLine(0, "global", option, value));
        return new CephConf(source, changed);
    }

    /** Returns a copy in which a section has the options of {@code parent} that it does not set itself. */
    public CephConf inheriting(String section, String parent) {
        List<ConfParser.OptionOrSectionLine> changed = new ArrayList<>();
        section(parent)
                .forEach((key, value) -> changed.add(new ConfParser.OptionOrSectionLine(0, section, key, value)));
        changed.addAll(lines);
        return new CephConf(source, changed);
    }
}

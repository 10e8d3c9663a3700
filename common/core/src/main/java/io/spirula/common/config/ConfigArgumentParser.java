package io.spirula.common.config;

import io.spirula.common.value.Booleans;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Parses the configuration options of a command line: {@code --name=value}, {@code --name value}, and {@code --name} or
 * {@code --no-name} for a boolean. {@code --default-name value} sets a value that all other sources override. Dashes
 * and underscores are equivalent. Ceph: md_config_t::parse_option.
 */
final class ConfigArgumentParser {
    private static final String DEFAULT = "default_";
    private static final String NO = "no_";

    /** An option of older releases that some scripts still pass to daemons. */
    private static final String OPEN_FILES = "max_open_files";

    private final ArgumentReader words;
    final Map<String, String> overrides = new LinkedHashMap<>();
    final Map<String, String> defaults = new LinkedHashMap<>();

    ConfigArgumentParser(ArgumentReader words) {
        this.words = words;
    }

    /**
     * Parses the current option, and its value from the following words if needed. Returns false if there is no such
     * option.
     *
     * @param word the option with its leading dashes
     * @throws ConfigException if the value is invalid
     */
    boolean take(String word) {
        if (!word.startsWith("--")) {
            return false;
        }
        String name = word.substring(2).replace('-', '_');
        Option option = OptionTable.find(name);
        if (option != null) {
            boolean isFlag = option.type() == OptionType.BOOL;
            overrides.put(name, isFlag ? flag(option) : checked(option, words.value()));
            return true;
        }
        Option weak = name.startsWith(DEFAULT) ? OptionTable.find(name.substring(DEFAULT.length())) : null;
        if (weak != null) {
            defaults.put(weak.name(), checked(weak, words.value()));
            return true;
        }
        Option denied = name.startsWith(NO) && words.valueIf(next -> false) == null
                ? OptionTable.find(name.substring(NO.length()))
                : null;
        if (denied != null && denied.type() == OptionType.BOOL) {
            overrides.put(denied.name(), "false");
            return true;
        }
        if (name.equals(OPEN_FILES)) {
            words.value();
            return true;
        }
        return false;
    }

    /**
     * Returns the value of a boolean option. The next word is its value only if it is a boolean: {@code --log-to-stderr
     * false} has a value, {@code --log-to-stderr status} has none.
     */
    private String flag(Option option) {
        String value = words.valueIf(next -> Booleans.find(next) != null);
        return value == null ? "true" : checked(option, value);
    }

    private static String checked(Option option, String value) {
        try {
            boolean isText = option.type() == OptionType.STR || option.type() == OptionType.NETWORKS;
            if (isText && ConfLinter.isAboutSafety(option) && !value.isEmpty()) {
                option.normalized(value);
            }
            return option.unambiguous(value);
        } catch (InvalidOptionValue e) {
            throw refused(option.name(), value, String.valueOf(e.getMessage()));
        }
    }

    private static ConfigException refused(String option, String value, String why) {
        return new ConfigException("parse error setting '" + option + "' to '" + value + "' (" + why + ")");
    }
}

package io.spirula.common.config;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A cursor over the arguments of a command line. */
final class ArgumentReader {
    private final List<String> words;
    private int at;

    ArgumentReader(List<String> words) {
        this.words = words;
    }

    boolean atEnd() {
        return at == words.size();
    }

    String next() {
        return words.get(at++);
    }

    /** Consumes the next argument if it equals one of {@code expected}. Returns whether it did. */
    boolean takeIf(String... expected) {
        if (atEnd() || !List.of(expected).contains(words.get(at))) {
            return false;
        }
        at++;
        return true;
    }

    /**
     * Returns the value of an option: the text after its equals sign, else the next word.
     *
     * @throws ConfigException if there is none
     */
    String value(String option, @Nullable String inline) {
        if (inline != null) {
            return inline;
        }
        if (atEnd()) {
            throw new ConfigException("Option " + option + " requires an argument.");
        }
        return next();
    }
}

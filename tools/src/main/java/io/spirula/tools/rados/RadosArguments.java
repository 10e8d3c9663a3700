package io.spirula.tools.rados;

import io.spirula.common.config.ArgumentReader;
import io.spirula.common.value.InvalidValueException;
import io.spirula.common.value.Sizes;
import io.spirula.tools.CommandFailed;
import io.spirula.tools.cli.HelpTable;
import io.spirula.tools.cli.SpellingSuggestions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The parsed options and words of the {@code rados} command, which may be in any order. */
record RadosArguments(List<String> words, Map<String, String> values, Set<String> flags) {

    /** The options of the program itself, in the format of {@link HelpTable}. */
    static final String OPTIONS = """
            -v, --version | Print the version.
            --object-locator KEY | Place the object by this key instead of its name.
            -p, --pool POOL | The pool to work on.
            -N, --namespace NAME | The namespace within the pool.
            -f, --format plain|json|json-pretty | The format of the output.
            -s, --snap SNAPSHOT | Read from the snapshot with this name.
            -S, --snapid ID | Read from the snapshot with this number.
            -b, --block-size BYTES | The size of each request (default: 4M).
            --offset BYTES | Begin to write at this position, and keep the rest of the object.
            --striper | Use striped objects, which may exceed the object size limit.
            --all | Include all namespaces.
            --default | Include only the default namespace, even with --all.
            --force-full | Proceed even if the cluster is full.
            --target-pool POOL | The pool of the copy.
            --target-nspace NAME | The namespace of the copy.
            --target-locator KEY | The locator key of the copy.
            --input-file FILE | Read the value from a file.
            --dry-run | Read the file, but write nothing.
            --no-overwrite | Skip the objects that exist.
            --yes-i-really-mean-it | Confirm a copy that lacks the self-managed snapshots of its pool.
            --yes-i-really-really-mean-it | Confirm that the data is to be deleted.
            --lock-type exclusive|shared | Whether others may hold the lock, too (default: exclusive).
            --lock-duration SECONDS | Let the lock expire after this time.
            --lock-cookie TEXT | Distinguishes several holders within one client.
            --lock-tag TEXT | A tag that all holders of a shared lock must agree on.
            --lock-description TEXT | A note that 'lock info' shows.
            -t, --concurrent-ios N | The number of requests in flight (default: 16).
            -O, --object-size BYTES | The size of each object (default: the block size).
            --max-objects N | Stop after writing this many objects.
            --run-name NAME | Distinguishes several benchmarks in one pool.
            --no-cleanup | Keep the objects for a later read run.
            --no-verify | Skip the check of the data that is read.
            --no-hints | Send no allocation hints.
            --show-time | Begin each line with the time.
            --prefix TEXT | Delete the objects whose names begin with this text, which must begin with benchmark_data.
            """;

    /** The flags that the help does not list. All but the first two are upstream Ceph's, and have no effect. */
    private static final List<String> UNLISTED =
            List.of("-h", "--help", "--create", "--no-mon-config", "--reuse-bench", "--write-object");

    private static final Map<String, HelpTable.Option> BY_NAME = new TreeMap<>();

    static {
        for (String line : OPTIONS.split("\n")) {
            HelpTable.Option option = HelpTable.Option.parse(line);
            option.names().forEach(name -> BY_NAME.put(name, option));
        }
    }

    /**
     * The options of upstream Ceph's {@code rados} that select objects or keys and are not supported. They are refused,
     * because ignoring them would make commands act on other objects.
     */
    private static final Set<String> UNSUPPORTED = Set.of("--obj-name-file", "--omap-key-file", "--pgid");

    /** The commands that delete or replace objects anywhere in a pool. No option restricts them to a part of it. */
    private static final Set<String> WHOLE_POOL = Set.of("purge", "rmpool", "cppool", "import");

    /** The options that select data or a destination, with the commands that honor them. */
    private static final Map<String, String> OF_ONE_COMMAND = new TreeMap<>(Map.of(
            "dry-run", "import",
            "no-overwrite", "import",
            "offset", "put",
            "prefix", "cleanup",
            "target-pool", "cp",
            "target-nspace", "cp",
            "target-locator", "cp",
            "input-file", "setomapval|setxattr",
            "lock-duration", "lock"));

    static RadosArguments parse(List<String> arguments) {
        Map<String, String> values = new HashMap<>();
        Set<String> flags = new HashSet<>();
        ArgumentReader line = new ArgumentReader(arguments);
        List<String> words = line.parse(word -> {
            String name = line.name().replace("--object_locator", "--object-locator");
            HelpTable.Option option = BY_NAME.get(name);
            if (UNSUPPORTED.contains(name.replace('_', '-'))) {
                throw new CommandFailed("rados: " + name + " is not supported");
            } else if (option != null && !option.value().isEmpty()) {
                values.put(option.names().getLast().substring("--".length()), line.value());
            } else if (BY_NAME.containsKey(word) || UNLISTED.contains(word)) {
                flags.add(word);
            } else {
                return false; // As in upstream Ceph, an unknown option counts as a word.
            }
            return true;
        });
        return new RadosArguments(words, values, flags);
    }

    /**
     * Fails the command if it has an option that would otherwise be silently ignored: an unknown option, or an option
     * of another command.
     *
     * @param given the command line; words after {@code --} are not treated as options
     * @throws CommandFailed with the nearest known option
     */
    void refuseIgnoredOptions(List<String> given) {
        if (WHOLE_POOL.contains(words.getFirst())) {
            for (String option : List.of("namespace", "object-locator", "prefix", "snap", "snapid")) {
                if (find(option) != null) {
                    throw new CommandFailed(
                            "rados: " + words.getFirst() + " acts on a whole pool, and does not take --" + option);
                }
            }
        }
        if (words.getFirst().equals("export") && find("namespace") != null) {
            throw new CommandFailed("rados: export acts on a whole pool, and does not take --namespace");
        }
        OF_ONE_COMMAND.forEach((option, command) -> {
            if ((has("--" + option) || find(option) != null)
                    && !words.getFirst().matches(command)) {
                throw new CommandFailed("rados: --" + option + " works only with " + command.replace("|", " and "));
            }
        });
        for (String word : given.stream().takeWhile(w -> !w.equals("--")).toList()) {
            if (word.matches("--\\w.*") && words.contains(word)) {

                throw new CommandFailed("rados: unknown option " + word + "; "
                        + SpellingSuggestions.suggestion(List.of(word), BY_NAME.keySet())
                                .orElse("write -- before such a name or value"));
            }
        }
    }

    boolean has(String flag) {
        return flags.contains(flag);
    }

    @Nullable
    String find(String name) {
        return values.get(name);
    }

    String get(String name, String fallback) {
        return values.getOrDefault(name, fallback);
    }

    /** Returns the value of an option that is a size with an optional unit. */
    long size(String name, long fallback) {
        return value(name, fallback, Sizes::bytes);
    }

    /** Returns the value of an option, as a parser of {@code io.spirula.common.value} reads it. */
    <T> T value(String name, T fallback, Function<String, T> parser) {
        String value = values.get(name);
        return value == null ? fallback : parse(name, value, parser);
    }

    static <T> T parse(String name, String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (InvalidValueException e) {
            throw new CommandFailed("Invalid value for " + name + ": " + e.getMessage());
        }
    }
}

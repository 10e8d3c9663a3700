package io.spirula.tools.cli;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The subcommands and options of a program, from which its help, suggestions and completions are derived. In the text,
 * a subcommand has four columns and an option two. Other lines appear unchanged in the general help.
 *
 * <pre>
 * put OBJECT FILE | --offset --striper | Write a file to an object. | -p data put notes notes.txt
 * -p, --pool POOL | The pool of the objects.
 * </pre>
 *
 * <p>An option that no subcommand lists applies to all of them.
 */
public final class HelpTable {
    private static final int FIRST_COLUMN = 36;

    /**
     * A subcommand.
     *
     * @param syntax its name in lower case, with the placeholders before and after it
     * @param example a command line without the program's name
     */
    public record Subcommand(List<String> syntax, List<String> options, String summary, String example) {
        public String name() {
            return String.join(" ", words());
        }

        private List<String> words() {
            return syntax.stream()
                    .filter(word -> word.matches("[a-z][a-z0-9-]*"))
                    .toList();
        }

        private String row() {
            return HelpTable.row(String.join(" ", syntax), summary);
        }
    }

    /**
     * An option in a program's help text.
     *
     * @param names its names, of which the last is the usual one
     * @param value the placeholder of its value; empty for a flag
     */
    public record Option(List<String> names, String value, String summary) {
        /**
         * Parses a line with two columns. Uses no regular expression, because {@code rados} does this at each start.
         */
        public static Option parse(String line) {
            int bar = line.indexOf(" | ");
            List<String> words = List.of(line.substring(0, bar).replace(",", "").split(" "));
            int names = words.size() - (words.getLast().startsWith("-") ? 0 : 1);
            String value = names == words.size() ? "" : line.substring(line.lastIndexOf(' ', bar - 1) + 1, bar);
            return new Option(words.subList(0, names), value, line.substring(bar + " | ".length()));
        }

        String row() {
            return HelpTable.row(String.join(", ", names) + " " + value, summary);
        }
    }

    private final String program;
    private final List<Subcommand> subcommands = new ArrayList<>();
    private final List<Option> options = new ArrayList<>();
    private final List<Option> common = new ArrayList<>();
    private final StringBuilder overview = new StringBuilder();

    public HelpTable(String program, String text) {
        this.program = program;
        for (String line : text.lines().toList()) {
            String[] columns =
                    Stream.of(line.split(" \\|(?= )")).map(String::strip).toArray(String[]::new);
            if (columns.length == 4) {
                List<String> own = columns[1].isEmpty() ? List.of() : List.of(columns[1].split(" "));
                add(new Subcommand(List.of(columns[0].split(" ")), own, columns[2], columns[3]));
            } else if (columns.length == 2) {
                Option option = Option.parse(line);
                add(option, subcommands.stream().allMatch(c -> Collections.disjoint(option.names, c.options)));
            } else {
                overview.append(line).append('\n');
            }
        }
    }

    public void add(Subcommand command) {
        subcommands.add(command);
        overview.append(command.row());
    }

    /** Adds an option. The general help shows it if it is common to all subcommands. */
    public void add(Option option, boolean isCommon) {
        options.add(option);
        if (isCommon) {
            overview.append(common.isEmpty() ? "\nOptions of all commands:\n" : "")
                    .append(option.row());
            common.add(option);
        }
    }

    public List<Subcommand> subcommands() {
        return List.copyOf(subcommands);
    }

    /** Returns the general help: all subcommands, and the options that they have in common. */
    public String overview() {
        return overview + "\n'" + program + " COMMAND --help' shows the options of a command and an example.\n";
    }

    /**
     * Returns a "did you mean ...?" question if the words look like a misspelled subcommand. Returns empty otherwise.
     */
    public Optional<String> suggestion(List<String> words) {
        return SpellingSuggestions.suggestion(
                words, subcommands.stream().map(Subcommand::name).toList());
    }

    /** Returns the help of the subcommand or the group of subcommands in a command line; empty if it names none. */
    String describe(List<String> args) {
        List<String> words = positionals(args);
        if (words.isEmpty()) {
            return "";
        }
        // A user who asks for help may omit the arguments that precede the name.
        List<Subcommand> named = subcommands.stream()
                .filter(c -> agree(c.words(), words) || words.containsAll(c.words()) && agree(c.syntax, words))
                .toList();
        if (named.isEmpty()) {
            List<String> names = subcommands.stream().map(Subcommand::name).toList();
            String group = SpellingSuggestions.nearest(words, names).orElse("") + " ";
            String rows = subcommands.stream()
                    .filter(c -> c.name().startsWith(group))
                    .map(Subcommand::row)
                    .collect(joining());
            return suggestion(words)
                    .map(question -> "no such command; " + question + "\n" + rows)
                    .orElse("");
        }
        return named.stream()
                .map(c -> words.size() < c.words().size() ? c.row() : describe(c))
                .collect(joining());
    }

    private String describe(Subcommand command) {
        String own = command.options.stream()
                .map(name -> option(name).orElseThrow().row())
                .collect(joining());
        return "usage: " + program + " " + String.join(" ", command.syntax) + (own.isEmpty() ? "" : " [OPTION...]")
                + "\n" + command.summary + "\n"
                + (own.isEmpty() ? "" : "\nOptions:\n" + own)
                + "\nExample:\n  " + program + " " + command.example + "\n";
    }

    /** Returns the shell completion candidates for the word at the cursor. */
    Stream<String> complete(ShellCompletion request, Map<String, String> environment) {
        return expected(request).distinct().flatMap(word -> {
            if (word.startsWith("-")) {
                return request.isOption() ? ShellCompletion.optionsIn(word) : Stream.empty();
            }
            return word.endsWith("POOL") && !request.isOption()
                    ? request.pools(environment)
                    : ShellCompletion.choicesIn(word);
        });
    }

    /** Returns the names, placeholders and options that the syntax allows at the cursor. */
    private Stream<String> expected(ShellCompletion request) {
        String value = option(request.previous()).map(Option::value).orElse("");
        if (!value.isEmpty()) {
            return Stream.of(value);
        }
        List<String> words = positionals(request.before());
        Stream<String> own = subcommands.stream()
                .filter(c -> agree(c.syntax, words))
                .flatMap(c -> Stream.concat(c.syntax.stream().skip(words.size()).limit(1), c.options.stream()));
        return Stream.concat(own, common.stream().flatMap(option -> option.names.stream()));
    }

    /**
     * Returns the positional words of a command line, without options and their values. An option that is part of a
     * subcommand's syntax is kept.
     */
    private List<String> positionals(List<String> args) {
        List<String> words = new ArrayList<>();
        for (Iterator<String> rest = args.iterator(); rest.hasNext(); ) {
            List<String> parts = ShellCompletion.splitValues(List.of(rest.next()));
            String word = parts.getFirst();
            if (!word.matches("-.+") || subcommands.stream().anyMatch(c -> c.syntax.contains(word))) {
                words.addAll(parts);
            } else if (parts.size() == 1
                    && rest.hasNext()
                    && option(word).filter(o -> !o.value.isEmpty()).isPresent()) {
                rest.next();
            }
        }
        return words;
    }

    /**
     * Returns whether the typed words match the beginning of a subcommand's syntax. A placeholder matches any word but
     * an option.
     */
    private static boolean agree(List<String> syntax, List<String> words) {
        return IntStream.range(0, Math.min(syntax.size(), words.size()))
                .allMatch(i -> syntax.get(i).matches("[a-z0-9-]+")
                        ? syntax.get(i).equals(words.get(i))
                        : !words.get(i).startsWith("--"));
    }

    private Optional<Option> option(String name) {
        return options.stream()
                .filter(option -> option.names.contains(name.replace('_', '-')))
                .findFirst();
    }

    private static String row(String syntax, String summary) {
        String left = "  " + syntax.strip();
        int gap = FIRST_COLUMN - left.length();
        return left + (gap < 2 ? "\n" + " ".repeat(FIRST_COLUMN) : " ".repeat(gap))
                + summary.replaceAll("(?=.{85})(.{1,84}) (?=.)", "$1\n" + " ".repeat(FIRST_COLUMN)) + "\n";
    }
}

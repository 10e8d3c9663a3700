package io.spirula.tools.ceph;

import io.spirula.common.command.CommandSpec;
import io.spirula.tools.ceph.ArgumentError.Kind;
import io.spirula.tools.cli.SpellingSuggestions;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds the command that the user typed among those that the cluster describes. Otherwise prints the closest ones. */
record TypedCommandResolver(List<CommandSignature> commands, PrintStream err) {
    private static final int MOST_SUGGESTIONS = 10;

    /** The command that was found, with its arguments. */
    record MatchedCommand(CommandSignature signature, Map<String, Object> arguments) {}

    /** Returns the command, or prints an error and returns null. */
    @Nullable
    MatchedCommand find(List<String> words) {
        List<CommandSignature> best = closest(words);
        List<CommandSignature> byLength = new ArrayList<>(best);
        byLength.sort(Comparator.comparingLong(CommandSignature::requiredCount));
        for (CommandSignature command : byLength) {
            try {
                return new MatchedCommand(command, CommandMatcher.match(command, words));
            } catch (ArgumentError e) {
                boolean decided = e.kind() == Kind.INVALID || e.kind() == Kind.MISSING && best.size() == 1;
                if (decided) {
                    if (!e.before().isEmpty()) {
                        err.println(e.before());
                    }
                    err.println("Invalid command: " + e.getMessage());
                    err.println(command.usage() + " :  " + command.help());
                    return null;
                }
                if (e.kind() == Kind.MISSING) {
                    break;
                }
            }
        }
        suggestion(commands, words).ifPresentOrElse(err::println, () -> suggest(best));
        return null;
    }

    /** Returns a "did you mean" error message if the words look like a misspelled command. Returns empty otherwise. */
    static Optional<String> suggestion(List<CommandSignature> commands, List<String> words) {
        List<String> names = commands.stream()
                .filter(c -> !c.has(CommandSpec.OBSOLETE))
                .map(CommandSignature::name)
                .toList();
        return SpellingSuggestions.suggestion(words, names).map(question -> "no valid command found; " + question);
    }

    /**
     * Returns the commands that match the most typed words. A full match of the last word ranks above a prefix match.
     */
    private List<CommandSignature> closest(List<String> words) {
        double bestCount = 0;
        List<CommandSignature> best = new ArrayList<>();
        for (CommandSignature command : commands) {
            if (command.has(CommandSpec.OBSOLETE)) {
                continue;
            }
            double count = CommandMatcher.matchCount(command, words, true);
            if (count >= Math.floor(bestCount) && count == CommandMatcher.matchCount(command, words, false)) {
                count += 0.5;
            }
            if (count > bestCount) {
                bestCount = count;
                best.clear();
            }
            if (count == bestCount) {
                best.add(command);
            }
        }
        return best;
    }

    private void suggest(List<CommandSignature> best) {
        List<CommandSignature> shown = best.stream()
                .filter(CommandSignature::isShown)
                .limit(MOST_SUGGESTIONS)
                .toList();
        err.println("no valid command found; " + shown.size() + " closest matches:");
        shown.forEach(c -> err.println(c.usage()));
    }
}

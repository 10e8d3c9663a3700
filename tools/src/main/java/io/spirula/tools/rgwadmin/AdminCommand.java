package io.spirula.tools.rgwadmin;

import static io.spirula.tools.rgwadmin.AdminOption.allIn;

import io.spirula.rgw.admin.AdminParameters;
import io.spirula.tools.CommandFailed;
import io.spirula.tools.cli.HelpTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of a command of {@code radosgw-admin}. Its help and the options that it accepts follow from it.
 * Options are given as on a command line, and looked up only for the command that runs.
 */
final class AdminCommand {
    /** These choose the store or the output. A confirmation that is not needed has its effect: the command runs. */
    static final String OF_ALL = "--standalone --format --pretty-format --yes-i-really-mean-it";

    /** A command on the gateway either works on what these name, or checks that they name this cluster. */
    static final String OF_ZONE = "--rgw-realm --realm-id --rgw-zonegroup --zonegroup-id --rgw-zone --zone-id";

    /** The options whose values {@code --tenant} qualifies. */
    private static final String OF_TENANT = "--uid --subuser --bucket";

    /** The values that options can have although no command reads them, because they ask for what always holds. */
    private static final Map<String, List<String>> ONLY_VALUES =
            Map.of("default", List.of("true"), "purge-keys", List.of("true"), "tier-type", List.of("rgw", ""));

    private final String name;
    private final String summary;
    private final String example;
    private final Map<String, String> refusals = new HashMap<>();
    private final Map<String, String> exclusions = new HashMap<>();
    private final Map<String, String> needs = new HashMap<>();
    private @Nullable AdminAction action;
    private String others = "";
    private String placeholder = "";
    private String argument = "";
    private String exampleArgument = "";

    AdminCommand(String line, String summary) {
        int end = (line + " -").indexOf(" -");
        name = line.substring(0, end);
        example = line.substring(end);
        this.summary = summary;
    }

    /** Declares the options that the command takes beside those of its example. */
    AdminCommand takes(String others) {
        this.others = others;
        return this;
    }

    /** Lets the word after the command's name stand for the value of an option. */
    AdminCommand argument(String placeholder, String option, String example) {
        this.placeholder = placeholder;
        argument = option;
        exampleArgument = " " + example;
        return this;
    }

    /** Gives advice to users who expect the command to take some options. */
    AdminCommand refuses(String options, String advice) {
        refusals.put(options, advice);
        return this;
    }

    /** Declares that the command prints a report in one format only. */
    AdminCommand printsText() {
        return refuses("--format --pretty-format", "it prints only text");
    }

    /** Declares that any of some options would make the command ignore the others. */
    AdminCommand excludes(String some, String others) {
        exclusions.put(some, others);
        return this;
    }

    /** Declares that the command would ignore an option unless one of some others is given. */
    AdminCommand needs(String option, String others) {
        needs.put(option, others);
        return this;
    }

    void runs(AdminAction.OnGateway action) {
        this.action = action;
    }

    void runs(AdminAction action) {
        this.action = action;
    }

    String name() {
        return name;
    }

    String summary() {
        return summary;
    }

    AdminAction action() {
        return Objects.requireNonNull(action, name);
    }

    /** Returns a command line without the program's name. */
    String example() {
        return name + exampleArgument + example;
    }

    /** Returns the options that the command's help lists. */
    Set<AdminOption> options() {
        Set<AdminOption> options = declared();
        if (!Collections.disjoint(options, allIn(OF_TENANT))) {
            options.add(AdminOption.TENANT);
        }
        return options;
    }

    private Set<AdminOption> declared() {
        return new LinkedHashSet<>(allIn(example + " " + others + " " + argument));
    }

    HelpTable.Subcommand help() {
        List<String> own = options().stream().map(AdminOption::toString).toList();
        return new HelpTable.Subcommand(List.of((name + " " + placeholder).split(" ")), own, summary, example());
    }

    /**
     * Returns the parameters for a command line. Fails if the command would ignore any part of it.
     *
     * @param words the words after the command's name
     */
    AdminParameters accept(List<String> words, Map<AdminOption, String> options) {
        Map<AdminOption, String> given = new EnumMap<>(options);
        if (words.size() > (argument.isEmpty() ? 0 : 1)
                || !words.isEmpty() && given.put(allIn(argument).getFirst(), words.getFirst()) != null) {
            throw new CommandFailed("Command not found: " + name + " " + String.join(" ", words));
        }
        refusals.forEach((refused, advice) -> refuse(among(given, refused), advice));
        exclusions.forEach((some, excluded) -> {
            for (AdminOption option : among(given, some)) {
                refuse(among(given, excluded), "give either that or " + option);
            }
        });
        needs.forEach((option, needed) -> {
            if (among(given, needed).isEmpty()) {
                refuse(among(given, option), "it needs " + needed.replace(" ", " or "));
            }
        });
        List<AdminOption> ignored = new ArrayList<>(given.keySet());
        ignored.removeAll(declared());
        ignored.removeAll(allIn(action instanceof AdminAction.OnGateway ? OF_ALL + " " + OF_ZONE : OF_ALL));
        if (!among(given, OF_TENANT).isEmpty()) {
            ignored.remove(AdminOption.TENANT);
        }
        refuse(ignored, "see 'radosgw-admin " + name + " --help'");
        Map<String, String> values = new HashMap<>();
        given.forEach((option, value) -> {
            List<String> possible = ONLY_VALUES.getOrDefault(option.key(), List.of(value));
            if (!possible.contains(value)) {
                refuse(List.of(option), "it can only be " + possible.getFirst());
            }
            values.put(option.key(), value);
        });
        return new AdminParameters(values);
    }

    /** Returns those of some options that are given, and are not switched off. */
    private static List<AdminOption> among(Map<AdminOption, String> given, String options) {
        return allIn(options).stream()
                .filter(option -> given.containsKey(option)
                        && !(option.placeholder().isEmpty() && given.get(option).equals("false")))
                .toList();
    }

    private void refuse(List<AdminOption> ignored, String advice) {
        if (!ignored.isEmpty()) {
            throw CommandFailed.invalid("ERROR: invalid flag " + ignored.getFirst() + ": '" + name
                    + "' would ignore it, so nothing was done; " + advice);
        }
    }
}

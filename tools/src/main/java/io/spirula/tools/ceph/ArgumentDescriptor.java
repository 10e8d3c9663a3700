package io.spirula.tools.ceph;

import java.util.List;

/**
 * An argument in a command's description. Ceph: argdesc.
 *
 * @param literal the word that must be typed, for an argument of type prefix
 * @param count the number of words; with {@code many} one or more
 * @param goodChars the allowed characters as a regular expression's class, or empty
 */
record ArgumentDescriptor(
        ArgumentType type,
        String name,
        String literal,
        int count,
        boolean many,
        boolean required,
        List<String> range,
        List<String> choices,
        String goodChars) {

    static ArgumentDescriptor prefix(String word) {
        return new ArgumentDescriptor(ArgumentType.PREFIX, "prefix", word, 1, false, true, List.of(), List.of(), "");
    }

    /** Returns the option that gives the argument by name: {@code --pg-num}. */
    String option() {
        return "--" + name.replace('_', '-');
    }

    boolean isPrefix() {
        return type == ArgumentType.PREFIX;
    }

    /** Returns the argument as error messages show it: {@code pool(<poolname>)}. */
    String describe() {
        boolean bare = isPrefix() || type == ArgumentType.CHOICES && choices.size() == 1;
        String text = bare ? type.describe(this) : name + "(" + type.describe(this) + ")" + (many ? "..." : "");
        return required ? text : "[" + text + "]";
    }

    /** Returns the argument as the help shows it: {@code <pool>}. */
    String usage() {
        String text = switch (type) {
            case BOOL -> option();
            case PREFIX -> literal;
            case CHOICES ->
                name.equals("format") ? "--format {" + String.join("|", choices) + "}" : String.join("|", choices);
            case OSD_NAME -> "<id|osd.id>";
            case NAME -> "<type.id>";
            case INT -> "<" + name + ":int>";
            case FLOAT -> "<" + name + ":float>";
            default -> "<" + name + ">";
        };
        text = many ? text + "..." : text;
        return required ? text : "[" + text + "]";
    }

    /** Returns the possible values of the argument with a given beginning, for the shell's completion. */
    List<String> completions(String beginning) {
        return switch (type) {
            case PREFIX -> literal.startsWith(beginning) ? List.of(literal) : List.of();
            case CHOICES ->
                choices.stream().filter(c -> c.startsWith(beginning)).toList();
            case STRING -> beginning.isEmpty() ? List.of() : List.of(beginning);
            default -> List.of();
        };
    }
}

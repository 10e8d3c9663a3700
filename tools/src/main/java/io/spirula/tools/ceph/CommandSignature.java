package io.spirula.tools.ceph;

import io.spirula.common.command.CommandSpec;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The description of one Ceph command, with its arguments and help text, as a daemon returns it for
 * {@code get_command_descriptions}.
 */
record CommandSignature(List<ArgumentDescriptor> arguments, String help, String permission, int flags) {

    boolean has(int flag) {
        return (flags & flag) != 0;
    }

    /** Returns the words before the first argument, such as {@code osd pool create}. */
    String name() {
        return arguments.stream()
                .takeWhile(ArgumentDescriptor::isPrefix)
                .map(ArgumentDescriptor::literal)
                .collect(Collectors.joining(" "));
    }

    String usage() {
        return arguments.stream().map(ArgumentDescriptor::usage).collect(Collectors.joining(" "));
    }

    long requiredCount() {
        return arguments.stream().filter(ArgumentDescriptor::required).count();
    }

    /** Returns whether the help and the suggestions show the command. */
    boolean isShown() {
        return !has(CommandSpec.OBSOLETE | CommandSpec.DEPRECATED | CommandSpec.HIDDEN);
    }
}

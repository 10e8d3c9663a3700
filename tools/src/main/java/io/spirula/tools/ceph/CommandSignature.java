package io.spirula.tools.ceph;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The description of one Ceph command, with its arguments and help text, as a daemon returns it for
 * {@code get_command_descriptions}.
 */
record CommandSignature(List<ArgumentDescriptor> arguments, String help, String permission, int flags) {
    static final int OBSOLETE = 2;
    static final int DEPRECATED = 4;
    static final int MGR = 8;
    static final int HIDDEN = 32;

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
        return !has(OBSOLETE | DEPRECATED | HIDDEN);
    }
}

package io.spirula.common.command;

import java.util.ArrayList;
import java.util.List;

/**
 * The declaration of a command.
 *
 * @param words the first words of the command, such as {@code osd pool create}
 * @param permission letters of rwx
 * @param flags bits such as {@link #NOFORWARD}
 */
public record CommandSpec(
        List<String> words, List<ArgumentSpec> arguments, String help, String module, String permission, int flags) {
    public static final int NOFORWARD = 1;
    public static final int OBSOLETE = 2;
    public static final int DEPRECATED = 4;
    /** The flag of commands that tools send to the manager. */
    public static final int MGR = 8;

    public static final int POLL = 16;
    public static final int HIDDEN = 32;

    /** Parses a signature in Ceph's notation: words, and arguments such as {@code name=pool,type=CephPoolname}. */
    public static CommandSpec parse(String signature, String help, String module, String permission, int flags) {
        List<String> words = new ArrayList<>();
        List<ArgumentSpec> arguments = new ArrayList<>();
        for (String part : signature.trim().split("\\s+")) {
            if (part.indexOf('=') >= 0) {
                arguments.add(ArgumentSpec.parse(part));
            } else {
                words.add(part);
            }
        }
        return new CommandSpec(List.copyOf(words), List.copyOf(arguments), help, module, permission, flags);
    }

    public String prefix() {
        return String.join(" ", words);
    }

    /**
     * Returns the permissions ({@code rwx}) that a sender needs. The manager's {@code cancel} commands are declared as
     * read-only but change state, so they require {@code rw}.
     */
    public String requiredPermission() {
        return isForManager() && words.getLast().equals("cancel") ? "rw" : permission;
    }

    public boolean isWrite() {
        return permission.indexOf('w') >= 0;
    }

    public boolean isForManager() {
        return (flags & MGR) != 0;
    }
}

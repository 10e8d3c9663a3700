package io.spirula.tools.ceph;

import io.spirula.tools.CommandFailed;
import java.util.List;

/**
 * The receiver of a command.
 *
 * @param service mon, mgr, osd, mds, or pg for the primary of a placement group
 * @param id empty for any monitor or the active manager, and {@code *} for all daemons. A metadata server has a name, a
 *     rank or a global id.
 */
record CommandTarget(String service, String id) {
    static final CommandTarget MONITORS = new CommandTarget("mon", "");
    static final CommandTarget MANAGER = new CommandTarget("mgr", "");

    /** The active manager itself, as opposed to its modules. */
    static final CommandTarget MANAGER_PROCESS = new CommandTarget("mgr", "(active)");

    /**
     * Returns the daemon or PG that a command line addresses, judging by its words alone.
     *
     * @throws CommandFailed if {@code tell} has no valid target
     */
    static CommandTarget of(List<String> words) {
        if (words.size() >= 2 && words.get(0).equals("tell")) {
            return told(words.get(1));
        }
        // "pg PGID COMMAND" goes to the placement group's primary. "pg COMMAND PGID" goes to the monitors or the
        // manager.
        if (words.size() >= 2 && words.get(0).equals("pg") && words.get(1).matches("\\d+\\.[0-9a-fA-F]+")) {
            return new CommandTarget("pg", words.get(1));
        }
        return MONITORS;
    }

    private static CommandTarget told(String name) {
        int dot = name.indexOf('.');
        String service = dot < 0 ? name : name.substring(0, dot);
        String id = dot < 0 ? "" : name.substring(dot + 1);
        if (name.matches("\\d+\\.[0-9a-fA-F]+")) {
            return new CommandTarget("pg", name);
        }
        if (service.equals("osd") && !id.equals("*")) {
            if (!id.matches("\\d{1,9}")) {
                throw new CommandFailed("error handling command target: osd id " + id + " not integer");
            }
            id = Integer.toString(Integer.parseInt(id));
        }
        return switch (service) {
            case "mon", "osd", "mds" -> new CommandTarget(service, id);
            case "mgr" -> id.isEmpty() || id.equals("*") ? MANAGER_PROCESS : new CommandTarget(service, id);
            default -> throw new CommandFailed("error handling command target: unknown type " + service);
        };
    }

    @Override
    public String toString() {
        return service + "." + id;
    }
}

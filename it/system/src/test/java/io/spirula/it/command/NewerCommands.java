package io.spirula.it.command;

import java.util.List;

/** The commands of Ceph 20, and those with its arguments, which the recordings of Ceph 16 lack. */
final class NewerCommands {
    static final List<String> PREFIXES = List.of(
            "auth rotate",
            "cephadm",
            "fs fail",
            "fs quiesce",
            "fs rename",
            "fs set",
            "fs subvolume create",
            "fs subvolume snapshot getpath",
            "fs subvolumegroup create",
            "fs volume create",
            "fs volume rename",
            "mds fail",
            "mon set",
            "nvme-gw",
            "nvmeof",
            "smb");

    private NewerCommands() {}

    /** Returns whether a command in JSON is one of them, or names the type of a key. */
    static boolean hasCall(String json) {
        return json.contains("\"key_type\"")
                || PREFIXES.stream().anyMatch(prefix -> json.contains("\"" + prefix + "\""));
    }
}

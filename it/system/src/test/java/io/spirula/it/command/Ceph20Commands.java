package io.spirula.it.command;

import java.util.List;

/** The commands, and the arguments, that Ceph 20 has and the recorded replies of Ceph 16 lack. */
final class Ceph20Commands {
    static final List<String> PREFIXES = List.of(
            "auth rotate",
            "cephadm",
            "fs fail",
            "fs quiesce",
            "fs rename",
            "fs set",
            "fs snap-schedule activate",
            "fs snap-schedule add",
            "fs snap-schedule deactivate",
            "fs snap-schedule list",
            "fs snap-schedule remove",
            "fs snap-schedule retention add",
            "fs snap-schedule retention remove",
            "fs snap-schedule status",
            "fs subvolume create",
            "fs subvolume snapshot getpath",
            "fs subvolumegroup create",
            "fs volume create",
            "fs volume rename",
            "mds fail",
            "mon set",
            "nvme-gw",
            "nvmeof",
            "osd require-osd-release",
            "smb");

    private Ceph20Commands() {}

    /** Returns whether a command in JSON is new in Ceph 20, or names the type of a key. */
    static boolean hasCall(String json) {
        return json.contains("\"key_type\"")
                || PREFIXES.stream().anyMatch(prefix -> json.contains("\"" + prefix + "\""));
    }
}

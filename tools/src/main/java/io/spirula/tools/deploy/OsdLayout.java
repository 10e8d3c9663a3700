package io.spirula.tools.deploy;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The places of an OSD on its host. The constructor throws DeployException if an OSD could not start there.
 *
 * @param data the absolute path of a disk or a directory for the data
 * @param isRaw whether the data is on the disk without a file system
 * @param database the absolute path of a disk or a directory for the journal and the database, which several OSDs may
 *     share; null if they are with the data. Ceph: block.db
 */
record OsdLayout(String data, boolean isRaw, @Nullable String database) {
    /** The folders that the unit ceph-osd@ hides or makes read-only, and the one whose mounts are replaced. */
    private static final List<String> RESERVED =
            List.of("/boot", "/etc", "/home", "/root", "/run/user", "/tmp", "/usr", "/var/lib/ceph/osd", "/var/tmp");

    OsdLayout {
        check(data);
        if (database != null) {
            check(database);
            if (Path.of(database).normalize().startsWith(Path.of(data).normalize())) {
                throw new DeployException("--block.db needs another place than the data's, " + data);
            }
        } else if (isRaw) {
            throw new DeployException(
                    "--raw needs --block.db: a raw disk has no place for the journal and the database");
        }
    }

    private static void check(String path) {
        if (!path.matches("/[^'\"\\\\%\\s]+")) { // These characters have a meaning in a unit file.
            throw new DeployException(path + " is not an absolute path without spaces, quotes and percent signs");
        }
        for (String folder : RESERVED) {
            if (Path.of(path).normalize().startsWith(folder)) {
                throw new DeployException(
                        "an OSD's folder can't be below " + folder + ": choose a folder such as /srv/osd");
            }
        }
    }
}

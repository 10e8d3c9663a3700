package io.spirula.tools.deploy;

import static java.util.Objects.requireNonNullElse;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The disks or directories that hold an OSD's data and database. The constructor throws DeployException if an OSD could
 * not start there.
 *
 * @param data the absolute path of a disk or a directory for the data
 * @param isRaw whether the data is on the disk without a file system
 * @param database the absolute path of a disk or a directory for the journal and the database, which several OSDs may
 *     share; null if they are with the data. Ceph: block.db
 */
record OsdLayout(String data, boolean isRaw, @Nullable String database) {
    /**
     * The directories in which an OSD's data must not be placed. The systemd unit {@code ceph-osd@} hides most of them
     * or makes them read-only. In {@code /var/lib/ceph/osd}, the deployment tool manages the mounts itself.
     */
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

    /** Returns the script that makes the checks of {@link #prepareScript}, and changes nothing. */
    String checkScript() {
        return HostScript.CHECK_OSD_DISKS.with(data, isRaw ? "yes" : "", requireNonNullElse(database, ""));
    }

    /** Returns the script that prepares the disks or directories, and prints the OSD's uuid. */
    String prepareScript() {
        return HostScript.PREPARE_OSD.with(data, isRaw ? "yes" : "", requireNonNullElse(database, ""));
    }

    /** Returns the script that creates the OSD's store, unless it is complete, and starts the OSD. */
    String startScript(String id, String uuid, String keyring) {
        return HostScript.START_OSD.with(
                data, isRaw ? "yes" : "", requireNonNullElse(database, ""), id, uuid, keyring.strip());
    }

    static void check(String path) {
        if (!path.matches("/[^'\"\\\\%\\s]+")) { // These characters have a meaning in a unit file.
            throw new DeployException(path + " is not an absolute path without spaces, quotes and percent signs");
        }
        for (String directory : RESERVED) {
            if (Path.of(path).normalize().startsWith(directory)) {
                throw new DeployException(
                        "an OSD's directory can't be below " + directory + ": choose a directory such as /srv/osd");
            }
        }
    }
}

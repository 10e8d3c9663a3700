package io.spirula.host.disk;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.spirula.common.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The notes that a machine keeps outside of its disks, to notice mistakes that the disks which are present cannot
 * reveal. A server works without these notes, as in a container.
 */
public record MachineNotes(Path directory) {
    private static final Logger LOG = LoggerFactory.getLogger(MachineNotes.class);

    /** Returns the notes in the user's directory for state. Source: the XDG Base Directory Specification. */
    public static MachineNotes ofUser() {
        String usual = System.getProperty("user.home") + "/.local/state";
        Path state = Path.of(System.getenv().getOrDefault("XDG_STATE_HOME", usual));
        return new MachineNotes(
                (state.isAbsolute() ? state : Path.of("/var/lib/ceph/.local/state")).resolve("spirula"));
    }

    /** Notes that a disk is a file system of its own, if it is. */
    public void noteMount(DiskDirectory disk) throws IOException {
        Path point = Devices.mountPointOf(disk.path());
        if (point.getNameCount() > 0) {
            noteMount(disk, point);
        }
    }

    void noteMount(DiskDirectory disk, Path point) {
        write(mountFile(disk), point.toString());
    }

    /** Returns whether a directory was last used on a file system that is not mounted now. */
    boolean isUnmounted(DiskDirectory disk) throws IOException {
        return !Devices.mountPointOf(disk.path()).startsWith(lastMount(disk));
    }

    private String lastMount(DiskDirectory disk) {
        return read(mountFile(disk)).orElse("/");
    }

    /**
     * Throws a {@link ConfigException} if an empty directory was last used on a file system that is not mounted now.
     */
    public void requireMounted(DiskDirectory disk) throws IOException {
        if (isUnmounted(disk)) {
            throw new ConfigException(disk + " is empty, and " + lastMount(disk)
                    + " is not mounted as it was: mount it, or delete " + mountFile(disk) + " to begin anew");
        }
    }

    private Path mountFile(DiskDirectory disk) {
        return directory.resolve("mount-"
                + UUID.nameUUIDFromBytes(disk.path().normalize().toString().getBytes(UTF_8)));
    }

    public void noteRecoveries(Membership machine) {
        write(recoveryFile(machine), String.join(",", machine.recoveries()));
    }

    /** Throws a {@link ConfigException} if other disks of this machine were recovered without these. */
    public void requireNotLeftBehind(Membership disks) {
        List<String> noted = read(recoveryFile(disks))
                .map(names -> List.of(names.split(",")))
                .orElse(List.of());
        if (noted.size() > disks.recoveries().size() && noted.containsAll(disks.recoveries())) {
            throw new ConfigException(
                    "these disks are outdated, because others were recovered without them: mount those, or accept old data by deleting "
                            + recoveryFile(disks));
        }
    }

    private Path recoveryFile(Membership machine) {
        return directory.resolve("recoveries-" + machine.fsid() + "-" + machine.host());
    }

    private static Optional<String> read(Path file) {
        try {
            return DiskDirectory.read(file);
        } catch (IOException e) {
            return Optional.empty(); // The attempt to write it has been reported.
        }
    }

    private void write(Path file, String text) {
        try {
            Files.createDirectories(directory);
            DiskDirectory.write(file, text);
        } catch (IOException e) {
            LOG.info("cannot remember the disks in {}: {}", directory, DiskSet.describe(e));
        }
    }
}

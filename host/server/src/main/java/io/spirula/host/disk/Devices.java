package io.spirula.host.disk;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Reads Linux's information on the devices under directories. */
public final class Devices {
    private Devices() {}

    /**
     * Returns a name that directories share if they are on one file system, or on partitions or volumes of one disk.
     */
    public static String under(Path directory) throws IOException {
        long number = (Long) Files.getAttribute(directory, "unix:dev");
        String name = (number >> 8 & 0xfff) + ":" + (number & 0xff | number >> 12 & 0xfff00);
        Path block = Path.of("/sys/dev/block", name);
        if (Files.exists(block)) {
            return wholeDisk(block.toRealPath());
        }
        // Each subvolume of btrfs and each dataset of ZFS has a number of its own.
        try {
            var store = Files.getFileStore(directory);
            return switch (store.type()) {
                case "btrfs" ->
                    wholeDisk(Path.of("/sys/class/block")
                            .resolve(Path.of(store.name()).toRealPath().getFileName())
                            .toRealPath());
                case "zfs" -> store.name().split("[/ ]", 2)[0];
                default -> name;
            };
        } catch (IOException e) {
            return name; // The mount point or the device is outside of this process's root.
        }
    }

    private static String wholeDisk(Path block) throws IOException {
        if (Files.exists(block.resolve("partition"))) {
            return wholeDisk(Objects.requireNonNull(block.getParent()));
        }
        File[] below = block.resolve("slaves").toFile().listFiles();
        TreeSet<String> disks = new TreeSet<>();
        for (File slave : Objects.requireNonNullElse(below, new File[0])) {
            disks.add(wholeDisk(slave.toPath().toRealPath()));
        }
        return disks.isEmpty() ? String.valueOf(block.getFileName()) : disks.first();
    }

    /** Returns the deepest mount point in a directory's path. Does not touch the directory. */
    static Path mountPointOf(Path directory) throws IOException {
        return mountPoints(lines(Path.of("/proc/self/mounts")))
                .filter(directory.normalize()::startsWith)
                .max(Comparator.comparingInt(Path::getNameCount))
                .orElse(Path.of("/"));
    }

    /** Returns a mount point at or above a directory on which /etc/fstab wants a file system that is not there. */
    static Optional<Path> missingMount(Path directory) throws IOException {
        return missingMount(directory, lines(Path.of("/etc/fstab")), lines(Path.of("/proc/self/mounts")));
    }

    static Optional<Path> missingMount(Path directory, List<String> fstab, List<String> mounts) {
        List<Path> mounted = mountPoints(mounts).toList();
        return mountPoints(fstab)
                .filter(point -> point.getNameCount() > 0
                        && directory.normalize().startsWith(point)
                        && !mounted.contains(resolved(point)))
                .findFirst();
    }

    private static Path resolved(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException e) {
            return path; // It does not exist, so nothing is mounted on it.
        }
    }

    private static List<String> lines(Path file) throws IOException {
        return Files.isReadable(file)
                ? new String(Files.readAllBytes(file), UTF_8).lines().toList()
                : List.of();
    }

    private static Stream<Path> mountPoints(List<String> table) {
        return table.stream()
                .map(line -> line.strip().split("\\s+"))
                .filter(fields -> fields.length > 1 && !fields[0].startsWith("#") && fields[1].matches("/[!-~]*"))
                .map(fields -> Path.of(fields[1].replace("\\040", " ")));
    }
}

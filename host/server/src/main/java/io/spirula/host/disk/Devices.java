package io.spirula.host.disk;

import io.spirula.mgr.plan.KnownDisk;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Reads Linux's information on the drives under directories. It needs no device in {@code /dev}. */
public final class Devices {
    private static final Devices OF_KERNEL = new Devices(Path.of("/sys"));

    private final Path sys;

    Devices(Path sys) {
        this.sys = sys;
    }

    /** Returns the drives under a directory, in the form of {@link KnownDisk#device}. */
    public static String under(Path directory) throws IOException {
        long number = (Long) Files.getAttribute(directory, "unix:dev");
        String name = (number >> 8 & 0xfff) + ":" + (number & 0xff | number >> 12 & 0xfff00);
        Path block = OF_KERNEL.sys.resolve("dev/block", name);
        if (Files.exists(block)) {
            return OF_KERNEL.underBlocks(List.of(block));
        }
        // Each subvolume of btrfs and each dataset of ZFS has a number of its own.
        FileStore store;
        try {
            store = Files.getFileStore(directory);
        } catch (IOException e) {
            return name; // The mount point is outside of this process's root.
        }
        return switch (store.type()) {
            case "btrfs" -> OF_KERNEL.underBtrfs(store.name());
            case "zfs" -> store.name().split("[/ ]", 2)[0];
            default -> name;
        };
    }

    /** Returns the drives of the btrfs that was mounted from a device, or that device's path if they are unknown. */
    String underBtrfs(String source) throws IOException {
        Path device = Path.of(source);
        String name = String.valueOf((Files.exists(device) ? device.toRealPath() : device).getFileName());
        for (Path fileSystem : children(sys.resolve("fs/btrfs"))) {
            List<Path> members = children(fileSystem.resolve("devices"));
            for (Path member : members) {
                Path mapped = member.resolve("dm/name");
                if (member.endsWith(name)
                        || Files.exists(mapped)
                                && Files.readString(mapped).strip().equals(name)) {
                    return underBlocks(members);
                }
            }
        }
        return source.replaceAll("[\\s+]", "_");
    }

    /** Returns the drives under partitions, logical volumes and NVMe namespaces, given their directories in sysfs. */
    String underBlocks(List<Path> blocks) throws IOException {
        TreeSet<String> drives = new TreeSet<>();
        for (Path block : blocks) {
            addDrives(block.toRealPath(), drives);
        }
        return String.join(KnownDisk.DRIVE_SEPARATOR, drives);
    }

    private static void addDrives(Path block, Collection<String> drives) throws IOException {
        List<Path> below = Files.exists(block.resolve("partition"))
                ? List.of(block.resolve(".."))
                : children(block.resolve("slaves"));
        if (below.isEmpty()) {
            drives.add(String.valueOf(block.getFileName()).replaceFirst("^(nvme\\d+)n\\d+$", "$1"));
        }
        for (Path one : below) {
            addDrives(one.toRealPath(), drives);
        }
    }

    private static List<Path> children(Path directory) {
        return Stream.of(Objects.requireNonNullElse(directory.toFile().listFiles(), new File[0]))
                .map(File::toPath)
                .toList();
    }
}

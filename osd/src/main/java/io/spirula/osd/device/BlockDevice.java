package io.spirula.osd.device;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The block device under an OSD's directory, as the kernel describes it. Ceph: BlkDev, KernelDevice::open.
 *
 * @param disks the physical disks: a partition's whole disk, the disks below a logical volume or a RAID; empty if the
 *     file system has no block device
 * @param rotational whether the kernel reports a rotating disk; also true if the kernel reports nothing, as in Ceph
 */
public record BlockDevice(SortedSet<String> disks, boolean rotational) {
    public static final BlockDevice UNKNOWN = new BlockDevice(new TreeSet<>(), true);
    private static final Path DEVICES = Path.of("/sys/dev/block");
    private static final int MOST_LAYERS = 16;

    /** Returns the device that holds the data of the OSD in a directory. */
    public static BlockDevice under(Path directory) {
        Path data = directory.resolve("store/block"); // may be a link to a device, or to a file elsewhere
        return holding(Files.exists(data) ? data : directory);
    }

    /** Returns the device that holds a file, or that the file is. */
    public static BlockDevice holding(Path file) {
        try {
            return of(entry(file));
        } catch (IOException | UnsupportedOperationException e) {
            return UNKNOWN;
        }
    }

    private static Path entry(Path file) throws IOException {
        boolean isDevice = Files.readAttributes(file, BasicFileAttributes.class).isOther();
        long number = (Long) Files.getAttribute(file, isDevice ? "unix:rdev" : "unix:dev");
        return DEVICES.resolve(major(number) + ":" + minor(number));
    }

    /** Returns the names of the dm-crypt volumes under a file, or none unless they are known to hold all of it. */
    public static List<String> cryptVolumesUnder(Path file) {
        try {
            return cryptVolumes(entry(file));
        } catch (IOException | UnsupportedOperationException e) {
            return List.of();
        }
    }

    /** Works like {@link #cryptVolumesUnder} for a device's directory below /sys. */
    static List<String> cryptVolumes(Path entry) throws IOException {
        Path device = wholeDisk(entry);
        Path uuid = device.resolve("dm/uuid");
        if (Files.exists(uuid) && Files.readString(uuid).matches("(?s)CRYPT-(LUKS|PLAIN).*")) {
            return List.of(Files.readString(device.resolve("dm/name")).strip());
        }
        List<String> all = new ArrayList<>();
        try (DirectoryStream<Path> below = Files.newDirectoryStream(device.resolve("slaves"))) {
            for (Path part : below) {
                List<String> volumes = cryptVolumes(part);
                if (volumes.isEmpty()) {
                    return volumes;
                }
                all.addAll(volumes);
            }
        }
        return all;
    }

    /** Returns the major number, by glibc's encoding of device numbers. */
    static long major(long device) {
        return device >>> 8 & 0xfff | device >>> 32 & 0xffff_f000L;
    }

    static long minor(long device) {
        return device & 0xff | device >>> 12 & 0xffff_ff00L;
    }

    /**
     * Reads a block device's disks and rotational flag from sysfs.
     *
     * @param entry the device's directory below /sys, or a link to it
     */
    static BlockDevice of(Path entry) throws IOException {
        if (!Files.exists(entry)) {
            return UNKNOWN;
        }
        Path disk = wholeDisk(entry);
        SortedSet<String> disks = new TreeSet<>();
        addDisks(disk, disks, MOST_LAYERS);
        Path rotational = disk.resolve("queue").resolve("rotational");
        return new BlockDevice(
                disks,
                !Files.exists(rotational)
                        || !Files.readString(rotational).strip().equals("0"));
    }

    private static Path wholeDisk(Path entry) throws IOException {
        Path real = entry.toRealPath();
        Path parent = real.getParent();
        return Files.exists(real.resolve("partition")) && parent != null ? parent : real;
    }

    private static void addDisks(Path disk, SortedSet<String> disks, int layers) throws IOException {
        String name = String.valueOf(disk.getFileName());
        if (!name.matches("dm-.*|md.*|bcache.*") || layers == 0) {
            disks.add(name);
            return;
        }
        try (DirectoryStream<Path> below = Files.newDirectoryStream(disk.resolve("slaves"))) {
            for (Path device : below) {
                addDisks(wholeDisk(device), disks, layers - 1);
            }
        }
    }

    /** Returns the device class, {@code hdd} or {@code ssd}. NVMe disks are {@code ssd} too, as in BlueStore. */
    public String type() {
        return rotational ? "hdd" : "ssd";
    }
}

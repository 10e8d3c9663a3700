package io.spirula.osd.device;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The names of a whole disk, from udev's database or else from sysfs. Reading them needs no privileges, and sends no
 * command to the disk. Ceph: get_device_id and get_device_path in common/blkdev.cc.
 *
 * @param dev the kernel's name, such as {@code sda}
 * @param id vendor, model and serial number, joined by underscores; empty if the disk has no serial number
 * @param path the link below /dev/disk/by-path, which names the slot; may be empty
 * @param sequence the kernel's number for this disk, which the next one with the same name does not get; may be empty
 */
public record PhysicalDisk(
        String dev, String id, String model, String serial, String path, String sequence, long sizeBytes) {
    private static final int FILE_BYTES_MAX = 16 * 1024;
    private static final int VPD_HEADER_BYTES = 4;

    /** The unit of sizes in sysfs, whatever the sectors of the disk are. */
    private static final int SECTOR_BYTES = 512;

    /** @param root the directory that has {@code sys} and {@code run} */
    public static PhysicalDisk read(Path root, String dev) {
        Path sys = root.resolve("sys/block").resolve(dev);
        List<String> udev = text(root.resolve("run/udev/data/b" + word(text(sys.resolve("dev")))))
                .lines()
                .toList();
        String page = text(sys.resolve("device/vpd_pg80"));
        String scsiSerial = value(udev, "E:ID_SCSI_SERIAL=");
        String model = first(value(udev, "E:ID_MODEL="), text(sys.resolve("device/model")));
        // For a SAS disk, ID_SERIAL_SHORT is the WWN, and not what its label says.
        String serial = first(
                scsiSerial,
                value(udev, "E:ID_BUS=").equals("scsi") ? "" : value(udev, "E:ID_SERIAL_SHORT="),
                page.substring(Math.min(VPD_HEADER_BYTES, page.length())),
                text(sys.resolve("device/serial")),
                text(sys.resolve("serial")),
                value(udev, "E:ID_SERIAL_SHORT="));
        String vendor = scsiSerial.isEmpty() ? "" : word(value(udev, "E:ID_VENDOR="));
        String id = Stream.of(vendor, model, serial)
                .filter(part -> !part.isEmpty() && !serial.isEmpty())
                .collect(Collectors.joining("_"));
        String slot = word(value(udev, "E:ID_PATH="));
        String sectors = word(text(sys.resolve("size")));
        return new PhysicalDisk(
                dev,
                id,
                model,
                serial,
                slot.isEmpty() ? "" : "/dev/disk/by-path/" + slot,
                word(text(sys.resolve("diskseq"))),
                sectors.matches("\\d{1,16}") ? Long.parseLong(sectors) * SECTOR_BYTES : 0);
    }

    /** Returns the name under which the OSD reports this disk's SMART data. */
    public String key() {
        return id.isEmpty() ? dev : id;
    }

    private static String value(List<String> lines, String prefix) {
        return lines.stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .findFirst()
                .orElse("");
    }

    private static String first(String... texts) {
        return Stream.of(texts)
                .map(PhysicalDisk::word)
                .filter(word -> !word.isEmpty())
                .findFirst()
                .orElse("");
    }

    /** Removes the padding, and replaces spaces and the separators of the metadata's lists with underscores. */
    private static String word(String text) {
        return text.replaceAll("[^!-~]|[,=]", " ").strip().replaceAll(" +", "_");
    }

    private static String text(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(FILE_BYTES_MAX), ISO_8859_1);
        } catch (IOException e) {
            return ""; // Each kind of disk has only some of the files.
        }
    }
}

package io.spirula.osd.daemon;

import static io.spirula.common.config.OsdConf.BLUESTORE_BLOCK_DB_PATH;
import static io.spirula.common.config.OsdConf.BLUESTORE_BLOCK_PATH;

import io.spirula.common.admin.ReportedCephVersion;
import io.spirula.common.config.Config;
import io.spirula.common.config.Setting;
import io.spirula.common.kms.EncryptionAtRest;
import io.spirula.osd.device.BlockDevice;
import io.spirula.osd.device.PhysicalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entries of {@code ceph osd metadata} that describe an OSD's directory: its path, its devices, and its creation.
 * Ceph: BlueStore::collect_metadata, and the files next to its block device.
 */
final class OsdStoreMetadataReport {
    private static final Logger LOG = LoggerFactory.getLogger(OsdStoreMetadataReport.class);
    private static final List<String> WRITTEN = List.of("created_at", "ceph_version_when_created");

    private OsdStoreMetadataReport() {}

    /** Writes the files that describe the creation of a new OSD. */
    static void write(Path directory, Instant now) throws IOException {
        Files.writeString(directory.resolve("created_at"), now.truncatedTo(ChronoUnit.MICROS) + "\n");
        Files.writeString(directory.resolve("ceph_version_when_created"), ReportedCephVersion.LONG + "\n");
    }

    /** Returns the disks under the data and the database. */
    static List<PhysicalDisk> disks(Path directory, BlockDevice data) {
        SortedSet<String> names = new TreeSet<>(data.disks());
        Path database = directory.resolve("store/block.db");
        // Without that link, the database is in the directory, which may be on another disk than a raw data device.
        names.addAll(BlockDevice.holding(Files.isSymbolicLink(database) ? database : directory.resolve("store"))
                .disks());
        return names.stream().map(name -> PhysicalDisk.read(Path.of("/"), name)).toList();
    }

    /** Returns the entries that name the disks. Ceph has all but those for models, serial numbers and sizes. */
    static Map<String, String> names(List<PhysicalDisk> disks) {
        return Map.of(
                "devices", disks.stream().map(PhysicalDisk::dev).collect(Collectors.joining(",")),
                "device_ids", byDev(disks, PhysicalDisk::id),
                "device_paths", byDev(disks, PhysicalDisk::path),
                "device_models", byDev(disks, PhysicalDisk::model),
                "device_serials", byDev(disks, PhysicalDisk::serial),
                "device_sizes", byDev(disks, disk -> Long.toString(disk.sizeBytes())));
    }

    private static String byDev(List<PhysicalDisk> disks, Function<PhysicalDisk, String> value) {
        return disks.stream()
                .filter(disk -> !value.apply(disk).isEmpty())
                .map(disk -> disk.dev() + "=" + value.apply(disk))
                .collect(Collectors.joining(","));
    }

    static SortedMap<String, String> read(Path directory, BlockDevice device) {
        SortedMap<String, String> metadata = new TreeMap<>();
        metadata.put("osd_data", directory.toString());
        metadata.put("osdspec_affinity", "");
        metadata.putAll(names(disks(directory, device)));
        metadata.put("bluestore_bdev_devices", String.join(",", device.disks()));
        Path database = directory.resolve("store/block.db");
        if (Files.isSymbolicLink(database)) {
            BlockDevice fast = BlockDevice.under(database);
            metadata.put("bluefs_dedicated_db", "1");
            metadata.put("bluefs_db_devices", String.join(",", fast.disks()));
            metadata.put("journal_rotational", fast.rotational() ? "1" : "0");
        }
        List<List<String>> volumes = Stream.of(
                        directory, directory.resolve("store"), directory.resolve("store/block"), database)
                .filter(Files::exists)
                .map(BlockDevice::cryptVolumesUnder)
                .toList();
        String names = volumes.stream().flatMap(List::stream).distinct().collect(Collectors.joining(","));
        if (!names.isEmpty()) {
            metadata.put(EncryptionAtRest.VOLUMES, names);
            metadata.put(EncryptionAtRest.ENCRYPTED, volumes.contains(List.of()) ? "0" : "1");
        }
        for (String name : WRITTEN) {
            try {
                metadata.put(name, Files.readString(directory.resolve(name)).strip());
            } catch (IOException e) {
                LOG.warn("the OSD's metadata lacks {}: {}", name, e.toString());
            }
        }
        return metadata;
    }

    /**
     * Returns the symlinks in an OSD's directory and the options that name a device path which its store does not use.
     */
    static List<String> unusedDevicePaths(Path directory, Path store, Config config) {
        List<String> unused = new ArrayList<>();
        for (String name : List.of("block", "block.db", "block.wal")) {
            Path link = directory.resolve(name);
            if (Files.isSymbolicLink(link) && !isSame(link, store.resolve(name))) {
                unused.add(link.toString());
            }
        }
        for (Setting<String> option : List.of(BLUESTORE_BLOCK_PATH, BLUESTORE_BLOCK_DB_PATH)) {
            Path used = store.resolve(option.equals(BLUESTORE_BLOCK_PATH) ? "block" : "block.db");
            if (!config.get(option).isEmpty() && !isSame(Path.of(config.get(option)), used)) {
                unused.add(option.name() + " = " + config.get(option));
            }
        }
        return unused;
    }

    private static boolean isSame(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException e) {
            return false; // One of them does not exist.
        }
    }

    /**
     * Returns the device class that was chosen when the OSD was created, or an empty string if none was. Ceph: the key
     * crush_device_class of ObjectStore::read_meta.
     */
    static String chosenClass(Path directory) {
        try {
            return Files.readString(directory.resolve("crush_device_class")).strip();
        } catch (IOException e) {
            return "";
        }
    }
}

package io.spirula.osd.daemon;

import static io.spirula.common.config.OsdConf.BLUESTORE_BLOCK_DB_PATH;
import static io.spirula.common.config.OsdConf.BLUESTORE_BLOCK_PATH;

import io.spirula.common.admin.ReportedCephVersion;
import io.spirula.common.config.Config;
import io.spirula.common.config.Setting;
import io.spirula.common.kms.EncryptionAtRest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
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

    static SortedMap<String, String> read(Path directory, BlockDevice device) {
        SortedMap<String, String> metadata = new TreeMap<>();
        metadata.put("osd_data", directory.toString());
        metadata.put("osdspec_affinity", "");
        metadata.put("devices", String.join(",", device.disks()));
        metadata.put("device_ids", "");
        metadata.put("device_paths", "");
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

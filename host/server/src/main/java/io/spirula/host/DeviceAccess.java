package io.spirula.host;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.config.ConfigException;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.FileSystemEntries;
import io.spirula.common.store.MountCheck;
import io.spirula.common.types.Uuid;
import io.spirula.host.disk.DiskDirectory;
import io.spirula.host.disk.OsdDirectory;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mon.osd.OsdSecretStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Makes devices and directories usable for OSDs. No device name is stored, because names change: the OSD's uuid is that
 * of the data's file system, of a raw disk's only partition, or of a LUKS2 volume, whose key the monitors store under
 * Ceph's name for it.
 */
record DeviceAccess(Helper helper) {
    private static final int KEY_BYTES = 32;
    private static final String ENCRYPTED = "luks-";
    private static final String USED = "used";
    private static final Pattern VOLUME =
            Pattern.compile("(?:/var/lib/ceph-dmcrypt/|/dev/mapper/spirula-)((?:osd|block|db)-([0-9a-f-]{36})).*");

    /** The purpose of a device or directory. */
    enum Role {
        /** An OSD's directory. */
        OSD,
        /** An OSD's data without a file system. */
        BLOCK,
        /** The databases of several OSDs, each below a directory with the OSD's uuid. */
        DB;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * A place that is ready.
     *
     * @param uuid the uuid of its OSD; without meaning for databases
     * @param path a directory, or the device of a raw disk
     */
    record Place(Uuid uuid, Path path) {}

    /** A place that the helper has found. */
    record Found(String kind, Uuid uuid, String path) {
        Role role() {
            return Role.valueOf(kind.replace(ENCRYPTED, "").toUpperCase(Locale.ROOT));
        }

        boolean isEncrypted() {
            return kind.startsWith(ENCRYPTED);
        }
    }

    static boolean isDevice(String path) {
        return Path.of(path).normalize().startsWith("/dev");
    }

    /**
     * Throws a {@link ConfigException} unless a place is empty, or this cluster's in the same role. Changes nothing.
     */
    void check(String path, Role role, boolean isEncrypted, ClusterAdmin admin) throws IOException {
        List<String> found = isDevice(path)
                ? helper.ask("check", path, (isEncrypted ? ENCRYPTED : "") + role)
                : checkDirectory(Path.of(path), role, isEncrypted);
        if (!found.contains(USED)) {
            return;
        }
        List<Uuid> uuids = found.stream()
                .filter(line -> !line.equals(USED))
                .map(Uuid::parse)
                .toList();
        if (isEncrypted && storedKey(admin, uuids.getFirst()).isEmpty()) {
            throw new ConfigException(path + " is encrypted with a key that the monitors do not have. If it is of a"
                    + " removed OSD, and nobody needs it: wipefs --all " + path);
        }
        ClusterState state = admin.state();
        if (!isEncrypted && uuids.stream().allMatch(uuid -> state.osdOf(uuid).isEmpty())) {
            throw foreign(path);
        }
    }

    static ConfigException foreign(String path) {
        return new ConfigException(path + " has the data of a removed OSD, or of another cluster. If nobody needs it, "
                + (isDevice(path) ? "unmount the disk and run 'wipefs --all " + path + "'" : "empty the directory"));
    }

    /** Returns the same lines as the helper's {@code check}. */
    private List<String> checkDirectory(Path directory, Role role, boolean isEncrypted) throws IOException {
        if (isEncrypted || role == Role.BLOCK) {
            throw new ConfigException(
                    (isEncrypted ? "--dmcrypt" : "--raw") + " needs a disk, and " + directory + " is none");
        }
        MountCheck.ofProcess().missingFromFstab(directory).ifPresent(doubt -> {
            throw new ConfigException(doubt);
        });
        if (helper.exists() && !Files.isWritable(directory)) {
            return helper.ask("check", directory.toString(), "directory-" + role);
        }
        if (role != Role.OSD) {
            return List.of();
        }
        requireEmpty(directory);
        return new OsdDirectory(directory).isComplete()
                ? List.of(Files.readString(directory.resolve(OsdDirectory.UUID)).strip(), USED)
                : List.of();
    }

    private static void requireEmpty(Path directory) throws IOException {
        if (Files.exists(directory) && !Files.exists(directory.resolve(OsdDirectory.UUID))) {
            try (Stream<Path> files = Files.list(directory)) {
                if (files.anyMatch(file -> !FileSystemEntries.includes(String.valueOf(file.getFileName())))) {
                    throw new ConfigException(directory + " is not empty: give an empty directory");
                }
            }
        }
    }

    /** Prepares a place that {@link #check} has accepted, or completes an interrupted preparation. */
    Place open(String path, Role role, boolean isEncrypted, ClusterAdmin admin) throws IOException {
        if (!isDevice(path)) {
            Path directory = own(Path.of(path), role).toRealPath();
            return new Place(
                    role == Role.OSD ? uuidIn(directory, Uuid.random(new SecureRandom())) : Uuid.ZERO, directory);
        }
        if (!isEncrypted) {
            List<String> prepared = helper.ask("prepare", path, role.toString());
            return new Place(Uuid.parse(prepared.getFirst()), Path.of(prepared.getLast()));
        }
        Uuid uuid = helper.ask("check", path, ENCRYPTED + role).stream()
                .findFirst()
                .map(Uuid::parse)
                .orElseGet(() -> Uuid.random(new SecureRandom()));
        // The key is in the monitors before anything is encrypted with it.
        String key = storedKey(admin, uuid).orElseGet(() -> createKey(admin, uuid));
        Path opened = Path.of(helper.ask("encrypt", path, role.toString(), uuid.toString(), key)
                .getLast());
        if (role != Role.OSD) {
            return new Place(uuid, opened);
        }
        Path data = Files.createDirectories(opened.resolve("data"));
        return new Place(uuidIn(data, uuid), data);
    }

    /** Creates a directory that this server may write, unless it has one there. */
    Path own(Path directory, Role role) throws IOException {
        if (helper.exists() && !Files.isWritable(directory)) {
            helper.ask("own", directory.toString(), role.toString());
        }
        return Files.createDirectories(directory);
    }

    private static Uuid uuidIn(Path directory, Uuid fresh) throws IOException {
        Path file = directory.resolve(OsdDirectory.UUID);
        if (DiskDirectory.read(file).orElse("").isBlank()) {
            DiskDirectory.write(file, fresh + "\n");
        }
        return Uuid.parse(Files.readString(file).strip());
    }

    /** Returns the prepared places among some paths, or on the whole host. Databases are found anywhere. */
    List<Found> search(List<String> paths) {
        return helper.ask(Stream.concat(Stream.of("find"), paths.stream()).toArray(String[]::new)).stream()
                .map(line -> line.split(" ", 3))
                .filter(words -> words.length == 3 && words[1].matches("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"))
                .map(words -> new Found(words[0], Uuid.parse(words[1]), words[2]))
                .distinct()
                .toList();
    }

    /** Returns the directories that an OSD has on the host's disks for databases. */
    List<Path> databasesOf(Uuid osd, ClusterAdmin admin) throws IOException {
        List<Path> directories = new ArrayList<>();
        for (Found place : helper.exists() ? search(List.of()) : List.<Found>of()) {
            if (place.kind.equals("db") && place.uuid.equals(osd)) {
                directories.add(open(place.path, Role.DB, false, admin).path().resolve(osd.toString()));
            }
        }
        return directories;
    }

    static Optional<String> storedKey(ClusterAdmin admin, Uuid uuid) {
        String name = OsdSecretStore.dmcrypt(uuid);
        return Optional.ofNullable(admin.ask(ClusterCommand.of("config-key dump", "key", name))
                        .get(name))
                .map(JsonNode::asText);
    }

    private static String createKey(ClusterAdmin admin, Uuid uuid) {
        byte[] random = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(random);
        String key = Base64.getEncoder().encodeToString(random);
        admin.run(ClusterCommand.of("config-key set", "key", OsdSecretStore.dmcrypt(uuid))
                .withInput(Bytes.of(key)));
        return key;
    }

    /**
     * Unlocks the volumes of an OSD, also those whose disks have been away. The links to the others are in the first.
     */
    void unlockAllOf(OsdDirectory directory, ClusterAdmin admin) throws IOException {
        Set<String> unlocked = new HashSet<>();
        for (int pass = 0; pass < 2; pass++) {
            for (Path target : directory.targets()) {
                Matcher volume = VOLUME.matcher(target.toString());
                if (volume.matches() && unlocked.add(volume.group(1))) {
                    // After the loss of the monitors, an operator may have unlocked it with a key from a backup.
                    Optional<String> key = storedKey(admin, Uuid.parse(volume.group(2)));
                    if (key.isPresent()) {
                        helper.ask("unlock", volume.group(1), key.get());
                    } else if (!Files.isWritable(target)) {
                        throw new ConfigException("the monitors lack the key of its disk");
                    }
                }
            }
        }
    }

    /**
     * Unmounts and locks the data disk of an OSD that has been destroyed.
     *
     * @param zaps whether to wipe the disk's signatures, so that it counts as empty
     */
    void release(OsdDirectory directory, Uuid uuid, boolean zaps) throws IOException {
        if (helper.exists()) {
            helper.ask("release", uuid.toString(), zaps ? "zap" : "keep");
        }
        directory.unlink();
    }
}

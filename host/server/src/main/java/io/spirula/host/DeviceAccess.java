package io.spirula.host;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.config.ConfigException;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.Uuid;
import io.spirula.host.disk.DiskDirectory;
import io.spirula.host.disk.OsdDirectory;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mon.osd.OsdSecretStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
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

    static boolean isDevice(String path) {
        return Path.of(path).normalize().startsWith("/dev");
    }

    /** Throws a {@link ConfigException} unless a place is empty, or was prepared for the same role. Changes nothing. */
    void check(String path, Role role, boolean isEncrypted, ClusterAdmin admin) throws IOException {
        if (isDevice(path)) {
            List<String> found = helper.ask("check", path, (isEncrypted ? "luks-" : "") + role);
            if (isEncrypted
                    && found.contains("used")
                    && storedKey(admin, Uuid.parse(found.getFirst())).isEmpty()) {
                throw new ConfigException(path + " is encrypted with a key that the monitors do not have. If it is of a"
                        + " removed OSD, and nobody needs it: wipefs --all " + path);
            }
        } else if (isEncrypted || role == Role.BLOCK) {
            throw new ConfigException(
                    (isEncrypted ? "--dmcrypt" : "--raw") + " needs a disk, and " + path + " is none");
        } else if (helper.exists() && !Files.isWritable(Path.of(path))) {
            helper.ask("check", path, "directory-" + role);
        } else if (role == Role.OSD) {
            requireEmpty(Path.of(path));
        }
    }

    private static void requireEmpty(Path directory) throws IOException {
        if (Files.exists(directory) && !Files.exists(directory.resolve(OsdDirectory.UUID))) {
            try (Stream<Path> files = Files.list(directory)) {
                if (files.anyMatch(file -> !file.endsWith("lost+found"))) {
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
        Uuid uuid = helper.ask("check", path, "luks-" + role).stream()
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

    /** Unlocks the volumes of an OSD that are locked. The links to the others are inside the first. */
    void unlockAllOf(OsdDirectory directory, ClusterAdmin admin) throws IOException {
        for (int pass = 0; pass < 2; pass++) {
            for (Path target : directory.targets()) {
                Matcher volume = VOLUME.matcher(target.toString());
                if (volume.matches() && !Files.isWritable(target)) {
                    String key = storedKey(admin, Uuid.parse(volume.group(2)))
                            .orElseThrow(() -> new ConfigException("the monitors lack the key of its disk"));
                    helper.ask("unlock", volume.group(1), key);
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

package io.spirula.tools.deploy;

import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.Keyring;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Uuid;
import io.spirula.mon.osd.OsdSecretStore;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Puts the disks of an OSD on LUKS2. Each disk is a volume with a uuid and a key of its own, which the monitors store
 * under Ceph's names. The volume with an OSD's data has the OSD's uuid; one with databases outlives its OSDs.
 *
 * @param name the name of the host
 */
record EncryptedDisks(Deployment deployment, Host host, String name) {
    private static final int KEY_BYTES = 32;
    private static final String MOUNTS = "/var/lib/ceph-dmcrypt/";

    private record Volume(String disk, String kind, Uuid uuid) {}

    /**
     * Encrypts and unlocks the disks of a layout, and returns the layout within them. Completes an interrupted run.
     *
     * @throws DeployException if one of the disks has other data; none has been written to then
     */
    OsdLayout open(OsdLayout layout) {
        String shared = layout.database();
        Volume data = probe(layout.data(), layout.isRaw() ? "block" : "osd", Objects.requireNonNullElse(shared, ""));
        String database = shared == null ? null : open(probe(shared, "db", ""));
        return new OsdLayout(open(data), layout.isRaw(), database);
    }

    /**
     * Unlocks a complete volume, and returns the path of its contents.
     *
     * @param kind osd, block or db
     */
    String unlock(String disk, String kind, Uuid uuid) {
        if (storedKey(deployment, uuid).isEmpty()) {
            throw new DeployException(disk + " is encrypted with a key that the monitors do not have");
        }
        return open(new Volume(disk, kind, uuid), "unlock ");
    }

    private String open(Volume volume) {
        return open(volume, "encrypt and unlock ");
    }

    /** Returns the path of the volume's contents. Its key is in the monitors before anything is encrypted with it. */
    private String open(Volume volume, String verb) {
        String key = storedKey(deployment, volume.uuid).orElseGet(() -> createKey(volume.uuid));
        EntityName lockbox = OsdSecretStore.lockbox(volume.uuid);
        String secret = deployment.cluster().getOrCreateKey(lockbox, OsdSecretStore.lockboxCaps(volume.uuid));
        String keyring = Keyring.of(lockbox, CryptoKey.parse(secret)).print();
        deployment.run(
                host,
                name,
                verb + volume.disk,
                HostScript.OPEN_VOLUME.with(volume.disk, volume.kind, volume.uuid.toString(), key, keyring));
        String mapped = volume.kind + "-" + volume.uuid;
        return switch (volume.kind) {
            case "block" -> "/dev/mapper/spirula-" + mapped;
            case "osd" -> MOUNTS + mapped + "/data";
            default -> MOUNTS + mapped;
        };
    }

    private Volume probe(String disk, String kind, String other) {
        List<String> lines = deployment
                .run(host, name, "examine " + disk, HostScript.PROBE_VOLUME.with(disk, kind, other))
                .lines()
                .toList();
        Uuid uuid = Uuid.parse(lines.getFirst());
        if (lines.size() > 1 && storedKey(deployment, uuid).isEmpty()) {
            throw new DeployException(disk + " is encrypted with a key that the monitors do not have. If it is of a"
                    + " removed OSD, and nobody needs it: wipefs --all " + disk);
        }
        return new Volume(disk, kind, uuid);
    }

    private String createKey(Uuid uuid) {
        byte[] random = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(random);
        String key = Base64.getEncoder().encodeToString(random);
        deployment.cluster().run("config-key set", Map.of("key", OsdSecretStore.dmcrypt(uuid), "val", key));
        return key;
    }

    /** Returns the key of a volume if the monitors have it. */
    static Optional<String> storedKey(Deployment deployment, Uuid uuid) {
        return Optional.ofNullable(
                deployment.values(OsdSecretStore.dmcrypt(uuid)).get(""));
    }
}

package io.spirula.host.setup;

import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.KeyType;
import io.spirula.common.auth.Keyring;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Uuid;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;

/**
 * The identity of a new cluster.
 *
 * @param keyring the keys with which its first monitors are created
 */
public record NewCluster(Uuid fsid, Keyring keyring) {
    /** The name of the key that all monitors share. */
    public static final EntityName MONITORS = new EntityName(EntityType.MON, "");

    public static final EntityName ADMIN = EntityName.client("admin");

    /**
     * Draws the fsid, and the keys of the monitors and of the administrator.
     *
     * @param daemons the OSDs, metadata servers and gateways that get their keys before a monitor runs
     */
    public static NewCluster generate(List<EntityName> daemons, RandomGenerator random, Instant now) {
        Uuid fsid = Uuid.random(random);
        Keyring keys = Keyring.EMPTY
                .withNewKey(MONITORS, EntityAuth.MON_CAPS, random, now)
                .withNewKey(ADMIN, EntityAuth.ADMIN_CAPS, random, now);
        for (EntityName daemon : daemons) {
            keys = keys.with(daemon, new EntityAuth(CryptoKey.generate(KeyType.AES256K, random, now), capsOf(daemon)));
        }
        return new NewCluster(fsid, keys);
    }

    /** Returns the keyring for the administrator's programs. */
    public Keyring adminKeyring() {
        return Keyring.EMPTY.with(ADMIN, Objects.requireNonNull(keyring.find(ADMIN)));
    }

    private static Map<String, String> capsOf(EntityName daemon) {
        return switch (daemon.type()) {
            case OSD -> EntityAuth.OSD_CAPS;
            case MDS -> EntityAuth.MDS_CAPS;
            default -> EntityAuth.RGW_CAPS;
        };
    }
}

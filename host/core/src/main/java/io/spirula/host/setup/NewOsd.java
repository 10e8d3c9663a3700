package io.spirula.host.setup;

import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.Keyring;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import java.util.Map;

/**
 * An OSD that a running cluster knows, and whose store has yet to be created.
 *
 * @param keyring the text of the file {@code keyring} in its directory
 */
public record NewOsd(int id, String keyring) {
    /** Asks the monitors for the lowest free id. */
    public static final int ANY_ID = -1;

    /**
     * Gets the id and the key for the disk with this uuid. A repeated call has the same result.
     *
     * @param wanted a free id, that of a destroyed OSD, or {@link #ANY_ID}
     */
    public static NewOsd register(ClusterCommandClient cluster, String uuid, int wanted) {
        int id = cluster.run("osd new", wanted == ANY_ID ? Map.of("uuid", uuid) : Map.of("uuid", uuid, "id", wanted))
                .path("osdid")
                .asInt();
        String key = cluster.getOrCreateKey(name(id), EntityAuth.OSD_CAPS);
        return new NewOsd(id, Keyring.of(name(id), CryptoKey.parse(key)).print());
    }

    public static EntityName name(int osd) {
        return new EntityName(EntityType.OSD, Integer.toString(osd));
    }

    /** Leaves out the key. */
    @Override
    public String toString() {
        return name(id).toString();
    }
}

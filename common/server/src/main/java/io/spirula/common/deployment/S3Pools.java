package io.spirula.common.deployment;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapFlag;
import io.spirula.common.maps.pool.PgPool;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** The pools of the S3 gateway. They have the names that Ceph's gateway gives them in its default zone. */
public final class S3Pools {
    public static final String META = "default.rgw.meta";
    public static final String INDEX = "default.rgw.buckets.index";
    public static final String CONTROL = "default.rgw.control";

    /** The first pool for object data. A migration may have replaced it: see {@link #defaultDataPool}. */
    public static final String DATA = "default.rgw.buckets.data";

    /** The replicated pool that takes new data while its own pool cannot. It exists only if somebody has created it. */
    public static final String HANDOFF = "default.rgw.buckets.handoff";

    /** The key in the control pool's application metadata that tells gateways that no write would be kept. */
    public static final String READ_ONLY_KEY = "read_only";

    /** The key in the control pool's application metadata that names the default data pool. */
    public static final String DEFAULT_DATA_KEY = "data_pool";

    public static final int DATA_PGS = 32;
    private static final int FEW_PGS = 8;
    private static final int INDEX_PGS = 16;

    private S3Pools() {}

    /** Returns the names of the pools that a gateway creates, with their first numbers of PGs. */
    public static Map<String, Integer> pgNums() {
        Map<String, Integer> pgNums = new LinkedHashMap<>();
        pgNums.put(".rgw.root", FEW_PGS);
        pgNums.put("default.rgw.log", FEW_PGS);
        pgNums.put(CONTROL, FEW_PGS);
        pgNums.put(META, FEW_PGS);
        pgNums.put(INDEX, INDEX_PGS);
        pgNums.put(DATA, DATA_PGS);
        return pgNums;
    }

    /** Returns the pool of the storage classes that have none of their own, for callers without a gateway. */
    public static String defaultDataPool(OsdMap map) {
        String name = published(map).getOrDefault(DEFAULT_DATA_KEY, DATA);
        PgPool pool = map.pool(map.poolId(name));
        // A gateway can publish any name, and must not make an administrator's command adopt a foreign pool.
        return pool == null || pool.applications().containsKey("rgw") ? name : DATA;
    }

    /**
     * Returns the control pool's application metadata, through which gateways and managers tell each other of pools.
     */
    public static Map<String, String> published(OsdMap map) {
        PgPool control = map.pool(map.poolId(CONTROL));
        Map<String, String> keys =
                control == null ? null : control.applications().get("rgw");
        return keys == null ? Map.of() : keys;
    }

    /** Returns whether only gateways use a pool, and write to the handoff pool while it serves only reads. */
    public static boolean hasHandoff(OsdMap map, long id) {
        PgPool pool = map.pool(id);
        return pool != null
                && pool.isErasure()
                && pool.applications().keySet().equals(Set.of("rgw"))
                && map.poolId(HANDOFF) >= 0
                && (map.flags() & OsdMapFlag.READ_ONLY_PGS) != 0;
    }
}

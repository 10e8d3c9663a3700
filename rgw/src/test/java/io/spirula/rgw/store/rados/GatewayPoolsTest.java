package io.spirula.rgw.store.rados;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.deployment.S3Pools;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.types.Uuid;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class GatewayPoolsTest {
    @Test
    void aGatewayCannotPublishAForeignPoolAsItsOwn() {
        assertThat(published(pool("rgw", Map.of()))).isEqualTo("other");
        assertThat(published(pool("rbd", Map.of()))).isEqualTo(GatewayPools.DATA);
        assertThat(published(PgPool.builder().pgNum(1).pgpNum(1).build())).isEqualTo(GatewayPools.DATA);
    }

    private static PgPool pool(String application, Map<String, String> keys) {
        return PgPool.builder()
                .pgNum(1)
                .pgpNum(1)
                .applications(new TreeMap<>(Map.of(application, new TreeMap<>(keys))))
                .build();
    }

    private static String published(PgPool other) {
        return S3Pools.defaultDataPool(OsdMap.empty(new Uuid(new UUID(0, 1))).toBuilder()
                .pools(new TreeMap<>(Map.of(1L, pool("rgw", Map.of("data_pool", "other")), 2L, other)))
                .poolNames(new TreeMap<>(Map.of(1L, GatewayPools.CONTROL, 2L, "other")))
                .build());
    }
}

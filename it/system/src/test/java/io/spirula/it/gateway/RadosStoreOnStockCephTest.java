package io.spirula.it.gateway;

import io.spirula.it.interop.StockCeph;
import io.spirula.it.interop.StockCluster;
import io.spirula.it.tier.SystemTier;
import io.spirula.librados.Rados;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

@SystemTier
class RadosStoreOnStockCephTest extends RadosStoreContract {
    private static @Nullable StockCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        StockCeph.require();
        StockCluster started = StockCluster.start();
        cluster = started;
        connect(Rados.builder().conf(started.conf()));
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }
}

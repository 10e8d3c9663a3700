package io.spirula.it.gateway;

import io.spirula.it.interop.UpstreamCeph;
import io.spirula.it.interop.UpstreamCluster;
import io.spirula.it.tier.SystemTier;
import io.spirula.librados.Rados;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

@SystemTier
class RadosStoreOnUpstreamCephTest extends RadosStoreContract {
    private static @Nullable UpstreamCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        UpstreamCeph.require();
        UpstreamCluster started = UpstreamCluster.start();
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

package io.spirula.it.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.rgw.store.rados.RadosStoreSettings;
import io.spirula.testing.InProcessCluster;
import io.spirula.testing.SpirulaCluster;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

@SpirulaCluster
class RadosStoreTest extends RadosStoreContract {
    @BeforeAll
    static void connect(InProcessCluster cluster) {
        connect(cluster.client());
    }

    @Test
    void theStoreNamesItsCluster(InProcessCluster cluster) throws Exception {
        try (StoreClient client = new StoreClient(cluster.client());
                RadosStore store = client.open(RadosStoreSettings.DEFAULT)) {
            assertThat(store.cluster()).contains(cluster.fsid());
        }
    }
}

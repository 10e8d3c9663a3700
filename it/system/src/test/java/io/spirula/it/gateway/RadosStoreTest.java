package io.spirula.it.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import io.spirula.librados.RadosBuilder;
import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.rgw.store.rados.RadosStoreSettings;
import io.spirula.testing.InProcessCluster;
import io.spirula.testing.SpirulaCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@SpirulaCluster
@Tag(Tier.CI)
class RadosStoreTest extends RadosStoreContract {
    private final InProcessCluster cluster;

    RadosStoreTest(InProcessCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    RadosBuilder administrator() {
        return cluster.client();
    }

    @Test
    void protectedPoolsCannotBeDeleted() throws Exception {
        try (StoreClient client = new StoreClient(cluster.client());
                RadosStore store = client.open(RadosStoreSettings.DEFAULT)) {
            store.protectPools().get();
            String delete = """
                    {"prefix": "osd pool rm", "pool": "default.rgw.meta", "pool2": "default.rgw.meta",
                     "yes_i_really_really_mean_it": true}""";
            assertThat(client.rados.async().monCommand(delete).get().status()).contains("nodelete");
        }
    }

    @Test
    void theStoreNamesItsCluster() throws Exception {
        try (StoreClient client = new StoreClient(cluster.client());
                RadosStore store = client.open(RadosStoreSettings.DEFAULT)) {
            assertThat(store.cluster()).contains(cluster.fsid());
        }
    }
}

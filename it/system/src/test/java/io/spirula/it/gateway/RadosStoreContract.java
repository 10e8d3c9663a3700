package io.spirula.it.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.librados.RadosBuilder;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.GatewayStoreContract;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.store.rados.RadosStoreSettings;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Tests the storage driver on a cluster that is used for the whole class. */
abstract class RadosStoreContract extends GatewayStoreContract {
    private static @Nullable StoreClient client;
    private boolean isOpened;

    /** Returns a builder for a client of the cluster. */
    abstract RadosBuilder administrator();

    @AfterAll
    static void disconnect() {
        if (client != null) {
            client.close();
            client = null;
        }
    }

    @Override
    protected GatewayStore open() throws Exception {
        if (client == null) {
            client = new StoreClient(administrator());
        }
        StoreClient connected = client;
        if (!isOpened) {
            connected.clear();
            isOpened = true;
        }
        return connected.open(RadosStoreSettings.DEFAULT);
    }

    @Test
    void blobsGoToThePoolThatTheirPlaceNames() throws Exception {
        StoreClient connected = Objects.requireNonNull(client);
        try (GatewayStore store = connected.open(RadosStoreSettings.DEFAULT)) {
            BlobStore blobs = store.blobs(StorageClassPlacement.placeOfPool("default.rgw.log"));
            BlobStore nowhere = store.blobs(StorageClassPlacement.placeOfPool("missing"));

            blobs.write("blob", 0, Bytes.of("cold")).get();

            assertThat(connected.rados.ioCtx("default.rgw.log").stat("blob.0").size())
                    .isEqualTo(4);
            assertThat(blobs.read("blob", 0, 0, 4).get()).isEqualTo(Bytes.of("cold"));
            assertThatThrownBy(() -> nowhere.read("blob", 0, 0, 4).get())
                    .hasMessageContaining("'missing' does not exist");
            nowhere.remove("blob", 0, 1).get();
        }
    }
}

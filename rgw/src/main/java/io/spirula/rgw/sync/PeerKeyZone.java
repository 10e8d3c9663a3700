package io.spirula.rgw.sync;

import io.spirula.common.admin.GatedFormat;
import io.spirula.rgw.rotation.KeyUseScan;
import io.spirula.rgw.rotation.KeyZone;
import io.spirula.rgw.store.StoreException;
import java.util.concurrent.CompletableFuture;

/** Another zone's part in the rotation of keys. The calls are encrypted with the key of the system user. */
record PeerKeyZone(RealmView zones, String id) implements KeyZone {
    @Override
    public String name() {
        return zones.nameOf(id);
    }

    @Override
    public CompletableFuture<RingState> exchange(Offer offer) {
        return zones.link(id)
                .call(ZoneRpc.KEYS, offer)
                .exceptionallyCompose(error -> CompletableFuture.failedFuture(
                        SyncException.reason(error).contains(SyncRpcServer.UNKNOWN_CALL)
                                ? new StoreException(
                                        "zone " + name() + " runs release 0.1: " + GatedFormat.WAY_FROM_0_1)
                                : error));
    }

    @Override
    public CompletableFuture<KeyUseScan.Progress> scan(KeyUseScan.Progress from) {
        return zones.link(id).call(ZoneRpc.KEY_USES, from);
    }
}

package io.spirula.rgw.sync;

import io.spirula.rgw.rotation.KeyUseScan;
import io.spirula.rgw.rotation.KeyZone;
import java.util.concurrent.CompletableFuture;

/** Another zone's part in the rotation of keys. The calls are encrypted with the key of the system user. */
record PeerKeyZone(RealmView zones, String id) implements KeyZone {
    @Override
    public String name() {
        return zones.nameOf(id);
    }

    @Override
    public CompletableFuture<RingState> exchange(Offer offer) {
        return zones.link(id).call(ZoneRpc.KEYS, offer);
    }

    @Override
    public CompletableFuture<KeyUseScan.Progress> scan(KeyUseScan.Progress from) {
        return zones.link(id).call(ZoneRpc.KEY_USES, from);
    }
}

package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.rgw.crypt.DataKey;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.keyring.KeyRing;
import io.spirula.rgw.keyring.KeySetStore;
import java.util.concurrent.CompletableFuture;

/** The sources of the keys that encrypt objects: random data keys, the gateway's key ring, and the KMS. */
public final class EncryptionKeys {
    private final EncryptionSettings settings;
    private final KeyRing keyRing;
    private final IdGenerator ids;
    private final KeySetStore.Resumer reactor;

    EncryptionKeys(EncryptionSettings settings, KeyRing keyRing, IdGenerator ids, KeySetStore.Resumer reactor) {
        this.settings = settings;
        this.keyRing = keyRing;
        this.ids = ids;
        this.reactor = reactor;
    }

    public EncryptionSettings settings() {
        return settings;
    }

    public KeyRing keyRing() {
        return keyRing;
    }

    /** Returns the clock by which cached keys of the KMS expire. */
    public Clock clock() {
        return ids.clock();
    }

    /** Returns a new key for the data of one version. */
    public DataKey newDataKey() {
        return new DataKey(Bytes.ofHex(ids.unique() + ids.unique()));
    }

    /** Returns a future that completes on this reactor, for an answer of the KMS, which arrives on another thread. */
    public <T> CompletableFuture<T> resume(CompletableFuture<T> foreign) {
        return reactor.resume(foreign);
    }
}

package io.spirula.mon.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.MalformedInput;

/** Writes and checks the format version of a monitor's store. */
public final class StoreFormat {
    /**
     * The current format version of the monitor store. It increases with every change that older releases would
     * misinterpret.
     */
    public static final long VERSION = 1;

    /** The format of an {@link EncryptedStore} that has a key. Its decrypted values have {@link #VERSION}. */
    static final long ENCRYPTED = 2;

    static final String PREFIX = "spirula_mon_store";
    static final String KEY = "format";

    private StoreFormat() {}

    /** Returns the transaction that writes the current format version into a new monitor store. */
    public static StoreTransaction mark() {
        return new StoreTransaction().put(PREFIX, KEY, VERSION);
    }

    /**
     * Checks that a monitor store has the format version of this release.
     *
     * @throws StoreFailure if it does not
     */
    public static void check(KeyValueStore store, String where) {
        Bytes mark = store.get(PREFIX, KEY);
        if (mark == null) {
            throw new StoreFailure("the store at '" + where
                    + "' has no format mark: it is damaged, or ceph-mon --mkfs was interrupted:"
                    + " restore it from a backup, or, if it never ran, remove it and run ceph-mon --mkfs");
        }
        long version;
        try {
            version = new Decoder(mark).u64();
        } catch (MalformedInput e) {
            throw new StoreFailure("the store at '" + where + "' is damaged: its format mark is unreadable", e);
        }
        if (version != (EncryptedStore.hasHeader(store) ? ENCRYPTED : VERSION)) {
            throw new StoreFailure("the store at '" + where + "' has format " + version + ", this program understands "
                    + VERSION + ": use the program that wrote it");
        }
    }
}

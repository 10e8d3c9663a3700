package io.spirula.rgw.admin;

import io.spirula.common.format.Formatter;
import io.spirula.rgw.keyring.KeySet;
import io.spirula.rgw.keyring.RingKey;
import java.time.temporal.ChronoUnit;
import java.util.Locale;

/** Describes the keys of a ring without their secrets. */
public final class KeyRingDocument {
    private KeyRingDocument() {}

    /** Adds the array {@code keys} to an open object. */
    public static Formatter write(Formatter out, KeySet keys) {
        out.openArray("keys");
        for (RingKey key : keys.keys()) {
            boolean isReplaced = key.state() != RingKey.State.RETIRED && keys.isReplaced(key);
            out.openObject("key")
                    .put("purpose", key.purpose().label())
                    .put("version", key.version())
                    .put("id", key.id())
                    .put("state", isReplaced ? "replaced" : key.state().name().toLowerCase(Locale.ROOT))
                    .put("since", key.since().truncatedTo(ChronoUnit.SECONDS).toString())
                    .put("was_stored_unwrapped", key.isExposed())
                    .close();
        }
        return out.close();
    }
}

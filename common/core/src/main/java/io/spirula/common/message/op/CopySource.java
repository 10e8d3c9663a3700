package io.spirula.common.message.op;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.maps.ObjectLocator;

/** The object that a copy reads, as the start of the operation's input names it. */
public record CopySource(Bytes name, ObjectLocator place) {
    public static CopySource decode(Decoder in) {
        return new CopySource(in.name(), in.get(ObjectLocator.CODEC));
    }

    /** Returns the locator key, or the name if there is no key. */
    public Bytes effectiveKey() {
        return place.key().isEmpty() ? name : place.key();
    }
}

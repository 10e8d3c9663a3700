package io.spirula.common.message.op;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.maps.ObjectLocator;

/** The source object of a copy-from operation, as encoded at the start of the operation's input. */
public record CopyFromSourceObject(Bytes name, ObjectLocator locator) {
    public static CopyFromSourceObject decode(Decoder in) {
        return new CopyFromSourceObject(in.name(), in.get(ObjectLocator.CODEC));
    }

    /** Returns the locator key, or the name if there is no key. */
    public Bytes effectiveKey() {
        return locator.key().isEmpty() ? name : locator.key();
    }
}

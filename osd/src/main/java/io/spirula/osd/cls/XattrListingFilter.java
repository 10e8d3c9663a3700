package io.spirula.osd.cls;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;

/**
 * A PGLS filter that selects the objects whose xattr has a given value. Ceph: PGLSPlainFilter.
 *
 * @param attribute the attribute's name in the store
 */
public record XattrListingFilter(Bytes attribute, Bytes value) implements ListingFilter {
    public static XattrListingFilter decode(Decoder in) {
        return new XattrListingFilter(in.bytes(), in.bytes());
    }

    @Override
    public boolean selects(Bytes name, XattrReader attributes) {
        Bytes found = attributes.get(attribute);
        return found != null && found.equals(value);
    }
}

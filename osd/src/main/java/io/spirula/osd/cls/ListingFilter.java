package io.spirula.osd.cls;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import org.jspecify.annotations.Nullable;

/** Selects the objects that a listing of a placement group contains. Ceph: PGLSFilter. */
public interface ListingFilter {
    boolean selects(Bytes name, XattrReader attributes);

    /**
     * Gives a listing filter access to an object's xattrs by their stored names, in which user xattrs have a leading
     * underscore.
     */
    interface XattrReader {
        @Nullable
        Bytes get(Bytes stored);
    }

    /** Creates a PGLS filter of one type from the parameters in a client's request. */
    interface Factory {
        /**
         * Decodes the parameters of a listing's filter.
         *
         * @throws io.spirula.common.encoding.MalformedInput if they cannot be decoded; the client gets EINVAL
         */
        ListingFilter decode(Decoder in);
    }
}

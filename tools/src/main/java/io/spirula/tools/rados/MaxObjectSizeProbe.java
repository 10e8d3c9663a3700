package io.spirula.tools.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.Errno;
import io.spirula.librados.ClusterAccess;
import io.spirula.librados.IoCtx;
import io.spirula.librados.RadosException;
import io.spirula.librados.RawOperations;
import io.spirula.librados.WriteOperation;
import java.util.OptionalLong;

/**
 * Finds the {@code osd_max_object_size} that applies to an object. The client's configuration may differ from the
 * OSD's, and only administrators may query an OSD's options. So this class probes the object's primary OSD with
 * operations that extend the object and then fail on purpose. An operation is atomic, so a probe changes nothing.
 */
record MaxObjectSizeProbe(IoCtx io, Bytes object) {
    /**
     * Returns the OSD's {@code osd_max_object_size} in bytes if it is below {@code sizeBytes}, and otherwise empty. An
     * empty result takes only one request to the OSD.
     */
    OptionalLong below(long sizeBytes) {
        // A hook may answer any write with EFBIG, which says nothing about the limit.
        if (!refuses(sizeBytes) || refuses(1)) {
            return OptionalLong.empty();
        }
        long accepted = 1;
        long refused = sizeBytes;
        while (refused - accepted > 1) {
            long middle = accepted + (refused - accepted) / 2;
            if (refuses(middle)) {
                refused = middle;
            } else {
                accepted = middle;
            }
        }
        return OptionalLong.of(accepted);
    }

    private boolean refuses(long sizeBytes) {
        try {
            // The extension creates the object, so the exclusive creation after it always fails.
            io.operate(object, extension(sizeBytes).create(true));
        } catch (RadosException e) {
            return e.is(Errno.EFBIG); // The real write reports any other error.
        }
        throw new IllegalStateException("an OSD has created the existing object " + object);
    }

    /**
     * Returns a write operation that would extend the object to {@code sizeBytes} while sending little data. It probes
     * whether the OSD allows that size.
     */
    private WriteOperation extension(long sizeBytes) {
        int alignment = ClusterAccess.appendAlignment(io);
        if (alignment == 0) {
            return new WriteOperation().write(sizeBytes - 1, Bytes.wrap(new byte[1]));
        }
        int lastStripeBytes = Math.floorMod(sizeBytes - 1, alignment) + 1;
        WriteOperation operation = new WriteOperation().writeFull(Bytes.EMPTY);
        RawOperations.announceTruncation(operation, sizeBytes - lastStripeBytes);
        return operation.append(Bytes.wrap(new byte[lastStripeBytes]));
    }
}

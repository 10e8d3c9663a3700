package io.spirula.osd.op;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.ObjectLocator;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.types.ObjectId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the source objects of COPY_FROM, which may be in any pool and on any OSD. */
public interface CopySourceReader {
    /** A stub that finds no pool, so that every COPY_FROM fails. */
    CopySourceReader NONE = new CopySourceReader() {
        @Override
        public @Nullable ObjectId find(ObjectLocator place, Bytes name) {
            return null;
        }

        @Override
        public void read(Source source, List<ObjectOp> ops, SourceReadCallback done) {
            throw new IllegalArgumentException("no such object: " + source);
        }
    };

    /** Returns the id of an object's head, even if the object does not exist, or null if its pool does not exist. */
    @Nullable
    ObjectId find(ObjectLocator place, Bytes name);

    /** Carries out operations that only read. Calls {@code done} once, on the reactor, possibly before it returns. */
    void read(Source source, List<ObjectOp> ops, SourceReadCallback done);

    /**
     * The source object of a COPY_FROM.
     *
     * @param object the object's head, or the object at a snapshot
     * @param isClone whether the snap id is the id of a clone, instead of a snapshot that must be resolved to one.
     *     Ceph: CEPH_OSD_FLAG_MAP_SNAP_CLONE
     */
    record Source(ObjectId object, boolean isClone) {}

    /** Receives the result of a read. */
    interface SourceReadCallback {
        /**
         * Receives the reply to a read of the source object.
         *
         * @param result 0 or more, or a negative errno
         * @param userVersion the object's version
         * @param output the output of the last operation
         */
        void read(int result, long userVersion, Bytes output);
    }
}

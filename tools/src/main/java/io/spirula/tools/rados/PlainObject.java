package io.spirula.tools.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.librados.ClusterAccess;
import io.spirula.librados.IoCtx;
import io.spirula.librados.ObjectStat;
import io.spirula.librados.RawOperations;
import io.spirula.librados.WriteOperation;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * One RADOS object. Its writes go to the same OSD and keep their order.
 *
 * @param removalFlags the flags {@code OsdOp.FLAG_*} of a removal
 */
record PlainObject(IoCtx io, Bytes object, int removalFlags) implements PlainOrStripedObject {
    @Override
    public int blockBytes(long offset, int wantedBytes) {
        int alignment = Math.max(1, ClusterAccess.appendAlignment(io));
        return Math.ceilDiv(wantedBytes, alignment) * alignment;
    }

    @Override
    public OptionalLong limitBelow(long sizeBytes) {
        return new MaxObjectSizeProbe(io, object).below(sizeBytes);
    }

    @Override
    public CompletableFuture<Bytes> read(long offset, int lengthBytes) {
        return io.async().read(object, offset, lengthBytes);
    }

    @Override
    public CompletableFuture<Void> write(long offset, Bytes data) {
        return io.async().write(object, offset, data);
    }

    @Override
    public CompletableFuture<Void> writeFull(Bytes data) {
        return io.async().writeFull(object, data);
    }

    @Override
    public void append(Bytes data) {
        io.append(object, data);
    }

    @Override
    public void remove() {
        RawOperations.operate(io, object, new WriteOperation().remove(), removalFlags);
    }

    @Override
    public ObjectStat stat() {
        return io.stat(object);
    }

    @Override
    public void truncate(long sizeBytes) {
        io.truncate(object, sizeBytes);
    }

    @Override
    public Bytes xattr(String name) {
        return io.xattr(object, name);
    }

    @Override
    public Map<Bytes, Bytes> xattrs() {
        return io.xattrs(object);
    }

    @Override
    public void setXattr(String name, Bytes value) {
        io.setXattr(object, name, value);
    }

    @Override
    public void removeXattr(String name) {
        io.removeXattr(object, name);
    }
}

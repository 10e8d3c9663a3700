package io.spirula.librados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.maps.ObjectLocator;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.librados.objecter.OperationTarget;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A compound write: steps that change one object atomically.
 *
 * <pre>{@code
 * io.operate(name, new WriteOperation()
 *         .create(true)
 *         .write(0, data)
 *         .setXattr("owner", Bytes.of("me")));
 * }</pre>
 */
public final class WriteOperation extends ObjectOperation<WriteOperation> {
    /** Creates an operation without steps. Ceph: rados_create_write_op. */
    public WriteOperation() {}

    @Override
    WriteOperation self() {
        return this;
    }

    /**
     * Creates the object, without data. Ceph: rados_write_op_create.
     *
     * @param exclusive whether to fail with EEXIST if the object exists
     * @return this operation
     */
    public WriteOperation create(boolean exclusive) {
        return add(new ObjectOp(OsdOpCode.CREATE).withFlags(exclusive ? ObjectOp.FLAG_EXCL : 0));
    }

    /**
     * Writes a part of the object. Ceph: rados_write_op_write.
     *
     * @param offset the first byte in the object
     * @param data the bytes to write
     * @return this operation
     */
    public WriteOperation write(long offset, Bytes data) {
        return add(extent(OsdOpCode.WRITE, offset, data.size(), data));
    }

    /**
     * Replaces the object's data. Ceph: rados_write_op_write_full.
     *
     * @param data the bytes to write
     * @return this operation
     */
    public WriteOperation writeFull(Bytes data) {
        return add(extent(OsdOpCode.WRITEFULL, 0, data.size(), data));
    }

    /**
     * Appends data to the object. Ceph: rados_write_op_append.
     *
     * @param data the bytes to write
     * @return this operation
     */
    public WriteOperation append(Bytes data) {
        return add(extent(OsdOpCode.APPEND, 0, data.size(), data));
    }

    /**
     * Truncates the object, or extends it with zeros, to {@code size} bytes. Ceph: rados_write_op_truncate.
     *
     * @param size the new size in bytes
     * @return this operation
     */
    public WriteOperation truncate(long size) {
        return add(extent(OsdOpCode.TRUNCATE, size, 0, Bytes.EMPTY));
    }

    /**
     * Fills a range with zeros. Ceph: rados_write_op_zero.
     *
     * @param offset the first byte in the object
     * @param length the number of bytes
     * @return this operation
     */
    public WriteOperation zero(long offset, long length) {
        return add(extent(OsdOpCode.ZERO, offset, length, Bytes.EMPTY));
    }

    /**
     * Removes the object. Ceph: rados_write_op_remove.
     *
     * @return this operation
     */
    public WriteOperation remove() {
        return add(OsdOpCode.DELETE);
    }

    /**
     * Sets an extended attribute. Ceph: rados_write_op_setxattr.
     *
     * @param name the attribute's name
     * @param value the attribute's value
     * @return this operation
     */
    public WriteOperation setXattr(String name, Bytes value) {
        return add(xattr(OsdOpCode.SETXATTR, name, value, 0, 0));
    }

    /**
     * Removes an extended attribute. Ceph: rados_write_op_rmxattr.
     *
     * @param name the attribute's name
     * @return this operation
     */
    public WriteOperation removeXattr(String name) {
        return add(xattr(OsdOpCode.RMXATTR, name, Bytes.EMPTY, 0, 0));
    }

    /**
     * Sets omap entries, and keeps the others. Ceph: rados_write_op_omap_set.
     *
     * @param entries the values by key
     * @return this operation
     */
    public WriteOperation setOmap(Map<Bytes, Bytes> entries) {
        return add(
                OsdOpCode.OMAPSETVALS,
                new Encoder().map(new TreeMap<>(entries), (k, o) -> o.bytes(k), (v, o) -> o.bytes(v)));
    }

    /**
     * Removes omap entries. Missing keys are ignored. Ceph: rados_write_op_omap_rm_keys.
     *
     * @param keys the omap keys
     * @return this operation
     */
    public WriteOperation removeOmap(Collection<Bytes> keys) {
        return add(OsdOpCode.OMAPRMKEYS, new Encoder().list(new TreeSet<>(keys), (k, o) -> o.bytes(k)));
    }

    /**
     * Removes the omap's keys from {@code from} on and before {@code to}. Ceph: rados_write_op_omap_rm_range2.
     *
     * @param from the first key to remove
     * @param to the first key to keep
     * @return this operation
     */
    public WriteOperation removeOmapRange(Bytes from, Bytes to) {
        return add(OsdOpCode.OMAPRMKEYRANGE, new Encoder().bytes(from).bytes(to));
    }

    /**
     * Removes all omap entries and the header. Ceph: rados_write_op_omap_clear.
     *
     * @return this operation
     */
    public WriteOperation clearOmap() {
        return add(OsdOpCode.OMAPCLEAR);
    }

    /**
     * Sets the omap's header. Ceph: ObjectWriteOperation::omap_set_header.
     *
     * @param header the new header
     * @return this operation
     */
    public WriteOperation setOmapHeader(Bytes header) {
        return add(new ObjectOp(OsdOpCode.OMAPSETHEADER, header));
    }

    /**
     * Rolls the object back to a snapshot. Removes the object if it did not exist then. Ceph:
     * ObjectWriteOperation::selfmanaged_snap_rollback.
     *
     * @param snapshot the snapshot's id
     * @return this operation
     */
    public WriteOperation rollback(long snapshot) {
        return add(new ObjectOp(OsdOpCode.ROLLBACK, new ObjectOpArgs.Snap(snapshot), Bytes.EMPTY));
    }

    /**
     * Replaces the object's data, xattrs and omap by those of another object, which the OSD reads itself. Fails with
     * ENOENT if the source does not exist, and with EINVAL if it is the object itself. Ceph: copy_from.
     *
     * @param from the pool, namespace and locator key of the source, and the snapshot at which it is read
     * @param source the name of the object to copy
     * @return this operation
     */
    public WriteOperation copyFrom(AsyncIoCtx from, Bytes source) {
        OperationTarget.OfObject where = from.target(source);
        ObjectLocator locator = ObjectLocator.of(where.pool(), where.namespace(), where.key());
        return add(new ObjectOp(
                OsdOpCode.COPY_FROM,
                new ObjectOpArgs.CopyFrom(from.settings.snapshot(), 0, 0, 0),
                new Encoder().bytes(source).put(ObjectLocator.CODEC, locator).toBytes()));
    }

    /**
     * Tells the OSD the expected size of the object and of its writes. Ceph: rados_write_op_set_alloc_hint.
     *
     * @param expectedObjectSize the expected size of the object in bytes
     * @param expectedWriteSize the expected size of a write in bytes
     * @return this operation
     */
    public WriteOperation allocationHint(long expectedObjectSize, long expectedWriteSize) {
        return add(new ObjectOp(
                        OsdOpCode.SETALLOCHINT,
                        new ObjectOpArgs.AllocHint(expectedObjectSize, expectedWriteSize, 0),
                        Bytes.EMPTY)
                .withFlags(ObjectOp.FLAG_FAILOK));
    }
}

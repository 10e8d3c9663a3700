package io.spirula.librados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.librados.call.ArgumentChecks;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * A compound operation: steps on one object that the OSD executes atomically and in order. This class has the steps
 * that read and write operations share: conditions, and calls of object classes.
 *
 * @param <SELF> the kind of operation, which the steps return
 */
public abstract sealed class ObjectOperation<SELF extends ObjectOperation<SELF>> permits ReadOperation, WriteOperation {
    final List<ObjectOp> ops = new ArrayList<>(4);

    /** The last class method that the operation calls, for error messages; empty if there is none. */
    String lastCall = "";

    long inputBytes;

    /** The bytes of data that the steps read, unless one of them {@link #readsToEnd}. */
    long outputBytes;

    boolean readsToEnd;

    /** Whether the operation overtakes those that wait for the throttle, as the renewal of a lock must. */
    boolean isUnthrottled;

    ObjectOperation() {}

    abstract SELF self();

    /**
     * Fails the operation with ENOENT if the object does not exist. Ceph: rados_write_op_assert_exists.
     *
     * @return this operation
     */
    public SELF assertExists() {
        return add(OsdOpCode.STAT);
    }

    /**
     * Fails the operation with ERANGE or EOVERFLOW if the object does not have this version. Note that an object's
     * version can decrease: an object that is overwritten by a copy, as with {@code rados cp}, gets the version of the
     * copy's source. Ceph: rados_write_op_assert_version.
     *
     * @param version the version from {@link OperationResult#version}
     * @return this operation
     */
    public SELF assertVersion(long version) {
        return add(new ObjectOp(OsdOpCode.ASSERT_VER, new ObjectOpArgs.AssertVersion(version), Bytes.EMPTY));
    }

    /**
     * The operator of {@link #compareXattr}. The attribute is on the right side. Source: include/rados.h,
     * CEPH_OSD_CMPXATTR_OP_*.
     */
    public enum Comparison {
        /** The value equals the attribute. */
        EQUAL(1),
        /** The value differs from the attribute. */
        NOT_EQUAL(2),
        /** The value is greater than the attribute. */
        GREATER(3),
        /** The value is not less than the attribute. */
        GREATER_OR_EQUAL(4),
        /** The value is less than the attribute. */
        LESS(5),
        /** The value is not greater than the attribute. */
        LESS_OR_EQUAL(6);

        private final int code;

        Comparison(int code) {
            this.code = code;
        }
    }

    private static final int COMPARE_STRING = 1;
    private static final int COMPARE_U64 = 2;

    /**
     * Fails the operation with ECANCELED unless the comparison of {@code value} with the attribute holds. Ceph:
     * rados_write_op_cmpxattr.
     *
     * @param name the attribute's name
     * @param comparison how the value relates to the attribute
     * @param value the attribute's value
     * @return this operation
     */
    public SELF compareXattr(String name, Comparison comparison, Bytes value) {
        return add(xattr(OsdOpCode.CMPXATTR, name, value, comparison.code, COMPARE_STRING));
    }

    /**
     * Fails the operation with ECANCELED unless the comparison of {@code value} with an extended attribute, read as a
     * decimal number, holds. Ceph: rados_write_op_cmpxattr.
     *
     * @param name the attribute's name
     * @param comparison how the value relates to the attribute
     * @param value the attribute's value
     * @return this operation
     */
    public SELF compareXattr(String name, Comparison comparison, long value) {
        Bytes encoded = new Encoder(8).u64(value).toBytes();
        return add(xattr(OsdOpCode.CMPXATTR, name, encoded, comparison.code, COMPARE_U64));
    }

    /**
     * Fails the operation with ECANCELED unless each of these omap keys has the given value, and with ENOENT if the
     * object does not exist. A missing key counts as an empty value. Ceph: rados_write_op_omap_cmp.
     *
     * @param expected the values by key
     * @return this operation
     */
    public SELF compareOmap(Map<Bytes, Bytes> expected) {
        BiConsumer<Bytes, Encoder> isEqual = (value, out) -> out.bytes(value).u32(Comparison.EQUAL.code);
        return add(OsdOpCode.OMAP_CMP, new Encoder().map(new TreeMap<>(expected), (k, o) -> o.bytes(k), isEqual));
    }

    /**
     * Calls a method of an object class. Ceph: rados_write_op_exec.
     *
     * @param objectClass the name of the object class, such as {@code lock}
     * @param method the name of its method
     * @param input the method's encoded arguments
     * @return the handle of the method's output
     */
    public Step<Bytes> exec(String objectClass, String method, Bytes input) {
        Bytes c = Bytes.of(objectClass);
        Bytes m = Bytes.of(method);
        lastCall = objectClass + "." + method;
        add(new ObjectOp(
                OsdOpCode.CALL,
                new ObjectOpArgs.ClassMethodCallArgs(c.size(), m.size(), 0, input.size()),
                Bytes.concat(List.of(c, m, input))));
        return step(Function.identity());
    }

    static ObjectOp xattr(OsdOpCode code, String name, Bytes value, int comparison, int mode) {
        return xattr(code, Bytes.of(name), value, comparison, mode);
    }

    static ObjectOp xattr(OsdOpCode code, Bytes name, Bytes value, int comparison, int mode) {
        return new ObjectOp(
                code,
                new ObjectOpArgs.Xattr(name.size(), value.size(), comparison, mode),
                value.isEmpty() ? name : Bytes.concat(List.of(name, value)));
    }

    static ObjectOp extent(OsdOpCode code, long offset, long length, Bytes data) {
        ArgumentChecks.notNegative(offset, "the offset or size");
        ArgumentChecks.notNegative(length, "the length");
        return new ObjectOp(code, new ObjectOpArgs.Extent(offset, length, 0, 0), data);
    }

    SELF add(OsdOpCode code) {
        return add(new ObjectOp(code));
    }

    SELF add(OsdOpCode code, Encoder input) {
        return add(new ObjectOp(code, input.toBytes()));
    }

    SELF add(ObjectOp op) {
        ops.add(op);
        inputBytes += op.input().size();
        return self();
    }

    /** Returns the name for {@link OperationListener.Request#name}. */
    String name() {
        ObjectOp main = null;
        for (ObjectOp op : ops) {
            if (main == null || weight(op) >= weight(main)) {
                main = op;
            }
        }
        return main == null ? "none" : main.op() == OsdOpCode.CALL ? lastCall : String.valueOf(main.op());
    }

    private static int weight(ObjectOp op) {
        return op.args() instanceof ObjectOpArgs.Extent ? 1 : 0;
    }

    /** Returns whether a replica can execute the steps. Only the primary knows watchers, and a class may write. */
    boolean suitsReplicas() {
        return lastCall.isEmpty() && ops.stream().noneMatch(op -> op.op() == OsdOpCode.LIST_WATCHERS);
    }

    /** Returns the result handle of the step that was added last. */
    <T> Step<T> step(Function<Bytes, T> decode) {
        return new Step<>(ops.size() - 1, decode);
    }

    /** {@return whether the operation has no steps} */
    public boolean isEmpty() {
        return ops.isEmpty();
    }
}

package io.spirula.osd.op;

import io.spirula.common.auth.caps.OsdCaps;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodException;
import io.spirula.osd.cls.ObjectClassRegistry;
import io.spirula.osd.store.CacheMissException;
import io.spirula.osd.store.StoreException;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the operation that calls a method of an object class. */
final class ClassCallOps {
    static final Logger LOG = LoggerFactory.getLogger(ClassCallOps.class);

    /**
     * The class methods whose input is bulk data. They are exempt from the size limit for inputs that are decoded into
     * Java objects.
     */
    private static final Set<String> TAKES_DATA = Set.of(
            "rbd.copyup", "rbd.sparse_copyup", "rbd.object_map_save", "rbd.object_map_snap_remove", "journal.append");

    private ClassCallOps() {}

    /** The decoded input of a CALL op: the class name, the method name, and the method's input. */
    private record Request(String className, String method, Bytes input) {
        /**
         * Decodes a CALL op.
         *
         * @throws MalformedInput if its input is too short
         */
        static Request of(ObjectOp op) {
            ObjectOpArgs.ClassMethodCallArgs args = (ObjectOpArgs.ClassMethodCallArgs) op.args();
            Decoder in = new Decoder(op.input());
            return new Request(
                    in.raw(args.classLength()).utf8(),
                    in.raw(args.methodLength()).utf8(),
                    in.raw(args.inputLength()));
        }

        @Nullable
        ClassMethod find(OpEnvironment environment) {
            return environment.classes().find(className, method);
        }

        @Override
        public String toString() {
            return className + "." + method;
        }
    }

    /**
     * Returns the names and flags of the class method that a CALL op invokes, for the caps check.
     *
     * @throws MalformedInput if the op cannot be decoded
     * @throws ClassMethodException with EOPNOTSUPP if the method does not exist, or with EPERM if its class may not be
     *     loaded
     */
    static OsdCaps.ClassMethodCall describeForCaps(OpEnvironment environment, ObjectOp op) {
        Request request = Request.of(op);
        ClassMethod method = request.find(environment);
        if (method == null) {
            throw new ClassMethodException(
                    environment.classes().isKnown(request.className) ? Errno.EOPNOTSUPP : Errno.EPERM);
        }
        boolean isListed = ObjectClassRegistry.isListed(request.className);
        return new OsdCaps.ClassMethodCall(
                request.className, request.method, method.reads(), method.writes(), isListed);
    }

    static int call(OpExecution x, ObjectOp op) {
        Request request = Request.of(op);
        ClassMethod method = request.find(x.environment);
        if (method == null) {
            return -Errno.EOPNOTSUPP;
        }
        if (!TAKES_DATA.contains(request.toString())) {
            x.budget.decoded(request.input);
        }
        OpExecution.UndoCheckpoint before = x.effects();
        ClassCallContext context = new ClassCallContext(x, method);
        boolean succeeded = false;
        long start = x.environment.clock().nanoTime();
        try {
            ClassMethod.Result result = run(x, method, context, request);
            if (context.isWaiting()) {
                return OpExecution.SUSPENDED;
            }
            x.budget.computed(context.usedBytes());
            if (context.violation() != null) {
                x.budget.warn("the class method " + request + " " + context.violation(), null);
                return -Errno.EIO;
            }
            if (result.code() == OpExecution.SUSPENDED || result.code() == OpExecution.AGAIN) {
                return -Errno.EIO; // A method must not suspend the operation with its result.
            }
            x.output(result.output());
            x.stats.read(result.output().size());
            succeeded = result.code() >= 0;
            return result.code();
        } finally {
            if (!succeeded) {
                x.undo(before); // also if the method runs again
            }
            x.budget.ran(x.environment.clock().nanoTime() - start);
        }
    }

    private static ClassMethod.Result run(
            OpExecution x, ClassMethod method, ClassCallContext context, Request request) {
        try {
            context.checkTime();
            return Objects.requireNonNull(method.body().call(context, request.input), "the method's result");
        } catch (CacheMissException | StoreException e) {
            throw e; // The method runs again, or this replica of the object is damaged.
        } catch (ClassMethodException e) {
            return ClassMethod.Result.failed(e.errno());
        } catch (MalformedInput e) {
            return ClassMethod.Result.failed(Errno.EINVAL);
        } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError e) {
            if (!context.isWaiting() && context.violation() == null) {
                x.budget.warn("the class method " + request + " failed", e);
            }
            return ClassMethod.Result.failed(Errno.EIO);
        }
    }
}

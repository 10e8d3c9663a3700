package io.spirula.osd.cls;

import io.spirula.common.encoding.Bytes;
import java.util.Objects;
import java.util.Set;

/** One method of an object class. */
public record ClassMethod(String name, Set<Flag> flags, Body body) {
    /**
     * Declares whether a class method reads or writes its object. The flags determine the caps that a caller needs, and
     * how the call is ordered with other operations. An undeclared access fails with EIO. Ceph: CLS_METHOD_RD,
     * CLS_METHOD_WR, CLS_METHOD_PROMOTE.
     */
    public enum Flag {
        READ,
        WRITE,
        /** Moves the object into a cache tier before the call. Has no effect here, because there are no cache tiers. */
        PROMOTE
    }

    /** The implementation of a method of an object class. */
    public interface Body {
        /**
         * Runs the method on an object, to which {@code object} is the only access. Returns before any change is
         * durable. A method may run several times for one call: if data is not in memory, an exception of the context
         * ends the method, and it runs again from its start once the data has been read. So a method must have no
         * effects other than those through the context, and must not catch exceptions that it does not know.
         *
         * <p>Any exception other than the two below fails the call with EIO.
         *
         * @throws ClassMethodException to fail the call with an errno
         * @throws io.spirula.common.encoding.MalformedInput if the input cannot be decoded; the client gets EINVAL
         */
        Result call(ClassMethodContext object, Bytes input);
    }

    /**
     * The return code and output data of a class method.
     *
     * @param code 0 or more, or a negative errno; a failed call changes nothing
     * @param output the data for the client; a successful call that changes the object returns data only to clients
     *     that ask for it (Ceph: RETURNVEC)
     */
    public record Result(int code, Bytes output) {
        public static final Result OK = of(Bytes.EMPTY);

        public Result {
            Objects.requireNonNull(output, "output");
        }

        public static Result of(Bytes output) {
            return new Result(0, output);
        }

        public static Result failed(int errno) {
            return new Result(-errno, Bytes.EMPTY);
        }
    }

    public boolean reads() {
        return flags.contains(Flag.READ);
    }

    public boolean writes() {
        return flags.contains(Flag.WRITE);
    }
}

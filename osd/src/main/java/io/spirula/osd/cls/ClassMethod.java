package io.spirula.osd.cls;

import io.spirula.common.encoding.Bytes;
import java.util.Objects;
import java.util.Set;

/** One method of an object class. */
public record ClassMethod(String name, Set<Flag> flags, Body body) {
    /**
     * The accesses of a method to its object. They determine the capabilities that a caller needs, and the method's
     * order among other operations. An access that is not declared fails with EIO. Ceph: CLS_METHOD_RD, CLS_METHOD_WR,
     * CLS_METHOD_PROMOTE.
     */
    public enum Flag {
        READ,
        WRITE,
        /** Moves the object into a cache tier before the call. Has no effect here, because there are no cache tiers. */
        PROMOTE
    }

    /** The code of a method. */
    public interface Body {
        /**
         * Runs the method on an object, to which {@code object} is the only access. Returns before any change is
         * durable. A method may run several times for one call: if data is not in memory, an exception of the context
         * ends the method, and it runs again from its start once the data has been read. So a method must have no
         * effects other than those through the context, and must not catch exceptions that it does not know.
         *
         * <p>Throws {@link ClassException} to fail the call with an error, and MalformedInput for undecodable input,
         * which the client sees as EINVAL. Any other exception fails the call with EIO.
         */
        Result call(ClassContext object, Bytes input);
    }

    /**
     * The result of a call.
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

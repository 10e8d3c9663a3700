package io.spirula.osd.op;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.types.Errno;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Executes the operations that only check a condition. If a check fails, the whole vector of operations has no effect.
 */
final class AssertionOps {
    private static final int EQUAL = 1;
    private static final int NOT_EQUAL = 2;
    private static final int GREATER = 3;
    private static final int GREATER_OR_EQUAL = 4;
    private static final int LESS = 5;
    private static final int LESS_OR_EQUAL = 6;

    private static final int AS_STRING = 1;
    private static final int AS_NUMBER = 2;

    private static final Pattern NUMBER = Pattern.compile("[ \\t\\n\\x0b\\f\\r]*([-+]?)([0-9]+)");

    private AssertionOps() {}

    static int assertVersion(OpExecution x, ObjectOp op) {
        long version = ((ObjectOpArgs.AssertVersion) op.args()).version();
        x.stats.read(0);
        if (version == 0) {
            return -Errno.EINVAL;
        }
        int order = Long.compareUnsigned(version, x.state.userVersion);
        return order < 0 ? -Errno.ERANGE : order > 0 ? -Errno.EOVERFLOW : 0;
    }

    /**
     * Executes CMPXATTR: compares the given value with an xattr, which counts as empty if it is missing. Returns 1 if
     * the comparison holds, and otherwise ECANCELED.
     */
    static int compareAttribute(OpExecution x, ObjectOp op) {
        ObjectOpArgs.Xattr args = (ObjectOpArgs.Xattr) op.args();
        Decoder in = new Decoder(op.input());
        Bytes name = ObjectXattrOps.stored(in.raw(args.nameLength()));
        Bytes given = in.raw(args.valueLength());
        Bytes stored = x.store().attribute(x.collection(), x.id(), name);
        Bytes value = stored == null ? Bytes.EMPTY : stored;
        x.stats.read(value.size());
        x.budget.computed(value.size());
        int order;
        switch (args.mode()) {
            case AS_STRING -> order = given.compareTo(value);
            case AS_NUMBER -> order = Long.compareUnsigned(new Decoder(given).u64(), number(value));
            default -> {
                return -Errno.EINVAL;
            }
        }
        if (args.comparison() < EQUAL || args.comparison() > LESS_OR_EQUAL) {
            return -Errno.EINVAL;
        }
        return holds(args.comparison(), order) ? 1 : -Errno.ECANCELED;
    }

    /**
     * Returns the unsigned number at the start of an attribute's value, 0 if there is none, and the largest number for
     * larger ones. A minus sign negates the number modulo 2^64. Ceph uses strtoull.
     */
    private static long number(Bytes value) {
        Matcher found = NUMBER.matcher(new String(value.toArray(), StandardCharsets.ISO_8859_1));
        if (!found.lookingAt()) {
            return 0;
        }
        long digits;
        try {
            digits = Long.parseUnsignedLong(found.group(2));
        } catch (NumberFormatException tooLarge) {
            return -1;
        }
        return found.group(1).equals("-") ? -digits : digits;
    }

    /** Compares omap values with given ones. A missing key counts as an empty value. */
    static int compareOmap(OpExecution x, ObjectOp op) {
        if (!x.exists()) {
            return -Errno.ENOENT;
        }
        x.stats.read(0);
        return x.inSteps(new OmapLookup<>(
                x, op.input(), in -> new OmapAssertion(in.bytes(), in.i32()), new OmapAssertionChecker()));
    }

    private record OmapAssertion(Bytes value, int operator) {
        int check(Bytes stored) {
            if (operator != EQUAL && operator != LESS && operator != GREATER) {
                return -Errno.EINVAL;
            }
            return holds(operator, compareSigned(stored, value)) ? 0 : -Errno.ECANCELED;
        }
    }

    /** Evaluates the assertions of an OMAP_CMP op. As in Ceph, the error is that of the smallest failing key. */
    private static final class OmapAssertionChecker implements OmapLookup.ValueVisitor<OmapAssertion> {
        private @Nullable Bytes failed;
        private int code;

        @Override
        public void visit(Bytes key, OmapAssertion assertion, @Nullable Bytes value) {
            int result = assertion.check(value == null ? Bytes.EMPTY : value);
            if (result != 0 && (failed == null || key.compareTo(failed) < 0)) {
                failed = key;
                code = result;
            }
        }

        @Override
        public int finish() {
            return code;
        }
    }

    /** Compares values byte by byte, and bytes as signed numbers, as Ceph does on x86. Ceph: bufferlist's operators. */
    private static int compareSigned(Bytes left, Bytes right) {
        return Arrays.compare(left.toReadOnlyArray(), right.toReadOnlyArray());
    }

    private static boolean holds(int operator, int order) {
        return switch (operator) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case GREATER -> order > 0;
            case GREATER_OR_EQUAL -> order >= 0;
            case LESS -> order < 0;
            default -> order <= 0;
        };
    }
}

package io.spirula.osd.cls.numops;

import static io.spirula.osd.cls.ClassMethodHelpers.change;
import static io.spirula.osd.cls.ClassMethodHelpers.found;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.ObjectClass;
import io.spirula.osd.cls.OmapAccess;
import java.util.List;
import java.util.function.DoubleBinaryOperator;

/**
 * The object class {@code numops}: adds to and multiplies numbers that are stored as text in omap values. A missing key
 * counts as 0. As in Ceph, a result keeps only ten significant digits.
 */
public final class NumopsClass implements ObjectClass {
    @Override
    public String name() {
        return "numops";
    }

    @Override
    public List<ClassMethod> methods() {
        return List.of(
                change("add", (object, in) -> compute(object, in, Double::sum)),
                change("mul", (object, in) -> compute(object, in, (a, b) -> a * b)));
    }

    private static void compute(ClassMethodContext object, Decoder in, DoubleBinaryOperator operator) {
        Bytes key = in.name();
        double operand = found(NumberStringFormat.parse(in.string()), Errno.EINVAL);
        Bytes stored = OmapAccess.raw(object, key);
        double value = stored == null ? 0 : found(NumberStringFormat.parse(stored.utf8()), Errno.EBADMSG);
        OmapAccess.putRaw(object, key, Bytes.of(NumberStringFormat.print(operator.applyAsDouble(value, operand))));
    }
}

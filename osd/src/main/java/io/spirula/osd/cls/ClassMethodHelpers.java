package io.spirula.osd.cls;

import static io.spirula.osd.cls.ClassMethod.Flag.READ;
import static io.spirula.osd.cls.ClassMethod.Flag.WRITE;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod.Result;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Helpers for writing object classes: factories that wrap a lambda as a {@link ClassMethod}, and checks that throw
 * {@link ClassMethodException}.
 */
public final class ClassMethodHelpers {
    private ClassMethodHelpers() {}

    /** The body of a read-only class method, which decodes its input and encodes its output. */
    public interface ReadMethod {
        void answer(ClassMethodContext object, Decoder in, Encoder out);
    }

    /** The body of a class method that modifies the object and returns no data. */
    public interface WriteMethod {
        void apply(ClassMethodContext object, Decoder in);
    }

    public static ClassMethod query(String name, ReadMethod query) {
        return new ClassMethod(name, Set.of(READ), (object, input) -> {
            Encoder out = new Encoder();
            query.answer(object, new Decoder(input), out);
            return Result.of(out.toBytes());
        });
    }

    public static ClassMethod change(String name, WriteMethod change) {
        return change(name, Set.of(READ, WRITE), change);
    }

    public static ClassMethod change(String name, Set<ClassMethod.Flag> flags, WriteMethod change) {
        return new ClassMethod(name, flags, (object, input) -> {
            change.apply(object, new Decoder(input));
            return Result.OK;
        });
    }

    /**
     * Wraps a class method whose input is a versioned struct (ENCODE_START, version 1). The wrapper decodes the
     * struct's header, so that {@code change} decodes only the fields.
     */
    public static WriteMethod inStruct(WriteMethod change) {
        return (object, in) -> in.struct(1, (fields, version) -> {
            change.apply(object, fields);
            return version;
        });
    }

    /**
     * Fails the class method unless a condition holds.
     *
     * @throws ClassMethodException with {@code errno} if {@code holds} is false
     */
    public static void require(boolean holds, int errno) {
        if (!holds) {
            throw new ClassMethodException(errno);
        }
    }

    /**
     * Returns {@code value} after checking that it is not null.
     *
     * @throws ClassMethodException with {@code errno} if it is null
     */
    public static <T> T found(@Nullable T value, int errno) {
        if (value == null) {
            throw new ClassMethodException(errno);
        }
        return value;
    }

    public static void requireExistence(ClassMethodContext object) {
        require(object.exists(), Errno.ENOENT);
    }

    /** Returns the text of a random UUID. */
    public static Bytes randomUuid(ClassMethodContext object) {
        long high = object.random().nextLong() & ~0xf000L | 0x4000; // version 4
        long low = object.random().nextLong() & ~(3L << 62) | 1L << 63; // variant 1
        return Bytes.of(new UUID(high, low).toString());
    }
}

package io.spirula.it.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.spirula.common.encoding.Bytes;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URLEncoder;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists the values in an object as words, in the order of its fields. The fields' names are left out. */
final class FieldValues {
    private FieldValues() {}

    static Stream<String> of(@Nullable Object value) {
        return switch (value) {
            case null -> Stream.of("null");
            case Bytes bytes -> Stream.of("0x" + bytes.hex());
            case String text -> Stream.of("'" + URLEncoder.encode(text, UTF_8) + "'");
            case Enum<?> constant -> Stream.of(constant.name());
            case Optional<?> optional -> of(optional.orElse(null));
            case Collection<?> all -> all.stream().flatMap(FieldValues::of);
            case Map<?, ?> map ->
                map.entrySet().stream().flatMap(entry -> Stream.concat(of(entry.getKey()), of(entry.getValue())));
            case Object array
            when array.getClass().isArray() ->
                IntStream.range(0, Array.getLength(array)).boxed().flatMap(i -> of(Array.get(array, i)));
            case Object own when own.getClass().getName().startsWith("io.spirula.") -> ofFields(own);
            default -> Stream.of(value.toString().replace(" ", ""));
        };
    }

    /** Lists the final fields, because the others are caches. A variant of a sealed type begins with its name. */
    private static Stream<String> ofFields(Object value) {
        Class<?> type = value.getClass();
        boolean isVariant =
                type.isMemberClass() && Stream.of(type.getInterfaces()).anyMatch(Class::isSealed);
        return Stream.concat(
                isVariant ? Stream.of(type.getSimpleName()) : Stream.empty(),
                Stream.of(type.getDeclaredFields())
                        .filter(field ->
                                Modifier.isFinal(field.getModifiers()) && !Modifier.isStatic(field.getModifiers()))
                        .flatMap(field -> of(read(field, value))));
    }

    /** Reads a field of any visibility. The owner of a static field is null. */
    static Object read(Field field, @Nullable Object owner) {
        try {
            field.setAccessible(true);
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new LinkageError(field.toString(), e);
        }
    }
}

package io.spirula.common.format;

import io.spirula.crush.DumpFormatter;
import java.util.function.Consumer;

/**
 * Writes structured output, such as JSON, value by value. Every value has a name; formats that do not name the elements
 * of arrays omit it. Ceph: Formatter (common/Formatter.h).
 */
public interface Formatter extends DumpFormatter {
    @Override
    Formatter openObject(String name);

    @Override
    Formatter openArray(String name);

    /** Ends the innermost open object or array. */
    @Override
    Formatter close();

    @Override
    Formatter put(String name, String value);

    @Override
    Formatter put(String name, long value);

    Formatter put(String name, boolean value);

    /** Writes a floating point number with enough digits to be read back exactly. */
    @Override
    Formatter put(String name, double value);

    /** Writes an unsigned 64-bit number, given as its bits. */
    Formatter putUnsigned(String name, long value);

    /** Writes an unsigned 32-bit number, such as an epoch. */
    default Formatter putUnsigned(String name, int value) {
        return put(name, Integer.toUnsignedLong(value));
    }

    /** Writes a value unchanged and without quotes. */
    Formatter putRaw(String name, String text);

    /** Writes an object whose members {@code body} writes. */
    default Formatter object(String name, Runnable body) {
        openObject(name);
        body.run();
        return close();
    }

    /** Writes an array with an object for each element. {@code members} writes the members of that object. */
    default <T> Formatter objects(String name, String elementName, Iterable<T> elements, Consumer<T> members) {
        return array(name, () -> elements.forEach(element -> object(elementName, () -> members.accept(element))));
    }

    /** Writes an array whose elements {@code body} writes. */
    default Formatter array(String name, Runnable body) {
        openArray(name);
        body.run();
        return close();
    }
}

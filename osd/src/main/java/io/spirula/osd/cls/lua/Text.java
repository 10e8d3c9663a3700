package io.spirula.osd.cls.lua;

import io.spirula.common.encoding.Bytes;
import java.util.Arrays;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;

/** Builds a string of bytes, and charges the script before it grows. */
final class Text {
    /** The memory of a string without its bytes. */
    static final int STRING_BYTES = 48;

    private static final int LOGGED_BYTES_MAX = 256;

    private final ScriptBudget budget;
    private byte[] array = new byte[0];
    private int length;

    Text(ScriptBudget budget) {
        this.budget = budget;
    }

    /** Returns a string with the given bytes, without a charge. */
    static LuaString string(Bytes bytes) {
        return LuaString.valueUsing(bytes.toArray());
    }

    /** Returns a string itself, or a number's text. */
    static LuaString string(LuaValue value, ScriptBudget budget) {
        return value instanceof LuaString string
                ? string
                : new Text(budget).add(value).string();
    }

    static Bytes bytes(LuaString string) {
        return Bytes.wrap(string.m_bytes, string.m_offset, string.m_length);
    }

    /** Returns the bytes before the first NUL, which is what Ceph sees where it handles a name as a C string. */
    static Bytes beforeNul(Bytes bytes) {
        int end = 0;
        while (end < bytes.size() && bytes.get(end) != 0) {
            end++;
        }
        return bytes.slice(0, end);
    }

    /** Returns the start of a message as one line. */
    static String forLog(LuaValue message) {
        if (!(message instanceof LuaString string)) {
            return "a " + message.typename();
        }
        return bytes(string)
                .slice(0, Math.min(string.length(), LOGGED_BYTES_MAX))
                .utf8()
                .replaceAll("\\p{Cntrl}", " ");
    }

    /** Pays for bytes at the end, and returns their position. */
    private int extend(long count) {
        budget.allocate(count);
        int start = length;
        length += (int) count;
        if (length > array.length) {
            array = Arrays.copyOf(array, Math.max(length, array.length + array.length / 2));
        }
        return start;
    }

    Text add(Bytes bytes) {
        int at = extend(bytes.size());
        bytes.copyTo(array, at);
        return this;
    }

    Text add(String text) {
        return add(Bytes.of(text));
    }

    /** Adds a string or a number. */
    Text add(LuaValue value) {
        if (value instanceof LuaString string) {
            return add(bytes(string));
        }
        return add(NumberText.of(value.todouble(), budget));
    }

    Text addByte(int value) {
        int at = extend(1);
        array[at] = (byte) value;
        return this;
    }

    /** Compares as Ceph compares bufferlists on x86, where a char has a sign. */
    int compareSigned(Text other) {
        budget.scan(Math.min(length, other.length));
        return Arrays.compare(array, 0, length, other.array, 0, other.length);
    }

    Bytes bytes() {
        return Bytes.wrap(array, 0, length);
    }

    LuaString string() {
        budget.allocate(STRING_BYTES);
        return LuaString.valueUsing(length == array.length ? array : Arrays.copyOf(array, length));
    }
}

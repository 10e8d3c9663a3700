package io.spirula.osd.cls.lua;

import io.spirula.common.encoding.Bytes;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** The functions of Lua's library {@code string} that use no patterns. */
record StringLibrary(Sandbox lua) {

    void install(LuaValue string) {
        lua.define(string, "len", in -> LuaValue.valueOf(in.string(1).length()));
        lua.define(string, "sub", in -> lua.string(range(in.bytes(1), in.integer(2), in.integer(3, -1))));
        lua.define(string, "byte", this::codes);
        lua.define(string, "char", this::characters);
        lua.define(string, "rep", this::repeat);
        lua.define(string, "format", in -> new StringFormat(lua, in).format());
        lua.define(string, "lower", in -> mapped(in.bytes(1), c -> c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c));
        lua.define(string, "upper", in -> mapped(in.bytes(1), c -> c >= 'a' && c <= 'z' ? c - 'a' + 'A' : c));
        lua.define(string, "reverse", in -> {
            Bytes bytes = in.bytes(1);
            return generated(bytes.size(), i -> bytes.get(bytes.size() - 1 - i));
        });
    }

    /** Converts a position that may count from the end into one that counts from 1. */
    static long position(Bytes string, long position) {
        return position >= 0 ? position : Math.max(0, string.size() + position + 1);
    }

    private static Bytes range(Bytes string, long from, long to) {
        long first = Math.max(1, position(string, from));
        long last = Math.min(string.size(), position(string, to));
        return first > last ? Bytes.EMPTY : string.slice((int) first - 1, (int) (last - first + 1));
    }

    private Varargs codes(Arguments in) {
        long from = in.integer(2, 1);
        Bytes bytes = range(in.bytes(1), from, in.integer(3, from));
        lua.budget.values(bytes.size());
        LuaValue[] codes = new LuaValue[bytes.size()];
        Arrays.setAll(codes, i -> LuaValue.valueOf(bytes.get(i) & 0xff));
        return LuaValue.varargsOf(codes);
    }

    private Varargs characters(Arguments in) {
        return generated(in.count(), i -> {
            long code = in.integer(i + 1);
            in.require(code >= 0 && code <= 0xff, i + 1, "value out of range");
            return (int) code;
        });
    }

    private Varargs repeat(Arguments in) {
        Bytes part = in.bytes(1);
        Bytes separator = in.get(3).isnil() ? Bytes.EMPTY : in.bytes(3);
        long times = Math.clamp(in.integer(2), 0, Integer.MAX_VALUE);
        int period = part.size() + separator.size();
        return generated(Math.max(0, times * period - separator.size()), i -> {
            int at = i % period;
            return at < part.size() ? part.get(at) : separator.get(at - part.size());
        });
    }

    private LuaValue mapped(Bytes bytes, IntUnaryOperator change) {
        return generated(bytes.size(), i -> change.applyAsInt(bytes.get(i)));
    }

    private LuaValue generated(long length, IntUnaryOperator byteAt) {
        lua.budget.allocate(Text.STRING_BYTES + length);
        byte[] bytes = new byte[(int) length];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) byteAt.applyAsInt(i);
        }
        return LuaString.valueUsing(bytes);
    }
}

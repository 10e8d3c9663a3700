package io.spirula.osd.cls.lua;

import io.spirula.common.encoding.Bytes;
import java.util.Arrays;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** Lua's library {@code table}. */
record TableLibrary(Sandbox lua) {

    void install() {
        LuaValue table = lua.library("table");
        lua.define(table, "concat", this::concat);
        lua.define(table, "insert", this::insert);
        lua.define(table, "remove", this::remove);
        lua.define(table, "move", this::move);
        lua.define(table, "pack", this::pack);
        lua.define(table, "unpack", this::unpack);
        lua.define(table, "sort", this::sort);
    }

    private static LuaValue key(long index) {
        return LuaValue.valueOf((double) index);
    }

    private long length(Arguments in) {
        return new Arguments("__len", in.table(1).len(), lua.budget).integer(1);
    }

    private long last(Arguments in, int index) {
        return in.get(index).isnil() ? length(in) : in.integer(index);
    }

    private Varargs concat(Arguments in) {
        LuaValue table = in.table(1);
        Bytes separator = in.get(2).isnil() ? Bytes.EMPTY : in.bytes(2);
        long last = last(in, 4);
        Text text = lua.text();
        for (long i = in.integer(3, 1); i <= last; i++) {
            LuaValue value = table.get(key(i));
            if (!value.isstring()) {
                throw new ScriptError("invalid value (at index " + i + ") in table for 'concat'");
            }
            text.add(value).add(i < last ? separator : Bytes.EMPTY);
        }
        return text.string();
    }

    private Varargs insert(Arguments in) {
        if (in.count() != 2 && in.count() != 3) {
            throw new ScriptError("wrong number of arguments to 'insert'");
        }
        LuaValue table = in.table(1);
        long end = length(in) + 1;
        long position = in.count() == 2 ? end : in.integer(2);
        in.require(position >= 1 && position <= end, 2, "position out of bounds");
        for (long i = end; i > position; i--) {
            table.set(key(i), table.get(key(i - 1)));
        }
        table.set(key(position), in.get(in.count()));
        return LuaValue.NONE;
    }

    private Varargs remove(Arguments in) {
        LuaValue table = in.table(1);
        long length = length(in);
        long position = in.integer(2, length);
        in.require(position == length || (position >= 1 && position <= length + 1), 2, "position out of bounds");
        LuaValue removed = table.get(key(position));
        for (long i = position; i < length; i++) {
            table.set(key(i), table.get(key(i + 1)));
        }
        table.set(key(Math.max(position, length)), LuaValue.NIL);
        return removed;
    }

    private Varargs move(Arguments in) {
        LuaValue source = in.table(1);
        LuaValue target = in.get(5).isnil() ? source : in.table(5);
        long from = in.integer(2);
        long count = count(from, in.integer(3));
        long to = in.integer(4);
        for (long done = 0; done < count; done++) {
            long i = to > from ? count - 1 - done : done;
            target.set(key(to + i), source.get(key(from + i)));
        }
        return target;
    }

    /** Returns the size of a range, or the largest long if it is larger. */
    private static long count(long first, long last) {
        return (long) Math.max(0, (double) last - (double) first + 1);
    }

    private Varargs pack(Arguments in) {
        LuaValue table = lua.table();
        int count = in.count();
        for (int i = 1; i <= count; i++) {
            table.set(i, in.get(i));
        }
        table.set("n", count);
        return table;
    }

    private Varargs unpack(Arguments in) {
        LuaValue table = in.table(1);
        long first = in.integer(2, 1);
        long count = count(first, last(in, 3));
        lua.budget.values(count);
        return LuaValue.varargsOf(elements(table, first, (int) count));
    }

    private static LuaValue[] elements(LuaValue table, long first, int count) {
        LuaValue[] values = new LuaValue[count];
        Arrays.setAll(values, i -> table.get(key(first + i)));
        return values;
    }

    private Varargs sort(Arguments in) {
        LuaValue table = in.table(1);
        LuaValue less = in.get(2).isnil() ? LuaValue.NIL : in.typed(2, LuaValue.TFUNCTION);
        int count = Math.clamp(length(in), 0, Integer.MAX_VALUE);
        lua.budget.allocate(16L * count);
        LuaValue[] sorted = sorted(elements(table, 1, count), less);
        for (int i = 0; i < count; i++) {
            table.set(i + 1, sorted[i]);
        }
        return LuaValue.NONE;
    }

    /** Sorts by merging, which ends with any order function, even a contradictory one. */
    private LuaValue[] sorted(LuaValue[] values, LuaValue less) {
        LuaValue[] source = values;
        LuaValue[] target = new LuaValue[values.length];
        for (int run = 1; run < values.length; run *= 2) {
            for (int start = 0; start < values.length; start += 2 * run) {
                int middle = Math.min(start + run, values.length);
                int end = Math.min(middle + run, values.length);
                int left = start;
                int right = middle;
                for (int i = start; i < end; i++) {
                    boolean takeRight = left == middle || (right < end && isLess(source[right], source[left], less));
                    target[i] = takeRight ? source[right++] : source[left++];
                }
            }
            LuaValue[] merged = target;
            target = source;
            source = merged;
        }
        return source;
    }

    private boolean isLess(LuaValue a, LuaValue b, LuaValue less) {
        lua.budget.step(1);
        lua.budget.scan(a);
        return less.isnil() ? a.lt_b(b) : less.call(a, b).toboolean();
    }
}

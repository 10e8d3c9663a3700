package io.spirula.osd.cls.lua;

import io.spirula.common.encoding.Bytes;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** The functions of Lua's library {@code string} that use patterns. */
record PatternLibrary(Sandbox lua) {
    private static final int ITERATOR_BYTES = 512;

    void install(LuaValue string) {
        lua.define(string, "find", this::find);
        lua.define(string, "match", in -> {
            PatternMatch match = new PatternMatch(lua, in.bytes(1), in.bytes(2));
            return match.find(start(in)) ? match.capturesOrAll() : LuaValue.NIL;
        });
        lua.define(string, "gmatch", in -> {
            PatternMatch match = new PatternMatch(lua, in.bytes(1), in.bytes(2));
            lua.budget.allocate(ITERATOR_BYTES);
            return lua.function("gmatch", none -> match.findNext() ? match.capturesOrAll() : LuaValue.NIL);
        });
        lua.define(string, "gsub", this::substitute);
    }

    /** Returns the offset at which a search starts. */
    private static int start(Arguments in) {
        return Math.clamp(StringLibrary.position(in.bytes(1), in.integer(3, 1)) - 1, 0, Integer.MAX_VALUE);
    }

    private Varargs find(Arguments in) {
        if (in.get(4).toboolean()) {
            return findPlain(in.bytes(1), in.bytes(2), start(in));
        }
        PatternMatch match = new PatternMatch(lua, in.bytes(1), in.bytes(2));
        return match.find(start(in))
                ? LuaValue.varargsOf(
                        LuaValue.valueOf(match.start() + 1), LuaValue.valueOf(match.end()), match.captures())
                : LuaValue.NIL;
    }

    private Varargs findPlain(Bytes subject, Bytes wanted, int start) {
        long compared = 0;
        for (int at = start; at <= subject.size() - wanted.size(); at++) {
            int equal = 0;
            while (equal < wanted.size() && subject.get(at + equal) == wanted.get(equal)) {
                equal++;
            }
            compared += equal + 1;
            lua.budget.step(compared / 8);
            compared %= 8;
            if (equal == wanted.size()) {
                return LuaValue.varargsOf(LuaValue.valueOf(at + 1), LuaValue.valueOf(at + equal));
            }
        }
        return LuaValue.NIL;
    }

    private Varargs substitute(Arguments in) {
        Bytes subject = in.bytes(1);
        PatternMatch match = new PatternMatch(lua, subject, in.bytes(2));
        LuaValue replacement = in.get(3);
        in.require(
                replacement.isstring() || replacement.istable() || replacement.isfunction(),
                3,
                "string/function/table expected");
        long most = Math.min(in.integer(4, Long.MAX_VALUE), match.isAnchored() ? 1 : Long.MAX_VALUE);
        Text out = lua.text();
        int copied = 0;
        int count = 0;
        for (; count < most && match.findNext(); count++) {
            out.add(subject.slice(copied, match.start() - copied));
            copied = match.end();
            if (replacement.isstring()) {
                expand(in.bytes(3), match, out);
            } else {
                LuaValue value = replacement.istable()
                        ? replacement.get(match.capture(0))
                        : replacement.invoke(match.capturesOrAll()).arg1();
                if (value.toboolean() && !value.isstring()) {
                    throw new ScriptError("invalid replacement value (a " + value.typename() + ")");
                }
                out.add(value.toboolean() ? Text.bytes(Text.string(value, lua.budget)) : match.all());
            }
        }
        out.add(subject.slice(copied, subject.size() - copied));
        return LuaValue.varargsOf(out.string(), LuaValue.valueOf(count));
    }

    private void expand(Bytes template, PatternMatch match, Text out) {
        lua.budget.step(template.size());
        int at = 0;
        while (at < template.size()) {
            byte next = template.get(at++);
            if (next != '%') {
                out.addByte(next);
                continue;
            }
            int escaped = at < template.size() ? template.get(at++) : 0;
            if (escaped == '%') {
                out.addByte('%');
            } else if (escaped == '0') {
                out.add(match.all());
            } else if (escaped >= '1' && escaped <= '9') {
                out.add(match.capture(escaped - '1'));
            } else {
                throw new ScriptError("invalid use of '%' in replacement string");
            }
        }
    }
}

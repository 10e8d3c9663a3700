package io.spirula.osd.cls.lua;

import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** Lua's basic functions, without those that Ceph removes: {@code dofile}, {@code loadfile} and {@code xpcall}. */
record BaseLibrary(Sandbox lua) {
    /** The price of an error, for which the JVM records its stack. */
    private static final int ERROR_STEPS = 200;

    void install(LuaValue strings) {
        LuaValue all = lua.globals;
        all.set("_G", all);
        all.set("_VERSION", "Lua 5.2");
        lua.define(all, "assert", BaseLibrary::check);
        lua.define(all, "error", this::error);
        lua.define(all, "pcall", this::protectedCall);
        lua.define(all, "load", this::load);
        lua.define(all, "print", in -> LuaValue.NONE); // Stock's daemon prints to /dev/null.
        lua.define(all, "collectgarbage", in -> LuaValue.ZERO);
        lua.define(all, "select", BaseLibrary::select);
        lua.define(all, "type", in -> lua.string(in.any(1).typename()));
        lua.define(all, "tostring", in -> lua.display(in.any(1)));
        lua.define(all, "tonumber", this::toNumber);
        lua.define(all, "rawget", in -> in.table(1).rawget(in.any(2)));
        lua.define(all, "rawset", in -> {
            in.table(1).rawset(in.any(2), in.any(3));
            return in.get(1);
        });
        lua.define(all, "rawlen", in -> LuaValue.valueOf(in.any(1).rawlen()));
        lua.define(all, "rawequal", in -> {
            lua.budget.scan(in.any(1));
            return LuaValue.valueOf(in.any(1).raweq(in.any(2)));
        });
        LuaValue ofStrings = lua.table();
        ofStrings.set(LuaValue.INDEX, strings);
        lua.define(all, "getmetatable", in -> in.any(1) instanceof LuaString ? ofStrings : metatable(in.get(1)));
        lua.define(all, "setmetatable", BaseLibrary::setMetatable);
        installIterators();
    }

    private void installIterators() {
        LuaValue next = lua.function("next", in -> {
            lua.budget.scan(in.get(2));
            return in.table(1).next(in.get(2));
        });
        lua.globals.set("next", next);
        lua.define(lua.globals, "pairs", in -> {
            LuaValue own = in.any(1).metatag(LuaValue.valueOf("__pairs"));
            return own.isnil() ? LuaValue.varargsOf(next, in.table(1), LuaValue.NIL) : own.invoke(in.get(1));
        });
        LuaValue following = lua.function("ipairs", in -> {
            LuaValue index = LuaValue.valueOf(in.number(2) + 1);
            LuaValue value = in.get(1).get(index);
            return value.isnil() ? LuaValue.NIL : LuaValue.varargsOf(index, value);
        });
        lua.define(lua.globals, "ipairs", in -> LuaValue.varargsOf(following, in.any(1), LuaValue.ZERO));
    }

    private static Varargs check(Arguments in) {
        if (in.any(1).toboolean()) {
            return in.values();
        }
        throw in.count() > 1 ? new ScriptError(in.get(2), 0) : new ScriptError("assertion failed!");
    }

    private Varargs error(Arguments in) {
        LuaValue value = in.get(1);
        if (value instanceof LuaString) {
            value = lua.text().add(lua.position(in.integer(2, 1))).add(value).string();
        }
        throw new ScriptError(value, 0);
    }

    /** As in Ceph, a failed access to the object puts its negative errno before the message. */
    private Varargs protectedCall(Arguments in) {
        LuaValue function = in.any(1);
        try {
            return LuaValue.varargsOf(LuaValue.TRUE, function.invoke(in.values().subargs(2)));
        } catch (LuaError e) {
            ScriptError error = caught(e);
            return error.errno() == 0
                    ? LuaValue.varargsOf(LuaValue.FALSE, error.value())
                    : LuaValue.varargsOf(LuaValue.FALSE, LuaValue.valueOf(-error.errno()), error.value());
        }
    }

    private ScriptError caught(LuaError e) {
        ScriptError error = ScriptError.of(e);
        lua.budget.step(ERROR_STEPS);
        if (error.value() instanceof LuaString message) {
            lua.budget.allocate(message.length());
        }
        return error;
    }

    private Varargs load(Arguments in) {
        LuaString text = in.string(1);
        try {
            return lua.compile(text, in.count() >= 4 ? in.get(4) : lua.globals);
        } catch (LuaError e) {
            return LuaValue.varargsOf(LuaValue.NIL, caught(e).value());
        }
    }

    private static Varargs select(Arguments in) {
        int count = in.count() - 1;
        if (in.get(1).raweq(LuaValue.valueOf("#"))) {
            return LuaValue.valueOf(count);
        }
        long index = in.integer(1);
        long first = index < 0 ? count + index + 1 : Math.min(index, count + 1L);
        in.require(first >= 1, 1, "index out of range");
        return in.values().subargs((int) first + 1);
    }

    private Varargs toNumber(Arguments in) {
        lua.budget.scan(in.any(1));
        if (in.get(2).isnil()) {
            return in.get(1).tonumber();
        }
        long base = in.integer(2);
        in.require(base >= 2 && base <= 36, 2, "base out of range");
        return in.typed(1, LuaValue.TSTRING).checkstring().tonumber((int) base);
    }

    private static LuaValue metatable(LuaValue value) {
        LuaValue metatable = value.getmetatable();
        return metatable == null
                ? LuaValue.NIL
                : metatable.rawget(LuaValue.METATABLE).optvalue(metatable);
    }

    private static Varargs setMetatable(Arguments in) {
        if (!in.table(1).metatag(LuaValue.METATABLE).isnil()) {
            throw new ScriptError("cannot change a protected metatable");
        }
        return in.get(1).setmetatable(in.any(2).isnil() ? null : in.table(2));
    }
}

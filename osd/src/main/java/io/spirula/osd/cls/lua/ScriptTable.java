package io.spirula.osd.cls.lua;

import org.jspecify.annotations.Nullable;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** A table that charges the script for each new entry. It is never weak. */
final class ScriptTable extends LuaTable {
    private static final int ENTRY_BYTES = 64;

    private final ScriptBudget budget;
    private final int serial;

    ScriptTable(ScriptBudget budget, int serial) {
        this.budget = budget;
        this.serial = serial;
    }

    @Override
    public LuaValue rawget(LuaValue key) {
        budget.step(1); // One instruction may follow a chain of 100 metatables.
        budget.scan(key);
        return super.rawget(key);
    }

    @Override
    public void rawset(int key, LuaValue value) {
        rawset(valueOf(key), value);
    }

    @Override
    public void rawset(LuaValue key, LuaValue value) {
        if (!key.isvalidkey()) {
            throw new ScriptError("table index is nil or NaN");
        }
        if (rawget(key).isnil() && !value.isnil()) {
            budget.allocate(ENTRY_BYTES);
        }
        super.rawset(key, value);
    }

    /** Hides {@code __mode} from LuaJ: the entries of a weak table would depend on the garbage collector. */
    @Override
    public LuaValue setmetatable(@Nullable LuaValue metatable) {
        if (metatable == null || metatable.rawget(MODE).isnil()) {
            return super.setmetatable(metatable);
        }
        LuaValue mode = metatable.rawget(MODE);
        metatable.rawset(MODE, NIL);
        super.setmetatable(metatable);
        metatable.rawset(MODE, mode);
        return this;
    }

    /** Accepts only functions: a table that is its own {@code __call} would recurse without an instruction. */
    @Override
    protected LuaValue callmt() {
        return super.callmt().checkfunction();
    }

    /** Keeps a tail call of this table from growing the thread's stack. */
    @Override
    public Varargs onInvoke(Varargs arguments) {
        return callmt().onInvoke(varargsOf(this, arguments));
    }

    @Override
    public int hashCode() {
        return serial;
    }
}

package io.spirula.osd.cls.lua;

import io.spirula.common.encoding.Bytes;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** The arguments of a library function, counted from 1. An argument of the wrong type raises a ScriptError. */
record Arguments(String function, Varargs values, ScriptBudget budget) {
    int count() {
        return values.narg();
    }

    /** Returns an argument, or nil if it is missing. */
    LuaValue get(int index) {
        return values.arg(index);
    }

    LuaValue any(int index) {
        require(index <= count(), index, "value expected");
        return get(index);
    }

    LuaValue typed(int index, int type) {
        if (get(index).type() != type) {
            throw expected(index, LuaValue.TYPE_NAMES[type]);
        }
        return get(index);
    }

    LuaValue table(int index) {
        return typed(index, LuaValue.TTABLE);
    }

    Bufferlist bufferlist(int index) {
        if (get(index) instanceof Bufferlist bufferlist) {
            return bufferlist;
        }
        throw expected(index, "bufferlist");
    }

    /** Returns a string, or a number's text. */
    LuaString string(int index) {
        if (!get(index).isstring()) {
            throw expected(index, "string");
        }
        return Text.string(get(index), budget);
    }

    Bytes bytes(int index) {
        return Text.bytes(string(index));
    }

    /** Returns a number, or the number that a string spells. */
    double number(int index) {
        budget.scan(get(index));
        LuaValue number = get(index).tonumber();
        if (number.isnil()) {
            throw expected(index, "number");
        }
        return number.todouble();
    }

    long integer(int index) {
        double number = number(index);
        require(NumberText.isInteger(number), index, "number has no integer representation");
        return (long) number;
    }

    long integer(int index, long fallback) {
        return get(index).isnil() ? fallback : integer(index);
    }

    void require(boolean holds, int index, String otherwise) {
        if (!holds) {
            throw bad(index, otherwise);
        }
    }

    private ScriptError expected(int index, String type) {
        return bad(
                index,
                type + " expected, got "
                        + (index > count() ? "no value" : get(index).typename()));
    }

    private ScriptError bad(int index, String why) {
        return new ScriptError("bad argument #" + index + " to '" + function + "' (" + why + ")");
    }
}

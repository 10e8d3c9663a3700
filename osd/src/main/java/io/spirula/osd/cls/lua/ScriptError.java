package io.spirula.osd.cls.lua;

import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaValue;

/** An error that a script may catch with {@code pcall}. */
final class ScriptError extends LuaError {
    private static final long serialVersionUID = 1;

    private final transient LuaValue value;
    private final int errno;

    ScriptError(String message) {
        this(LuaValue.valueOf(message), 0);
    }

    ScriptError(LuaValue value, int errno) {
        super("script error");
        this.value = value;
        this.errno = errno;
        traceback = ""; // keeps LuaJ from composing a message
    }

    /** Converts an error that LuaJ has raised, such as for a call of nil. */
    static ScriptError of(LuaError error) {
        return error instanceof ScriptError own
                ? own
                : new ScriptError(String.valueOf(error.getMessage()).strip());
    }

    /** Returns what the script passed to {@code error}, or the message. */
    LuaValue value() {
        return value;
    }

    /** Returns the positive error number of the access to the object that failed, or 0 for other errors. */
    int errno() {
        return errno;
    }
}

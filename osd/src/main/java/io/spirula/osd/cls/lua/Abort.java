package io.spirula.osd.cls.lua;

/**
 * Carries an exception past a script, which must not handle it. This is an Error because LuaJ turns every Exception
 * into an error that {@code pcall} catches.
 */
final class Abort extends Error {
    private static final long serialVersionUID = 1;

    private final RuntimeException reason;

    Abort(RuntimeException reason) {
        super(null, null, false, false);
        this.reason = reason;
    }

    /** Returns the exception with which the class method ends. */
    RuntimeException reason() {
        return reason;
    }
}

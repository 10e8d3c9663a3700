package io.spirula.common.auth.caps;

import org.jspecify.annotations.Nullable;

/** Permissions at monitors and managers: reading, writing, executing, or everything. Ceph: mon_rwxa_t, mgr_rwxa_t. */
record RwxPermissions(boolean read, boolean write, boolean execute, boolean any) {
    static final RwxPermissions NONE = new RwxPermissions(false, false, false, false);
    static final RwxPermissions ALL = new RwxPermissions(true, true, true, false);
    static final RwxPermissions ANY = new RwxPermissions(true, true, true, true);

    /** Returns the permissions for a text of the letters r, w and x. */
    static RwxPermissions of(String letters) {
        return new RwxPermissions(
                letters.indexOf('r') >= 0, letters.indexOf('w') >= 0, letters.indexOf('x') >= 0, false);
    }

    /** Parses {@code *}, {@code all}, or letters in the order rwx. Returns null if there is none. */
    static @Nullable RwxPermissions read(CapsScanner in) {
        if (in.literal("*") || in.literal("all")) {
            return ANY;
        }
        RwxPermissions letters = new RwxPermissions(in.literal("r"), in.literal("w"), in.literal("x"), false);
        return letters.equals(NONE) ? null : letters;
    }

    RwxPermissions with(RwxPermissions more) {
        return new RwxPermissions(read || more.read, write || more.write, execute || more.execute, any || more.any);
    }

    boolean covers(RwxPermissions wanted) {
        return (read || !wanted.read) && (write || !wanted.write) && (execute || !wanted.execute);
    }

    @Override
    public String toString() {
        return any ? "*" : (read ? "r" : "") + (write ? "w" : "") + (execute ? "x" : "");
    }
}

package io.spirula.common.message.cephfs;

/** The bits of a capability on an inode. Ceph: CEPH_CAP_*. */
public final class CapBits {
    public static final int PIN = 1;
    public static final int AUTH_SHARED = 1 << 2;
    public static final int AUTH_EXCL = 1 << 3;
    public static final int LINK_SHARED = 1 << 4;
    public static final int LINK_EXCL = 1 << 5;
    public static final int XATTR_SHARED = 1 << 6;
    public static final int XATTR_EXCL = 1 << 7;
    public static final int FILE_SHARED = 1 << 8;
    public static final int FILE_EXCL = 1 << 9;
    public static final int FILE_CACHE = 1 << 10;
    public static final int FILE_READ = 1 << 11;
    public static final int FILE_WRITE = 1 << 12;
    public static final int FILE_BUFFER = 1 << 13;

    /**
     * The capability Fa, which is never issued. In the mask of a request, it asks for recursive statistics. Ceph:
     * CEPH_STAT_RSTAT.
     */
    public static final int FILE_EXTEND = 1 << 14;

    public static final int FILE_LAZY = 1 << 15;

    public static final int ANY_SHARED = AUTH_SHARED | LINK_SHARED | XATTR_SHARED | FILE_SHARED;
    public static final int ANY_EXCL = AUTH_EXCL | LINK_EXCL | XATTR_EXCL | FILE_EXCL;
    public static final int ANY_FILE_WRITE = FILE_WRITE | FILE_BUFFER | FILE_EXCL;
    public static final int ANY_WRITE = ANY_EXCL | ANY_FILE_WRITE;
    public static final int ANY_FILE = 0xff00;

    private CapBits() {}

    /** Returns capabilities in Ceph's notation, such as {@code pAsLsXsFscr}. */
    public static String text(int caps) {
        StringBuilder text = new StringBuilder((caps & PIN) != 0 ? "p" : "");
        group(text, 'A', caps >> 2 & 3);
        group(text, 'L', caps >> 4 & 3);
        group(text, 'X', caps >> 6 & 3);
        group(text, 'F', caps >> 8 & 0xff);
        return text.isEmpty() ? "-" : text.toString();
    }

    private static void group(StringBuilder text, char letter, int bits) {
        if (bits != 0) {
            text.append(letter);
        }
        for (int i = 0; i < 8; i++) {
            if ((bits & 1 << i) != 0) {
                text.append("sxcrwbal".charAt(i));
            }
        }
    }
}

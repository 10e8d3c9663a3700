package io.spirula.mds.caps;

import static io.spirula.common.message.cephfs.CapBits.*;

import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.mds.state.Cap;
import io.spirula.mds.state.Inode;

/**
 * Decides which capabilities may coexist, and which ones a client's open files call for.
 *
 * <p>Every writer gets {@code As}, without which libcephfs does not write. A client never has {@code Fc} and {@code Fw}
 * without {@code Fb}, because libcephfs would write to the OSDs and then read old data from its cache. {@code Lx} and
 * {@code Xx} are never issued.
 */
public final class CapCompatibilityRules {
    /** The cap bits of a writer that is the only client with the file open. Ceph: the loner. */
    static final int SOLE_WRITER = FILE_SHARED | FILE_EXCL | FILE_CACHE | FILE_READ | FILE_WRITE | FILE_BUFFER;

    /** The cap bits of a reader of a file that no client writes. */
    static final int READER = FILE_SHARED | FILE_CACHE | FILE_READ;

    private CapCompatibilityRules() {}

    /** Returns the cap bits that no other client may hold while one holds {@code bits}. The relation is symmetric. */
    public static int conflicts(int bits) {
        int others = 0;
        others |= (bits & AUTH_SHARED) != 0 ? AUTH_EXCL : 0;
        others |= (bits & AUTH_EXCL) != 0 ? AUTH_SHARED | AUTH_EXCL : 0;
        others |= (bits & (FILE_SHARED | FILE_CACHE)) != 0 ? ANY_FILE_WRITE : 0;
        others |= (bits & FILE_READ) != 0 ? FILE_EXCL | FILE_BUFFER : 0;
        others |= (bits & FILE_WRITE) != 0 ? FILE_SHARED | FILE_CACHE | FILE_EXCL | FILE_BUFFER : 0;
        others |= (bits & (FILE_EXCL | FILE_BUFFER)) != 0 ? SOLE_WRITER : 0;
        return others;
    }

    /**
     * Returns whether a client with these bits would read its own old data. Without Fb, libcephfs writes to the OSDs
     * and leaves its cache as it is. Ceph's file lock has no state with Fc and Fw but without Fb.
     */
    static boolean writesPastCache(int bits) {
        return (bits & (FILE_CACHE | FILE_WRITE | FILE_BUFFER)) == (FILE_CACHE | FILE_WRITE);
    }

    /** Returns the cap bits that a client wants for an open file. Ceph: ceph_caps_for_mode. */
    public static int wantedFor(RequestArgs.Open open) {
        int writer = FILE_EXCL | FILE_WRITE | FILE_BUFFER | AUTH_SHARED | AUTH_EXCL | XATTR_SHARED | XATTR_EXCL;
        return PIN
                | (open.reads() ? READER : 0)
                | (open.writes() ? writer : 0)
                | (open.has(RequestArgs.Open.LAZY) ? FILE_LAZY : 0);
    }

    /**
     * Returns the cap bits that a client's open files entitle it to, even if other clients must lose caps for them.
     * These bits never conflict between two clients.
     *
     * @param others the {@link #use} of the other clients
     */
    static int due(Cap cap, int others) {
        int own = use(cap);
        if (own == 0) {
            return 0;
        }

        int lazy = cap.wanted() & FILE_LAZY;
        if (((own | others) & FILE_WRITE) == 0) {
            return READER | lazy;
        }
        // libcephfs writes only while it knows the mode, from which a write clears the bits setuid and setgid.
        int mode = (own & FILE_WRITE) != 0 ? AUTH_SHARED : 0;
        return (others == 0 ? SOLE_WRITER : own) | mode | lazy;
    }

    /** Returns whether several clients use a file, and at least one of them writes it. */
    static boolean isSharedWithWriter(Inode file) {
        return file.caps().stream().filter(cap -> use(cap) != 0).count() > 1
                && file.caps().stream().anyMatch(cap -> (use(cap) & FILE_WRITE) != 0);
    }

    /** Returns how a client uses a file: Fr if it has the file open for reading, and Fw if for writing. */
    static int use(Cap cap) {
        return cap.inode.attributes().isFile()
                ? cap.wanted() & (cap.isWritable() ? FILE_READ | FILE_WRITE : FILE_READ)
                : 0;
    }
}

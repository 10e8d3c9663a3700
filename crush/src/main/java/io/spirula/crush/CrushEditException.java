package io.spirula.crush;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when an edit of a CRUSH map is refused. The errno is the one that Ceph's CrushWrapper returns in the same
 * case. The editor may have applied a part of the edit, so discard it; the map that it was created from is unchanged.
 */
public final class CrushEditException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Errno errno;

    public CrushEditException(Errno errno, String message) {
        super(message);
        this.errno = errno;
    }

    public Errno errno() {
        return errno;
    }

    /** The errnos of failed CRUSH edits, with Linux's numbers and glibc's messages. */
    public enum Errno {
        ENOENT(2, "No such file or directory"),
        ECHILD(10, "No child processes"),
        EBUSY(16, "Device or resource busy"),
        EEXIST(17, "File exists"),
        ENOTDIR(20, "Not a directory"),
        EINVAL(22, "Invalid argument"),
        ERANGE(34, "Numerical result out of range"),
        ENOTEMPTY(39, "Directory not empty"),
        ELOOP(40, "Too many levels of symbolic links"),
        EOVERFLOW(75, "Value too large for defined data type"),
        EALREADY(114, "Operation already in progress");

        private final int number;
        private final String text;

        Errno(int number, String text) {
            this.number = number;
            this.text = text;
        }

        /** Throws a {@link CrushEditException} with this errno if the condition is true. */
        void refuseIf(boolean condition, String message) {
            if (condition) {
                throw new CrushEditException(this, message);
            }
        }

        /** Returns {@code result}, or throws a {@link CrushEditException} with this errno if it is null. */
        <T> T require(@Nullable T result, String message) {
            if (result == null) {
                throw new CrushEditException(this, message);
            }
            return result;
        }

        /** Returns the errno as a positive number. */
        public int number() {
            return number;
        }

        /** Returns the errno as Ceph prints it: {@code (2) No such file or directory}. */
        public String text() {
            return "(" + number + ") " + text;
        }
    }
}

package io.spirula.common.types;

import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Linux's error numbers, which Ceph uses in replies, with the texts of strerror(3). The constants are positive; results
 * contain negative ones.
 */
public final class Errno {
    public static final int EPERM = 1;
    public static final int ENOENT = 2;
    public static final int EINTR = 4;
    public static final int EIO = 5;
    public static final int ENXIO = 6;
    public static final int E2BIG = 7;
    public static final int ENOEXEC = 8;
    public static final int EBADF = 9;
    public static final int ECHILD = 10;
    public static final int EAGAIN = 11;
    public static final int ENOMEM = 12;
    public static final int EACCES = 13;
    public static final int EBUSY = 16;
    public static final int EEXIST = 17;
    public static final int EXDEV = 18;
    public static final int ENODEV = 19;
    public static final int ENOTDIR = 20;
    public static final int EISDIR = 21;
    public static final int EINVAL = 22;
    public static final int EFBIG = 27;
    public static final int ENOSPC = 28;
    public static final int EROFS = 30;
    public static final int EMLINK = 31;
    public static final int EPIPE = 32;
    public static final int EDOM = 33;
    public static final int ERANGE = 34;
    public static final int ENAMETOOLONG = 36;
    public static final int ENOSYS = 38;
    public static final int ENOTEMPTY = 39;
    public static final int ELOOP = 40;
    public static final int ENOMSG = 42;
    public static final int ENODATA = 61;
    public static final int ENOLINK = 67;
    public static final int EBADMSG = 74;
    public static final int EOVERFLOW = 75;
    public static final int EILSEQ = 84;
    /** The error for a write whose snap context is older than the object's newest snapshot. Ceph: EOLDSNAPC. */
    public static final int ERESTART = 85;

    public static final int EMSGSIZE = 90;
    public static final int EOPNOTSUPP = 95;
    public static final int ENOTCONN = 107;
    /** The error for a blocklisted client. Ceph: EBLOCKLISTED. */
    public static final int ESHUTDOWN = 108;

    public static final int ETIMEDOUT = 110;
    public static final int ECONNREFUSED = 111;
    public static final int EALREADY = 114;
    public static final int EINPROGRESS = 115;
    public static final int ESTALE = 116;
    public static final int EDQUOT = 122;
    public static final int ECANCELED = 125;
    /**
     * The highest error number. A failed cmpext operation returns the negated sum of this number and the offset of the
     * first mismatch.
     */
    public static final int MAX_ERRNO = 4095;

    private record ErrnoDescription(int number, String name, String text) {}

    private static final Map<Integer, ErrnoDescription> NAMED = Stream.of(
                    new ErrnoDescription(EPERM, "EPERM", "Operation not permitted"),
                    new ErrnoDescription(ENOENT, "ENOENT", "No such file or directory"),
                    new ErrnoDescription(EINTR, "EINTR", "Interrupted system call"),
                    new ErrnoDescription(EIO, "EIO", "Input/output error"),
                    new ErrnoDescription(ENXIO, "ENXIO", "No such device or address"),
                    new ErrnoDescription(E2BIG, "E2BIG", "Argument list too long"),
                    new ErrnoDescription(ENOEXEC, "ENOEXEC", "Exec format error"),
                    new ErrnoDescription(EBADF, "EBADF", "Bad file descriptor"),
                    new ErrnoDescription(ECHILD, "ECHILD", "No child processes"),
                    new ErrnoDescription(EAGAIN, "EAGAIN", "Resource temporarily unavailable"),
                    new ErrnoDescription(ENOMEM, "ENOMEM", "Cannot allocate memory"),
                    new ErrnoDescription(EACCES, "EACCES", "Permission denied"),
                    new ErrnoDescription(EBUSY, "EBUSY", "Device or resource busy"),
                    new ErrnoDescription(EEXIST, "EEXIST", "File exists"),
                    new ErrnoDescription(EXDEV, "EXDEV", "Invalid cross-device link"),
                    new ErrnoDescription(ENODEV, "ENODEV", "No such device"),
                    new ErrnoDescription(ENOTDIR, "ENOTDIR", "Not a directory"),
                    new ErrnoDescription(EISDIR, "EISDIR", "Is a directory"),
                    new ErrnoDescription(EINVAL, "EINVAL", "Invalid argument"),
                    new ErrnoDescription(EFBIG, "EFBIG", "File too large"),
                    new ErrnoDescription(ENOSPC, "ENOSPC", "No space left on device"),
                    new ErrnoDescription(EROFS, "EROFS", "Read-only file system"),
                    new ErrnoDescription(EMLINK, "EMLINK", "Too many links"),
                    new ErrnoDescription(EPIPE, "EPIPE", "Broken pipe"),
                    new ErrnoDescription(EDOM, "EDOM", "Numerical argument out of domain"),
                    new ErrnoDescription(ERANGE, "ERANGE", "Numerical result out of range"),
                    new ErrnoDescription(ENAMETOOLONG, "ENAMETOOLONG", "File name too long"),
                    new ErrnoDescription(ENOSYS, "ENOSYS", "Function not implemented"),
                    new ErrnoDescription(ENOTEMPTY, "ENOTEMPTY", "Directory not empty"),
                    new ErrnoDescription(ELOOP, "ELOOP", "Too many levels of symbolic links"),
                    new ErrnoDescription(ENOMSG, "ENOMSG", "No message of desired type"),
                    new ErrnoDescription(ENODATA, "ENODATA", "No data available"),
                    new ErrnoDescription(ENOLINK, "ENOLINK", "Link has been severed"),
                    new ErrnoDescription(EBADMSG, "EBADMSG", "Bad message"),
                    new ErrnoDescription(EOVERFLOW, "EOVERFLOW", "Value too large for defined data type"),
                    new ErrnoDescription(EILSEQ, "EILSEQ", "Invalid or incomplete multibyte or wide character"),
                    new ErrnoDescription(EMSGSIZE, "EMSGSIZE", "Message too long"),
                    new ErrnoDescription(EOPNOTSUPP, "ENOTSUP", "Operation not supported"),
                    new ErrnoDescription(ENOTCONN, "ENOTCONN", "Transport endpoint is not connected"),
                    new ErrnoDescription(ESHUTDOWN, "ESHUTDOWN", "Cannot send after transport endpoint shutdown"),
                    new ErrnoDescription(ETIMEDOUT, "ETIMEDOUT", "Connection timed out"),
                    new ErrnoDescription(ECONNREFUSED, "ECONNREFUSED", "Connection refused"),
                    new ErrnoDescription(EALREADY, "EALREADY", "Operation already in progress"),
                    new ErrnoDescription(EINPROGRESS, "EINPROGRESS", "Operation now in progress"),
                    new ErrnoDescription(ESTALE, "ESTALE", "Stale file handle"),
                    new ErrnoDescription(EDQUOT, "EDQUOT", "Disk quota exceeded"),
                    new ErrnoDescription(ECANCELED, "ECANCELED", "Operation canceled"))
            .collect(Collectors.toUnmodifiableMap(ErrnoDescription::number, Function.identity()));

    private Errno() {}

    /** Returns the symbolic name of an error: {@code ENOENT} for 2, or {@code E200} if there is none. */
    public static String nameOf(int number) {
        ErrnoDescription named = NAMED.get(number);
        return named == null ? "E" + number : named.name;
    }

    /** Returns the text of an error, as strerror(3) does. */
    public static String textOf(int number) {
        ErrnoDescription named = NAMED.get(number);
        return named == null ? "Unknown error " + number : named.text;
    }
}

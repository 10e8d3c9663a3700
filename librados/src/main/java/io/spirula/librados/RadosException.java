package io.spirula.librados;

import static java.util.Objects.requireNonNull;

import io.spirula.common.env.Futures;
import io.spirula.common.monclient.MonClientException;
import io.spirula.common.types.Errno;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The failure of a call that the cluster refused or that did not end in time, with the error number that librados
 * returns for it. The common error numbers have subclasses, and every exception with such a number is of that subclass.
 *
 * <pre>{@code
 * try {
 *     io.create(name, true);
 * } catch (RadosException.AlreadyExists e) {
 *     // Another client was faster.
 * }
 * }</pre>
 */
public sealed class RadosException extends RuntimeException {
    /** The positive error number. */
    private final int errno;
    /** The part of the message that names the call. */
    private final String detail;
    /** Whether the call may have changed something. */
    private boolean mayHaveWritten;

    /** An object, a pool, a snapshot or a user does not exist (ENOENT). */
    public static final class NotFound extends RadosException {
        private NotFound(int errno, String what, @Nullable Throwable cause) {
            super(errno, what, cause);
        }
    }

    /** Something that the call was to create exists already (EEXIST). */
    public static final class AlreadyExists extends RadosException {
        private AlreadyExists(int errno, String what, @Nullable Throwable cause) {
            super(errno, what, cause);
        }
    }

    /** The client's key is wrong, or its capabilities or the cluster's settings forbid the call (EACCES, EPERM). */
    public static final class PermissionDenied extends RadosException {
        private PermissionDenied(int errno, String what, @Nullable Throwable cause) {
            super(errno, what, cause);
        }
    }

    /**
     * The pool has reached its quota (EDQUOT), or its OSDs are full (ENOSPC). Writes wait for space instead, unless
     * they come from {@link IoCtx#withFullTry}.
     */
    public static final class QuotaExceeded extends RadosException {
        private QuotaExceeded(int errno, String what, @Nullable Throwable cause) {
            super(errno, what, cause);
        }
    }

    /** Another client holds a lock or uses the object (EBUSY). The same call may succeed later. */
    public static final class Busy extends RadosException {
        private Busy(int errno, String what, @Nullable Throwable cause) {
            super(errno, what, cause);
        }
    }

    /** The call did not end within its timeout (ETIMEDOUT). The message says what it waited for. */
    public static final class TimedOut extends RadosException {
        private TimedOut(int errno, String what, @Nullable Throwable cause) {
            super(errno, what, cause);
        }
    }

    /**
     * The cluster has put this client on its blocklist (ESHUTDOWN), usually to take over one of its locks. The OSDs
     * refuse all its operations, so close it and connect again. A closed client has the same error number, but not this
     * class.
     */
    public static final class Blocklisted extends RadosException {
        private Blocklisted(String what, @Nullable Throwable cause) {
            super(Errno.ESHUTDOWN, "This client is blocklisted, and must connect again", what, cause);
        }
    }

    private RadosException(int errno, String what, @Nullable Throwable cause) {
        this(errno, Errno.textOf(errno), what, cause);
    }

    private RadosException(int errno, String text, String what, @Nullable Throwable cause) {
        super(Errno.nameOf(errno) + ": " + text + (what.isEmpty() ? "" : ": " + what), cause);
        this.errno = errno;
        detail = what;
    }

    /**
     * {@return an exception of the class that belongs to an error number}
     *
     * @param errno a positive error number, as in {@link Errno}
     * @param what the end of the message, which says what has failed
     */
    public static RadosException of(int errno, String what) {
        return of(errno, what, null);
    }

    /**
     * {@return an exception with a cause, of the class that belongs to an error number}
     *
     * @param errno a positive error number, as in {@link Errno}
     * @param what the end of the message, which says what has failed
     * @param cause the cause, or null
     */
    public static RadosException of(int errno, String what, @Nullable Throwable cause) {
        return switch (errno) {
            case Errno.ENOENT -> new NotFound(errno, what, cause);
            case Errno.EEXIST -> new AlreadyExists(errno, what, cause);
            case Errno.EPERM, Errno.EACCES -> new PermissionDenied(errno, what, cause);
            case Errno.EDQUOT, Errno.ENOSPC -> new QuotaExceeded(errno, what, cause);
            case Errno.EBUSY -> new Busy(errno, what, cause);
            case Errno.ETIMEDOUT -> new TimedOut(errno, what, cause);
            default ->
                errno == Errno.ESHUTDOWN && cause instanceof Blocklisted
                        ? new Blocklisted(what, cause)
                        : new RadosException(errno, what, cause);
        };
    }

    /**
     * Returns the error of a failed future. Futures that depend on a call's future wrap its RadosException.
     *
     * @param failure what a future has thrown or passed to a callback
     * @return the RadosException in it; ECANCELED after {@code cancel} and ETIMEDOUT after {@code orTimeout}, each with
     *     its {@link #mayHaveWritten}; any other exception becomes an EIO
     */
    public static RadosException of(Throwable failure) {
        Throwable cause = Futures.cause(failure);
        return switch (cause) {
            case RadosException e -> e;
            case MonClientException e ->
                of(e.errno(), message(e), e).written(e.errno() == Errno.ETIMEDOUT || e.errno() == Errno.ESHUTDOWN);
            case CancellationException e when e.getCause() != null -> of(requireNonNull(e.getCause()));
            case CancellationException e -> of(Errno.ECANCELED, message(e), e).written(true);
            case TimeoutException e when e.getCause() instanceof RadosException outcome -> outcome;
            case TimeoutException e -> of(Errno.ETIMEDOUT, message(e), e).written(true);
            default -> of(Errno.EIO, cause.toString(), cause).written(true);
        };
    }

    /** Returns the exception for an error with which an OSD has answered. */
    static RadosException ofOsd(int errno, String what) {
        return errno == Errno.ESHUTDOWN ? new Blocklisted(what, null) : of(errno, what);
    }

    private static String message(Throwable e) {
        return Objects.requireNonNullElse(e.getMessage(), "");
    }

    /** Copies this exception, so that another thread can throw it with its own stack trace. */
    RadosException copy() {
        return of(errno, detail, this).written(mayHaveWritten);
    }

    /** Sets {@link #mayHaveWritten} of an exception that no other thread has seen yet. */
    RadosException written(boolean isPossible) {
        mayHaveWritten = isPossible;
        return this;
    }

    /**
     * Returns whether the failed call may have changed something, or still may. That is so if a write was sent and got
     * no reply, if it was sent twice and only the second attempt was refused, if a request to the monitors got no
     * reply, and if a call with several steps failed after its first change.
     *
     * @return false if the call has certainly changed nothing, so that even an append can be repeated
     */
    public boolean mayHaveWritten() {
        return mayHaveWritten;
    }

    /** {@return the error number, which is positive as in errno.h: 2 for ENOENT} */
    public int errno() {
        return errno;
    }

    /** {@return the part of the message after the error's name and text} */
    public String detail() {
        return detail;
    }

    /**
     * {@return whether this exception has an error number}
     *
     * @param expected a constant of {@link Errno}
     */
    public boolean is(int expected) {
        return errno == expected;
    }
}

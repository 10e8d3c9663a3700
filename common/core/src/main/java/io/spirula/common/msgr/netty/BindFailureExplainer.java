package io.spirula.common.msgr.netty;

import io.netty.channel.unix.Errors;
import io.spirula.common.msgr.LocalAddresses;
import java.net.BindException;
import java.net.InetSocketAddress;

/** Explains why a server socket cannot listen on an address. */
public final class BindFailureExplainer {
    private static final int EADDRINUSE = 98;

    private BindFailureExplainer() {}

    /**
     * Returns whether binding failed because another process listens on the port. The text of the exception cannot be
     * used, because its language depends on the system.
     */
    static boolean isInUse(InetSocketAddress address, Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof Errors.NativeIoException e) {
                return e.expectedErr() == -EADDRINUSE;
            }
            if (cause instanceof BindException) {
                return LocalAddresses.contains(address.getAddress());
            }
        }
        return false;
    }

    /** Returns the reason for a failed bind as a message for the user, with a hint if the port is in use. */
    public static String reason(InetSocketAddress address, Throwable cause) {
        return systemMessage(cause)
                + (isInUse(address, cause) ? ": stop what runs there or configure another address" : "");
    }

    /** Returns the words of the operating system for a failure to bind. */
    public static String systemMessage(Throwable cause) {
        return String.valueOf(cause.getMessage()).replaceFirst("^bind\\(\\.\\.\\) failed with error\\(-\\d+\\): ", "");
    }
}

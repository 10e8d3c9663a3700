package io.spirula.common.msgr;

import io.spirula.common.auth.AuthException;
import org.jspecify.annotations.Nullable;

/**
 * The reason why a TCP connection to a peer failed.
 *
 * @param reason a description in one line
 * @param refusal the peer's refusal of this process's name or key; only for {@link Kind#NOT_AUTHENTICATED}
 */
public record ConnectionFailure(
        Kind kind, String reason, @Nullable AuthException refusal) {
    /** The kinds of connection failures. */
    public enum Kind {
        /** No connection could be established: no process listens there, or no packet comes back. */
        UNREACHABLE,
        /** The peer answers with the banner of msgr1, which is not supported. */
        SPEAKS_MSGR1,
        /** The peer refused this process's name or key, or this process has no key. */
        NOT_AUTHENTICATED,
        /** The peer closed the connection, did not answer, or violated the protocol. */
        BROKEN
    }
}

package io.spirula.common.auth;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.EntityType;
import java.util.List;

/** Authenticates this process on the connections that it opens. Ceph: AuthClient. */
public interface AuthClient {
    /**
     * Starts the authentication of a connection.
     *
     * @throws AuthException if this process has no credentials, for example no ticket for that service yet
     */
    ClientAuthHandshake begin(EntityType peerType);

    /**
     * The authentication of one connection. Every method may throw {@link AuthException} or MalformedInput, which
     * closes the connection.
     */
    interface ClientAuthHandshake {
        /** Returns the first AUTH_REQUEST. Ceph: get_auth_request. */
        Request request();

        /**
         * Returns the response to an AUTH_REPLY_MORE, by which the server asks for more data. Ceph:
         * handle_auth_reply_more.
         */
        Bytes replyMore(Bytes payload);

        /** Handles the server's AUTH_DONE, which accepts this client. Ceph: handle_auth_done. */
        SessionSecrets done(long globalId, ConnectionMode mode, Bytes payload);

        /**
         * Handles the server's refusal of the authentication method or of this client's credentials. Returns the next
         * AUTH_REQUEST. Ceph: handle_auth_bad_method.
         */
        Request badMethod(int method, int result, List<Integer> allowedMethods, List<Integer> allowedModes);
    }

    /**
     * The contents of an AUTH_REQUEST.
     *
     * @param preferredModes the acceptable connection modes, the preferred one first
     */
    record Request(AuthMethod method, List<ConnectionMode> preferredModes, Bytes payload) {}

    /**
     * The secrets that both peers share after authentication.
     *
     * @param sessionKey the key that signs the handshake; empty for the method {@code none}
     * @param connectionSecret the keys of the secure mode; empty for other modes
     */
    record SessionSecrets(Bytes sessionKey, Bytes connectionSecret) {
        public static final SessionSecrets NOTHING = new SessionSecrets(Bytes.EMPTY, Bytes.EMPTY);
    }
}

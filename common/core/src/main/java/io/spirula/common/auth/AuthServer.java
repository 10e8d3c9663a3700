package io.spirula.common.auth;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.EntityType;

/** Authenticates the peers of accepted connections. Ceph: AuthServer. */
public interface AuthServer {
    /** Returns the authentication methods and connection modes that peers may use. */
    AuthSettings settings();

    /** Starts the authentication of a connection. */
    ServerAuthHandshake begin(EntityType peerType);

    /** The authentication of one connection. If a method throws MalformedInput, the peer is refused. */
    interface ServerAuthHandshake {
        /**
         * Handles the peer's AUTH_REQUEST. The messenger has already checked that the authentication method and the
         * connection mode are allowed.
         */
        Reply request(AuthMethod method, ConnectionMode mode, Bytes payload);

        /** Handles the peer's AUTH_REQUEST_MORE, its response to a {@link Reply.NeedsMoreData}. */
        Reply more(Bytes payload);
    }

    /** The server's reply to an authentication request: a challenge, success or denial. */
    sealed interface Reply {
        /** Asks the peer for more authentication data, such as the response to a challenge (AUTH_REPLY_MORE). */
        record NeedsMoreData(Bytes payload) implements Reply {}

        record Done(AuthenticatedPeer peer, Bytes payload, AuthClient.SessionSecrets secrets) implements Reply {}

        /**
         * Denies the peer's authentication.
         *
         * @param errno the positive errno; sent as the result of AUTH_BAD_METHOD
         */
        record Denied(int errno, String reason) implements Reply {}
    }
}

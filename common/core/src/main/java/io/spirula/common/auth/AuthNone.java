package io.spirula.common.auth;

import io.spirula.common.auth.AuthClient.Request;
import io.spirula.common.auth.AuthClient.SessionSecrets;
import io.spirula.common.auth.AuthServer.Reply;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Errno;
import java.util.List;

/**
 * Authentication by the method {@code none}: the client states its name without any proof. Ceph: AuthNoneAuthorizer.
 */
record AuthNone(EntityName name, long globalId, List<ConnectionMode> modes) implements AuthClient.ClientAuthHandshake {

    /** Accepts the authorizer of the authentication method {@code none}, without verifying the client's identity. */
    static Reply accept(Bytes authorizer) {
        Decoder in = new Decoder(authorizer);
        in.u8();
        EntityName name = in.get(EntityName.CODEC);
        return new Reply.Done(
                new AuthenticatedPeer(name, in.u64(), AuthCaps.ALLOW_ALL), Bytes.EMPTY, SessionSecrets.NOTHING);
    }

    @Override
    public Request request() {
        Bytes authorizer = new Encoder()
                .u8(Cephx.MODE_AUTHORIZER)
                .put(EntityName.CODEC, name)
                .u64(globalId)
                .toBytes();
        return new Request(AuthMethod.NONE, modes, authorizer);
    }

    @Override
    public Bytes replyMore(Bytes payload) {
        throw new AuthException(Errno.EACCES, "the server sent an unexpected AUTH_REPLY_MORE");
    }

    @Override
    public SessionSecrets done(long id, ConnectionMode mode, Bytes payload) {
        return SessionSecrets.NOTHING;
    }

    @Override
    public Request badMethod(int method, int result, List<Integer> allowedMethods, List<Integer> allowedModes) {
        throw new AuthException(
                Errno.EACCES,
                "the service does not accept auth none (it allows methods " + allowedMethods + ", modes " + allowedModes
                        + ")");
    }
}

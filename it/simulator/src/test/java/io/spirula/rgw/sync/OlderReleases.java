package io.spirula.rgw.sync;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.util.concurrent.CompletableFuture;

/** Makes a zone look like one of an older release. Release 0.1 differs from 0.2 only by its lack of the key calls. */
public final class OlderReleases {
    private static final String SECRET = "secret";

    private OlderReleases() {}

    /** Returns the transport of a zone that makes no key calls. */
    public static ZoneTransport withoutKeyCalls(ZoneTransport transport) {
        return answeringKeyCalls(transport, "no keys");
    }

    /** Returns a transport that leads to a zone of release 0.1. */
    public static ZoneTransport toRelease01(ZoneTransport transport) {
        return answeringKeyCalls(transport, "this gateway does not know the call 'keys': upgrade it");
    }

    private static ZoneTransport answeringKeyCalls(ZoneTransport transport, String error) {
        return (endpoint, authorization, body, timeout) -> {
            RpcEnvelope envelope = requireNonNull(RpcEnvelope.parse(authorization));
            Decoder in = new Decoder(envelope.openRequest(SECRET, body));
            in.string();
            if (!in.string().equals("keys")) {
                return transport.post(endpoint, authorization, body, timeout);
            }
            Bytes answer = new Encoder().bool(false).string(error).toBytes();
            return CompletableFuture.completedFuture(
                    new ZoneTransport.Reply(200, envelope.sealResponse(SECRET, "0".repeat(32), answer)));
        };
    }
}

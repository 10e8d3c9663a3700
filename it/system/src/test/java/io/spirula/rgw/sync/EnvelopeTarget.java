package io.spirula.rgw.sync;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.it.fuzz.FuzzTarget;
import java.util.List;

/** The fuzz target for messages between zones. The input is a header with its length, and a sealed response. */
public final class EnvelopeTarget {
    private static final String SECRET = "secret";

    private EnvelopeTarget() {}

    public static FuzzTarget create() {
        RpcEnvelope valid = new RpcEnvelope("key", 1000, 20, "a".repeat(32));
        Bytes seed = new Encoder()
                .string(valid.header(SECRET))
                .raw(valid.sealResponse(SECRET, "b".repeat(32), Bytes.of("text")))
                .toBytes();
        return new FuzzTarget(List.of(MalformedInput.class), List.of(seed), input -> {
            Decoder in = new Decoder(input);
            String header = in.string();
            RpcEnvelope envelope = RpcEnvelope.parse(header);
            return envelope != null
                    && envelope.isSigned(header, SECRET)
                    && !envelope.openResponse(SECRET, in.rest()).isEmpty();
        });
    }
}

package io.spirula.common.msgr;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import java.util.Arrays;

/**
 * Exchanges the first bytes of a connection: a magic word and the supported revisions of the protocol. Only msgr2.1 is
 * supported.
 */
final class Banner {
    private static final Bytes MAGIC = Bytes.of("ceph v2\n");
    private static final Bytes LEGACY = Bytes.of("ceph v0");
    private static final long REVISION_1 = 1;
    private static final int MAX_PAYLOAD = 256;

    private byte[] bytes = new byte[MAGIC.size() + 2];
    private int filled;
    private boolean complete;
    private boolean legacy;

    static byte[] ours() {
        return new Encoder()
                .raw(MAGIC)
                .u16(16)
                .u64(REVISION_1)
                .u64(REVISION_1)
                .toBytes()
                .toArray();
    }

    /** Returns whether the peer sent the banner of msgr1. */
    boolean isLegacy() {
        return legacy;
    }

    /** Returns whether only a part of the banner has arrived. */
    boolean isCutShort() {
        return filled > 0 && !complete;
    }

    /** Reads bytes of the peer's banner. Returns true once the banner is complete and valid. */
    boolean advance(Transport.ByteSource in) {
        while (true) {
            int count = Math.min(in.available(), bytes.length - filled);
            in.read(bytes, filled, count);
            filled += count;
            checkMagic();
            if (filled < bytes.length) {
                return false;
            }
            Decoder decoder = new Decoder(Bytes.wrap(bytes)).skip(MAGIC.size());
            int payload = decoder.u16();
            if (payload > MAX_PAYLOAD) {
                throw new MalformedInput("a banner of " + payload + " bytes");
            }
            int length = MAGIC.size() + 2 + payload;
            if (bytes.length < length) {
                bytes = Arrays.copyOf(bytes, length);
                continue;
            }
            checkRevisions(decoder.u64(), decoder.u64());
            complete = true;
            return true;
        }
    }

    private void checkMagic() {
        Bytes seen = Bytes.wrap(bytes, 0, Math.min(filled, MAGIC.size()));
        if (!MAGIC.startsWith(seen)) {
            legacy = seen.startsWith(LEGACY);
            throw new MalformedInput(
                    legacy
                            ? "the peer speaks msgr1 (v1), and only msgr2 (v2) is spoken here"
                            : "not a banner of msgr2");
        }
    }

    private static void checkRevisions(long supported, long required) {
        if ((supported & REVISION_1) == 0) {
            throw new MalformedInput("the peer does not speak msgr2.1");
        }
        if ((required & ~REVISION_1) != 0) {
            throw new MalformedInput("the peer requires msgr2 features " + Long.toHexString(required));
        }
    }
}

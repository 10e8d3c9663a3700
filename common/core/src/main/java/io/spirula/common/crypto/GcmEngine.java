package io.spirula.common.crypto;

import java.nio.ByteBuffer;
import java.util.List;

/** An implementation of {@link AesGcm} with one key. The methods are described there. */
interface GcmEngine {
    void begin(byte[] nonce);

    void update(ByteBuffer plain, ByteBuffer out);

    void finish(ByteBuffer out);

    boolean decrypt(byte[] nonce, List<ByteBuffer> sealed, ByteBuffer tag, List<ByteBuffer> out);
}

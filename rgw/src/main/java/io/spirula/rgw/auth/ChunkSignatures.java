package io.spirula.rgw.auth;

import io.spirula.common.aws.Hmac;
import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.checksum.RunningChecksum;
import io.spirula.rgw.message.S3Error;

/**
 * Verifies the SigV4 chunk signatures of an aws-chunked body. They form a chain: each chunk's signature covers the
 * previous signature, starting with the signature of the request.
 */
final class ChunkSignatures {
    private static final String NOTHING = Hmac.hash("");

    private final byte[] signingKey;
    private final String context;
    private RunningChecksum hash = ChecksumAlgorithm.SHA256.start();
    private String previous;

    ChunkSignatures(SignatureV4 request, byte[] signingKey) {
        this.signingKey = signingKey;
        this.context = request.time() + "\n" + request.scope().text() + "\n";
        this.previous = request.signature();
    }

    /** Adds data of the current chunk. */
    void update(Bytes data) {
        hash.update(data);
    }

    /** Checks the signature of the chunk whose data was added since the last check. */
    void endChunk(String signature) {
        verify("AWS4-HMAC-SHA256-PAYLOAD\n" + context + previous + "\n" + NOTHING, signature);
    }

    /** Checks the signature of the trailer. Its lines were added as {@code name:value} with a line feed. */
    void endTrailer(String signature) {
        verify("AWS4-HMAC-SHA256-TRAILER\n" + context + previous, signature);
    }

    private void verify(String toSign, String signature) {
        String expected =
                Hmac.hex(Hmac.sha256(signingKey, toSign + "\n" + hash.value().hex()));
        S3Error.SIGNATURE_DOES_NOT_MATCH.throwUnless(Hmac.same(expected, signature));
        previous = signature;
        hash = ChecksumAlgorithm.SHA256.start();
    }
}

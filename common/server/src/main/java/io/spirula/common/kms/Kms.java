package io.spirula.common.kms;

import io.spirula.common.encoding.Bytes;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/**
 * A key management service, whose master keys never leave it. Any thread may call it. The futures may complete on
 * another thread, always within a deadline, and fail with a {@link KmsException}.
 */
public interface Kms {
    /** The valid names of master keys. Such a name is one segment of a URL's path, and needs no escaping. */
    Pattern KEY_NAME = Pattern.compile("\\w([\\w.-]{0,254}\\w)?");

    /**
     * A new key of 32 bytes.
     *
     * @param ciphertext the key as the master key has encrypted it, in printable ASCII without blanks
     */
    record GeneratedKey(Bytes plaintext, String ciphertext) {
        /** Returns the start of the ciphertext, which names the master key's version, such as {@code vault:v1:}. */
        public String version() {
            return ciphertext.substring(0, ciphertext.lastIndexOf(':') + 1);
        }

        @Override
        public String toString() {
            return ciphertext;
        }
    }

    /** Generates a key below a master key. Never creates the master key. */
    CompletableFuture<GeneratedKey> generateKey(String masterKey);

    /** Decrypts the ciphertext of a {@link GeneratedKey}. */
    CompletableFuture<Bytes> decrypt(String masterKey, String ciphertext);
}

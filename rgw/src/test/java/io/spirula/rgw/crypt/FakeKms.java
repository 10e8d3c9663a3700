package io.spirula.rgw.crypt;

import io.spirula.common.aws.Hmac;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.kms.Kms;
import io.spirula.common.kms.KmsException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A KMS in memory, in which every master key exists. */
public final class FakeKms implements Kms {
    /** The generated keys, by master key and ciphertext. */
    public final Map<String, Bytes> keys = new HashMap<>();

    /** Delays or fails the answers. */
    public CompletableFuture<Void> gate = CompletableFuture.allOf();

    public int version = 1;
    public int calls;

    public void fail(KmsException.Reason reason) {
        gate = CompletableFuture.failedFuture(new KmsException(reason, "internal address"));
    }

    @Override
    public CompletableFuture<GeneratedKey> generateKey(String masterKey) {
        String ciphertext = "vault:v" + version + ":" + ++calls;
        Bytes key = Bytes.ofHex(Hmac.hash(ciphertext));
        keys.put(masterKey + ciphertext, key);
        return gate.thenApply(x -> new GeneratedKey(key, ciphertext));
    }

    @Override
    public CompletableFuture<Bytes> decrypt(String masterKey, String ciphertext) {
        calls++;
        return gate.thenApply(x -> Optional.ofNullable(keys.get(masterKey + ciphertext))
                .orElseThrow(() -> new KmsException(KmsException.Reason.UNUSABLE, "another key")));
    }
}

package io.spirula.rgw.iam;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.crypt.DataKey;
import io.spirula.rgw.keyring.KeyPurpose;
import io.spirula.rgw.keyring.KeyRing;
import io.spirula.rgw.keyring.RingKey;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.store.StoreException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Encrypts STS sessions into session tokens and decrypts them. All gateways of a realm share the keys, so each accepts
 * the tokens of the others. A token is a 16-byte salt for key derivation, followed by the encrypted session.
 */
public record SessionTokens(KeyRing keyRing, IdGenerator ids) {
    private static final String PURPOSE = "session-token/";
    private static final int SALT_BYTES = 16;
    private static final int TAG_BYTES = 16;
    /** The maximum size of a serialized session in bytes. Clients send its token in one header. */
    private static final int MAX_BYTES = 4096;

    /** Returns the token of a session. Fails with PackedPolicyTooLarge if its policies and tags are too long. */
    public CompletableFuture<String> seal(StsSession session) {
        Bytes plain = Bytes.of(IamJson.text(session));
        S3Error.PACKED_POLICY_TOO_LARGE.throwIf(plain.size() > MAX_BYTES);
        Bytes salt = Bytes.ofHex(ids.unique());
        return keyRing.primary(KeyPurpose.TOKENS).thenApply(RingKey::dataKey).thenApply(key -> {
            Bytes token =
                    Bytes.concat(List.of(salt, key.cipher(PURPOSE + salt.hex()).seal(plain)));
            return Base64.getEncoder().encodeToString(token.toArray());
        });
    }

    /** Returns the session of a token. Fails with InvalidToken if the token is not genuine, and with ExpiredToken. */
    public CompletableFuture<StsSession> open(String token) {
        return keyRing.tokenKeys().thenApply(keys -> {
            StsSession session = keys.stream()
                    .flatMap(key -> open(token, key.dataKey()).stream())
                    .findFirst()
                    .orElseThrow(S3Error.INVALID_TOKEN::exception);
            S3Error.EXPIRED_TOKEN.throwIf(ids.clock().now().toEpochMilli() >= session.expiresMs());
            return session;
        });
    }

    private static Optional<StsSession> open(String token, DataKey key) {
        try {
            Bytes bytes = Bytes.wrap(Base64.getDecoder().decode(token));
            int length = bytes.size() - SALT_BYTES;
            if (length > TAG_BYTES && length <= MAX_BYTES + TAG_BYTES) {
                String salt = bytes.slice(0, SALT_BYTES).hex();
                Bytes plain = key.cipher(PURPOSE + salt).open(bytes.slice(SALT_BYTES, length));
                return Optional.of(IamJson.parse(plain.utf8(), StsSession.class));
            }
        } catch (StoreException | IllegalArgumentException e) {
            // The token is damaged, or of another key.
        }
        return Optional.empty();
    }
}

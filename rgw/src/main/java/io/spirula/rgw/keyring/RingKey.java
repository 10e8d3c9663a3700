package io.spirula.rgw.keyring;

import io.spirula.common.aws.Hmac;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.rgw.crypt.DataKey;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * One key of the ring.
 *
 * @param id 16 hexadecimal digits that identify the secret and its purpose, and may be shown
 * @param version counts the keys of one purpose from 1, or is {@link #IMPORTED}
 * @param since the time at which the key has reached its state
 * @param isExposed whether any zone has ever stored the key without a wrapping key
 */
public record RingKey(
        String id, KeyPurpose purpose, int version, State state, Instant since, boolean isExposed, Bytes secret) {
    /** The version of keys from release 0.1 and from backups. They only decrypt. */
    public static final int IMPORTED = 0;

    static final int ID_DIGITS = 16;

    /** The oldest key sorts first. Two zones can give different keys the same version. */
    static final Comparator<RingKey> ORDER = Comparator.comparing(RingKey::purpose)
            .thenComparingInt(RingKey::version)
            .thenComparing(RingKey::id);

    /** The states of a key, which never go back. A key decrypts in all of them. The names are stored. */
    public enum State {
        /** Some zone may lack the key, so it encrypts nothing yet. */
        PENDING,
        /** The key encrypts, and its rotation has not yet rewrapped all that older keys wrap. */
        ROTATING,
        /** The key encrypts, unless a newer one does. */
        ACTIVE,
        /** Nothing was found to need the key. It awaits its erasure. */
        RETIRED
    }

    static RingKey of(KeyPurpose purpose, int version, State state, Instant now, Bytes secret) {
        String id = Hmac.hex(Hmac.sha256(secret.toArray(), "key-id/" + purpose)).substring(0, ID_DIGITS);
        return new RingKey(id, purpose, version, state, now, false, secret);
    }

    public DataKey dataKey() {
        return new DataKey(secret);
    }

    boolean mayEncrypt() {
        return version != IMPORTED && (state == State.ROTATING || state == State.ACTIVE);
    }

    /** Returns whether the rotation that has added this key has not ended. */
    public boolean isUnfinished() {
        return state == State.PENDING || state == State.ROTATING;
    }

    /** Returns this key in a state, unless it has reached that state already. */
    public RingKey advanced(State next, Instant now) {
        return next.compareTo(state) <= 0 ? this : new RingKey(id, purpose, version, next, now, isExposed, secret);
    }

    RingKey exposed() {
        return new RingKey(id, purpose, version, state, since, true, secret);
    }

    RingKey imported(Instant now) {
        return new RingKey(id, purpose, IMPORTED, State.ACTIVE, now, isExposed, secret);
    }

    RingKey withSecret(Bytes other) {
        return new RingKey(id, purpose, version, state, since, isExposed, other);
    }

    /** Combines what two zones know about one key. */
    RingKey merge(RingKey other) {
        RingKey later = Collections.max(
                List.of(this, other),
                Comparator.comparingInt(RingKey::version)
                        .thenComparing(RingKey::state)
                        .thenComparing(RingKey::since));
        return isExposed || other.isExposed ? later.exposed() : later;
    }

    void encode(Encoder out) {
        out.string(id).string(purpose.name()).u32(version).string(state.name());
        out.time(since).bool(isExposed).bytes(secret);
    }

    static RingKey decode(Decoder in) {
        try {
            return new RingKey(
                    in.string(),
                    KeyPurpose.valueOf(in.string()),
                    in.i32(),
                    State.valueOf(in.string()),
                    in.time(),
                    in.bool(),
                    in.bytes().compact());
        } catch (IllegalArgumentException e) {
            throw new MalformedInput("a key of the ring has an unknown purpose or state", e);
        }
    }

    /** Returns the key's name without its secret. */
    @Override
    public String toString() {
        return purpose.label() + " key " + version + " (" + id + ")";
    }
}

package io.spirula.rgw.keyring;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.rgw.crypt.DataKey;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The contents of a key ring. Zones combine theirs with {@link #merge}, whose result does not depend on the order, and
 * which never drops a key that data may need. So neither a new master zone nor a restored one can lose a key.
 *
 * @param keys the keys by purpose, the oldest one first
 * @param firstTokenVersion the version below which all keys for tokens are retired
 */
public record KeySet(List<RingKey> keys, int firstTokenVersion) {
    public static final KeySet EMPTY = new KeySet(List.of(), 0);

    public static final Codec<KeySet> CODEC = Codec.struct(
            1,
            1,
            (set, out) -> out.list(set.keys, RingKey::encode).u32(set.firstTokenVersion),
            in -> new KeySet(in.list(RingKey::decode), in.i32()));

    /** The time after its replacement for which a key for tokens is accepted: that of the longest session. */
    public static final Duration TOKEN_GRACE = Duration.ofHours(36);

    public KeySet {
        keys = keys.stream()
                .filter(key -> key.purpose() != KeyPurpose.TOKENS || key.version() >= firstTokenVersion)
                .sorted(RingKey.ORDER)
                .toList();
    }

    /** Returns the keys of a purpose, the newest one first. */
    public List<RingKey> of(KeyPurpose purpose) {
        return keys.stream().filter(key -> key.purpose() == purpose).toList().reversed();
    }

    /** Returns the key that encrypts for a purpose. */
    public Optional<RingKey> primary(KeyPurpose purpose) {
        for (RingKey key : keys.reversed()) {
            if (key.purpose() == purpose && key.mayEncrypt()) {
                return Optional.of(key);
            }
        }
        return Optional.empty();
    }

    public Optional<RingKey> find(String id) {
        return keys.stream().filter(key -> key.id().equals(id)).findFirst();
    }

    /** Returns whether a newer key encrypts in place of this one. */
    public boolean isReplaced(RingKey key) {
        return primary(key.purpose())
                .filter(newer -> RingKey.ORDER.compare(key, newer) < 0)
                .isPresent();
    }

    /** Returns the keys of a purpose that a newer one has replaced, including the retired ones. */
    public List<RingKey> replaced(KeyPurpose purpose) {
        return of(purpose).stream().filter(this::isReplaced).toList();
    }

    /** Returns the key that has wrapped a data key. Objects do not name it, because unwrapping authenticates. */
    public Optional<RingKey> wrapperOf(Bytes wrapped) {
        return of(KeyPurpose.SSE).stream()
                .filter(key -> key.dataKey().unwrap(wrapped) != null)
                .findFirst();
    }

    Optional<DataKey> unwrap(Bytes wrapped) {
        return of(KeyPurpose.SSE).stream()
                .map(key -> key.dataKey().unwrap(wrapped))
                .filter(Objects::nonNull)
                .findFirst();
    }

    /**
     * Returns a data key wrapped by the primary key if a replaced one wraps it, and else unchanged. The result is the
     * same in all zones, so they need not replicate it.
     */
    public Bytes rewrap(Bytes wrapped) {
        return replaced(KeyPurpose.SSE).isEmpty()
                ? wrapped
                : wrapperOf(wrapped)
                        .filter(this::isReplaced)
                        .map(old -> old.dataKey().unwrap(wrapped))
                        .map(key ->
                                primary(KeyPurpose.SSE).orElseThrow().dataKey().wrap(key))
                        .orElse(wrapped);
    }

    /** Returns the union of both sets, with the later state of each key. */
    public KeySet merge(KeySet other) {
        Map<String, RingKey> all = new HashMap<>();
        Stream.concat(keys.stream(), other.keys.stream()).forEach(key -> all.merge(key.id(), key, RingKey::merge));
        return new KeySet(List.copyOf(all.values()), Math.max(firstTokenVersion, other.firstTokenVersion));
    }

    /** Returns this set with those of some keys that it lacks. */
    public KeySet with(List<RingKey> more) {
        return merge(
                new KeySet(more.stream().filter(key -> find(key.id()).isEmpty()).toList(), 0));
    }

    public KeySet without(Predicate<RingKey> gone) {
        return new KeySet(keys.stream().filter(gone.negate()).toList(), firstTokenVersion);
    }

    /** Returns this set with some of its keys in a later state. */
    public KeySet advanced(List<RingKey> chosen, RingKey.State state, Instant now) {
        List<String> ids = chosen.stream().map(RingKey::id).toList();
        return map(key -> ids.contains(key.id()) ? key.advanced(state, now) : key);
    }

    /** Returns this set without the keys for tokens that were replaced before a time. */
    public KeySet withoutTokenKeysReplacedBefore(Instant time) {
        return of(KeyPurpose.TOKENS).stream()
                .filter(key -> key.mayEncrypt() && key.since().isBefore(time))
                .findFirst()
                .map(key -> new KeySet(keys, key.version()))
                .orElse(this);
    }

    int nextVersion(KeyPurpose purpose) {
        return 1
                + of(purpose).stream()
                        .mapToInt(RingKey::version)
                        .max()
                        .orElse(purpose == KeyPurpose.TOKENS ? firstTokenVersion : 0);
    }

    KeySet map(UnaryOperator<RingKey> change) {
        return new KeySet(keys.stream().map(change).toList(), firstTokenVersion);
    }
}

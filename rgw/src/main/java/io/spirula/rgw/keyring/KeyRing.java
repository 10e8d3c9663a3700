package io.spirula.rgw.keyring;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.rgw.crypt.DataKey;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Gives a gateway its keys, and creates the first ones when they are needed.
 *
 * <p>Release 0.1 has one master key for tokens and SSE-S3, in plain text. It stays in use as long as any zone of the
 * realm has a store of that format. Then it becomes version 0 of both purposes, and its own record is removed.
 *
 * @param shared the root table, whose changes reach all zones
 * @param askMaster fetches the master zone's keys. It returns true instead if this zone may create the first ones.
 */
public record KeyRing(
        KeySetStore store,
        Table shared,

        Supplier<CompletableFuture<Boolean>> askMaster,
        Clock clock,
        RandomGenerator random) {
    /** The row of the master key of release 0.1. */
    public static final Bytes MASTER_KEY_ROW = Bytes.of("setting.encryption");

    public static final CellAddress MASTER_KEY = new CellAddress(TableSection.SETTING, Bytes.of("master-key"));

    /**
     * Unwraps the keys at the start of a gateway, and puts them under its wrapping key. Fails with a
     * {@link StoreException}, and changes nothing, if the wrapping key is missing or wrong.
     */
    public CompletableFuture<KeySet> unlock() {

        return store.applyWrappingKey();
    }

    /** Wraps the data key of an object with SSE-S3. */
    public CompletableFuture<Bytes> wrap(DataKey key) {
        return primary(KeyPurpose.SSE).thenApply(primary -> primary.dataKey().wrap(key));
    }

    /** Unwraps the data key of an object with SSE-S3. Fails with a {@link StoreException} if no key fits. */
    public CompletableFuture<DataKey> unwrap(Bytes wrapped) {
        var cached = store.read().thenApply(keys -> keys.unwrap(wrapped));
        var old = or(cached, () -> masterKey().thenApply(keys -> keys.unwrap(wrapped)));
        var stored = or(old, () -> store.reload().thenApply(keys -> keys.unwrap(wrapped)));
        return or(stored, () -> askMaster.get().thenCompose(x -> store.read()).thenApply(keys -> keys.unwrap(wrapped)))
                .thenApply(found -> found.orElseThrow(() -> missing("the key of an encrypted object")));
    }

    static StoreException missing(String key) {
        return new StoreException(
                "the key ring lacks " + key + ": 'radosgw-admin keyring restore' adds the keys of a backup");
    }

    private static <T> CompletableFuture<Optional<T>> or(
            CompletableFuture<Optional<T>> first, Supplier<CompletableFuture<Optional<T>>> second) {
        return first.thenCompose(found -> found.isPresent() ? first : second.get());
    }

    /** Returns the keys whose tokens are accepted now, the newest one first. */
    public CompletableFuture<List<RingKey>> tokenKeys() {
        return store.read()
                .thenCompose(keys -> keys.primary(KeyPurpose.TOKENS).isPresent()
                        ? completedFuture(keys)
                        : masterKey().thenApply(keys::merge))
                .thenApply(keys -> keys.withoutTokenKeysReplacedBefore(
                                clock.earliestNow().minus(KeySet.TOKEN_GRACE))
                        .of(KeyPurpose.TOKENS));
    }

    /** Returns the key that encrypts for a purpose. Creates it if no gateway has done so yet. */
    public CompletableFuture<RingKey> primary(KeyPurpose purpose) {
        var own = store.read().thenApply(keys -> keys.primary(purpose));
        return or(
                        own,
                        () -> masterKey()
                                .thenApply(keys -> keys.of(purpose).stream().findFirst()))
                .thenCompose(
                        found -> found.map(CompletableFuture::completedFuture).orElseGet(() -> create(purpose)));
    }

    private CompletableFuture<RingKey> create(KeyPurpose purpose) {
        // Each zone encrypts its own records, so it needs no other zone for that key.
        CompletableFuture<KeySet> keys = purpose == KeyPurpose.SECRETS
                ? store.update(set -> withPrimary(set, purpose))
                : askMaster
                        .get()
                        .thenCompose(mayCreate -> mayCreate
                                ? store.update(set -> withPrimary(withPrimary(set, KeyPurpose.SSE), KeyPurpose.TOKENS))
                                : store.reload());
        // A master zone of release 0.2 that was never finalized creates no ring, and shares only a master key.
        return keys.thenCompose(set -> set.primary(purpose)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> shared.commit(new RowCompareAndSet(MASTER_KEY_ROW)
                                .replace(
                                        MASTER_KEY,
                                        null,
                                        Bytes.of(randomBytes(DataKey.BYTES).hex())))
                        .thenCompose(x -> primary(purpose))));
    }

    private KeySet withPrimary(KeySet keys, KeyPurpose purpose) {
        return keys.primary(purpose).isPresent() ? keys : withNewKey(keys, purpose, RingKey.State.ACTIVE);
    }

    /** Returns a set with a new random key in the next version. */
    public KeySet withNewKey(KeySet keys, KeyPurpose purpose, RingKey.State state) {
        return keys.with(List.of(
                RingKey.of(purpose, keys.nextVersion(purpose), state, clock.now(), randomBytes(DataKey.BYTES))));
    }

    Bytes randomBytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    /** Returns the master key of release 0.1 as version 0 of its two purposes, or no keys if it has no record. */
    public CompletableFuture<KeySet> masterKey() {
        return shared.read(MASTER_KEY_ROW, List.of(MASTER_KEY)).thenApply(cells -> {
            Bytes stored = cells.get(MASTER_KEY);
            return stored == null ? KeySet.EMPTY : ofMasterKey(stored);
        });
    }

    /** Returns the keys in the record of a master key. */
    public KeySet ofMasterKey(Bytes stored) {
        Bytes secret = Bytes.ofHex(stored.utf8());
        return new KeySet(
                Stream.of(KeyPurpose.TOKENS, KeyPurpose.SSE)
                        .map(purpose -> RingKey.of(purpose, RingKey.IMPORTED, RingKey.State.ACTIVE, clock.now(), secret)
                                .exposed())
                        .toList(),
                0);
    }

    /** Removes the record of a {@link #masterKey}, unless it has changed. */
    public CompletableFuture<Boolean> removeMasterKey(KeySet key) {
        return key.keys().isEmpty()
                ? completedFuture(true)
                : shared.commit(new RowCompareAndSet(MASTER_KEY_ROW)
                        .remove(
                                MASTER_KEY,
                                Bytes.of(key.keys().getFirst().secret().hex())));
    }

    /** Adds old keys for decryption only. Keys for tokens are left out, so that no session returns. */
    public CompletableFuture<KeySet> importKeys(KeySet old) {
        KeySet wanted = old.without(key -> key.purpose() == KeyPurpose.TOKENS).map(key -> key.imported(clock.now()));
        return store.update(keys -> keys.with(wanted.keys()));
    }

    /** Removes the keys for tokens and SSE-S3, so that others can take their place. No object may need them. */
    public CompletableFuture<Void> reset() {
        return masterKey()
                .thenCompose(this::removeMasterKey)
                .thenCompose(x -> store.update(keys -> new KeySet(keys.of(KeyPurpose.SECRETS), 0)))
                .thenAccept(x -> {});
    }
}

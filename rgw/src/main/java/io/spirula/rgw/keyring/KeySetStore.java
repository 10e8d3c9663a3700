package io.spirula.rgw.keyring;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.kms.WrappingKey;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.rgw.store.CachedTable;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Stores a zone's {@link KeySet} in one cell of the root table, with each secret wrapped by the zone's
 * {@link WrappingKey}. A process unwraps each key once, so requests do not depend on a KMS that holds the wrapping key.
 */
public final class KeySetStore {
    /** The row sorts after all encrypted records, so a backup reads the keys after the records that need them. */
    public static final Bytes ROW = Bytes.of("zone.keyring");

    static final CellAddress CELL = new CellAddress(TableSection.SETTING, Bytes.of("keys"));
    private static final int MAX_ATTEMPTS = 100;

    /** Continues a future of another thread on the reactor. */
    public interface Resumer {
        <T> CompletableFuture<T> resume(CompletableFuture<T> foreign);
    }

    /** The cell's value, its keys with their wrapped secrets, and the same keys unwrapped. */
    private record Reading(@Nullable Bytes stored, KeySet wrapped, KeySet keys) {
        static final Reading NONE = new Reading(null, KeySet.EMPTY, KeySet.EMPTY);
    }

    private final CachedTable table;
    private final WrappingKey wrappingKey;
    private final Resumer reactor;
    private final KeySetStore main;

    /** The secrets by the ids of their keys. The instances of all reactors share them, and the last reading. */
    private final Map<String, CompletableFuture<Bytes>> secrets;

    private volatile Reading last = Reading.NONE;

    /**
     * Creates the instance for one reactor.
     *
     * @param main the instance of the main reactor; null for that one itself
     */
    public KeySetStore(CachedTable table, WrappingKey wrappingKey, Resumer reactor, @Nullable KeySetStore main) {
        this.table = table;
        this.wrappingKey = wrappingKey;
        this.reactor = reactor;
        this.main = main == null ? this : main;
        secrets = main == null ? new ConcurrentHashMap<>() : main.secrets;
    }

    /** Returns the keys as this process has last read them. */
    public KeySet known() {
        return main.last.keys;
    }

    /** Returns the name of the key that wraps the {@link #known} keys, or an empty text if none does. */
    public String wrappedBy() {
        return main.last.wrapped.keys().stream()
                .map(key -> WrappingKey.describe(key.secret().utf8()))
                .filter(name -> !name.equals("none"))
                .findFirst()
                .orElse("");
    }

    /** Returns the oldest version of the key in Vault that wraps a {@link #known} key, or 0 for other wrapping keys. */
    public int wrappingVersion() {
        return main.last.wrapped.keys().stream()
                .mapToInt(key -> WrappingKey.version(key.secret().utf8()))
                .min()
                .orElse(0);
    }

    /** Returns the keys, usually from the cache. Fails with a {@link StoreException} if they cannot be unwrapped. */
    public CompletableFuture<KeySet> read() {
        return read(table).thenApply(Reading::keys);
    }

    /** Returns the keys like {@link #read}, but never from the cache. */
    public CompletableFuture<KeySet> reload() {
        return read(table.table()).thenApply(Reading::keys);
    }

    private CompletableFuture<Reading> read(Table from) {
        return from.read(ROW, List.of(CELL)).thenCompose(cells -> {
            Bytes stored = cells.get(CELL);
            Reading known = main.last;
            if (Objects.equals(stored, known.stored)) {
                return completedFuture(known);
            }
            return (stored == null ? completedFuture(Reading.NONE) : unwrap(stored.compact(), "the gateway"))
                    .thenApply(reading -> {
                        known.keys
                                .without(key -> reading.keys.find(key.id()).isPresent())
                                .keys()
                                .forEach(gone -> secrets.remove(gone.id()));
                        main.last = reading;
                        return reading;
                    });
        });
    }

    /** Returns the keys in the cell's value from a backup. */
    public CompletableFuture<KeySet> ofBackup(Bytes stored) {
        return read().thenCompose(own -> unwrap(stored, "the backup")).thenApply(Reading::keys);
    }

    private CompletableFuture<Reading> unwrap(Bytes stored, String owner) {
        KeySet wrapped = KeySet.CODEC.fromBytes(stored);
        return AsyncLoop.map(
                        wrapped.keys(),
                        key -> await("open the key ring of " + owner, secretOf(key))
                                .thenApply(key::withSecret))
                .thenApply(keys -> new Reading(stored, wrapped, new KeySet(keys, wrapped.firstTokenVersion())));
    }

    private CompletableFuture<Bytes> secretOf(RingKey wrapped) {
        return secrets.compute(
                wrapped.id(),
                (id, known) -> known != null && !known.isCompletedExceptionally()
                        ? known
                        : wrappingKey.unwrap(wrapped.secret().utf8()));
    }

    private <T> CompletableFuture<T> await(String what, CompletableFuture<T> foreign) {
        return reactor.resume(foreign).exceptionally(error -> {
            throw new StoreException(
                    "cannot " + what + ": " + Futures.cause(error).getMessage(), error);
        });
    }

    /** Changes the keys, and returns the result. The function may be called more than once. */
    public CompletableFuture<KeySet> update(UnaryOperator<KeySet> edit) {
        return write(edit, false);
    }

    /**
     * Wraps all keys with the first wrapping key in its latest version, unless they are, or one cannot be unwrapped.
     */
    CompletableFuture<KeySet> applyWrappingKey() {
        return write(keys -> keys, true);
    }

    private CompletableFuture<KeySet> write(UnaryOperator<KeySet> edit, boolean rewraps) {
        return AsyncLoop.retry(attempt -> read(table.table()).thenCompose(before -> {
            if (attempt == MAX_ATTEMPTS) {
                throw new StoreException("the key ring keeps changing");
            }
            KeySet after = edit.apply(before.keys);
            return AsyncLoop.map(after.keys(), key -> wrap(key, before.wrapped, rewraps))
                    .thenCompose(keys -> {
                        KeySet wrapped = new KeySet(keys, after.firstTokenVersion());
                        if (wrapped.equals(before.wrapped)) {
                            return completedFuture(AttemptOutcome.done(before.keys));
                        }
                        return table.commit(new RowCompareAndSet(ROW)
                                        .replace(CELL, before.stored, KeySet.CODEC.toBytes(wrapped)))
                                .thenCompose(held -> held
                                        ? read().thenApply(AttemptOutcome::done)
                                        : completedFuture(AttemptOutcome.again()));
                    });
        }));
    }

    private CompletableFuture<RingKey> wrap(RingKey key, KeySet stored, boolean rewraps) {
        Optional<RingKey> old = stored.find(key.id());
        if (old.isPresent() && (!rewraps || isCurrent(old.get()))) {
            Bytes wrapped = old.get().secret();
            return !rewraps || WrappingKey.version(wrapped.utf8()) == 0
                    ? completedFuture(key.withSecret(wrapped))
                    : reactor.resume(wrappingKey.isLatest(wrapped.utf8()))
                            .thenCompose(isLatest -> isLatest ? completedFuture(key.withSecret(wrapped)) : wrap(key));
        }
        if (!rewraps && !stored.keys().stream().allMatch(this::isCurrent)) {
            // The new key would lie in plain text, or the gateways could not unwrap it.
            throw new StoreException("cannot add a key, because the key ring is "
                    + (wrappedBy().isEmpty() ? "not wrapped" : "wrapped by the " + wrappedBy())
                    + ": give radosgw-admin and all gateways of the zone the same wrapping_key, and restart them");
        }
        return wrap(key);
    }

    private CompletableFuture<RingKey> wrap(RingKey key) {
        return await("wrap a key of the ring", wrappingKey.wrap(key.secret()))
                .thenApply(text -> (wrappingKey.isNone() ? key.exposed() : key).withSecret(Bytes.of(text)));
    }

    private boolean isCurrent(RingKey wrapped) {
        return wrappingKey.isCurrent(wrapped.secret().utf8());
    }
}

package io.spirula.rgw.keyring;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.ForwardingTable;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.Table.Entry;
import io.spirula.rgw.store.TableSection;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The root table with its {@link EncryptedRecord}s in plain text. The cache and the replication between zones lie above
 * this table. The driver, its copy of the metadata, and backups see only the encrypted values.
 */
public record EncryptingTable(Table table, Supplier<KeyRing> ring) implements ForwardingTable {
    private static final int MAX_ATTEMPTS = 100;

    @Override
    public CompletableFuture<Map<CellAddress, Bytes>> read(Bytes row, Collection<CellAddress> cells) {
        return table.read(row, cells).thenCompose(stored -> decrypt(row, stored));
    }

    private CompletableFuture<Map<CellAddress, Bytes>> decrypt(Bytes row, Map<CellAddress, Bytes> stored) {
        return keysFor(stored.entrySet().stream().map(e -> new EncryptedRecord(row, e.getKey()).keyId(e.getValue())))
                .thenApply(keys -> {
                    Map<CellAddress, Bytes> plain = new LinkedHashMap<>(stored);
                    plain.replaceAll((cell, value) -> new EncryptedRecord(row, cell).decrypt(value, keys));
                    return plain;
                });
    }

    @Override
    public CompletableFuture<Page> scan(TableSection section, Bytes fromRow, Bytes fromColumn, int max) {
        return table.scan(section, fromRow, fromColumn, max).thenCompose(page -> decrypt(section, page));
    }

    @Override
    public CompletableFuture<Page> scanUpTo(
            TableSection section, Bytes fromRow, Bytes fromColumn, Bytes lastRow, int max) {
        return table.scanUpTo(section, fromRow, fromColumn, lastRow, max).thenCompose(page -> decrypt(section, page));
    }

    private CompletableFuture<Page> decrypt(TableSection section, Page page) {
        Function<Entry, EncryptedRecord> record =
                e -> new EncryptedRecord(e.row(), new CellAddress(section, e.column()));
        return keysFor(page.entries().stream().map(e -> record.apply(e).keyId(e.value())))
                .thenApply(keys -> page.entries().stream()
                        .map(e -> new Entry(e.row(), e.column(), record.apply(e).decrypt(e.value(), keys)))
                        .toList())
                .thenApply(entries -> new Page(entries, page.more(), page.revisions()));
    }

    private CompletableFuture<KeySet> keysFor(Stream<Optional<String>> ids) {
        KeySet known = ring.get().store().known();
        return ids.flatMap(Optional::stream).allMatch(id -> known.find(id).isPresent())
                ? completedFuture(known)
                : ring.get().store().reload();
    }

    @Override
    public CompletableFuture<Boolean> commit(RowCompareAndSet change) {
        List<CellAddress> compared = secretCells(change.row(), change.expected());
        return encrypt(change)
                .thenCompose(encrypted -> compared.isEmpty()
                        ? table.commit(encrypted)
                        : commitIfEqual(change, encrypted, compared, Map.of(), 0));
    }

    private CompletableFuture<RowCompareAndSet> encrypt(RowCompareAndSet change) {
        List<CellAddress> cells = secretCells(change.row(), change.values());
        KeyRing keys = ring.get();
        if (cells.isEmpty()) {
            return completedFuture(change);
        }
        return keys.primary(KeyPurpose.SECRETS).thenApply(key -> {
            RowCompareAndSet encrypted = copy(change);
            for (CellAddress cell : cells) {
                Bytes plain = requireNonNull(change.values().get(cell)).orElseThrow();
                Bytes salt = keys.randomBytes(EncryptedRecord.SALT_BYTES);
                encrypted.put(cell, new EncryptedRecord(change.row(), cell).encrypt(plain, key, salt));
            }
            return encrypted;
        });
    }

    /**
     * Compares the preconditions in plain text, and passes the stored values on in their place. Tries again if a
     * rotation has encrypted one of them anew in between, which is no conflict.
     *
     * @param refused the stored values that the last attempt has expected
     */
    private CompletableFuture<Boolean> commitIfEqual(
            RowCompareAndSet change,
            RowCompareAndSet encrypted,
            List<CellAddress> compared,
            Map<CellAddress, Bytes> refused,
            int attempt) {
        if (attempt == MAX_ATTEMPTS) {
            throw new StoreException("a record of the gateway keeps changing");
        }
        return table.read(change.row(), compared)
                .thenCompose(stored -> decrypt(change.row(), stored).thenCompose(plain -> {
                    if (stored.equals(refused)
                            || !compared.stream()
                                    .allMatch(cell -> Optional.ofNullable(plain.get(cell))
                                            .equals(change.expected().get(cell)))) {
                        return completedFuture(false);
                    }
                    RowCompareAndSet sent = copy(encrypted);
                    compared.forEach(cell -> sent.expect(cell, stored.get(cell)));
                    return table.commit(sent)
                            .thenCompose(held -> held
                                    ? completedFuture(true)
                                    : commitIfEqual(change, encrypted, compared, stored, attempt + 1));
                }));
    }

    /** Encrypts a cell's present value with the primary key. Caches stay valid, because the plain text stays. */
    public CompletableFuture<Void> encryptAnew(Bytes row, CellAddress cell) {
        return read(row, List.of(cell))
                .thenCompose(cells -> commit(new RowCompareAndSet(row).replace(cell, cells.get(cell), cells.get(cell))))
                .thenAccept(held -> {}); // Otherwise another change has encrypted it.
    }

    private static List<CellAddress> secretCells(Bytes row, Map<CellAddress, Optional<Bytes>> cells) {
        return cells.entrySet().stream()
                .filter(e -> e.getValue().isPresent() && new EncryptedRecord(row, e.getKey()).isSecret())
                .map(Map.Entry::getKey)
                .toList();
    }

    private static RowCompareAndSet copy(RowCompareAndSet change) {
        RowCompareAndSet copy = new RowCompareAndSet(change.row());
        copy.addAll(change);
        return copy;
    }
}

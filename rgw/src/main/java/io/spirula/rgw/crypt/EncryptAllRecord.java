package io.spirula.rgw.crypt;

import io.spirula.common.config.Config;
import io.spirula.common.config.RgwConf;
import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The value of {@code rgw_crypt_encrypt_all} with which a gateway of this zone has last started. Tools that write
 * objects read it, because they lack the gateway's options. So does a gateway that starts without the option.
 *
 * @param root the zone's root table, without a cache
 */
public record EncryptAllRecord(Table root) {
    private static final Bytes ROW = Bytes.of("encrypt-all");
    private static final CellAddress CELL = new CellAddress(TableSection.SETTING);

    /** Returns the algorithm, or null if the option is off. */
    public CompletableFuture<@Nullable String> read() {
        return root.find(ROW, CELL, Bytes::utf8);
    }

    /** Returns options whose default is the recorded algorithm, so that a forgotten option stores no plain text. */
    public CompletableFuture<Config> asDefaultOf(Config config) {
        return read().thenApply(stored ->
                stored == null ? config : config.withDefaults(Map.of(RgwConf.RGW_CRYPT_ENCRYPT_ALL.name(), stored)));
    }

    /** Stores the algorithm if it has changed. */
    public CompletableFuture<Void> write(@Nullable String algorithm) {
        return read().thenCompose(stored -> Objects.equals(stored, algorithm)
                ? CompletableFuture.allOf()
                : root.commit(new RowCompareAndSet(ROW).set(CELL, algorithm == null ? null : Bytes.of(algorithm)))
                        .thenAccept(x -> {}));
    }
}

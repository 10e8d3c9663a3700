package io.spirula.rgw.storage;

import io.spirula.common.env.Futures;
import io.spirula.common.stream.ReactorLink;
import io.spirula.rgw.store.GatewayStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** The storage drivers of a gateway's reactors, as the main reactor reaches them. */
final class ReactorDrivers {
    private final GatewayStore own;
    private final List<Other> others = new CopyOnWriteArrayList<>();

    private record Other(GatewayStore store, ReactorLink link) {}

    ReactorDrivers(GatewayStore own) {
        this.own = own;
    }

    /** @param link the link from the main reactor to that of the driver */
    void add(GatewayStore driver, ReactorLink link) {
        others.add(new Other(driver, link));
    }

    /** Makes every driver write what it has still to add to the summary of a table. */
    CompletableFuture<Void> flushSummary(String table) {
        List<CompletableFuture<Void>> flushes =
                new ArrayList<>(List.of(own.table(table).flushSummary()));
        others.forEach(other ->
                flushes.add(other.link.call(() -> other.store.table(table).flushSummary())));
        return Futures.all(flushes);
    }

    long backgroundFailures() {
        return own.backgroundFailures()
                + others.stream()
                        .mapToLong(other -> other.store.backgroundFailures())
                        .sum();
    }
}

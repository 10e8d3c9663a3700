package io.spirula.simulator.run;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.copy.RadosMetadataCopy;
import io.spirula.simulator.SimulationFailure;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Removes the root table at the end of a run, and checks that its copy brings back exactly the same entries. */
final class LostMetadataCheck {
    private LostMetadataCheck() {}

    static CompletableFuture<Void> run(GatewayStorageLayer gateway) {
        if (!(gateway.store().metadataCopy() instanceof RadosMetadataCopy copy)) {
            return CompletableFuture.allOf();
        }

        return gateway.storage()
                .pools()
                .moveMetadataCopy()
                .thenCompose(_ -> entries(gateway))
                .thenCompose(before -> gateway.store()
                        .dropTable(GatewayMetadata.ROOT)
                        .thenCompose(_ -> copy.recover(Optional.empty(), false))
                        .thenCompose(_ -> entries(gateway))
                        .thenAccept(after -> {
                            if (!after.equals(before)) {
                                throw new SimulationFailure(
                                        "the recovered metadata is " + after + " instead of " + before);
                            }
                        }));
    }

    /** Returns all entries of the root table, except for the bookkeeping of the copy. */
    static CompletableFuture<List<Table.Entry>> entries(GatewayStorageLayer gateway) {
        List<Table.Entry> entries = new ArrayList<>();
        return AsyncLoop.each(
                        EnumSet.complementOf(EnumSet.of(TableSection.LAST_CHANGE)),
                        section -> ScanPosition.start(section)
                                .eachPage(
                                        gateway.metadata().root(), 1000, page -> completedFuture(entries.addAll(page))))
                .thenApply(_ -> entries);
    }
}

package io.spirula.simulator.run;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.librados.ObjectCursor;
import io.spirula.librados.Rados;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.pack.PackStore;
import io.spirula.rgw.packer.PackMaintenance;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.simulator.SimulationFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Packs and compacts everything in an idle workload. The packs must then hold the bodies of exactly the small objects
 * that exist, each once.
 */
record PackCheck(GatewayWorkload work, Map<GatewayWorkload.WorkloadObject, GatewayWorkload.ObjectContent> objects) {
    /** Returns the pack that an object of the data pool is, or null. */
    static @Nullable BlobAddress packOf(String object) {
        String id = object.replaceFirst("\\.0$", "");
        return PackSlot.isPack(id) ? new BlobAddress("STANDARD", id) : null;
    }

    CompletableFuture<Void> run(Rados operator) {
        GatewayStorageLayer gateway = work.sessions.getLast().gateway();
        List<String> expected = objects.entrySet().stream()
                .filter(object -> object.getValue().pieces() == 0)
                .map(object ->
                        describe(object.getKey().name(), object.getValue().body()))
                .sorted()
                .toList();
        return new PackMaintenance(gateway.buckets(), gateway.storage(), gateway.ids(), work.packs)
                .runAllNow()
                .thenCompose(_ -> operator.async().ioCtx(work.dataPool))
                .thenCompose(io -> GatewayWorkload.names(io.async(), ObjectCursor.START, new ArrayList<>()))
                .thenCompose(names -> AsyncLoop.map(
                        names.stream()
                                .flatMap(name -> Stream.ofNullable(packOf(name)))
                                .toList(),
                        pack -> contents(
                                new PackStore(gateway.store()),
                                new BlobAddress(StorageClassPlacement.placeOfPool(work.dataPool), pack.id()))))
                .thenAccept(packs -> {
                    List<String> found =
                            packs.stream().flatMap(List::stream).sorted().toList();
                    if (!found.equals(expected)) {
                        throw new SimulationFailure("the packs hold " + found + " instead of " + expected);
                    }
                });
    }

    private static CompletableFuture<List<String>> contents(PackStore packs, BlobAddress pack) {
        return packs.state(pack)
                .thenCompose(state -> packs.directory(state.orElseThrow()))
                .thenCompose(entries -> packs.bodies(entries)
                        .thenApply(bodies -> entries.stream()
                                .map(entry -> describe(entry.key(), bodies.get(entry.number())))
                                .toList()));
    }

    private static String describe(Bytes key, @Nullable Bytes body) {
        return key.utf8() + "="
                + (body == null ? "damaged" : ChecksumAlgorithm.MD5.of(body).hex());
    }
}

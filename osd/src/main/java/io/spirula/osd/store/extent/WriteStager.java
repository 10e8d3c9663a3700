package io.spirula.osd.store.extent;

import io.spirula.osd.store.CompressionPolicy;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.ObjectStore.StagedWrites;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.BlockWrite;
import io.spirula.osd.store.disk.IoWorkers;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Makes data durable in free blocks ahead of its transaction; see {@link ObjectStore#stage}. */
final class WriteStager {
    private final StoreState state;
    private final StoreComponents parts;
    private final StoreLookups lookups;
    private final TransactionSubmitter submitter;
    private final SpaceUsageTracker capacity;
    private final IoWorkers workers;
    private final Executor reactor;
    private final Consumer<StoreException> failed;

    WriteStager(
            StoreState state,
            StoreComponents parts,
            StoreLookups lookups,
            TransactionSubmitter submitter,
            SpaceUsageTracker capacity,
            IoWorkers workers,
            Executor reactor,
            Consumer<StoreException> failed) {
        this.state = state;
        this.parts = parts;
        this.lookups = lookups;
        this.submitter = submitter;
        this.capacity = capacity;
        this.workers = workers;
        this.reactor = reactor;
        this.failed = failed;
    }

    void stage(List<ObjectChange.Write> writes, Consumer<StagedWrites> ready) {
        List<ObjectChange.Write> plain = writes.stream()
                .filter(write -> submitter
                                .compression
                                .apply(PoolUsageTotals.poolOf(write.object()))
                                .mode()
                        == CompressionPolicy.Mode.NONE)
                .toList();
        long bytes = plain.stream().mapToLong(write -> write.data().size()).sum();
        if (!state.isWritable() || bytes == 0 || capacity.delays(bytes)) {
            ready.accept(StagedWrites.NONE);
            return;
        }
        lookups.lookUp(() -> Optional.ofNullable(StagedData.allocate(parts.space(), plain)), staged -> {
            if (staged.isEmpty()) {
                ready.accept(StagedWrites.NONE);
            } else {
                capacity.submitted(bytes, 0, true);
                write(staged.get(), ready);
            }
        });
    }

    private void write(StagedData staged, Consumer<StagedWrites> ready) {
        List<BlockWrite> data = staged.writes();
        workers.write(() -> {
            try {
                parts.io().write(data);
                parts.io().sync();
            } catch (RuntimeException | OutOfMemoryError e) {
                reactor.execute(() -> failed.accept(
                        e instanceof StoreException why ? why : StoreException.failed("write the block file", e)));
                return;
            }
            reactor.execute(() -> {
                if (state.isWritable()) {
                    ready.accept(staged);
                }
            });
        });
    }
}

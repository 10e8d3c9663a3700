package io.spirula.osd.store.rocks;

import io.spirula.common.encoding.Bytes;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.Slots;
import java.util.ArrayList;
import java.util.List;

/**
 * Merges the small blocks of an object into its large ones, one object at a time. The new large block goes to a free
 * slot before the object's record refers to it, as for every large write, so a crash leaves either the old blocks or
 * the new one. If the object changes meanwhile, the merge is dropped.
 */
final class Folding {
    /** The largest number of chunks that are read and written at a time. A whole object of the usual size fits. */
    private static final int AT_ONCE = 64;

    private final RocksStore store;
    private final RocksCatalog catalog;
    private final StoredBlocks blocks;
    private final Slots slots;
    private final DiskReads reads;
    private final RocksSubmitter submitter;
    private boolean underWay;

    Folding(
            RocksStore store,
            RocksCatalog catalog,
            StoredBlocks blocks,
            Slots slots,
            DiskReads reads,
            RocksSubmitter submitter) {
        this.store = store;
        this.catalog = catalog;
        this.blocks = blocks;
        this.slots = slots;
        this.reads = reads;
        this.submitter = submitter;
    }

    /** Implements {@link ObjectStore#fold}. */
    boolean begin(Runnable done) {
        FragmentedObjects.Change object = underWay ? null : catalog.fragmented.next();
        if (object == null) {
            return false;
        }
        underWay = true;
        Runnable end = () -> {
            underWay = false;
            done.run();
        };
        store.lookUp(() -> StoreException.unlessFailed(() -> catalog.find(object.ref())), onode -> {
            List<Integer> chunks = onode.map(this::foldable).orElse(List.of());
            if (onode.isEmpty() || chunks.isEmpty()) {
                giveUp(object, end);
            } else {
                read(object, onode.get(), chunks, end);
            }
        });
        return true;
    }

    /** Returns chunks that are worth rewriting: those with a base that a clone shares would take more space. */
    private List<Integer> foldable(Onode onode) {
        return onode.foldable(AT_ONCE).stream()
                .filter(chunk -> {
                    Place place = onode.place(chunk);
                    return place == null || !slots.isShared(place.slot());
                })
                .toList();
    }

    private void giveUp(FragmentedObjects.Change object, Runnable end) {
        catalog.fragmented.forget(object);
        end.run();
    }

    private void read(FragmentedObjects.Change object, Onode onode, List<Integer> chunks, Runnable end) {
        long start = (long) chunks.getFirst() * Onode.CHUNK;
        long length = (chunks.getLast() + 1L) * Onode.CHUNK - start;
        ReadPlan plan;
        try {
            plan = blocks.plan(onode, start, length, false);
        } catch (StoreException e) {
            giveUp(object, end); // a scrub reports the damage
            return;
        }
        reads.read(plan, new ObjectStore.ReadDone() {
            @Override
            public void done(Bytes data) {
                List<ObjectChange.Write> writes = new ArrayList<>();
                for (int chunk : chunks) {
                    long offset = (long) chunk * Onode.CHUNK;
                    int at = (int) (offset - start);
                    Bytes whole = data.slice(at, Math.min(Onode.CHUNK, data.size() - at));
                    writes.add(new ObjectChange.Write(object.ref().object(), offset, whole));
                }
                write(object, writes, end);
            }

            @Override
            public void failed(StoreException why) {
                giveUp(object, end);
            }
        });
    }

    private void write(FragmentedObjects.Change object, List<ObjectChange.Write> writes, Runnable end) {
        if (!catalog.fragmented.isLast(object)) {
            end.run();
            return;
        }
        store.stage(writes, staged -> {
            try (staged) {
                if (staged == ObjectStore.Staged.NONE) {
                    giveUp(object, end); // the block file is full
                } else if (catalog.fragmented.isLast(object)) {
                    submitter.rewrite(object.ref(), writes, staged, end);
                } else {
                    end.run();
                }
            }
        });
    }
}

package io.spirula.osd.store.rocks;

import io.spirula.common.encoding.Bytes;
import io.spirula.osd.store.Attempt;
import io.spirula.osd.store.NotInMemory;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.DiskOperations;
import io.spirula.osd.store.disk.OmapListings;
import io.spirula.osd.store.disk.OmapPages;
import io.spirula.osd.store.disk.PageWaits;
import io.spirula.osd.store.disk.Slots;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs reads of the disk on other threads, and passes their results to the reactor. Small reads of the block file need
 * no thread where the system offers {@link PageWaits}.
 */
final class DiskReads {
    private final RocksDatabase db;
    private final BlockIo io;
    private final StoredBlocks blocks;
    private final Slots slots;
    private final Executor reactor;
    private final OmapListings listings;
    /** Opens {@link #pageWaits}. Null once the first small read of the block file has done that. */
    private @Nullable Supplier<@Nullable PageWaits> openWaits;

    private @Nullable PageWaits pageWaits;
    private boolean closed;

    DiskReads(
            RocksDatabase db,
            BlockIo io,
            StoredBlocks blocks,
            Slots slots,
            Executor reactor,
            Supplier<@Nullable PageWaits> openWaits) {
        this.openWaits = openWaits;
        this.db = db;
        this.io = io;
        this.blocks = blocks;
        this.slots = slots;
        this.reactor = reactor;
        listings = new OmapListings(io::runReader);
    }

    /** Drops the results of all reads that have not completed. */
    void close() {
        closed = true;
        if (pageWaits != null) {
            pageWaits.close();
        }
    }

    /** Does the reads that an attempt was missing, and passes their results to {@code then}. */
    void read(NotInMemory e, Consumer<Map<Object, @Nullable Object>> then) {
        io.runReader(() -> {
            Map<Object, @Nullable Object> results;
            try {
                results = Attempt.read(e.missing);
            } catch (RuntimeException | OutOfMemoryError mistake) {
                reactor.execute(() -> {
                    throw mistake; // the reactor's handler ends the daemon
                });
                return;
            }
            reactor.execute(() -> {
                if (!closed) {
                    then.accept(results);
                }
            });
        });
    }

    /** Visits an omap from a key on, like {@link OwnerReads#each}. The database must have all its changes. */
    void visitOmap(int family, Onode onode, Bytes first, BiPredicate<Bytes, Bytes> visitor) {
        OmapPages pages = onode.pages;
        listings.visit(
                onode.number,
                first,
                (from, pairs) -> pages.visit(db.reads().omaps(family), onode.number, from, pairs),
                (from, pairs) -> {
                    try {
                        pages.visit(
                                (start, end, entries) -> db.each(family, start, end, entries),
                                onode.number,
                                from,
                                pairs);
                    } catch (StoreException e) {
                        // The read of the page meets the error again.
                    }
                },
                visitor);
    }

    /** Must be called when a change of the omap of the object with this number is submitted. */
    void omapChanges(long object) {
        listings.changes(object);
    }

    /**
     * Reads an object's data as it is at the time of the call. The slots that are read are not reused before the read
     * has completed.
     */
    void read(ReadPlan plan, ObjectStore.ReadDone done) {
        plan.inFile().forEach(piece -> slots.pin(piece.place().slot()));
        if (!plan.needsCacheOnly() || !awaitPage(plan, done)) {
            readElsewhere(plan, done);
        }
    }

    /** Executes a small plan on the reactor once the page cache has its data. Returns false if that is not possible. */
    private boolean awaitPage(ReadPlan plan, ObjectStore.ReadDone done) {
        if (pageWaits == null) {
            openPageWaits();
            return false;
        }
        DiskOperations.Operation operation = io.operations.begin();
        boolean waits = pageWaits.await(plan.inFile().getLast().fileEnd() - 1, () -> {
            operation.close();
            Bytes data = blocks.executeAtOnce(plan);
            if (data == null) {
                readElsewhere(plan, done);
            } else {
                finish(plan, () -> done.done(data));
            }
        });
        if (!waits) {
            operation.close();
        }
        return waits;
    }

    private void openPageWaits() {
        Supplier<@Nullable PageWaits> open = openWaits;
        openWaits = null;
        if (open != null) {
            io.runReader(() -> {
                PageWaits opened = open.get();
                reactor.execute(() -> {
                    pageWaits = opened;
                    if (closed) {
                        close();
                    }
                });
            });
        }
    }

    private void readElsewhere(ReadPlan plan, ObjectStore.ReadDone done) {
        boolean mayLend = done.isForClient();
        RocksDatabase.View view = plan.needsDatabase() ? db.view(RocksDatabase.DATA) : null;
        io.runReader(() -> {
            Bytes data;
            LongSupplier waited =
                    plan.isSmall() && plan.inFile().isEmpty() ? blocks.directReads.startElsewhere() : null;
            try (view) {
                Bytes lent = mayLend ? plan.lend(io) : null;
                data = lent != null ? lent : blocks.execute(plan, view);
            } catch (StoreException e) {
                reactor.execute(() -> finish(plan, () -> done.failed(e)));
                return;
            } catch (RuntimeException | OutOfMemoryError mistake) {
                reactor.execute(() -> {
                    throw mistake;
                });
                return;
            }
            long nanos = waited == null ? 0 : waited.getAsLong();
            reactor.execute(() -> {
                if (waited != null) {
                    blocks.directReads.waited(nanos);
                }
                plan.fillCache();
                finish(plan, () -> done.done(data));
            });
        });
    }

    private void finish(ReadPlan plan, Runnable tell) {
        plan.inFile().forEach(piece -> slots.unpin(piece.place().slot()));
        if (!closed) {
            tell.run();
        }
    }
}

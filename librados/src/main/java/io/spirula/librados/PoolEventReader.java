package io.spirula.librados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.event.ObjectEvent;
import io.spirula.common.event.WriteEventObjectNames;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Reads and trims a pool's {@linkplain IoCtx#events change events}, the records that OSDs keep of client writes.
 * {@link WriteEventObjectNames} describes the RADOS objects that store them. All methods run on the client's reactor.
 *
 * <p>After a PG split or merge, the older and the newer events of one object may be stored by different PGs. Later
 * writes have greater versions even across PGs. The reader therefore returns events in version order, and holds an
 * event back while older ones are unread.
 */
final class PoolEventReader {
    private static final int LISTING_PAGE = 1000;

    private final AsyncIoCtx io;
    private final int max;

    /**
     * Creates a reader of the {@linkplain IoCtx#events change events} (records of client writes) of an I/O context's
     * pool.
     *
     * @param max the largest number of events to read from one placement group
     */
    PoolEventReader(AsyncIoCtx io, int max) {
        IoCtxSettings settings = io.settings;
        this.io = io.completedBy(null)
                .with(settings.atSnapshot(ObjectId.HEAD)
                        .withSnapContext(SnapContext.EMPTY)
                        .withNamespace(WriteEventObjectNames.NAMESPACE));
        this.max = max;
    }

    private PgPool pool() {
        PgPool pool = io.client.osdMap().pool(io.pool.id());
        if (pool == null) {
            throw RadosException.of(Errno.ENOENT, "pool '" + io.pool.name() + "' does not exist");
        }
        return pool;
    }

    /**
     * Reads the next page of the pool's {@linkplain IoCtx#events change events} (records of client writes) after a
     * position.
     */
    CompletableFuture<EventPage> read(EventPosition from) {
        PgPool pool = pool();
        int merge = pool.lastPgMergeMeta().readyEpoch();
        if (merge != from.merge()) {
            return findLocators(ObjectCursor.START, new TreeMap<>(from.newest()))
                    .thenCompose(found -> read(new EventPosition(merge, found)));
        }
        TreeMap<String, String> newest = new TreeMap<>(from.newest());
        WriteEventObjectNames.locators(pool, pool.pgNum()).forEach(locator -> newest.putIfAbsent(locator.utf8(), ""));
        List<PgEventRead> pgReads = new ArrayList<>();
        newest.forEach((locator, key) -> pgReads.add(new PgEventRead(Bytes.of(locator), key)));
        return all(pgReads, PgEventRead::start).thenCompose(all -> {
            // If PGs merged meanwhile, older events may have been added to an object that was read before them.
            return pool().pgNum() == pool.pgNum()
                    ? CompletableFuture.completedFuture(merge(pgReads, from))
                    : read(from);
        });
    }

    /**
     * Lists the pool to find the locator keys of all objects that store its change events. This is necessary after a PG
     * merge, because the keys of the former PGs cannot be computed from the current pg_num.
     */
    private CompletableFuture<TreeMap<String, String>> findLocators(ObjectCursor from, TreeMap<String, String> found) {
        return io.list(from, LISTING_PAGE).thenCompose(page -> {
            page.objects()
                    .forEach(object -> found.putIfAbsent(object.locatorKey().utf8(), ""));
            return page.next().isEnd() ? CompletableFuture.completedFuture(found) : findLocators(page.next(), found);
        });
    }

    private static EventPage merge(List<PgEventRead> pgReads, EventPosition from) {
        String limit = pgReads.stream()
                .filter(pgRead -> pgRead.hasMore)
                .map(pgRead -> pgRead.reached)
                .min(Comparator.naturalOrder())
                .orElse(null);
        TreeMap<String, String> newest = new TreeMap<>(from.newest());
        List<ObjectEvent> events = new ArrayList<>();
        for (PgEventRead pgRead : pgReads) {
            var ready = limit == null ? pgRead.events : pgRead.events.headMap(limit, true);
            if (!ready.isEmpty()) {
                events.addAll(ready.values());
                newest.put(pgRead.locator.utf8(), ready.lastKey());
            }
        }
        events.sort(Comparator.comparing(ObjectEvent::version));
        boolean isGap = pgReads.stream().anyMatch(pgRead -> pgRead.isGap);
        return new EventPage(List.copyOf(events), new EventPosition(from.merge(), newest), isGap);
    }

    /**
     * Frees the space of the pool's change events up to a position. Removes each RADOS object that stores only such
     * events.
     */
    CompletableFuture<Void> acknowledge(EventPosition upTo) {
        return all(upTo.newest().entrySet(), read -> {
            Bytes locator = Bytes.of(read.getKey());
            return list(locator).thenCompose(objects -> {
                List<Bytes> done = objects.subList(0, firstUnread(objects, read.getValue()));
                return all(
                        done,
                        object -> ignoringAbsence(at(locator).remove(object).thenApply(removed -> true), true));
            });
        });
    }

    private static <T> CompletableFuture<Void> all(Iterable<T> items, Function<T, CompletableFuture<?>> start) {
        List<CompletableFuture<?>> started = new ArrayList<>();
        items.forEach(item -> started.add(start.apply(item)));
        return Futures.all(started);
    }

    private AsyncIoCtx at(Bytes locator) {
        return io.with(io.settings.withLocatorKey(locator));
    }

    /**
     * Lists the RADOS objects that store one PG's change events, oldest first. They all have the locator key
     * {@code locator}.
     */
    private CompletableFuture<List<Bytes>> list(Bytes locator) {
        int hash = pool().hashKey(locator, WriteEventObjectNames.NAMESPACE);
        ObjectId first = new ObjectId(
                io.pool.id(), WriteEventObjectNames.NAMESPACE, locator, Bytes.EMPTY, 0, hash, /* max= */ false);
        return list(locator, new ObjectCursor(first), new ArrayList<>());
    }

    private CompletableFuture<List<Bytes>> list(Bytes locator, ObjectCursor from, List<Bytes> found) {
        return io.listByLocatorKey(from, LISTING_PAGE).thenCompose(page -> {
            page.objects().forEach(object -> found.add(object.name()));
            boolean hasMore = page.next().position.key().equals(locator);
            return hasMore ? list(locator, page.next(), found) : CompletableFuture.completedFuture(found);
        });
    }

    /**
     * Returns the index of the object at which reading continues after the event with the omap key {@code after}.
     * {@code objects} are the names of the RADOS objects that store one PG's change events, oldest first.
     */
    private static int firstUnread(List<Bytes> objects, String after) {
        int index = 0;
        while (index + 1 < objects.size()
                && WriteEventObjectNames.firstKey(objects.get(index + 1)).compareTo(after) <= 0) {
            index++;
        }
        return index;
    }

    /**
     * Returns the result of an operation on an object that stores change events, or {@code instead} if the object is
     * missing. Another reader may have removed it.
     */
    private static <T> CompletableFuture<T> ignoringAbsence(CompletableFuture<T> operation, T instead) {
        return operation.exceptionallyCompose(error ->
                RadosException.of(error).is(Errno.ENOENT) ? CompletableFuture.completedFuture(instead) : operation);
    }

    /** Reads and collects the unread change events of one PG, from the RADOS objects with one locator key. */
    private final class PgEventRead {
        private final Bytes locator;
        private final TreeMap<String, ObjectEvent> events = new TreeMap<>();
        private String reached;
        private boolean hasMore;
        private boolean isGap;

        PgEventRead(Bytes locator, String reached) {
            this.locator = locator;
            this.reached = reached;
        }

        CompletableFuture<Void> start() {
            return list(locator).thenCompose(objects -> read(objects, firstUnread(objects, reached)));
        }

        private CompletableFuture<Void> read(List<Bytes> objects, int index) {
            if (index >= objects.size()) {
                return CompletableFuture.allOf();
            }
            if (events.size() >= max) {
                hasMore = true;
                return CompletableFuture.allOf();
            }
            ReadOperation op = new ReadOperation();
            Step<Bytes> dropped = op.omapHeader();
            Step<ReadOperation.OmapPage> page = op.omap(Bytes.of(reached), Bytes.EMPTY, max - events.size());
            CompletableFuture<Boolean> isComplete = at(locator)
                    .operate(objects.get(index), op)
                    .thenApply(result -> {
                        isGap |= result.get(dropped).utf8().compareTo(reached) > 0;
                        return take(result.get(page));
                    });
            return ignoringAbsence(isComplete, true).thenCompose(done -> read(objects, done ? index + 1 : index));
        }

        /**
         * Decodes and collects the change events in one page of an object's omap. Returns whether it was the object's
         * last page.
         */
        private boolean take(ReadOperation.OmapPage page) {
            for (Map.Entry<Bytes, Bytes> entry : page.entries().entrySet()) {
                reached = entry.getKey().utf8();
                events.put(reached, ObjectEvent.CODEC.fromBytes(entry.getValue()));
            }
            return !page.more();
        }
    }
}

package io.spirula.rbd.internal;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.rbd.FeatureBits;
import io.spirula.common.types.Errno;
import io.spirula.librados.ClusterAccess;
import io.spirula.librados.IoCtx;
import io.spirula.librados.IoCtxRuntime;
import io.spirula.librados.PoolUsage;
import io.spirula.librados.RadosException;
import io.spirula.librados.internal.RadosCalls;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleConsumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Finds and removes the data objects and journal objects of an rbd image. */
record ImageObjectRemover(BooleanSupplier canceled) {

    /**
     * The assumed cost of one removal request, measured in listed objects. It decides whether to list the pool to find
     * an image's objects, or to send a removal for every possible object name.
     */
    private static final long LISTED_PER_REMOVAL = 20;
    /**
     * The image size, in objects, up to which a removal request is always sent for every possible object name. For
     * larger images, listing the pool may be cheaper.
     */
    private static final long FEW = 1024;

    private static final int PROGRESS_STEPS = 200;
    private static final long JOURNAL_OBJECTS_MAX = 1 << 20;

    /**
     * Aborts the removal if its task has been canceled.
     *
     * @throws CancellationException if it has
     */
    void checkCanceled() {
        if (canceled.getAsBoolean()) {
            throw new CancellationException();
        }
    }

    /** Removes the data of an image that has no snapshots. The caller holds the image's lock, if it has one. */
    void removeData(ImageHeader image, DoubleConsumer progress) {
        RbdPoolNamespace data = image.dataPool();
        if (data == null) {
            return;
        }
        String prefix = image.query("get_object_prefix").string() + ".";
        // The prefix itself is checked, because a client could replace the header between two queries.
        if (image.pool().isManager()
                && data.io().poolId() != image.pool().io().poolId()
                && !prefix.equals(image.dataPoolPrefix())) {
            throw RadosException.of(Errno.EPERM, "the header of " + image.id() + " names the data of another image");
        }
        Supplier<LongStream> numbers = candidates(image, data, prefix);
        long total = numbers.get().count();
        long step = Math.max(1, total / PROGRESS_STEPS);
        remove(
                data.io().withSnapContext(image.snapContext()),
                numbers.get().mapToObj(number -> prefix + HexFormat.of().toHexDigits(number)),
                started -> {
                    if (started % step == 0) {
                        progress.accept(Math.min(1, (double) started / Math.max(1, total)));
                    }
                });
    }

    /**
     * Returns the numbers of the image's data objects that may exist. Uses the object map if it is valid. Otherwise
     * returns all possible numbers, or lists the pool if that is cheaper.
     */
    private Supplier<LongStream> candidates(ImageHeader image, RbdPoolNamespace data, String prefix) {
        long count = objectCount(image);
        ObjectMap map = image.has(FeatureBits.OBJECT_MAP) && image.hasValidObjectMap(ImageHeader.HEAD)
                ? ObjectMap.load(image, ImageHeader.HEAD, count)
                : null;
        if (map != null) {
            return () -> LongStream.range(0, count).filter(map::mayExist);
        }
        if (count <= FEW || count <= objectsIn(data) / LISTED_PER_REMOVAL) {
            return () -> LongStream.range(0, count);
        }
        Pattern name = Pattern.compile(Pattern.quote(prefix) + "[0-9a-f]{16}");
        return () -> data.io()
                .objects()
                .map(object -> {
                    checkCanceled();
                    return object.name().utf8();
                })
                .filter(name.asMatchPredicate())
                .mapToLong(object -> HexFormat.fromHexDigitsToLong(object.substring(prefix.length())));
    }

    private static long objectsIn(RbdPoolNamespace pool) {
        String name = pool.io().poolName();
        PoolUsage usage = pool.rados().poolUsage(List.of(name));
        return ClusterAccess.statistics(usage, name).stats().get(ObjectStats.Counter.OBJECTS);
    }

    /**
     * Returns the number of data objects that an image can have, rounded up to whole object sets because of striping.
     */
    private static long objectCount(ImageHeader image) {
        Decoder size = image.query("get_size", ImageHeader.HEAD);
        int order = size.u8();
        long bytes = size.u64();
        long objects = bytes == 0 ? 0 : ((bytes - 1) >>> order) + 1;
        long set = image.has(FeatureBits.STRIPING)
                ? image.query("get_stripe_unit_count").skip(8).u64()
                : 1;
        return Math.ceilDiv(objects, set) * set;
    }

    /** Removes an image's journal, if it has one. Ceph: journal/JournalTrimmer.cc. */
    void removeJournal(ImageHeader image) {
        RbdPoolNamespace pool = image.pool();
        String header = "journal." + image.id();
        if (!image.hasObject(header)) {
            return;
        }
        Function<String, Decoder> get =
                method -> new Decoder(pool.io().exec(Bytes.of(header), "journal", method, Bytes.EMPTY));
        long poolId = get.apply("get_pool_id").u64();
        RbdPoolNamespace data = poolId < 0 ? pool : pool.other(poolId, pool.io().namespace());
        if (data != null) {
            int width = get.apply("get_splay_width").u8();
            long first = get.apply("get_minimum_set").u64() * width;
            // A writer may have begun the set after the active one.
            long end = (get.apply("get_active_set").u64() + 2) * width;
            if (first < end && Long.compareUnsigned(end - first, JOURNAL_OBJECTS_MAX) > 0) {
                throw RadosException.of(Errno.E2BIG, "the journal is too long: use the rbd tool");
            }
            String prefix = "journal_data." + pool.io().poolId() + "." + image.id() + ".";
            remove(data.io(), LongStream.range(first, end).mapToObj(number -> prefix + number), started -> {});
        }
        pool.remove(header);
    }

    /**
     * Removes the given RADOS objects, with several requests in flight at a time.
     *
     * @param started is called before each removal with the number of removals started so far
     */
    private void remove(IoCtx io, Stream<String> objects, LongConsumer started) {
        try (RequestWindow removals = new RequestWindow(io, 0)) {
            long count = 0;
            for (Iterator<String> names = objects.iterator(); names.hasNext(); ) {
                checkCanceled();
                started.accept(count++);
                Bytes name = Bytes.of(names.next());
                removals.add(
                        () -> RadosCalls.ifAbsent(IoCtxRuntime.onReactor(io).remove(name), CompletableFuture::allOf));
            }
        }
    }
}

package io.spirula.librados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.types.Errno;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * Stores large objects in many RADOS objects, in the format of libradosstriper and of {@code rados --striper}.
 * {@link IoCtx#striper} returns it. Immutable, and safe for use by several threads. Methods wait for the cluster.
 *
 * <p>An advisory lock keeps reads and writes apart from truncation and removal. Reads and writes fail with EBUSY if
 * another client is truncating or removing the object. Likewise, truncation and removal fail with EBUSY during a read
 * or write. Writes are not atomic: a concurrent reader may see a part of one.
 */
public final class Striper {
    private static final String STRIPE_UNIT = "striper.layout.stripe_unit";
    private static final String STRIPE_COUNT = "striper.layout.stripe_count";
    private static final String OBJECT_SIZE = "striper.layout.object_size";
    private static final String SIZE = "striper.size";

    /**
     * The lock that truncation and removal take on a striped object's first RADOS object. Source:
     * libradosstriper/RadosStriperImpl.cc.
     */
    private static final LockRequest EXCLUSIVE_LOCK =
            LockRequest.of("striper.lock").onExistingObject();

    private static final LockRequest SHARED_LOCK = EXCLUSIVE_LOCK.withTag("Tag");

    private static final List<String> INTERNAL_XATTRS =
            List.of(STRIPE_UNIT, STRIPE_COUNT, OBJECT_SIZE, SIZE, "lock." + EXCLUSIVE_LOCK.name());

    private static final int MAX_PARALLEL = 64;

    private final IoCtx io;
    /**
     * The I/O context for parallel operations. Its futures complete on the reactor instead of the application's
     * executor, whose threads may all be blocked in this striper's methods.
     */
    private final AsyncIoCtx async;

    private final StripeLayout layout;

    /**
     * Creates a striper on an I/O context.
     *
     * @param layout the layout of new objects
     */
    Striper(IoCtx io, StripeLayout layout) {
        this.io = io;
        async = io.async;
        this.layout = layout;
    }

    /** The layout and size of a striped object, which are attributes of its first RADOS object. */
    private record LayoutAndSize(StripeLayout layout, long size) {}

    private static Bytes part(Bytes object, long number) {
        return Bytes.concat(List.of(object, Bytes.of("." + HexFormat.of().toHexDigits(number))));
    }

    private LayoutAndSize head(Bytes first) {
        Map<Bytes, Bytes> attributes = io.xattrs(first);
        try {
            StripeLayout stored = new StripeLayout(
                    Math.toIntExact(number(attributes, STRIPE_UNIT)),
                    Math.toIntExact(number(attributes, STRIPE_COUNT)),
                    Math.toIntExact(number(attributes, OBJECT_SIZE)));
            return new LayoutAndSize(stored, number(attributes, SIZE));
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new RadosException(Errno.EINVAL, "the layout of striped object '" + first + "'", e);
        }
    }

    private static long number(Map<Bytes, Bytes> attributes, String name) {
        return Long.parseLong(
                attributes.getOrDefault(Bytes.of(name), Bytes.EMPTY).utf8());
    }

    private static Bytes text(long number) {
        return Bytes.of(Long.toString(number));
    }

    /**
     * Writes a part of an object, from byte {@code offset} on. Creates the object if it does not exist.
     *
     * @throws RadosException with EOPNOTSUPP if the pool is erasure-coded without overwrites, and the write does not
     *     append to whole stripes of its RADOS objects. The object then keeps its size and data.
     */
    public void write(Bytes object, long offset, Bytes data) {
        Bytes first = part(object, 0);
        try (HeldLock lock = lockForWrite(first)) {
            LayoutAndSize head = head(first);
            List<StripeLayout.Extent> extents = head.layout.extents(offset, data.size());
            extents.forEach(extent -> checkWritable(part(object, extent.object()), extent.offset()));
            extend(first, offset + data.size());
            inParallel(0, extents.size(), i -> {
                StripeLayout.Extent extent = extents.get((int) i);
                List<Bytes> slices = extent.slices().stream()
                        .map(s -> data.slice(s.start(), s.length()))
                        .toList();
                return async.write(part(object, extent.object()), extent.offset(), Bytes.concat(slices));
            });
            lock.check();
        }
    }

    /**
     * Rejects an unaligned or non-appending write to an erasure-coded pool without overwrites. The OSD would reject it
     * too, but only after the striped object's size attribute had been increased.
     */
    private void checkWritable(Bytes part, long offset) {
        int alignment = io.appendAlignment();
        if (alignment != 0 && (offset % alignment != 0 || offset != partBytes(part))) {
            throw new RadosException(
                    Errno.EOPNOTSUPP,
                    "without allow_ec_overwrites, pool '" + io.poolName() + "' only appends at multiples of "
                            + alignment + " bytes");
        }
    }

    private long partBytes(Bytes part) {
        try {
            return io.stat(part).size();
        } catch (RadosException e) {
            if (!e.is(Errno.ENOENT)) {
                throw e;
            }
            return 0;
        }
    }

    private HeldLock lockForWrite(Bytes first) {
        try {
            return io.holdShared(first, SHARED_LOCK);
        } catch (RadosException e) {
            if (!e.is(Errno.ENOENT)) {
                throw e;
            }
        }
        WriteOperation creation = new WriteOperation()
                .create(true)
                .setXattr(STRIPE_UNIT, text(layout.stripeUnit()))
                .setXattr(STRIPE_COUNT, text(layout.stripeCount()))
                .setXattr(OBJECT_SIZE, text(layout.objectSize()))
                .setXattr(SIZE, text(0));
        operateUnless(Errno.EEXIST, first, creation);
        return io.holdShared(first, SHARED_LOCK);
    }

    private void extend(Bytes first, long size) {
        WriteOperation ifSmaller = new WriteOperation().compareXattr(SIZE, ObjectOperation.Comparison.GREATER, size);
        operateUnless(Errno.ECANCELED, first, ifSmaller.setXattr(SIZE, text(size)));
    }

    /** Runs a write operation, and ignores the errno {@code ignored}, which means that the change is not needed. */
    private void operateUnless(int ignored, Bytes object, WriteOperation operation) {
        try {
            io.operate(object, operation);
        } catch (RadosException e) {
            if (!e.is(ignored)) {
                throw e;
            }
        }
    }

    /**
     * Reads up to {@code length} bytes from {@code offset} on, and fewer if the striped object ends before. Unlike in
     * {@link IoCtx}, a length of 0 reads nothing.
     */
    public Bytes read(Bytes object, long offset, int length) {
        Bytes first = part(object, 0);
        try (HeldLock lock = io.holdShared(first, SHARED_LOCK)) {
            LayoutAndSize head = head(first);
            byte[] data = new byte[Math.clamp(head.size - offset, 0, length)];
            List<StripeLayout.Extent> extents = head.layout.extents(offset, data.length);
            inParallel(0, extents.size(), i -> {
                StripeLayout.Extent extent = extents.get((int) i);
                return unlessMissing(async.read(part(object, extent.object()), extent.offset(), extent.length())
                        .thenAccept(stored -> copy(stored, extent, data)));
            });
            lock.check();
            return Bytes.wrap(data);
        }
    }

    /** Copies the part of an extent that a RADOS object holds. The rest is a hole, which reads as zeros. */
    private static void copy(Bytes stored, StripeLayout.Extent extent, byte[] target) {
        int from = 0;
        for (StripeLayout.Slice slice : extent.slices()) {
            int length = Math.clamp(stored.size() - from, 0, slice.length());
            stored.slice(from, length).asReadOnlyBuffer().get(target, slice.start(), length);
            from += length;
        }
    }

    /** Returns an object's size. */
    public long size(Bytes object) {
        return head(part(object, 0)).size;
    }

    /**
     * Returns an object's size in bytes, and the modification time of its first RADOS object.
     *
     * @throws RadosException with ENOENT if the object does not exist
     */
    public ObjectStat stat(Bytes object) {
        return new ObjectStat(size(object), io.stat(part(object, 0)).modified());
    }

    /**
     * Returns the value of an extended attribute.
     *
     * @throws RadosException with ENOENT if the object does not exist, or with ENODATA if the attribute does not
     */
    public Bytes xattr(Bytes object, String name) {
        return io.xattr(part(object, 0), name);
    }

    /**
     * Returns an object's extended attributes by name, except for the striper's own layout, size and lock.
     *
     * @throws RadosException with ENOENT if the object does not exist
     */
    public Map<Bytes, Bytes> xattrs(Bytes object) {
        Map<Bytes, Bytes> attributes = new LinkedHashMap<>(io.xattrs(part(object, 0)));
        INTERNAL_XATTRS.forEach(name -> attributes.remove(Bytes.of(name)));
        return Collections.unmodifiableMap(attributes);
    }

    /**
     * Sets an extended attribute. Creates the object if it does not exist.
     *
     * @throws RadosException with EBUSY while another client truncates or removes the object
     */
    public void setXattr(Bytes object, String name, Bytes value) {
        Bytes first = part(object, 0);
        try (HeldLock lock = lockForWrite(first)) {
            lock.check();
            io.setXattr(first, name, value);
        }
    }

    /**
     * Removes an extended attribute.
     *
     * @throws RadosException with ENOENT if the object does not exist
     */
    public void removeXattr(Bytes object, String name) {
        io.removeXattr(part(object, 0), name);
    }

    /** Truncates an object, or extends it with zeros, to {@code size} bytes. */
    public void truncate(Bytes object, long size) {
        Bytes first = part(object, 0);
        try (HeldLock lock = io.holdExclusive(first, EXCLUSIVE_LOCK)) {
            LayoutAndSize head = head(first);
            if (size < head.size) {
                FileLayout parts = head.layout.ofFile();
                long kept = Math.max(1, parts.objectCount(size));
                removeParts(object, kept, head);
                inParallel(
                        parts.firstObjectAt(size),
                        kept,
                        n -> unlessMissing(truncatePart(part(object, n), parts.objectBytes(n, size))));
            }
            lock.check();
            io.setXattr(first, SIZE, text(size)); // last, so that a repeated call finds all parts
        }
    }

    /**
     * Truncates one of a striped object's RADOS objects. An erasure-coded pool without overwrites cannot truncate, so
     * there the object is rewritten with the remaining bytes.
     */
    private CompletableFuture<Void> truncatePart(Bytes part, long size) {
        if (io.appendAlignment() == 0) {
            return async.truncate(part, size);
        }
        CompletableFuture<Bytes> kept =
                size == 0 ? CompletableFuture.completedFuture(Bytes.EMPTY) : async.read(part, 0, (int) size);
        return kept.thenCompose(data -> async.writeFull(part, data));
    }

    public void remove(Bytes object) {
        Bytes first = part(object, 0);
        HeldLock lock = io.holdExclusive(first, EXCLUSIVE_LOCK);
        try {
            removeParts(object, 1, head(first));
            lock.check();
            io.remove(first);
        } finally {
            io.await(() -> unlessMissing(lock.closeAsync()));
        }
    }

    private void removeParts(Bytes object, long from, LayoutAndSize head) {
        inParallel(
                from, head.layout.ofFile().objectCount(head.size), n -> unlessMissing(async.remove(part(object, n))));
    }

    /** Returns the names of the striped objects of the IoCtx's namespace. */
    public Stream<Bytes> objects() {
        return listing().map(ListedObject::name);
    }

    Stream<ListedObject> listing() {
        Bytes suffix = part(Bytes.EMPTY, 0);
        return io.objects().mapMulti((listed, striped) -> {
            int length = listed.name().size() - suffix.size();
            if (length > 0 && listed.name().slice(length, suffix.size()).equals(suffix)) {
                striped.accept(
                        new ListedObject(listed.namespace(), listed.name().slice(0, length), listed.locatorKey()));
            }
        });
    }

    /**
     * Returns a future like {@code call} that ignores ENOENT. A striped object may be sparse, so some of its RADOS
     * objects may not exist.
     */
    private static CompletableFuture<Void> unlessMissing(CompletableFuture<Void> call) {
        return call.exceptionallyCompose(error -> {
            RadosException e = RadosException.of(error);
            return e.is(Errno.ENOENT) ? CompletableFuture.completedFuture(null) : CompletableFuture.failedFuture(e);
        });
    }

    /**
     * Runs an operation for each index from {@code to - 1} down to {@code from}, in parallel batches, and waits for
     * all.
     */
    private void inParallel(long from, long to, LongFunction<CompletableFuture<Void>> operation) {
        long next = to;
        while (next > from) {
            List<CompletableFuture<Void>> batch = new ArrayList<>();
            while (next > from && batch.size() < MAX_PARALLEL) {
                next--;
                batch.add(operation.apply(next));
            }
            io.await(() -> CompletableFuture.allOf(batch.toArray(CompletableFuture[]::new)));
        }
    }
}

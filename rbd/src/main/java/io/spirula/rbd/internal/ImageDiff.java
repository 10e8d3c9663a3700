package io.spirula.rbd.internal;

import io.spirula.common.env.Futures;
import io.spirula.common.rbd.FeatureBits;
import io.spirula.common.rbd.ObjectStates;
import io.spirula.rbd.internal.ImageLayout.ObjectExtent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the ranges of an image that have changed since a snapshot, from the OSDs' lists of clones. Object maps only
 * serve to skip missing objects, so a wrong fast-diff state cannot hide a change. Ceph: librbd's api/DiffIterate.cc.
 */
public final class ImageDiff {
    /** The maximum number of stripe units whose changes are collected and sorted together. */
    private static final int UNITS_A_STEP = 256;

    /** A changed range of the image. It has only zeros now unless {@code hasData}. */
    public record Change(long offset, long length, boolean hasData) {}

    private final @Nullable ImageView from;
    private final ImageView to;
    private final @Nullable ObjectMap fromMap;
    private final @Nullable ObjectMap toMap;
    private final @Nullable ImageDiff ofParent;

    /** Prepares a diff between two states of an image. If {@code from} is null, it is one to an image of zeros. */
    public ImageDiff(@Nullable ImageView from, ImageView to) {
        this.from = from;
        this.to = to;
        fromMap = from == null ? null : from.loadObjectMap();
        toMap = to.loadObjectMap();
        ImageView parent = to.parent();
        ofParent = from == null && parent != null ? new ImageDiff(null, parent) : null;
    }

    /** Passes the changes to a visitor on this thread, in the order of their offsets. */
    public void forEach(Consumer<Change> visitor) {
        long step = (long) UNITS_A_STEP * to.smallestStripeUnit();
        for (long offset = 0; offset < to.sizeBytes(); offset += step) {
            List<Change> found = Collections.synchronizedList(new ArrayList<>());
            to.header().pool().await(collect(offset, Math.min(step, to.sizeBytes() - offset), found));
            found.sort(Comparator.comparingLong(Change::offset));
            found.forEach(visitor);
        }
    }

    /** Returns the size of all objects that have been created or changed, as if they had no holes. */
    public long changedObjectBytes() {
        ObjectMap fastDiff = to.has(FeatureBits.FAST_DIFF) && to.flags() == 0 ? toMap : null;
        AtomicLong total = new AtomicLong();
        try (RequestWindow queries = new RequestWindow(to.data(), 0)) {
            to.layout().forEachExtent(0, to.sizeBytes(), extent -> {
                if (fastDiff != null) {
                    total.addAndGet(fastDiff.state(extent.object()) == ObjectStates.EXISTS ? extent.length() : 0);
                } else {
                    queries.add(() -> versions(extent.object()).thenAccept(versions -> {
                        int newer = versions.at(to.snapshot());
                        total.addAndGet(
                                newer != ObjectVersions.ABSENT && newer != older(versions) ? extent.length() : 0);
                    }));
                }
            });
        }
        return total.get();
    }

    private CompletableFuture<ObjectVersions> versions(long object) {
        boolean mayExist = toMap == null
                || toMap.mayExist(object)
                || (from != null && (fromMap == null || fromMap.mayExist(object)));
        return mayExist ? to.versions(object) : CompletableFuture.completedFuture(ObjectVersions.NONE);
    }

    private int older(ObjectVersions versions) {
        return from == null ? ObjectVersions.ABSENT : versions.at(from.snapshot());
    }

    private CompletableFuture<Void> collect(long offset, long length, List<Change> found) {
        List<CompletableFuture<Void>> queries = new ArrayList<>();
        to.layout()
                .forEachExtent(
                        offset,
                        length,
                        extent -> queries.add(
                                versions(extent.object()).thenCompose(versions -> collect(extent, versions, found))));
        return Futures.all(queries);
    }

    private CompletableFuture<Void> collect(ObjectExtent extent, ObjectVersions versions, List<Change> found) {
        int older = older(versions);
        int newer = versions.at(to.snapshot());
        long dataEnd = dataEnd(to, extent.object(), versions, newer);
        long oldDataEnd = from == null ? 0 : dataEnd(from, extent.object(), versions, older);
        ImageDiff inherited = ofParent;
        List<CompletableFuture<Void>> queries = new ArrayList<>();
        if (older != ObjectVersions.ABSENT && newer != ObjectVersions.ABSENT) {
            versions.changes(older, newer)
                    .forEach(range -> report(extent, range.offset(), range.offset() + range.length(), dataEnd, found));
        } else if (older != newer) {
            report(extent, 0, Math.max(oldDataEnd, dataEnd), dataEnd, found);
        } else if (inherited != null) {
            to.layout()
                    .forEachPart(
                            to.inherited(extent),
                            (offset, at, length) -> queries.add(inherited.collect(offset, length, found)));
        } else {
            report(extent, dataEnd, oldDataEnd, dataEnd, found); // The overlap with the parent may have shrunk.
        }
        return Futures.all(queries);
    }

    /** Returns the offset in an object from which an image has only zeros. */
    private static long dataEnd(ImageView image, long object, ObjectVersions versions, int version) {
        return version == ObjectVersions.ABSENT
                ? image.layout().bytesBefore(object, image.overlapBytes())
                : versions.sizeBytes(version);
    }

    /** Reports a range of an object, as far as it lies within an extent. */
    private void report(ObjectExtent extent, long start, long end, long dataEnd, List<Change> found) {
        int limit = extent.offset() + extent.length();
        int first = Math.clamp(start, extent.offset(), limit);
        int last = Math.clamp(end, first, limit);
        int zeros = Math.clamp(dataEnd, first, last);
        to.layout()
                .forEachPart(
                        new ObjectExtent(extent.object(), first, zeros - first),
                        (offset, at, length) -> found.add(new Change(offset, length, true)));
        to.layout()
                .forEachPart(
                        new ObjectExtent(extent.object(), zeros, last - zeros),
                        (offset, at, length) -> found.add(new Change(offset, length, false)));
    }
}

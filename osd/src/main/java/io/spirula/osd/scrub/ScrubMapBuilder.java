package io.spirula.osd.scrub;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.scrub.ScrubMap;
import io.spirula.common.pg.scrub.ScrubObject;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.layout.ParityContributionDigests;
import io.spirula.osd.layout.RedundancyScheme;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.OmapPairs;
import io.spirula.osd.store.StoreException;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds one OSD's scrub map of a range of objects: sizes and attributes, and for a deep scrub digests of all data and
 * omaps. Reads in strides, with other tasks of the reactor in between. The range must not change until the map is done.
 * An unreadable object is recorded as an error of that object. Source: PGBackend::be_scan_list,
 * ReplicatedBackend::be_deep_scrub.
 */
public final class ScrubMapBuilder {
    /**
     * The read sizes and omap thresholds of a deep scrub.
     *
     * @param strideBytes osd_deep_scrub_stride
     * @param keys the number of omap keys in one read, osd_deep_scrub_keys
     * @param largeOmapKeys the number of keys above which an omap is large; {@code largeOmapBytes} is the same for
     *     bytes
     */
    public record Limits(long strideBytes, int keys, long largeOmapKeys, long largeOmapBytes) {}

    private static final int OMAP_BYTES_MAX = 4 << 20;

    // The most bytes of an object's attributes in a map. A range has few heads, but all their clones.
    private static final int HEAD_ATTRIBUTE_BYTES_MAX = 64 << 10;
    private static final int CLONE_ATTRIBUTE_BYTES_MAX = 1 << 10;

    private static final Bytes ATTRIBUTES_DIGEST = Bytes.of("_(digest of all attributes)");

    private final ObjectStore store;
    private final CollectionId collection;
    private final RedundancyScheme redundancy;
    private final PgShard self;
    private final ScrubRange range;
    private final boolean deep;
    private final Limits limits;
    private final Executor reactor;
    private final Consumer<ScrubMap> done;
    private final EVersion validThrough;
    private final ArrayDeque<ObjectId> left = new ArrayDeque<>();
    private final TreeMap<ObjectId, ScrubObject> found = new TreeMap<>();
    private boolean cancelled;

    /** Prepares to build a scrub map as of the PG's last_update. {@code done} runs later, on the reactor. */
    ScrubMapBuilder(
            PgMembership pg,
            PgStorage storage,
            ScrubRange range,
            boolean deep,
            Limits limits,
            Executor reactor,
            Consumer<ScrubMap> done) {
        this.range = range;
        this.deep = deep;
        this.limits = limits;
        this.reactor = reactor;
        this.done = done;
        store = storage.store();
        collection = storage.collection();
        redundancy = pg.map().redundancy();
        self = pg.self();
        validThrough = pg.lastUpdate();
    }

    ScrubMapBuilder start() {
        soon(this::list);
        return this;
    }

    /** Cancels building the scrub map. The callback does not run. */
    public void cancel() {
        cancelled = true;
    }

    private void soon(Runnable task) {
        reactor.execute(() -> {
            if (!cancelled) {
                task.run();
            }
        });
    }

    /** Reads from the store, then calls {@code then} with the result unless the build has been cancelled. */
    private <T> void lookUp(Supplier<T> reads, Consumer<T> then) {
        store.lookUp(reads, found -> {
            if (!cancelled) {
                then.accept(found);
            }
        });
    }

    private void list() {
        lookUp(() -> store.list(collection, range.start(), range.end(), Integer.MAX_VALUE), objects -> {
            objects.stream().filter(object -> !object.name().isEmpty()).forEach(left::add);
            next();
        });
    }

    private void next() {
        ObjectId object = left.poll();
        if (object == null) {
            done.accept(new ScrubMap(found, validThrough, EVersion.ZERO));
            return;
        }
        lookUp(() -> new ScannedObject(object), one -> {
            if (deep && !one.statError) {
                one.digest = -1;
                one.readData(0);
            } else {
                one.end();
            }
        });
    }

    /** The state of scanning one object for the scrub map: its attributes, digests and read errors. */
    private final class ScannedObject implements ObjectStore.ReadCallback {
        private final ObjectId object;
        private long size;
        private SortedMap<Bytes, Bytes> attributes = new TreeMap<>();
        private boolean statError;
        private boolean readError;
        private @Nullable Integer digest;
        private @Nullable Integer omapDigest;
        private final @Nullable ParityContributionDigests shares = deep ? redundancy.codingShares(self) : null;
        private long at;
        private long omapKeys;
        private long omapBytes;
        private @Nullable Bytes omapAfter;

        ScannedObject(ObjectId object) {
            this.object = object;
            try {
                size = store.size(collection, object);
                attributes = condensed(object, store.attributes(collection, object));
            } catch (StoreException e) {
                statError = true;
            }
        }

        private void readData(long offset) {
            at = offset;
            if (at >= size) {
                readHeader();
            } else {
                store.read(collection, object, at, Math.min(redundancy.stride(limits.strideBytes), size - at), this);
            }
        }

        @Override
        public void done(Bytes data) {
            digest = data.crc32c(digest == null ? -1 : digest);
            if (shares != null) {
                shares.add(data);
            }
            soon(() -> readData(at + Math.max(1, data.size())));
        }

        @Override
        public void failed(StoreException why) {
            soon(this::unreadable);
        }

        private void unreadable() {
            readError = true;
            digest = null;
            omapDigest = null;
            end();
        }

        /** Reads a part of the omap, or ends the object with a read error. */
        private <T> void readOmap(Supplier<T> reads, Consumer<T> then) {
            lookUp(() -> StoreException.unlessFailed(reads), part -> part.ifPresentOrElse(then, this::unreadable));
        }

        private void readHeader() {
            readOmap(() -> store.omapHeader(collection, object), header -> {
                omapDigest = header.isEmpty() ? -1 : header.crc32c(-1);
                readPairs();
            });
        }

        private void readPairs() {
            readOmap(() -> store.omap(collection, object, omapAfter, limits.keys, OMAP_BYTES_MAX), this::take);
        }

        private void take(SortedMap<Bytes, Bytes> page) {
            if (page.isEmpty()) {
                end();
                return;
            }
            Encoder pairs = new Encoder(1024);
            for (Map.Entry<Bytes, Bytes> pair : page.entrySet()) {
                pairs.bytes(pair.getKey()).bytes(pair.getValue());
                omapKeys++;
                omapBytes += pair.getValue().size();
            }
            omapDigest = pairs.toBytes().crc32c(omapDigest == null ? -1 : omapDigest);
            omapAfter = page.lastKey();
            soon(this::readPairs);
        }

        private void end() {
            if (shares != null && digest != null) {
                attributes = new TreeMap<>(attributes);
                attributes.put(ParityContributionDigests.ATTRIBUTE, shares.digests());
            }
            boolean large = omapKeys > limits.largeOmapKeys || omapBytes > limits.largeOmapBytes;
            ScrubObject.LocalScrubErrors errors = new ScrubObject.LocalScrubErrors(readError, statError, false, false);
            ScrubObject.OmapSizeStats omap = new ScrubObject.OmapSizeStats(
                    large, large ? omapKeys : 0, large ? omapBytes : 0, omapBytes, omapKeys);
            found.put(
                    object,
                    new ScrubObject(statError ? -1 : size, false, attributes, digest, omapDigest, errors, omap));
            soon(ScrubMapBuilder.this::next);
        }
    }

    /**
     * Returns an object's attributes for the scrub map, with the user xattrs replaced by one digest if they are large.
     */
    private static SortedMap<Bytes, Bytes> condensed(ObjectId object, SortedMap<Bytes, Bytes> attributes) {
        SortedMap<Bytes, Bytes> clients = new TreeMap<>();
        SortedMap<Bytes, Bytes> kept = new TreeMap<>();
        attributes.forEach((name, value) -> (ObjectCopyComparison.isClients(name) ? clients : kept).put(name, value));
        int limit = object.snap() == ObjectId.HEAD ? HEAD_ATTRIBUTE_BYTES_MAX : CLONE_ATTRIBUTE_BYTES_MAX;
        if (ObjectStore.weight(clients) <= limit) {
            return attributes;
        }
        kept.replaceAll((_, value) -> value.compact()); // A slice would keep the whole record in memory.
        kept.put(
                ATTRIBUTES_DIGEST,
                Bytes.of(Integer.toHexString(OmapPairs.of(clients).encoded().crc32c(-1))));
        return kept;
    }
}

package io.spirula.osd.cls.user;

import static io.spirula.osd.cls.ClassMethod.Flag.READ;
import static io.spirula.osd.cls.ClassMethod.Flag.WRITE;
import static io.spirula.osd.cls.ClassMethodHelpers.change;
import static io.spirula.osd.cls.ClassMethodHelpers.inStruct;
import static io.spirula.osd.cls.ClassMethodHelpers.query;
import static io.spirula.osd.cls.ClassMethodHelpers.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethod.Result;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.ObjectClass;
import io.spirula.osd.cls.OmapAccess;
import io.spirula.osd.cls.OmapPage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The object class {@code user}: keeps an RGW user's buckets in the omap, and the sum of their sizes in the omap
 * header.
 */
public final class UserClass implements ObjectClass {
    private static final Logger LOG = LoggerFactory.getLogger(UserClass.class);

    /** The most buckets that one call lists. */
    private static final int MOST_ENTRIES = 1000;

    @Override
    public String name() {
        return "user";
    }

    @Override
    public List<ClassMethod> methods() {
        return List.of(
                change("set_buckets_info", inStruct(UserClass::setBuckets)),
                change("complete_stats_sync", inStruct(UserClass::completeSync)),
                change("remove_bucket", inStruct(UserClass::removeBucket)),
                query("list_buckets", UserClass::listBuckets),
                query("get_header", UserClass::getHeader),
                change("reset_user_stats", inStruct(UserClass::resetStats)),
                new ClassMethod("reset_user_stats2", Set.of(READ, WRITE), UserClass::resetStatsPage));
    }

    private static UserStatsOmapHeader header(ClassMethodContext object) {
        Bytes header = object.omapHeader();
        return header.isEmpty()
                ? UserStatsOmapHeader.NONE
                : ClassMethodContext.stored(UserStatsOmapHeader.CODEC, header);
    }

    private static void store(ClassMethodContext object, UserStatsOmapHeader header) {
        object.setOmapHeader(UserStatsOmapHeader.CODEC.toBytes(header));
    }

    private static @Nullable BucketEntry entry(ClassMethodContext object, Bytes name) {
        require(!name.isEmpty(), Errno.EINVAL);
        return OmapAccess.find(object, name, BucketEntry.CODEC);
    }

    private static Instant later(Instant a, Instant b) {
        return a.isBefore(b) ? b : a;
    }

    /**
     * Adds buckets to the user's list if the request's add flag is set, or else updates the statistics of listed
     * buckets. Ceph: cls_user_set_buckets_op.
     */
    private static void setBuckets(ClassMethodContext object, Decoder in) {
        List<BucketEntry> entries = in.list(BucketEntry.CODEC::decode);
        boolean add = in.bool();
        Instant time = in.time();
        UserStatsOmapHeader header = header(object);
        UserStats total = header.stats();
        SortedMap<Bytes, Bytes> changed = new TreeMap<>();
        for (BucketEntry given : entries) {
            BucketEntry old = entry(object, given.bucket().name());
            if (old == null && !add) {
                continue; // The bucket has been removed meanwhile.
            }
            BucketEntry base = old == null ? given : old;
            if (base.counted()) {
                total = total.minus(base.stats());
            }
            BucketEntry entry = add
                    ? new BucketEntry(base.bucket().withId(given.bucket().id()), base.stats(), given.created(), true)
                    : new BucketEntry(base.bucket(), given.stats(), base.created(), true);
            changed.put(given.bucket().name(), BucketEntry.CODEC.toBytes(entry));
            total = total.plus(entry.stats());
        }
        if (!changed.isEmpty()) {
            object.setOmap(changed);
        }
        store(object, new UserStatsOmapHeader(total, header.synced(), later(header.updated(), time)));
    }

    private static void completeSync(ClassMethodContext object, Decoder in) {
        Instant time = in.time();
        UserStatsOmapHeader header = header(object);
        store(object, new UserStatsOmapHeader(header.stats(), later(header.synced(), time), header.updated()));
    }

    private static void removeBucket(ClassMethodContext object, Decoder in) {
        UserBucket bucket = in.get(UserBucket.CODEC);
        UserStatsOmapHeader header = header(object);
        BucketEntry entry = entry(object, bucket.name());
        if (entry == null) {
            return;
        }
        OmapAccess.remove(object, bucket.name());
        if (entry.counted()) {
            store(
                    object,
                    new UserStatsOmapHeader(header.stats().minus(entry.stats()), header.synced(), header.updated()));
        }
    }

    /**
     * The input of the method {@code user.list_buckets}. Ceph: cls_user_list_buckets_op.
     *
     * @param marker the name after which the list starts
     * @param end the name before which the list ends, or empty
     */
    private record ListBucketsRequest(Bytes marker, int max, Bytes end) {}

    private static void listBuckets(ClassMethodContext object, Decoder in, Encoder out) {
        ListBucketsRequest asked = in.struct(
                2,
                (body, version) ->
                        new ListBucketsRequest(body.bytes(), body.i32(), version >= 2 ? body.bytes() : Bytes.EMPTY));
        int max = asked.max < 0 ? MOST_ENTRIES : Math.min(asked.max, MOST_ENTRIES);
        OmapPage page = object.omap(asked.marker, Bytes.EMPTY, max)
                .until(name -> !asked.end.isEmpty() && asked.end.compareTo(name) <= 0);
        List<BucketEntry> entries = new ArrayList<>();
        page.pairs().forEach((name, value) -> {
            try {
                entries.add(BucketEntry.CODEC.fromBytes(value));
            } catch (MalformedInput e) {
                LOG.debug("ignoring the malformed entry of bucket {}", name.utf8(), e);
            }
        });
        Bytes marker = page.more() ? page.lastKey() : Bytes.EMPTY;
        out.struct(
                1,
                1,
                o -> o.list(entries, BucketEntry.CODEC::encode).bytes(marker).bool(page.more()));
    }

    private static void getHeader(ClassMethodContext object, Decoder in, Encoder out) {
        in.struct(1, (body, version) -> version);
        out.struct(1, 1, o -> o.put(UserStatsOmapHeader.CODEC, header(object)));
    }

    private static UserStats sum(OmapPage page) {
        return page.pairs().values().stream()
                .map(value ->
                        ClassMethodContext.stored(BucketEntry.CODEC, value).stats())
                .reduce(UserStats.NONE, UserStats::plus);
    }

    /** Computes the user's statistics from those of the buckets. */
    private static void resetStats(ClassMethodContext object, Decoder in) {
        Instant time = in.time();
        OmapPage page = object.omap(Bytes.EMPTY, Bytes.EMPTY, MOST_ENTRIES);
        UserStats total = sum(page);
        while (page.more()) {
            page = object.omap(page.pairs().lastKey(), Bytes.EMPTY, MOST_ENTRIES);
            total = total.plus(sum(page));
        }
        store(object, new UserStatsOmapHeader(total, Instant.EPOCH, time));
    }

    /**
     * Computes the statistics of one page of buckets, and stores them as the user's if it is the last page. As in Ceph
     * 16, this ignores the sum of earlier pages that the client sends.
     */
    private static Result resetStatsPage(ClassMethodContext object, Bytes input) {
        record Page(Instant time, Bytes marker) {}
        Page asked = new Decoder(input).struct(1, (in, version) -> {
            Page page = new Page(in.time(), in.bytes());
            in.get(UserStats.CODEC);
            return page;
        });
        OmapPage page = object.omap(asked.marker, Bytes.EMPTY, MOST_ENTRIES);
        UserStats stats = sum(page);
        if (!page.more()) {
            store(object, new UserStatsOmapHeader(stats, Instant.EPOCH, asked.time));
        }
        Encoder out = new Encoder();
        out.struct(
                1, 1, o -> o.bytes(page.lastKey()).put(UserStats.CODEC, stats).bool(page.more()));
        return Result.of(out.toBytes());
    }
}

package io.spirula.osd.cls.timeindex;

import static io.spirula.osd.cls.ClassMethodHelpers.change;
import static io.spirula.osd.cls.ClassMethodHelpers.inStruct;
import static io.spirula.osd.cls.ClassMethodHelpers.query;
import static io.spirula.osd.cls.ClassMethodHelpers.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.ObjectClass;
import io.spirula.osd.cls.OmapPage;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The object class {@code timeindex}: adds, lists and trims omap values that are indexed by time. */
public final class TimeindexClass implements ObjectClass {
    @Override
    public String name() {
        return "timeindex";
    }

    @Override
    public List<ClassMethod> methods() {
        return List.of(
                change("add", inStruct(TimeindexClass::add)),
                query("list", TimeindexClass::list),
                change("trim", inStruct(TimeindexClass::trim)));
    }

    /** An entry of a time index: a timestamp, a key suffix and a value. Ceph: cls_timeindex_entry. */
    private record Entry(Instant time, Bytes extension, Bytes value) {
        static final Codec<Entry> CODEC = Codec.struct(
                1,
                1,
                (e, out) -> out.time(e.time).bytes(e.extension).bytes(e.value),
                in -> new Entry(in.time(), in.name(), in.name()));

        /** Matches a key as Ceph's sscanf does: the extension ends at a space, and after 255 characters. */
        private static final Pattern KEY =
                Pattern.compile("1_(\\d{1,10})\\.(\\d{1,6})_\\s*(\\S{0,255}).*", Pattern.DOTALL);

        /**
         * Parses an omap entry of the time index, or returns null if the key is malformed. As in Ceph, the stored
         * microseconds become the nanoseconds of the time.
         */
        static @Nullable Entry of(Bytes key, Bytes value) {
            Matcher m = KEY.matcher(new String(key.toArray(), StandardCharsets.ISO_8859_1));
            return m.matches()
                    ? new Entry(
                            Instant.ofEpochSecond(Long.parseLong(m.group(1)), Long.parseLong(m.group(2))),
                            key.slice(m.start(3), m.end(3) - m.start(3)),
                            value)
                    : null;
        }
    }

    private static void add(ClassMethodContext object, Decoder in) {
        SortedMap<Bytes, Bytes> pairs = new TreeMap<>();
        for (Entry e : in.list(Entry.CODEC::decode)) {
            pairs.put(Bytes.concat(List.of(TimeOrderedOmapKeys.of(e.time), e.extension)), e.value);
        }
        if (!pairs.isEmpty()) {
            object.setOmap(pairs);
        }
    }

    private static void list(ClassMethodContext object, Decoder in, Encoder out) {
        TimeOrderedOmapKeys.ListRequest asked = TimeOrderedOmapKeys.ListRequest.decode(in);
        OmapPage page = asked.read(object, asked.max() < 0 ? TimeOrderedOmapKeys.MOST_ENTRIES : asked.max())
                .until(asked.ends());
        List<Entry> entries = page.pairs().entrySet().stream()
                .map(pair -> Entry.of(pair.getKey(), pair.getValue()))
                .filter(Objects::nonNull)
                .toList();
        out.struct(
                1,
                1,
                o -> o.list(entries, Entry.CODEC::encode).bytes(page.lastKey()).bool(page.more()));
    }

    /**
     * Removes one batch of entries in a range of times, or of markers if these are not empty. Clients repeat the call
     * until it fails with ENODATA. Ceph: cls_timeindex_trim_op.
     */
    private static void trim(ClassMethodContext object, Decoder in) {
        Instant fromTime = in.time();
        Instant toTime = in.time();
        Bytes fromMarker = in.bytes();
        Bytes toMarker = in.bytes();
        Bytes from = fromMarker.isEmpty() ? TimeOrderedOmapKeys.of(fromTime) : fromMarker;
        Bytes to = toMarker.isEmpty() ? TimeOrderedOmapKeys.of(toTime) : toMarker;
        OmapPage page = object.omap(from, TimeOrderedOmapKeys.PREFIX, TimeOrderedOmapKeys.MOST_ENTRIES)
                .until(key -> TimeOrderedOmapKeys.compare(key, to) > 0);
        require(!page.pairs().isEmpty(), Errno.ENODATA);
        object.removeOmap(page.pairs().keySet());
    }
}

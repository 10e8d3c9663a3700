package io.spirula.osd.cls.log;

import static io.spirula.osd.cls.ClassMethodHelpers.change;
import static io.spirula.osd.cls.ClassMethodHelpers.query;
import static io.spirula.osd.cls.ClassMethodHelpers.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.ObjectClass;
import io.spirula.osd.cls.OmapPage;
import io.spirula.osd.cls.timeindex.TimeOrderedOmapKeys;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The object class {@code log}: adds, lists and trims time-ordered entries in an object's omap. */
public final class LogClass implements ObjectClass {
    private static final Logger LOG = LoggerFactory.getLogger(LogClass.class);

    private static final int NANOS_PER_MICRO = 1000;

    @Override
    public String name() {
        return "log";
    }

    @Override
    public List<ClassMethod> methods() {
        return List.of(
                change("add", LogClass::add),
                query("list", LogClass::list),
                change("trim", LogClass::trim),
                query("info", LogClass::info));
    }

    private static LogHeader header(ClassMethodContext object) {
        Bytes header = object.omapHeader();
        return header.isEmpty() ? LogHeader.NONE : ClassMethodContext.stored(LogHeader.CODEC, header);
    }

    /**
     * The input of the method {@code log.add}. Ceph: cls_log_add_op.
     *
     * @param monotonic whether an entry that is older than the newest one is stored under the newest one's time
     */
    private record AddRequest(List<LogEntry> entries, boolean monotonic) {}

    private static void add(ClassMethodContext object, Decoder in) {
        AddRequest addition = in.struct(
                2, (body, version) -> new AddRequest(body.list(LogEntry.CODEC::decode), version < 2 || body.bool()));
        LogHeader header = header(object);
        Bytes maxMarker = header.maxMarker();
        Instant maxTime = header.maxTime();
        SortedMap<Bytes, Bytes> pairs = new TreeMap<>();
        for (LogEntry entry : addition.entries) {
            Instant time = addition.monotonic && entry.time().isBefore(maxTime) ? maxTime : entry.time();
            maxTime = time.isAfter(maxTime) ? time : maxTime;
            Bytes id = entry.id().isEmpty()
                    ? Bytes.concat(List.of(TimeOrderedOmapKeys.of(time), Bytes.of(object.uniqueId())))
                    : entry.id();
            maxMarker = id.compareTo(maxMarker) > 0 ? id : maxMarker;
            pairs.put(id, LogEntry.CODEC.toBytes(entry.withId(id)));
        }
        if (!pairs.isEmpty()) {
            object.setOmap(pairs);
        }
        object.setOmapHeader(LogHeader.CODEC.toBytes(new LogHeader(maxMarker, maxTime)));
    }

    /** Lists log entries in a time range. If the start time is 0, the end time is ignored. */
    private static void list(ClassMethodContext object, Decoder in, Encoder out) {
        TimeOrderedOmapKeys.ListRequest asked = TimeOrderedOmapKeys.ListRequest.decode(in);
        OmapPage read = asked.read(object, asked.max() <= 0 ? TimeOrderedOmapKeys.MOST_ENTRIES : asked.max());
        Predicate<Bytes> ends = asked.from().equals(Instant.EPOCH) ? _ -> false : asked.ends();
        OmapPage page = read.until(ends);
        List<LogEntry> entries = new ArrayList<>();
        page.pairs().forEach((key, value) -> {
            try {
                entries.add(LogEntry.CODEC.fromBytes(value));
            } catch (MalformedInput e) {
                LOG.debug("ignoring the malformed log entry {}", key.utf8(), e);
            }
        });
        Bytes marker = read.pairs().keySet().stream().filter(ends).findFirst().orElse(read.lastKey());
        out.struct(
                1, 1, o -> o.list(entries, LogEntry.CODEC::encode).bytes(marker).bool(page.more()));
    }

    /**
     * The input of the method {@code log.trim}: a range of times, or of markers if these are not empty. Ceph:
     * cls_log_trim_op.
     */
    private record TrimRequest(Instant from, Instant to, Bytes fromMarker, Bytes toMarker) {
        static TrimRequest decode(Decoder in, int version) {
            return new TrimRequest(
                    in.time(),
                    in.time(),
                    version >= 2 ? in.bytes() : Bytes.EMPTY,
                    version >= 2 ? in.bytes() : Bytes.EMPTY);
        }

        /** Returns the exclusive end key of the range to trim. The range includes its end time or end marker. */
        Bytes end() {
            return toMarker.isEmpty()
                    ? TimeOrderedOmapKeys.of(to.plusNanos(NANOS_PER_MICRO))
                    : Bytes.concat(List.of(toMarker, Bytes.zeros(1)));
        }
    }

    /** Removes all entries of a range. Fails with ENODATA if there are none. */
    private static void trim(ClassMethodContext object, Decoder in) {
        TrimRequest trim = in.struct(2, TrimRequest::decode);
        Bytes from = trim.fromMarker.isEmpty() ? TimeOrderedOmapKeys.of(trim.from) : trim.fromMarker;
        SortedMap<Bytes, Bytes> first = object.omap(from, Bytes.EMPTY, 1).pairs();
        require(!first.isEmpty() && first.firstKey().compareTo(trim.end()) <= 0, Errno.ENODATA);
        object.removeOmapRange(first.firstKey(), trim.end());
    }

    private static void info(ClassMethodContext object, Decoder in, Encoder out) {
        in.struct(1, (body, version) -> version);
        out.struct(1, 1, o -> o.put(LogHeader.CODEC, header(object)));
    }
}

package io.spirula.osd.cls.journal;

import static io.spirula.osd.cls.ClassMethodHelpers.change;
import static io.spirula.osd.cls.ClassMethodHelpers.query;
import static io.spirula.osd.cls.ClassMethodHelpers.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.OmapAccess;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The cls_journal methods that create, list and expire a journal's tags. */
final class JournalTagMethods {
    private static final String TAG = "tag_";
    private static final String NEXT_ID = "next_tag_tid";
    private static final String NEXT_KIND = "next_tag_class";

    private JournalTagMethods() {}

    static List<ClassMethod> methods() {
        return List.of(
                JournalClass.value("get_next_tag_tid", NEXT_ID, OmapAccess.U64),
                query(
                        "get_tag",
                        (object, in, out) ->
                                out.put(JournalTag.CODEC, JournalClass.get(object, key(in.u64()), JournalTag.CODEC))),
                change("tag_create", JournalTagMethods::add),
                query("tag_list", JournalTagMethods::list));
    }

    private static Bytes key(long id) {
        return Bytes.of(TAG + "%016x".formatted(id));
    }

    /** Initializes the counters for tag ids and tag classes in a new journal header. */
    static void create(ClassMethodContext object) {
        OmapAccess.put(object, NEXT_ID, OmapAccess.U64, 0L);
        OmapAccess.put(object, NEXT_KIND, OmapAccess.U64, 0L);
    }

    private static void add(ClassMethodContext object, Decoder in) {
        long id = in.u64();
        long kind = in.u64();
        Bytes data = in.name();
        require(OmapAccess.raw(object, key(id)) == null, Errno.EEXIST);
        require(id == JournalClass.get(object, Bytes.of(NEXT_ID), OmapAccess.U64), Errno.ESTALE);
        long nextKind = JournalClass.get(object, Bytes.of(NEXT_KIND), OmapAccess.U64);
        if (kind == JournalTag.NEW_KIND) {
            kind = nextKind;
            OmapAccess.put(object, NEXT_KIND, OmapAccess.U64, nextKind + 1);
        } else {
            require(Long.compareUnsigned(kind, nextKind) < 0, Errno.EINVAL);
        }
        expire(object, JournalClientMethods.all(object));
        OmapAccess.put(object, NEXT_ID, OmapAccess.U64, id + 1);
        OmapAccess.put(object, key(id), JournalTag.CODEC, new JournalTag(id, kind, data));
    }

    /** Removes the tags that none of the connected clients needs any more. */
    static void expire(ClassMethodContext object, List<JournalClient> clients) {
        List<JournalClient> connected = clients.stream()
                .filter(client -> client.state() != JournalClient.DISCONNECTED)
                .toList();
        Optional<Long> oldest = oldest(connected);
        if (oldest.isEmpty()
                || connected.stream().anyMatch(client -> client.committed().isEmpty())) {
            return;
        }
        List<JournalTag> begun = begun(object, oldest.get());
        // Clients choose the ids, and Set.copyOf takes quadratic time for equal hash codes.
        Set<Long> newest = new HashSet<>(newestByKind(begun).values());
        List<Bytes> expired = begun.stream()
                .filter(tag -> !newest.contains(tag.id()))
                .map(tag -> key(tag.id()))
                .toList();
        if (!expired.isEmpty()) {
            object.removeOmap(expired);
        }
    }

    /** Returns the lowest tag id in the clients' commit positions, or empty if none has committed. */
    private static Optional<Long> oldest(List<JournalClient> clients) {
        return clients.stream()
                .flatMap(client -> client.committed().stream())
                .map(JournalPosition::tag)
                .min(Long::compareUnsigned);
    }

    private static Stream<JournalTag> after(ClassMethodContext object, Bytes key) {
        return OmapAccess.pairs(object, Bytes.of(TAG), key)
                .map(pair -> ClassMethodContext.stored(JournalTag.CODEC, pair.getValue()));
    }

    /** Returns the journal's tags in id order, up to and including the first whose id is at least {@code oldest}. */
    private static List<JournalTag> begun(ClassMethodContext object, long oldest) {
        List<JournalTag> found = new ArrayList<>();
        for (JournalTag tag : (Iterable<JournalTag>) after(object, Bytes.EMPTY)::iterator) {
            found.add(tag);
            if (Long.compareUnsigned(tag.id(), oldest) >= 0) {
                break;
            }
        }
        return found;
    }

    private static Map<Long, Long> newestByKind(List<JournalTag> tags) {
        Map<Long, Long> newest = new HashMap<>();
        tags.forEach(tag -> newest.put(tag.kind(), tag.id()));
        return newest;
    }

    /** Lists the tags that a client still needs. */
    private static void list(ClassMethodContext object, Decoder in, Encoder out) {
        long after = in.u64();
        long max = in.u64();
        Bytes id = in.name();
        Optional<Long> kind = in.bool() ? Optional.of(in.u64()) : Optional.empty();
        Map<Long, Long> first = oldest(List.of(JournalClientMethods.get(object, id)))
                .map(oldest -> newestByKind(begun(object, oldest)))
                .orElse(Map.of());
        List<JournalTag> found = new ArrayList<>();
        for (JournalTag tag : (Iterable<JournalTag>) after(object, after == 0 ? Bytes.EMPTY : key(after))::iterator) {
            if (Long.compareUnsigned(tag.id(), first.getOrDefault(tag.kind(), 0L)) >= 0
                    && kind.map(wanted -> wanted == tag.kind()).orElse(true)) {
                found.add(tag);
            }
            if (Long.compareUnsigned(found.size(), max) >= 0) {
                break;
            }
        }
        out.list(found, JournalTag.CODEC::encode);
    }
}

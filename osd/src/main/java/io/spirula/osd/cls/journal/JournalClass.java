package io.spirula.osd.cls.journal;

import static io.spirula.osd.cls.ClassMethodHelpers.change;
import static io.spirula.osd.cls.ClassMethodHelpers.query;
import static io.spirula.osd.cls.ClassMethodHelpers.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.ObjectClass;
import io.spirula.osd.cls.OmapAccess;
import java.util.List;
import java.util.stream.Stream;

/**
 * The object class {@code journal}, for rbd journals. The header object holds a journal's settings, clients and tags.
 */
public final class JournalClass implements ObjectClass {
    private static final String ORDER = "order";
    private static final String SPLAY_WIDTH = "splay_width";
    private static final String POOL = "pool_id";
    private static final String MINIMUM_SET = "minimum_set";
    private static final String ACTIVE_SET = "active_set";

    @Override
    public String name() {
        return "journal";
    }

    @Override
    public List<ClassMethod> methods() {
        return Stream.of(
                        List.of(
                                change("create", JournalClass::create),
                                value("get_order", ORDER, OmapAccess.U8),
                                value("get_splay_width", SPLAY_WIDTH, OmapAccess.U8),
                                value("get_pool_id", POOL, OmapAccess.U64),
                                value("get_minimum_set", MINIMUM_SET, OmapAccess.U64),
                                change("set_minimum_set", JournalClass::setMinimumSet),
                                value("get_active_set", ACTIVE_SET, OmapAccess.U64),
                                change("set_active_set", JournalClass::setActiveSet),
                                change("guard_append", (object, in) -> requireSpace(object, in.u64())),
                                change("append", JournalClass::append)),
                        JournalClientMethods.methods(),
                        JournalTagMethods.methods())
                .flatMap(List::stream)
                .toList();
    }

    /** Creates a class method that returns one omap value of the journal header. */
    static <T> ClassMethod value(String method, String key, Codec<T> codec) {
        return query(method, (object, in, out) -> out.put(codec, get(object, Bytes.of(key), codec)));
    }

    /**
     * Returns a decoded omap value of the journal header.
     *
     * @throws io.spirula.osd.cls.ClassMethodException with ENOENT if the key does not exist
     * @throws io.spirula.common.encoding.MalformedInput if the value is malformed
     */
    static <T> T get(ClassMethodContext object, Bytes key, Codec<T> codec) {
        return codec.fromBytes(OmapAccess.getRaw(object, key));
    }

    /** Returns the journal's splay width: the number of data objects over which it spreads its entries. */
    static int splayWidth(ClassMethodContext object) {
        return get(object, Bytes.of(SPLAY_WIDTH), OmapAccess.U8);
    }

    static void requireJournal(ClassMethodContext object) {
        get(object, Bytes.of(ORDER), OmapAccess.U8);
    }

    private static void create(ClassMethodContext object, Decoder in) {
        int order = in.u8();
        int splayWidth = in.u8();
        long pool = in.u64();
        require(OmapAccess.raw(object, Bytes.of(ORDER)) == null, Errno.EEXIST);
        OmapAccess.put(object, ORDER, OmapAccess.U8, order);
        OmapAccess.put(object, SPLAY_WIDTH, OmapAccess.U8, splayWidth);
        OmapAccess.put(object, POOL, OmapAccess.U64, pool);
        OmapAccess.put(object, ACTIVE_SET, OmapAccess.U64, 0L);
        OmapAccess.put(object, MINIMUM_SET, OmapAccess.U64, 0L);
        JournalTagMethods.create(object);
    }

    /** Advances the journal's minimum set: the oldest object set with entries that a client still needs. */
    private static void setMinimumSet(ClassMethodContext object, Decoder in) {
        long set = in.u64();
        require(Long.compareUnsigned(set, get(object, Bytes.of(ACTIVE_SET), OmapAccess.U64)) <= 0, Errno.EINVAL);
        advance(object, MINIMUM_SET, set);
    }

    /** Advances the journal's active set: the object set that receives new entries. */
    private static void setActiveSet(ClassMethodContext object, Decoder in) {
        long set = in.u64();
        require(Long.compareUnsigned(set, get(object, Bytes.of(MINIMUM_SET), OmapAccess.U64)) >= 0, Errno.EINVAL);
        advance(object, ACTIVE_SET, set);
    }

    private static void advance(ClassMethodContext object, String key, long set) {
        long current = get(object, Bytes.of(key), OmapAccess.U64);
        require(Long.compareUnsigned(set, current) >= 0, Errno.ESTALE);
        if (set != current) {
            OmapAccess.put(object, key, OmapAccess.U64, set);
        }
    }

    /**
     * Checks that a journal data object is smaller than {@code softLimit}.
     *
     * @throws io.spirula.osd.cls.ClassMethodException with EOVERFLOW if it is full, which makes the client move on to
     *     the next object set
     */
    private static void requireSpace(ClassMethodContext object, long softLimit) {
        require(!object.exists() || Long.compareUnsigned(object.size(), softLimit) < 0, Errno.EOVERFLOW);
    }

    private static void append(ClassMethodContext object, Decoder in) {
        long softLimit = in.u64();
        Bytes entries = in.bytes();
        require(Long.compareUnsigned(object.size(), softLimit) < 0, Errno.EOVERFLOW);
        object.write(object.size(), entries);
    }
}

package io.spirula.osd.cls.cephfs;

import static io.spirula.osd.cls.ClassMethodHelpers.change;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.ListingFilter;
import io.spirula.osd.cls.ObjectClass;
import io.spirula.osd.cls.OmapAccess;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The object class {@code cephfs}, for cephfs-data-scan: accumulates a file's size and mtime in its first data object,
 * and filters listings for first data objects.
 */
public final class CephfsClass implements ObjectClass {
    private static final Bytes FIRST_OBJECT = Bytes.of(".00000000");

    private static final Bytes TAG = Bytes.of("_scrub_tag");

    @Override
    public String name() {
        return "cephfs";
    }

    @Override
    public List<ClassMethod> methods() {
        return List.of(change("accumulate_inode_metadata", CephfsClass::accumulate));
    }

    @Override
    public Map<String, ListingFilter.Factory> filters() {
        return Map.of("inode_tag", CephfsClass::inodeTag);
    }

    /** The index and size of one data object of a CephFS file. Ceph: ObjCeiling. */
    private record DataObjectIndexAndSize(long number, long size) {
        static final Codec<DataObjectIndexAndSize> CODEC = Codec.struct(
                1, 1, (p, out) -> out.u64(p.number).u64(p.size), in -> new DataObjectIndexAndSize(in.u64(), in.u64()));
    }

    /**
     * The input of {@code accumulate_inode_metadata}: the names of three xattrs, and a data object's index, size and
     * mtime. Ceph: AccumulateArgs.
     */
    private record AccumulateArgs(
            Bytes last, Bytes newest, Bytes greatest, DataObjectIndexAndSize part, long modified) {
        static AccumulateArgs decode(Decoder in) {
            return in.struct(
                    1,
                    (body, version) -> new AccumulateArgs(
                            body.name(),
                            body.name(),
                            body.name(),
                            new DataObjectIndexAndSize(body.u64(), body.u64()),
                            body.u64()));
        }
    }

    /**
     * Updates three xattrs with a scanned data object of a file: the highest object index, the newest mtime, and the
     * largest object size.
     */
    private static void accumulate(ClassMethodContext object, Decoder in) {
        AccumulateArgs found = AccumulateArgs.decode(in);
        DataObjectIndexAndSize part = found.part;
        raise(
                object,
                found.last,
                DataObjectIndexAndSize.CODEC,
                part,
                Comparator.comparing(DataObjectIndexAndSize::number, Long::compareUnsigned));
        raise(object, found.newest, OmapAccess.U64, found.modified, Comparator.naturalOrder());
        raise(object, found.greatest, OmapAccess.U64, part.size, Long::compareUnsigned);
    }

    /** Sets an xattr to {@code value}, unless its current value is greater or equal. */
    private static <T> void raise(ClassMethodContext object, Bytes name, Codec<T> codec, T value, Comparator<T> order) {
        Bytes stored = object.attribute(name);
        if (stored == null || !isAsGreat(stored, codec, value, order)) {
            object.setAttribute(name, codec.toBytes(value));
        }
    }

    /**
     * Returns whether the stored value is at least {@code value}. Returns false if it is malformed, so that it gets
     * replaced.
     */
    private static <T> boolean isAsGreat(Bytes stored, Codec<T> codec, T value, Comparator<T> order) {
        try {
            Decoder in = new Decoder(stored);
            T old = in.get(codec);
            return !in.hasRemaining() && order.compare(value, old) <= 0;
        } catch (MalformedInput e) {
            return false;
        }
    }

    /**
     * Returns a PGLS filter that selects the first data object of each file, unless it already has the given scrub tag.
     */
    private static ListingFilter inodeTag(Decoder in) {
        Bytes tag = in.struct(1, (body, version) -> body.name());
        return (name, attributes) -> endsWith(name, FIRST_OBJECT) && (tag.isEmpty() || !hasTag(attributes, tag));
    }

    private static boolean endsWith(Bytes name, Bytes end) {
        return name.size() >= end.size()
                && name.slice(name.size() - end.size(), end.size()).equals(end);
    }

    private static boolean hasTag(ListingFilter.XattrReader attributes, Bytes tag) {
        Bytes stored = attributes.get(TAG);
        try {
            return stored != null && new Decoder(stored).bytes().equals(tag);
        } catch (MalformedInput e) {
            return false;
        }
    }
}

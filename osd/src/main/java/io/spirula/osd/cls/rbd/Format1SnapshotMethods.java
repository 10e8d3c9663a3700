package io.spirula.osd.cls.rbd;

import static io.spirula.osd.cls.ClassMethodHelpers.change;
import static io.spirula.osd.cls.ClassMethodHelpers.query;
import static io.spirula.osd.cls.ClassMethodHelpers.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import java.util.ArrayList;
import java.util.List;

/** The cls_rbd methods for the snapshots of format 1 images. */
final class Format1SnapshotMethods {
    private Format1SnapshotMethods() {}

    static List<ClassMethod> methods() {
        return List.of(
                query("snap_list", Format1SnapshotMethods::list),
                change("snap_add", Format1SnapshotMethods::add),
                change("snap_remove", Format1SnapshotMethods::remove),
                change("snap_rename", Format1SnapshotMethods::rename));
    }

    private static void list(ClassMethodContext object, Decoder in, Encoder out) {
        Format1Header header = Format1Header.read(object);
        out.u64(header.sequence())
                .list(
                        header.snapshots(),
                        (snapshot, o) ->
                                o.u64(snapshot.id()).u64(snapshot.imageSize()).bytes(snapshot.name()));
    }

    private static void requireFree(Format1Header header, Bytes name) {
        require(header.snapshots().stream().map(Format1Header.Snapshot::name).noneMatch(name::equals), Errno.EEXIST);
    }

    private static void add(ClassMethodContext object, Decoder in) {
        Format1Header header = Format1Header.read(object);
        Bytes name = in.name();
        long id = in.u64();
        require(Long.compareUnsigned(header.sequence(), id) <= 0, Errno.ESTALE);
        int count = header.snapshots().size();
        require(Long.compareUnsigned(count, SnapshotMethods.limit(object)) < 0, Errno.EDQUOT);
        requireFree(header, name);
        List<Format1Header.Snapshot> snapshots = new ArrayList<>(header.snapshots());
        snapshots.addFirst(new Format1Header.Snapshot(id, header.imageSize(), name));
        header.with(id, snapshots).store(object);
    }

    private static void remove(ClassMethodContext object, Decoder in) {
        Format1Header header = Format1Header.read(object);
        Bytes name = in.name();
        List<Format1Header.Snapshot> snapshots = new ArrayList<>(header.snapshots());
        require(snapshots.removeIf(snapshot -> snapshot.name().equals(name)), Errno.ENOENT);
        header.with(header.sequence(), snapshots).store(object);
    }

    private static void rename(ClassMethodContext object, Decoder in) {
        Format1Header header = Format1Header.read(object);
        long id = in.u64();
        Bytes name = in.name();
        requireFree(header, name);
        List<Format1Header.Snapshot> snapshots = new ArrayList<>(header.snapshots());
        // Ids are not unique, and the first one counts.
        int index = snapshots.stream().map(Format1Header.Snapshot::id).toList().indexOf(id);
        require(index >= 0, Errno.ENOENT);
        snapshots.set(index, new Format1Header.Snapshot(id, snapshots.get(index).imageSize(), name));
        header.with(header.sequence(), snapshots).store(object);
    }
}

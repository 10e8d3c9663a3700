package io.spirula.osd.cls.rbd;

import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ObjectClass;
import java.util.List;
import java.util.stream.Stream;

/** The object class {@code rbd}, which manages the metadata of block device images. */
public final class RbdClass implements ObjectClass {
    @Override
    public String name() {
        return "rbd";
    }

    @Override
    public List<ClassMethod> methods() {
        return Stream.of(
                        ImageHeaderMethods.methods(),
                        ParentMethods.methods(),
                        ChildImageMethods.methods(),
                        SnapshotMethods.methods(),
                        RbdDirectoryMethods.methods(),
                        ImageMetadataMethods.methods(),
                        DataObjectMethods.methods(),
                        ObjectMapMethods.methods(),
                        MigrationMethods.methods(),
                        Format1SnapshotMethods.methods(),
                        TrashAndNamespaceMethods.methods(),
                        GroupMethods.methods(),
                        MirrorPoolMethods.methods(),
                        MirrorImageMethods.methods(),
                        MirrorStatusMethods.methods())
                .flatMap(List::stream)
                .toList();
    }
}

package io.spirula.osd.cls.refcount;

import static io.spirula.osd.cls.ClassMethodHelpers.change;
import static io.spirula.osd.cls.ClassMethodHelpers.inStruct;
import static io.spirula.osd.cls.ClassMethodHelpers.query;
import static io.spirula.osd.cls.ClassMethodHelpers.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.ObjectClass;
import io.spirula.osd.cls.OmapAccess;
import java.util.List;

/**
 * The object class {@code refcount}: adds and removes references to an object, each identified by a tag that the client
 * chooses.
 */
public final class RefcountClass implements ObjectClass {
    private static final Bytes ATTRIBUTE = Bytes.of("refcount");

    /** The wildcard tag of the implicit reference, which an object without a refcount xattr may be assumed to have. */
    private static final Bytes IMPLICIT = Bytes.EMPTY;

    @Override
    public String name() {
        return "refcount";
    }

    @Override
    public List<ClassMethod> methods() {
        return List.of(
                change("get", inStruct((object, in) -> get(object, in.name(), in.bool()))),
                change("put", inStruct((object, in) -> put(object, in.name(), in.bool()))),
                change("set", inStruct((object, in) -> store(object, ObjectRefcount.of(in.list(Decoder::name))))),
                query("read", RefcountClass::read));
    }

    /**
     * Reads the references from the object's refcount xattr.
     *
     * @param implicit whether an object without that xattr counts as having one wildcard reference, which matches any
     *     tag
     */
    private static ObjectRefcount stored(ClassMethodContext object, boolean implicit) {
        require(object.existed(), Errno.ENOENT);
        Bytes value = object.attribute(ATTRIBUTE);
        return value == null
                ? ObjectRefcount.of(implicit ? List.of(IMPLICIT) : List.of())
                : ClassMethodContext.stored(ObjectRefcount.CODEC, value);
    }

    private static void store(ClassMethodContext object, ObjectRefcount references) {
        if (references.tags().isEmpty()) {
            object.remove();
        } else {
            object.setAttribute(ATTRIBUTE, ObjectRefcount.CODEC.toBytes(references));
        }
    }

    /** Adds a reference with the given tag to the object. Ceph: cls_refcount_get_op. */
    private static void get(ClassMethodContext object, Bytes tag, boolean implicit) {
        ObjectRefcount references = stored(object, implicit);
        references.tags().add(tag);
        store(object, references);
    }

    private static void put(ClassMethodContext object, Bytes tag, boolean implicit) {
        ObjectRefcount references = stored(object, implicit);
        require(!references.tags().isEmpty(), Errno.EINVAL);
        Bytes removed = implicit && !references.tags().contains(tag) ? IMPLICIT : tag;
        if (references.tags().remove(removed) && references.retired().add(tag)) {
            store(object, references);
        }
    }

    private static void read(ClassMethodContext object, Decoder in, Encoder out) {
        ObjectRefcount references = stored(object, in.struct(1, (body, version) -> body.bool()));
        out.struct(1, 1, o -> o.list(references.tags(), OmapAccess.STRING::encode));
    }
}

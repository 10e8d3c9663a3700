package io.spirula.osd.cls.cas;

import static io.spirula.osd.cls.ClassMethodHelpers.change;
import static io.spirula.osd.cls.ClassMethodHelpers.inStruct;
import static io.spirula.osd.cls.ClassMethodHelpers.query;
import static io.spirula.osd.cls.ClassMethodHelpers.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.ClassMethodException;
import io.spirula.osd.cls.ObjectClass;
import java.util.List;

/** The object class {@code cas}: creates deduplicated chunks, and adds and removes references to them. */
public final class CasClass implements ObjectClass {
    private static final Bytes ATTRIBUTE = Bytes.of("chunk_refs");

    /** The request flag to verify that an existing chunk has the same data. Ceph: FLAG_VERIFY. */
    private static final int VERIFY = 1;

    @Override
    public String name() {
        return "cas";
    }

    @Override
    public List<ClassMethod> methods() {
        return List.of(
                change("chunk_create_or_get_ref", inStruct(CasClass::createOrGet)),
                change("chunk_get_ref", inStruct(CasClass::get)),
                change("chunk_put_ref", inStruct(CasClass::put)),
                query("references_chunk", CasClass::referencesChunk));
    }

    private static ChunkReferences stored(ClassMethodContext chunk) {
        require(chunk.existed(), Errno.ENOENT);
        Bytes value = chunk.attribute(ATTRIBUTE);
        return value == null ? new ChunkRefsByObject() : ClassMethodContext.stored(ChunkReferences.CODEC, value);
    }

    private static void store(ClassMethodContext chunk, ChunkReferences references) {
        chunk.setAttribute(ATTRIBUTE, ChunkReferences.CODEC.toBytes(references));
    }

    /**
     * Adds a reference to a chunk, and creates the chunk if it does not exist. Ceph:
     * cls_cas_chunk_create_or_get_ref_op.
     */
    private static void createOrGet(ClassMethodContext chunk, Decoder in) {
        ObjectId source = in.get(ObjectId.CODEC);
        long flags = in.u64();
        Bytes data = in.bytes();
        ChunkReferences references = chunk.existed() ? stored(chunk) : new ChunkRefsByObject();
        if (!chunk.existed()) {
            chunk.writeFull(data);
        } else if ((flags & VERIFY) != 0) {
            require(chunk.read(0, 0).equals(data), Errno.ENOMSG);
        }
        references.add(source);
        store(chunk, references);
    }

    private static void get(ClassMethodContext chunk, Decoder in) {
        ObjectId source = in.get(ObjectId.CODEC);
        ChunkReferences references = stored(chunk);
        references.add(source);
        store(chunk, references);
    }

    private static void put(ClassMethodContext chunk, Decoder in) {
        ObjectId source = in.get(ObjectId.CODEC);
        ChunkReferences references = stored(chunk);
        require(references.remove(source), Errno.ENOLINK);
        if (references.isEmpty()) {
            chunk.remove();
        } else {
            store(chunk, references);
        }
    }

    /**
     * Checks whether the object's manifest refers to a chunk. Always fails with ENOLINK, because this OSD has no
     * manifest objects.
     */
    private static void referencesChunk(ClassMethodContext object, Decoder in, Encoder out) {
        in.bytes();
        throw new ClassMethodException(Errno.ENOLINK);
    }
}

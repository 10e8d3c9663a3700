package io.spirula.osd.cls.cas;

import static io.spirula.osd.cls.ClassMethods.change;
import static io.spirula.osd.cls.ClassMethods.inStruct;
import static io.spirula.osd.cls.ClassMethods.query;
import static io.spirula.osd.cls.ClassMethods.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.cls.ClassContext;
import io.spirula.osd.cls.ClassException;
import io.spirula.osd.cls.ClassMethod;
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

    private static ChunkReferences stored(ClassContext chunk) {
        require(chunk.existed(), Errno.ENOENT);
        Bytes value = chunk.attribute(ATTRIBUTE);
        return value == null ? new ChunkRefsByObject() : ClassContext.stored(ChunkReferences.CODEC, value);
    }

    private static void store(ClassContext chunk, ChunkReferences references) {
        chunk.setAttribute(ATTRIBUTE, ChunkReferences.CODEC.toBytes(references));
    }

    /**
     * Adds a reference to a chunk, and creates the chunk if it does not exist. Ceph:
     * cls_cas_chunk_create_or_get_ref_op.
     */
    private static void createOrGet(ClassContext chunk, Decoder in) {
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

    private static void get(ClassContext chunk, Decoder in) {
        ObjectId source = in.get(ObjectId.CODEC);
        ChunkReferences references = stored(chunk);
        references.add(source);
        store(chunk, references);
    }

    private static void put(ClassContext chunk, Decoder in) {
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
    private static void referencesChunk(ClassContext object, Decoder in, Encoder out) {
        in.bytes();
        throw new ClassException(Errno.ENOLINK);
    }
}

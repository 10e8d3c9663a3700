package io.spirula.osd.op;

import static io.spirula.osd.op.SingleObjectFixture.call;
import static io.spirula.osd.op.SingleObjectFixture.stat;
import static io.spirula.osd.op.SingleObjectFixture.writeFull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.cls.ObjectClassRegistry;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests that the classes {@code cas} and {@code refcount} remove an object with its last reference, and no sooner. */
class ReferenceCountClassesTest {
    private static final ObjectId A = source(1, "a", 0x1101);
    private static final ObjectId B = source(1, "b", 0x2101);
    private static final ObjectId OTHER_HASH = source(1, "c", 0x1201);
    private static final ObjectId OTHER_POOL = source(2, "a", 0x1101);

    private final SingleObjectFixture object =
            new SingleObjectFixture(ObjectClassRegistry.installed(), OpLimits.DEFAULT);

    @Test
    void aChunkCountsEachReferenceOfEachObject() {
        assertThat(cas("chunk_get_ref", A)).isEqualTo(-Errno.ENOENT);
        assertThat(createOrGet(A, 0, "data")).isZero();
        assertThat(createOrGet(B, 0, "other")).isZero();
        assertThat(cas("chunk_get_ref", A)).isZero();
        assertThat(cas("chunk_put_ref", OTHER_POOL)).isEqualTo(-Errno.ENOLINK);
        assertThat(cas("chunk_put_ref", B)).isZero();
        assertThat(cas("chunk_put_ref", B)).isEqualTo(-Errno.ENOLINK);
        assertRemovedAfter(A, A);
    }

    @Test
    void aChunkWithOtherDataIsNeitherReplacedNorReferenced() {
        assertThat(createOrGet(A, 1, "data")).isZero();
        assertThat(createOrGet(B, 1, "other")).isEqualTo(-Errno.ENOMSG);
        assertThat(createOrGet(A, 1, "data")).isZero();
        assertRemovedAfter(A, A);
    }

    @Test
    void referencesByHashAreCountedByPoolAndLowBits() {
        // The total, 12 bits, one counter: pool 1 as a signed varint, two bytes of the hash, the count.
        storeChunk(2, out -> out.u8(2).u8(12).u8(1).u8(2).u8(0x01).u8(0x01).u8(2));
        assertThat(cas("chunk_put_ref", OTHER_HASH)).isEqualTo(-Errno.ENOLINK);
        assertThat(cas("chunk_put_ref", OTHER_POOL)).isEqualTo(-Errno.ENOLINK);
        assertThat(cas("chunk_get_ref", OTHER_HASH)).isZero();
        assertRemovedAfter(A, B, OTHER_HASH);
    }

    @Test
    void referencesByPoolSurviveACountOfTwoBytes() {
        storeChunk(4, out -> out.u8(127).u8(1).u8(2).u8(127));
        assertThat(cas("chunk_put_ref", OTHER_POOL)).isEqualTo(-Errno.ENOLINK);
        assertThat(cas("chunk_get_ref", B)).isZero();
        assertRemovedAfter(Collections.nCopies(128, OTHER_HASH).toArray(ObjectId[]::new));
    }

    @Test
    void aPlainCountTakesAnyObject() {
        storeChunk(5, out -> out.u64(2));
        assertThat(cas("chunk_get_ref", A)).isZero();
        assertRemovedAfter(B, OTHER_POOL, B);
    }

    @Test
    void aChunkStaysIfItsReferencesCannotBeRead() {
        storeChunk(9, out -> out.u64(1));
        assertThat(cas("chunk_put_ref", A)).isEqualTo(-Errno.EIO);
        assertThat(object.contents()).isEqualTo("data");
    }

    @Test
    void aRepeatedPutDoesNotDropTheImplicitReference() {
        object.run(writeFull("data"));
        assertThat(refcount("put", "copy", false)).isEqualTo(-Errno.EINVAL);
        assertThat(refcount("get", "copy", true)).isZero();
        assertThat(refcount("put", "unknown", false)).isZero();
        assertThat(refcount("put", "copy", true)).isZero();
        assertThat(refcount("put", "copy", true)).isZero();
        assertThat(object.contents()).isEqualTo("data");
        assertThat(refcount("put", "original", true)).isZero();
        assertThat(object.result(stat())).isEqualTo(-Errno.ENOENT);
    }

    @Test
    void aCopyKeepsTheObjectAfterTheOriginalIsGone() {
        object.run(writeFull("data"));
        assertThat(refcount("get", "copy", true)).isZero();
        assertThat(refcount("put", "original", true)).isZero();
        assertThat(refcount("put", "original", true)).isZero();
        assertThat(object.contents()).isEqualTo("data");
        assertThat(refcount("put", "copy", true)).isZero();
        assertThat(refcount("get", "late", true)).isEqualTo(-Errno.ENOENT);
    }

    private void assertRemovedAfter(ObjectId... sources) {
        for (ObjectId source : sources) {
            assertThat(object.contents()).isEqualTo("data");
            assertThat(cas("chunk_put_ref", source)).isZero();
        }
        assertThat(object.result(stat())).isEqualTo(-Errno.ENOENT);
    }

    /** Stores a chunk whose references have one of the encodings of Ceph's chunk_refs_t. */
    private void storeChunk(int type, Consumer<Encoder> references) {
        Bytes name = Bytes.of("chunk_refs");
        Bytes value = struct(out -> out.u8(type).struct(1, 1, references));
        var args = new ObjectOpArgs.Xattr(name.size(), value.size(), 0, 0);
        var attribute = new ObjectOp(OsdOpCode.SETXATTR, args, Bytes.concat(List.of(name, value)));
        assertThat(object.result(writeFull("data"), attribute)).isZero();
    }

    private int createOrGet(ObjectId source, long flags, String data) {
        Bytes input = struct(out -> out.put(ObjectId.CODEC, source).u64(flags).string(data));
        return object.result(call("cas", "chunk_create_or_get_ref", input));
    }

    private int cas(String method, ObjectId source) {
        return object.result(call("cas", method, struct(out -> out.put(ObjectId.CODEC, source))));
    }

    private int refcount(String method, String tag, boolean implicit) {
        return object.result(
                call("refcount", method, struct(out -> out.string(tag).bool(implicit))));
    }

    private static Bytes struct(Consumer<Encoder> body) {
        return new Encoder().struct(1, 1, body).toBytes();
    }

    private static ObjectId source(long pool, String name, int hash) {
        return ObjectId.head(pool, Bytes.EMPTY, Bytes.EMPTY, Bytes.of(name), hash);
    }
}

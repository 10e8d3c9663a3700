package io.spirula.osd.op;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.event.WriteEventObjectNames;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.pg.PgNlsResponse;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.osd.cls.ListingFilter;
import io.spirula.osd.cls.ObjectClassRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PgObjectListerTest {
    private final SingleObjectFixture object =
            new SingleObjectFixture(ObjectClassRegistry.installed(), OpLimits.DEFAULT);

    private OpExecution.OpResult list(String type, String attribute, String value) {
        return list(type, new Encoder().string(attribute).string(value).toBytes());
    }

    private OpExecution.OpResult list(String type, Bytes parameters) {
        Bytes input = new Encoder(64)
                .string("pg")
                .string("filter")
                .string(type)
                .raw(parameters)
                .put(ObjectId.CODEC, ObjectId.MIN)
                .toBytes();
        ObjectOp op = new ObjectOp(OsdOpCode.PGNLS_FILTER, new ObjectOpArgs.PgList(10, 0), input);
        return new PgObjectLister(object.environment, new PgId(1, 0), 1, new TreeMap<>()).list(op, Bytes.EMPTY);
    }

    /** Returns an object that is placed by the key {@code key} with the hash 7. */
    private static ObjectId neighbour(String name) {
        return ObjectId.head(1, Bytes.EMPTY, Bytes.of("key"), Bytes.of(name), 7);
    }

    /** Lists up to 2 objects without a filter or with one that has no arguments. */
    private List<String> names(ObjectOp op) {
        TreeMap<ObjectId, Boolean> missing = new TreeMap<>();
        for (String name : List.of("b", "a", "c")) {
            missing.put(neighbour(name), true);
        }
        missing.put(ObjectId.head(1, Bytes.EMPTY, Bytes.of("later"), Bytes.of("d"), 7), true);
        missing.put(ObjectId.head(1, WriteEventObjectNames.NAMESPACE, Bytes.of("key"), Bytes.of("event"), 7), true);
        OpExecution.OpResult listing =
                new PgObjectLister(object.environment, new PgId(1, 0), 1, missing).list(op, Bytes.wrap(new byte[] {1}));
        return PgNlsResponse.CODEC.fromBytes(listing.output()).entries().stream()
                .map(entry -> entry.name().utf8())
                .toList();
    }

    @Test
    void objectsThatThisOsdLacksAreListed() {
        object.run(SingleObjectFixture.xattr(OsdOpCode.SETXATTR, "color", "red"));
        Bytes cursor = ObjectId.CODEC.toBytes(ObjectId.MIN);
        assertThat(names(new ObjectOp(OsdOpCode.PGNLS, new ObjectOpArgs.PgList(10, 0), cursor)))
                .containsExactlyInAnyOrder("object", "a", "b", "c", "d");
    }

    @Test
    void aFilterSelectsObjectsByTheCursorsLocatorKey() {
        Bytes input = new Encoder(64)
                .string("")
                .string("")
                .string("neighbours")
                .put(ObjectId.CODEC, neighbour("b"))
                .toBytes();
        assertThat(names(new ObjectOp(OsdOpCode.PGNLS_FILTER, new ObjectOpArgs.PgList(10, 0), input)))
                .containsExactly("b", "c");
    }

    @ParameterizedTest
    @CsvSource({"_color,red,true", "_color,blue,false", "color,red,false", "_size,red,false"})
    void aFilterSelectsObjectsByAnAttribute(String attribute, String value, boolean listed) {
        object.run(SingleObjectFixture.xattr(OsdOpCode.SETXATTR, "color", "red"));
        OpExecution.OpResult listing = list("plain", attribute, value);
        assertThat(listing.code()).isEqualTo(1);
        assertThat(listing.output().hex().contains(Bytes.of("object").hex())).isEqualTo(listed);
    }

    @Test
    void aClassHasFilters() {
        object.run(SingleObjectFixture.xattr(OsdOpCode.SETXATTR, "color", "red"));
        assertThat(listed("hello.hello", new Encoder().string("_color").string("red")))
                .isTrue();
        assertThat(listed("hello.hello", new Encoder().string("_color").string("blue")))
                .isFalse();
    }

    private boolean listed(String type, Encoder parameters) {
        OpExecution.OpResult listing = list(type, parameters.toBytes());
        assertThat(listing.code()).isEqualTo(1);
        return listing.output().hex().contains(Bytes.of("object").hex());
    }

    @ParameterizedTest
    @CsvSource({
        "1000.00000000, '', true",
        "1000.00000000, other, true",
        "1000.00000000, seen, false",
        "1000.00000001, '', false",
        "00000000, '', false"
    })
    void theFirstObjectsOfFilesAreListedUnlessTheyHaveATag(String name, String tag, boolean listed) {
        Bytes stored = new Encoder().string("seen").toBytes();
        Bytes parameters = new Encoder().struct(1, 1, out -> out.string(tag)).toBytes();
        ListingFilter filter =
                ObjectClassRegistry.installed().filter("cephfs.inode_tag").decode(new Decoder(parameters));
        assertThat(filter.selects(
                        Bytes.of(name), attribute -> attribute.equals(Bytes.of("_scrub_tag")) ? stored : null))
                .isEqualTo(listed);
    }

    @ParameterizedTest
    @CsvSource({
        "parent, EINVAL",
        "hello.none, EINVAL",
        "hello, EINVAL",
        ".hello, EINVAL",
        "rgw.none, EINVAL",
        "lua.none, EPERM"
    })
    void anUnknownFilterIsInvalid(String type, String error) {
        assertThat(Errno.nameOf(-list(type, "", "").code())).isEqualTo(error);
    }

    @ParameterizedTest
    @CsvSource({"a,0", "a,1", "z,0", "z,1"})
    void aCursorNamesNoObjectOfAnotherNamespace(String other, int hashStep) {
        Bytes own = Bytes.of("own");
        TreeMap<ObjectId, Boolean> all = new TreeMap<>();
        for (int i = 0; i < 400; i++) {
            int hash = Integer.reverse(-1 - i * hashStep);
            all.put(ObjectId.head(1, Bytes.of(other), Bytes.EMPTY, Bytes.of(i + "x".repeat(50_000)), hash), true);
            all.put(ObjectId.head(1, Bytes.of(other), Bytes.EMPTY, Bytes.of(i + "y"), hash), true);
            all.put(ObjectId.head(1, own, Bytes.EMPTY, Bytes.of("mine" + i), hash), true);
        }
        List<PgNlsResponse.Entry> listed = new ArrayList<>();
        ObjectId cursor = ObjectId.MIN;
        while (!cursor.max()) {
            var op = new ObjectOp(OsdOpCode.PGNLS, new ObjectOpArgs.PgList(1000, 0), ObjectId.CODEC.toBytes(cursor));
            var page = PgNlsResponse.CODEC.fromBytes(new PgObjectLister(object.environment, new PgId(1, 0), 1, all)
                    .list(op, own)
                    .output());
            assertThat(page.handle().namespace().utf8()).isNotEqualTo(other);
            assertThat(page.handle()).isGreaterThan(cursor);
            cursor = page.handle();
            listed.addAll(page.entries());
        }
        assertThat(listed).hasSize(400).doesNotHaveDuplicates();
    }
}

package io.spirula.osd.op;

import static io.spirula.osd.op.SingleObjectFixture.append;
import static io.spirula.osd.op.SingleObjectFixture.compareXattr;
import static io.spirula.osd.op.SingleObjectFixture.extent;
import static io.spirula.osd.op.SingleObjectFixture.omapCompare;
import static io.spirula.osd.op.SingleObjectFixture.omapKeys;
import static io.spirula.osd.op.SingleObjectFixture.omapSet;
import static io.spirula.osd.op.SingleObjectFixture.read;
import static io.spirula.osd.op.SingleObjectFixture.stat;
import static io.spirula.osd.op.SingleObjectFixture.truncate;
import static io.spirula.osd.op.SingleObjectFixture.write;
import static io.spirula.osd.op.SingleObjectFixture.writeFull;
import static io.spirula.osd.op.SingleObjectFixture.xattr;
import static io.spirula.osd.op.SingleObjectFixture.zero;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.types.Errno;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares results with those of an OSD of Ceph 16.2.15 with BlueStore for the same operations. */
class UpstreamResultsTest {
    private final SingleObjectFixture object = new SingleObjectFixture();

    private static ObjectOp bytes(long offset, int length) {
        return write(offset, "x".repeat(length));
    }

    static Stream<Arguments> holes() {
        return Stream.of(
                Arguments.of("0~10,1048576~10", List.of(bytes(0, 10), bytes(1 << 20, 10))),
                Arguments.of("5000~10", List.of(bytes(5000, 10))),
                Arguments.of("0~20,30~10", List.of(bytes(0, 10), bytes(10, 10), bytes(30, 10))),
                Arguments.of("0~100", List.of(write(0, "\0".repeat(100)))),
                Arguments.of("0~100,200~9800", List.of(bytes(0, 10000), zero(100, 100))),
                Arguments.of(
                        "0~1000,2000~10,151000~49000",
                        List.of(bytes(0, 200_000), zero(1000, 150_000), bytes(2000, 10))),
                Arguments.of("0~50", List.of(bytes(0, 100), zero(50, 100))),
                Arguments.of("0~10,10000~10", List.of(bytes(0, 10), bytes(10000, 10), zero(100, 100))),
                Arguments.of("0~10", List.of(bytes(0, 10), truncate(100_000))),
                Arguments.of("0~10", List.of(bytes(0, 100_000), truncate(10), truncate(5000))),
                Arguments.of(
                        "0~10,100~10",
                        List.of(writeFull("x".repeat(100_000)), writeFull("0123456789"), bytes(100, 10))),
                Arguments.of("0~10,20~5", List.of(bytes(0, 10), truncate(20), append("01234"))),
                Arguments.of("3000~70000", List.of(bytes(3000, 70000))),
                Arguments.of("0~30", List.of(bytes(0, 10), bytes(20, 10), bytes(5, 20))),
                Arguments.of("0~10", List.of(bytes(0, 10), write(100, ""))),
                Arguments.of("", List.of(writeFull(""))));
    }

    @ParameterizedTest
    @MethodSource("holes")
    void onlyWrittenBytesAreData(String expected, List<ObjectOp> writes) {
        writes.forEach(object::run);
        assertThat(extents(OsdOpCode.SPARSE_READ, 0, 100 << 20)).isEqualTo(expected);
        assertThat(extents(OsdOpCode.MAPEXT, 0, 100 << 20)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ' ',
            value = {
                "0 0 ''",
                "5 1000 5~5,1000~5",
                "5 0 ''",
                "1500 100 1500~100",
                "1500 10000 1500~500,5000~10",
                "5005 100 5005~5",
                "5010 10 ''",
                "100 100 ''"
            })
    void extentsAreThoseOfTheRange(long offset, long length, String expected) {
        object.run(bytes(0, 10));
        object.run(bytes(1000, 1000));
        object.run(bytes(5000, 10));
        assertThat(extents(OsdOpCode.SPARSE_READ, offset, length)).isEqualTo(expected);
        assertThat(extents(OsdOpCode.MAPEXT, offset, length)).isEqualTo(expected);
    }

    private String extents(OsdOpCode code, long offset, long length) {
        Decoder in = new Decoder(object.run(extent(code, offset, length, "")).output(0));
        StringBuilder text = new StringBuilder();
        long total = 0;
        for (int i = in.i32(); i > 0; i--) {
            long from = in.u64();
            long bytes = in.u64();
            total += bytes;
            text.append(text.isEmpty() ? "" : ",").append(from).append('~').append(bytes);
        }
        if (code == OsdOpCode.SPARSE_READ) {
            assertThat(in.bytes().size()).isEqualTo(total);
        }
        return text.toString();
    }

    static Stream<Arguments> vectors() {
        ObjectOp holds = compareXattr("a", "1", 1);
        ObjectOp fails = compareXattr("a", "9", 1).withFlags(ObjectOp.FLAG_FAILOK);
        return Stream.of(
                Arguments.of(1, List.of(holds)),
                Arguments.of(1, List.of(holds, holds)),
                Arguments.of(0, List.of(holds, read(0, 0))),
                Arguments.of(1, List.of(read(0, 0), holds)),
                Arguments.of(1, List.of(holds, stat())),
                Arguments.of(1, List.of(stat(), holds)),
                Arguments.of(0, List.of(holds, extent(OsdOpCode.SPARSE_READ, 0, 5, ""))),
                Arguments.of(1, List.of(holds, extent(OsdOpCode.MAPEXT, 0, 5, ""))),
                Arguments.of(1, List.of(holds, omapCompare("k", "v", 1))),
                Arguments.of(0, List.of(omapCompare("k", "v", 1))),
                Arguments.of(1, List.of(holds, omapKeys("", 10))),
                Arguments.of(0, List.of(holds, xattr(OsdOpCode.GETXATTR, "a", ""))),
                Arguments.of(1, List.of(fails, holds)),
                Arguments.of(0, List.of(holds, fails)),
                Arguments.of(0, List.of(holds, write(0, "H"))),
                Arguments.of(1, List.of(write(0, "H"), holds)),
                Arguments.of(1, List.of(holds, zero(100, 1))));
    }

    @ParameterizedTest
    @MethodSource("vectors")
    void aComparisonThatHoldsGives1UnlessALaterOperationSetsTheResult(int expected, List<ObjectOp> ops) {
        object.run(write(0, "hello"), xattr(OsdOpCode.SETXATTR, "a", "1"), omapSet("k", "v"));
        assertThat(object.result(ops.toArray(ObjectOp[]::new))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ' ',
            value = {
                "0 0 43 0 0 01000000dea45ee8",
                "0 0 100 0 0 01000000dea45ee8",
                "0 0 40 10 0 0400000073fbbc36d8af3a3c13e9b9a9e80d6a97",
                "0 0 40 10 -1 04000000cd93f4e2d1eeecf6fada1b8d2f668595",
                "1 0 0 0 0 01000000bc71da1f362d240b",
                "1 0 40 10 0 0400000022cfb15a471939dbee4b7566c446ca3694984fbaa7764ecd39d52531ff0d493d",
                "1 0 40 10 -1 04000000431eccb72ca51ab77c80f7b252ffd5cf67ccebd3c5d7fdac5625950c69ff4bdd",
                "1 3 10 10 0 01000000bf26c3f32ca623e7",
                "2 0 0 0 0 010000005ee2feb3",
                "2 0 40 10 -1 0400000067a735036041042f2523b855b5ab8650",
                "2 3 10 10 0 010000002018b139",
                "3 43 10 0 0 ''"
            })
    void checksums(int type, long offset, long length, int chunk, long seed, String expected) {
        SingleObjectFixture.Executed done =
                checksum(type, offset, length, chunk, new Encoder(8).u64(seed).toBytes());
        assertThat(done.result()).isZero();
        assertThat(done.output(0).hex()).isEqualTo(expected);
    }

    @Test
    void invalidChecksumsAreRefused() {
        Bytes seed = Bytes.zeros(8);
        assertThat(checksum(2, 0, 0, 10, seed).result()).isEqualTo(-Errno.EINVAL);
        assertThat(checksum(2, 0, 40, 7, seed).result()).isEqualTo(-Errno.EINVAL);
        assertThat(checksum(2, 40, 10, 10, seed).result()).isEqualTo(-Errno.EINVAL);
        assertThat(checksum(3, 0, 43, 0, seed).result()).isEqualTo(-Errno.EINVAL);
        assertThat(checksum(1, 0, 43, 0, Bytes.zeros(5)).result()).isEqualTo(-Errno.EINVAL);
        assertThat(checksum(0, 0, 43, 0, Bytes.EMPTY).result()).isEqualTo(-Errno.EINVAL);
    }

    private SingleObjectFixture.Executed checksum(int type, long offset, long length, int chunk, Bytes seed) {
        object.run(writeFull("The quick brown fox jumps over the lazy dog"));
        return object.run(
                new ObjectOp(OsdOpCode.CHECKSUM, new ObjectOpArgs.Checksum(offset, length, chunk, type), seed));
    }
}

package io.spirula.erasure;

import static jdk.incubator.vector.VectorOperators.AND;
import static jdk.incubator.vector.VectorOperators.LSHR;
import static jdk.incubator.vector.VectorOperators.XOR;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import jdk.incubator.vector.ByteVector;
import jdk.incubator.vector.VectorSpecies;

/**
 * SIMD loops for GF(2^8) arithmetic on chunks. One instruction looks up 16 or 64 nibbles in a table of their products
 * with a factor.
 *
 * <p>The JVM must compile each loop without creating objects: otherwise it is a hundred times slower. So loops are
 * small, and call no methods but those of vectors, which are always inlined. All arrays are processed from the byte
 * {@code from} to the byte {@code to}; the difference is a multiple of {@link #STEP}.
 */
final class SimdGaloisKernels {
    private static final VectorSpecies<Byte> SPECIES =
            hasWideLookups() ? ByteVector.SPECIES_512 : ByteVector.SPECIES_128;

    /** The number of bytes of a vector. */
    static final int STEP = SPECIES.length();

    private static final byte HALF = 15;

    private SimdGaloisKernels() {}

    /**
     * Returns whether the CPU can do a 64-byte table lookup in one instruction (AVX-512 VBMI). On other CPUs with wide
     * vectors, four 16-byte lookups are cheaper. The Vector API does not expose the difference.
     */
    private static boolean hasWideLookups() {
        if (ByteVector.SPECIES_PREFERRED.length() < ByteVector.SPECIES_512.length()) {
            return false;
        }
        try (Stream<String> lines = Files.lines(Path.of("/proc/cpuinfo"))) {
            return lines.anyMatch(line -> line.contains(" avx512vbmi"));
        } catch (IOException | UncheckedIOException e) {
            return false;
        }
    }

    /**
     * Returns two nibble lookup tables for each factor: its products with the 16 low nibbles, and with the 16 high
     * nibbles. Each table is repeated to fill a SIMD vector.
     */
    static byte[] tables(GaloisField field, int... factors) {
        byte[] tables = new byte[factors.length * 2 * STEP];
        for (int i = 0; i < tables.length; i++) {
            int half = i / STEP % 2 == 0 ? i % 16 : i % 16 << 4;
            tables[i] = (byte) field.multiply(factors[i / STEP / 2], half);
        }
        return tables;
    }

    /** Computes target = f * source in GF(2^8), where {@code tables} holds the factor f. */
    static void set(byte[] target, byte[] source, byte[] tables, int from, int to) {
        ByteVector lowTable = ByteVector.fromArray(SPECIES, tables, 0);
        ByteVector highTable = ByteVector.fromArray(SPECIES, tables, STEP);
        ByteVector half = ByteVector.broadcast(SPECIES, HALF);
        for (int i = from; i < to; i += STEP) {
            ByteVector bytes = ByteVector.fromArray(SPECIES, source, i);
            ByteVector low = bytes.lanewise(AND, half);
            ByteVector high = bytes.reinterpretAsInts()
                    .lanewise(LSHR, 4)
                    .reinterpretAsBytes()
                    .lanewise(AND, half);
            low.selectFrom(lowTable).lanewise(XOR, high.selectFrom(highTable)).intoArray(target, i);
        }
    }

    /** Computes sum = source and target = f * source in GF(2^8), where {@code tables} holds the factor f. */
    static void setWithSum(byte[] sum, byte[] target, byte[] source, byte[] tables, int from, int to) {
        ByteVector lowTable = ByteVector.fromArray(SPECIES, tables, 0);
        ByteVector highTable = ByteVector.fromArray(SPECIES, tables, STEP);
        ByteVector half = ByteVector.broadcast(SPECIES, HALF);
        for (int i = from; i < to; i += STEP) {
            ByteVector bytes = ByteVector.fromArray(SPECIES, source, i);
            ByteVector low = bytes.lanewise(AND, half);
            ByteVector high = bytes.reinterpretAsInts()
                    .lanewise(LSHR, 4)
                    .reinterpretAsBytes()
                    .lanewise(AND, half);
            bytes.intoArray(sum, i);
            low.selectFrom(lowTable).lanewise(XOR, high.selectFrom(highTable)).intoArray(target, i);
        }
    }

    /** Computes x = f * source and y = g * source in GF(2^8), where {@code tables} holds the factors f and g. */
    static void setBoth(byte[] x, byte[] y, byte[] source, byte[] tables, int from, int to) {
        ByteVector lowX = ByteVector.fromArray(SPECIES, tables, 0);
        ByteVector highX = ByteVector.fromArray(SPECIES, tables, STEP);
        ByteVector lowY = ByteVector.fromArray(SPECIES, tables, 2 * STEP);
        ByteVector highY = ByteVector.fromArray(SPECIES, tables, 3 * STEP);
        ByteVector half = ByteVector.broadcast(SPECIES, HALF);
        for (int i = from; i < to; i += STEP) {
            ByteVector bytes = ByteVector.fromArray(SPECIES, source, i);
            ByteVector low = bytes.lanewise(AND, half);
            ByteVector high = bytes.reinterpretAsInts()
                    .lanewise(LSHR, 4)
                    .reinterpretAsBytes()
                    .lanewise(AND, half);
            low.selectFrom(lowX).lanewise(XOR, high.selectFrom(highX)).intoArray(x, i);
            low.selectFrom(lowY).lanewise(XOR, high.selectFrom(highY)).intoArray(y, i);
        }
    }

    /**
     * Computes sum = source, x = f * source and y = g * source in GF(2^8), where {@code tables} holds the factors f and
     * g.
     */
    static void setBothWithSum(byte[] sum, byte[] x, byte[] y, byte[] source, byte[] tables, int from, int to) {
        ByteVector lowX = ByteVector.fromArray(SPECIES, tables, 0);
        ByteVector highX = ByteVector.fromArray(SPECIES, tables, STEP);
        ByteVector lowY = ByteVector.fromArray(SPECIES, tables, 2 * STEP);
        ByteVector highY = ByteVector.fromArray(SPECIES, tables, 3 * STEP);
        ByteVector half = ByteVector.broadcast(SPECIES, HALF);
        for (int i = from; i < to; i += STEP) {
            ByteVector bytes = ByteVector.fromArray(SPECIES, source, i);
            ByteVector low = bytes.lanewise(AND, half);
            ByteVector high = bytes.reinterpretAsInts()
                    .lanewise(LSHR, 4)
                    .reinterpretAsBytes()
                    .lanewise(AND, half);
            bytes.intoArray(sum, i);
            low.selectFrom(lowX).lanewise(XOR, high.selectFrom(highX)).intoArray(x, i);
            low.selectFrom(lowY).lanewise(XOR, high.selectFrom(highY)).intoArray(y, i);
        }
    }

    /** Computes target += f * a + g * b in GF(2^8), where {@code tables} holds the factors f and g. */
    static void add(byte[] target, byte[] a, byte[] b, byte[] tables, int from, int to) {
        ByteVector lowTableA = ByteVector.fromArray(SPECIES, tables, 0);
        ByteVector highTableA = ByteVector.fromArray(SPECIES, tables, STEP);
        ByteVector lowTableB = ByteVector.fromArray(SPECIES, tables, 2 * STEP);
        ByteVector highTableB = ByteVector.fromArray(SPECIES, tables, 3 * STEP);
        ByteVector half = ByteVector.broadcast(SPECIES, HALF);
        for (int i = from; i < to; i += STEP) {
            ByteVector bytesA = ByteVector.fromArray(SPECIES, a, i);
            ByteVector lowA = bytesA.lanewise(AND, half);
            ByteVector highA = bytesA.reinterpretAsInts()
                    .lanewise(LSHR, 4)
                    .reinterpretAsBytes()
                    .lanewise(AND, half);
            ByteVector bytesB = ByteVector.fromArray(SPECIES, b, i);
            ByteVector lowB = bytesB.lanewise(AND, half);
            ByteVector highB = bytesB.reinterpretAsInts()
                    .lanewise(LSHR, 4)
                    .reinterpretAsBytes()
                    .lanewise(AND, half);
            ByteVector.fromArray(SPECIES, target, i)
                    .lanewise(XOR, lowA.selectFrom(lowTableA).lanewise(XOR, highA.selectFrom(highTableA)))
                    .lanewise(XOR, lowB.selectFrom(lowTableB).lanewise(XOR, highB.selectFrom(highTableB)))
                    .intoArray(target, i);
        }
    }

    /** Computes sum += a + b and target += f * a + g * b in GF(2^8), where {@code tables} holds the factors f and g. */
    static void addWithSum(byte[] sum, byte[] target, byte[] a, byte[] b, byte[] tables, int from, int to) {
        ByteVector lowTableA = ByteVector.fromArray(SPECIES, tables, 0);
        ByteVector highTableA = ByteVector.fromArray(SPECIES, tables, STEP);
        ByteVector lowTableB = ByteVector.fromArray(SPECIES, tables, 2 * STEP);
        ByteVector highTableB = ByteVector.fromArray(SPECIES, tables, 3 * STEP);
        ByteVector half = ByteVector.broadcast(SPECIES, HALF);
        for (int i = from; i < to; i += STEP) {
            ByteVector bytesA = ByteVector.fromArray(SPECIES, a, i);
            ByteVector lowA = bytesA.lanewise(AND, half);
            ByteVector highA = bytesA.reinterpretAsInts()
                    .lanewise(LSHR, 4)
                    .reinterpretAsBytes()
                    .lanewise(AND, half);
            ByteVector bytesB = ByteVector.fromArray(SPECIES, b, i);
            ByteVector lowB = bytesB.lanewise(AND, half);
            ByteVector highB = bytesB.reinterpretAsInts()
                    .lanewise(LSHR, 4)
                    .reinterpretAsBytes()
                    .lanewise(AND, half);
            ByteVector.fromArray(SPECIES, sum, i)
                    .lanewise(XOR, bytesA)
                    .lanewise(XOR, bytesB)
                    .intoArray(sum, i);
            ByteVector.fromArray(SPECIES, target, i)
                    .lanewise(XOR, lowA.selectFrom(lowTableA).lanewise(XOR, highA.selectFrom(highTableA)))
                    .lanewise(XOR, lowB.selectFrom(lowTableB).lanewise(XOR, highB.selectFrom(highTableB)))
                    .intoArray(target, i);
        }
    }

    /**
     * Computes x += f * a + g * b and y += h * a + i * b in GF(2^8), where {@code tables} holds the factors f, g, h and
     * i.
     */
    static void addToBoth(byte[] x, byte[] y, byte[] a, byte[] b, byte[] tables, int from, int to) {
        ByteVector lowAx = ByteVector.fromArray(SPECIES, tables, 0);
        ByteVector highAx = ByteVector.fromArray(SPECIES, tables, STEP);
        ByteVector lowBx = ByteVector.fromArray(SPECIES, tables, 2 * STEP);
        ByteVector highBx = ByteVector.fromArray(SPECIES, tables, 3 * STEP);
        ByteVector lowAy = ByteVector.fromArray(SPECIES, tables, 4 * STEP);
        ByteVector highAy = ByteVector.fromArray(SPECIES, tables, 5 * STEP);
        ByteVector lowBy = ByteVector.fromArray(SPECIES, tables, 6 * STEP);
        ByteVector highBy = ByteVector.fromArray(SPECIES, tables, 7 * STEP);
        ByteVector half = ByteVector.broadcast(SPECIES, HALF);
        for (int i = from; i < to; i += STEP) {
            ByteVector bytesA = ByteVector.fromArray(SPECIES, a, i);
            ByteVector lowA = bytesA.lanewise(AND, half);
            ByteVector highA = bytesA.reinterpretAsInts()
                    .lanewise(LSHR, 4)
                    .reinterpretAsBytes()
                    .lanewise(AND, half);
            ByteVector bytesB = ByteVector.fromArray(SPECIES, b, i);
            ByteVector lowB = bytesB.lanewise(AND, half);
            ByteVector highB = bytesB.reinterpretAsInts()
                    .lanewise(LSHR, 4)
                    .reinterpretAsBytes()
                    .lanewise(AND, half);
            ByteVector.fromArray(SPECIES, x, i)
                    .lanewise(XOR, lowA.selectFrom(lowAx).lanewise(XOR, highA.selectFrom(highAx)))
                    .lanewise(XOR, lowB.selectFrom(lowBx).lanewise(XOR, highB.selectFrom(highBx)))
                    .intoArray(x, i);
            ByteVector.fromArray(SPECIES, y, i)
                    .lanewise(XOR, lowA.selectFrom(lowAy).lanewise(XOR, highA.selectFrom(highAy)))
                    .lanewise(XOR, lowB.selectFrom(lowBy).lanewise(XOR, highB.selectFrom(highBy)))
                    .intoArray(y, i);
        }
    }
}

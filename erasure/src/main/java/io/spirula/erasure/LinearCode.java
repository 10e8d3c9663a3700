package io.spirula.erasure;

import io.spirula.erasure.ChunkArithmetic.MatrixMultiplier;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntBinaryOperator;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An erasure code, such as Reed-Solomon, that computes the coding chunks by multiplying the data chunks by a matrix. It
 * decodes from the first {@link #dataChunks} available chunks.
 */
class LinearCode implements ErasureCode {
    private final int dataChunks;
    private final int chunks;
    /** The generator matrix: the identity matrix for the data chunks, followed by the rows of the coding chunks. */
    private final GaloisMatrix rows;

    private final MatrixMultiplier coding;
    /**
     * For each data chunk, a multiplier that computes the chunk's contribution to the coding chunks, from its column of
     * the coding matrix.
     */
    private final MatrixMultiplier[] columns;

    private final ChunkArithmetic arithmetic;
    private final IntUnaryOperator chunkSize;

    /**
     * The cached last decoding plan. The other objects of a PG usually miss the same chunks, so most plans are reused.
     */
    private volatile @Nullable DecodingPlan lastRecovery;

    /**
     * Creates a code.
     *
     * @param chunkSize maps the size of an object to that of its chunks
     */
    LinearCode(GaloisMatrix coding, ChunkArithmetic arithmetic, IntUnaryOperator chunkSize) {
        int elements = arithmetic.elementsPerChunk();
        this.dataChunks = coding.columns() / elements;
        this.chunks = dataChunks + coding.rows() / elements;
        this.coding = arithmetic.by(coding);
        this.columns = IntStream.range(0, dataChunks)
                .mapToObj(i -> arithmetic.by(coding.columns(i * elements, elements)))
                .toArray(MatrixMultiplier[]::new);
        int width = coding.columns();
        GaloisMatrix unit = GaloisMatrix.identity(coding.field(), width);
        this.rows = GaloisMatrix.of(
                coding.field(),
                chunks * elements,
                width,
                (r, c) -> r < width ? unit.get(r, c) : coding.get(r - width, c));
        this.arithmetic = arithmetic;
        this.chunkSize = chunkSize;
    }

    @Override
    public int dataChunks() {
        return dataChunks;
    }

    @Override
    public int chunks() {
        return chunks;
    }

    @Override
    public int chunkSize(int objectSize) {
        return chunkSize.applyAsInt(objectSize);
    }

    @Override
    public int pieceSize(int chunkSize) {
        return arithmetic.pieceSize();
    }

    @Override
    public @Nullable SortedSet<Integer> minimumToDecode(Set<Integer> wanted, Set<Integer> available) {
        if (available.containsAll(wanted)) {
            return new TreeSet<>(wanted);
        }
        DecodingPlan recovery = recovery(wanted, available);
        return recovery == null ? null : new TreeSet<>(recovery.sources);
    }

    /**
     * A plan that restores missing chunks from source chunks.
     *
     * @param multiplication computes the missing chunks from the sources
     */
    private record DecodingPlan(List<Integer> sources, List<Integer> missing, MatrixMultiplier multiplication) {}

    /** Returns the plan that restores the wanted chunks that are not available, or null if that is impossible. */
    private @Nullable DecodingPlan recovery(Set<Integer> wanted, Set<Integer> available) {
        List<Integer> sources = sources(wanted, available);
        if (sources == null) {
            return null;
        }
        List<Integer> missing =
                wanted.stream().filter(i -> !available.contains(i)).sorted().toList();
        DecodingPlan last = lastRecovery;
        if (last != null && last.sources.equals(sources) && last.missing.equals(missing)) {
            return last;
        }
        GaloisMatrix matrix = rowsOf(sources).factorOf(rowsOf(missing));
        if (matrix == null) {
            return null;
        }
        DecodingPlan recovery = new DecodingPlan(sources, missing, arithmetic.by(matrix));
        lastRecovery = recovery;
        return recovery;
    }

    /** Returns the chunks to decode from, in ascending order, or null if too few are available. */
    @Nullable
    List<Integer> sources(Set<Integer> wanted, Set<Integer> available) {
        return available.size() < dataChunks
                ? null
                : available.stream().sorted().limit(dataChunks).toList();
    }

    @Override
    public void encode(byte[][] chunks, int length) {
        coding.apply(Arrays.copyOf(chunks, dataChunks), Arrays.copyOfRange(chunks, dataChunks, this.chunks), length);
    }

    @Override
    public void decode(byte[][] chunks, Set<Integer> wanted, Set<Integer> available, int length) {
        if (available.containsAll(wanted)) {
            return;
        }
        DecodingPlan recovery = recovery(wanted, available);
        if (recovery == null) {
            throw new IllegalArgumentException("Chunks " + available + " do not suffice to restore " + wanted);
        }
        recovery.multiplication.apply(select(chunks, recovery.sources), select(chunks, recovery.missing), length);
    }

    private GaloisMatrix rowsOf(List<Integer> positions) {
        int elements = arithmetic.elementsPerChunk();
        IntBinaryOperator element = (r, c) -> rows.get(positions.get(r / elements) * elements + r % elements, c);
        return GaloisMatrix.of(rows.field(), positions.size() * elements, rows.columns(), element);
    }

    static byte[][] select(byte[][] chunks, List<Integer> positions) {
        return positions.stream().map(i -> chunks[i]).toArray(byte[][]::new);
    }

    @Override
    public void encodeDifference(int position, byte[] difference, byte[][] differences, int length) {
        byte[][] targets = Arrays.copyOfRange(differences, dataChunks, chunks);
        columns[position].apply(new byte[][] {difference}, targets, length);
    }
}

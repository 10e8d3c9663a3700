package io.spirula.erasure;

/**
 * The Galois field arithmetic of an erasure code: multiplies a coding matrix by chunks, which are vectors of field
 * elements.
 */
interface ChunkArithmetic {
    /** The coding granularity in bytes of codes that work on words (such as Reed-Solomon) and not on packets. */
    int WORDS_PIECE = 16;

    /** Computes {@code targets} = matrix * {@code sources}. */
    interface MatrixMultiplier {
        /**
         * Multiplies the matrix by the source chunks and overwrites the target chunks with the product.
         *
         * @param length the number of bytes of each chunk to process, a multiple of {@link ChunkArithmetic#pieceSize}
         */
        void apply(byte[][] sources, byte[][] targets, int length);
    }

    /**
     * Returns the number of matrix rows and columns for each chunk: w for the bit matrix techniques, which code w
     * packets together, and 1 for codes that work on words.
     */
    default int elementsPerChunk() {
        return 1;
    }

    /** Returns the size in bytes of the smallest part of a chunk that can be coded alone. */
    default int pieceSize() {
        return WORDS_PIECE;
    }

    /** Returns a reusable multiplier that applies {@code matrix} to chunks. */
    MatrixMultiplier by(GaloisMatrix matrix);

    /**
     * Returns the fastest available implementation for chunks of GF(2^w) words. The SIMD one needs {@code --add-modules
     * jdk.incubator.vector}.
     */
    static ChunkArithmetic ofWords(GaloisField field) {
        boolean hasVectors =
                ModuleLayer.boot().findModule("jdk.incubator.vector").isPresent();
        return hasVectors && field.bits() == Byte.SIZE ? SimdMatrixMultiplier::new : ScalarMatrixMultiplier::new;
    }
}

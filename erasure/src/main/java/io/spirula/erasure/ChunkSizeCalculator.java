package io.spirula.erasure;

/** Computes the padded size of erasure-coded chunks from the size of an object. */
final class ChunkSizeCalculator {
    private ChunkSizeCalculator() {}

    /** Returns the chunk size in bytes: the object size divided by k, rounded up to a multiple of {@code alignment}. */
    static int aligned(int objectSize, int dataChunks, int alignment) {
        return roundUp(Math.ceilDiv(objectSize, dataChunks), alignment);
    }

    /**
     * Returns the chunk size in bytes: the object size rounded up to a multiple of {@code alignment}, divided by k. The
     * alignment must be a multiple of k.
     */
    static int ofAlignedObject(int objectSize, int dataChunks, int alignment) {
        return roundUp(objectSize, alignment) / dataChunks;
    }

    static int leastCommonMultiple(int a, int b) {
        int x = a;
        int y = b;
        while (y != 0) {
            int remainder = x % y;
            x = y;
            y = remainder;
        }
        return a / x * b;
    }

    static int roundUp(int size, int alignment) {
        return Math.ceilDiv(size, alignment) * alignment;
    }
}

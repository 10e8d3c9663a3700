package io.spirula.erasure;

import java.util.Arrays;

/**
 * The arithmetic of jerasure's bit matrix techniques. Chunks are divided into packets, and each packet of a coding
 * chunk is the XOR of some packets of the data chunks.
 *
 * @param packets the number of packets of a chunk that are coded together. Ceph: w.
 * @param packetSize the size of a packet in bytes
 */
record BitMatrixArithmetic(int packets, int packetSize) implements ChunkArithmetic {

    @Override
    public int elementsPerChunk() {
        return packets;
    }

    @Override
    public int pieceSize() {
        return packets * packetSize;
    }

    @Override
    public MatrixMultiplier by(GaloisMatrix matrix) {
        return (sources, targets, length) -> {
            for (int at = 0; at < length; at += pieceSize()) {
                for (int row = 0; row < matrix.rows(); row++) {
                    multiplyRow(matrix, row, sources, targets[row / packets], at);
                }
            }
        };
    }

    private void multiplyRow(GaloisMatrix matrix, int row, byte[][] sources, byte[] target, int at) {
        int to = at + row % packets * packetSize;
        Arrays.fill(target, to, to + packetSize, (byte) 0);
        for (int column = 0; column < matrix.columns(); column++) {
            if (matrix.get(row, column) != 0) {
                byte[] source = sources[column / packets];
                int from = at + column % packets * packetSize;
                add(source, from, target, to);
            }
        }
    }

    /**
     * XORs one packet into another, a long at a time, because the JIT does not vectorize a loop whose arrays have
     * different indexes.
     */
    private void add(byte[] source, int from, byte[] target, int to) {
        int whole = packetSize - packetSize % Long.BYTES;
        for (int i = 0; i < whole; i += Long.BYTES) {
            ScalarGaloisKernels.set(
                    target,
                    to + i,
                    ScalarGaloisKernels.get(target, to + i) ^ ScalarGaloisKernels.get(source, from + i));
        }
        for (int i = whole; i < packetSize; i++) {
            target[to + i] ^= source[from + i];
        }
    }
}

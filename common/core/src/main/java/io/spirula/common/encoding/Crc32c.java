package io.spirula.common.encoding;

import java.util.zip.CRC32C;

/**
 * Computes Ceph's CRC32C: the Castagnoli polynomial with a given seed (usually -1) and without a final inversion. The
 * JDK's CRC32C has a fixed seed and inverts the result. This class uses the fast JDK function anyway, and then corrects
 * the result for the wanted seed.
 */
public final class Crc32c {
    private static final int POLYNOMIAL = 0x82F63B78;
    /**
     * Lookup tables that advance a CRC over a run of zero bytes. {@code SHIFTS[k]} advances it over 2^k zero bytes, and
     * has 256 entries for each of the CRC's four bytes.
     */
    private static final int[][] SHIFTS = shifts();

    private Crc32c() {}

    public static int of(int seed, byte[] data, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(data, offset, length);
        int fromMinusOne = ~(int) crc.getValue();
        return seed == -1 ? fromMinusOne : fromMinusOne ^ zeros(seed ^ -1, length);
    }

    /**
     * Returns the CRC of a sequence of {@code length} bytes, from the CRCs of its blocks as {@link Bytes#sums} returns
     * them.
     */
    static int join(int seed, int[] sums, int length) {
        int crc = seed;
        for (int i = 0, left = length; i < sums.length; i++, left -= Bytes.CRC_BLOCK_BYTES) {
            int size = Math.min(Bytes.CRC_BLOCK_BYTES, left);
            crc = zeros(crc ^ -1, size) ^ sums[i];
        }
        return crc;
    }

    /** Returns the CRC after {@code length} additional zero bytes. */
    public static int zeros(int state, long length) {
        int s = state;
        for (long bits = length; bits != 0 && s != 0; bits &= bits - 1) {
            int[] t = SHIFTS[Long.numberOfTrailingZeros(bits)];
            s = t[s & 255] ^ t[256 + (s >>> 8 & 255)] ^ t[512 + (s >>> 16 & 255)] ^ t[768 + (s >>> 24)];
        }
        return s;
    }

    private static int[][] shifts() {
        int[][] tables = new int[48][];
        int[] power = new int[32]; // power[i] is the state that results from bit i alone.
        for (int bit = 0; bit < 32; bit++) {
            int s = 1 << bit;
            for (int i = 0; i < 8; i++) {
                s = (s & 1) != 0 ? s >>> 1 ^ POLYNOMIAL : s >>> 1;
            }
            power[bit] = s;
        }
        for (int k = 0; k < tables.length; k++) {
            int[] t = new int[1024];
            for (int i = 0; i < 1024; i++) {
                t[i] = apply(power, (i & 255) << 8 * (i >>> 8));
            }
            tables[k] = t;
            int[] squared = new int[32];
            for (int bit = 0; bit < 32; bit++) {
                squared[bit] = apply(power, power[bit]);
            }
            power = squared;
        }
        return tables;
    }

    private static int apply(int[] matrix, int vector) {
        int sum = 0;
        for (int v = vector; v != 0; v &= v - 1) {
            sum ^= matrix[Integer.numberOfTrailingZeros(v)];
        }
        return sum;
    }
}

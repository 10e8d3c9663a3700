package io.spirula.rgw.checksum;

/**
 * The polynomials of S3's CRCs, reflected: the lowest bit is the coefficient of the highest power. All of them start
 * from ones and invert their result.
 */
enum CrcPolynomial {
    CRC32(32, 0xEDB88320L),
    CRC32C(32, 0x82F63B78L),
    CRC64NVME(64, 0x9A6C9329AC4BC9B5L);

    private final long one;
    private final long bits;

    CrcPolynomial(int width, long bits) {
        this.one = 1L << width - 1;
        this.bits = bits;
    }

    long bits() {
        return bits;
    }

    /** Returns the CRC of two adjacent sequences, from their CRCs and the factor for the second one's length. */
    long combine(long first, long second, long factor) {
        return multiply(factor, first) ^ second;
    }

    /**
     * Returns the factor that {@link #combine} needs to append {@code length} bytes to a CRC: x^(8 * length) modulo the
     * polynomial.
     */
    long factor(long length) {
        long factor = one;
        long power = one >>> 8;
        for (long n = length; n != 0; n >>>= 1) {
            if ((n & 1) != 0) {
                factor = multiply(factor, power);
            }
            power = multiply(power, power);
        }
        return factor;
    }

    /** Multiplies two polynomials modulo this one. */
    private long multiply(long a, long b) {
        long product = 0;
        for (long bit = one, shifted = b; bit != 0; bit >>>= 1) {
            if ((a & bit) != 0) {
                product ^= shifted;
            }
            shifted = (shifted & 1) != 0 ? shifted >>> 1 ^ bits : shifted >>> 1;
        }
        return product;
    }
}

package io.spirula.erasure;

/**
 * Arithmetic of the finite field with 2^w elements, which are polynomials over the bits 0 and 1. The polynomials that
 * define the fields are those of the library gf-complete; ISA-L has the same for w = 8.
 *
 * @param bits w: the number of bits of an element
 */
record GaloisField(int bits, int polynomial) {
    /** The polynomials for w = 1 to 32, without the highest term x^w. Source: the defaults of gf-complete. */
    private static final int[] POLYNOMIALS = {
        0x1, 0x3, 0x3, 0x3, 0x5, 0x3, 0x9, 0x1d, 0x11, 0x9, 0x5, 0x53, 0x1b, 0x443, 0x3, 0x100b, 0x9, 0x81, 0x27, 0x9,
        0x5, 0x3, 0x21, 0x87, 0x9, 0x47, 0x27, 0x9, 0x5, 0x800007, 0x9, 0x400007
    };

    /** Creates the field with 2^{@code bits} elements; {@code bits} is 1 to 32. */
    GaloisField(int bits) {
        this(bits, POLYNOMIALS[bits - 1]);
    }

    /** Returns the product of an element and the polynomial x. */
    int twice(int a) {
        boolean overflow = (a >>> (bits - 1) & 1) != 0;
        int shifted = bits == 32 ? a << 1 : a << 1 & (1 << bits) - 1;
        return overflow ? shifted ^ polynomial : shifted;
    }

    int multiply(int a, int b) {
        int product = 0;
        for (int i = bits - 1; i >= 0; i--) {
            product = twice(product) ^ ((b >>> i & 1) != 0 ? a : 0);
        }
        return product;
    }

    /** Returns the inverse of an element. The result is 0 for 0, which has none. */
    int inverse(int a) {
        // a^(2^w - 2) = a^2 * a^4 * ... * a^(2^(w-1))
        int inverse = bits == 1 ? a : 1;
        int square = a;
        for (int i = 1; i < bits; i++) {
            square = multiply(square, square);
            inverse = multiply(inverse, square);
        }
        return inverse;
    }
}

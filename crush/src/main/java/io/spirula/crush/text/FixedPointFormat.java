package io.spirula.crush.text;

import java.math.BigDecimal;
import java.math.RoundingMode;

/** Formats 16.16 fixed-point weights. */
public final class FixedPointFormat {
    private FixedPointFormat() {}

    /** Formats a signed weight with three decimals, as C's printf does. */
    public static String text(int weight) {
        return new BigDecimal(weight / 65536f)
                .setScale(3, RoundingMode.HALF_EVEN)
                .toPlainString();
    }
}

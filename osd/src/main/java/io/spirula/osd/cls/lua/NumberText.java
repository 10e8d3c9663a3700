package io.spirula.osd.cls.lua;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;

/** Prints numbers as C's printf does. LuaJ prints only the digits of a float. */
final class NumberText {
    private static final int DIGITS = 14;

    /** The lowest exponent of a number that {@code %g} prints without an exponent. */
    private static final int LOWEST_PLAIN = -4;

    private NumberText() {}

    static boolean isInteger(double number) {
        return number == Math.rint(number) && number >= -0x1p63 && number < 0x1p63;
    }

    /** Returns the text of a number as Lua's {@code tostring} does. */
    static String of(double number, ScriptBudget budget) {
        if (isInteger(number)) {
            return Long.toString((long) number);
        }
        return (number < 0 ? "-" : "") + unsigned(Math.abs(number), 'g', DIGITS, budget);
    }

    /** Prints a number that is not negative, with the conversion {@code e}, {@code f} or {@code g}. */
    static String unsigned(double number, char conversion, int precision, ScriptBudget budget) {
        if (!Double.isFinite(number)) {
            return Double.isNaN(number) ? "nan" : "inf";
        }
        budget.step(50 + (number == 0 ? 0 : Math.abs(Math.getExponent(number))));
        BigDecimal exact = new BigDecimal(number);
        if (conversion == 'f') {
            return exact.setScale(precision, RoundingMode.HALF_EVEN).toPlainString();
        }
        int digits = conversion == 'e' ? precision + 1 : Math.max(precision, 1);
        BigDecimal rounded =
                exact.round(new MathContext(digits, RoundingMode.HALF_EVEN)).stripTrailingZeros();
        int exponent = rounded.precision() - rounded.scale() - 1;
        if (conversion == 'g' && exponent >= LOWEST_PLAIN && exponent < digits) {
            return rounded.toPlainString();
        }
        BigDecimal mantissa = rounded.movePointLeft(exponent).stripTrailingZeros();
        if (conversion == 'e') {
            mantissa = mantissa.setScale(precision, RoundingMode.UNNECESSARY);
        }
        return String.format(Locale.ROOT, "%se%+03d", mantissa.toPlainString(), exponent);
    }
}

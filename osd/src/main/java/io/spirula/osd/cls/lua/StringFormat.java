package io.spirula.osd.cls.lua;

import io.spirula.common.encoding.Bytes;
import java.util.Locale;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;

/** One call of {@code string.format}. As in Lua, widths and precisions have two digits at most. */
final class StringFormat {
    private static final String FLAGS = "-+ #0";
    private static final int CONVERSION_STEPS = 10;

    /**
     * The part of a conversion between the percent sign and the letter.
     *
     * @param precision the precision, or -1 if there is none
     */
    private record Layout(String flags, int width, int precision) {
        boolean has(char flag) {
            return flags.indexOf(flag) >= 0;
        }

        String sign(boolean negative) {
            return negative ? "-" : has('+') ? "+" : has(' ') ? " " : "";
        }
    }

    private final Sandbox lua;
    private final Arguments in;
    private final Bytes format;
    private final Text out;
    private int at;
    private int argument = 1;

    StringFormat(Sandbox lua, Arguments in) {
        this.lua = lua;
        this.in = in;
        format = in.bytes(1);
        out = lua.text();
    }

    LuaValue format() {
        while (at < format.size()) {
            lua.budget.step(1);
            byte next = format.get(at++);
            if (next != '%') {
                out.addByte(next);
            } else if (peek() == '%') {
                out.addByte(format.get(at++));
            } else {
                lua.budget.step(CONVERSION_STEPS);
                convert(layout());
            }
        }
        return out.string();
    }

    private char peek() {
        return at < format.size() ? (char) (format.get(at) & 0xff) : '\0';
    }

    private Layout layout() {
        int start = at;
        while (at - start < FLAGS.length() && FLAGS.indexOf(peek()) >= 0) {
            at++;
        }
        String flags = format.slice(start, at - start).utf8();
        int width = twoDigits();
        if (peek() != '.') {
            return new Layout(flags, width, -1);
        }
        at++;
        return new Layout(flags, width, twoDigits());
    }

    private int twoDigits() {
        int number = 0;
        for (int digits = 0; peek() >= '0' && peek() <= '9'; digits++) {
            if (digits == 2) {
                throw new ScriptError("invalid format (width or precision too long)");
            }
            number = 10 * number + format.get(at++) - '0';
        }
        return number;
    }

    private void convert(Layout layout) {
        char conversion = peek();
        at++;
        argument++;
        switch (conversion) {
            case 'd', 'i', 'o', 'u', 'x', 'X' -> integer(layout, conversion);
            case 'e', 'E', 'f', 'g', 'G' -> real(layout, conversion);
            case 'c' -> pad(layout, Bytes.wrap(new byte[] {(byte) in.integer(argument)}));
            case 'q' -> quote(in.any(argument));
            case 's' -> {
                Bytes text = Text.bytes(lua.display(in.any(argument)));
                pad(layout, layout.precision < 0 ? text : text.slice(0, Math.min(text.size(), layout.precision)));
            }
            default -> throw new ScriptError("invalid option '%" + conversion + "' to 'format'");
        }
    }

    private void integer(Layout layout, char conversion) {
        long number = in.integer(argument);
        boolean signed = conversion == 'd' || conversion == 'i';
        int radix = conversion == 'o' ? 8 : conversion == 'x' || conversion == 'X' ? 16 : 10;
        String digits = number == 0 && layout.precision == 0
                ? ""
                : Long.toUnsignedString(signed && number < 0 ? -number : number, radix);
        String prefix = signed ? layout.sign(number < 0) : "";
        if (layout.has('#') && number != 0 && radix != 10) {
            prefix = radix == 8 ? "0" : "0x";
        }
        int least = layout.precision < 0 ? zeroPadded(layout, prefix) : layout.precision;
        number(layout, conversion, prefix + "0".repeat(Math.max(0, least - digits.length())) + digits);
    }

    private void real(Layout layout, char conversion) {
        double number = in.number(argument);
        int precision = layout.precision < 0 ? 6 : layout.precision;
        String digits = NumberText.unsigned(Math.abs(number), Character.toLowerCase(conversion), precision, lua.budget);
        String sign = layout.sign(number < 0);
        int least = Double.isFinite(number) ? zeroPadded(layout, sign) : 0;
        number(layout, conversion, sign + "0".repeat(Math.max(0, least - digits.length())) + digits);
    }

    /** Returns the length up to which the flag 0 fills the digits after a prefix with zeros. */
    private static int zeroPadded(Layout layout, String prefix) {
        return layout.has('0') && !layout.has('-') ? layout.width - prefix.length() : 0;
    }

    private void number(Layout layout, char conversion, String text) {
        pad(layout, Bytes.of(Character.isUpperCase(conversion) ? text.toUpperCase(Locale.ROOT) : text));
    }

    private void pad(Layout layout, Bytes text) {
        String spaces = " ".repeat(Math.max(0, layout.width - text.size()));
        out.add(layout.has('-') ? "" : spaces).add(text).add(layout.has('-') ? spaces : "");
    }

    private void quote(LuaValue value) {
        if (!(value instanceof LuaString string)) {
            in.require(value.isnil() || value.isboolean() || value.isnumber(), argument, "value has no literal form");
            out.add(lua.display(value));
            return;
        }
        lua.budget.step(string.length());
        out.addByte('"');
        for (int i = 0; i < string.length(); i++) {
            int c = string.luaByte(i);
            if (c == '"' || c == '\\' || c == '\n') {
                out.addByte('\\').addByte(c);
            } else if (c < ' ' || c == 0x7f) {
                boolean digitFollows = i + 1 < string.length() && Character.isDigit(string.luaByte(i + 1));
                String code = Integer.toString(c);
                out.addByte('\\').add(digitFollows ? "0".repeat(3 - code.length()) + code : code);
            } else {
                out.addByte(c);
            }
        }
        out.addByte('"');
    }
}

package io.spirula.rgw.store;

/** The names that drivers accept for tables, blobs and storage classes. They are safe as parts of file names. */
public final class NameValidator {
    private static final int MAX_LENGTH = 128;

    private NameValidator() {}

    /**
     * Returns {@code name}. Throws IllegalArgumentException unless it consists of up to 128 letters, digits, dots,
     * hyphens and underscores, and not only of dots.
     */
    public static String check(String name) {
        boolean onlyDots = true;
        boolean valid = name.length() <= MAX_LENGTH;
        for (int i = 0; i < name.length() && valid; i++) {
            char c = name.charAt(i);
            onlyDots &= c == '.';
            valid = c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || "._-".indexOf(c) >= 0;
        }
        if (!valid || onlyDots) {
            throw new IllegalArgumentException("not a name that a store accepts: '" + name + "'");
        }
        return name;
    }
}

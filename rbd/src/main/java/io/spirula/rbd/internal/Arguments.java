package io.spirula.rbd.internal;

/** Checks the arguments of the API. All methods throw IllegalArgumentException. */
public final class Arguments {
    private Arguments() {}

    public static void require(boolean condition, String complaint) {
        if (!condition) {
            throw new IllegalArgumentException(complaint);
        }
    }

    /** Checks a new name of an image or a snapshot. Ceph's tools could not address one with a separator. */
    public static String name(String name) {
        require(name.matches("[^/@\\x00]{1,1024}"), "a name must have 1 to 1024 characters, and no '/' or '@'");
        return name;
    }

    /** Checks a size, an offset or a length. */
    public static long bytes(long value) {
        require(value >= 0 && value <= ImageLayout.IMAGE_BYTES_MAX, "sizes and offsets must be from 0 to 4 EiB");
        return value;
    }
}

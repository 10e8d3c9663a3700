package io.spirula.it.support;

import java.util.stream.LongStream;

/**
 * New seeds for tests with random input. {@code ./run-tests} derives them from the commit, so each commit tries other
 * inputs, and a repeated run fails in the same way. They are constant in the quick tier and in an IDE.
 * {@code -Dspirula.seed=N} sets the first seed.
 */
public final class Seeds {
    /** The tests' fixed seeds are mostly below this one. */
    private static final long LOWEST = 1_000_000;

    private Seeds() {}

    /** Returns the first seed of this commit. */
    public static long ofCommit() {
        String commit = System.getProperty("spirula.commit", "");
        return Long.getLong("spirula.seed", LOWEST + Integer.toUnsignedLong(commit.hashCode()));
    }

    /** Returns several seeds of this commit. */
    public static LongStream ofCommit(int count) {
        return LongStream.range(0, count).map(i -> ofCommit() + i);
    }
}

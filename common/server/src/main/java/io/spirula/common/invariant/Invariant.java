package io.spirula.common.invariant;

/**
 * Checks the invariants of a daemon, also in production. A violation is a bug, and stops the daemon before it stores or
 * reveals a wrong state. It then restarts from what is durable, or another daemon takes over.
 *
 * <p>A condition that a client or a damaged disk can make false is not an invariant. Such a condition gets an error
 * reply or a report of damage.
 */
public final class Invariant {
    private Invariant() {}

    /**
     * Checks an invariant.
     *
     * @param rule the invariant, as a sentence
     * @param subject the object that the message names; is converted to text only on a violation
     * @throws IllegalStateException if the invariant does not hold
     */
    public static void check(boolean holds, String rule, Object subject) {
        if (!holds) {
            throw new IllegalStateException("broken invariant: " + rule + " (" + subject + ")");
        }
    }

    /** Checks an invariant about a number, without boxing it. */
    public static void check(boolean holds, String rule, long subject) {
        if (!holds) {
            check(false, rule, Long.toString(subject));
        }
    }
}

package io.spirula.mds;

/**
 * Checks the invariants of the MDS, also in production. A violation is a bug, and stops the daemon before it stores or
 * reveals a wrong state; a standby then takes the rank.
 *
 * <p>A condition that a client or a damaged object can make false is not an invariant. Such a condition gets an error
 * reply or an entry in the damage table.
 */
public final class Invariant {
    private Invariant() {}

    /**
     * Checks an invariant.
     *
     * @param rule the invariant, as a sentence
     * @param subject the inode, session or number that the message names; is converted to text only on a violation
     * @throws IllegalStateException if the invariant does not hold
     */
    public static void check(boolean holds, String rule, Object subject) {
        if (!holds) {
            throw new IllegalStateException("broken invariant: " + rule + " (" + subject + ")");
        }
    }
}

package io.spirula.rgw.policy;

/** The result of evaluating policies for an action. */
public enum PolicyDecision {
    ALLOW,
    /** A statement forbids the action. No other policy and no ACL can allow it. */
    DENY,
    /** No statement applies. Another policy or an ACL may still allow the action. */
    PASS;

    /** Returns the result of two statements or policies together. */
    PolicyDecision and(PolicyDecision other) {
        return this == DENY || other == PASS ? this : other;
    }
}

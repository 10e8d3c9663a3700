package io.spirula.rgw.policy;

/** The result of evaluating policies for an action. */
public enum Decision {
    ALLOW,
    /** A statement forbids the action. No other policy and no ACL can allow it. */
    DENY,
    /** No statement applies. Another policy or an ACL may still allow the action. */
    PASS;

    /** Returns the result of two statements or policies together. */
    Decision and(Decision other) {
        return this == DENY || other == PASS ? this : other;
    }
}

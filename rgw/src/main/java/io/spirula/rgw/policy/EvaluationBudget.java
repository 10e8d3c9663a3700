package io.spirula.rgw.policy;

import org.jspecify.annotations.Nullable;

/**
 * The work that policies may cause, in steps of about one compared character. Clients write both the policies and the
 * requests, and the cost of an evaluation is the product of their sizes. A policy that exceeds the budget denies.
 */
public final class EvaluationBudget {
    /** The cost of starting a comparison, and of each character that is copied, which also bounds the memory. */
    static final int ITEM_STEPS = 8;

    private static final long DECISION_STEPS = 2_000_000;

    /** DeleteObjects makes a decision for each of up to 1,000 keys. */
    private static final long REQUEST_STEPS = 50_000_000;

    /** Ends an evaluation. Never leaves this package. */
    static final class Exhausted extends RuntimeException {
        Exhausted() {
            super(null, null, false, false);
        }
    }

    private final @Nullable EvaluationBudget request;
    private long steps;

    private EvaluationBudget(@Nullable EvaluationBudget request, long steps) {
        this.request = request;
        this.steps = steps;
    }

    /** Returns the budget that all decisions of one request share. */
    public static EvaluationBudget ofRequest() {
        return new EvaluationBudget(null, REQUEST_STEPS);
    }

    /** Returns the budget of one decision, which draws on this one. */
    EvaluationBudget forDecision() {
        return new EvaluationBudget(this, DECISION_STEPS);
    }

    /** Counts work that cannot be left out. */
    void count(long cost) {
        steps -= cost;
        if (request != null) {
            request.count(cost);
        }
    }

    /**
     * Pays for work.
     *
     * @throws Exhausted if the budget does not cover it
     */
    void spend(long cost) {
        count(cost);
        if (steps < 0 || request != null && request.steps < 0) {
            throw new Exhausted();
        }
    }
}

package io.spirula.rgw.policy;

import org.jspecify.annotations.Nullable;

/**
 * Limits the CPU work of policy evaluation, in steps of about one compared character. Clients write both the policies
 * and the requests, and the cost is the product of their sizes. An evaluation that exceeds the budget results in Deny.
 */
public final class EvaluationBudget {
    /** The steps charged for starting a comparison, and for each copied character, which also bounds the memory. */
    static final int ITEM_STEPS = 8;

    private static final long DECISION_STEPS = 2_000_000;

    /** The steps allowed per request. DeleteObjects makes an access decision for each of up to 1,000 keys. */
    private static final long REQUEST_STEPS = 50_000_000;

    /** Aborts a policy evaluation that has exceeded its budget. Never leaves this package. */
    static final class ExhaustedException extends RuntimeException {
        ExhaustedException() {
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

    /** Returns whether the steps are used up, so that all further evaluations result in Deny. */
    public boolean isSpent() {
        return steps < 0;
    }

    /** Returns the budget of one decision, which draws on this one. */
    EvaluationBudget forDecision() {
        return new EvaluationBudget(this, DECISION_STEPS);
    }

    /** Charges steps to the budget without checking whether it is exceeded. */
    void count(long cost) {
        steps -= cost;
        if (request != null) {
            request.count(cost);
        }
    }

    /**
     * Charges steps to the budget.
     *
     * @throws ExhaustedException if the budget does not cover it
     */
    void spend(long cost) {
        count(cost);
        if (steps < 0 || request != null && request.steps < 0) {
            throw new ExhaustedException();
        }
    }
}

package io.spirula.crush;

import java.util.Arrays;
import java.util.List;

/**
 * A placement rule: the steps by which CRUSH maps an input number to a list of devices.
 *
 * @param ruleset the number by which pools refer to the rule (0..255); equal to the rule's number, except in maps of
 *     very old clusters
 * @param type the kind of pools that the rule is for: {@link #REPLICATED} or {@link #ERASURE}, or {@link #MSR_FIRSTN}
 *     or {@link #MSR_INDEP} for the same kinds of pools with multi-step retry (0..255)
 * @param minSize the smallest pool size that the rule is for (0..255)
 * @param maxSize the largest pool size that the rule is for (0..255)
 */
public record Rule(int ruleset, int type, int minSize, int maxSize, List<RuleStep> steps) {
    public static final int REPLICATED = 1;
    public static final int ERASURE = 3;
    public static final int MSR_FIRSTN = 4;
    public static final int MSR_INDEP = 5;

    public Rule {
        steps = List.copyOf(steps);
        ruleset &= 0xff;
        type &= 0xff;
        minSize &= 0xff;
        maxSize &= 0xff;
    }

    /**
     * Returns whether this is a multi-step retry (MSR) rule, which retries all its choosemsr steps if it finds a device
     * that is out.
     */
    public boolean isMsr() {
        return type == MSR_FIRSTN || type == MSR_INDEP;
    }

    /** Returns whether pools of a type ({@link #REPLICATED} or {@link #ERASURE}) can use the rule. */
    public boolean isFor(int poolType) {
        return switch (type) {
            case MSR_FIRSTN -> poolType == REPLICATED;
            case MSR_INDEP -> poolType == ERASURE;
            default -> poolType == type;
        };
    }

    boolean hasStep(int... ops) {
        return steps.stream().anyMatch(step -> Arrays.stream(ops).anyMatch(op -> op == step.op()));
    }
}

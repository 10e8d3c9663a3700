package io.spirula.mon.crush;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.orInvalid;

import io.spirula.common.command.CommandException;
import io.spirula.common.maps.CephRelease;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.types.Errno;
import io.spirula.crush.CrushMap;
import io.spirula.crush.Rule;

/**
 * Checks whether CRUSH rules fit the type and the size of pools. Sources of the messages:
 * CrushWrapper::check_crush_rule, OSDMap::validate_crush_rules.
 */
public final class PoolCrushRuleValidator {
    private PoolCrushRuleValidator() {}

    /**
     * Checks that a CRUSH rule supports a pool's type and size.
     *
     * @throws CommandException if it does not
     */
    public static void require(CrushMap crush, int poolType, int ruleNumber, long size) {
        Rule rule = crush.rule(ruleNumber);
        if (rule == null || !rule.isFor(poolType)) {
            throw new CommandException(Errno.EINVAL, "(22) Invalid argument");
        }
        invalidIf(size < rule.minSize(), "pool size is smaller than the crush rule min size");
        invalidIf(size > rule.maxSize(), "pool size is bigger than the crush rule max size");
    }

    /**
     * Checks that all clients find the same rule for a pool. From quincy on, a pool names a rule's number, but clients
     * of pacific still search for the ruleset.
     *
     * @param release the {@code require_osd_release} of the OSD map
     * @throws CommandException if they may not
     */
    public static void requireUnambiguous(CrushMap crush, CephRelease release) {
        for (int number = 0; release.atLeast(CephRelease.QUINCY) && number < crush.maxRules(); number++) {
            Rule rule = crush.rule(number);
            if (rule != null) {
                invalidIf(
                        rule.ruleset() != number,
                        "CRUSH rule " + number + " has the ruleset " + rule.ruleset() + ", which " + release
                                + " does not permit: decompile the map with crushtool, and compile it again");
            }
        }
    }

    /** Throws a CommandException if a CRUSH map has no suitable rule for one of the pools. */
    static void requireForAll(CrushMap crush, OsdMap map) {
        requireUnambiguous(crush, map.requireOsdRelease());
        map.pools().forEach((id, pool) -> {
            int number = pool.crushRule();
            String it = "pool " + id;
            Rule rule =
                    orInvalid(crush.rule(number), it + " references crush_rule " + number + " but it is not present");
            invalidIf(!rule.isFor(pool.type()), it + " type does not match rule " + number);
            invalidIf(
                    pool.size() < rule.minSize() || pool.size() > rule.maxSize(),
                    it + " size " + pool.size() + " does not fall within rule " + number + " min_size " + rule.minSize()
                            + " and max_size " + rule.maxSize());
        });
    }
}

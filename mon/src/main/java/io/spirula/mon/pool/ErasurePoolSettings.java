package io.spirula.mon.pool;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.refuseIf;
import static io.spirula.common.config.MonConf.OSD_POOL_ERASURE_CODE_STRIPE_UNIT;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.config.Config;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.types.Errno;
import io.spirula.erasure.ErasureCode;
import io.spirula.mon.crush.PendingCrushEditor;
import io.spirula.mon.crush.PoolCrushRuleValidator;
import io.spirula.mon.osdmap.ErasureCodeProfile;

/**
 * The settings that a new erasure-coded pool derives from its profile. Source: mon/OSDMonitor.cc, prepare_pool_size and
 * prepare_pool_stripe_width.
 *
 * @param size the number of shards
 * @param stripeWidth the number of bytes that are coded together
 * @param rule the name of the pool's CRUSH rule, which may not exist yet
 */
record ErasurePoolSettings(
        String profileName, ErasureCodeProfile profile, int size, int minSize, int stripeWidth, String rule) {
    /**
     * Derives a new pool's settings from its erasure code profile.
     *
     * @param call the command that creates the pool
     * @throws CommandException if the settings are invalid
     */
    static ErasurePoolSettings of(CommandInvocation call, OsdMap map, PendingCrushEditor crush, Config config) {
        String pool = call.string("pool");
        String profileName = call.string("erasure_code_profile", ErasureCodeProfile.DEFAULT);
        String rule = call.string("rule", "");
        ErasureCodeProfile profile = ErasureCodeProfile.of(ErasureCodeProfile.named(profileName, map, config));
        // Pools with the default profile have a common rule. The rule of another pool is named after it.
        String own = profileName.equals(ErasureCodeProfile.DEFAULT) ? "erasure-code" : pool;
        int known = crush.pending().ruleId(rule.isEmpty() ? own : rule);
        refuseIf(known < 0 && !rule.isEmpty(), Errno.ENOENT, "specified rule " + rule + " doesn't exist");
        ErasureCode code = profile.code();
        int k = code.dataChunks();
        int size = code.chunks();
        if (size > Byte.MAX_VALUE) { // messages have a shard's position in a signed byte
            throw new CommandException(
                    Errno.EINVAL, "a pool can have at most " + Byte.MAX_VALUE + " shards, not " + size);
        }
        if (known >= 0) {
            PoolCrushRuleValidator.require(crush.pending(), PgPool.ERASURE, known, size);
        }
        long stripeUnit = profile.values().containsKey("stripe_unit")
                ? profile.stripeUnit()
                : config.get(OSD_POOL_ERASURE_CODE_STRIPE_UNIT);
        invalidIf(stripeUnit < 1, "stripe_unit " + stripeUnit + " must be positive");
        invalidIf(stripeUnit > Integer.MAX_VALUE / (2L * k), "stripe_unit " + stripeUnit + " is too large");
        int stripeWidth = k * code.chunkSize((int) stripeUnit * k);
        // Ceph's min_size leaves writes without redundancy if m is 1, and with most codes of lrc and shec.
        int minSize = code.safeChunks();
        return new ErasurePoolSettings(profileName, profile, size, minSize, stripeWidth, rule.isEmpty() ? own : rule);
    }

    /**
     * Returns the id of the pool's CRUSH rule. Creates the rule if it does not exist yet.
     *
     * @throws CommandException if the rule cannot be created or used
     */
    int crushRule(PendingCrushEditor crush) {
        int known = crush.pending().ruleId(rule);
        return known >= 0
                ? known
                : crush.change(editor -> profile.addRule(editor, rule), PendingCrushEditor::explained);
    }
}

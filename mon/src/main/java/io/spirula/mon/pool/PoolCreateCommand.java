package io.spirula.mon.pool;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.refuseIf;
import static io.spirula.common.config.MonConf.MON_ALLOW_POOL_SIZE_ONE;
import static io.spirula.common.config.MonConf.OSD_POOL_DEFAULT_CRUSH_RULE;
import static io.spirula.common.config.MonConf.OSD_POOL_DEFAULT_EC_FAST_READ;
import static io.spirula.common.config.MonConf.OSD_POOL_DEFAULT_FLAG_BULK;
import static io.spirula.common.config.MonConf.OSD_POOL_DEFAULT_FLAG_HASHPSPOOL;
import static io.spirula.common.config.MonConf.OSD_POOL_DEFAULT_FLAG_NODELETE;
import static io.spirula.common.config.MonConf.OSD_POOL_DEFAULT_FLAG_NOPGCHANGE;
import static io.spirula.common.config.MonConf.OSD_POOL_DEFAULT_FLAG_NOSIZECHANGE;
import static io.spirula.common.config.MonConf.OSD_POOL_DEFAULT_PGP_NUM;
import static io.spirula.common.config.MonConf.OSD_POOL_DEFAULT_PG_AUTOSCALE_MODE;
import static io.spirula.common.config.MonConf.OSD_POOL_DEFAULT_PG_NUM;
import static io.spirula.common.config.MonConf.OSD_POOL_DEFAULT_SIZE;
import static io.spirula.common.config.MonConf.OSD_POOL_DEFAULT_TYPE;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.IgnoredCommandArguments;
import io.spirula.common.config.Config;
import io.spirula.common.env.Clock;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.maps.pool.PoolOptions;
import io.spirula.common.types.Errno;
import io.spirula.crush.CrushMap;
import io.spirula.crush.Rule;
import io.spirula.mon.crush.PendingCrushEditor;
import io.spirula.mon.crush.PoolCrushRuleValidator;
import io.spirula.mon.osdmap.OsdmapService;
import io.spirula.mon.service.StrictNumberParser;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The command {@code osd pool create}. Replies and limits follow Ceph's mon/OSDMonitor.cc, prepare_new_pool. */
public record PoolCreateCommand(OsdmapService osdmap, PendingCrushEditor crush, Config config, Clock clock) {
    private static final int MAX_NAME = 1024;
    private static final List<String> NUMBERS = List.of(
            "pg_num", "pg_num_min", "pg_num_max", "pgp_num", "expected_num_objects", "size", "target_size_bytes");
    private static final List<String> TEXTS =
            List.of("pool_type", "pool", "rule", "erasure_code_profile", "autoscale_mode");

    public CommandHandlerResult handle(CommandInvocation call) {
        requireTypes(call);
        String name = call.string("pool");
        OsdMap map = osdmap.pendingMap();
        String given = call.string("pool_type");
        String type = given.isEmpty() ? config.get(OSD_POOL_DEFAULT_TYPE) : given;
        boolean erasure = type.equals("erasure");
        PgPool existing = map.pool(map.poolId(name));
        if (existing != null) {
            return erasure != existing.isErasure()
                    ? CommandHandlerResult.refused(Errno.EINVAL, "pool '" + name + "' cannot change to type " + type)
                    : CommandHandlerResult.text("pool '" + name + "' already exists");
        }
        invalidIf(!erasure && !type.equals("replicated"), "unknown pool type '" + CommandInvocation.shown(type) + "'");
        invalidIf(name.isEmpty(), "(22) Invalid argument");
        invalidIf(expectedObjects(call) < 0, "'expected_num_objects' must be non-negative");
        ErasurePoolSettings coded = erasure ? ErasurePoolSettings.of(call, map, crush, config) : null;
        PgPool pool = newPool(call, coded, map);
        boolean printable = name.chars().noneMatch(c -> c < 0x20 || c == 0x7f);
        invalidIf(name.length() > MAX_NAME || !printable, "(22) Invalid argument");
        PgPool complete = coded == null
                ? pool
                : pool.toBuilder().crushRule(coded.crushRule(crush)).build();
        if (coded != null && !map.erasureCodeProfiles().containsKey(coded.profileName())) {
            osdmap.change(inc -> inc.putErasureCodeProfile(
                    coded.profileName(), coded.profile().values()));
        }
        osdmap.change(inc -> inc.createPool(map.poolMax() + 1L, name, complete));
        boolean otherSize = call.integer("size", 0) != 0 && call.integer("size", 0) != pool.size();
        return IgnoredCommandArguments.withNotice(
                CommandHandlerResult.committed("pool '" + name + "' created"), otherSize ? List.of("size") : List.of());
    }

    /** Refuses arguments of a wrong type before anything else is checked. */
    private static void requireTypes(CommandInvocation call) {
        NUMBERS.forEach(number -> call.integer(number, 0));
        TEXTS.forEach(call::string);
        call.real("target_size_ratio", 0);
        call.flag("bulk");
    }

    private int size(CommandInvocation call, CrushMap crush, int rule) {
        long wanted = call.integer("size", 0);
        long size = wanted == 0 ? config.get(OSD_POOL_DEFAULT_SIZE) : wanted;
        PoolCrushRuleValidator.require(crush, PgPool.REPLICATED, rule, size);
        if (wanted == 1 && !config.get(MON_ALLOW_POOL_SIZE_ONE)) {
            throw new CommandException(Errno.EPERM, "configuring pool size as 1 is disabled by default.");
        }
        return (int) size;
    }

    /**
     * Builds the new pool from the command's arguments and the configured defaults.
     *
     * @param coded the settings derived from the erasure code profile; null for a replicated pool
     */
    private PgPool newPool(CommandInvocation call, @Nullable ErasurePoolSettings coded, OsdMap map) {
        int ruleId = coded == null ? rule(call, map) : 0;
        int pgNum = checkedPgNum(call, "pg_num", config.get(OSD_POOL_DEFAULT_PG_NUM));
        int pgpNum = checkedPgNum(call, "pgp_num", defaultPgpNum(pgNum));
        refuseIf(
                pgpNum > pgNum,
                Errno.ERANGE,
                "'pgp_num' must be greater than 0 and lower or equal than 'pg_num', which in this case is " + pgNum);
        int size = coded == null ? size(call, map.crushMap(), ruleId) : coded.size();
        new PgNumChanges(config).checkPgsPerOsd(map, -1, pgNum, size);
        String mode = call.string("autoscale_mode", config.get(OSD_POOL_DEFAULT_PG_AUTOSCALE_MODE));
        PoolOptions options = PoolOptions.NONE;
        for (String key : new String[] {"pg_num_min", "pg_num_max", "target_size_bytes"}) {
            if (call.integer(key, 0) > 0) {
                options = options.with(key, call.integer(key, 0));
            }
        }
        if (call.real("target_size_ratio", 0) > 0) {
            options = options.with("target_size_ratio", (double) (float) call.real("target_size_ratio", 0));
        }
        return PgPool.builder()
                .type(coded == null ? PgPool.REPLICATED : PgPool.ERASURE)
                .size(size)
                .minSize(coded == null ? PoolCommands.defaultMinSize(config, size) : coded.minSize())
                .stripeWidth(coded == null ? 0 : coded.stripeWidth())
                .erasureCodeProfile(coded == null ? "" : coded.profileName())
                .fastRead(coded != null && config.get(OSD_POOL_DEFAULT_EC_FAST_READ))
                .crushRule(ruleId)
                .pgNum(pgNum)
                .pgpNum(pgpNum)
                .pgNumTarget(pgNum)
                .pgpNumTarget(pgpNum)
                .pgNumPending(pgNum)
                .autoscaleMode(Math.max(0, PgPool.AUTOSCALE_MODES.indexOf(mode)))
                .lastChange(map.epoch() + (osdmap.isDirty() ? 0 : 1))
                .createTime(clock.now())
                .expectedNumObjects(expectedObjects(call))
                .options(options)
                .flag(PoolFlag.CREATING, true)
                .flag(PoolFlag.HASHPSPOOL, config.get(OSD_POOL_DEFAULT_FLAG_HASHPSPOOL))
                .flag(PoolFlag.NODELETE, config.get(OSD_POOL_DEFAULT_FLAG_NODELETE))
                .flag(PoolFlag.NOPGCHANGE, config.get(OSD_POOL_DEFAULT_FLAG_NOPGCHANGE))
                .flag(PoolFlag.NOSIZECHANGE, config.get(OSD_POOL_DEFAULT_FLAG_NOSIZECHANGE))
                .flag(PoolFlag.BULK, call.has("bulk") ? call.flag("bulk") : config.get(OSD_POOL_DEFAULT_FLAG_BULK))
                .build();
    }

    /**
     * Returns the argument {@code expected_num_objects} of {@code osd pool create}. A replicated pool needs no erasure
     * code profile, so its positional arguments shift and the number may arrive in the argument {@code rule}.
     */
    private static long expectedObjects(CommandInvocation call) {
        return call.has("erasure_code_profile")
                        && call.has("rule")
                        && !call.string("pool_type").equals("erasure")
                ? StrictNumberParser.integer(call.string("rule"))
                : call.integer("expected_num_objects", 0);
    }

    private int checkedPgNum(CommandInvocation call, String argument, long fallback) {
        long given = call.integer(argument, 0);
        long wanted = given == 0 ? fallback : given;
        new PgNumChanges(config).checkRange(argument, wanted);
        return (int) wanted;
    }

    private long defaultPgpNum(int pgNum) {
        long configured = config.get(OSD_POOL_DEFAULT_PGP_NUM);
        return configured == 0 ? pgNum : configured;
    }

    private int rule(CommandInvocation call, OsdMap map) {
        CrushMap crush = map.crushMap();
        // In the short form for replicated pools, the rule takes the place of the profile's name.
        String name = call.string("erasure_code_profile", call.string("rule", ""));
        if (!name.isEmpty()) {
            int id = crush.ruleId(name);
            refuseIf(id < 0, Errno.ENOENT, "specified rule " + name + " doesn't exist");
            return id;
        }
        int configured = config.get(OSD_POOL_DEFAULT_CRUSH_RULE).intValue();
        if (configured >= 0 && crush.rule(configured) != null) {
            return configured;
        }
        for (int id = 0; id < crush.maxRules(); id++) {
            var rule = crush.rule(id);
            if (rule != null && rule.type() == Rule.REPLICATED) {
                return id;
            }
        }
        throw new CommandException(
                Errno.ENOENT, "No suitable CRUSH rule exists, check 'osd pool default crush *' config options");
    }
}

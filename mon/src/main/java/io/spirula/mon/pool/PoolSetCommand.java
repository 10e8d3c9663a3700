package io.spirula.mon.pool;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.orInvalid;
import static io.spirula.common.command.CommandPreconditions.refuseIf;
import static io.spirula.common.command.CommandPreconditions.requireSure;
import static io.spirula.common.config.MonConf.MON_ALLOW_POOL_SIZE_ONE;

import io.spirula.common.auth.caps.GatewayProfile;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.config.Config;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.lookup.PoolLookup;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.maps.pool.PoolOptions;
import io.spirula.common.types.Errno;
import io.spirula.common.value.Booleans;
import io.spirula.mon.crush.PoolCrushRuleValidator;
import io.spirula.mon.osdmap.OsdmapService;
import io.spirula.mon.service.StrictNumberParser;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The command {@code osd pool set}. Replies and limits follow Ceph's mon/OSDMonitor.cc, prepare_command_pool_set. */
public record PoolSetCommand(OsdmapService osdmap, Config config) {
    /** The settings of cache tiers, which are refused because Spirula has none. */
    static final List<String> TIERS = List.of(
            "hit_set_type",
            "hit_set_period",
            "hit_set_count",
            "hit_set_fpp",
            "use_gmt_hitset",
            "target_max_objects",
            "target_max_bytes",
            "cache_target_dirty_ratio",
            "cache_target_dirty_high_ratio",
            "cache_target_full_ratio",
            "cache_min_flush_age",
            "cache_min_evict_age",
            "min_read_recency_for_promote",
            "min_write_recency_for_promote",
            "hit_set_grade_decay_rate",
            "hit_set_search_last_n");

    /** The compression algorithm that the OSDs substitute for each Ceph algorithm that they lack. */
    private static final Map<String, String> SUBSTITUTES = Map.of("snappy", "lz4", "zlib", "zstd");

    private static final List<String> PG_NUMS = List.of("pg_num", "pg_num_actual", "pgp_num", "pgp_num_actual");

    public CommandHandlerResult handle(CommandInvocation call) {
        OsdMap map = osdmap.pendingMap();
        PoolLookup.PoolWithId named = PoolLookup.named(map, call.string("pool"));
        long id = named.id();
        PgPool pool = named.pool();
        String variable = call.string("var");
        String value = call.string("val");
        refuseIf(
                !pool.applications().containsKey(GatewayProfile.NAME)
                        && call.sender().caps().setsOnlyGatewayPools(call.texts()),
                Errno.EACCES,
                "access denied: the pool does not have the application rgw");
        refuseIf(TIERS.contains(variable) && !pool.isTier(), Errno.EACCES, "(13) Permission denied");
        int epoch = osdmap.map().epoch() + 1;
        PgPool.Builder changed = PG_NUMS.contains(variable)
                ? new PgNumChanges(config).set(map, id, pool, variable, value, epoch)
                : changed(call, map, id, pool, variable, value);
        if (variable.startsWith("pg_num") && changed.build().equals(pool)) {
            return CommandHandlerResult.text("");
        }
        osdmap.changePool(id, changed);
        boolean unset = PoolOptions.KEYS.contains(variable) && value.equals("unset");
        String substitute = variable.equals("compression_algorithm") ? SUBSTITUTES.get(value) : null;
        String remark =
                substitute == null ? "" : "Spirula compresses with " + substitute + " instead of " + value + "\n";
        return CommandHandlerResult.committed(
                unset
                        ? "unset pool " + id + " " + variable
                        : remark + "set pool " + id + " " + variable + " to " + value);
    }

    private PgPool.Builder changed(
            CommandInvocation call, OsdMap map, long id, PgPool pool, String variable, String value) {
        PgPool.Builder b = pool.toBuilder();
        PoolFlag flag = flag(variable);
        if (flag != null) {
            refuseIf(
                    flag == PoolFlag.HASHPSPOOL && !call.flag("yes_i_really_mean_it"),
                    Errno.EPERM,
                    "are you SURE?  this will remap all placement groups in this pool, this triggers large data"
                            + " movement, pass --yes-i-really-mean-it if you really do.");
            return b.flag(flag, onOrOff(value));
        }
        if (PoolOptions.KEYS.contains(variable)) {
            return b.options(pool.options().with(variable, new PoolOptionParser(map, pool).of(variable, value)));
        }
        return switch (variable) {
            case "size" -> size(call, map, id, pool, value);
            case "min_size" -> minSize(map, pool, StrictNumberParser.integer(value));
            case "crush_rule" -> {
                int rule = map.crushMap().ruleId(value);
                refuseIf(rule < 0, Errno.ENOENT, "crush rule " + value + " does not exist");
                PoolCrushRuleValidator.require(map.crushMap(), pool.type(), rule, pool.size());
                yield b.crushRule(rule);
            }
            case "pg_autoscale_mode" -> {
                int mode = PgPool.AUTOSCALE_MODES.indexOf(value);
                invalidIf(mode < 0, "specified invalid mode " + value);
                yield b.autoscaleMode(mode);
            }
            case "fast_read" -> {
                invalidIf(!pool.isErasure(), "fast read is not supported in replication pool");
                yield b.fastRead(onOrOff(value));
            }
            case "allow_ec_overwrites" -> {
                invalidIf(!pool.isErasure(), "ec overwrites can only be enabled for an erasure coded pool");
                invalidIf(!onOrOff(value), "ec overwrites cannot be disabled once enabled");
                yield b.flag(PoolFlag.EC_OVERWRITES, true);
            }
            default -> throw new CommandException(Errno.EINVAL, "unrecognized variable '" + variable + "'");
        };
    }

    private static PgPool.Builder minSize(OsdMap map, PgPool pool, long wanted) {
        refuseIf(
                pool.has(PoolFlag.NOSIZECHANGE),
                Errno.EPERM,
                "pool min size change is disabled; you must unset nosizechange flag for the pool first");
        int least = map.dataShards(pool);
        invalidIf(
                wanted < least || wanted > pool.size(),
                "pool min_size must be between " + least + " and size, which is set to " + pool.size());
        return pool.toBuilder().minSize((int) wanted);
    }

    private PgPool.Builder size(CommandInvocation call, OsdMap map, long id, PgPool pool, String value) {
        refuseIf(
                pool.has(PoolFlag.NOSIZECHANGE),
                Errno.EPERM,
                "pool size change is disabled; you must unset nosizechange flag for the pool first");
        refuseIf(pool.isErasure(), Errno.EOPNOTSUPP, "can not change the size of an erasure-coded pool");
        long wanted = StrictNumberParser.integer(value);
        invalidIf(wanted <= 0 || wanted > 10, "pool size must be between 1 and 10");
        int size = (int) wanted;
        if (size == 1) {
            if (!config.get(MON_ALLOW_POOL_SIZE_ONE)) {
                throw new CommandException(Errno.EPERM, "configuring pool size as 1 is disabled by default.");
            }
            requireSure(
                    call,
                    "WARNING: setting pool size 1 could lead to data loss without recovery. If you are *ABSOLUTELY"
                            + " CERTAIN* that is what you want, pass the flag --yes-i-really-mean-it.");
        }
        PoolCrushRuleValidator.require(map.crushMap(), pool.type(), pool.crushRule(), size);
        new PgNumChanges(config).checkPgsPerOsd(map, id, pool.pgNum(), size);
        // A server raises min_size only when the new copies exist, so that clients need not wait for the backfill.
        int minSize =
                call.flag("keep_min_size") ? Math.min(size, pool.minSize()) : PoolCommands.defaultMinSize(config, size);
        return pool.toBuilder()
                .size(size)
                .minSize(size < pool.minSize() || size > pool.size() ? minSize : pool.minSize());
    }

    private static @Nullable PoolFlag flag(String variable) {
        return Stream.concat(PoolGetCommand.FLAGS.stream(), Stream.of(PoolFlag.BULK))
                .filter(flag -> flag.toString().equals(variable))
                .findFirst()
                .orElse(null);
    }

    private static boolean onOrOff(String value) {
        return orInvalid(Booleans.find(value), "expecting value 'true', 'false', '0', or '1'");
    }
}

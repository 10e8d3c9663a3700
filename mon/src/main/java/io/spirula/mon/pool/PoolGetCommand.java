package io.spirula.mon.pool;

import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.lookup.PoolLookup;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.maps.pool.PoolOptions;
import io.spirula.common.types.Errno;
import io.spirula.mon.osdmap.OsdmapService;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The command {@code osd pool get}. Replies follow Ceph's mon/OSDMonitor.cc. */
public record PoolGetCommand(OsdmapService osdmap) {
    /** The pool flags that the command shows as separate settings, in the order of {@code osd pool get POOL all}. */
    static final List<PoolFlag> FLAGS = List.of(
            PoolFlag.HASHPSPOOL,
            PoolFlag.NODELETE,
            PoolFlag.NOPGCHANGE,
            PoolFlag.NOSIZECHANGE,
            PoolFlag.WRITE_FADVISE_DONTNEED,
            PoolFlag.NOSCRUB,
            PoolFlag.NODEEP_SCRUB);

    /** The options that {@code osd pool get POOL all} shows last, in this order. */
    private static final List<String> LAST = List.of(
            "pg_num_min",
            "target_size_bytes",
            "target_size_ratio",
            "pg_autoscale_bias",
            "dedup_tier",
            "dedup_chunk_algorithm",
            "dedup_cdc_chunk_size",
            "pg_num_max");

    public CommandHandlerResult handle(CommandInvocation call) {
        OsdMap map = osdmap.map();
        String name = call.string("pool");
        PoolLookup.PoolWithId named = PoolLookup.named(map, name);
        String variable = call.string("var");
        Map<String, Object> all = values(map, named.pool());
        Map<String, Object> shown = new LinkedHashMap<>();
        if (variable.equals("all")) {
            shown.putAll(all);
        } else if (all.containsKey(variable)) {
            shown.put(variable, all.get(variable));
        } else if (PoolOptions.KEYS.contains(variable)) {
            return CommandHandlerResult.refused(
                    Errno.ENOENT, "option '" + variable + "' is not set on pool '" + name + "'");
        } else if (variable.equals("erasure_code_profile") || variable.equals("allow_ec_overwrites")) {
            return CommandHandlerResult.refused(
                    Errno.EACCES, "pool '" + name + "' is not a erasure pool: variable not applicable");
        } else if (!PoolSetCommand.TIERS.contains(variable)) {
            return CommandHandlerResult.refused(
                    Errno.EINVAL, "pool '" + name + "': invalid variable: '" + variable + "'");
        } else {
            return CommandHandlerResult.refused(
                    Errno.EACCES, "pool '" + name + "' is not a tier pool: variable not applicable");
        }
        if (call.format().equals("plain")) {
            StringBuilder out = new StringBuilder();
            shown.forEach((key, value) ->
                    out.append(key).append(": ").append(plain(key, value)).append('\n'));
            return CommandHandlerResult.output(out.toString());
        }
        if (variable.equals("all")) { // Ceph 20 has these settings, which Spirula's monitors never turn on.
            shown.put("eio", false);
            if (named.pool().isErasure()) {
                shown.put("allow_ec_optimizations", false);
            }
        }
        return Json.answer(
                call,
                Json.object().put("pool", name).put("pool_id", named.id()).putAll(CommandOutputFormats.object(shown)));
    }

    private static String plain(String key, Object value) {
        if (key.equals("use_gmt_hitset")) {
            return value.equals(true) ? "1" : "0";
        }
        return value instanceof Double d ? Json.number(d, 6) : value.toString();
    }

    private Map<String, Object> values(OsdMap map, PgPool pool) {
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("size", pool.size());
        all.put("min_size", pool.minSize());
        all.put("pg_num", pool.pgNum());
        all.put("pgp_num", pool.pgpNum());
        String rule = map.crushMap().ruleName(pool.crushRule());
        all.put("crush_rule", rule == null ? Integer.toString(pool.crushRule()) : rule);
        for (PoolFlag flag : FLAGS) {
            all.put(flag.toString(), pool.has(flag));
            if (flag == PoolFlag.HASHPSPOOL && pool.isErasure()) {
                all.put("allow_ec_overwrites", pool.has(PoolFlag.EC_OVERWRITES));
            }
        }
        all.put("use_gmt_hitset", pool.useGmtHitset());
        if (pool.isErasure()) {
            all.put("erasure_code_profile", pool.erasureCodeProfile());
        }
        all.put("fast_read", pool.fastRead() ? 1 : 0);
        for (String key : PoolOptions.KEYS) {
            Object value = pool.options().value(key);
            if (value != null && !LAST.contains(key)) {
                all.put(key, key.equals("csum_type") ? PoolOptionParser.checksum((Long) value) : value);
            }
        }
        all.put("pg_autoscale_mode", PgPool.AUTOSCALE_MODES.get(pool.autoscaleMode()));
        LAST.forEach(key -> all.computeIfAbsent(key, pool.options()::value));
        all.put("bulk", pool.has(PoolFlag.BULK));
        return all;
    }
}

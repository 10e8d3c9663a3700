package io.spirula.common.maps.dump;

import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.format.Formatter;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.balance.ReadBalanceScore;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.types.EntityAddrs;
import io.spirula.crush.CrushDump;
import io.spirula.crush.CrushMap;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Converts the dumps of maps to JSON for the answers of commands. */
public final class ClusterMapJson {
    private ClusterMapJson() {}

    /** Returns a JSON object whose fields a callback writes to a formatter. */
    public static Object dumped(Consumer<Formatter> members) {
        return Json.written(f -> f.object("", () -> members.accept(f)));
    }

    /** Returns a part of {@code ceph osd crush dump} as a JSON object. {@code part} selects what is dumped. */
    public static Object crushMap(CrushMap map, Consumer<CrushDump> part) {
        return dumped(f -> part.accept(new CrushDump(map, f)));
    }

    /** Writes the JSON fields of a pool that Ceph 20 has added to {@code osd dump}, except for {@code read_balance}. */
    public static void newerPoolMembers(PgPool pool, Formatter f) {
        f.put("is_stretch_pool", pool.isStretchPool()).put("nonprimary_shards", "{}");
    }

    /**
     * Writes the members of {@code osd dump}.
     *
     * @param balance adds the read balance of each pool; null to omit it
     */
    public static void osdMap(OsdMap map, @Nullable ReadBalanceScore balance, Formatter f) {
        map.dump(f, id -> {
            newerPoolMembers(Objects.requireNonNull(map.pool(id)), f);
            if (balance != null) {
                balance.dump(map, id, f);
            }
        });
        f.put("allow_crimson", false);
        f.array("pg_upmap_primaries", () -> {}); // These monitors have no command that sets any.
    }

    public static Json addrs(EntityAddrs addrs) {
        return Json.object().put("addrvec", Json.list(addrs.list(), Json::address));
    }

    /** Returns the lower 32 bits of a command's argument {@code epoch}, or of {@code fallback} if it is missing. */
    public static long epoch(CommandInvocation call, long fallback) {
        return call.integer("epoch", fallback) & 0xffff_ffffL;
    }

    /** Returns an entry of the cluster log as {@code log last} prints it. */
    public static Json logEntry(LogEntry e) {
        return Json.object()
                .put("name", e.name().toString())
                .put("rank", e.rank().toString())
                .put("addrs", addrs(e.addrs()))
                .put("stamp", TimeFormats.iso(e.stamp()))
                .put("seq", e.sequence())
                .put("channel", e.channel())
                .put("priority", "[" + e.level() + "]")
                .put("message", e.text());
    }
}

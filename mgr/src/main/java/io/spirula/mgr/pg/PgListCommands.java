package io.spirula.mgr.pg;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.config.MonConf.MON_PG_STUCK_THRESHOLD;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.Errno;
import io.spirula.common.types.PgId;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.stats.PgMap;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * The commands that list placement groups, such as {@code pg ls}. Source of their answers: mon/PGMap.cc,
 * process_pg_map_command.
 */
public final class PgListCommands {
    private final ClusterView cluster;
    private final PgMap pgMap;
    private final Clock clock;
    private final Config config;

    public PgListCommands(ClusterView cluster, PgMap pgMap, Config config, Clock clock) {
        this.cluster = cluster;
        this.pgMap = pgMap;
        this.clock = clock;
        this.config = config;
    }

    public void register(CommandCatalog commands) {
        commands.on("pg ls-by-pool", this::listByPool);
        commands.on("pg ls-by-primary", c -> listedOf(c, (s, osd) -> s.mapping().actingPrimary() == osd));
        commands.on("pg ls-by-osd", c -> listedOf(c, PgMap::isMappedTo));
        commands.on("pg ls", c -> listed(c, e -> true));
        commands.on("pg dump_stuck", this::dumpStuck);
        commands.on("pg debug", this::debug);
        commands.on("pg explain", this::explain);
    }

    private CommandHandlerResult explain(CommandInvocation call) {
        PgId pg;
        try {
            pg = PgId.parse(call.string("pgid"));
        } catch (IllegalArgumentException e) {
            return CommandHandlerResult.refused(Errno.EINVAL, "invalid pgid '" + call.string("pgid") + "'");
        }
        OsdMap osds = cluster.osdMap();
        PgPool pool = osds.pool(pg.pool());
        if (pool == null || Integer.compareUnsigned(pg.seed(), pool.pgNum()) >= 0) {
            return CommandHandlerResult.refused(Errno.ENOENT, "pg " + pg + " does not exist");
        }
        List<String> lines = PgStateExplainer.of(pg, pool, map().pgStats().get(pg), osds, clock.steadyNow());
        return CommandOutputFormats.of(
                call,
                () -> String.join("\n", lines) + "\n",
                () -> Json.object().put("pgid", pg.toString()).put("explanation", lines));
    }

    private PgMap map() {
        return pgMap;
    }

    private CommandHandlerResult listedOf(CommandInvocation call, BiPredicate<PgStats, Integer> wanted) {
        int osd = OsdIdParser.of(call, "osd");
        long pool = call.integer("pool", -1);
        call.strings("states"); // Refuses a wrong type of this argument before it checks the others.
        if (pool >= 0 && cluster.osdMap().pool(pool) == null) {
            return notListed(call, Errno.ENOENT, "pool " + pool + " does not exist");
        }
        return osd == -1 || cluster.osdMap().isUp(osd)
                ? listed(call, e -> osd == -1 || wanted.test(e.getValue(), osd))
                : notListed(call, Errno.EAGAIN, "osd " + osd + " is not up");
    }

    /**
     * Returns the error result of a {@code pg ls} command. In JSON format, the output still contains the field
     * pg_ready, as in Ceph.
     */
    private static CommandHandlerResult notListed(CommandInvocation call, int errno, String text) {
        return new CommandHandlerResult(-errno, text, ready(call), false);
    }

    private static Bytes ready(CommandInvocation call) {
        Json ready = Json.object().put("pg_ready", true);
        return call.format().equals("plain") ? Bytes.EMPTY : Json.render(ready, call.format());
    }

    private CommandHandlerResult listByPool(CommandInvocation call) {
        String name = call.string("poolstr");
        long id = cluster.osdMap().poolId(name);
        return id < 0
                ? notListed(call, Errno.ENOENT, "pool " + name + " does not exist")
                : listed(call, e -> e.getKey().pool() == id);
    }

    private CommandHandlerResult listed(CommandInvocation call, Predicate<Map.Entry<PgId, PgStats>> wanted) {
        long pool = call.integer("pool", -1);
        List<String> states = call.strings("states").stream()
                .flatMap(s -> List.of(s.split("\\+")).stream())
                .filter(s -> !s.equals("all"))
                .toList();
        long bits = 0;
        for (String s : states) {
            bits |= PgState.of(s);
            if (PgState.of(s) == 0 && !s.equals("unknown")) {
                return notListed(
                        call,
                        Errno.EINVAL,
                        "'" + s + "' is not a valid pg state, available choices: " + PgState.choices());
            }
        }
        if (pool >= 0 && cluster.osdMap().pool(pool) == null) {
            return notListed(call, Errno.ENOENT, "pool " + pool + " does not exist");
        }
        TreeMap<PgId, PgStats> found = new TreeMap<>();
        for (Map.Entry<PgId, PgStats> e : map().pgStats().entrySet()) {
            boolean inPool = pool < 0 || e.getKey().pool() == pool;
            long state = e.getValue().state();
            boolean inState = states.isEmpty() || (state == 0 ? states.contains("unknown") : (state & bits) != 0);
            if (inPool && inState && wanted.test(e)) {
                found.put(e.getKey(), e.getValue());
            }
        }
        if (!call.format().equals("plain")) {
            Json json = Json.object().put("pg_ready", true);
            return Json.answer(call, found.isEmpty() ? json : json.put("pg_stats", PgJson.pgStats(found)));
        }

        return CommandHandlerResult.output(
                found.isEmpty() ? "" : PgTableRow.list(found, clock.steadyNow()) + PgDumpCommands.NOTE);
    }

    private CommandHandlerResult dumpStuck(CommandInvocation call) {
        List<String> kinds = call.strings("stuckops").isEmpty()
                ? List.of("inactive", "unclean", "stale", "undersized", "degraded")
                : call.strings("stuckops").stream().distinct().toList();
        Duration stuck = config.get(MON_PG_STUCK_THRESHOLD);
        long threshold = call.integer("threshold", stuck.toSeconds());
        long now = clock.steadyNow().getEpochSecond();
        Predicate<Instant> isOld = stamp -> now - stamp.getEpochSecond() > threshold;
        TreeMap<PgId, PgStats> found = new TreeMap<>();
        map().pgStats().forEach((pg, s) -> {
            var st = s.stamps();
            boolean isStuck = kinds.stream().anyMatch(k -> switch (k) {
                case "inactive" -> (s.state() & PgState.ACTIVE) == 0 && isOld.test(st.active());
                case "unclean" -> (s.state() & PgState.CLEAN) == 0 && isOld.test(st.clean());
                case "stale" -> (s.state() & PgState.STALE) != 0 && isOld.test(st.unstale());
                case "undersized" -> (s.state() & PgState.UNDERSIZED) != 0 && isOld.test(st.fullsized());
                default -> (s.state() & PgState.DEGRADED) != 0 && isOld.test(st.undegraded());
            });
            if (isStuck) {
                found.put(pg, s);
            }
        });
        if (!call.format().equals("plain")) {
            List<Object> rows = PgJson.pgStats(found);
            return Json.answer(call, Json.object().put("pg_ready", true).put("stuck_pg_stats", rows))
                    .withText("ok");
        }
        return found.isEmpty()
                ? CommandHandlerResult.text("ok")
                : CommandHandlerResult.output(PgTableRow.brief(found).toString())
                        .withText("ok");
    }

    private CommandHandlerResult debug(CommandInvocation call) {
        List<String> known = List.of("unfound_objects_exist", "degraded_pgs_exist");
        invalidIf(!known.contains(call.string("debugop", known.get(0))), "no handler found for 'pg debug'");
        Counter counted = call.string("debugop").equals("unfound_objects_exist")
                ? Counter.OBJECTS_UNFOUND
                : Counter.OBJECTS_DEGRADED;
        boolean found =
                map().pgStats().values().stream().anyMatch(s -> s.stats().get(counted) > 0);
        String text = found ? "TRUE\n" : "FALSE\n";
        // In JSON, the member pg_ready follows the plain text, as in Ceph.
        return CommandHandlerResult.output(Bytes.concat(List.of(Bytes.of(text), ready(call))));
    }
}

package io.spirula.mon.monitors;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.orMissing;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.Errno;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.osdmap.OsdmapService;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/**
 * The commands that change settings in the monitor map: features, the election strategy, and a monitor's rank, weight,
 * addresses and location. Replies follow Ceph's mon/MonmapMonitor.cc.
 */
public record MonmapSettingCommands(MonmapService monmap, OsdmapService osdmap) {
    private static final List<String> STRATEGIES = List.of("", "classic", "disallow", "connectivity");

    public void register(CommandCatalog commands) {
        commands.on("mon feature ls", this::features);
        commands.on("mon feature set", this::setFeature);
        commands.on("mon set-rank", this::rank);
        commands.on("mon set-weight", this::weight);
        commands.on("mon set-addrs", this::addrs);
        commands.on("mon set_location", c -> change(c, m -> m.withLocation(location(c, "args"))));
        // Spirula's monitors always use msgr2, so there is nothing to do.
        commands.on("mon enable-msgr2", c -> CommandHandlerResult.text(""));
        commands.on("mon set election_strategy", this::strategy);
        commands.on("mon add disallowed_leader", c -> disallow(c.string("name"), true));
        commands.on("mon rm disallowed_leader", c -> disallow(c.string("name"), false));
        // Stretch mode is not supported, so this command is refused.
        commands.on("mon enable_stretch_mode", this::beginStretching);
    }

    private CommandHandlerResult beginStretching(CommandInvocation call) {
        call.require("tiebreaker_mon", "new_crush_rule", "dividing_bucket");
        for (String argument : List.of("tiebreaker_mon", "dividing_bucket")) {
            call.string(argument);
        }
        int rule = osdmap.map().crushMap().ruleId(call.string("new_crush_rule"));
        return rule < 0
                ? CommandHandlerResult.refused(Errno.ENOENT, "unrecognized crush rule " + -Errno.ENOENT)
                : CommandHandlerResult.refused(
                        Errno.EINVAL, "Monitors must use the connectivity strategy to enable stretch mode");
    }

    private CommandHandlerResult features(CommandInvocation call) {
        boolean plain = call.format().equals("plain");
        boolean values = call.string("with_value").equals("--with-value");
        List<String> all = LongStream.range(0, MonMap.FEATURE_NAMES.size())
                .mapToObj(bit -> MonMap.FEATURE_NAMES.get((int) bit) + (values ? "(" + (1L << bit) + ")" : ""))
                .toList();
        if (!plain) {
            Json here = Json.object()
                    .put("persistent", all)
                    .put("optional", List.of())
                    .put("required", all);
            return Json.answer(
                    call,
                    Json.object()
                            .put("all", Json.object().put("supported", all).put("persistent", all))
                            .put("monmap", here));
        }
        String list = "[" + String.join(",", all) + "]";
        return CommandHandlerResult.output("all features\n\tsupported: " + list + "\n\tpersistent: " + list
                + "\non current monmap (epoch " + monmap.map().epoch() + ")\n\tpersistent: " + list
                + "\n\trequired: " + list + "\n");
    }

    /**
     * Handles {@code mon feature set}. It only checks the arguments, because Spirula's monitor map always has all known
     * features set.
     */
    private CommandHandlerResult setFeature(CommandInvocation call) {
        call.require("feature_name");
        String feature = call.string("feature_name");
        refuseIf(!MonMap.FEATURE_NAMES.contains(feature), Errno.ENOENT, "unknown feature '" + feature + "'");
        String shown = "feature 'mon_feature_t([" + feature + "])'";
        return call.flag("yes_i_really_mean_it")
                ? CommandHandlerResult.text("setting " + shown)
                : CommandHandlerResult.refused(
                        Errno.EPERM,
                        "please specify '--yes-i-really-mean-it' if you really, **really** want to set " + shown
                                + " in the monmap.");
    }

    /** Parses a location of words such as {@code rack=one}. */
    static NavigableMap<String, String> location(CommandInvocation call, String argument) {
        TreeMap<String, String> location = new TreeMap<>();
        for (String word : call.strings(argument)) {
            int equals = word.indexOf('=');
            if (equals > 0 && equals < word.length() - 1) {
                location.put(word.substring(0, equals), word.substring(equals + 1));
            }
        }
        invalidIf(
                location.isEmpty(),
                "We could not parse your input location to anything real; [" + String.join(",", call.strings(argument))
                        + "] turned into an empty map!");
        return Collections.unmodifiableNavigableMap(location);
    }

    private static MonInfo known(MonMap map, String name) {
        return orMissing(map.monitors().get(name), "mon." + name + " does not exist");
    }

    private CommandHandlerResult change(CommandInvocation call, UnaryOperator<MonInfo> how) {
        call.require("name");
        MonMap map = monmap.pendingMap();
        MonInfo before = known(map, call.string("name"));
        MonInfo after = how.apply(before);
        return after.equals(before) ? CommandHandlerResult.text("") : commit(map.replacing(after));
    }

    private CommandHandlerResult weight(CommandInvocation call) {
        call.require("name", "weight");
        long weight = call.integer("weight", 0);
        return change(call, m -> m.withWeight((int) weight));
    }

    private CommandHandlerResult addrs(CommandInvocation call) {
        call.require("name", "addrs");
        MonMap map = monmap.pendingMap();
        String name = call.string("name");
        String text = call.string("addrs");
        known(map, name);
        List<EntityAddrs> parsed = MonmapCommands.literals(text);
        invalidIf(parsed.isEmpty() || parsed.get(0).msgr2() == null, "failed to parse addrs '" + text + "'");
        EntityAddrs addrs = MonmapCommands.usable(parsed.get(0));
        int other = map.rank(addrs);
        if (other >= 0 && !map.ranks().get(other).equals(name)) {
            return CommandHandlerResult.refused(
                    Errno.EEXIST, "mon." + map.ranks().get(other) + " already exists at address " + addrs);
        }
        return change(call, m -> m.withAddrs(addrs));
    }

    private CommandHandlerResult rank(CommandInvocation call) {
        call.require("name", "rank");
        MonMap map = monmap.pendingMap();
        String name = call.string("name");
        long rank = call.integer("rank", 0);
        refuseIf(map.rank(name) < 0, Errno.ENOENT, "mon." + name + " does not exist in monmap");
        List<String> ranks = new ArrayList<>(map.ranks());
        ranks.remove(name);
        ranks.add(Math.clamp(rank, 0, ranks.size()), name);
        return ranks.equals(map.ranks()) ? CommandHandlerResult.text("") : commit(map.withRanks(ranks));
    }

    private CommandHandlerResult strategy(CommandInvocation call) {
        int strategy = STRATEGIES.indexOf(call.string("strategy"));
        invalidIf(strategy <= 0, "");
        MonMap map = monmap.pendingMap();
        return strategy == map.strategy()
                ? CommandHandlerResult.text("")
                : commit(map.withElections(strategy, map.disallowedLeaders()));
    }

    private CommandHandlerResult disallow(String name, boolean disallowed) {
        MonMap map = monmap.pendingMap();
        invalidIf(map.strategy() == MonMap.CLASSIC, "You cannot disallow monitors in your current election mode");
        known(map, name);
        NavigableSet<String> names = new TreeSet<>(map.disallowedLeaders());
        boolean changed = disallowed ? names.add(name) : names.remove(name);
        if (!changed) {
            return CommandHandlerResult.text(
                    "mon." + name + (disallowed ? " is already disallowed" : " is already allowed"));
        }
        invalidIf(names.size() >= map.size(), "mon." + name + " is the only remaining allowed leader!");
        return commit(map.withElections(map.strategy(), Collections.unmodifiableNavigableSet(names)));
    }

    private CommandHandlerResult commit(MonMap changed) {
        monmap.change(changed);
        return CommandHandlerResult.committed("");
    }
}

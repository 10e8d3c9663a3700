package io.spirula.mon.monitors;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.maps.dump.ClusterMapJson;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.types.Errno;
import io.spirula.mon.cluster.FeatureMap;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.quorum.QuorumStatus;
import io.spirula.mon.quorum.TimeCheck;
import io.spirula.mon.session.MonSessionMap;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * The commands that show the quorum, and those that check whether a monitor may be removed. Replies follow Ceph's
 * mon/Monitor.cc and mon/MonmapMonitor.cc.
 */
public record QuorumCommands(
        String name,
        MonmapService monmap,
        MonSessionMap sessions,
        Supplier<QuorumStatus> quorum,
        Supplier<TimeCheck.SkewsAndLatencies> clocks) {
    private static final String FEATURES = "4540138314316775423";
    private static final String REQUIRED = "2449958747317026820";

    public void register(CommandCatalog commands) {
        commands.json("time-sync-status", this::timeSync);
        commands.on("quorum_status", this::quorumStatus);
        commands.json("mon_status", c -> monStatus());
        commands.on("mon stat", this::stat);
        commands.on("mon ok-to-stop", this::okToStop);
        commands.on(
                "mon ok-to-add-offline",
                c -> isQuorum(members().size(), map().size() + 1)
                        ? CommandHandlerResult.text("adding another mon that is not yet online will not break quorum")
                        : CommandHandlerResult.refused(
                                Errno.EBUSY, "adding a monitor may break quorum (until that monitor starts)"));
        commands.on("mon ok-to-rm", this::okToRemove);
    }

    private MonMap map() {
        return monmap.map();
    }

    private SortedSet<Integer> members() {
        return quorum.get().quorum();
    }

    private static boolean isQuorum(int members, int of) {
        return members >= of / 2 + 1;
    }

    public static List<String> names(MonMap map, Iterable<Integer> ranks) {
        List<String> names = new ArrayList<>();
        for (int rank : ranks) {
            if (rank < map.size()) {
                names.add(map.ranks().get(rank));
            }
        }
        return names;
    }

    private static String leader(MonMap map, QuorumStatus status) {
        return status.leader() < 0 || status.leader() >= map.size()
                ? ""
                : map.ranks().get(status.leader());
    }

    /**
     * Returns the line of {@code ceph -s} about the monitors: {@code 3 daemons, quorum a,b (age 5m), out of quorum: c}.
     */
    public static String summary(
            MonmapService monmap,
            MonSessionMap sessions,
            Supplier<QuorumStatus> quorum,
            Supplier<TimeCheck.SkewsAndLatencies> clocks) {
        MonMap map = monmap.map();
        QuorumStatus status = quorum.get();
        List<String> out = new ArrayList<>(map.ranks());
        out.removeAll(names(map, status.quorum()));
        return map.size() + " daemons, quorum " + String.join(",", names(map, status.quorum())) + " (age "
                + TimeFormats.span(status.age()) + ")"
                + (out.isEmpty() ? "" : ", out of quorum: " + String.join(", ", out));
    }

    private Object timeSync(CommandInvocation call) {
        TimeCheck.SkewsAndLatencies status = this.clocks.get();
        Json all = Json.object();
        Json clocks = Json.object();
        status.skews().forEach((rank, skew) -> {
            boolean isSkewed = Math.abs(skew) > status.allowedSeconds();
            Json one = Json.object()
                    .put("skew", skew)
                    .put("latency", status.latencies().getOrDefault(rank, 0.0))
                    .put("health", isSkewed ? "HEALTH_WARN" : "HEALTH_OK");
            if (isSkewed) {
                one.put(
                        "details",
                        "clock skew " + TimeCheck.text(skew) + "s > max " + TimeCheck.text(status.allowedSeconds())
                                + "s");
            }
            clocks.put(names(map(), List.of(rank)).stream().findFirst().orElse("?"), one);
        });
        if (!status.skews().isEmpty() && map().size() > 1) {
            all.put("time_skew_status", clocks);
        }
        all.put(
                "timechecks",
                Json.object()
                        .put("epoch", quorum.get().electionEpoch())
                        .put("round", status.round())
                        .put("round_status", status.round() % 2 == 1 ? "on-going" : "finished"));
        return all;
    }

    private CommandHandlerResult quorumStatus(CommandInvocation call) {
        QuorumStatus status = quorum.get();
        MonMap map = map();
        Json json = Json.object()
                .put("election_epoch", status.electionEpoch())
                .put("quorum", List.copyOf(status.quorum()))
                .put("quorum_names", names(map, status.quorum()))
                .put("quorum_leader_name", leader(map, status))
                .put("quorum_age", status.age().toSeconds())
                .put("features", Json.object().put("quorum_con", FEATURES).put("quorum_mon", MonMap.FEATURE_NAMES))
                .put("monmap", ClusterMapJson.dumped(map::dumpWithNewerMembers));
        return CommandOutputFormats.of(call, () -> Json.render(json, "json").utf8() + "\n", () -> json);
    }

    /** Returns the answer to {@code mon_status}. */
    public Json monStatus() {
        QuorumStatus status = quorum.get();
        return Json.object()
                .put("name", name)
                .put("rank", status.rank())
                .put("state", status.state().toString())
                .put("election_epoch", status.electionEpoch())
                .put("quorum", List.copyOf(status.quorum()))
                .put("quorum_age", status.age().toSeconds())
                .put(
                        "features",
                        Json.object()
                                .put("required_con", REQUIRED)
                                .put("required_mon", MonMap.FEATURE_NAMES)
                                .put("quorum_con", FEATURES)
                                .put("quorum_mon", MonMap.FEATURE_NAMES))
                .put("outside_quorum", status.state().isInQuorum() ? List.of() : List.copyOf(status.outside()))
                .put("extra_probe_peers", List.of())
                .put("sync_provider", List.of())
                .put("monmap", ClusterMapJson.dumped(map()::dumpWithNewerMembers))
                .put("feature_map", FeatureMap.of(sessions, quorum))
                .put("stretch_mode", map().stretchMode());
    }

    private CommandHandlerResult stat(CommandInvocation call) {
        MonMap map = map();
        QuorumStatus status = quorum.get();
        if (call.format().equals("plain")) {
            String mons = CommandOutputFormats.joined(Json.list(
                    map.monitors().entrySet(),
                    e -> e.getKey() + "=" + e.getValue().addrs()));
            return CommandHandlerResult.output("e" + map.epoch() + ": " + map.size() + " mons at {" + mons
                    + "} removed_ranks: {}, election epoch " + status.electionEpoch() + ", leader " + status.leader()
                    + " " + leader(map, status) + ", quorum " + CommandOutputFormats.joined(status.quorum()) + " "
                    + String.join(",", names(map, status.quorum())) + "\n");
        }
        List<Object> members = Json.list(
                status.quorum(),
                rank -> Json.object().put("rank", rank).put("name", map.ranks().get(rank)));
        Json json = Json.object()
                .put("epoch", map.epoch())
                .put("min_mon_release_name", map.minMonRelease().toString())
                .put("num_mons", map.size())
                .put("leader", leader(map, status))
                .put("quorum", members);
        return Json.answer(call, json);
    }

    private CommandHandlerResult okToStop(CommandInvocation call) {
        call.require("ids");
        List<String> ids = call.strings("ids");
        List<String> left = names(map(), members());
        left.removeAll(ids);
        String of = "[" + String.join(",", new TreeSet<>(ids)) + "]";
        return isQuorum(left.size(), map().size())
                ? CommandHandlerResult.text(
                        "quorum should be preserved (" + String.join(",", left) + ") after stopping " + of)
                : CommandHandlerResult.refused(
                        Errno.EBUSY,
                        "not enough monitors would be available (" + String.join(",", left) + ") after stopping mons "
                                + of);
    }

    private CommandHandlerResult okToRemove(CommandInvocation call) {
        call.require("id");
        String id = call.string("id");
        if (map().rank(id) < 0) {
            return CommandHandlerResult.text("mon." + id + " does not exist");
        }
        List<String> left = names(map(), members());
        left.remove(id);
        int total = map().size() - 1;
        return isQuorum(left.size(), total)
                ? CommandHandlerResult.text("safe to remove mon." + id)
                : CommandHandlerResult.refused(Errno.EBUSY, "removing mon." + id + " would break quorum");
    }
}

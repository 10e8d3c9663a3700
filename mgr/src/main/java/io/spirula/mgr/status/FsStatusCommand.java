package io.spirula.mgr.status;

import io.spirula.common.clusterstats.PoolSpaceUsage;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.format.NumberFormats;
import io.spirula.common.format.TextTable;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.types.Errno;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.stats.MdsPerfCounters;
import io.spirula.mgr.stats.PgMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The command {@code fs status}, which shows the MDS ranks and pools of each file system. Source: the manager's module
 * status. Unlike there, the output has no colours.
 */
public record FsStatusCommand(ClusterView cluster, PgMap pgMap, MdsPerfCounters mdsCounters) {
    private static final int WIDTH = 5;

    /** Accumulates the output of {@code fs status}, both as text and as JSON. */
    private static final class StatusOutput {
        private final StringBuilder text = new StringBuilder();
        private final List<Json> clients = new ArrayList<>();
        private final List<Json> daemons = new ArrayList<>();
        private final List<Json> pools = new ArrayList<>();
        private final SortedMap<String, List<String>> versions = new TreeMap<>();
    }

    public CommandHandlerResult handle(CommandInvocation call) {
        FsMap map = cluster.fsMap().limitedTo(call.sender().caps()::seesFileSystem);
        String only = call.string("fs");
        if (!only.isEmpty() && map.idOf(only) == FsMap.NONE) {
            return CommandHandlerResult.refused(Errno.EINVAL, "Invalid filesystem: " + CommandInvocation.shown(only));
        }
        StatusOutput answer = answer(map, only);
        return CommandHandlerResult.output(
                call.format().equals("plain")
                        ? answer.text.toString()
                        : Json.render(json(answer), call.format()).utf8().strip() + "\n");
    }

    /** Returns the status of one file system, as {@code fs status} prints it in JSON. */
    public Json json(String name) {
        return json(answer(cluster.fsMap(), name));
    }

    private StatusOutput answer(FsMap map, String only) {
        StatusOutput answer = new StatusOutput();
        map.fileSystems().values().stream()
                .filter(fs -> only.isEmpty() || fs.name().equals(only))
                .forEach(fs -> add(answer, fs));
        TextTable standbys = new TextTable("STANDBY MDS");
        for (FsMap.Standby standby : map.standbys().values()) {
            standbys.row(standby.info().name());
            answer.daemons.add(Json.object().put("name", standby.info().name()).put("state", "standby"));
            countVersion(answer, standby.info());
        }
        answer.text.append(standbys.isEmpty() ? "" : standbys.toString());
        answer.versions.forEach((version, names) -> answer.text.append("MDS version: " + version
                + (answer.versions.size() > 1 ? " (" + String.join(", ", names) + ")\n" : "\n")));
        return answer;
    }

    private static Json json(StatusOutput answer) {
        List<Object> versions = Json.list(
                answer.versions.entrySet(),
                e -> Json.object().put("daemon", e.getValue()).put("version", e.getKey()));
        Json json = Json.object();
        putUnlessEmpty(json, "clients", answer.clients);
        putUnlessEmpty(json, "mds_version", versions);
        putUnlessEmpty(json, "mdsmap", answer.daemons);
        putUnlessEmpty(json, "pools", answer.pools);
        return json;
    }

    private static void putUnlessEmpty(Json json, String name, List<?> list) {
        if (!list.isEmpty()) {
            json.put(name, list);
        }
    }

    private void countVersion(StatusOutput answer, MdsInfo daemon) {
        String version = cluster.metadata().ofMds(daemon.gid()).getOrDefault("ceph_version", "unknown");
        answer.versions.computeIfAbsent(version, v -> new ArrayList<>()).add(daemon.name());
    }

    private void add(StatusOutput answer, MdsMap fs) {
        TextTable ranks =
                new TextTable("RANK", "STATE", "MDS", "ACTIVITY", "DNS", "INOS", "DIRS", "CAPS").right(4, 5, 6, 7);
        long clients = 0;
        for (int rank : fs.in()) {
            MdsInfo holder = fs.holder(rank);
            if (holder == null) {
                ranks.row(Integer.toString(rank), "failed", "", "", "", "", "", "");
                answer.daemons.add(Json.object().put("rank", rank).put("state", "failed"));
            } else {
                clients = Math.max(clients, mdsCounters.value(holder.gid(), "mds_sessions.session_count"));
                add(answer, ranks, holder);
            }
        }
        fs.daemons().values().stream().filter(d -> !d.holdsRank()).forEach(d -> add(answer, ranks, d));
        TextTable pools = new TextTable("POOL", "TYPE", "USED", "AVAIL").right(2, 3);
        for (long id : Stream.concat(Stream.of(fs.metadataPool()), fs.dataPools().stream())
                .toList()) {
            String name = String.valueOf(cluster.osdMap().poolName(id));
            String type = id == fs.metadataPool() ? "metadata" : "data";
            PoolSpaceUsage space = PoolSpaceUsage.of(cluster.osdMap(), pgMap.digest(), id);
            pools.row(
                    name,
                    type,
                    NumberFormats.inWidth(space.used(), WIDTH),
                    NumberFormats.inWidth(space.available(), WIDTH));
            answer.pools.add(Json.object()
                    .put("avail", space.available())
                    .put("id", id)
                    .put("name", name)
                    .put("type", type)
                    .put("used", space.used()));
        }
        answer.clients.add(Json.object().put("clients", clients).put("fs", fs.name()));
        answer.text.append(fs.name() + " - " + clients + " clients\n"
                + "=".repeat(fs.name().length()) + "\n");
        answer.text.append(ranks.isEmpty() ? "" : ranks.toString()).append(pools);
    }

    private void add(StatusOutput answer, TextTable ranks, MdsInfo daemon) {
        MdsPerfCounters counters = mdsCounters;
        boolean holds = daemon.holdsRank();
        String state = daemon.state().toString().replace("up:", "") + (daemon.isLaggy() ? "(laggy)" : "");
        long rate = counters.rate(daemon.gid(), holds ? "mds_server.handle_client_request" : "mds_log.replayed");
        String activity = holds && !state.equals("active") ? "" : (holds ? "Reqs: " : "Evts: ") + rate + " /s";
        List<String> row =
                new ArrayList<>(List.of(daemon.rank() + (holds ? "" : "-s"), state, daemon.name(), activity));
        SortedMap<String, Object> members = new TreeMap<>(
                Map.of("name", daemon.name(), "rank", daemon.rank(), "state", state, holds ? "rate" : "events", rate));
        for (String counter : List.of("dn", "ino", "dir", "cap")) {
            long value = counters.value(daemon.gid(), "mds_mem." + counter);
            row.add(NumberFormats.count(value));
            members.put(counter + "s", value);
        }
        ranks.row(row);
        answer.daemons.add(CommandOutputFormats.object(members));
        countVersion(answer, daemon);
    }
}

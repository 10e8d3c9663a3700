package io.spirula.common.maps.dump;

import io.spirula.common.command.Json;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.maps.fs.FsFeatures;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.message.CompatSet;
import io.spirula.common.types.EntityAddr;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Converts the file system map to the JSON of Ceph's commands. Source: mds/FSMap.cc, mds/MDSMap.cc. */
public final class FsMapJson {
    private FsMapJson() {}

    public static Json of(FsMap map) {
        return Json.object()
                .put("epoch", map.epoch())
                .put("btime", lastChange(map))
                .put("default_fscid", map.defaultId())
                .put("compat", of(map.defaultCompat()))
                .put(
                        "feature_flags",
                        Json.object()
                                .put("enable_multiple", map.multipleEnabled())
                                .put("ever_enabled_multiple", true))
                .put(
                        "standbys",
                        Json.list(map.standbys().values(), s -> of(s.info()).put("epoch", s.epoch())))
                .put("filesystems", Json.list(map.fileSystems().keySet(), id -> of(map, id)));
    }

    /**
     * Returns the time of the latest change of any file system, formatted with a colon before the microseconds, as Ceph
     * does.
     */
    private static String lastChange(FsMap map) {
        Instant last = map.fileSystems().values().stream()
                .map(MdsMap::modified)
                .max(Comparator.naturalOrder())
                .orElse(Instant.EPOCH);
        return TimeFormats.iso(last).replace('.', ':');
    }

    private static Json flags(MdsMap fs) {
        return Json.object()
                .put("joinable", !fs.has(MdsMap.NOT_JOINABLE))
                .put("allow_snaps", fs.has(MdsMap.ALLOW_SNAPS))
                .put("allow_multimds_snaps", fs.has(MdsMap.ALLOW_MULTIMDS_SNAPS))
                .put("allow_standby_replay", fs.has(MdsMap.ALLOW_STANDBY_REPLAY))
                .put("refuse_client_session", fs.has(MdsMap.REFUSE_CLIENT_SESSION))
                .put("refuse_standby_for_another_fs", false)
                .put("balance_automate", false);
    }

    /** Returns the map with the range of stored epochs, for {@code mds stat} and {@code report}. */
    public static Json withEpochs(FsMap map, long firstCommitted, long lastCommitted) {
        return Json.object()
                .put("fsmap", of(map))
                .put("mdsmap_first_committed", firstCommitted)
                .put("mdsmap_last_committed", lastCommitted);
    }

    public static Json of(FsMap map, int id) {
        return Json.object().put("mdsmap", of(map.fileSystem(id))).put("id", id);
    }

    public static Json of(MdsMap fs) {
        return Json.object()
                .put("epoch", fs.epoch())
                .put("flags", fs.flags())
                .put("flags_state", flags(fs))
                .put("ever_allowed_features", fs.everAllowedFlags())
                .put("explicitly_allowed_features", fs.explicitlyAllowedFlags())
                .put("created", TimeFormats.iso(fs.created()))
                .put("modified", TimeFormats.iso(fs.modified()))
                .put("tableserver", 0)
                .put("root", 0)
                .put("session_timeout", fs.sessionTimeoutSeconds())
                .put("session_autoclose", fs.sessionAutocloseSeconds())
                .put(
                        "required_client_features",
                        prefixed("feature_", FsFeatures.of(fs.requiredClientFeatures()), name -> name))
                .put("max_file_size", fs.maxFileSize())
                .put("last_failure", 0)
                .put("last_failure_osd_epoch", fs.lastFailureOsdEpoch())
                .put("compat", of(fs.compat()))
                .put("max_mds", fs.maxMds())
                .put("in", fs.in())
                .put("up", prefixed("mds_", fs.up(), gid -> gid))
                .put("failed", fs.failed())
                .put("damaged", fs.damaged())
                .put("stopped", fs.stopped())
                .put("info", prefixed("gid_", fs.daemons(), FsMapJson::of))
                .put("data_pools", fs.dataPools())
                .put("metadata_pool", fs.metadataPool())
                .put("enabled", fs.enabled())
                .put("fs_name", fs.name())
                .put("balancer", fs.balancer())
                .put("standby_count_wanted", Math.max(0, fs.standbyCountWanted()));
    }

    private static Json of(MdsInfo daemon) {
        EntityAddr legacy = daemon.addrs().list().stream()
                .filter(a -> a.kind() == EntityAddr.Kind.LEGACY)
                .findFirst()
                .orElse(daemon.addrs().front());
        Json json = Json.object()
                .put("gid", daemon.gid())
                .put("name", daemon.name())
                .put("rank", daemon.rank())
                .put("incarnation", daemon.incarnation())
                .put("state", daemon.state())
                .put("state_seq", daemon.stateSeq())
                .put("addr", legacy.hostPortNonce())
                .put("addrs", ClusterMapJson.addrs(daemon.addrs()))
                .put("join_fscid", daemon.joinFscid());
        if (daemon.isLaggy()) {
            json.put("laggy_since", TimeFormats.iso(daemon.laggySince()));
        }
        return json.put("export_targets", daemon.exportTargets())
                .put("features", daemon.features())
                .put("flags", daemon.frozen() ? 1 : 0)
                .put("compat", of(daemon.compat()));
    }

    public static Json of(CompatSet compat) {
        return Json.object()
                .put("compat", prefixed("feature_", compat.compat(), name -> name))
                .put("ro_compat", prefixed("feature_", compat.readOnlyCompat(), name -> name))
                .put("incompat", prefixed("feature_", compat.incompat(), name -> name));
    }

    private static <V> Json prefixed(String prefix, Map<?, V> members, Function<V, Object> value) {
        Json json = Json.object();
        members.forEach((key, v) -> json.put(prefix + key, value.apply(v)));
        return json;
    }

    /**
     * Returns the {@code fsmap} section of {@code ceph status}. Ceph repeats the keys {@code id}, {@code up},
     * {@code in} and {@code max} for every file system; here they appear once, for the last file system.
     */
    public static Json summary(FsMap map) {
        Json json = Json.object().put("epoch", map.epoch()).put("btime", lastChange(map));
        map.fileSystems()
                .forEach((id, fs) -> json.put("id", id)
                        .put("up", fs.up().size())
                        .put("in", fs.in().size())
                        .put("max", fs.maxMds()));
        List<MdsInfo> assigned = map.daemons().values().stream()
                .filter(d -> d.rank() != MdsInfo.NO_RANK)
                .toList();
        json.put(
                "by_rank",
                Json.list(
                        assigned,
                        d -> Json.object()
                                .put("filesystem_id", map.roleOf(d.gid()))
                                .put("rank", d.rank())
                                .put("name", d.name())
                                .put("status", FsMapText.state(d))
                                .put("gid", d.gid())));
        json.put("up:standby", map.standbys().size());
        FsMapText.lostRanks(map).forEach(json::put);
        return json;
    }
}

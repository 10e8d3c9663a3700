package io.spirula.common.maps.dump;

import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.maps.fs.FsFeatures;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.maps.fs.MdsState;
import io.spirula.common.message.CompatSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Prints the file system map as Ceph's commands do. Source: mds/FSMap.cc, mds/MDSMap.cc. */
public final class FsMapText {
    private static final int MOST_NAMED_FILE_SYSTEMS = 3;
    private static final int MOST_NAMED_RANKS = 4;

    private FsMapText() {}

    public static String of(FsMap map) {
        StringBuilder out = new StringBuilder("e" + map.epoch() + "\nenable_multiple, ever_enabled_multiple: "
                + (map.multipleEnabled() ? 1 : 0) + ",1\ndefault compat: " + of(map.defaultCompat())
                + "\nlegacy client fscid: " + map.defaultId() + "\n \n");
        out.append(map.fileSystems().isEmpty() ? "No filesystems configured\n" : "");
        map.fileSystems().keySet().forEach(id -> out.append(of(map, id)).append(" \n \n"));
        out.append(map.standbys().isEmpty() ? "" : "Standby daemons:\n \n");
        map.standbys().values().forEach(s -> out.append(line(s.info())));
        return out.toString();
    }

    public static String of(FsMap map, int id) {
        MdsMap fs = map.fileSystem(id);
        return "Filesystem '" + fs.name() + "' (" + id + ")"
                + "\nfs_name\t" + fs.name()
                + "\nepoch\t" + fs.epoch()
                + "\nflags\t" + Integer.toHexString(fs.flags())
                + "\ncreated\t" + TimeFormats.iso(fs.created())
                + "\nmodified\t" + TimeFormats.iso(fs.modified())
                + "\ntableserver\t0\nroot\t0"
                + "\nsession_timeout\t" + fs.sessionTimeoutSeconds()
                + "\nsession_autoclose\t" + fs.sessionAutocloseSeconds()
                + "\nmax_file_size\t" + fs.maxFileSize()
                + "\nrequired_client_features\t"
                + CommandOutputFormats.braced(FsFeatures.of(fs.requiredClientFeatures()))
                + "\nlast_failure\t0\nlast_failure_osd_epoch\t" + fs.lastFailureOsdEpoch()
                + "\ncompat\t" + of(fs.compat())
                + "\nmax_mds\t" + fs.maxMds()
                + "\nin\t" + CommandOutputFormats.joined(fs.in())
                + "\nup\t" + CommandOutputFormats.braced(fs.up())
                + "\nfailed\t" + CommandOutputFormats.joined(fs.failed())
                + "\ndamaged\t" + CommandOutputFormats.joined(fs.damaged())
                + "\nstopped\t" + CommandOutputFormats.joined(fs.stopped())
                + "\ndata_pools\t[" + CommandOutputFormats.joined(fs.dataPools()) + "]"
                + "\nmetadata_pool\t" + fs.metadataPool()
                + "\ninline_data\t" + (fs.inlineData() ? "enabled" : "disabled")
                + "\nbalancer\t" + fs.balancer()
                + "\nstandby_count_wanted\t" + Math.max(0, fs.standbyCountWanted()) + "\n"
                + fs.daemons().values().stream()
                        .sorted(Comparator.comparingInt(MdsInfo::rank).thenComparing(d -> !d.holdsRank()))
                        .map(FsMapText::line)
                        .collect(Collectors.joining());
    }

    private static String line(MdsInfo d) {
        return "[mds." + d.name() + "{" + d.rank() + ":" + d.gid() + "} state " + d.state() + " seq " + d.stateSeq()
                + (d.isLaggy() ? " laggy since " + TimeFormats.iso(d.laggySince()) : "")
                + (d.exportTargets().isEmpty()
                        ? ""
                        : " export targets " + CommandOutputFormats.joined(d.exportTargets()))
                + (d.frozen() ? " frozen" : "")
                + (d.joinFscid() == FsMap.NONE ? "" : " join_fscid=" + d.joinFscid())
                + " addr " + d.addrs() + " compat {c=[" + mask(d.compat().compat()) + "],r=["
                + mask(d.compat().readOnlyCompat()) + "],i=[" + mask(d.compat().incompat()) + "]}]\n";
    }

    private static String mask(Map<Long, String> features) {
        return Long.toHexString(
                features.keySet().stream().mapToLong(bit -> 1L << bit).reduce(1, (a, b) -> a | b));
    }

    public static String of(CompatSet compat) {
        return "compat=" + CommandOutputFormats.braced(compat.compat()) + ",rocompat="
                + CommandOutputFormats.braced(compat.readOnlyCompat()) + ",incompat="
                + CommandOutputFormats.braced(compat.incompat());
    }

    static String state(MdsInfo daemon) {
        return daemon.state() + (daemon.isLaggy() ? "(laggy or crashed)" : "");
    }

    /**
     * Returns the numbers of failed and of damaged MDS ranks in all file systems, under the keys {@code failed} and
     * {@code damaged}. Omits counts of 0.
     */
    static Map<String, Integer> lostRanks(FsMap map) {
        Map<String, Integer> lost = new LinkedHashMap<>();
        lost.put("failed", sum(map, fs -> fs.failed().size()));
        lost.put("damaged", sum(map, fs -> fs.damaged().size()));
        lost.values().removeIf(count -> count == 0);
        return lost;
    }

    private static int sum(FsMap map, Function<MdsMap, Integer> count) {
        return map.fileSystems().values().stream().mapToInt(count::apply).sum();
    }

    private static String counted(String before, int count, String after) {
        return count == 0 ? "" : before + count + after;
    }

    /** Returns the one-line summary that {@code ceph mds stat} prints. */
    public static String summary(FsMap map) {
        Collection<MdsMap> all = map.fileSystems().values();
        StringBuilder out = new StringBuilder();
        if (all.size() <= MOST_NAMED_FILE_SYSTEMS) {
            out.append(all.stream().map(FsMapText::size).collect(Collectors.joining(" ")));
        } else {
            List<String> degraded =
                    all.stream().filter(MdsMap::isDegraded).map(FsMapText::size).toList();
            String which =
                    degraded.size() > MOST_NAMED_FILE_SYSTEMS ? degraded.size() + " fs" : String.join("", degraded);
            out.append(all.size()).append(" fs").append(degraded.isEmpty() ? "" : " (degraded: " + which + ")");
        }
        boolean named = sum(map, fs -> fs.up().size()) <= MOST_NAMED_RANKS;
        Map<String, String> ranks = new TreeMap<>();
        Map<MdsState, Integer> others = new TreeMap<>();
        for (MdsInfo d : map.daemons().values()) {
            if (named && d.holdsRank()) {
                String prefix = all.size() > 1 ? map.viewOf(d.gid()).name() + ":" : "";
                ranks.put(prefix + d.rank(), d.name() + "=" + state(d));
            } else {
                others.merge(d.state(), 1, Integer::sum);
            }
        }
        out.append(ranks.isEmpty() ? "" : " " + CommandOutputFormats.braced(ranks));
        others.forEach((state, count) -> out.append(counted(" ", count, " " + state)));
        lostRanks(map).forEach((kind, count) -> out.append(counted(", ", count, " " + kind)));
        return out.toString();
    }

    private static String size(MdsMap fs) {
        return fs.name() + ":" + (fs.isDegraded() ? fs.up().size() + "/" : "")
                + fs.in().size();
    }

    /** Returns the {@code mds:} line of {@code ceph status}, or an empty string if there is no file system. */
    public static String daemonsLine(FsMap map) {
        return map.fileSystems().isEmpty()
                ? ""
                : "    mds: " + sum(map, fs -> fs.up().size()) + "/"
                        + sum(map, fs -> fs.in().size()) + " daemons up"
                        + counted(" (", sum(map, fs -> fs.failed().size()), " failed)")
                        + counted(", ", map.standbys().size(), " standby")
                        + counted(", ", sum(map, fs -> fs.count(MdsState.STANDBY_REPLAY)), " hot standby") + "\n";
    }

    /** Returns the {@code volumes:} line of {@code ceph status}, or an empty string if there is none. */
    public static String volumesLine(FsMap map) {
        int all = map.fileSystems().size();
        int failed = sum(map, fs -> fs.failed().isEmpty() ? 0 : 1);
        int recovering = sum(map, fs -> fs.isDegraded() ? 1 : 0) - failed;
        int stopped = sum(map, fs -> !fs.isDegraded() && fs.maxMds() == 0 ? 1 : 0);
        return all == 0
                ? ""
                : "    volumes: " + (all - failed - recovering - stopped) + "/" + all + " healthy"
                        + counted(", ", recovering, " recovering") + counted(", ", failed, " failed")
                        + counted(", ", stopped, " stopped")
                        + counted("; ", sum(map, fs -> fs.damaged().isEmpty() ? 0 : 1), " damaged") + "\n";
    }
}

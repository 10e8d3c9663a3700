package io.spirula.mgr.plan;

import io.spirula.common.deployment.S3Pools;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.UpActing;
import io.spirula.common.maps.pool.PgPool;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The number of further disks or hosts that a cluster can lose, whichever they are. Computed from the acting sets of
 * all PGs and from the quorum.
 *
 * @param serving the losses after which clients are still served; -1 if some have to wait already
 * @param reading the losses after which all data can still be read without an operator; -1 if some cannot already
 * @param keeping the losses after which all data and a current monitor store still exist; -1 if data is absent already
 */
public record FaultTolerance(int serving, int reading, int keeping) {
    /** Returns the tolerance for disks. Directories on one device count as one disk. */
    public static FaultTolerance ofDisks(ClusterState state) {
        return of(state, devices(state), monitor -> monitor);
    }

    public static FaultTolerance ofHosts(ClusterState state) {
        OsdMap map = state.map();
        return of(state, state::hostOf, monitor -> {
            String address =
                    Objects.requireNonNull(state.monitors().get(monitor)).host();
            return IntStream.range(0, map.maxOsd())
                    .filter(osd -> map.isUp(osd)
                            && map.osd(osd).client().front().host().equals(address))
                    .mapToObj(state::hostOf)
                    .findFirst()
                    .orElse(address);
        });
    }

    private static Function<Integer, String> devices(ClusterState state) {
        Map<Integer, String> known = state.devices();
        return osd -> known.getOrDefault(osd, "osd." + osd);
    }

    private static FaultTolerance of(
            ClusterState state, Function<Integer, String> placeOfOsd, UnaryOperator<String> placeOfSeparateMonitor) {
        List<String> monitors = state.quorum().stream()
                .map(name -> state.diskOf(name)
                        .map(KnownDisk::osd)
                        .map(placeOfOsd)
                        .orElseGet(() -> placeOfSeparateMonitor.apply(name)))
                .toList();
        int serving = spare(monitors, state.monitors().size() / 2 + 1);
        int keeping = spare(monitors, Math.ceilDiv(state.monitors().size(), 2));
        int reading = isOneServer(state) ? keeping : serving;
        OsdMap map = state.map();
        for (var pool : map.pools().entrySet()) {
            int needed = PoolPlan.needed(map, pool.getValue());
            int forService = S3Pools.hasHandoff(map, pool.getKey())
                    ? needed
                    : pool.getValue().minSize();
            for (UpActing pg : map.poolToUpActing(pool.getKey())) {
                List<String> places = pg.acting().stream()
                        .filter(osd -> osd != UpActing.NONE)
                        .map(placeOfOsd)
                        .toList();
                serving = Math.min(serving, spare(places, forService));
                reading = Math.min(reading, spare(places, needed));
                keeping = Math.min(keeping, spare(places, needed));
            }
        }
        return new FaultTolerance(serving, reading, keeping);
    }

    /** Returns whether one server has all monitors and OSDs in its directories, and so can read from half of them. */
    public static boolean isOneServer(ClusterState state) {
        return state.monitors().keySet().stream()
                        .allMatch(name -> state.diskOf(name).isPresent())
                && state.disks().stream().map(KnownDisk::host).distinct().count() == 1
                && IntStream.range(0, state.map().maxOsd())
                        .filter(osd -> state.map().exists(osd) && !state.isDestroyed(osd))
                        .allMatch(osd ->
                                state.disks().stream().anyMatch(disk -> disk.osd() == osd && !disk.isAttached()));
    }

    /** Returns how many of the places can be lost so that {@code needed} members remain, given each member's place. */
    static int spare(List<String> places, int needed) {
        Iterator<Integer> largestFirst = places.stream()
                .distinct()
                .map(place -> Collections.frequency(places, place))
                .sorted(Comparator.reverseOrder())
                .iterator();
        int losses = -1;
        for (int left = places.size(); left >= needed && largestFirst.hasNext(); left -= largestFirst.next()) {
            losses++;
        }
        return losses;
    }

    /**
     * Returns the bytes that a pool can hold before the first device is full, if the devices hold nothing else. The
     * shards of an OSD that is down or out will need room again, so the space that they leave does not count.
     */
    public static long usableBytes(ClusterState state, String poolName) {
        OsdMap map = state.map();
        OsdMap complete = map.toBuilder()
                .osds(map.osds().stream().map(FaultTolerance::upAndIn).toList())
                .build();
        return Math.min(usableBytes(map, poolName, devices(state)), usableBytes(complete, poolName, devices(state)));
    }

    private static OsdMapEntry upAndIn(OsdMapEntry row) {
        return row.has(OsdState.EXISTS)
                ? row.withState(row.state() | OsdState.UP)
                        .withWeight(row.weight() == OsdMapEntry.OUT ? OsdMapEntry.IN : row.weight())
                : row;
    }

    private static long usableBytes(OsdMap map, String poolName, Function<Integer, String> devices) {
        long id = map.poolId(poolName);
        PgPool pool = map.pool(id);
        if (pool == null) {
            return 0;
        }
        Map<String, List<Integer>> shards = map.poolToUpActing(id).stream()
                .flatMap(pg -> pg.up().stream())
                .filter(osd -> osd != UpActing.NONE)
                .collect(Collectors.groupingBy(devices));
        double shardBytes = shards.values().stream()
                .mapToDouble(osds -> deviceBytes(map, osds.getFirst()) / osds.size())
                .min()
                .orElse(0);
        return (long) (shardBytes * pool.pgNum() * PoolPlan.needed(map, pool) * map.fullRatio());
    }

    /** Returns the size of an OSD's device. A CRUSH weight is in TiB, with 16 bits after the point. */
    private static double deviceBytes(OsdMap map, int osd) {
        return Objects.requireNonNullElse(map.crushMap().itemWeight(osd), 0) * 0x1p24;
    }

    /**
     * Completes the sentence "It survives ...".
     *
     * @param unit {@code disk} or {@code host}
     */
    public String describe(String unit) {
        String now = serving >= 0
                ? ""
                : "; some " + (reading < 0 ? "clients" : "writes")
                        + " have to wait until absent disks return or are replaced";
        if (keeping <= 0) {
            return "NO loss of a " + unit + now;
        }
        String kept = "the loss of any " + count(keeping, unit);
        if (serving >= keeping) {
            return kept + ", and keeps serving";
        }
        String onlyReads = reading > Math.max(0, serving) ? "serves only reads " + after(serving, unit) : "";
        String pauses = reading < keeping ? "pauses " + after(reading, unit) : "";
        return kept + ", but " + onlyReads + (onlyReads.isEmpty() || pauses.isEmpty() ? "" : ", and ") + pauses + now;
    }

    private static String after(int losses, String unit) {
        return losses > 0 ? "after more than " + count(losses, unit) : "then";
    }

    private static String count(int number, String unit) {
        return number + " " + unit + (number == 1 ? "" : "s");
    }
}

package io.spirula.mgr.advice;

import io.spirula.common.format.NumberFormats;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The advice for full OSDs and for pools at their quota. */
record SpaceProblems(Evidence cluster) {
    /** The highest full ratio that leaves room below {@code osd_failsafe_full_ratio}, in percent. */
    private static final int FULL_PERCENT_MAX = 96;

    /** Returns one problem for the fullest OSDs, because all of them need the same steps. */
    Stream<Problem> fullOsds() {
        return Stream.of(
                        full(OsdState.FULL, "OSD_FULL", "full", "Writes to its pools wait. Reads and deletions work."),
                        full(
                                OsdState.BACKFILLFULL,
                                "OSD_BACKFILLFULL",
                                "too full for backfill",
                                "Lost copies may not be restored."),
                        full(
                                OsdState.NEARFULL,
                                "OSD_NEARFULL",
                                "nearly full",
                                "The room may not suffice to restore the copies of a lost disk."))
                .flatMap(problems -> problems);
    }

    private Stream<Problem> full(int state, String code, String finding, String effect) {
        int[] osds = cluster.osds()
                .filter(id -> cluster.map().isUp(id) && cluster.map().isIn(id) && fullness(id) == state)
                .toArray();
        if (osds.length == 0) {
            return Stream.of();
        }
        List<String> reasons = new ArrayList<>(List.of(effect));
        for (int i = 0; osds.length > 1 && i < osds.length; i++) {
            Installation osd = cluster.osd(osds[i]);
            reasons.add(osd.daemon() + " on " + osd.host() + " (" + osd.directory() + ") is " + finding + ".");
        }
        List<Step> steps = new ArrayList<>(List.of(
                Step.say("Delete data that you do not need. The list of pools shows what takes the space.")
                        .see("/pools"),
                addDisks(cluster, "Or add disks.")));
        int percent = Math.round(100 * cluster.map().fullRatio());
        if (state == OsdState.FULL && percent < FULL_PERCENT_MAX) {
            String ratio = String.format(Locale.ROOT, "%.2f", Math.max(percent + 1, 95) / 100.0);
            steps.add(cluster.ceph(
                            "A full ratio of " + ratio + " instead of " + percent / 100.0
                                    + " lets clients continue meanwhile. Do not leave it above 0.95.",
                            "osd",
                            "set-full-ratio",
                            ratio)
                    .button("Raise the full ratio", "osd set-full-ratio", "ratio", Double.valueOf(ratio)));
        }
        return Stream.of(new Problem(
                code,
                state == OsdState.FULL ? HealthCheck.ERR : HealthCheck.WARN,
                (osds.length == 1 ? "osd." + osds[0] + " is " : osds.length + " OSDs are ") + finding,
                null,
                osds.length == 1 ? cluster.factsOfOsd(osds[0]) : List.of(),
                reasons,
                steps));
    }

    private int fullness(int osd) {
        return Stream.of(OsdState.FULL, OsdState.BACKFILLFULL, OsdState.NEARFULL)
                .filter(cluster.map().osd(osd)::has)
                .findFirst()
                .orElse(0);
    }

    static Step addDisks(Evidence cluster, String text) {
        return cluster.leader().isServer()
                ? cluster.spirula(text + " This lists the free disks, for `spirula add-osd HOST DEVICE`.", "devices")
                        .see("/docs/operate/operations?at=adding-a-disk")
                : Step.say(text);
    }

    Stream<Problem> quotas() {
        return cluster.map().pools().entrySet().stream()
                .filter(pool -> pool.getValue().has(PoolFlag.FULL_QUOTA)
                        || !quotaDetails(pool.getKey()).isEmpty())
                .map(pool -> quota(pool.getKey(), pool.getValue()));
    }

    private List<String> quotaDetails(long id) {
        String name = "pool '" + cluster.map().poolName(id) + "' has";
        return Stream.of("POOL_FULL", "POOL_NEAR_FULL")
                .flatMap(code -> cluster.details(code, name).stream())
                .toList();
    }

    private Problem quota(long id, PgPool pool) {
        Evidence.PoolUse use = cluster.pools().getOrDefault(id, new Evidence.PoolUse(0, 0));
        Problem.Fact name = cluster.factOfPool(id);
        boolean isFull = pool.has(PoolFlag.FULL_QUOTA);
        boolean ofObjects = share(use.objects(), pool.quotaMaxObjects()) > share(use.bytes(), pool.quotaMaxBytes());
        long quota = ofObjects ? pool.quotaMaxObjects() : pool.quotaMaxBytes();
        long used = ofObjects ? use.objects() : use.bytes();
        long raised = 2 * Math.min(Math.max(quota, used), Long.MAX_VALUE / 2);
        String field = ofObjects ? "max_objects" : "max_bytes";
        return new Problem(
                isFull || cluster.check("POOL_NEAR_FULL") == null ? "POOL_FULL" : "POOL_NEAR_FULL",
                isFull ? HealthCheck.ERR : HealthCheck.WARN,
                "The pool " + name.value() + (isFull ? " has reached its quota" : " is near its quota"),
                null,
                List.of(name),
                List.of("It has " + amount(used, ofObjects) + ", and its quota is " + amount(quota, ofObjects) + "."
                        + (isFull ? " Writes to it wait." : "")),
                List.of(cluster.ceph(
                                "Raise the quota to " + amount(raised, ofObjects) + ", unless you can delete data.",
                                "osd",
                                "pool",
                                "set-quota",
                                name.value(),
                                field,
                                Long.toString(raised))
                        .button(
                                "Raise the quota of " + name.value(),
                                "osd pool set-quota",
                                "pool",
                                name.value(),
                                "field",
                                field,
                                "val",
                                Long.toString(raised))));
    }

    private static double share(long used, long quota) {
        return quota == 0 ? -1 : (double) used / quota;
    }

    private static String amount(long value, boolean ofObjects) {
        return ofObjects ? value + (value == 1 ? " object" : " objects") : NumberFormats.bytes(value);
    }
}

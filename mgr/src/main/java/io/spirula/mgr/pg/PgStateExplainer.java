package io.spirula.mgr.pg;

import io.spirula.common.format.TimeFormats;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapFlag;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.UpActing;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.PgId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Explains the state of a placement group in plain sentences: what prevents it from being clean, and how to correct
 * this. Uses the PG's last report and the OSD map, so it also works if the PG's primary does not answer. Ceph has no
 * such command.
 */
public final class PgStateExplainer {
    private final PgId pg;
    private final PgPool pool;
    private final PgStats stats;
    private final OsdMap map;
    private final Instant now;
    private final List<String> lines = new ArrayList<>();

    private PgStateExplainer(PgId pg, PgPool pool, PgStats stats, OsdMap map, Instant now) {
        this.pg = pg;
        this.pool = pool;
        this.stats = stats;
        this.map = map;
        this.now = now;
    }

    /**
     * Returns the explanation, one sentence per element.
     *
     * @param stats the PG's last report, or null if there was none
     */
    public static List<String> of(PgId pg, PgPool pool, @Nullable PgStats stats, OsdMap map, Instant now) {
        PgStateExplainer explanation = new PgStateExplainer(pg, pool, stats == null ? PgStats.EMPTY : stats, map, now);
        explanation.explain();
        return explanation.lines;
    }

    private boolean is(long bit) {
        return (stats.state() & bit) != 0;
    }

    @SuppressWarnings("AnnotateFormatMethod") // Error Prone's annotations are not a dependency.
    private void say(String format, Object... values) {
        lines.add(String.format(Locale.ROOT, format, values));
    }

    private void explain() {
        String since = stats.stamps().change().equals(Instant.EPOCH)
                ? ""
                : " for " + TimeFormats.span(Duration.between(stats.stamps().change(), now));
        say("pg %s is %s%s", pg, PgState.names(stats.state()), since);
        if (stats.state() == 0) {
            unknown();
            return;
        }
        if (is(PgState.STALE)) {
            stale();
            removedOsds(stats.mapping().acting());
            return;
        }
        if (is(PgState.DOWN)) {
            down();
        } else if (is(PgState.INCOMPLETE)) {
            incomplete();
        } else if (is(PgState.PEERING)) {
            peering();
        } else if (is(PgState.ACTIVATING)) {
            lines.add("Its members are writing the result of peering to their disks. This ends automatically unless a"
                    + " disk hangs.");
        } else if (is(PgState.PEERED) && pool.isErasure() && present() < pool.minSize()) {
            tooFewShards();
        } else if (is(PgState.PEERED)) {
            tooFew();
        }
        serving();
        copies();
        if (is(PgState.DOWN | PgState.INCOMPLETE)) {
            removedOsds(stats.blockedBy());
        }
        if (lines.size() == 1) {
            lines.add("It has no problems.");
        }
    }

    private void unknown() {
        UpActing members = map.pgToUpActing(pg);
        if (members.actingPrimary() < 0) {
            say(
                    "No OSD serves it, because CRUSH rule %d finds no OSD for this pool that is up and in.%s",
                    pool.crushRule(), downOsds());
            lines.add("It will be served when an OSD that the rule may choose is up and in, or when the pool gets"
                    + " another rule.");
        } else {
            say(
                    "osd.%d is its primary and has not reported its state yet. If this lasts, check that OSD or"
                            + " restart it.",
                    members.actingPrimary());
        }
    }

    private void stale() {
        int primary = stats.mapping().actingPrimary();
        if (map.isUp(primary) && map.pgToUpActing(pg).actingPrimary() < 0) {
            unknown();
            say(
                    "Its data is still on %s. If the CRUSH map or the pool's rule was changed by mistake, undo that.",
                    osds(stats.mapping().acting()));
            return;
        }
        say(
                "Its state has not been reported for %s. Its last primary, osd.%d, is %s.",
                TimeFormats.span(Duration.between(stats.stamps().fresh(), now)),
                primary,
                map.isUp(primary) ? "up but not connected to the manager" : "down");
        List<Integer> others = stats.mapping().acting().stream()
                .filter(osd -> osd >= 0 && osd != UpActing.NONE && osd != primary)
                .toList();
        say("Start osd.%d%s.", primary, others.isEmpty() ? "" : ", or another OSD that has a copy: " + osds(others));
    }

    private void removedOsds(List<Integer> needed) {
        String removed = osds(needed.stream().filter(osd -> !map.exists(osd)).toList());
        if (!removed.isEmpty()) {
            say(
                    "Removed from the cluster: %s. If their disks are intact, add them again, as"
                            + " docs/operate/repair.md shows.",
                    removed);
        }
    }

    private void down() {
        List<Integer> replaced = stats.blockedBy().stream()
                .filter(osd -> (map.isUp(osd) || !map.exists(osd))
                        && map.osd(osd).info().formerStoreUntil() != 0)
                .toList();
        List<Integer> blocking = stats.blockedBy().stream()
                .filter(osd -> !replaced.contains(osd))
                .toList();
        if (!replaced.isEmpty() && blocking.isEmpty()) {
            say(
                    "It cannot serve clients, because only the former disks of these OSDs "
                            + "may have the latest writes: %s.",
                    osds(replaced));
            say(
                    "If such a disk can be read, export the placement group from it and import it into any OSD, as"
                            + " docs/operate/repair.md shows. After that, or to discard these writes, run"
                            + " 'ceph osd lost %d --yes-i-really-mean-it'.",
                    replaced.getFirst());
            return;
        }
        say(
                "It cannot serve clients, because only OSDs that are down may have the latest writes: %s.",
                blocking.isEmpty() ? "its primary has not reported which" : osds(blocking));
        if (pool.isErasure()) {
            say(
                    "Start %s. It needs at least %d shards of each object. Declaring an OSD lost ('ceph osd lost') helps"
                            + " only if the other OSDs have that many.",
                    blocking.size() == 1 ? "it" : "them", map.dataShards(pool));
            return;
        }
        say("Start %s.", blocking.size() == 1 ? "it" : "one of them");
        for (int osd : blocking) {
            say(
                    "If osd.%1$d can never return, 'ceph osd lost %1$d --yes-i-really-mean-it' discards the data"
                            + " that only this OSD has, and the placement group continues without it.",
                    osd);
        }
    }

    private void incomplete() {
        if (pool.isErasure()) {
            say(
                    "The available OSDs have too few complete shards: it needs at least %d of %d, whatever min_size is.",
                    map.dataShards(pool), pool.size());
            if (unplacedShards() && is(PgState.CREATING)) {
                return;
            }
        } else {
            lines.add("None of the available OSDs has a complete copy with all acknowledged writes.");
        }
        if (stats.blockedBy().isEmpty()) {
            say("Start the OSDs that stored it before. It checks again whenever an OSD starts.%s", downOsds());
        } else {
            say(
                    "Start %s%s. It checks again whenever an OSD starts.",
                    stats.blockedBy().size() == 1 ? "" : "one of ", osds(stats.blockedBy()));
        }
    }

    /**
     * Adds a sentence to the explanation if the CRUSH rule finds fewer OSDs than the PG has shards, even counting OSDs
     * that are down. Returns whether that is the case.
     */
    private boolean unplacedShards() {
        long placed =
                map.pgToRawOsds(pg).stream().filter(osd -> osd != UpActing.NONE).count();
        if (placed < pool.size()) {
            say(
                    "CRUSH rule %d finds OSDs for only %d of its %d shards. Add failure domains, such as hosts, or give"
                            + " the pool a rule that needs fewer of them ('ceph osd crush rule create-erasure').",
                    pool.crushRule(), placed, pool.size());
        }
        return placed < pool.size();
    }

    private void peering() {
        if (!stats.blockedBy().isEmpty()) {
            say(
                    "Its primary waits for a reply from %s. If this lasts, check these OSDs or restart them.",
                    osds(stats.blockedBy()));
        } else {
            say(
                    "Its primary, osd.%d, waits for a map from the monitors that confirms that it is alive in this"
                            + " interval (up_thru), or that changes the acting set. This ends automatically while"
                            + " there is a quorum.",
                    stats.mapping().actingPrimary());
        }
    }

    private void tooFewShards() {
        say(
                "It has %d of the %d shards (min_size) that it needs to serve clients.%s",
                present(), pool.minSize(), downOsds());
        unplacedShards();
        lines.add("Start OSDs that have a shard, or mark them out if other OSDs can take their place. With a lower"
                + " min_size of the pool, it could serve clients now, but new writes might not survive another loss.");
    }

    private void tooFew() {
        say(
                "It has %d of the %d copies (min_size) that it needs to serve clients.%s",
                present(), pool.minSize(), downOsds());
        lines.add("Start OSDs that have a copy, or add OSDs that CRUSH can choose. With a lower min_size of the pool,"
                + " it could serve clients now, but with a higher risk of losing data.");
    }

    private void serving() {
        if (is(PgState.WAIT)) {
            lines.add("It does not serve clients yet, because an OSD that served it before and does not answer may"
                    + " still be answering reads. This ends automatically after some seconds, or as soon as"
                    + " that OSD is up again.");
        }
        if (is(PgState.LAGGY)) {
            say(
                    "It does not serve clients, because not all of its replicas (%s) have answered its primary"
                            + " recently. Check these OSDs and the network between them.",
                    osds(stats.mapping().acting()));
        }
        if (map.has(OsdMapFlag.PAUSERD) || map.has(OsdMapFlag.PAUSEWR)) {
            lines.add("Clients are paused. 'ceph osd unpause' lets them continue.");
        }
        if (pool.has(PoolFlag.FULL_QUOTA)) {
            lines.add("Writes are refused because the pool has reached its quota: delete data, or raise the quota.");
        } else if (pool.has(PoolFlag.FULL)) {
            say("Writes are refused because OSDs are full (%s): add OSDs, or delete data.", full(OsdState.FULL));
        }
    }

    private void copies() {
        long unfound = stats.stats().get(Counter.OBJECTS_UNFOUND);
        if (is(PgState.RECOVERY_UNFOUND | PgState.BACKFILL_UNFOUND) || unfound > 0) {
            say(
                    "%s the newest version of %d objects. Reads and writes of them wait.%s",
                    pool.isErasure() ? "The available OSDs have too few shards of" : "No available OSD has",
                    unfound,
                    downOsds());
            say(
                    "'ceph pg %1$s list_unfound' lists them and the OSDs that may have them. Start these OSDs. If"
                            + " they can never return, declare them lost; then 'ceph pg %1$s mark_unfound_lost"
                            + " %2$s.",
                    pg,
                    pool.isErasure() ? "delete' deletes these objects" : "revert|delete' discards the newest versions");
        }
        if (is(PgState.BACKFILL_TOOFULL)) {
            say(
                    "Objects cannot be copied to OSDs that have no space for them (%s): add OSDs, delete data, or"
                            + " raise backfillfull_ratio.",
                    full(OsdState.BACKFILLFULL | OsdState.FULL));
        }
        if (is(PgState.RECOVERY_TOOFULL)) {
            say("Objects are missing on OSDs that are full (%s): add OSDs, or delete data.", full(OsdState.FULL));
        }
        String flag = blockingFlag();
        if (flag.isEmpty()) {
            copying();
        } else {
            say("No objects are copied while the flag %1$s is set. Clear it with 'ceph osd unset %1$s'.", flag);
        }
        if (is(PgState.UNDERSIZED) && !is(PgState.PEERED)) {
            say(
                    "It has %d of %d members, because CRUSH finds no more OSDs. Start OSDs that are down, or add"
                            + " some where the rule allows.%s",
                    present(), pool.size(), downOsds());
        }
        if (is(PgState.INCONSISTENT)) {
            say(
                    "%2$s. 'rados list-inconsistent-obj %1$s' shows the objects, 'ceph pg repair %1$s' repairs them"
                            + " from %3$s.",
                    pg,
                    pool.isErasure() ? "Shards are damaged" : "Copies differ",
                    pool.isErasure() ? "the other shards" : "a good copy");
        }
    }

    /** Returns the OSD map flag that currently prevents recovery or backfill, or an empty text. */
    private String blockingFlag() {
        if (is(PgState.RECOVERING | PgState.RECOVERY_WAIT) && map.has(OsdMapFlag.NORECOVER)) {
            return "norecover";
        }
        if (!is(PgState.BACKFILLING | PgState.BACKFILL_WAIT)) {
            return "";
        }
        if (map.has(OsdMapFlag.NOBACKFILL)) {
            return "nobackfill";
        }
        return map.has(OsdMapFlag.NOREBALANCE) && !is(PgState.DEGRADED) ? "norebalance" : "";
    }

    private void copying() {
        if (is(PgState.RECOVERY_WAIT | PgState.BACKFILL_WAIT)) {
            say(
                    "Recovery waits for a reservation, as each OSD recovers only osd_max_backfills placement groups"
                            + " at a time. 'ceph pg %s %s' gives it priority.",
                    is(PgState.BACKFILL_WAIT) ? "force-backfill" : "force-recovery", pg);
        }
        if (is(PgState.RECOVERING | PgState.BACKFILLING)) {
            say(
                    "%d copies of objects are missing and are being created. This ends automatically.",
                    stats.stats().get(Counter.OBJECTS_DEGRADED) + stats.stats().get(Counter.OBJECTS_MISPLACED));
        }
    }

    private int present() {
        return (int) stats.mapping().acting().stream()
                .filter(osd -> osd >= 0 && osd != UpActing.NONE)
                .count();
    }

    private static String osds(Collection<Integer> ids) {
        return ids.stream()
                .distinct()
                .sorted()
                .filter(osd -> osd >= 0 && osd != UpActing.NONE)
                .map(osd -> "osd." + osd)
                .collect(Collectors.joining(", "));
    }

    private String full(int bits) {
        TreeSet<Integer> full = new TreeSet<>(stats.mapping().acting());
        full.addAll(stats.mapping().up());
        full.removeIf(osd -> !map.exists(osd) || (map.osd(osd).state() & bits) == 0);
        return full.isEmpty() ? "no longer among its members" : osds(full);
    }

    private String downOsds() {
        List<Integer> down = OsdIdParser.existing(map, map::isDown);
        return down.isEmpty() ? "" : " Down OSDs: " + osds(down) + ".";
    }
}

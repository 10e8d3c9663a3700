package io.spirula.mgr.progress;

import io.spirula.common.env.Clock;
import io.spirula.common.env.ClockGuard;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.PgId;
import io.spirula.common.types.Uuid;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the progress of data movement in the cluster. There is one progress event (a progress bar) for each OSD that
 * was marked out or in, and one for all recovering placement groups. Other modules report events of their own. Source
 * of the semantics: the manager's module {@code progress}.
 *
 * <p>Unlike Ceph, weights each placement group by the largest number of objects that were degraded or misplaced in it.
 * The estimate of the remaining time therefore does not depend on small PGs.
 */
public final class ProgressTracker {
    private static final int COMPLETED_KEPT = 50;
    private static final Duration BETWEEN_UPDATES = Duration.ofSeconds(5);
    /** The most PGs for which CRUSH finds those that an OSD gains or loses. With more, the OSDs' reports show them. */
    private static final int MAPPED_PGS_MAX = 20_000;

    /** The time within which the PGs that an OSD gains or loses have peered and been reported. */
    private static final Duration PEERING_TIME = Duration.ofSeconds(30);

    private static final long MOVING =
            PgState.RECOVERING | PgState.RECOVERY_WAIT | PgState.BACKFILLING | PgState.BACKFILL_WAIT;

    /**
     * A running or completed progress event, as {@code ceph progress} shows it.
     *
     * @param osd the OSD that was marked in or out; null for other events
     * @param done the progress from 0 to 1
     * @param refs the subject of another module's event, such as an rbd image; empty for data movement
     * @param failure the reason why the event has failed, or null
     */
    public record TrackedProgressEvent(
            String id,
            String message,
            @Nullable Integer osd,
            Instant startedAt,
            Instant finishedAt,
            double done,
            Map<String, String> refs,
            @Nullable String failure) {
        private TrackedProgressEvent with(Instant finished, double newDone, @Nullable String newFailure) {
            return new TrackedProgressEvent(id, message, osd, startedAt, finished, newDone, refs, newFailure);
        }

        /** Returns whether {@code ceph -s} shows the event. */
        public boolean isInStatus() {
            return osd == null;
        }

        /** Returns the estimated remaining time, or null if it is unknown. */
        public @Nullable Duration remaining(Instant now) {
            Duration elapsed = Duration.between(startedAt, now);
            return done == 0 ? null : Duration.ofSeconds((long) (elapsed.toMillis() / 1e3 * (1 - done) / done));
        }
    }

    /**
     * A running progress event that tracks the recovery of some PGs. For each PG it keeps the peak number of degraded
     * or misplaced objects, which is that PG's weight in the progress.
     */
    private static final class PgRecoveryEvent {
        private TrackedProgressEvent event;
        private final int startEpoch;
        private final TreeMap<PgId, Long> pgs = new TreeMap<>();

        /** The time until which the event takes up the unclean PGs of its OSD. */
        private Instant collectsUntil = Instant.MIN;

        PgRecoveryEvent(TrackedProgressEvent event, int startEpoch) {
            this.event = event;
            this.startEpoch = startEpoch;
        }

        /** Recomputes the event's completed fraction from the current PG statistics. */
        void update(Map<PgId, PgStats> now) {
            double whole = 0;
            double left = 0;
            for (Map.Entry<PgId, Long> e : pgs.entrySet()) {
                PgStats stats = now.get(e.getKey());
                if (stats == null) {
                    whole += 1 + e.getValue(); // The pool was deleted.
                    continue;
                }
                boolean isCurrent = Integer.compareUnsigned(stats.reportedEpoch(), startEpoch) >= 0;
                boolean clean = isCurrent && isClean(stats);
                long lacking = clean || !isCurrent ? 0 : lacking(stats);
                e.setValue(Math.max(e.getValue(), lacking));
                whole += 1 + e.getValue();
                left += clean ? 0 : 1 + (isCurrent ? lacking : e.getValue());
            }
            event = event.with(Instant.EPOCH, whole == 0 ? 0 : 1 - left / whole, null);
        }
    }

    private final Clock clock;
    private final RandomGenerator random;
    private final BooleanSupplier enabled;
    private final LinkedHashMap<String, PgRecoveryEvent> events = new LinkedHashMap<>();
    private final LinkedHashMap<String, TrackedProgressEvent> reported = new LinkedHashMap<>();
    private final ArrayDeque<TrackedProgressEvent> completed = new ArrayDeque<>();
    private @Nullable OsdMap followed;
    /** Whether this manager has already searched for rebalancing that began before it became active. */
    private boolean resumed;

    private Instant updated = Instant.EPOCH;

    /** @param enabled whether the module's option {@code enabled} is set */
    public ProgressTracker(Clock clock, RandomGenerator random, BooleanSupplier enabled) {
        this.clock = clock;
        this.random = random;
        this.enabled = enabled;
    }

    public boolean isEnabled() {
        return enabled.getAsBoolean();
    }

    /** Removes all progress events. */
    public void clear() {
        events.clear();
        reported.clear();
        completed.clear();
    }

    /**
     * Drops all progress events because the manager becomes a standby. The next active manager reconstructs the running
     * ones.
     */
    public void end() {
        clear();
        resumed = false;
    }

    /** Returns the progress events that are not completed yet. */
    public List<TrackedProgressEvent> events() {
        return Stream.concat(events.values().stream().map(t -> t.event), reported.values().stream())
                .toList();
    }

    /** Starts or updates the event of a task of the module {@code rbd_support}. */
    public void report(String id, String message, Map<String, String> refs, double done) {
        if (isEnabled()) {
            TrackedProgressEvent before = reported.get(id);
            Map<String, String> all = new TreeMap<>(refs);
            all.put("origin", "rbd_support");
            Instant started = before == null ? clock.steadyNow() : before.startedAt();
            reported.put(id, new TrackedProgressEvent(id, message, null, started, Instant.EPOCH, done, all, null));
        }
    }

    /** Completes a progress event that was started with {@link #report}. {@code failure} is null after a success. */
    public void finish(String id, @Nullable String failure) {
        TrackedProgressEvent event = reported.remove(id);
        if (event != null) {
            remember(event.with(clock.steadyNow(), 1, failure));
        }
    }

    /**
     * Removes a progress event that was started with {@link #report} without completing it, because its task was
     * interrupted.
     */
    public void withdraw(String id) {
        reported.remove(id);
    }

    /** Returns the completed progress events, the oldest first. */
    public Collection<TrackedProgressEvent> completed() {
        return Collections.unmodifiableCollection(completed);
    }

    /**
     * Starts a progress event for each OSD that a new OSD map marks out or in. Must be called for every epoch, because
     * a periodic check would miss an OSD that is marked out and quickly in again.
     *
     * @param active whether this manager is the active one
     */
    public void follow(OsdMap map, boolean active) {
        OsdMap before = followed;
        followed = map;
        if (active && before != null && isEnabled()) {
            compare(before, map);
        }
    }

    /** Updates the events from the OSD map and the placement groups' statistics. Called every few seconds. */
    public void tick(OsdMap map, Map<PgId, PgStats> pgs) {
        Instant now = clock.steadyNow();
        if (!isEnabled() || ClockGuard.isPending(updated.plus(BETWEEN_UPDATES), BETWEEN_UPDATES, now)) {
            return;
        }
        updated = now;
        if (!resumed && pgs.size() >= numPgs(map)) {
            resumed = true;
            resume(map, pgs);
        }
        trackGlobalRecovery(map, pgs);
        collect(pgs, now);
        for (PgRecoveryEvent t : List.copyOf(events.values())) {
            t.update(pgs);
            if (now.isAfter(t.collectsUntil) && (t.pgs.isEmpty() || t.event.done() >= 1)) {
                complete(t);
            }
        }
    }

    private void collect(Map<PgId, PgStats> pgs, Instant now) {
        Map<Integer, PgRecoveryEvent> byOsd = new HashMap<>();
        events.values().stream().filter(t -> !now.isAfter(t.collectsUntil)).forEach(t -> byOsd.put(t.event.osd(), t));
        if (byOsd.isEmpty()) {
            return;
        }
        pgs.forEach((pg, stats) -> {
            if (!isClean(stats)) {
                Stream.concat(stats.mapping().up().stream(), stats.mapping().acting().stream())
                        .map(byOsd::get)
                        .filter(Objects::nonNull)
                        .forEach(t -> t.pgs.putIfAbsent(pg, 0L));
            }
        });
    }

    private void complete(PgRecoveryEvent t) {
        events.remove(t.event.id());
        remember(t.event.with(clock.steadyNow(), 1, null));
    }

    private void remember(TrackedProgressEvent event) {
        completed.add(event);
        if (completed.size() > COMPLETED_KEPT) {
            completed.remove();
        }
    }

    private PgRecoveryEvent begin(String message, @Nullable Integer osd, int epoch) {
        TrackedProgressEvent event = new TrackedProgressEvent(
                Uuid.random(random).toString(), message, osd, clock.steadyNow(), Instant.EPOCH, 0, Map.of(), null);
        PgRecoveryEvent tracked = new PgRecoveryEvent(event, epoch);
        events.put(event.id(), tracked);
        return tracked;
    }

    private void compare(OsdMap before, OsdMap after) {
        Map<Integer, List<PgId>> affected = null;
        for (int osd = 0; osd < after.osds().size(); osd++) {
            if (!before.exists(osd) || !after.exists(osd)) {
                continue;
            }
            int was = before.osd(osd).weight();
            int is = after.osd(osd).weight();
            boolean in = was == 0 && is >= OsdMapEntry.IN;
            if (in) {
                completeEventsOf(osd);
            }
            boolean moves = in || is == 0 && was > 0;
            if (moves && numPgs(after) > MAPPED_PGS_MAX) {
                beginCollecting(osd, in ? "in" : "out", after);
            } else if (moves) {
                affected = affected == null ? affected(before, after) : affected;
                begin(osd, in ? "in" : "out", after.epoch(), affected.getOrDefault(osd, List.of()));
            }
        }
    }

    private void completeEventsOf(int osd) {
        List.copyOf(events.values()).stream().filter(t -> isOf(t.event, osd)).forEach(this::complete);
    }

    /** Starts the progress event for the rebalancing after an OSD was marked in or out, unless no PG is affected. */
    private void begin(int osd, String marked, int epoch, List<PgId> affected) {
        if (!affected.isEmpty()) {
            PgRecoveryEvent t = begin(rebalancing(osd, marked), osd, epoch);
            affected.forEach(pg -> t.pgs.put(pg, 0L));
        }
    }

    /** Starts the event of an OSD in a large cluster. An OSD that is down is in no acting set, and gets no event. */
    private void beginCollecting(int osd, String marked, OsdMap map) {
        if (map.isUp(osd)) {
            begin(rebalancing(osd, marked), osd, map.epoch()).collectsUntil =
                    clock.steadyNow().plus(PEERING_TIME);
        }
    }

    private static String rebalancing(int osd, String marked) {
        return "Rebalancing after osd." + osd + " marked " + marked;
    }

    private static long numPgs(OsdMap map) {
        return map.pools().values().stream().mapToLong(p -> p.pgNum()).sum();
    }

    /**
     * Recreates the progress events for rebalancing that began before this manager became active. Starts an event for
     * each OSD that is out, if some PG that would map to that OSD is not clean.
     */
    private void resume(OsdMap map, Map<PgId, PgStats> pgs) {
        List<OsdMapEntry> rows = new ArrayList<>(map.osds());
        List<Integer> out = OsdIdParser.existing(
                map, osd -> !map.isIn(osd) && events.values().stream().noneMatch(t -> isOf(t.event, osd)));
        if (out.isEmpty() || numPgs(map) > MAPPED_PGS_MAX) {
            out.forEach(osd -> beginCollecting(osd, "out", map));
            return;
        }
        out.forEach(osd -> rows.set(osd, rows.get(osd).withWeight(OsdMapEntry.IN)));
        Map<Integer, List<PgId>> affected = affected(map.toBuilder().osds(rows).build(), map);
        for (int osd : out) {
            List<PgId> moving = affected.getOrDefault(osd, List.of()).stream()
                    .filter(pg -> pgs.containsKey(pg) && !isClean(pgs.get(pg)))
                    .toList();
            begin(osd, "out", 0, moving);
        }
    }

    private static boolean isOf(TrackedProgressEvent event, int osd) {
        return event.osd() != null && event.osd() == osd;
    }

    /** Returns for each OSD the placement groups that it has gained or lost. */
    private static Map<Integer, List<PgId>> affected(OsdMap before, OsdMap after) {
        Map<Integer, List<PgId>> affected = new TreeMap<>();
        before.pools().forEach((pool, settings) -> {
            for (int seed = 0; seed < settings.pgNum() && after.pool(pool) != null; seed++) {
                PgId pg = new PgId(pool, seed);
                List<Integer> old = before.pgToUpActing(pg).acting();
                List<Integer> now = after.pgToUpActing(pg).acting();
                Stream.concat(old.stream(), now.stream())
                        .filter(osd -> old.contains(osd) != now.contains(osd))
                        .forEach(osd -> affected.computeIfAbsent(osd, o -> new ArrayList<>())
                                .add(pg));
            }
        });
        return affected;
    }

    /** Starts the "Global Recovery Event" when any PG begins recovery or backfill, and adds every unclean PG to it. */
    private void trackGlobalRecovery(OsdMap map, Map<PgId, PgStats> pgs) {
        PgRecoveryEvent all = events.values().stream()
                .filter(t -> t.event.osd() == null)
                .findFirst()
                .orElse(null);
        if (all == null && pgs.values().stream().noneMatch(s -> (s.state() & MOVING) != 0)) {
            return;
        }
        PgRecoveryEvent tracked = all == null ? begin("Global Recovery Event", null, map.epoch()) : all;
        pgs.forEach((pg, stats) -> {
            if (!isClean(stats)) {
                tracked.pgs.putIfAbsent(pg, 0L);
            }
        });
    }

    private static boolean isClean(PgStats stats) {
        long clean = PgState.ACTIVE | PgState.CLEAN;
        return (stats.state() & clean) == clean;
    }

    private static long lacking(PgStats stats) {
        return stats.stats().get(Counter.OBJECTS_DEGRADED) + stats.stats().get(Counter.OBJECTS_MISPLACED);
    }
}

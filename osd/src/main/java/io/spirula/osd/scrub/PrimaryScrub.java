package io.spirula.osd.scrub;

import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.Message;
import io.spirula.common.message.pg.OsdRepScrub;
import io.spirula.common.message.pg.OsdRepScrubMap;
import io.spirula.common.message.pg.OsdScrubReserve;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.scrub.ScrubMap;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.peering.PeeringState;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The scrub of a PG, on its primary. Reserves the replicas, then compares the objects range by range, until all are
 * done or the interval ends.
 *
 * <p>A range must not change while it is compared. A client write to the range preempts the scrub, which then retries
 * with a smaller range. Once osd_scrub_max_preemptions is used up, writes wait for the comparison instead. Source:
 * osd/scrub_machine.cc, osd/pg_scrubber.cc.
 */
final class PrimaryScrub {
    private static final Logger LOG = LoggerFactory.getLogger(PrimaryScrub.class);
    /** The time within which replicas must answer a reservation. */
    private static final Duration RESERVATION_TIMEOUT = Duration.ofMinutes(1);

    private static final int LEAST_OBJECTS = 3;

    private final PgMembership pg;
    private final PgStorage storage;
    private final Clock clock;
    private final Reactor reactor;
    private final ScrubDriver driver;
    private final ScrubRun run;
    private final ScrubFlags plan;
    private final ScrubSettings settings;
    private final TreeMap<Long, Runnable> waiting = new TreeMap<>();
    private final TreeSet<PgShard> reserved = new TreeSet<>();
    private ScrubState state = new ScrubState.Finished();
    private @Nullable ScrubMapBuilder builder;
    private int preemptionsLeft;
    private int divisor = 1;
    private boolean scrubbing;

    PrimaryScrub(
            PgMembership pg,
            PgStorage storage,
            Clock clock,
            Reactor reactor,
            ScrubDriver driver,
            ScrubRun run,
            ScrubFlags plan) {
        this.pg = pg;
        this.storage = storage;
        this.clock = clock;
        this.reactor = reactor;
        this.driver = driver;
        this.run = run;
        this.plan = plan;
        settings = driver.scrubs.settings();
        preemptionsLeft = settings.maxPreemptions();
    }

    ScrubFlags plan() {
        return plan;
    }

    ScrubState state() {
        return state;
    }

    /** Returns whether the replicas are reserved and objects are being compared. */
    boolean isScrubbing() {
        return scrubbing;
    }

    private void transition(ScrubState next) {
        if (!next.cephName().equals(state.cephName())) {
            LOG.debug("pg {} {}: {} -> {}", pg.id(), plan.modeText(), state.cephName(), next.cephName());
        }
        state = next;
    }

    /** Wraps a task so that it does nothing if the scrub's state has changed by the time it runs. */
    private Runnable inThisState(Runnable task) {
        ScrubState then = state;
        return () -> {
            if (state == then) {
                task.run();
            }
        };
    }

    // Reservations

    /** Starts the scrub. This OSD's own reservation has been made. */
    void start() {
        TreeSet<PgShard> others = new TreeSet<>(pg.members().others());
        transition(new ScrubState.ReservingReplicas(others));
        if (others.isEmpty()) {
            begin();
            return;
        }
        reserved.addAll(others);
        reactor.schedule(RESERVATION_TIMEOUT, inThisState(() -> end(false)));
        others.forEach(other -> reserve(other, OsdScrubReserve.REQUEST));
    }

    private void reserve(PgShard other, int kind) {
        send(other, new OsdScrubReserve(pg.id().at(other.shard()), pg.epoch(), kind, pg.self()));
    }

    private void send(PgShard to, Message message) {
        driver.writes.backend().sendSkipped(); // the replicas' maps must have the newest infos
        pg.send(to, message);
    }

    /** Handles a replica's reply to the reservation. */
    void answered(OsdScrubReserve message) {
        if (!(state instanceof ScrubState.ReservingReplicas s) || !s.awaited().contains(message.from())) {
            return;
        }
        if (message.kind() == OsdScrubReserve.REJECT) {
            reserved.remove(message.from());
            end(false);
        } else if (message.kind() == OsdScrubReserve.GRANT) {
            s.awaited().remove(message.from());
            if (s.awaited().isEmpty()) {
                begin();
            }
        }
    }

    // Ranges

    private void begin() {
        scrubbing = true;
        run.begun();
        sleep(ObjectId.MIN, Duration.ZERO);
    }

    private void sleep(ObjectId from, Duration time) {
        transition(new ScrubState.PendingTimer(from));
        Runnable next = inThisState(() -> newChunk(from));
        if (time.isZero()) {
            reactor.execute(next);
        } else {
            reactor.schedule(time, next);
        }
    }

    /** Selects the next range of objects to scrub, starting at {@code from}. Ceph: PgScrubber::select_range. */
    private void newChunk(ObjectId from) {
        int least = Math.max(LEAST_OBJECTS, settings.chunkMin() / divisor);
        int most = Math.max(least, settings.chunkMax() / divisor);
        ScrubState before = state;
        storage.store().lookUp(() -> end(from, most), end -> {
            if (state == before) {
                transition(new ScrubState.WaitPushes(new ScrubRange(from, end)));
                recovered();
            }
        });
    }

    /** Returns the end of a range with about {@code most} objects. All clones of an object are in one range. */
    private ObjectId end(ObjectId from, int most) {
        for (int count = most; ; count *= 2) {
            List<ObjectId> some = storage.store().list(storage.collection(), from, ObjectId.MAX, count + 1);
            ObjectId end = some.size() <= count ? ObjectId.MAX : some.getLast().withSnap(0);
            if (some.isEmpty() || end.compareTo(some.getFirst()) > 0) {
                return end;
            }
        }
    }

    /** Resumes a scrub that waits for recovery, if the PG is clean. */
    void recovered() {
        if (state instanceof ScrubState.WaitPushes s && pg.state() instanceof PeeringState.Clean) {
            EVersion version = pg.lastUpdate();
            transition(new ScrubState.WaitLastUpdate(s.range(), version));
            driver.writes.whenDurable(version, inThisState(() -> buildMap(s.range())));
        }
    }

    private void buildMap(ScrubRange range) {
        TreeSet<PgShard> others = new TreeSet<>(pg.members().others());
        EVersion version = pg.lastUpdate();
        transition(new ScrubState.BuildMap(range, new TreeMap<>(), others));
        for (PgShard other : others) {
            send(
                    other,
                    new OsdRepScrub(
                            pg.id().at(other.shard()),
                            EVersion.ZERO,
                            version,
                            pg.epoch(),
                            true,
                            range.start(),
                            range.end(),
                            plan.deep(),
                            pg.interval(),
                            preemptionsLeft > 0,
                            0,
                            plan.required()));
        }
        builder = new ScrubMapBuilder(
                        pg, storage, range, plan.deep(), settings.reading(), driver::enqueue, this::mapBuilt)
                .start();
    }

    private void mapBuilt(ScrubMap map) {
        builder = null;
        if (state instanceof ScrubState.BuildMap s) {
            s.maps().put(pg.self(), map);
            transition(new ScrubState.WaitReplicas(s.range(), s.maps(), s.awaited()));
            compareIfAllAreThere();
        }
    }

    /**
     * Handles a replica's scrub map.
     *
     * @throws io.spirula.common.encoding.MalformedInput if the map cannot be decoded
     */
    void mapArrived(OsdRepScrubMap message) {
        switch (state) {
            case ScrubState.BuildMap s -> keep(message, s.maps(), s.awaited());
            case ScrubState.WaitReplicas s -> {
                keep(message, s.maps(), s.awaited());
                compareIfAllAreThere();
            }
            case ScrubState.DrainReplMaps s -> {
                s.awaited().remove(message.from());
                drained(s);
            }
            default -> {}
        }
    }

    private static void keep(OsdRepScrubMap message, SortedMap<PgShard, ScrubMap> maps, SortedSet<PgShard> awaited) {
        if (awaited.contains(message.from())) {
            ScrubMap map = ScrubMap.CODEC.fromBytes(message.scrubMap());
            for (ObjectId object : map.objects().keySet()) {
                if (object.max() || object.name().isEmpty()) {
                    throw new MalformedInput("a scrub map contains an invalid object: " + object);
                }
            }
            awaited.remove(message.from());
            maps.put(message.from(), map);
        }
    }

    private void compareIfAllAreThere() {
        if (!(state instanceof ScrubState.WaitReplicas s) || !s.awaited().isEmpty()) {
            return;
        }
        ScrubMapComparison comparison = new ScrubMapComparison(
                pg.id(),
                pg.self(),
                plan,
                pg.map().redundancy(),
                settings.maxObjectSize(),
                settings.digestAge(),
                pg.log()::latest);
        ScrubFindings findings = comparison.compare(s.maps(), clock.now());
        ObjectId next = s.range().end();
        transition(new ScrubState.WaitDigestUpdate(next));
        divisor = 1;
        preemptionsLeft = settings.maxPreemptions();
        run.compared(findings, next);
        run.updateDigests(findings.digests, inThisState(() -> nextOrEnd(next))); // before other writes
        wakeWaitingWrites();
    }

    private void nextOrEnd(ObjectId next) {
        if (next.max()) {
            end(true);
        } else {
            sleep(next, run.pause());
        }
    }

    // Interruptions

    /**
     * Returns whether a write has to wait because its object is being scrubbed. While preemptions are left, the write
     * preempts the scrub and need not wait. For waiting writes, {@code again} runs after the comparison, in the order
     * of {@code sequence}.
     */
    boolean mustWait(ObjectId object, long sequence, Runnable again) {
        if (!holds(object)) {
            return false;
        }
        if (preemptionsLeft > 0) {
            preemptionsLeft--;
            divisor *= 2;
            drain(false);
            return false;
        }
        waiting.put(sequence, again);
        return true;
    }

    /** Returns whether an object is in the range that is being compared. */
    boolean holds(ObjectId object) {
        return state instanceof ScrubState.WithRange s && s.range().contains(object);
    }

    /** Interrupts the scrub because objects are being recovered, possibly those in its range. */
    void recovering() {
        if (state instanceof ScrubState.WithRange && !(state instanceof ScrubState.WaitPushes)) {
            drain(false);
        }
    }

    private void cancelMap() {
        if (builder != null) {
            builder.cancel();
            builder = null;
        }
    }

    /**
     * Abandons the current range. Once all outstanding scrub maps have arrived, the scrub chooses another range, or
     * ends if {@code last} is set.
     */
    private void drain(boolean last) {
        cancelMap();
        ObjectId from = switch (state) {
            case ScrubState.WithRange s -> s.range().start();
            case ScrubState.DrainReplMaps s -> s.from();
            case ScrubState.PendingTimer s -> s.from();
            case ScrubState.WaitDigestUpdate s -> s.next();
            case ScrubState.ReservingReplicas s -> ObjectId.MIN;
            case ScrubState.Finished s -> throw new IllegalStateException("the scrub has ended");
        };
        SortedSet<PgShard> maps = state instanceof ScrubState.ReservingReplicas ? new TreeSet<>() : state.awaited();
        ScrubState.DrainReplMaps next = new ScrubState.DrainReplMaps(from, maps, last);
        transition(next);
        wakeWaitingWrites();
        drained(next);
    }

    private void drained(ScrubState.DrainReplMaps s) {
        if (!s.awaited().isEmpty()) {
            return;
        }
        if (s.last()) {
            end(false);
        } else {
            sleep(s.from(), run.pause());
        }
    }

    private void wakeWaitingWrites() {
        List<Runnable> ready = List.copyOf(waiting.values());
        waiting.clear();
        ready.forEach(Runnable::run);
    }

    // The end

    /** Ends the scrub within the interval, as soon as no reply is outstanding. */
    void abort() {
        if (!(state instanceof ScrubState.Finished)) {
            drain(true);
        }
    }

    /**
     * Stops the scrub because the interval has ended. Replies to its requests will not come, and the waiting operations
     * are dropped by their owner.
     */
    void stop() {
        cancelMap();
        waiting.clear();
        transition(new ScrubState.Finished());
    }

    private void end(boolean complete) {
        transition(new ScrubState.Finished());
        scrubbing = false;
        wakeWaitingWrites();
        reserved.forEach(other -> reserve(other, OsdScrubReserve.RELEASE));
        driver.ended(run, complete);
    }
}

package io.spirula.osd.recovery;

import io.spirula.common.env.Reactor;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.IdentityHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of objects that an OSD recovers at a time over all of its PGs. PGs are served round-robin; a PG
 * that an operator has prioritized goes first. Ceph: OSDService's recovery_ops_active, awaiting_throttle and
 * OSD::do_recovery.
 *
 * <p>Without clients, only osd_recovery_max_active limits recovery. With clients, their latency also limits the bytes
 * being copied ({@link AdaptiveRecoveryLimit}). At the lowest limit, recovery runs in rounds of as many objects as one
 * message holds. After each round it pauses for about as long as the round took (see osd_recovery_pause_ratio). A round
 * takes longer when the sender or the receiver is busy, so the pauses grow with the load on either OSD. While the
 * clients' median latency is too high, recovery also runs in rounds, which start at intervals, unless a PG is forced or
 * endangered.
 */
public final class RecoveryThrottle {
    /** A PG's recovery, as the throttle schedules it. */
    public interface RecoveringPg {
        /** Starts the recovery of up to {@code most} objects. Returns their estimated size in bytes. */
        long start(int most);

        /** Returns the number of the PG's objects whose pulls or pushes are in flight. */
        int active();

        /** Returns whether an operator has forced the PG's recovery or backfill, so that it goes first. */
        boolean isForced();

        /** Returns whether the PG has fewer complete members than min_size, or has lost all of its redundancy. */
        boolean isEndangered();
    }

    /** The time after the last client request for which the OSD still counts as having client load. */
    private static final Duration RECENTLY = Duration.ofSeconds(1);
    /**
     * The time after which a round (a batch of objects recovered between two pauses) ends even if some objects are
     * still in flight.
     */
    private static final Duration ROUND_TIMEOUT = Duration.ofSeconds(2);
    /** The time for which recovery is assumed to keep this OSD busy after a peer's recovery message arrives. */
    private static final long PEER_WORK_NANOS = Duration.ofMillis(100).toNanos();

    /** The maximum size in bytes of a round, the batch of objects that throttled recovery copies between two pauses. */
    private static final long ROUND_BYTES = AdaptiveRecoveryLimit.LEAST_BYTES;
    /**
     * The chunk size in bytes for pushing large objects while recovery is slowed down for clients. A chunk of this size
     * occupies a reactor only as long as a few client requests do.
     */
    private static final int PIECE_BYTES = 512 << 10;

    private final Reactor reactor;
    private final Supplier<RecoverySettings> settings;
    private final ArrayDeque<RecoveringPg> waitingPgs = new ArrayDeque<>();
    private final IdentityHashMap<RecoveringPg, Integer> counted = new IdentityHashMap<>();
    private final AdaptiveRecoveryLimit latency = new AdaptiveRecoveryLimit();
    private final LatencyBaseline clientRequests = new LatencyBaseline();
    private final LatencyBaseline replicaWrites = new LatencyBaseline();
    private int active;
    /** The estimated size of the objects that were started last. */
    private long objectBytes;
    /** The time at which this OSD's last recovery work has ended. */
    private long workEndedNanos;

    /** The time until which rounds have no interval, because of a forced or endangered PG. */
    private long urgentUntilNanos;

    private long started;
    /**
     * The number of objects that are still in flight after {@link #ROUND_TIMEOUT}. They no longer delay the recovery of
     * other objects.
     */
    private int overdue;

    private boolean scheduled;
    private Reactor.@Nullable Timer sleep;
    private long asleepNanos;
    private boolean clientsKnown;
    private long lastClientNanos;
    private @Nullable ThrottledRecoveryBatch round;

    /**
     * A batch of objects whose recovery starts together while recovery is slowed down for clients. A pause follows each
     * batch.
     */
    private static final class ThrottledRecoveryBatch {
        private final long beganNanos;
        private final Reactor.Timer timeout;
        /**
         * The nanoseconds to leave out when the pause after this batch is computed. They cover the chunks that were
         * already followed by a pause of their own, and those pauses.
         */
        private long settledNanos;

        private int objectsLeft;
        private long bytesLeft = ROUND_BYTES;

        ThrottledRecoveryBatch(long beganNanos, int objectsLeft, Reactor.Timer timeout) {
            this.beganNanos = beganNanos;
            this.objectsLeft = objectsLeft;
            this.timeout = timeout;
        }
    }

    RecoveryThrottle(Reactor reactor, Supplier<RecoverySettings> settings) {
        this.reactor = reactor;
        this.settings = settings;
        workEndedNanos = reactor.clock().nanoTime();
        urgentUntilNanos = workEndedNanos;
    }

    /** Notes that a client's request has arrived, or a primary's write on behalf of a client. */
    public void clientServed() {
        clientsKnown = true;
        lastClientNanos = reactor.clock().nanoTime();
    }

    /** Notes the latency of a client's request that has ended now. */
    public void clientAnswered(long latencyNanos) {
        answered(clientRequests, latencyNanos);
    }

    /** Notes the latency of a primary's write on behalf of a client, which this OSD has committed now. */
    public void primaryAnswered(long latencyNanos) {
        answered(replicaWrites, latencyNanos);
    }

    private void answered(LatencyBaseline baseline, long latencyNanos) {
        long now = reactor.clock().nanoTime();
        if (active == 0 && now - latencyNanos - workEndedNanos >= 0) {
            baseline.add(now, latencyNanos);
        }
        latency.add(now, latencyNanos, baseline, settings.get().clientDelay());
        schedule();
    }

    /**
     * Records that a recovery message has arrived from another OSD, so that client latencies measured now are kept out
     * of the baseline latency without recovery.
     */
    void peerRecovers() {
        if (active == 0) {
            workEndedNanos = reactor.clock().nanoTime() + PEER_WORK_NANOS;
        }
    }

    /**
     * Queues a PG that has more objects to recover. {@link RecoveringPg#start} is called when the throttle admits it.
     */
    public void enqueue(RecoveringPg work) {
        if (!waitingPgs.contains(work)) {
            if (work.isForced()) {
                waitingPgs.addFirst(work);
            } else {
                waitingPgs.addLast(work);
            }
        }
        schedule();
    }

    /** Updates the number of objects that a PG is copying. */
    public void count(RecoveringPg work) {
        int now = work.active();
        Integer before = now == 0 ? counted.remove(work) : counted.put(work, now);
        active += now - (before == null ? 0 : before);
        if (active == 0 && before != null) {
            workEndedNanos = reactor.clock().nanoTime();
        }
        overdue = Math.min(overdue, active);
        if (active == overdue) {
            endRound();
        }
        schedule();
    }

    /** Returns the number of objects whose recovery was started since this OSD started. */
    public long started() {
        return started;
    }

    /** Removes a PG that does not recover any more. */
    public void leave(RecoveringPg work) {
        waitingPgs.remove(work);
        count(work);
    }

    /**
     * Applies changed options: the limit of active objects, and the length of a running recovery sleep, counted from
     * its beginning.
     */
    void settingsChanged() {
        if (sleep != null) {
            sleep.cancel();
            sleep = null;
            sleepSince(asleepNanos, settings.get().sleep());
        }
        schedule();
    }

    /** Returns the current maximum size of one chunk of a push, in bytes. */
    public int chunk() {
        return yields()
                ? Math.min(PIECE_BYTES, settings.get().maxChunk())
                : settings.get().maxChunk();
    }

    /**
     * Runs the task that pushes an object's next chunk. If recovery is being slowed down for clients, the task runs
     * after a pause proportional to the time that the previous chunk took.
     *
     * @param sinceNanos the time at which the previous chunk was sent
     */
    public void afterChunkPause(long sinceNanos, Runnable task) {
        long took = reactor.clock().nanoTime() - sinceNanos;
        long rest = yields() ? (long) (took * settings.get().pauseRatio()) : 0;
        if (rest <= 0) {
            task.run();
            return;
        }
        ThrottledRecoveryBatch now = round;
        if (now != null) {
            now.settledNanos += took + rest;
        }
        reactor.schedule(Duration.ofNanos(rest), task);
    }

    private boolean hasClients() {
        return clientsKnown && reactor.clock().nanoTime() - lastClientNanos < RECENTLY.toNanos();
    }

    /** Returns whether recovery inserts pauses, because clients are slow even at the lowest recovery limit. */
    private boolean yields() {
        return latency.limitBytes() == AdaptiveRecoveryLimit.LEAST_BYTES && mayPause();
    }

    private boolean runsInRounds() {
        return yields() || intervalNanos() > 0 && mayPause();
    }

    private long intervalNanos() {
        boolean isUrgent = reactor.clock().nanoTime() - urgentUntilNanos < 0;
        return isUrgent
                ? 0
                : (long) (latency.intervalNanos() * Math.min(1, settings.get().pauseRatio()));
    }

    private boolean mayPause() {
        return settings.get().pauseRatio() > 0 && !settings.get().sleep().isPositive() && hasClients();
    }

    /** Returns how many more objects may start recovery now. */
    private int freeSlots() {
        int slots = settings.get().maxActive() - active;
        ThrottledRecoveryBatch now = round;
        if (now == null) {
            // With pauses, the next round has its own limit, and objects that are overdue do not delay it.
            boolean isLimited = hasClients() && !runsInRounds() && objectBytes > 0;
            return isLimited
                    ? (int) Math.min(slots, Math.ceilDiv(latency.limitBytes(), objectBytes) - active + overdue)
                    : slots;
        }
        return now.bytesLeft > 0 ? Math.min(slots, now.objectsLeft) : 0;
    }

    private void schedule() {
        if (!scheduled && sleep == null && !waitingPgs.isEmpty() && freeSlots() > 0) {
            scheduled = true;
            reactor.execute(this::run);
        }
    }

    private void run() {
        scheduled = false;
        while (sleep == null && !waitingPgs.isEmpty() && freeSlots() > 0) {
            ThrottledRecoveryBatch now = runsInRounds() && round == null ? beginRound() : round;
            int before = active;
            RecoveringPg next = waitingPgs.removeFirst();
            if (latency.intervalNanos() > 0 && (next.isForced() || next.isEndangered())) {
                urgentUntilNanos = reactor.clock().nanoTime() + ROUND_TIMEOUT.toNanos();
            }
            long bytes = next.start(Math.min(freeSlots(), settings.get().maxSingleStart()));
            count(next);
            started += Math.max(0, active - before);
            if (active > before) {
                objectBytes = bytes / (active - before);
            }
            if (now != null) {
                now.objectsLeft -= active - before;
                now.bytesLeft -= bytes;
            }
            sleep(settings.get().sleep());
        }
    }

    private ThrottledRecoveryBatch beginRound() {
        Reactor.Timer timeout = reactor.schedule(ROUND_TIMEOUT, () -> {
            overdue = active;
            endRound();
            schedule();
        });
        ThrottledRecoveryBatch now = new ThrottledRecoveryBatch(
                reactor.clock().nanoTime(), settings.get().maxPushObjects(), timeout);
        round = now;
        return now;
    }

    private void endRound() {
        ThrottledRecoveryBatch over = round;
        if (over != null) {
            over.timeout.cancel();
            round = null;
            if (runsInRounds()) {
                long elapsed = reactor.clock().nanoTime() - over.beganNanos;
                long pause = yields()
                        ? (long) ((elapsed - over.settledNanos) * settings.get().pauseRatio())
                        : 0;
                boolean hasCopied = over.objectsLeft < settings.get().maxPushObjects();
                sleep(Duration.ofNanos(hasCopied ? Math.max(pause, intervalNanos() - elapsed) : pause));
            }
        }
    }

    private void sleep(Duration span) {
        if (sleep == null) {
            sleepSince(reactor.clock().nanoTime(), span);
        }
    }

    private void sleepSince(long nanos, Duration span) {
        asleepNanos = nanos;
        Duration left = span.minusNanos(reactor.clock().nanoTime() - nanos);
        if (left.isPositive()) {
            sleep = reactor.schedule(left, () -> {
                sleep = null;
                schedule();
            });
        }
    }
}

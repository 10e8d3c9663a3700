package io.spirula.mon.service;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.env.Reactor;
import io.spirula.common.types.EntityName;
import io.spirula.mon.paxos.PaxosDriver;
import io.spirula.mon.store.StoreTransaction;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Commits the pending changes of all services through Paxos. Changes that are requested during a commit are committed
 * together as the next value. Requests that change something wait until no commit is in progress, so that they always
 * see consistent data.
 */
public final class PaxosProposalQueue implements PaxosDriver.Listener {
    private static final int MAX_WAITING = 100_000;
    private static final Duration PROPOSE_INTERVAL = Duration.ofSeconds(1);

    private static final Duration MIN_WAIT = Duration.ofMillis(50);

    /**
     * The time after which waiting reads pause, so that the lease is renewed. A key is charged only after its reads
     * have run, so dozens of them may wait, and each may rebuild an old OSD map of a large cluster.
     */
    private static final Duration READS_TURN = Duration.ofMillis(100);

    private static final Duration READS_PAUSE = Duration.ofMillis(10);

    private record WaitingRead(EntityName key, Runnable request) {}

    private final PaxosDriver paxos;
    private final Reactor reactor;
    private final List<PaxosService> services;
    private final ArrayDeque<Runnable> waitingForWriteable = new ArrayDeque<>();
    private List<Runnable> waitingForCommit = new ArrayList<>();
    private List<Runnable> inFlight = new ArrayList<>();
    private final ArrayDeque<WaitingRead> waitingForReadable = new ArrayDeque<>();
    private StoreTransaction unversionedChanges = new StoreTransaction();
    private boolean scheduled;
    private boolean delayed;
    private boolean readsPaused;
    private boolean batching;
    private long batchDeadlineNanos;
    private long committedNanos;
    private boolean draining;
    private boolean leading;
    /**
     * The error that an attempt to change the monitor's state throws, or null if changes are allowed. See
     * {@link #withoutChanges}.
     */
    private @Nullable CommandException closed;

    private boolean begun;
    private Runnable afterCommit = () -> {};

    public PaxosProposalQueue(PaxosDriver paxos, Reactor reactor, List<PaxosService> services) {
        this.paxos = paxos;
        this.reactor = reactor;
        this.services = services;
        services.forEach(s -> s.attach(this));
    }

    /** Sets the listener that is called after each commit, before the requests that wait for it are answered. */
    public void listen(Runnable listener) {
        afterCommit = listener;
    }

    /** Called when this monitor becomes the leader. */
    public void lead() {
        leading = true;
        begun = false;
    }

    /**
     * Called when this monitor leaves the quorum or stops leading. Discards all pending changes; clients repeat their
     * requests.
     */
    public void lost() {
        leading = false;
        waitingForWriteable.clear();
        waitingForCommit = new ArrayList<>();
        inFlight = new ArrayList<>();
        unversionedChanges = new StoreTransaction();
        services.forEach(PaxosService::forget);
    }

    public boolean isLeading() {
        return leading;
    }

    /**
     * Runs a request that only reads as soon as the committed data is known to be current. Returns false, and drops the
     * request, if too many are waiting.
     *
     * @param key the sender, whose reads run in their order
     */
    public boolean whenReadable(EntityName key, Runnable request) {
        if (paxos.isReadable() && waitingForReadable.isEmpty()) {
            request.run();
            return true;
        }
        return waitingForReadable.size() < MAX_WAITING && waitingForReadable.add(new WaitingRead(key, request));
    }

    @Override
    public void readable() {
        runWaitingReads();
        if (leading && paxos.isWriteable() && !draining) {
            writeable();
        }
    }

    private void runWaitingReads() {
        long startNanos = reactor.clock().nanoTime();
        while (!readsPaused && paxos.isReadable() && !waitingForReadable.isEmpty()) {
            WaitingRead read = waitingForReadable.remove();
            read.request.run();
            if (reactor.clock().nanoTime() - startNanos > READS_TURN.toNanos()) {
                moveReadsToEnd(read.key);
                readsPaused = true;
                reactor.schedule(READS_PAUSE, () -> {
                    readsPaused = false;
                    runWaitingReads();
                });
            }
        }
    }

    /** Puts the reads of the key that has used up a turn behind those of all other keys. */
    private void moveReadsToEnd(EntityName key) {
        List<WaitingRead> own =
                waitingForReadable.stream().filter(read -> read.key.equals(key)).toList();
        waitingForReadable.removeIf(read -> read.key.equals(key));
        waitingForReadable.addAll(own);
    }

    /**
     * Adds store changes to the next Paxos proposal without creating a new version of any {@link PaxosService}. Does
     * nothing on a peon.
     */
    public void commitUnversioned(StoreTransaction changes) {
        if (leading && !changes.isEmpty()) {
            unversionedChanges.append(changes);
            request();
        }
    }

    /**
     * Runs a request that changes something as soon as no commit is in progress. Returns false, and drops the request,
     * if too many are waiting or another monitor leads.
     */
    public boolean whenWriteable(Runnable request) {
        if (!leading) {
            return false;
        }
        if (begun && paxos.isWriteable() && waitingForWriteable.isEmpty() && !draining && !isFull()) {
            request.run();
            return true;
        }
        return waitingForWriteable.size() < MAX_WAITING && waitingForWriteable.add(request);
    }

    /**
     * Runs {@code work} in read-only mode and returns its result. If {@code work} tries to propose a change, that call
     * throws {@code refusal}.
     */
    public CommandHandlerResult withoutChanges(CommandException refusal, Supplier<CommandHandlerResult> work) {
        closed = refusal;
        try {
            return work.get();
        } finally {
            closed = null;
        }
    }

    /**
     * Checks that the running code may propose changes to the monitor's state.
     *
     * @throws CommandException if it may not, as within {@link #withoutChanges}
     */
    public void throwIfClosed() {
        if (closed != null) {
            throw closed;
        }
    }

    /**
     * Runs {@code task} after all changes that are pending now have been committed, or immediately if there are none.
     */
    public void whenCommitted(Runnable task) {
        if (unversionedChanges.isEmpty() && services.stream().noneMatch(PaxosService::isDirty)) {
            if (paxos.isWriteable()) {
                task.run();
            } else {
                inFlight.add(task);
            }
        } else {
            waitingForCommit.add(task);
        }
    }

    /** Proposes the pending changes after the tasks that are already in the reactor's queue. */
    void request() {
        if (!scheduled) {
            scheduled = true;
            reactor.execute(() -> {
                scheduled = false;
                proposeIfPossible();
            });
        }
    }

    /**
     * Proposes the pending changes after a short time, so that further changes can be added. Ceph: paxos_min_wait,
     * paxos_propose_interval.
     */
    void requestSoon() {

        long now = reactor.clock().nanoTime();
        long idleNanos = now - committedNanos;
        Duration wait = idleNanos >= PROPOSE_INTERVAL.toNanos() ? MIN_WAIT : PROPOSE_INTERVAL.minusNanos(idleNanos);
        long end = now + wait.toNanos();
        if (!scheduled && (!batching || end < batchDeadlineNanos)) {
            batching = true;
            batchDeadlineNanos = end;
            reactor.schedule(wait, () -> {
                if (batching && batchDeadlineNanos == end) {
                    batching = false;
                    proposeIfPossible();
                }
            });
        }
    }

    /** Proposes pending changes now instead of waiting for more. */
    public void proposeNow() {
        if (batching) {
            request();
        }
    }

    private boolean isFull() {
        for (PaxosService service : services) {
            if (service.isDirty() && service.isFull()) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a service delays the proposal, and then arranges for another attempt. */
    private boolean delay() {
        long nanos = 0;
        for (PaxosService service : services) {
            nanos = Math.max(nanos, service.isDirty() ? service.proposalDelayNanos() : 0);
        }
        if (nanos > 0 && !delayed) {
            delayed = true;
            reactor.schedule(Duration.ofNanos(nanos), () -> {
                delayed = false;
                proposeIfPossible();
            });
        }
        return nanos > 0;
    }

    private void proposeIfPossible() {
        if (!paxos.isWriteable() || draining || !begun || delay()) {
            return;
        }
        StoreTransaction value = unversionedChanges;
        unversionedChanges = new StoreTransaction();
        for (PaxosService service : services) {
            if (service.isDirty()) {
                service.encodeInto(value);
            }
        }
        if (!value.isEmpty()) {
            inFlight.addAll(waitingForCommit);
            waitingForCommit = new ArrayList<>();
            paxos.propose(value);
        }
    }

    @Override
    public void committed(long version) {
        committedNanos = reactor.clock().nanoTime();
        publishChanges();
        afterCommit.run();
        List<Runnable> tasks = inFlight;
        inFlight = new ArrayList<>();
        tasks.forEach(Runnable::run);
    }

    @Override
    public void writeable() {
        if (!leading) {
            return;
        }
        if (!begun) {
            begun = true;
            // In a new cluster, create the first version of each service.
            services.stream().filter(PaxosService::isNew).forEach(PaxosService::createInitial);
        }
        draining = true;
        try {
            while (!waitingForWriteable.isEmpty() && !isFull()) {
                waitingForWriteable.remove().run();
            }
        } finally {
            draining = false;
        }
        proposeIfPossible();
    }

    /** Reads all services from the store, when the monitor starts. */
    public void load() {
        services.forEach(PaxosService::refresh);
    }

    /** Reads all services again, and sends their subscribers what has changed, also through a copy of another store. */
    public void publishChanges() {
        services.stream().filter(PaxosService::refresh).toList().forEach(PaxosService::afterCommit);
    }
}

package io.spirula.common.msgr;

import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Throttles the connections, memory and reactor time of one cephx entity in a messenger. Frames wait here before memory
 * is allocated for them, and running requests wait before their next step.
 *
 * <p>While several entities are active, an entity is paused in two cases. When it has used up its time slice, it pauses
 * so that the reactor can read the other sockets. After an expensive request, it pauses in proportion to the request's
 * work, to relieve the disks and the replicas. Work is measured in bytes instead of time, so that a garbage collection
 * during a request is not charged to the entity.
 */
final class EntityThrottle {
    /**
     * The work, in bytes, that a request may cause without a throttling pause: an object of 4 MiB with its metadata.
     */
    static final long ORDINARY_BYTES = 5 << 20;

    private static final long PAUSE_NANOS_PER_BYTE = 5;
    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(4);
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /**
     * The number of connections per cephx entity that get large send buffers. Further connections get small ones,
     * because the memory limit for unread replies does not cover send buffers.
     */
    private static final int BUFFERED_LINKS = 16;

    final MessengerMemoryUsage usage = new MessengerMemoryUsage();
    final EntityThrottleRegistry all;
    private final EntityName name;
    private final Set<ProtocolV2> links = new LinkedHashSet<>();
    private final LinkedHashMap<ProtocolV2, Long> waitingFrames = new LinkedHashMap<>();
    private final Set<EntityRequestCharge> waitingRequests = new LinkedHashSet<>();

    /** The requests that have allocated memory, the oldest first. */
    private final LinkedHashSet<EntityRequestCharge> allocating = new LinkedHashSet<>();

    /** The number of the entity's open sessions. A lossless session is still charged while it has no TCP connection. */
    int sessions;

    private boolean paused;
    private long pausedUntilNanos;
    private long sliceUsedNanos;
    private long timedUntilNanos;

    EntityThrottle(EntityThrottleRegistry all, EntityName name) {
        this.all = all;
        this.name = name;
        timedUntilNanos = all.nanoTime();
    }

    /** Registers a connection of this entity. Returns false if the entity has reached its connection limit. */
    boolean join(ProtocolV2 link) {
        if (links.size() >= BUFFERED_LINKS) {
            link.link().shrinkSendBuffer();
        }
        return links.size() < all.options.connectionsPerKeyMax() && links.add(link);
    }

    void leave(ProtocolV2 link) {
        links.remove(link);
        waitingFrames.remove(link);
        all.changed();
    }

    boolean isIdle() {
        return sessions == 0
                && links.isEmpty()
                && !paused
                && usage.heldMessages == 0
                && usage.unreadBytes == 0
                && usage.keptBytes == 0;
    }

    // ---- memory

    boolean isWithinGuarantee() {
        return usage.requestBytes() + usage.unreadBytes < all.guaranteed(all.options.heldBytesMax())
                && usage.heldMessages < all.guaranteed(all.options.heldMessagesMax());
    }

    boolean isWaiting(ProtocolV2 link) {
        return waitingFrames.containsKey(link);
    }

    /**
     * Reserves the memory for an incoming frame. If none is available, queues the link, returns false, and resumes the
     * link later.
     */
    boolean admit(ProtocolV2 link, long bytes) {
        if ((waitingFrames.isEmpty() || waitingFrames.firstEntry().getKey() == link) && fits(bytes)) {
            waitingFrames.remove(link);
            receiving(bytes);
            return true;
        }
        waitingFrames.put(link, bytes);
        all.await(this);
        return false;
    }

    private boolean fits(long bytes) {
        long used = usage.requestBytes();
        boolean hasCapacity = all.hasCapacity()
                && (bytes <= ORDINARY_BYTES || used == 0 || used + bytes <= all.options.heldBytesMax());
        return !paused && (hasCapacity || isWithinGuarantee() && bytes <= largestFrameBytes());
    }

    /**
     * Returns the size in bytes of the largest incoming frame that this cephx entity may send when the messenger's
     * shared memory limit is reached. This is the entity's guaranteed share of the limit, but at least
     * {@link #ORDINARY_BYTES}. An entity without requests in flight may also use the free memory.
     */
    private long largestFrameBytes() {
        long guaranteed = Math.max(ORDINARY_BYTES, all.guaranteed(all.options.heldBytesMax()));
        return usage.requestBytes() > 0 ? guaranteed : Math.max(guaranteed, all.freeBytes() - all.total.receivingBytes);
    }

    void receiving(long bytes) {
        usage.receivingBytes += bytes;
        all.total.receivingBytes += bytes;
        all.changed();
    }

    /** Charges a request in flight with its size in bytes. A negative size releases the request. */
    void held(int bytes) {
        usage.heldBytes += bytes;
        all.total.heldBytes += bytes;
        usage.heldMessages += Integer.signum(bytes);
        all.total.heldMessages += Integer.signum(bytes);
        all.changed();
    }

    void unread(long bytes) {
        usage.unreadBytes += bytes;
        all.total.unreadBytes += bytes;
        all.changed();
    }

    void kept(long bytes) {
        usage.keptBytes += bytes;
        all.total.keptBytes += bytes;
    }

    boolean mayKeep(long bytes) {
        long limit = all.options.unreadBytesMax() / 4;
        return all.total.keptBytes + bytes <= limit || usage.keptBytes + bytes <= all.guaranteed(limit);
    }

    boolean hasTooManyReplies() {
        return all.freeBytes() <= 0 && usage.unreadBytes >= all.guaranteed(all.options.unreadBytesMax());
    }

    /**
     * Disconnects the entity's connection with the most bytes of unread replies. Returns false if no connection has
     * any.
     */
    boolean cutOffSlowestReader() {
        ProtocolV2 slowest = links.stream()
                .max(Comparator.comparingLong(ProtocolV2::unreadBytes))
                .orElse(null);
        if (slowest == null || slowest.unreadBytes() == 0) {
            return false;
        }
        slowest.fail(
                name + " has not read " + slowest.unreadBytes() + " bytes, and there is no memory for more replies",
                true);
        return true;
    }

    // ---- running requests

    /**
     * Returns whether a client's request may run its next step, given the entity's pauses and the memory limits. The
     * entity's oldest request may run even without free memory, so that it can finish and release its own.
     */
    boolean mayRun(EntityRequestCharge request) {
        long limit = all.options.unreadBytesMax() / 2;
        return !paused
                && !hasTooManyReplies()
                && (all.total.allocatedBytes < limit
                        || usage.allocatedBytes < all.guaranteed(limit)
                        || isOldestOfItsKind(request));
    }

    private boolean isOldestOfItsKind(EntityRequestCharge request) {
        for (EntityRequestCharge older : allocating) {
            if (older.isDependent() == request.isDependent()) {
                return older == request;
            }
        }
        return true;
    }

    void await(EntityRequestCharge request) {
        waitingRequests.add(request);
        all.await(this);
    }

    void allocated(EntityRequestCharge request, long bytes) {
        allocating.add(request);
        usage.allocatedBytes += bytes;
        all.total.allocatedBytes += bytes;
    }

    void released(EntityRequestCharge request, long bytes) {
        allocating.remove(request);
        waitingRequests.remove(request);
        usage.allocatedBytes -= bytes;
        all.total.allocatedBytes -= bytes;
        all.changed();
    }

    /** Resumes the entity's throttled requests and frames that may proceed now. */
    void wake() {
        if (!paused) {
            for (EntityRequestCharge request : List.copyOf(waitingRequests)) {
                if (request.isReady() && waitingRequests.remove(request)) {
                    request.resume();
                }
            }
        }
        while (!waitingFrames.isEmpty() && fits(waitingFrames.firstEntry().getValue())) {
            waitingFrames.firstEntry().getKey().resume();
        }
        if (!waitingFrames.isEmpty() || !waitingRequests.isEmpty()) {
            all.await(this);
        }
    }

    // ---- time

    /**
     * Charges the reactor time since {@code startNanos} to the entity, except for time that a nested call has charged.
     * Pauses the entity if its time slice is used up.
     */
    void ranSince(long startNanos) {
        if (!all.isContended()) {
            return;
        }
        long now = all.nanoTime();
        if (startNanos - timedUntilNanos > SLICE_NANOS) {
            sliceUsedNanos = 0;
        }
        sliceUsedNanos += Math.min(now - startNanos, now - timedUntilNanos);
        timedUntilNanos = now;
        if (sliceUsedNanos > SLICE_NANOS) {
            pause(1 + (sliceUsedNanos - SLICE_NANOS) / 4);
            sliceUsedNanos = 0;
        }
    }

    /**
     * Pauses this cephx entity after an expensive request, if other entities are active. The pause is proportional to
     * {@code bytes}, the request's work beyond {@link #ORDINARY_BYTES}.
     */
    void exceeded(long bytes) {
        if (bytes > 0 && all.isContended()) {
            pause(bytes * PAUSE_NANOS_PER_BYTE);
        }
    }

    private void pause(long nanos) {
        if (name.type() != EntityType.CLIENT) {
            return; // A daemon works for many clients.
        }
        long now = all.nanoTime();
        long left = Math.min(PAUSE_NANOS_MAX, nanos + (paused ? Math.max(0, pausedUntilNanos - now) : 0));
        pausedUntilNanos = now + left;
        if (!paused) {
            paused = true;
            all.reactor.schedule(Duration.ofNanos(left), this::endPause);
        }
    }

    private void endPause() {
        long left = pausedUntilNanos - all.nanoTime();
        if (left > 0) {
            all.reactor.schedule(Duration.ofNanos(left), this::endPause);
        } else {
            paused = false;
            all.changed();
        }
    }
}

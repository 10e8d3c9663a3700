package io.spirula.common.msgr;

import io.spirula.common.tenant.SharedBudget;
import io.spirula.common.tenant.TenantScheduler;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntSupplier;

/**
 * The connections of one cephx entity, and its accounts with the messenger's scheduler and budgets. Frames wait here
 * before memory is allocated for them, and running requests wait before their next step. Large requests have a price
 * beyond their CPU time, to relieve the disks and the replicas.
 */
final class MessengerTenant {
    /**
     * The work, in bytes, that a request may cause without a throttling pause: an object of 4 MiB with its metadata.
     */
    static final long ORDINARY_BYTES = 5 << 20;

    private static final long PAUSE_NANOS_PER_BYTE = 5;

    /**
     * The number of connections per cephx entity that get large send buffers. Further connections get small ones,
     * because the memory limit for unread replies does not cover send buffers.
     */
    private static final int BUFFERED_LINKS = 16;

    final SharedBudget.Account requestBytes;
    final SharedBudget.Account unreadBytes;
    final SharedBudget.Account keptBytes;
    private final SharedBudget.Account requests;
    private final SharedBudget.Account allocatedBytes;
    private final TenantScheduler.Tenant time;
    final MessengerTenants all;
    private final EntityName name;
    private final Set<ProtocolV2> links = new LinkedHashSet<>();
    private final LinkedHashMap<ProtocolV2, Long> waitingFrames = new LinkedHashMap<>();
    private final Set<EntityRequestCharge> waitingRequests = new LinkedHashSet<>();

    /** The requests that have allocated memory, the oldest first. */
    private final LinkedHashSet<EntityRequestCharge> allocating = new LinkedHashSet<>();

    /** The number of the entity's open sessions. A lossless session is still charged while it has no TCP connection. */
    int sessions;

    MessengerTenant(MessengerTenants all, EntityName name) {
        this.all = all;
        this.name = name;
        String tenant = name.toString();
        time = all.scheduler.newTenant(tenant, all::changed);
        requestBytes = all.requestBytes.newAccount(tenant);
        requests = all.requests.newAccount(tenant);
        allocatedBytes = all.allocatedBytes.newAccount(tenant);
        unreadBytes = all.unreadBytes.newAccount(tenant);
        keptBytes = all.keptBytes.newAccount(tenant);
    }

    /** Registers a connection of this entity. Returns false if the entity has reached its connection limit. */
    boolean join(ProtocolV2 link) {
        if (links.size() >= BUFFERED_LINKS) {
            link.link().shrinkSendBuffer();
        }
        if (links.size() >= all.options.connectionsPerKeyMax()) {
            all.ledger.record(name.toString(), "connections", ThrottleLedger.Effect.REFUSED);
            return false;
        }
        return links.add(link);
    }

    void leave(ProtocolV2 link) {
        links.remove(link);
        waitingFrames.remove(link);
        all.changed();
    }

    boolean isIdle() {
        return sessions == 0
                && links.isEmpty()
                && !time.isPaused()
                && requests.used() == 0
                && unreadBytes.used() == 0
                && keptBytes.used() == 0;
    }

    // ---- memory

    boolean isWithinGuarantee() {
        return requestBytes.used() + unreadBytes.used() < all.guaranteed(all.requestBytes)
                && requests.used() < all.guaranteed(all.requests);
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
        if (waitingFrames.put(link, bytes) == null && !time.isPaused() && !fits(bytes)) {
            (all.requests.free() > 0 ? requestBytes : requests).record(ThrottleLedger.Effect.QUEUED);
        }
        all.await(this);
        return false;
    }

    private boolean fits(long bytes) {
        long used = requestBytes.used();
        boolean hasCapacity = all.hasCapacity()
                && (bytes <= ORDINARY_BYTES || used == 0 || used + bytes <= all.options.heldBytesMax());
        return !time.isPaused() && (hasCapacity || isWithinGuarantee() && bytes <= largestFrameBytes());
    }

    /**
     * Returns the size in bytes of the largest incoming frame that this cephx entity may send when the messenger's
     * shared memory limit is reached. This is the entity's guaranteed share of the limit, but at least
     * {@link #ORDINARY_BYTES}. An entity without requests in flight may also use the free memory.
     */
    private long largestFrameBytes() {
        long guaranteed = Math.max(ORDINARY_BYTES, all.guaranteed(all.requestBytes));
        return requestBytes.used() > 0 ? guaranteed : Math.max(guaranteed, all.freeBytes() - all.receivingBytes);
    }

    void receiving(long bytes) {
        requestBytes.add(bytes);
        all.receivingBytes += bytes;
        all.changed();
    }

    /** Charges a request in flight with its size in bytes. A negative size releases the request. */
    void held(int bytes) {
        requestBytes.add(bytes);
        requests.add(Integer.signum(bytes));
        all.changed();
    }

    void unread(long bytes) {
        unreadBytes.add(bytes);
        all.changed();
    }

    boolean hasTooManyReplies() {
        return all.freeBytes() <= 0 && unreadBytes.used() >= all.guaranteed(all.unreadBytes);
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
        unreadBytes.record(ThrottleLedger.Effect.EVICTED);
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
        return !time.isPaused() && !hasTooManyReplies() && (allocatedBytes.fits(1) || isOldestOfItsKind(request));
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
        if (waitingRequests.add(request) && !time.isPaused()) {
            (allocatedBytes.fits(1) ? unreadBytes : allocatedBytes).record(ThrottleLedger.Effect.QUEUED);
        }
        all.await(this);
    }

    void allocated(EntityRequestCharge request, long bytes) {
        allocating.add(request);
        allocatedBytes.add(bytes);
    }

    void released(EntityRequestCharge request, long bytes) {
        allocating.remove(request);
        waitingRequests.remove(request);
        allocatedBytes.add(-bytes);
        all.changed();
    }

    /** Resumes the entity's throttled requests and frames that may proceed now. */
    void wake() {
        if (!time.isPaused()) {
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

    /** Runs the handler of a frame, and charges its CPU time. */
    void handle(Runnable handler) {
        time.compete();
        if (pays()) {
            time.measure(handler);
        } else {
            handler.run();
        }
    }

    /** Runs a step of a request, and charges its CPU time. */
    int timed(IntSupplier step) {
        if (!pays()) {
            return step.getAsInt();
        }
        long start = time.beginWork();
        try {
            return step.getAsInt();
        } finally {
            time.endWork(start);
        }
    }

    /** Charges the bytes of a request's work beyond {@link #ORDINARY_BYTES}, if they are positive. */
    void exceeded(long bytes) {
        if (pays()) {
            time.charge(bytes * PAUSE_NANOS_PER_BYTE, "large requests");
        }
    }

    /** Returns false for a daemon, which works for many clients. */
    private boolean pays() {
        return name.type() == EntityType.CLIENT;
    }
}

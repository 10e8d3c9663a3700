package io.spirula.common.msgr;

import io.spirula.common.env.Reactor;
import io.spirula.common.types.EntityName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Divides a messenger's memory among the cephx entities that it serves. A single entity may use all memory up to the
 * limits of the {@link MessengerOptions}. Even when a limit is reached, each entity may still use a guaranteed share,
 * so that other entities cannot starve it. The shares add up to the limit, so the total use may reach twice the limit.
 */
final class EntityThrottleRegistry {
    /** The time for which an entity counts as active after its last message. */
    private static final long ACTIVE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int SHARES_MIN = 4;

    final MessengerMemoryUsage total = new MessengerMemoryUsage();
    final Reactor reactor;
    final MessengerOptions options;
    private final Map<EntityName, EntityThrottle> keys = new LinkedHashMap<>();
    private final Set<EntityThrottle> waiting = new LinkedHashSet<>();
    private boolean wakeScheduled;
    private @Nullable EntityThrottle lastActive;
    private long lastActiveNanos;
    private long contendedUntilNanos;

    EntityThrottleRegistry(Reactor reactor, MessengerOptions options) {
        this.reactor = reactor;
        this.options = options;
        contendedUntilNanos = nanoTime();
    }

    long nanoTime() {
        return reactor.clock().nanoTime();
    }

    EntityThrottle of(EntityName name) {
        if (!keys.containsKey(name)) {
            keys.values().removeIf(EntityThrottle::isIdle);
        }
        return keys.computeIfAbsent(name, absent -> new EntityThrottle(this, name));
    }

    /**
     * Returns the part of a memory limit that each cephx entity may always use, however much the other entities use.
     */
    long guaranteed(long limit) {
        return Math.max(1, limit / Math.max(SHARES_MIN, keys.size()));
    }

    boolean hasCapacity() {
        return total.requestBytes() < options.heldBytesMax()
                && total.heldMessages < options.heldMessagesMax()
                && freeBytes() > 0;
    }

    /** Returns how many more bytes the held requests and unread replies of all clients may use. */
    long freeBytes() {
        return options.heldBytesMax() + options.unreadBytesMax() - total.heldBytes - total.unreadBytes;
    }

    void active(EntityThrottle key, long nowNanos) {
        if (lastActive != null && lastActive != key) {
            contendedUntilNanos = lastActiveNanos + ACTIVE_NANOS;
        }
        lastActive = key;
        lastActiveNanos = nowNanos;
    }

    /** Returns whether more than one entity was active at the time of the last message. */
    boolean isContended() {
        return contendedUntilNanos - lastActiveNanos > 0;
    }

    void await(EntityThrottle key) {
        waiting.add(key);
    }

    /** Schedules a task that wakes the throttled entities, after the memory use has changed or a pause has ended. */
    void changed() {
        if (!wakeScheduled && (!waiting.isEmpty() || freeBytes() <= 0)) {
            wakeScheduled = true;
            reactor.execute(this::wake);
        }
    }

    private void wake() {
        cutOffSlowReaders();
        wakeScheduled = false;
        List<EntityThrottle> woken = new ArrayList<>(waiting);
        waiting.clear();
        woken.sort(Comparator.comparingLong(key -> key.usage.requestBytes()));
        woken.forEach(EntityThrottle::wake);
    }

    /**
     * Frees memory by disconnecting sessions of the entity with the most bytes of unread replies. Their clients resend
     * their requests.
     */
    private void cutOffSlowReaders() {
        while (freeBytes() <= 0 && total.unreadBytes > 0) {
            EntityThrottle slowest =
                    Collections.max(keys.values(), Comparator.comparingLong(key -> key.usage.unreadBytes));
            if (!slowest.hasTooManyReplies() || !slowest.cutOffSlowestReader()) {
                return;
            }
        }
    }
}

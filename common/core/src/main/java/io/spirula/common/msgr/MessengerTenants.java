package io.spirula.common.msgr;

import io.spirula.common.env.Reactor;
import io.spirula.common.tenant.EvictingLimit;
import io.spirula.common.tenant.SharedBudget;
import io.spirula.common.tenant.TenantScheduler;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.common.types.EntityName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The prices and budgets of a messenger for the cephx entities that it serves. A single entity may use all memory up to
 * the limits of the {@link MessengerOptions}. Even when a limit is reached, each entity may still use a guaranteed
 * share, so that other entities cannot starve it. The shares add up to the limit, so the total use may reach twice the
 * limit.
 */
final class MessengerTenants {
    private static final TenantScheduler.Slices SLICES = new TenantScheduler.Slices(
            Duration.ofMillis(1), TenantScheduler.ENDLESS, Duration.ZERO, Duration.ofSeconds(5));
    private static final TenantScheduler.Prices PRICES =
            new TenantScheduler.Prices(Duration.ofMillis(1), 0.25, Duration.ZERO, Duration.ofSeconds(4));
    private static final long HANDSHAKE_BYTES_MAX = 16 << 20;

    final Reactor reactor;
    final MessengerOptions options;
    final ThrottleLedger ledger;
    final TenantScheduler scheduler;

    /** The bytes of the accepted connections that are still in the handshake, by IP address. */
    final EvictingLimit<ProtocolV2> handshakes;

    /** The bytes of the frames that are arriving, and of the requests that are {@linkplain Connection#hold held}. */
    final SharedBudget requestBytes;

    /** The number of the held requests. */
    final SharedBudget requests;

    /** The bytes that running requests have {@linkplain RequestCostAccount#allocate allocated}. */
    final SharedBudget allocatedBytes;

    /** The bytes of the replies that clients have not read yet. */
    final SharedBudget unreadBytes;

    /** The bytes of long-lived state that is {@linkplain Connection#keep kept} for clients. */
    final SharedBudget keptBytes;

    /** The part of {@link #requestBytes} that is reserved for arriving frames. */
    long receivingBytes;

    private final Map<EntityName, MessengerTenant> keys = new LinkedHashMap<>();
    private final Set<MessengerTenant> waiting = new LinkedHashSet<>();
    private boolean wakeScheduled;

    MessengerTenants(Reactor reactor, MessengerOptions options, ThrottleLedger ledger) {
        this.reactor = reactor;
        this.options = options;
        this.ledger = ledger;
        scheduler = new TenantScheduler(reactor, ledger, SLICES, PRICES, () -> false);
        handshakes = new EvictingLimit<>("handshakes", HANDSHAKE_BYTES_MAX, 64 << 10, link -> true, ledger);
        SharedBudget.Rule rule = SharedBudget.Rule.guaranteed(keys::size);
        requestBytes = new SharedBudget("request memory", options.heldBytesMax(), rule, ledger);
        requests = new SharedBudget("requests in flight", options.heldMessagesMax(), rule, ledger);
        allocatedBytes = new SharedBudget("request memory", options.unreadBytesMax() / 2, rule, ledger);
        unreadBytes = new SharedBudget("unread replies", options.unreadBytesMax(), rule, ledger);
        keptBytes = new SharedBudget("watches", options.unreadBytesMax() / 4, rule, ledger);
    }

    MessengerTenant of(EntityName name) {
        if (!keys.containsKey(name)) {
            keys.values().removeIf(MessengerTenant::isIdle);
        }
        return keys.computeIfAbsent(name, absent -> new MessengerTenant(this, name));
    }

    /**
     * Returns the part of a memory limit that each cephx entity may always use, however much the other entities use.
     */
    long guaranteed(SharedBudget budget) {
        return budget.guaranteedShare(keys.size());
    }

    boolean hasCapacity() {
        return requestBytes.free() > 0 && requests.free() > 0 && freeBytes() > 0;
    }

    /** Returns how many more bytes the held requests and unread replies of all clients may use. */
    long freeBytes() {
        return requestBytes.free() + receivingBytes + unreadBytes.free();
    }

    void await(MessengerTenant key) {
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
        List<MessengerTenant> woken = new ArrayList<>(waiting);
        waiting.clear();
        woken.sort(Comparator.comparingLong(key -> key.requestBytes.used()));
        woken.forEach(MessengerTenant::wake);
    }

    /**
     * Frees memory by disconnecting sessions of the entity with the most bytes of unread replies. Their clients resend
     * their requests.
     */
    private void cutOffSlowReaders() {
        while (freeBytes() <= 0 && unreadBytes.used() > 0) {
            MessengerTenant slowest =
                    Collections.max(keys.values(), Comparator.comparingLong(key -> key.unreadBytes.used()));
            if (!slowest.hasTooManyReplies() || !slowest.cutOffSlowestReader()) {
                return;
            }
        }
    }
}

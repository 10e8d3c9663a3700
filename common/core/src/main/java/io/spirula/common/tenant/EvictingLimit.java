package io.spirula.common.tenant;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.Predicate;

/**
 * Limits a resource for which nobody can wait, such as connections or their memory before authentication. One tenant
 * may use all of it until others want some. Above the limit, the tenant that uses the most loses a holder: its oldest
 * dispensable one, or else its newest. Thread-safe.
 *
 * @param <H> the type of the holders, usually connections
 */
public final class EvictingLimit<H> {
    /** The number of holders that an eviction looks at, because other threads wait meanwhile. */
    private static final int SEARCHED_MAX = 512;

    private final String resource;
    private final long limit;
    private final long modestShare;
    private final Predicate<H> isDispensable;
    private final ThrottleLedger ledger;
    private final Map<String, Share<H>> byTenant = new LinkedHashMap<>();
    private final Map<H, Share<H>> byHolder = new HashMap<>();
    private long total;

    private static final class Share<H> {
        final String tenant;

        /** The amount of each holder, the oldest first. */
        final SequencedMap<H, Long> holders = new LinkedHashMap<>();

        long used;

        Share(String tenant) {
            this.tenant = tenant;
        }
    }

    /**
     * Creates a limit for all tenants together.
     *
     * @param resource the limit's name for the operator
     * @param modestShare the amount that an ordinary client needs. Shares up to it count as equal, so that a crowd of
     *     small tenants cannot make that client the largest one
     * @param isDispensable tests whether the eviction of a holder would waste no work; must not block
     */
    public EvictingLimit(
            String resource, long limit, long modestShare, Predicate<H> isDispensable, ThrottleLedger ledger) {
        this.resource = resource;
        this.limit = limit;
        this.modestShare = modestShare;
        this.isDispensable = isDispensable;
        this.ledger = ledger;
    }

    /**
     * Sets the amount of a holder, which keeps its tenant and its age if it is known.
     *
     * @return the holders that no longer count and that the caller must close, possibly including this one
     */
    public synchronized List<H> hold(H holder, String tenant, long amount) {
        Share<H> own = put(holder, tenant, amount);
        List<H> evicted = new ArrayList<>();
        while (total > limit) {
            H victim = chooseVictim(own);
            ledger.record(Objects.requireNonNull(byHolder.get(victim)).tenant, resource, ThrottleLedger.Effect.EVICTED);
            release(victim);
            evicted.add(victim);
        }
        return evicted;
    }

    private Share<H> put(H holder, String tenant, long amount) {
        Share<H> share = byHolder.computeIfAbsent(holder, added -> byTenant.computeIfAbsent(tenant, Share::new));
        long change = amount - Objects.requireNonNullElse(share.holders.put(holder, amount), 0L);
        share.used += change;
        total += change;
        return share;
    }

    /** Chooses another tenant's indispensable holder only if that makes the distribution fairer. */
    private H chooseVictim(Share<H> own) {
        Share<H> largest = Collections.max(byTenant.values(), Comparator.comparingLong(share -> share.used));
        return byTenant.values().stream()
                .filter(share -> share.used == largest.used || largest.used <= modestShare)
                .flatMap(share -> share.holders.keySet().stream())
                .limit(SEARCHED_MAX)
                .filter(isDispensable)
                .findFirst()
                .orElseGet(() -> (largest.used > own.used ? largest : own)
                        .holders
                        .lastEntry()
                        .getKey());
    }

    /** Counts a holder for another tenant from now on, unless it has been evicted or released. */
    public synchronized void assign(H holder, String tenant) {
        Share<H> share = byHolder.get(holder);
        if (share != null && !share.tenant.equals(tenant)) {
            put(holder, tenant, release(holder));
        }
    }

    /** Forgets a holder. Returns its amount, or 0 if it is unknown. */
    public synchronized long release(H holder) {
        Share<H> share = byHolder.remove(holder);
        if (share == null) {
            return 0;
        }
        long amount = Objects.requireNonNull(share.holders.remove(holder));
        share.used -= amount;
        total -= amount;
        if (share.holders.isEmpty()) {
            byTenant.remove(share.tenant);
        }
        return amount;
    }
}

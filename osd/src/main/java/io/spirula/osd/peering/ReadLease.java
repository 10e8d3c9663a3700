package io.spirula.osd.peering;

import io.spirula.common.env.Clock;
import io.spirula.common.pg.PgLease;
import java.time.Duration;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * A PG's read lease, which keeps clients from reading from a primary that has been replaced without noticing. The
 * primary may serve until a time that all replicas have acknowledged. A new primary waits until the old lease has
 * expired, unless every OSD that might still hold it has been queried or is known to be dead.
 *
 * <p>Times are nanoseconds of this OSD's monotonic clock. Messages carry durations instead, so network delay can only
 * make a new primary wait longer than needed. Source of the rules: Ceph's dev/osd_internals/stale_read,
 * PeeringState::renew_lease, proc_lease, recalc_readable_until, check_prior_readable_down_osds.
 *
 * <p>There are three differences from Ceph. A replica {@linkplain #share shares} the lease only while clients read from
 * it; otherwise a primary that stays the primary need not wait. Possible lease holders are all OSDs that took part
 * since the PG was last clean, not only since it was last active. Backfill targets must grant the lease too, because
 * the next primary trusts the shortest time that any OSD of the interval reports.
 */
final class ReadLease {
    /**
     * The value that an OSD reports if it does not know how long a former primary's read lease may last. It is so large
     * that any known value takes precedence.
     */
    private static final Duration UNKNOWN = Duration.ofDays(36_500);

    private final Clock clock;
    private final Supplier<Duration> interval;
    private final long origin;
    /** The time until which a primary of an earlier interval may serve. Ceph: prior_readable_until_ub. */
    private long priorUntil;
    /** The OSDs that may still serve as a primary of an earlier interval. Ceph: prior_readable_down_osds. */
    private final TreeSet<Integer> priorServing = new TreeSet<>();
    /** On a replica: the time until which the primary may serve. Ceph: readable_until_ub. */
    private long primaryUntil;
    /**
     * On the primary: the lease expiry last requested from the replicas, and the expiry that each has acknowledged.
     * Ceph: readable_until_ub_sent, acting_readable_until_ub.
     */
    private long sentUntil;

    private long servingUntil;

    /** On the primary: the time until which replicas may serve reads. */
    private long sharedUntil;

    private boolean activated;
    /**
     * The interval of the peer from which this OSD last learned how long a former primary's read lease may last.
     * Reports from earlier intervals are ignored.
     */
    private int heardOf;

    private final TreeMap<Integer, Long> agreedUntil = new TreeMap<>();

    ReadLease(Clock clock, Supplier<Duration> interval) {
        this.clock = clock;
        this.interval = interval;
        origin = clock.nanoTime();
    }

    private long now() {
        return clock.nanoTime() - origin;
    }

    /**
     * Assumes that a former primary holds a full-length lease, because this OSD has restarted and forgotten the leases
     * that it granted.
     */
    void restarted() {
        priorUntil = interval.get().toNanos();
    }

    /**
     * Marks the expiry of a former primary's read lease as unknown. Called when this OSD learns of an active primary to
     * which it granted no lease.
     */
    void forget() {
        learn(UNKNOWN);
    }

    /** Assumes that a former primary holds a lease of full length from now on. */
    void assumeFull() {
        priorUntil = Math.max(priorUntil, now() + interval.get().toNanos());
    }

    /** Inherits the bound on a former primary's lease from the parent of a PG split, or from a merge source. */
    void inherit(ReadLease other) {
        Duration prior = other.prior();
        if (prior.compareTo(prior()) > 0) {
            learn(prior);
        }
        priorServing.addAll(other.priorServing);
    }

    /**
     * Ends the read lease of the current interval. A lease that this OSD has granted now counts as a former primary's.
     */
    void reset() {
        priorUntil = Math.max(priorUntil, Math.max(primaryUntil, sharedUntil));
        sharedUntil = 0;
        primaryUntil = 0;
        sentUntil = 0;
        servingUntil = 0;
        activated = false;
        agreedUntil.clear();
    }

    /** Returns the remaining time for which a primary of an earlier interval may serve. */
    Duration prior() {
        return Duration.ofNanos(Math.max(0, priorUntil - now()));
    }

    /**
     * Merges a peer's report of how long a former primary's read lease may still last. A report from a later interval
     * replaces the local value, because that peer knows of more recent primaries. Within the same interval, the shorter
     * time applies.
     *
     * @param theirs the last interval in which the peer knows of an activation
     * @param mine the same for this OSD
     */
    void mergePeerBound(Duration bound, int theirs, int mine) {
        int known = Math.max(mine, heardOf);
        if (theirs > known || theirs == known && bound.compareTo(prior()) < 0) {
            heardOf = theirs;
            learn(bound);
        }
    }

    private void learn(Duration prior) {
        priorUntil = prior.isZero() ? 0 : now() + prior.toNanos();
    }

    /**
     * Handles a new OSD map. Stops waiting for a former primary's read lease, and returns true, if every OSD that might
     * hold the lease is now dead or up again. The wait never ends during peering, because an OSD that is up and has not
     * answered yet may still be serving.
     */
    boolean mapped(PgOsdMapView map) {
        priorServing.removeIf(osd -> map.isUp(osd) || map.isDead(osd));
        if (activated && priorServing.isEmpty() && isWaiting()) {
            priorUntil = 0;
            return true;
        }
        return false;
    }

    /** Returns whether a former primary may still be serving. Ceph: PG_STATE_WAIT. */
    boolean isWaiting() {
        return priorUntil > now();
    }

    /**
     * Starts the read lease of a primary that activates the PG.
     *
     * @param notHeard the OSDs of past intervals that are down and could not be queried
     * @param replicas the OSDs that must acknowledge the lease
     */
    void activate(SortedSet<Integer> notHeard, PgOsdMapView map, Iterable<Integer> replicas) {
        activated = true;
        if (prior().compareTo(UNKNOWN.dividedBy(2)) > 0) { // A known lease may be longer than this OSD's own.
            learn(interval.get());
        }
        priorServing.addAll(notHeard);
        mapped(map);
        agreedUntil.clear();
        replicas.forEach(replica -> agreedUntil.put(replica, 0L));
        renew();
    }

    /**
     * On the primary: returns whether the read lease has expired, because some replica has not acknowledged its
     * renewal. Ceph: PG_STATE_LAGGY.
     */
    boolean isLaggy() {
        return servingUntil <= now();
    }

    private void agreement() {
        servingUntil = sentUntil;
        agreedUntil.values().forEach(until -> servingUntil = Math.min(servingUntil, until));
    }

    /** On the primary: extends the read lease, and returns it for sending to the replicas. */
    PgLease renew() {
        sentUntil = now() + interval.get().toNanos();
        agreement();
        return new PgLease(Duration.ofNanos(sentUntil), Duration.ofNanos(sentUntil), interval.get());
    }

    /**
     * On the primary: returns the rest of its lease, for a replica that serves reads. In the next interval, this OSD
     * then waits for that replica as for a former primary.
     */
    Duration share() {
        sharedUntil = servingUntil;
        return Duration.ofNanos(Math.max(0, servingUntil - now()));
    }

    /** On the primary: records that a replica has acknowledged the read lease up to {@code until}. */
    void acknowledged(int replica, Duration until) {
        agreedUntil.computeIfPresent(replica, (r, before) -> Math.max(before, until.toNanos()));
        agreement();
    }

    /**
     * On a replica: grants the primary's read lease, counted from now. Network delay only makes it longer than needed.
     */
    void grant(PgLease lease) {
        primaryUntil = Math.max(primaryUntil, now() + lease.interval().toNanos());
    }
}

package io.spirula.mon.paxos;

import static io.spirula.common.config.MonConf.MON_ACCEPT_TIMEOUT_FACTOR;
import static io.spirula.common.config.MonConf.MON_LEASE;
import static io.spirula.common.config.MonConf.MON_LEASE_ACK_TIMEOUT_FACTOR;

import io.spirula.common.config.Config;
import java.time.Duration;

/**
 * The lease duration and the timeouts of Paxos.
 *
 * @param lease the time for which a lease allows a monitor to answer reads. Ceph: mon_lease
 * @param leaseTimeout the time after which a peon without a new lease, or a leader without an acknowledgement, leaves
 *     the quorum. Ceph: mon_lease_ack_timeout_factor times the lease
 * @param acceptTimeout the time for which a leader waits for its peons' replies. Ceph: mon_accept_timeout_factor times
 *     the lease
 */
public record PaxosSettings(Duration lease, Duration leaseTimeout, Duration acceptTimeout) {
    /**
     * The number of times that the leader renews a lease within one lease duration. A lease counts from earlier
     * messages (see {@link PeonLeaseTracker}), so up to two renewal intervals have already passed when a peon receives
     * it. The rest must last until the next renewal. Ceph counts a lease from the leader's wall clock, and renews it
     * after 0.6 of its duration (mon_lease_renew_interval_factor).
     */
    private static final int RENEWALS = 5;

    public static PaxosSettings of(Config config) {
        Duration lease = config.get(MON_LEASE);
        return new PaxosSettings(
                lease,
                times(lease, config.get(MON_LEASE_ACK_TIMEOUT_FACTOR)),
                times(lease, config.get(MON_ACCEPT_TIMEOUT_FACTOR)));
    }

    private static Duration times(Duration span, double factor) {
        return Duration.ofNanos((long) (span.toNanos() * factor));
    }

    Duration renewal() {
        return lease.dividedBy(RENEWALS);
    }
}

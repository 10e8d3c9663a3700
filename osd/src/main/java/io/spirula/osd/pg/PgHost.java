package io.spirula.osd.pg;

import io.spirula.osd.client.ClientHost;
import io.spirula.osd.cls.ObjectClasses;
import io.spirula.osd.op.OtherObjects;
import io.spirula.osd.peering.Effects;
import io.spirula.osd.pglog.PgLog;
import io.spirula.osd.recovery.RecoveryResources;
import io.spirula.osd.scrub.OsdScrubs;
import io.spirula.osd.snaptrim.OsdSnapTrims;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** The services of an OSD that a placement group as a whole uses. */
public interface PgHost extends ClientHost {
    /** Returns the limits of the groups' logs, which may change. */
    Supplier<PgLog.Limits> logLimits();

    /** Returns the pause between two steps of removing a group's objects. */
    default Duration removalPause() {
        return Duration.ZERO;
    }

    ObjectClasses classes();

    RandomGenerator random();

    /** Returns the objects from which clients' operations copy. */
    default OtherObjects otherObjects() {
        return OtherObjects.NONE;
    }

    /**
     * Returns how long a primary may serve without hearing from its replicas. Ceph: pg_pool_t::get_readable_interval.
     */
    Duration readLease(long pool);

    /** Returns this OSD's reservations for scrubs. */
    OsdScrubs scrubs();

    /** Returns this OSD's reservations for the removal of snapshots. */
    OsdSnapTrims snapTrims();

    /** Returns the resources that this OSD's groups share in recovery. */
    RecoveryResources recovery();

    /** Notes that the group's state or statistics should be reported soon. */
    void stateChanged(PlacementGroup pg);

    /** Sends a group's request to the monitors. */
    void ask(PlacementGroup pg, Effects.MonitorRequest request);

    /** Notes that the group has new members, and that its request for an acting set is settled. */
    void actingSettled(PlacementGroup pg);

    /** Returns a new number for a notification. */
    long nextNotifyId();
}

package io.spirula.osd.pg;

import io.spirula.common.store.CacheCounters;
import io.spirula.osd.client.OsdServicesForClientOps;
import io.spirula.osd.cls.ObjectClassRegistry;
import io.spirula.osd.op.CopySourceReader;
import io.spirula.osd.peering.PeeringEffects;
import io.spirula.osd.pglog.PgLog;
import io.spirula.osd.recovery.RecoveryResources;
import io.spirula.osd.scrub.OsdScrubResources;
import io.spirula.osd.snaptrim.SnapTrimReserver;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The services that an OSD offers to each {@link PlacementGroup}: settings, shared reservations, and requests to the
 * monitors.
 */
public interface OsdServicesForPg extends OsdServicesForClientOps {
    /** Returns a supplier of the current length limits of a PG log. */
    Supplier<PgLog.Limits> logLimits();

    /** Returns the pause between two steps of removing a PG's objects. */
    default Duration removalPause() {
        return Duration.ZERO;
    }

    /** Returns the memory in bytes for the messages of other daemons that wait for an OSD map. */
    long waitingBytesMax();

    ObjectClassRegistry classes();

    RandomGenerator random();

    /** Returns the reader for the source objects of copy-from operations. */
    default CopySourceReader otherObjects() {
        return CopySourceReader.NONE;
    }

    /**
     * Returns how long a primary may serve without hearing from its replicas. Ceph: pg_pool_t::get_readable_interval.
     */
    Duration readLease(long pool);

    /** Returns this OSD's reservations for scrubs. */
    OsdScrubResources scrubs();

    /** Returns this OSD's reservations for snap trimming. */
    SnapTrimReserver snapTrims();

    /** Returns the resources that this OSD's PGs share in recovery. */
    RecoveryResources recovery();

    /** Notes that the PG's state or statistics should be reported soon. */
    void stateChanged(PlacementGroup pg);

    /** Sends a PG's request to the monitors. */
    void ask(PlacementGroup pg, PeeringEffects.MonitorRequest request);

    /** Drops a PG's pending pg_temp request, because a new interval has begun. */
    void actingSettled(PlacementGroup pg);

    /** Returns a new id for a watch/notify notification. */
    long nextNotifyId();

    /** Returns the counters that the object context caches of all PGs share. */
    CacheCounters objectContextCounters();
}

package io.spirula.osd.pgcore;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.pg.LastPgStatsReport;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.op.ObjectStatSumDelta;
import io.spirula.osd.pglog.EncodedLogEntry;
import io.spirula.osd.pglog.PgFastInfo;
import io.spirula.osd.pglog.PgObjectStatSum;

/**
 * A PG's statistics of its objects and of clients' operations. The primary updates them with each operation, and the
 * replicas take them from the primary's writes. Numbers of unknown accuracy are marked as estimates until they are
 * counted again.
 */
public final class PgStatsTracker {
    private final PgMembership pg;
    private final PgStorage storage;
    private final PgListener listener;
    private PgObjectStatSum counters;

    private LastPgStatsReport report = LastPgStatsReport.of(PgStats.EMPTY);
    private Bytes encodedReport = PgFastInfo.encodeReport(PgStats.EMPTY);

    /** Creates the statistics from the PG's info. */
    PgStatsTracker(PgMembership pg, PgStorage storage, PgListener listener) {
        this.pg = pg;
        this.storage = storage;
        this.listener = listener;
        counters = PgObjectStatSum.of(pg.members().info().stats());
    }

    /** Reloads the counters from the PG info, when the PG is activated after peering. */
    public void activated() {
        counters = PgObjectStatSum.of(pg.members().info().stats());
    }

    /** Counts an operation that has read an object or is about to change it. */
    public void count(ObjectId object, ObjectStatSumDelta delta) {
        counters.add(delta);
        listener.changing(object, delta);
        if (delta.objects != 0) {
            listener.stateChanged();
        }
    }

    /** Marks the PG's statistics as estimates, because objects are about to change whose new size is unknown. */
    public void markEstimated() {
        counters.markEstimated();
    }

    /** Replaces the PG's estimated statistics with recounted ones, and persists them. */
    public void counted(ObjectStatSumDelta all) {
        counters.set(all);
        storage.submit(transaction -> pg.members().counted(now(), transaction));
        listener.stateChanged();
    }

    public PgStats now() {
        return counters.into(pg.members().info().stats());
    }

    /** Returns the part of the PG's info that a write changes. */
    public PgFastInfo fastInfo(long lastUserVersion) {
        return new PgFastInfo(lastUserVersion, counters, encodedReport());
    }

    private Bytes encodedReport() {
        PgStats stats = pg.members().info().stats();
        if (!report.isOf(stats)) {
            report = LastPgStatsReport.of(stats);
            encodedReport = PgFastInfo.encodeReport(stats);
        }
        return encodedReport;
    }

    /**
     * On a replica: adopts the statistics that come with a replicated write, and returns them.
     *
     * @throws MalformedInput if the write has none
     */
    public PgStats take(EncodedLogEntry write) {
        PgFastInfo info = write.info();
        if (info == null) {
            throw new MalformedInput("a write of " + pg.id() + " has no statistics");
        }
        counters = info.counters();
        return info.report().equals(encodedReport())
                ? now()
                : info.into(pg.members().info().stats());
    }
}

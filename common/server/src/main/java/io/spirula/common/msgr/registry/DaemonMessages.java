package io.spirula.common.msgr.registry;

import static io.spirula.common.msgr.MessageRegistry.sentBy;
import static io.spirula.common.types.EntityType.MGR;
import static io.spirula.common.types.EntityType.MON;
import static io.spirula.common.types.EntityType.OSD;

import io.spirula.common.message.osd.OsdAlive;
import io.spirula.common.message.osd.OsdBeacon;
import io.spirula.common.message.osd.OsdBoot;
import io.spirula.common.message.osd.OsdFailure;
import io.spirula.common.message.osd.OsdFull;
import io.spirula.common.message.osd.OsdMarkMeDead;
import io.spirula.common.message.osd.OsdMarkMeDown;
import io.spirula.common.message.osd.OsdPgCreated;
import io.spirula.common.message.osd.OsdPgReadyToMerge;
import io.spirula.common.message.osd.OsdPgTemp;
import io.spirula.common.message.osd.OsdPing;
import io.spirula.common.message.osd.OsdSpace;
import io.spirula.common.message.osd.PgStatsReport;
import io.spirula.common.message.pg.BackfillReserve;
import io.spirula.common.message.pg.OsdEcSubOpRead;
import io.spirula.common.message.pg.OsdEcSubOpReadReply;
import io.spirula.common.message.pg.OsdForceRecovery;
import io.spirula.common.message.pg.OsdPgBackfill;
import io.spirula.common.message.pg.OsdPgBackfillRemove;
import io.spirula.common.message.pg.OsdPgCreate2;
import io.spirula.common.message.pg.OsdPgInfo2;
import io.spirula.common.message.pg.OsdPgLease;
import io.spirula.common.message.pg.OsdPgLeaseAck;
import io.spirula.common.message.pg.OsdPgLog;
import io.spirula.common.message.pg.OsdPgNotify2;
import io.spirula.common.message.pg.OsdPgPull;
import io.spirula.common.message.pg.OsdPgPush;
import io.spirula.common.message.pg.OsdPgPushReply;
import io.spirula.common.message.pg.OsdPgQuery2;
import io.spirula.common.message.pg.OsdPgRemove;
import io.spirula.common.message.pg.OsdPgScan;
import io.spirula.common.message.pg.OsdPgTrim;
import io.spirula.common.message.pg.OsdRepOp;
import io.spirula.common.message.pg.OsdRepOpReply;
import io.spirula.common.message.pg.OsdRepScrub;
import io.spirula.common.message.pg.OsdRepScrubMap;
import io.spirula.common.message.pg.OsdReplicaLeaseReply;
import io.spirula.common.message.pg.OsdReplicaLeaseRequest;
import io.spirula.common.message.pg.OsdScrub2;
import io.spirula.common.message.pg.OsdScrubReserve;
import io.spirula.common.message.pg.RecoveryReserve;
import io.spirula.common.message.quorum.Forward;
import io.spirula.common.message.quorum.MonElection;
import io.spirula.common.message.quorum.MonGlobalId;
import io.spirula.common.message.quorum.MonHealthChecks;
import io.spirula.common.message.quorum.MonJoin;
import io.spirula.common.message.quorum.MonPaxos;
import io.spirula.common.message.quorum.MonPing;
import io.spirula.common.message.quorum.MonProbe;
import io.spirula.common.message.quorum.MonScrub;
import io.spirula.common.message.quorum.MonSync;
import io.spirula.common.message.quorum.Route;
import io.spirula.common.message.quorum.TimeCheck2;
import io.spirula.common.msgr.MessageRegistry;

/** The messages that only daemons exchange: those of the monitors' quorum, of PGs, and of OSDs about themselves. */
public final class DaemonMessages {
    /** All supported messages: the daemons' own and those of clients. */
    public static final MessageRegistry REGISTRY = MessageRegistry.CLIENTS.with(
            sentBy(Forward.TYPE, MON),
            sentBy(Route.TYPE, MON),
            sentBy(MonElection.TYPE, MON),
            sentBy(MonPaxos.TYPE, MON),
            sentBy(MonProbe.TYPE, MON),
            sentBy(MonSync.TYPE, MON),
            sentBy(MonScrub.TYPE, MON),
            sentBy(MonJoin.TYPE, MON),
            sentBy(MonPing.TYPE, MON),
            sentBy(MonGlobalId.TYPE, MON),
            sentBy(OsdPing.TYPE, OSD),
            sentBy(OsdBoot.TYPE, OSD),
            sentBy(OsdFailure.TYPE, OSD),
            sentBy(OsdAlive.TYPE, OSD),
            sentBy(OsdMarkMeDown.TYPE, MON, OSD),
            sentBy(OsdFull.TYPE, OSD),
            sentBy(OsdSpace.TYPE, OSD),
            sentBy(OsdPgTemp.TYPE, OSD),
            sentBy(OsdBeacon.TYPE, OSD),
            sentBy(OsdPgLog.TYPE, OSD),
            sentBy(OsdPgRemove.TYPE, OSD),
            sentBy(OsdPgTrim.TYPE, OSD),
            sentBy(PgStatsReport.TYPE, OSD),
            sentBy(OsdScrubReserve.TYPE, OSD),
            sentBy(OsdRepScrub.TYPE, OSD),
            sentBy(OsdPgScan.TYPE, OSD),
            sentBy(OsdPgBackfill.TYPE, OSD),
            sentBy(OsdPgBackfillRemove.TYPE, OSD),
            sentBy(BackfillReserve.TYPE, OSD),
            sentBy(OsdPgPush.TYPE, OSD),
            sentBy(OsdEcSubOpRead.TYPE, OSD),
            sentBy(OsdEcSubOpReadReply.TYPE, OSD),
            sentBy(OsdPgPull.TYPE, OSD),
            sentBy(OsdPgPushReply.TYPE, OSD),
            sentBy(OsdRepOp.TYPE, OSD),
            sentBy(OsdRepOpReply.TYPE, OSD),
            sentBy(OsdReplicaLeaseRequest.TYPE, OSD),
            sentBy(OsdReplicaLeaseReply.TYPE, OSD),
            sentBy(OsdPgCreated.TYPE, OSD),
            sentBy(OsdRepScrubMap.TYPE, OSD),
            sentBy(OsdPgCreate2.TYPE, MON),
            sentBy(OsdScrub2.TYPE, MON, MGR),
            sentBy(OsdPgReadyToMerge.TYPE, OSD),
            sentBy(OsdMarkMeDead.TYPE, OSD),
            sentBy(OsdPgNotify2.TYPE, OSD),
            sentBy(OsdPgQuery2.TYPE, OSD),
            sentBy(OsdPgInfo2.TYPE, OSD),
            sentBy(OsdPgLease.TYPE, OSD),
            sentBy(OsdPgLeaseAck.TYPE, OSD),
            sentBy(RecoveryReserve.TYPE, OSD),
            sentBy(OsdForceRecovery.TYPE, MON, MGR),
            sentBy(MonHealthChecks.TYPE, MON),
            sentBy(TimeCheck2.TYPE, MON));

    private DaemonMessages() {}
}

package io.spirula.common.msgr;

import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.message.Command;
import io.spirula.common.message.CommandReply;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.message.Ping;
import io.spirula.common.message.cephfs.ClientCapRelease;
import io.spirula.common.message.cephfs.ClientCaps;
import io.spirula.common.message.cephfs.ClientLease;
import io.spirula.common.message.cephfs.ClientMetrics;
import io.spirula.common.message.cephfs.ClientQuota;
import io.spirula.common.message.cephfs.ClientReclaim;
import io.spirula.common.message.cephfs.ClientReclaimReply;
import io.spirula.common.message.cephfs.ClientReconnect;
import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.ClientRequest;
import io.spirula.common.message.cephfs.ClientRequestForward;
import io.spirula.common.message.cephfs.ClientSession;
import io.spirula.common.message.cephfs.ClientSnap;
import io.spirula.common.message.cephfs.RankMessage;
import io.spirula.common.message.mgr.MgrBeacon;
import io.spirula.common.message.mgr.MgrClose;
import io.spirula.common.message.mgr.MgrCommand;
import io.spirula.common.message.mgr.MgrCommandReply;
import io.spirula.common.message.mgr.MgrConfigure;
import io.spirula.common.message.mgr.MgrDigest;
import io.spirula.common.message.mgr.MgrOpen;
import io.spirula.common.message.mgr.MgrReport;
import io.spirula.common.message.mgr.MonMgrReport;
import io.spirula.common.message.mon.Auth;
import io.spirula.common.message.mon.AuthReply;
import io.spirula.common.message.mon.ConfigMessage;
import io.spirula.common.message.mon.FsMapMessage;
import io.spirula.common.message.mon.FsMapUserMessage;
import io.spirula.common.message.mon.GetConfig;
import io.spirula.common.message.mon.GetPoolStats;
import io.spirula.common.message.mon.GetPoolStatsReply;
import io.spirula.common.message.mon.KvData;
import io.spirula.common.message.mon.LogAck;
import io.spirula.common.message.mon.LogMessage;
import io.spirula.common.message.mon.MdsBeacon;
import io.spirula.common.message.mon.MdsLoadTargets;
import io.spirula.common.message.mon.MdsMapMessage;
import io.spirula.common.message.mon.MgrMapMessage;
import io.spirula.common.message.mon.MonCommand;
import io.spirula.common.message.mon.MonCommandAck;
import io.spirula.common.message.mon.MonGetMap;
import io.spirula.common.message.mon.MonGetOsdMap;
import io.spirula.common.message.mon.MonGetPurgedSnaps;
import io.spirula.common.message.mon.MonGetPurgedSnapsReply;
import io.spirula.common.message.mon.MonGetVersion;
import io.spirula.common.message.mon.MonGetVersionReply;
import io.spirula.common.message.mon.MonMapMessage;
import io.spirula.common.message.mon.MonSubscribe;
import io.spirula.common.message.mon.MonSubscribeAck;
import io.spirula.common.message.mon.OsdMapMessage;
import io.spirula.common.message.mon.PoolOp;
import io.spirula.common.message.mon.PoolOpReply;
import io.spirula.common.message.mon.RemoveSnaps;
import io.spirula.common.message.mon.ServiceMapMessage;
import io.spirula.common.message.mon.Statfs;
import io.spirula.common.message.mon.StatfsReply;
import io.spirula.common.message.op.OsdBackoff;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.message.op.WatchNotify;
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
import io.spirula.common.message.osd.PgStatsAck;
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
import io.spirula.common.message.pg.OsdPgUpdateLogMissing;
import io.spirula.common.message.pg.OsdPgUpdateLogMissingReply;
import io.spirula.common.message.pg.OsdRepOp;
import io.spirula.common.message.pg.OsdRepOpReply;
import io.spirula.common.message.pg.OsdRepScrub;
import io.spirula.common.message.pg.OsdRepScrubMap;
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
import io.spirula.common.message.quorum.MonSync;
import io.spirula.common.message.quorum.Route;
import io.spirula.common.message.quorum.TimeCheck2;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The registry of all supported message types. */
public final class MessageRegistry {
    private static final List<MessageType<?>> ALL = List.of(
            Ping.TYPE,
            MonMapMessage.TYPE,
            MonGetMap.TYPE,
            MonGetOsdMap.TYPE,
            Statfs.TYPE,
            StatfsReply.TYPE,
            MonSubscribe.TYPE,
            MonSubscribeAck.TYPE,
            Auth.TYPE,
            AuthReply.TYPE,
            MonGetVersion.TYPE,
            MonGetVersionReply.TYPE,
            MdsMapMessage.TYPE,
            OsdMapMessage.TYPE,
            OsdOp.TYPE,
            OsdOpReply.TYPE,
            WatchNotify.TYPE,
            FsMapMessage.TYPE,
            FsMapUserMessage.TYPE,
            MdsBeacon.TYPE,
            MdsLoadTargets.TYPE,
            RemoveSnaps.TYPE,
            Forward.TYPE,
            Route.TYPE,
            PoolOpReply.TYPE,
            PoolOp.TYPE,
            MonCommand.TYPE,
            MonCommandAck.TYPE,
            LogMessage.TYPE,
            LogAck.TYPE,
            KvData.TYPE,
            GetPoolStats.TYPE,
            GetPoolStatsReply.TYPE,
            OsdBackoff.TYPE,
            ConfigMessage.TYPE,
            GetConfig.TYPE,
            MonElection.TYPE,
            MonPaxos.TYPE,
            MonProbe.TYPE,
            MonSync.TYPE,
            MonJoin.TYPE,
            MonPing.TYPE,
            MonGlobalId.TYPE,
            MonGetPurgedSnaps.TYPE,
            MonGetPurgedSnapsReply.TYPE,
            OsdPing.TYPE,
            OsdBoot.TYPE,
            OsdFailure.TYPE,
            OsdAlive.TYPE,
            OsdMarkMeDown.TYPE,
            OsdFull.TYPE,
            OsdPgTemp.TYPE,
            OsdBeacon.TYPE,
            OsdPgLog.TYPE,
            OsdPgRemove.TYPE,
            OsdPgTrim.TYPE,
            PgStatsReport.TYPE,
            PgStatsAck.TYPE,
            OsdScrubReserve.TYPE,
            OsdRepScrub.TYPE,
            OsdPgScan.TYPE,
            OsdPgBackfill.TYPE,
            OsdPgBackfillRemove.TYPE,
            Command.TYPE,
            CommandReply.TYPE,
            BackfillReserve.TYPE,
            OsdPgPush.TYPE,
            OsdEcSubOpRead.TYPE,
            OsdEcSubOpReadReply.TYPE,
            OsdPgPull.TYPE,
            OsdPgPushReply.TYPE,
            OsdRepOp.TYPE,
            OsdRepOpReply.TYPE,
            OsdPgUpdateLogMissing.TYPE,
            OsdPgUpdateLogMissingReply.TYPE,
            OsdPgCreated.TYPE,
            OsdRepScrubMap.TYPE,
            OsdPgCreate2.TYPE,
            OsdScrub2.TYPE,
            OsdPgReadyToMerge.TYPE,
            OsdMarkMeDead.TYPE,
            OsdPgNotify2.TYPE,
            OsdPgQuery2.TYPE,
            OsdPgInfo2.TYPE,
            OsdPgLease.TYPE,
            OsdPgLeaseAck.TYPE,
            RecoveryReserve.TYPE,
            OsdForceRecovery.TYPE,
            MonHealthChecks.TYPE,
            TimeCheck2.TYPE,
            MgrOpen.TYPE,
            MgrConfigure.TYPE,
            MgrReport.TYPE,
            MgrBeacon.TYPE,
            MgrMapMessage.TYPE,
            MgrDigest.TYPE,
            MonMgrReport.TYPE,
            ServiceMapMessage.TYPE,
            MgrClose.TYPE,
            MgrCommand.TYPE,
            MgrCommandReply.TYPE,
            ClientSession.TYPE,
            ClientReconnect.TYPE,
            ClientRequest.TYPE,
            ClientRequestForward.TYPE,
            RankMessage.TYPE,
            ClientReply.TYPE,
            ClientReclaim.TYPE,
            ClientReclaimReply.TYPE,
            ClientMetrics.TYPE,
            ClientCaps.TYPE,
            ClientLease.TYPE,
            ClientSnap.TYPE,
            ClientCapRelease.TYPE,
            ClientQuota.TYPE);

    private static final Map<Integer, MessageType<?>> BY_CODE =
            ALL.stream().collect(Collectors.toUnmodifiableMap(MessageType::code, type -> type));

    private MessageRegistry() {}

    public static List<MessageType<?>> all() {
        return ALL;
    }

    /**
     * Decodes a message. Throws {@link MalformedInput} if its type is unknown, its compat version is too new, or its
     * contents are invalid.
     */
    public static Message decode(Payload payload) {
        MessageType<?> type = BY_CODE.get(payload.type());
        if (type == null) {
            throw new MalformedInput("unknown message type " + payload.type());
        }
        if (payload.compatVersion() > type.version()) {
            throw new MalformedInput(
                    type + " needs a reader of version " + payload.compatVersion() + ", this one is " + type.version());
        }
        return type.decoder().apply(new Payload.In(payload));
    }
}

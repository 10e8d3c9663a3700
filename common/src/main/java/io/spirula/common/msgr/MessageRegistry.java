package io.spirula.common.msgr;

import static io.spirula.common.types.EntityType.CLIENT;
import static io.spirula.common.types.EntityType.MDS;
import static io.spirula.common.types.EntityType.MGR;
import static io.spirula.common.types.EntityType.MON;
import static io.spirula.common.types.EntityType.OSD;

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
import io.spirula.common.message.osd.OsdSpace;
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
import io.spirula.common.types.EntityType;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The registry of all supported message types, with the types of peers that may send each of them. The handshake proves
 * a peer's type; a daemon's key that connects as a client counts as a client. Handlers check capabilities.
 */
public final class MessageRegistry {
    private record Entry(MessageType<?> type, Set<EntityType> senders) {}

    private static final List<Entry> ENTRIES = List.of(
            fromAll(Ping.TYPE),
            from(MonMapMessage.TYPE, MON),
            fromAll(MonGetMap.TYPE),
            fromAll(MonGetOsdMap.TYPE),
            fromAll(Statfs.TYPE),
            from(StatfsReply.TYPE, MON),
            fromAll(MonSubscribe.TYPE),
            from(MonSubscribeAck.TYPE, MON),
            fromAll(Auth.TYPE),
            from(AuthReply.TYPE, MON),
            fromAll(MonGetVersion.TYPE),
            from(MonGetVersionReply.TYPE, MON),
            from(MdsMapMessage.TYPE, MON, MDS),
            from(OsdMapMessage.TYPE, MON, OSD),
            fromAll(OsdOp.TYPE),
            from(OsdOpReply.TYPE, OSD),
            from(WatchNotify.TYPE, OSD),
            from(FsMapMessage.TYPE, MON),
            from(FsMapUserMessage.TYPE, MON),
            from(MdsBeacon.TYPE, MON, MDS),
            from(MdsLoadTargets.TYPE, MDS),
            from(RemoveSnaps.TYPE, MON, MDS),
            from(Forward.TYPE, MON),
            from(Route.TYPE, MON),
            from(PoolOpReply.TYPE, MON),
            fromAll(PoolOp.TYPE),
            fromAll(MonCommand.TYPE),
            from(MonCommandAck.TYPE, MON),
            fromAll(LogMessage.TYPE),
            from(LogAck.TYPE, MON),
            from(KvData.TYPE, MON),
            fromAll(GetPoolStats.TYPE),
            from(GetPoolStatsReply.TYPE, MON),
            fromAll(OsdBackoff.TYPE),
            from(ConfigMessage.TYPE, MON),
            fromAll(GetConfig.TYPE),
            from(MonElection.TYPE, MON),
            from(MonPaxos.TYPE, MON),
            from(MonProbe.TYPE, MON),
            from(MonSync.TYPE, MON),
            from(MonJoin.TYPE, MON),
            from(MonPing.TYPE, MON),
            from(MonGlobalId.TYPE, MON),
            from(MonGetPurgedSnaps.TYPE, OSD),
            from(MonGetPurgedSnapsReply.TYPE, MON),
            from(OsdPing.TYPE, OSD),
            from(OsdBoot.TYPE, OSD),
            from(OsdFailure.TYPE, OSD),
            from(OsdAlive.TYPE, OSD),
            from(OsdMarkMeDown.TYPE, MON, OSD),
            from(OsdFull.TYPE, OSD),
            from(OsdSpace.TYPE, OSD),
            from(OsdPgTemp.TYPE, OSD),
            from(OsdBeacon.TYPE, OSD),
            from(OsdPgLog.TYPE, OSD),
            from(OsdPgRemove.TYPE, OSD),
            from(OsdPgTrim.TYPE, OSD),
            from(PgStatsReport.TYPE, OSD),
            from(PgStatsAck.TYPE, MON, MGR),
            from(OsdScrubReserve.TYPE, OSD),
            from(OsdRepScrub.TYPE, OSD),
            from(OsdPgScan.TYPE, OSD),
            from(OsdPgBackfill.TYPE, OSD),
            from(OsdPgBackfillRemove.TYPE, OSD),
            fromAll(Command.TYPE),
            from(CommandReply.TYPE, MON, MGR, OSD, MDS),
            from(BackfillReserve.TYPE, OSD),
            from(OsdPgPush.TYPE, OSD),
            from(OsdEcSubOpRead.TYPE, OSD),
            from(OsdEcSubOpReadReply.TYPE, OSD),
            from(OsdPgPull.TYPE, OSD),
            from(OsdPgPushReply.TYPE, OSD),
            from(OsdRepOp.TYPE, OSD),
            from(OsdRepOpReply.TYPE, OSD),
            from(OsdPgUpdateLogMissing.TYPE, OSD),
            from(OsdPgUpdateLogMissingReply.TYPE, OSD),
            from(OsdPgCreated.TYPE, OSD),
            from(OsdRepScrubMap.TYPE, OSD),
            from(OsdPgCreate2.TYPE, MON),
            from(OsdScrub2.TYPE, MON, MGR),
            from(OsdPgReadyToMerge.TYPE, OSD),
            from(OsdMarkMeDead.TYPE, OSD),
            from(OsdPgNotify2.TYPE, OSD),
            from(OsdPgQuery2.TYPE, OSD),
            from(OsdPgInfo2.TYPE, OSD),
            from(OsdPgLease.TYPE, OSD),
            from(OsdPgLeaseAck.TYPE, OSD),
            from(RecoveryReserve.TYPE, OSD),
            from(OsdForceRecovery.TYPE, MON, MGR),
            from(MonHealthChecks.TYPE, MON),
            from(TimeCheck2.TYPE, MON),
            fromAll(MgrOpen.TYPE),
            from(MgrConfigure.TYPE, MGR),
            fromAll(MgrReport.TYPE),
            from(MgrBeacon.TYPE, MGR),
            from(MgrMapMessage.TYPE, MON),
            from(MgrDigest.TYPE, MON),
            from(MonMgrReport.TYPE, MGR),
            from(ServiceMapMessage.TYPE, MON),
            fromAll(MgrClose.TYPE),
            fromAll(MgrCommand.TYPE),
            from(MgrCommandReply.TYPE, MGR),
            from(ClientSession.TYPE, CLIENT, MDS),
            from(ClientReconnect.TYPE, CLIENT),
            from(ClientRequest.TYPE, CLIENT),
            from(ClientRequestForward.TYPE, MDS),
            from(RankMessage.TYPE, MDS),
            from(ClientReply.TYPE, MDS),
            from(ClientReclaim.TYPE, CLIENT),
            from(ClientReclaimReply.TYPE, MDS),
            from(ClientMetrics.TYPE, CLIENT),
            from(ClientCaps.TYPE, CLIENT, MDS),
            from(ClientLease.TYPE, CLIENT, MDS),
            from(ClientSnap.TYPE, MDS),
            from(ClientCapRelease.TYPE, CLIENT),
            from(ClientQuota.TYPE, MDS));

    private static final Map<Integer, Entry> BY_CODE =
            ENTRIES.stream().collect(Collectors.toUnmodifiableMap(entry -> entry.type.code(), entry -> entry));

    private MessageRegistry() {}

    private static Entry from(MessageType<?> type, EntityType sender, EntityType... others) {
        return new Entry(type, EnumSet.of(sender, others));
    }

    private static Entry fromAll(MessageType<?> type) {
        return from(type, CLIENT, MON, MGR, OSD, MDS);
    }

    public static List<MessageType<?>> all() {
        return ENTRIES.stream().<MessageType<?>>map(Entry::type).toList();
    }

    /**
     * Decodes a peer's message.
     *
     * @throws ForbiddenMessage if such a peer may not send the message
     * @throws MalformedInput if {@link #decode(Payload)} would throw
     */
    public static Message decodeFrom(EntityType sender, Payload payload) {
        Entry entry = entry(payload);
        if (!entry.senders.contains(sender)) {
            throw new ForbiddenMessage(sender, entry.type);
        }
        return decode(entry.type, payload);
    }

    /**
     * Decodes a message. Throws {@link MalformedInput} if its type is unknown, its compat version is too new, or its
     * contents are invalid.
     */
    public static Message decode(Payload payload) {
        return decode(entry(payload).type, payload);
    }

    private static Message decode(MessageType<?> type, Payload payload) {
        if (payload.compatVersion() > type.version()) {
            throw new MalformedInput(
                    type + " needs a reader of version " + payload.compatVersion() + ", this one is " + type.version());
        }
        return type.decoder().apply(new Payload.In(payload));
    }

    private static Entry entry(Payload payload) {
        Entry entry = BY_CODE.get(payload.type());
        if (entry == null) {
            throw new MalformedInput("unknown message type " + payload.type());
        }
        return entry;
    }
}

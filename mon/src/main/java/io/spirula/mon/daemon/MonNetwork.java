package io.spirula.mon.daemon;

import static io.spirula.common.config.GlobalConf.AUTH_ALLOW_INSECURE_GLOBAL_ID_RECLAIM;
import static io.spirula.common.config.MonConf.MON_CLOCK_DRIFT_ALLOWED;

import io.spirula.common.auth.AuthSettings;
import io.spirula.common.auth.MonAuthClient;
import io.spirula.common.auth.MonAuthServer;
import io.spirula.common.config.Config;
import io.spirula.common.env.Reactor;
import io.spirula.common.msgr.Messenger;
import io.spirula.common.msgr.MessengerOptions;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.mon.auth.AuthService;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.quorum.PeerMonitorConnections;
import io.spirula.mon.quorum.QuorumMembership;
import io.spirula.mon.quorum.TimeCheck;
import org.jspecify.annotations.Nullable;

/** A monitor's messenger with its authentication, and the protocols that form a quorum and compare its clocks. */
record MonNetwork(
        MonAuthServer authServer,
        Messenger messenger,
        PeerMonitorConnections reach,
        QuorumMembership membership,
        TimeCheck timeCheck) {
    /**
     * The options of the monitor's messenger. Received messages are throttled to 20 MiB in total. Their number needs no
     * limit of its own, because even an empty message counts for some bytes.
     */
    private static final MessengerOptions MESSENGERS = MessengerOptions.mon().withHeldMax(20L << 20, 0);

    /**
     * Creates the parts. The messenger does not listen yet.
     *
     * @param followed the monitors' current addresses, or null if this monitor keeps its address of the monitor map
     */
    static MonNetwork create(
            MonStartupState startup, MonDaemon.Env env, @Nullable FollowedAddresses followed, ReplicatedState state) {
        Config config = env.config();
        Reactor reactor = env.reactor();
        AuthService auth = state.services().auth();
        MonmapService monmap = state.services().monmap();
        AuthSettings settings = AuthSettings.configured(EntityType.MON, config);
        MonAuthServer authServer = new MonAuthServer(
                settings,
                auth.keyServer(),
                auth,
                () -> config.get(AUTH_ALLOW_INSECURE_GLOBAL_ID_RECLAIM),
                env.random());
        MonAuthClient authClient =
                new MonAuthClient(settings, new EntityName(EntityType.MON, ""), auth.keyServer(), env.random());
        EntityId id = new EntityId(EntityType.MON, startup.initialMap().rank(startup.name()));
        Messenger messenger = env.messengers().make(id, MESSENGERS, authClient, authServer);
        PeerMonitorConnections reach = new PeerMonitorConnections(messenger, monmap::map);
        QuorumMembership membership = new QuorumMembership(
                startup.name(),
                startup.addresses().announced(),
                env.metadata(),
                config,
                env.store(),
                env.committer(),
                reactor,
                env.random(),
                monmap,
                reach,
                state.paxos());
        membership.hints(startup.hints());
        if (followed != null) {
            membership.followMoves(followed.others());
        }
        TimeCheck timeCheck = new TimeCheck(reactor, reach::send, () -> config.get(MON_CLOCK_DRIFT_ALLOWED));
        state.paxos().listen(state.proposals(), membership::bootstrap);
        return new MonNetwork(authServer, messenger, reach, membership, timeCheck);
    }
}

package io.spirula.mds.daemon;

import static java.util.Objects.requireNonNull;

import io.spirula.common.auth.AuthCaps;
import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.auth.caps.MdsCaps;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.env.LogRateLimiter;
import io.spirula.common.env.Reactor;
import io.spirula.common.env.RetryBackoff;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.message.mon.RemoveSnaps;
import io.spirula.common.monclient.AuditLog;
import io.spirula.common.monclient.ClusterLog;
import io.spirula.common.monclient.ClusterLogClient;
import io.spirula.common.monclient.MonClient;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.Features;
import io.spirula.common.msgr.Messenger;
import io.spirula.common.types.EntityAddr;
import io.spirula.librados.objecter.Objecter;
import io.spirula.librados.objecter.OsdMapSource;
import io.spirula.mds.state.ClientPermissions;
import io.spirula.mds.state.RankClusterAccess;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends a rank's requests to the monitors. Each request is repeated until it has succeeded. */
final class RankMonRequestSender implements RankClusterAccess, OsdMapSource {
    private static final Logger LOG = LoggerFactory.getLogger(RankMonRequestSender.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final RetryBackoff RETRY = RetryBackoff.constant(Duration.ofSeconds(5));

    final Objecter objecter;
    final PeerRankConnections links;

    private final Reactor reactor;
    private final RandomGenerator random;
    private final MonClient monitors;
    private final ClusterLog log;
    private final AuditLog audit;
    private final LogRateLimiter logLimit;
    private final Map<RemoveSnaps, Runnable> removals = new LinkedHashMap<>();
    private MdsMap mdsMap = MdsMap.EMPTY;

    RankMonRequestSender(
            Reactor reactor, RandomGenerator random, Messenger messenger, MonClient monitors, ClusterLogClient log) {
        audit = new AuditLog(reactor.clock(), log);
        logLimit = new LogRateLimiter(reactor.clock());
        this.reactor = reactor;
        this.random = random;
        this.monitors = monitors;
        this.log = log;
        links = new PeerRankConnections(messenger, reactor.clock());
        objecter = new Objecter(reactor, random, messenger, this, Features.PACIFIC);
    }

    void follow(MdsMap map) {
        mdsMap = map;
    }

    @Override
    public MdsMap mdsMap() {
        return mdsMap;
    }

    @Override
    public void sendToRank(int rank, Bytes message) {
        MdsInfo holder = mdsMap.holder(rank);
        if (holder != null) {
            links.send(holder, message);
        }
    }

    @Override
    public OsdMap osdMap() {
        return requireNonNull(objecter.map());
    }

    @Override
    public void withNewestOsdMap(Runnable then) {
        CompletableFuture<?> newest = monitors.versions("osdmap", TIMEOUT)
                .thenCompose(versions -> objecter.mapWaiters().await(objecter.map(), (int) versions.newest(), TIMEOUT));
        Futures.whenDone(newest, reactor, (map, failure) -> {
            if (failure == null) {
                reactor.execute(then);
            } else {
                reactor.schedule(RETRY.jittered(random), () -> withNewestOsdMap(then));
            }
        });
    }

    @Override
    public void blocklist(EntityAddr client, Runnable then) {
        Json command = Json.object()
                .put("prefix", "osd blocklist")
                .put("blocklistop", "add")
                .put("addr", client.hostPortNonce());
        var answer = monitors.command(List.of(Json.render(command, "json").utf8()), Bytes.EMPTY, TIMEOUT);
        Futures.whenDone(answer, reactor, (outcome, failure) -> {
            if (failure == null && outcome.code() == 0) {
                withNewestOsdMap(then);
            } else {
                String why = failure == null ? outcome.status() : failure.getMessage();
                LOG.warn("cannot blocklist {}: {}", client, why);
                reactor.schedule(RETRY.jittered(random), () -> blocklist(client, then));
            }
        });
    }

    @Override
    public void removeSnapshots(List<Long> snapshots, Runnable then) {
        Map<Integer, List<Long>> byPool = new TreeMap<>();
        mdsMap.dataPools().forEach(pool -> byPool.put(pool.intValue(), snapshots));
        var request = new RemoveSnaps(byPool);
        removals.put(request, then);
        sendUntilConfirmed(request);
    }

    private void sendUntilConfirmed(RemoveSnaps request) {
        if (removals.containsKey(request)) {
            monitors.send(request);
            reactor.schedule(RETRY.jittered(random), () -> sendUntilConfirmed(request));
        }
    }

    void confirmed(RemoveSnaps request) {
        Runnable then = removals.remove(request);
        if (then != null) {
            then.run();
        }
    }

    @Override
    public ClientPermissions accessOf(Connection peer) {
        AuthenticatedPeer known = peer.authenticated();
        String text = known == null ? "" : AuthCaps.decode(known.caps());
        String fileSystem = mdsMap.epoch() == 0 ? "" : mdsMap.name();
        return new ClientPermissions(
                MdsCaps.of(text, fileSystem, peer.socketAddr().ip()));
    }

    @Override
    public ClusterLog log() {
        return log;
    }

    @Override
    public LogRateLimiter logLimit() {
        return logLimit;
    }

    @Override
    public AuditLog audit() {
        return audit;
    }

    /**
     * Subscribes to all OSD maps from an epoch on, even if only one is requested, because each map may blocklist a
     * client.
     */
    @Override
    public void request(int epoch, boolean lasting) {
        monitors.subscribe("osdmap", epoch);
    }

    @Override
    public void got(int epoch) {
        monitors.got("osdmap", epoch);
    }

    @Override
    public void newestEpoch(LongConsumer answer) {
        withNewestOsdMap(() -> answer.accept(osdMap().epoch()));
    }
}

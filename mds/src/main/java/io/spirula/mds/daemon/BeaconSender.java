package io.spirula.mds.daemon;

import static io.spirula.common.config.MdsConf.MDS_JOIN_FS;

import io.spirula.common.env.Reactor;
import io.spirula.common.maps.fs.MdsCompat;
import io.spirula.common.maps.fs.MdsState;
import io.spirula.common.message.mon.MdsBeacon;
import io.spirula.common.message.mon.MdsHealthMetric;
import io.spirula.common.monclient.MonClient;
import io.spirula.common.msgr.Features;
import io.spirula.mds.rank.Rank;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Sends the monitors a beacon at regular intervals, with the state that the daemon wants and its health metrics. Ceph:
 * Beacon.
 */
final class BeaconSender implements Rank.BeaconControl {
    private final MdsDaemon.MdsDependencies env;
    private final Reactor reactor;
    private final MonClient monitors;
    private final Supplier<List<MdsHealthMetric>> health;
    private MdsState wanted = MdsState.BOOT;
    private int epochSeen;
    private long seq;
    private long acknowledgedAtNanos;

    BeaconSender(
            MdsDaemon.MdsDependencies env,
            Reactor reactor,
            MonClient monitors,
            Supplier<List<MdsHealthMetric>> health) {
        this.env = env;
        this.reactor = reactor;
        this.monitors = monitors;
        this.health = health;
    }

    void start() {
        send();
        reactor.schedule(env.settings().beaconInterval(), this::start);
    }

    /**
     * Handles a new MDS map. If the map does not show the state that this daemon has asked for, sends the beacon again:
     * the monitors ignore a state request from a daemon with an outdated map.
     */
    void mapIs(int epoch, MdsState state, boolean isNewState) {
        epochSeen = epoch;
        if (isNewState && !isEnding()) {
            wanted = state;
        } else if (wanted != state) {
            send();
        }
    }

    boolean isEnding() {
        return wanted == MdsState.DNE || wanted == MdsState.DAMAGED;
    }

    @Override
    public void want(MdsState state) {
        if (wanted != state && !isEnding()) {
            wanted = state;
            send();
        }
    }

    MdsState wanted() {
        return wanted;
    }

    void send() {
        monitors.send(new MdsBeacon(
                epochSeen,
                monitors.fsid(),
                monitors.globalId(),
                wanted,
                ++seq,
                env.config().name().id(),
                MdsCompat.ALL.plus(MdsCompat.SPIRULA),
                health.get(),
                wanted == MdsState.BOOT ? env.metadata() : Map.of(),
                Features.PACIFIC,
                env.config().get(MDS_JOIN_FS)));
    }

    void acknowledged() {
        acknowledgedAtNanos = reactor.clock().nanoTime();
    }

    @Override
    public boolean isLaggy() {
        return reactor.clock().nanoTime() - acknowledgedAtNanos
                > env.settings().beaconGrace().toNanos();
    }
}

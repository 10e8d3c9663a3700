package io.spirula.simulator.hosts;

import io.spirula.common.auth.Keyring;
import io.spirula.mgr.plan.Assignment;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.KnownDisk;
import io.spirula.mgr.plan.RetiredDisk;
import io.spirula.simulator.SimOsd;
import java.util.stream.Stream;

/** A disk of a {@link SimServer}, with its OSD. */
final class SimDisk extends SupervisedDaemon {
    final KnownDisk known;
    final SimOsd osd;
    boolean isDead;
    boolean isErased;

    /** The time at which the disk has died, or an operator has given its data up. */
    long lostNanos = StopChecker.NEVER;

    /** Creates the OSD's store. */
    SimDisk(SimServer server, KnownDisk known, Keyring keyring) {
        super(server);
        this.known = known;
        SimSite site = server.site;
        int number = server.disks.size() + 1;
        osd = site.cluster.addOsd(
                known.osd(),
                server.name,
                new SimOsd.Addition(
                        known.uuid(),
                        keyring,
                        () -> server.address.replaceFirst("\\.0(\\.\\d+)$", "." + number + "$1"),
                        site::monitorAddresses,
                        () -> !isIn(site.state())));
        osd.crash();
    }

    int id() {
        return known.osd();
    }

    /** Returns whether the OSD map has this disk's OSD, and has not given it up. */
    boolean isIn(ClusterState state) {
        return state.hasOsd(id(), known.uuid());
    }

    /** Starts, stops or erases the OSD. Returns the commands that tell the cluster. */
    Stream<ClusterCommand> follow(Assignment assignment) {
        ClusterState state = assignment.state();
        boolean isKnown = state.disk(id()).filter(known::equals).isPresent();
        if (isKnown && isIn(state) && !assignment.isRetired(known.uuid()) && assignment.mayRun(name())) {
            run();
            return Stream.empty();
        }
        stop();
        if (!isKnown || isIn(state) || isUp() || !assignment.mayErase(known.uuid())) {
            return Stream.empty();
        }
        if (!isErased) {
            server.site.stops.beforeErasure(this);
            isErased = true;
            osd.replaceDisk();
            server.step("erase", name());
        }
        return Stream.of(ClusterCommand.removeRecord(RetiredDisk.erasureRecord(known.uuid())));
    }

    @Override
    String name() {
        return "osd." + id();
    }

    @Override
    boolean isUp() {
        return osd.isUp();
    }

    @Override
    boolean hasJoined() {
        return osd.isActive();
    }

    @Override
    String obstacle() {
        return isDead
                ? "its disk is missing"
                : server.running.flaw() == SimRelease.Flaw.OSDS ? "the release has a bug" : "";
    }

    @Override
    void launch() {
        osd.restart();
    }

    @Override
    void shutDown() {
        server.site.stops.beforeStop(this);
        osd.stop();
    }

    @Override
    void kill() {
        osd.crash();
    }
}

package io.spirula.host;

import io.spirula.common.admin.DaemonLogControl;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.config.ConfigException;
import io.spirula.common.daemon.DaemonOwner;
import io.spirula.common.env.Futures;
import io.spirula.common.kms.SealedText;
import io.spirula.common.types.EntityAddr;
import io.spirula.host.daemon.HostMemory;
import io.spirula.host.daemon.Supervisor;
import io.spirula.host.disk.DiskDirectory;
import io.spirula.host.disk.DiskSet;
import io.spirula.host.disk.Membership;
import io.spirula.host.disk.OsdDirectory;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterFollower;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.FaultTolerance;
import io.spirula.mgr.plan.HostReport;
import io.spirula.mgr.plan.KnownDisk;
import io.spirula.mgr.plan.NodePlan;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The daemons of this machine from their start to their stop, and the session through which it sees the cluster. */
final class RunningHost {
    private static final Logger LOG = LoggerFactory.getLogger(RunningHost.class);
    private static final Duration POLL = Duration.ofMillis(10);
    private static final Duration MONITOR_START = Duration.ofSeconds(5);
    private static final Path CEPH_HOME = Path.of("/var/lib/ceph");

    /** The time for each of the three steps of a stop. The process ends after ten seconds in any case. */
    static final Duration STOP_STEP = Duration.ofSeconds(3);

    final ClusterLink link;
    final HostDaemons daemons;
    final HostServices services;
    final List<DiskAgent> agents = new CopyOnWriteArrayList<>();
    final List<AttachedOsd> attached = new CopyOnWriteArrayList<>();
    private final DaemonOwner process;
    private final DiskSet disks;
    private final SealedText secrets;
    private final Discovery discovery;
    private volatile CompletableFuture<Boolean> news = new CompletableFuture<>();

    /** Whether the daemons have been restarted, because this host or all monitors have other addresses. */
    final boolean hasMoved;

    private @Nullable ClusterAdmin admin;
    private @Nullable ClusterFollower follower;
    private String absence = "";
    private @Nullable ClusterState lastState;

    /** The number of the key with which the session has logged in. */
    private int sessionKey;

    /** Whether the last refresh has failed. Only a new login tells a refused key from a missing quorum. */
    private boolean hasFailed;

    /**
     * Starts the daemons of prepared disks.
     *
     * @param isFirstRun false after a change of addresses, when empty directories may not become further disks
     */
    RunningHost(
            DaemonOwner process,
            ServerOptions options,
            DiskSet disks,
            Membership membership,
            boolean isFirstRun,
            Discovery discovery,
            DaemonLogControl log) {
        this.discovery = discovery;
        hasMoved = !isFirstRun;
        this.process = process;
        this.disks = disks;
        secrets = options.secrets().text();
        link = new ClusterLink(membership);
        daemons = new HostDaemons(
                options, disks.isHome(), () -> memory(0), link::membership, discovery, this::presentMonitors, log);
        services = new HostServices(daemons);
        disks.all().forEach(disk -> agents.add(new DiskAgent(disk, link, daemons, isFirstRun && disks.isNew(disk))));
        agents.forEach(agent -> agent.start(disks));
    }

    private HostMemory memory(int furtherDisks) {
        return new HostMemory(
                process.heapBytes(), (disks.isHome() ? 0 : agents.size()) + attached.size() + furtherDisks);
    }

    /** Throws a {@link ConfigException} if this process lacks the memory for a further OSD. */
    void requireRoomForDisk() {
        if (!daemons.options().hasProcessPerDisk()) {
            memory(1).requireEnough();
        }
    }

    /** Looks after a further labeled directory. Returns false if the server has it already. */
    boolean addDisk(DiskDirectory disk) {
        if (agents.stream().anyMatch(agent -> agent.disk().path().normalize().equals(disk.path()))) {
            return false;
        }
        link.addDisk(disk);
        DiskAgent agent = new DiskAgent(disk, link, daemons, false);
        agents.add(agent);
        agent.start(disks);
        return true;
    }

    /** Returns the directory with the directories of the {@link AttachedOsd}s. */
    Path osdRoot() {
        return (disks.isHome() ? disks.all().getFirst().path() : CEPH_HOME).resolve("osd");
    }

    /** Looks after the attached OSDs that the records give to this server. */
    private void attach(ClusterState state) {
        attached.removeIf(AttachedOsd::isDone);
        List<AttachedOsd> fresh = state.disks().stream()
                .filter(disk -> disk.host().equals(link.membership().host()))
                .filter(disk -> disk.path()
                        .equals(OsdDirectory.of(osdRoot(), disk.osd()).path().toString()))
                .filter(disk ->
                        attached.stream().noneMatch(agent -> agent.disk().osd() == disk.osd()))
                .map(disk -> new AttachedOsd(disk, link, daemons))
                .toList();
        attached.addAll(fresh); // Each one's share of the memory depends on their number.
        fresh.forEach(AttachedOsd::start);
    }

    private Stream<Supervisor> osds() {
        return Stream.concat(
                agents.stream().flatMap(DiskAgent::osd), attached.stream().flatMap(AttachedOsd::osd));
    }

    Stream<Supervisor> supervisors() {
        return Stream.of(services.supervisors(), osds(), agents.stream().flatMap(DiskAgent::monitor))
                .flatMap(some -> some);
    }

    boolean runs(int osd) {
        return osds().anyMatch(daemon -> daemon.name().equals("osd." + osd) && !daemon.isWaiting());
    }

    /** Returns whether all OSDs are up, or will not be without help. */
    boolean isSettled(ClusterLink.Snapshot cluster) {
        return agents.stream().allMatch(agent -> agent.isSettled(cluster.state()))
                && attached.stream().allMatch(agent -> agent.isSettled(link.assignment(cluster)));
    }

    /** Returns a sentence for each disk that cannot be used. */
    Stream<String> warnings() {
        return Stream.concat(
                agents.stream().flatMap(agent -> agent.warning().stream()),
                attached.stream()
                        .filter(agent -> !agent.problem().isEmpty())
                        .map(agent -> agent.disk().path() + " cannot be used: " + agent.problem()));
    }

    /** Returns the addresses of this server's monitors, as entries of {@code mon_host}. */
    List<String> ownMonitors() {
        return agents.stream()
                .flatMap(DiskAgent::monitorAddress)
                .map(address -> ClusterState.monHost(List.of(address)))
                .toList();
    }

    private List<String> presentMonitors() {
        return Stream.concat(ownMonitors().stream(), discovery.monitors(link.membership()).stream())
                .distinct()
                .toList();
    }

    /** Returns whether the daemons look for all monitors at addresses that these have left. */
    boolean hasLostMonitors() {
        List<String> present = presentMonitors();
        return admin != null
                && link.latest() == null
                && !present.isEmpty()
                && Collections.disjoint(
                        present, List.of(link.membership().monHost().split(",")));
    }

    /** Returns whether a {@link ReadOnlyServer} could do more than these daemons. */
    boolean hasLostHalf() {
        return link.latest() == null
                && lastState != null
                && FaultTolerance.isOneServer(lastState)
                && ReadOnlyServer.isHalf(
                        link.membership(),
                        agents.stream()
                                .flatMap(DiskAgent::monitor)
                                .filter(monitor -> !monitor.isWaiting())
                                .count());
    }

    /** Returns why the last {@link #refresh} has found no quorum. */
    String absence() {
        return absence;
    }

    /** Waits until there is news or the time is over, and returns false if the process is to end. */
    boolean pause(Duration time) throws InterruptedException {
        boolean goesOn = process.await(news.completeOnTimeout(true, time.toMillis(), TimeUnit.MILLISECONDS));
        news = new CompletableFuture<>();
        return goesOn;
    }

    /** Ends the present or the next {@link #pause}. */
    void wake() {
        news.complete(true);
    }

    /**
     * Reads the cluster's state, and passes it on to the disks. Returns nothing if the monitors do not answer in time,
     * or the process is to end.
     */
    Optional<ClusterLink.Snapshot> refresh() throws InterruptedException {
        try {
            ClusterAdmin session = admin == null || needsLogin() ? connect().orElse(null) : admin;
            if (session == null) {
                return Optional.empty();
            }
            if (follower == null) {
                if (osds().findAny().isEmpty()) {
                    markFormerOsdsDown(session);
                }
                follower = new ClusterFollower(session.rados().async(), this::wake);
            }
            Optional<ClusterLink.Snapshot> snapshot = await(follower.refresh())
                    .flatMap(state -> state)
                    .map(state -> new ClusterLink.Snapshot(session, state));
            // Until all hosts have this release, each may go back to one that knows only the shared key.
            if (link.membership().key().isShared()
                    && snapshot.filter(cluster -> cluster.state().haveAllServersReported())
                            .isPresent()) {
                takeOwnKey(session);
            }
            link.publish(snapshot.orElse(null));
            snapshot.map(ClusterLink.Snapshot::state).ifPresent(state -> {
                attach(state);
                lastState = state;
            });
            return snapshot;
        } catch (RadosException.PermissionDenied e) {
            link.publish(null);
            hasFailed = true;
            absence = "the monitors refuse the key " + link.membership().client()
                    + ": unless this host has been removed, restart its server with a new join token";
            LOG.warn("{}", absence);
            return Optional.empty();
        } catch (RadosException e) {
            link.publish(null);
            hasFailed = true;
            Membership machine = link.membership();
            absence = "waiting for more than half of the monitors ("
                    + discovery
                            .peers()
                            .flatMap(view -> view.absent(
                                    machine.monitorHosts(), machine.fsid().toString()))
                            .map(servers -> "these servers must return: " + servers)
                            .orElse(String.valueOf(e.getMessage()))
                    + ")";
            boolean lacksDisk =
                    agents.stream().anyMatch(agent -> agent.warning().isPresent());
            LOG.warn(
                    "{}{}",
                    absence,
                    lacksDisk ? "; if their disks are lost, stop this server and run 'spirula recover'" : "");
            return Optional.empty();
        }
    }

    /** Waits for monitors to start, because a client that finds none would wait for seconds before its next attempt. */
    static void awaitMonitors(DaemonOwner process, BooleanSupplier areStarting) throws InterruptedException {
        long polls = MONITOR_START.dividedBy(POLL);
        while (polls > 0 && areStarting.getAsBoolean() && process.pause(POLL)) {
            polls--;
        }
    }

    private Optional<ClusterAdmin> connect() throws InterruptedException {
        awaitMonitors(process, () -> agents.stream().anyMatch(DiskAgent::isStartingMonitor));
        List<String> present = presentMonitors();
        // While no peer answers, the last known addresses are the only way to the other servers' monitors.
        Stream<String> known = ownMonitors().containsAll(present)
                ? Stream.of(link.membership().monHost().split(","))
                : Stream.empty();
        String monHost = Stream.concat(present.stream(), known).distinct().collect(Collectors.joining(","));
        Optional<Rados> client;
        try {
            client = logIn(monHost);
        } catch (RadosException.PermissionDenied e) {
            JoinToken token = discovery.token(link.membership()).orElseThrow(() -> e);
            try (var guest = new ClusterAdmin(token.withMonHost(monHost).connect())) {
                takeOwnKey(guest);
            }
            client = logIn(monHost);
        }
        client.ifPresent(rados -> {
            int number = link.membership().key().number();
            if (admin == null) {
                admin = new ClusterAdmin(rados);
            } else if (number == sessionKey) {
                rados.close();
            } else {
                admin.switchTo(rados);
                follower = null;
            }
            sessionKey = number;
            hasFailed = false;
        });
        return client.map(_ -> admin);
    }

    private Optional<Rados> logIn(String monHost) throws InterruptedException {
        Membership machine = link.membership();
        String key = secrets.open(machine.key().secret(), "the disks' labels");
        return await(ClusterAdmin.client(machine.client(), key, monHost).connectAsync());
    }

    /** The manager removes the shared key when no session has it, so a disk must have the new key first. */
    private boolean needsLogin() {
        Membership.Key key = link.membership().key();
        return hasFailed || sessionKey != key.number() && agents.stream().anyMatch(agent -> agent.hasStored(key));
    }

    private void takeOwnKey(ClusterAdmin session) {
        link.setKey(secrets.seal(session.key(HostReport.keyOf(link.membership().host()), EntityAuth.ADMIN_CAPS)));
    }

    private <T> Optional<T> await(CompletableFuture<T> call) throws InterruptedException {
        return process.await(call) ? Optional.of(Futures.await(call)) : Optional.empty();
    }

    /** Spares the PGs the wait for the OSDs of a process that was killed. This one has started none yet. */
    private void markFormerOsdsDown(ClusterAdmin session) {
        ClusterState state = session.state();
        boolean hasPeers = discovery.peers().isPresent()
                || NodePlan.knowsNodeOf(state, link.membership().host());
        List<String> former = new ArrayList<>();
        for (KnownDisk disk : state.disks()) {
            if (disk.host().equals(link.membership().host()) && state.map().isUp(disk.osd())) {
                EntityAddr address = state.map().osd(disk.osd()).client().front();
                boolean isHere = HostNetwork.isOwn(address.host());
                // Among peers, the name tells the server, and another one may have got the old address.
                boolean answers = (isHere || !hasPeers) && HostNetwork.answers(address);
                if (answers && !isHere) {
                    throw new ConfigException("these disks belong to the host " + disk.host() + ", which runs at "
                            + address.host() + ": put them into that machine, or stop its server");
                }
                // This process has locked the disk. What answers may be a manager that has taken the port.
                boolean isLocked = disk.isAttached()
                        || disks.labels().values().stream()
                                .anyMatch(label -> label.uuid().equals(disk.uuid()));
                if (isHere && !answers || isLocked && (isHere || hasPeers)) {
                    former.add(Integer.toString(disk.osd()));
                }
            }
        }
        if (!former.isEmpty()) {
            session.run(ClusterCommand.of("osd down", "ids", former, "definitely_dead", true));
        }
    }

    /** Stops all daemons, each before those that it needs. */
    void stop() throws InterruptedException {
        link.stop();
        agents.forEach(DiskAgent::forgetKeyring);
        Supervisor.stop(services.supervisors().toList(), STOP_STEP);
        Supervisor.stop(osds().toList(), STOP_STEP);
        if (admin != null) {
            admin.close();
        }
        Supervisor.stop(agents.stream().flatMap(DiskAgent::monitor).toList(), STOP_STEP);
    }

    /** Releases the disks and the ports for a new start within this process. */
    void release() throws InterruptedException {
        Supervisor.stop(supervisors().toList(), Duration.ofMinutes(2));
        disks.onEach(agents.stream().map(DiskAgent::disk).toList(), disk -> {
            disk.unlock();
            return true;
        });
    }
}

package io.spirula.mgr.orch;

import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.DiskOrder;
import io.spirula.mgr.plan.HostRecord;
import io.spirula.mgr.plan.HostReport;
import io.spirula.mgr.plan.KnownDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Keeps the hosts' records: stores what operators want of a host, and what its server has answered. */
record HostWishes(Inventory inventory) {
    private static final int ORDERS_MAX = 16;

    /** The time after which a server that is away no longer gets an order. Its devices may have other names by then. */
    private static final Duration ORDER_EXPIRY = Duration.ofMinutes(5);

    /** Returns the commands that bring the records up to date with the reports. */
    List<ClusterCommand> next(Waits waits) {
        List<ClusterCommand> commands = new ArrayList<>();
        SortedSet<String> hosts = new TreeSet<>(inventory.state().hosts().keySet());
        hosts.addAll(inventory.received().keySet());
        for (String host : hosts) {
            HostRecord record = inventory.state().host(host);
            HostRecord next = inventory
                    .report(host)
                    .map(report -> answered(record, report))
                    .orElseGet(() -> expired(host, record, waits));
            if (record.state() != HostRecord.State.GONE && !next.equals(record)) {
                commands.add(next.store(host));
            }
        }
        return commands;
    }

    private HostRecord answered(HostRecord record, HostReport report) {
        String host = report.host();
        return record.with(next -> {
            boolean isNewHome = report.abilities().hasHome() && !next.hasHome;
            next.wantsMonitor |= isNewHome && inventory.state().monitors().containsKey(host);
            next.wantsMds |= isNewHome
                    && inventory
                            .cluster()
                            .keys()
                            .containsKey(new EntityName(EntityType.MDS, KnownDisk.mdsNameAtHome(host)));
            // An adopted gateway must return after a reinstallation.
            if (next.wantsGateway == null
                    && !report.abilities().hasGateway()
                    && report.daemons().containsKey("rgw." + host)) {
                next.wantsGateway = true;
            }
            next.hasHome = report.abilities().hasHome();
            next.address = report.address();
            next.version = HostReport.Release.version(report.release().running());
            // A server cannot move to an address that it lacks, and the gate would count it as stopped for ever.
            if (next.wantedAddress.equals(report.address())
                    || !report.addresses().contains(next.wantedAddress)) {
                next.wantedAddress = "";
            }
            next.restarts.entrySet().removeIf(report.restarts().entrySet()::contains);
            // A later OSD may get the id of one that is given up, and a disk may move to another host.
            next.stopped.removeIf(daemon -> Inventory.osdsAmong(List.of(daemon)).stream()
                    .anyMatch(osd -> !inventory.map().exists(osd)
                            || inventory.state().isDestroyed(osd)
                            || !inventory.hostOf(osd).equals(host)));
            next.stopped.removeIf(daemon -> Inventory.ids("mon", List.of(daemon)).stream()
                    .anyMatch(name -> !inventory.state().monitors().containsKey(name)));
            next.orders.replaceAll(order -> order.outcome() == null
                    ? order.with(order.id(), report.outcomes().get(order.id()))
                    : order);
        });
    }

    private HostRecord expired(String host, HostRecord record, Waits waits) {
        boolean isAwaited =
                !record.restarts().isEmpty() || record.orders().stream().anyMatch(order -> order.outcome() == null);
        return isAwaited && waits.hasLasted("answer of " + host, ORDER_EXPIRY)
                ? record.with(next -> {
                    next.restarts.clear();
                    failOrders(next, "its server has stopped: run the command again");
                })
                : record;
    }

    /** Ends the orders for a host's disks that have no outcome yet. */
    static void failOrders(HostRecord.Builder record, String why) {
        var failure = new DiskOrder.Outcome(List.of(), List.of(), why);
        record.orders.replaceAll(order -> order.outcome() == null ? order.with(order.id(), failure) : order);
    }

    /** Returns the report of a host whose server can take an order now. */
    private HostReport requireOnline(String host) {
        HostReport report = inventory
                .report(host)
                .filter(_ -> inventory.state().hosts().containsKey(host))
                .orElse(null);
        if (report == null) {
            refuseIf(
                    !inventory.isOffline(host),
                    Errno.EAGAIN,
                    "the server of " + host + " has yet to report, try again");
            throw new CommandException(
                    Errno.EBUSY,
                    inventory.state().hosts().containsKey(host)
                            ? "the server of " + host + " does not run: start it first"
                            : "the server of " + host + " is down or has release 0.2: start or upgrade it first");
        }
        return report;
    }

    private HostReport requireServing(String host) {
        HostReport report = requireOnline(host);
        refuseIf(
                inventory.state().isInMaintenance(host),
                Errno.EBUSY,
                host + " is in maintenance: run 'spirula maintenance exit " + host + "' first");
        refuseIf(
                inventory.state().host(host).state() != HostRecord.State.SERVING,
                Errno.EBUSY,
                host + " is being drained: cancel that with 'ceph orch host label rm " + host + " _no_schedule'");
        return report;
    }

    private Order change(String host, String answer, Consumer<HostRecord.Builder> change) {
        return Order.of(answer, inventory.state().host(host).with(change).store(host));
    }

    /** Passes an order for disks on. The answer is its id. A repeated command gets that of the unfinished order. */
    Order order(String host, DiskOrder order) {
        requireServing(host);
        List<DiskOrder> orders = inventory.state().host(host).orders();
        Optional<DiskOrder> same = orders.stream()
                .filter(one -> one.equals(order.with(one.id(), null)))
                .findFirst();
        if (same.isPresent()) {
            return Order.of(Integer.toString(same.get().id()));
        }
        refuseIf(
                orders.size() >= ORDERS_MAX && orders.getFirst().outcome() == null,
                Errno.EBUSY,
                host + " has yet to carry out " + ORDERS_MAX + " orders: look for a hanging disk there");
        int id = orders.isEmpty() ? 1 : orders.getLast().id() + 1;
        return change(host, Integer.toString(id), next -> {
            next.orders.add(order.with(id, null));
            next.orders.subList(0, Math.max(0, next.orders.size() - ORDERS_MAX)).clear();
        });
    }

    Order wantMonitor(String host) {
        refuseIf(
                !requireServing(host).abilities().hasHome(),
                Errno.EINVAL,
                host + " has its monitors on the disks of OSDs, where the manager places them by itself");
        return change(host, host + " gets a monitor", next -> next.wantsMonitor = true);
    }

    Order wantMds(String host) {
        requireServing(host);
        return change(host, host + " gets a metadata server", next -> {
            next.wantsMds = true;
            next.stopped.removeIf(daemon -> daemon.startsWith("mds."));
        });
    }

    /**
     * Starts or removes a host's gateway. A new endpoint comes with a restart, whose end tells that the server has
     * tried it.
     *
     * @param frontends empty to keep the present ones, or {@link HostRecord#OWN_FRONTENDS}
     * @param number a number that no earlier restart had
     */
    Order wantGateway(String host, boolean isWanted, String frontends, int number) {
        HostReport.Abilities abilities = (isWanted ? requireServing(host) : requireOnline(host)).abilities();
        refuseIf(
                isWanted && !abilities.hasGateway() && !abilities.hasHelper(),
                Errno.EINVAL,
                "the server of " + host + " has --no-gateway, and is not the package's service: restart it without");
        List<ClusterCommand> changes = new ArrayList<>();
        HostRecord record = inventory.state().host(host);
        String daemon = "rgw." + host;
        String wanted = !isWanted || frontends.equals(HostRecord.OWN_FRONTENDS)
                ? ""
                : frontends.isEmpty() ? record.frontends() : frontends;
        if (!abilities.hasGateway() && (!isWanted || !frontends.isEmpty())) { // A unit reads the central configuration.
            String who = "client." + daemon;
            changes.add(
                    wanted.isEmpty()
                            ? ClusterCommand.of("config rm", "who", who, "name", "rgw_frontends")
                            : ClusterCommand.of("config set", "who", who, "name", "rgw_frontends", "value", wanted));
        }
        changes.add(record.with(next -> {
                    next.wantsGateway = isWanted;
                    next.frontends = wanted;
                    next.stopped.remove(daemon);
                    if (isWanted
                            && inventory.daemonsOf(host).contains(daemon)
                            && !(inventory.isRunning(daemon) && wanted.equals(record.frontends()))) {
                        next.restarts.put(daemon, number);
                    }
                })
                .store(host));
        return Order.of(host + (isWanted ? " starts its" : " stops its") + " gateway", changes);
    }

    Order setAddress(String host, String address, boolean interruptsClients) {
        HostReport report = inventory.isOffline(host) ? null : requireOnline(host);
        String wanted = inventory.state().host(host).wantedAddress();
        if (wanted.equals(address)) {
            return Order.of(host + " moves to " + address);
        }
        if (report != null) {
            refuseIf(!wanted.isEmpty(), Errno.EAGAIN, host + " is moving to " + wanted + ", try again");
            if (report.address().equals(address)) {
                return Order.of(host + " has the address " + address);
            }
            refuseIf(
                    report.addresses().isEmpty(),
                    Errno.EINVAL,
                    "the address of " + host + " is fixed: change its DNS name, or its option --public-addr");
            refuseIf(
                    !report.addresses().contains(address),
                    Errno.EINVAL,
                    host + " does not have the address " + address + ": give it that first");
        }
        // A host that has lost its old address is cut off already.
        boolean serves = report == null
                ? !inventory.runningOn(host).isEmpty()
                : report.addresses().contains(report.address());
        if (serves && !interruptsClients) {
            new StopGate(inventory).ofRestart(inventory.daemonsOf(host)).ifPresent(refusal -> {
                throw refusal.asError(host + " cannot restart: ", ". If clients may wait, add --interrupt-clients");
            });
        }
        return change(host, host + " moves to " + address, next -> next.wantedAddress = address);
    }

    /** Asks servers to examine their hosts again. */
    Order rescan(Collection<String> hosts) {
        return Order.of(
                "Ok",
                hosts.stream()
                        .filter(host -> inventory.state().hosts().containsKey(host))
                        .map(host -> inventory
                                .state()
                                .host(host)
                                .with(next -> next.scans++)
                                .store(host))
                        .toList());
    }

    /**
     * Starts, stops or restarts a daemon.
     *
     * @param number a number that no earlier restart had
     */
    Order control(String action, String daemon, boolean isForced, int number) {
        Optional<KnownDisk> purged = Inventory.osdsAmong(List.of(daemon)).stream()
                .filter(osd -> action.equals("start") && !inventory.map().exists(osd))
                .flatMap(osd -> inventory.state().recordedDisk(osd).stream())
                .findFirst();
        if (purged.isPresent()) { // Only 'ceph osd purge' leaves such a record.
            KnownDisk disk = purged.get();
            refuseIf(
                    !inventory
                            .cluster()
                            .keys()
                            .containsKey(new EntityName(EntityType.OSD, Integer.toString(disk.osd()))),
                    Errno.EINVAL,
                    daemon + " has been purged: first add its key, as docs/operate/repair.md describes");
            return Order.of(
                    "Scheduled to start " + daemon + " on host '" + disk.host() + "'",
                    ClusterCommand.of("osd new", "uuid", disk.uuid().toString(), "id", disk.osd()));
        }
        String host = inventory.servers().stream()
                .filter(one -> inventory.daemonsOf(one).contains(daemon))
                .findFirst()
                .orElseThrow(() -> new CommandException(
                        Errno.ENOENT, "Unable to find daemon(s) ['" + CommandInvocation.shown(daemon) + "']"));
        requireOnline(host);
        if (!action.equals("start") && inventory.isRunning(daemon)) {
            StopGate gate = new StopGate(inventory);
            List<String> one = List.of(daemon);
            // A stopped monitor could not learn that it may start again.
            if (action.equals("stop")) {
                gate.ofQuorum(one).ifPresent(refusal -> {
                    throw refusal.asError(daemon + " cannot stop: ", "");
                });
            }
            if (!isForced) {
                gate.ofRestart(one).ifPresent(refusal -> {
                    throw refusal.asError(daemon + " cannot stop: ", ". If clients may wait, add --force");
                });
            }
        }
        return change(host, "Scheduled to " + action + " " + daemon + " on host '" + host + "'", next -> {
            if (action.equals("stop")) {
                next.stopped.add(daemon);
            } else if (next.stopped.remove(daemon) || !action.equals("start") || !inventory.isRunning(daemon)) {
                next.restarts.put(daemon, number);
            }
        });
    }
}

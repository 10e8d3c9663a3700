package io.spirula.host;

import io.spirula.common.config.ConfigException;
import io.spirula.common.types.Uuid;
import io.spirula.host.disk.DiskContents;
import io.spirula.host.disk.DiskDirectory;
import io.spirula.host.disk.DiskLabel;
import io.spirula.host.disk.DiskSet;
import io.spirula.librados.RadosException;
import io.spirula.mgr.plan.DiskOrder;
import io.spirula.mgr.plan.KnownDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the orders for this server's disks, one after the other on a thread of its own. Each step recognizes its
 * own work, so an order that a crash has interrupted is simply repeated.
 */
final class DiskOrders {
    private static final Logger LOG = LoggerFactory.getLogger(DiskOrders.class);
    private static final Duration DIRECTORY_START = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(200);

    private final RunningHost host;
    private final DeviceAccess devices;
    private final SortedMap<Integer, DiskOrder.Outcome> outcomes = new ConcurrentSkipListMap<>();
    private boolean hasAdopted;

    DiskOrders(RunningHost host) {
        this.host = host;
        devices = new DeviceAccess(Helper.of(host.daemons.options()));
    }

    void start() {
        host.link.follow("orders", this::attempt, () -> false);
    }

    SortedMap<Integer, DiskOrder.Outcome> outcomes() {
        return new TreeMap<>(outcomes);
    }

    private void attempt() throws InterruptedException {
        ClusterLink.Snapshot cluster = host.link.latest();
        if (cluster == null || host.link.assignment(cluster).rests()) {
            return;
        }
        List<DiskOrder> open = host.link.assignment(cluster).record().orders().stream()
                .filter(order -> order.outcome() == null)
                .toList();
        outcomes.keySet().retainAll(open.stream().map(DiskOrder::id).toList());
        try {
            if (!hasAdopted && host.daemons.hasHome()) {
                new OsdActivation(host, devices, cluster.admin()).adopt();
                hasAdopted = true;
            }
            for (DiskOrder order : open) {
                if (!outcomes.containsKey(order.id())) {
                    outcomes.put(order.id(), carryOut(order, cluster.admin()));
                    host.wake();
                    return; // The next order may have expired meanwhile.
                }
            }
        } catch (IOException | RadosException e) {
            LOG.warn("cannot look after this server's disks yet: {}", e.toString());
        }
    }

    private DiskOrder.Outcome carryOut(DiskOrder order, ClusterAdmin admin) throws InterruptedException {
        List<Integer> osds = new ArrayList<>();
        List<String> lines = new ArrayList<>();
        try {
            if (order.kind() == DiskOrder.Kind.ACTIVATE) {
                new OsdActivation(host, devices, admin).run(order, osds, lines);
            } else {
                add(order, admin, osds, lines);
            }
            return new DiskOrder.Outcome(osds, lines, "");
        } catch (RadosException.TimedOut e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot put {} into service: {}", order.paths(), DiskSet.describe(e));
            return new DiskOrder.Outcome(osds, lines, DiskSet.describe(e));
        }
    }

    private void add(DiskOrder order, ClusterAdmin admin, List<Integer> osds, List<String> lines)
            throws IOException, InterruptedException {
        OsdCreation creation = new OsdCreation(host, devices, admin, order);
        // A server without a home has its monitors on labeled disks, so each plain directory becomes one.
        Predicate<String> getsLabel = path -> !host.daemons.hasHome()
                && !DeviceAccess.isDevice(path)
                && order.database().isEmpty()
                && !order.isEncrypted();
        for (String path : order.paths()) { // If one of them has other data, nothing is written to any.
            if (getsLabel.test(path)) {
                checkLabeled(new DiskDirectory(Path.of(path).normalize()), admin);
            } else {
                creation.check(path);
            }
        }
        if (order.isDryRun()) {
            order.paths().forEach(path -> lines.add("would create an OSD on " + path));
            if (order.replaces() >= 0) {
                lines.add(
                        admin.replace(order.replaces(), Uuid.random(new SecureRandom()), true) < 0
                                ? "would fill it, and then remove osd." + order.replaces()
                                : "would give up the disk of osd." + order.replaces() + ", and refill the new one");
            }
            return;
        }
        for (String path : order.paths()) {
            Set<Uuid> before =
                    admin.state().runningDisks().stream().map(KnownDisk::uuid).collect(Collectors.toSet());
            KnownDisk disk = getsLabel.test(path)
                    ? addLabeled(new DiskDirectory(Path.of(path).normalize()), order, lines)
                    : creation.create(path, lines);
            osds.add(disk.osd());
            lines.add(
                    before.contains(disk.uuid())
                            ? path + " is osd." + disk.osd() + " already"
                            : "start osd." + disk.osd() + " on " + path);
        }
    }

    private void checkLabeled(DiskDirectory disk, ClusterAdmin admin) throws IOException {
        DiskContents contents = disk.examine();
        if (contents instanceof DiskContents.Labeled(DiskLabel label)) {
            if (!label.membership().fsid().equals(host.link.membership().fsid())
                    || !label.membership().host().equals(host.link.membership().host())) {
                throw new ConfigException(disk + " is a disk of another server: give an empty directory");
            }
        } else if (contents instanceof DiskContents.Unusable(String reason) && Files.isReadable(disk.path())) {
            throw new ConfigException(disk + " cannot be used: " + reason);
        } else if (contents instanceof DiskContents.Foreign || contents instanceof DiskContents.Removed) {
            throw new ConfigException(disk + " is not empty: give an empty directory");
        } else {
            host.requireRoomForDisk();
            devices.check(disk.toString(), DeviceAccess.Role.OSD, false, admin);
        }
        for (DiskAgent agent : host.agents) {
            Path other = agent.disk().path().normalize();
            if (!other.equals(disk.path())
                    && (other.startsWith(disk.path()) || disk.path().startsWith(other))) {
                throw new ConfigException(disk + " and the disk " + other + " are inside of each other");
            }
        }
    }

    private KnownDisk addLabeled(DiskDirectory disk, DiskOrder order, List<String> lines)
            throws IOException, InterruptedException {
        devices.own(disk.path(), DeviceAccess.Role.OSD);
        boolean isEmpty = disk.examine() instanceof DiskContents.Empty;
        if (host.addDisk(disk)) {
            lines.add("add " + disk + " to the server's command, too, so that it is found without the other disks");
        }
        if (isEmpty
                && !ReplacementRequest.submit(
                        disk, order.replaces() < 0 ? ReplacementRequest.FURTHER : Integer.toString(order.replaces()))) {
            throw new ConfigException("the server has not taken " + disk + ": see its log");
        }
        for (long polls = DIRECTORY_START.dividedBy(POLL); polls > 0; polls--) {
            ClusterLink.Snapshot cluster = host.link.latest();
            if (cluster != null && disk.examine() instanceof DiskContents.Labeled(DiskLabel label)) {
                Optional<KnownDisk> known = cluster.state()
                        .disk(label.osd())
                        .filter(one -> one.uuid().equals(label.uuid()));
                if (known.isPresent()) {
                    return known.get();
                }
            }
            Thread.sleep(POLL);
        }
        throw new ConfigException(disk + " has got no OSD: see the server's log");
    }
}
